// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Searches the class files of a state machine for calls of the system's clocks. A run takes only
 * milliseconds of real time, so an entry that expires by such a clock never does so in a run, and
 * the replicas agree.
 */
public final class ClockCalls {

  private static final Set<String> ROOTS =
      Set.of("<init>", "apply", "onDeadline", "nextDeadline", "flush", "restore");
  private static final Pattern CLOCKS =
      Pattern.compile(
          "java.lang.System.(currentTimeMillis|nanoTime).*"
              + "|java.time.\\w+.now\\(.*"
              + "|java.time.(Clock|InstantSource).(millis|instant).*"
              + "|java.util.(Date|GregorianCalendar).<init>\\(\\)V"
              + "|java.util.Calendar.getInstance.*");

  private static final ClassValue<Optional<String>> FOUND =
      new ClassValue<>() {
        @Override
        protected Optional<String> computeValue(Class<?> type) {
          return new ClockCalls(type).search();
        }
      };

  private record Method(String owner, String name, String descriptor) {}

  /** A method, and the calls that lead to it. */
  private record Call(Method method, String path) {}

  private final Class<?> machine;
  private final List<Class<?>> hierarchy = new ArrayList<>();
  private final Map<Class<?>, Map<Method, List<Method>>> classes = new HashMap<>();

  private ClockCalls(Class<?> machine) {
    this.machine = machine;
    for (Class<?> type = machine; type.getSuperclass() != null; type = type.getSuperclass()) {
      hierarchy.add(type);
    }
  }

  /** Returns a shortest chain of calls from a state machine to a clock, if there is one. */
  public static Optional<String> find(Class<?> machine) {
    return FOUND.get(machine);
  }

  private Optional<String> search() {
    Queue<Call> queue = new ArrayDeque<>();
    for (Class<?> type : hierarchy) {
      methods(type).keySet().stream()
          .filter(method -> ROOTS.contains(method.name))
          .forEach(method -> queue.add(new Call(method, method.owner + "." + method.name)));
    }
    Set<Method> seen = new HashSet<>();
    for (Call call; (call = queue.poll()) != null; ) {
      Method method = call.method;
      if (CLOCKS.matcher(method.owner + "." + method.name + method.descriptor).matches()) {
        return Optional.of(call.path);
      }
      if (seen.add(method)) {
        for (Method callee : callees(method)) {
          queue.add(new Call(callee, call.path + " -> " + callee.owner + "." + callee.name));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns what a method calls, including the methods that it overrides or inherits. */
  private List<Method> callees(Method method) {
    Class<?> owner;
    try {
      owner = Class.forName(method.owner, false, machine.getClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      return List.of(); // The state machine cannot call it either.
    }
    List<Method> callees = new ArrayList<>();
    // The state machine may override a method that its superclass calls.
    Class<?> type = hierarchy.contains(owner) ? machine : owner;
    for (; type != null; type = type.getSuperclass()) {
      Method declared = new Method(type.getName(), method.name, method.descriptor);
      callees.addAll(methods(type).getOrDefault(declared, List.of()));
    }
    return callees;
  }

  /** Returns nothing for a library, such as a logger, which may read the clock. */
  private Map<Method, List<Method>> methods(Class<?> type) {
    if (hierarchy.stream()
        .map(Class::getProtectionDomain)
        .noneMatch(type.getProtectionDomain()::equals)) {
      return Map.of();
    }
    return classes.computeIfAbsent(type, ClockCalls::read);
  }

  private static Map<Method, List<Method>> read(Class<?> type) {
    try (InputStream in =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      // A generated class has no file.
      return in == null ? Map.of() : new ClassFile(new DataInputStream(in)).calls(type.getName());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the calls from a class file; see chapter 4 of the JVM specification. */
  private static final class ClassFile {
    private static final int METHOD_HANDLE = 15;

    // The length of the instruction with each opcode, in rows of 32; 0 if it varies.
    private static final String LENGTHS =
        "11111111111111112323322222111111"
            + "11111111111111111111112222211111"
            + "11111111111111111111111111111111"
            + "11111111111111111111111111111111"
            + "11113111111111111111111113333333"
            + "33333333320011111133333335532311"
            + "3311043355";

    private final DataInputStream in;
    // The constant pool: each entry's tag, and its text or up to two numbers.
    private final int[] tags;
    private final String[] texts;
    private final int[] first;
    private final int[] second;

    ClassFile(DataInputStream in) throws IOException {
      this.in = in;
      in.skipNBytes(8);
      int size = in.readUnsignedShort();
      tags = new int[size];
      texts = new String[size];
      first = new int[size];
      second = new int[size];
      for (int i = 1; i < size; i++) {
        tags[i] = in.readUnsignedByte();
        switch (tags[i]) {
          case 1 -> texts[i] = in.readUTF();
          case 5, 6 -> {
            in.skipNBytes(8);
            i++; // A long or a double takes two entries.
          }
          case 7, 8, 16, 19, 20 -> first[i] = in.readUnsignedShort();
          default -> {
            first[i] = tags[i] == METHOD_HANDLE ? in.readUnsignedByte() : in.readUnsignedShort();
            second[i] = in.readUnsignedShort();
          }
        }
      }
    }

    Map<Method, List<Method>> calls(String owner) throws IOException {
      in.skipNBytes(6);
      in.skipNBytes(2L * in.readUnsignedShort());
      for (int fields = in.readUnsignedShort(); fields > 0; fields--) {
        in.skipNBytes(6);
        attribute("");
      }
      Map<Method, ByteBuffer> bodies = new LinkedHashMap<>();
      for (int methods = in.readUnsignedShort(); methods > 0; methods--) {
        in.skipNBytes(2);
        Method method =
            new Method(owner, texts[in.readUnsignedShort()], texts[in.readUnsignedShort()]);
        attribute("Code").ifPresent(code -> bodies.put(method, code.slice(8, code.getInt(4))));
      }
      List<List<Method>> lambdas =
          attribute("BootstrapMethods").map(this::lambdas).orElse(List.of());
      Map<Method, List<Method>> calls = new LinkedHashMap<>();
      bodies.forEach((method, code) -> calls.put(method, invoked(code, lambdas)));
      return calls;
    }

    /** Reads a list of attributes, and returns the one with a name. */
    private Optional<ByteBuffer> attribute(String name) throws IOException {
      Optional<ByteBuffer> found = Optional.empty();
      for (int count = in.readUnsignedShort(); count > 0; count--) {
        boolean wanted = name.equals(texts[in.readUnsignedShort()]);
        byte[] bytes = in.readNBytes(in.readInt());
        found = wanted ? Optional.of(ByteBuffer.wrap(bytes)) : found;
      }
      return found;
    }

    /** Returns the methods among the arguments of each bootstrap method. */
    private List<List<Method>> lambdas(ByteBuffer table) {
      List<List<Method>> lambdas = new ArrayList<>();
      for (int count = table.getChar(); count > 0; count--) {
        List<Method> methods = new ArrayList<>();
        table.position(table.position() + 2);
        for (int arguments = table.getChar(); arguments > 0; arguments--) {
          int argument = table.getChar();
          if (tags[argument] == METHOD_HANDLE) {
            methods.add(method(second[argument]));
          }
        }
        lambdas.add(methods);
      }
      return lambdas;
    }

    private List<Method> invoked(ByteBuffer code, List<List<Method>> lambdas) {
      List<Method> invoked = new ArrayList<>();
      for (int at = 0; at < code.limit(); ) {
        int opcode = Byte.toUnsignedInt(code.get(at));
        if (opcode >= 0xb6 && opcode <= 0xb9) { // invokevirtual to invokeinterface
          invoked.add(method(code.getChar(at + 1)));
        } else if (opcode == 0xba) { // invokedynamic
          invoked.addAll(lambdas.get(first[code.getChar(at + 1)]));
        }
        int table = (at + 4) & ~3;
        at =
            switch (opcode) {
              // tableswitch, lookupswitch and wide
              case 0xaa -> table + 16 + 4 * (code.getInt(table + 8) - code.getInt(table + 4));
              case 0xab -> table + 8 + 8 * code.getInt(table + 4);
              case 0xc4 -> at + (code.get(at + 1) == (byte) 0x84 ? 6 : 4);
              default -> at + LENGTHS.charAt(opcode) - '0';
            };
      }
      return invoked;
    }

    private Method method(int reference) {
      int nameAndType = second[reference];
      return new Method(
          texts[first[first[reference]]].replace('/', '.'),
          texts[first[nameAndType]],
          texts[second[nameAndType]]);
    }
  }
}
