// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.URLDecoder;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An open file on 64-bit Linux, with the commands of {@code fcntl(2)} that the JDK does not offer.
 * Not thread-safe. Close it exactly once.
 */
final class LinuxFile implements Closeable {

  /** The outcome of a request to the kernel. */
  enum Outcome {
    GRANTED,
    /** Another open file prevents it, or may do so: a lease on another user's file is refused. */
    CONFLICT,
    /** The kernel or the file system has refused it for another reason. */
    UNSUPPORTED
  }

  private static final int O_RDONLY = 0;
  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_OFD_SETLK = 37;
  private static final int F_SETLEASE = 1024;
  private static final short F_RDLCK = 0;
  private static final short F_WRLCK = 1;
  private static final short F_UNLCK = 2;
  private static final int EAGAIN = 11;
  private static final int EACCES = 13;
  private static final int STRUCT_FLOCK_BYTES = 32;
  private static final int L_START_OFFSET = 8;

  private record Libc(MethodHandle open, MethodHandle fcntl, MethodHandle close) {}

  private static final @Nullable Libc LIBC = link();

  private final Libc libc;
  private final int descriptor;

  private LinuxFile(Libc libc, int descriptor) {
    this.libc = libc;
    this.descriptor = descriptor;
  }

  private static @Nullable Libc link() {
    if (!System.getProperty("os.name").equals("Linux") || ADDRESS.byteSize() != Long.BYTES) {
      return null;
    }
    Linker.Option errno = Linker.Option.captureCallState("errno");
    Linker.Option variadic = Linker.Option.firstVariadicArg(2);
    try {
      return new Libc(
          function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), errno, variadic),
          function(
              "fcntl",
              FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS),
              errno,
              variadic),
          function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), errno));
    } catch (IllegalCallerException e) {
      // The JVM runs with --illegal-native-access=deny.
      return null;
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }

  /**
   * Opens an existing file of the default file system.
   *
   * @return null on other systems, or if the JVM denies native access
   */
  static @Nullable LinuxFile open(Path file, boolean writable) throws IOException {
    if (LIBC == null) {
      return null;
    }
    // Only the URI has the bytes of a name that the locale's character set cannot represent.
    String bytes = URLDecoder.decode(file.toUri().getRawPath().replace("+", "%2B"), ISO_8859_1);
    try (Arena arena = Arena.ofConfined()) {
      int flags = O_CLOEXEC | (writable ? O_RDWR : O_RDONLY);
      int result = call(LIBC.open, arena.allocateFrom(bytes, ISO_8859_1), flags);
      if (result < 0) {
        throw new FileSystemException(file.toString(), null, "cannot open, errno " + -result);
      }
      return new LinuxFile(LIBC, result);
    }
  }

  /**
   * Takes an open file description lock from a byte offset on. It conflicts with a POSIX lock, but
   * unlike that, it stays when the process closes another descriptor of the file.
   */
  Outcome tryLock(long start) {
    return setLock(F_WRLCK, start);
  }

  /** Takes a read lease, which conflicts with any process that has the file open for writing. */
  Outcome tryLease() {
    return fcntl(F_SETLEASE, MemorySegment.ofAddress(F_RDLCK));
  }

  private Outcome setLock(short type, long start) {
    try (Arena arena = Arena.ofConfined()) {
      // The type comes first. A length of 0 has no end.
      MemorySegment flock = arena.allocate(STRUCT_FLOCK_BYTES, Long.BYTES);
      flock.set(JAVA_SHORT, 0, type);
      flock.set(JAVA_LONG, L_START_OFFSET, start);
      return fcntl(F_OFD_SETLK, flock);
    }
  }

  private Outcome fcntl(int command, MemorySegment argument) {
    return switch (call(libc.fcntl, descriptor, command, argument)) {
      case 0 -> Outcome.GRANTED;
      case -EAGAIN, -EACCES -> Outcome.CONFLICT;
      default -> Outcome.UNSUPPORTED;
    };
  }

  /** Returns the function's result, or its negated {@code errno}. */
  private static int call(MethodHandle function, Object... arguments) {
    MemoryLayout stateLayout = Linker.Option.captureStateLayout();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(stateLayout);
      int result = (int) function.bindTo(state).invokeWithArguments(arguments);
      long errno = stateLayout.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
      return result < 0 ? -state.get(JAVA_INT, errno) : result;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("a C function throws nothing", e);
    }
  }

  /** Releases the lock or the lease, and closes the file. */
  @Override
  public void close() {
    // A child process that is just starting shares the open file, and would keep the lock.
    setLock(F_UNLCK, 0);
    call(libc.close, descriptor);
  }
}
