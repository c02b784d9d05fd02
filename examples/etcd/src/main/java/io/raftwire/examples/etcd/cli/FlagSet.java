// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.lang.reflect.Field;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Sets a command's options as etcd does (Go's flag package and etcd's pkg/flags). The options are
 * declared with picocli's annotations, but picocli only prints the help: its syntax differs from
 * Go's, and its model is slow to load. Every error is a {@link StartupException}.
 */
final class FlagSet {

  private static final String ENVIRONMENT = "ETCD_";
  private static final Pattern FLAG = Pattern.compile("(?s)--?([^-=][^=]*)(?:=(.*))?");

  /** Go's integer literals: hexadecimal, binary, octal or decimal, with optional underscores. */
  private static final Pattern INTEGER =
      Pattern.compile(
          "(?i)([+-]?)(?:0x((?:_?[0-9a-f])+)|0b((?:_?[01])+)|0o?((?:_?[0-7])+)"
              + "|(0|[1-9](?:_?[0-9])*))");

  private static final List<Integer> RADIXES = List.of(16, 2, 8, 10);

  /** The integer flags that may be negative. */
  private static final Set<String> SIGNED =
      Set.of(
          "backend-batch-limit",
          "compaction-batch-limit",
          "distributed-tracing-sampling-rate",
          "max-learners",
          "quota-backend-bytes");

  /** The switches that every command has. They have no environment variables. */
  private static final Set<String> STANDARD = Set.of("h", "help", "V", "version");

  private static final Map<String, String> LONG_NAMES = Map.of("h", "help", "V", "version");

  private record Flag(Class<?> type, boolean needsValue, Consumer<String> setter) {}

  // Names have no dashes in front.
  private final Map<String, Flag> flags = new LinkedHashMap<>();
  private final Map<String, String> given = new HashMap<>();

  /** Binds the options of a command and its mixins, and applies defaults declared as text. */
  FlagSet(Object command) {
    STANDARD.forEach(name -> accept(name, boolean.class, false));
    bind(command);
  }

  private void bind(Object options) {
    for (Field field : options.getClass().getDeclaredFields()) {
      field.setAccessible(true);
      Option option = field.getAnnotation(Option.class);
      if (option != null) {
        bind(options, field, option);
      } else if (field.isAnnotationPresent(Mixin.class)) {
        bind(Objects.requireNonNull(read(options, field)));
      }
    }
  }

  private void bind(Object options, Field field, Option option) {
    String name = option.names()[0].substring(2);
    Class<?> type = field.getType();
    boolean optional = read(options, field) == null;
    // Go represents an absent string as the empty one.
    Consumer<String> setter =
        text ->
            write(options, field, optional && text.isEmpty() ? null : convert(type, name, text));
    flags.put(name, new Flag(type, type != boolean.class, setter));
    if (type == Duration.class) {
      setter.accept(option.defaultValue());
    }
  }

  private static @Nullable Object read(Object options, Field field) {
    try {
      return field.get(options);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void write(Object options, Field field, @Nullable Object value) {
    try {
      field.set(options, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Adds a flag whose value is checked, but not stored in an option. */
  void accept(String name, Class<?> type, boolean needsValue) {
    flags.put(name, new Flag(type, needsValue, text -> convert(type, name, text)));
  }

  /** Returns the type of a flag, or null if there is no such flag. */
  @Nullable Class<?> type(String name) {
    Flag flag = flags.get(name);
    return flag == null ? null : flag.type;
  }

  /**
   * Sets the flags at the start of a command line. A boolean flag never consumes the next argument.
   *
   * @return the arguments from the first one that is not a flag, or after {@code --}
   */
  List<String> parse(List<String> arguments) {
    Deque<String> rest = new ArrayDeque<>(arguments);
    while (!rest.isEmpty() && rest.element().matches("(?s)-.+")) {
      String argument = rest.remove();
      if (argument.equals("--")) {
        break;
      }
      Matcher flag = FLAG.matcher(argument);
      if (!flag.matches()) {
        throw new StartupException(argument + " is malformed (expected: --name=value)");
      }
      String name = flag.group(1);
      String value = flag.group(2);
      if (value == null) {
        value = flag(name).needsValue ? rest.poll() : "true";
      }
      if (value == null) {
        throw new StartupException(argument + " has no value (expected: --" + name + "=value)");
      }
      set(name, value);
    }
    return List.copyOf(rest);
  }

  /**
   * Sets flags from the environment, such as {@code ETCD_DATA_DIR} for {@code --data-dir}. Empty
   * variables are skipped, and a variable for a flag that is already set is an error.
   *
   * @return the names of the {@code ETCD_} variables that match no flag
   */
  Set<String> parse(Map<String, String> environment) {
    Set<String> unknown = new TreeSet<>(environment.keySet());
    unknown.removeIf(variable -> !variable.startsWith(ENVIRONMENT));
    for (String name : flags.keySet()) {
      String variable = ENVIRONMENT + name.toUpperCase(Locale.ROOT).replace('-', '_');
      String value = environment.get(variable);
      if (value == null || STANDARD.contains(name)) {
        continue;
      }
      if (given.containsKey(name)) {
        throw new StartupException(
            "%s conflicts with --%s (expected: only one of them)".formatted(variable, name));
      }
      unknown.remove(variable);
      try {
        if (!value.isEmpty()) {
          set(name, value);
        }
      } catch (StartupException e) {
        throw new StartupException(variable + ": " + e.getMessage(), e);
      }
    }
    return unknown;
  }

  /** Sets a flag from its text. The last value wins, except that feature gates accumulate. */
  void set(String name, String text) {
    boolean accumulates = name.equals("feature-gates") && isSet(name);
    String value = accumulates ? given.get(name) + "," + text : text;
    flag(name).setter.accept(value);
    given.put(LONG_NAMES.getOrDefault(name, name), value);
  }

  /** Returns whether a flag has been set to a value that is not empty. */
  boolean isSet(String name) {
    return !given.getOrDefault(name, "").isEmpty();
  }

  /** Returns whether a boolean flag has been set to true. */
  boolean isTrue(String name) {
    return bool("--" + name, given.getOrDefault(name, "false"));
  }

  private Flag flag(String name) {
    Flag flag = flags.get(name);
    if (flag == null) {
      throw new StartupException("--" + name + " is unknown (expected: a flag listed by --help)");
    }
    return flag;
  }

  /** Converts a value. Integers saturate, since Go's are wider and etcd uses them as limits. */
  private static Object convert(Class<?> type, String name, String text) {
    if (type == boolean.class) {
      return bool("--" + name, text);
    } else if (type == int.class) {
      return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, integer(name, text)));
    } else if (type == long.class) {
      return integer(name, text);
    } else if (type == Duration.class) {
      return GoDuration.parse("--" + name, text);
    }
    return type == Path.class ? Path.of(text) : text;
  }

  /** Parses a boolean like Go's strconv.ParseBool. */
  static boolean bool(String flag, String text) {
    return switch (text) {
      case "1", "t", "T", "true", "True", "TRUE" -> true;
      case "0", "f", "F", "false", "False", "FALSE" -> false;
      default -> throw new StartupException(flag + " " + text + " (expected: true or false)");
    };
  }

  private static long integer(String name, String text) {
    boolean signed = SIGNED.contains(name);
    int bits = signed ? 63 : name.equals("max-concurrent-streams") ? 32 : 64;
    BigInteger value = integer(text);
    if (value == null || value.bitLength() > bits || (!signed && text.matches("[+-].*"))) {
      BigInteger limit = BigInteger.ONE.shiftLeft(bits);
      throw new StartupException(
          "--%s %s (expected: an integer from %s to %s)"
              .formatted(name, text, signed ? limit.negate() : 0, limit.subtract(BigInteger.ONE)));
    }
    return value.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  /** Parses an integer literal of Go, or returns null if the text is none. */
  static @Nullable BigInteger integer(String text) {
    Matcher literal = INTEGER.matcher(text);
    for (int i = 0; i < RADIXES.size() && literal.matches(); i++) {
      String digits = literal.group(2 + i);
      if (digits != null) {
        return new BigInteger(literal.group(1) + digits.replace("_", ""), RADIXES.get(i));
      }
    }
    return null;
  }
}
