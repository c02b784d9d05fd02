// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Sets a command's options as etcd does (Go's flag package and etcd's pkg/flags). Picocli only
 * declares the options and prints the help, because its syntax differs from Go's. Every error is a
 * {@link StartupException}.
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

  private final CommandSpec command;
  private final Set<String> optional = new TreeSet<>();
  private final Set<String> given = new TreeSet<>();

  /** Applies the default values that the options declare as text. */
  FlagSet(CommandSpec command) {
    this.command = command;
    for (OptionSpec option : command.options()) {
      String name = option.longestName().substring(2);
      String text = option.defaultValue();
      if (text != null) {
        option.setValue(convert(option, name, text));
      } else if (option.getValue() == null) {
        optional.add(name);
      }
    }
  }

  /** Returns the option of a flag, whose name has no dashes in front, or null if there is none. */
  @Nullable OptionSpec find(String name) {
    return command.optionsMap().get(name.equals("h") ? "-h" : "--" + name);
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
        value = option(name).arity().min() == 0 ? "true" : rest.poll();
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
    for (OptionSpec option : command.options()) {
      String name = option.longestName().substring(2);
      String variable = ENVIRONMENT + name.toUpperCase(Locale.ROOT).replace('-', '_');
      String value = environment.get(variable);
      if (value == null || option.usageHelp() || option.versionHelp()) {
        continue;
      }
      if (given.contains(name)) {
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
    OptionSpec option = option(name);
    boolean repeated = !given.add(name);
    Object before = option.getValue();
    boolean accumulates = repeated && before != null && name.equals("feature-gates");
    option.setValue(convert(option, name, accumulates ? before + "," + text : text));
  }

  /** Returns the value of a boolean flag. */
  boolean isTrue(String name) {
    return Boolean.TRUE.equals(option(name).getValue());
  }

  private OptionSpec option(String name) {
    OptionSpec option = find(name);
    if (option == null) {
      throw new StartupException("--" + name + " is unknown (expected: a flag listed by --help)");
    }
    return option;
  }

  /** Converts a value. Integers saturate, since Go's are wider and etcd uses them as limits. */
  private @Nullable Object convert(OptionSpec option, String name, String text) {
    Class<?> type = option.type();
    if (option.typeInfo().isBoolean()) {
      return bool("--" + name, text);
    } else if (type == int.class) {
      return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, integer(name, text)));
    } else if (type == long.class) {
      return integer(name, text);
    } else if (type == Duration.class) {
      return GoDuration.parse("--" + name, text);
    } else if (text.isEmpty() && optional.contains(name)) {
      return null; // Go represents an absent string as the empty one.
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
