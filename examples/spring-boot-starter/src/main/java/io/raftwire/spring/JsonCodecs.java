// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;

/**
 * The default codecs of commands, queries and their results, also for use in a simulation or a test
 * cluster.
 *
 * <p>They use Jackson 3 if it is present and Jackson 2 otherwise, configured for the same JSON.
 * They do not use Spring's mapper, whose settings must not change the format of the log. An unknown
 * JSON property is an error, because a member that ignored it would diverge from the others. All
 * fields of a class are encoded, whatever their visibility, unless they are transient.
 *
 * <p><b>Equal values have equal bytes on every JVM,</b> so a request that is repeated on another
 * member is the same command. The members of every JSON object and the elements of every {@link
 * Set} are sorted by their bytes. A decoded {@code Set} or {@code Map} iterates in that order, so
 * use a {@code List} where the order matters. Jackson 2 and 3 write different bytes for a {@code
 * Date} and a {@code Calendar}, so prefer {@code java.time} if members may differ in that version.
 */
public final class JsonCodecs {

  /** An escaped surrogate, or an escaped backslash, which does not start another escape. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:u([dD][89a-fA-F]\\p{XDigit}{2})|\\\\)");

  private static final int FREE_GROWTH_BYTES = 4 << 20;
  private static final int MAX_OBJECTS = 1 << 17;
  private static final int BYTES_PER_OBJECT = 32;
  private static final int MAX_AVERAGE_DEPTH = 8;
  private static final int FREE_DEPTH_SUM = 1 << 20;

  /** What a codec is for. */
  enum Use {
    /** A command or a query, which an untrusted client may have written. */
    REQUEST(64),
    /** What the application has written itself. */
    RESULT(128),
    /** Like a result, but not sorted, which would lose the order of a LinkedHashMap. */
    STATE(128);

    // Jackson recurses. With 1,000 levels, a restore can overflow the stack on every replica.
    final int maxDepth;

    Use(int maxDepth) {
      this.maxDepth = maxDepth;
    }

    /** Returns Jackson's default limit for a request, and none for what the application writes. */
    int maxLength(int ofRequest) {
      return this == REQUEST ? ofRequest : Integer.MAX_VALUE;
    }
  }

  private JsonCodecs() {}

  /**
   * Returns the thread-safe codec of a command or a query. <b>It refuses a missing or null field,
   * and a null element, unless that is declared optional:</b> as an {@link Optional}, with an
   * annotation named {@code Nullable}, with {@code @JsonProperty(isRequired = FALSE)}, or with a
   * {@code @JsonSetter(nulls = ...)} other than {@code FAIL}.
   *
   * <p>It also refuses what a snapshot might not restore: more than 64 levels of nesting, a number
   * that is not finite or has more than 1,000 digits before or after its decimal point, and a value
   * that changes when it is written and read back. An integer must have neither a decimal point nor
   * an exponent. Deep nesting takes much memory to decode, so a request of more than 16 KiB may be
   * refused if its values are, on average, more than eight objects deep. A request may have 131,072
   * objects, or one for every 32 bytes if that is more.
   *
   * <p>The size of a {@code Set} times the request's bytes may be up to 2<sup>27</sup>. Where sets
   * are nested, their sizes multiply over all levels. A request may have 1,024 map keys. Neither
   * limit applies to an enum, to {@code LocalDate}, or to a concrete class {@code C} of the JDK
   * that implements {@code Comparable<C>}, such as {@code String}.
   *
   * <p>A request is refused if it grows to more than twice its size plus 4 MiB when it is written
   * with all its optional fields. So is a type of the JDK that is not a plain value, such as an
   * {@code InetAddress}, a {@code URL}, a {@code Class}, a {@code Path} or a {@code Pattern}, and a
   * time or a decimal whose text has more than 1,000 characters.
   */
  public static <T> Codec<T> of(Class<T> type) {
    return ofType(type, Use.REQUEST);
  }

  /**
   * Returns the thread-safe codec of a result or a snapshot, which the application writes itself.
   * It writes the same JSON as {@link #of}, but reads nulls, and names, strings and numbers of any
   * length. A value may have 128 levels of nesting. Do not use it for what a client sends.
   */
  public static <T> Codec<T> lenient(Class<T> type) {
    return ofType(type, Use.RESULT);
  }

  static <T> Codec<T> ofType(Type type, Use use) {
    ClassLoader loader = JsonCodecs.class.getClassLoader();
    if (ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", loader)) {
      return Jackson3.codec(type, use);
    }
    if (ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader)) {
      return Jackson2.codec(type, use);
    }
    throw new InvalidSetupException(
        "There is no codec for " + type.getTypeName() + ", and Jackson is not on the class path.",
        "Add spring-boot-starter-json, or define a bean Codec<" + type.getTypeName() + ">.");
  }

  /** Returns whether a class is a part of the JDK, in a package such as java.util or javax.xml. */
  static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null
        || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
  }

  /**
   * Returns JSON with its surrogates unescaped. Jackson writes a lone one in a map's key as an
   * escape, but refuses to read that.
   */
  static String text(ByteString json) {
    return ESCAPE
        .matcher(json.toStringUtf8())
        .replaceAll(
            escape ->
                escape.group(1) == null
                    ? "$0"
                    : Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  /** Encodes a value, or throws once that takes more than a number of bytes. */
  interface BoundedEncoder {
    ByteString encode(Object value, long maxBytes) throws IOException;
  }

  /** Adds the checks of a whole request to a codec whose mapper checks each object. */
  static <T> Codec<T> strict(Codec<T> json, BoundedEncoder bounded) {
    return Codec.of(
        json::encode,
        bytes -> {
          if (!bytes.isValidUtf8()) {
            throw new IOException("invalid bytes (expected: UTF-8)");
          }
          checkObjects(bytes);
          try {
            T value = HashLimits.decode(json, bytes, bytes.size());
            RequestFields.checkValue("request", value, null);
            // Each {} is written back with all its optional fields, which could fill the heap.
            ByteString written = bounded.encode(value, 2L * bytes.size() + FREE_GROWTH_BYTES);
            // The first case is that of the entries that this codec has written.
            return written.equals(bytes) ? value : readBack(json, written, bytes.size());
          } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
          }
        });
  }

  // The decoder of each object copies the tokens in it. A request of 4 MB inside 60 objects would
  // take more than 1 GB of heap.
  private static void checkObjects(ByteString json) throws IOException {
    long depth = 0;
    long sum = 0;
    int objects = 0;
    boolean inString = false;
    boolean escaped = false;
    for (ByteString.ByteIterator bytes = json.iterator(); bytes.hasNext(); ) {
      byte next = bytes.nextByte();
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else {
        inString = next == '"';
        depth += next == '{' ? 1 : 0;
        objects += next == '{' ? 1 : 0;
        sum += depth;
        depth -= next == '}' && depth > 0 ? 1 : 0;
      }
    }
    // Three bytes suffice for an object with any number of optional fields.
    int maxObjects = Math.max(MAX_OBJECTS, json.size() / BYTES_PER_OBJECT);
    if (objects > maxObjects) {
      throw new IOException(
          "objects: %d (expected: at most %d in a request of %d bytes)"
              .formatted(objects, maxObjects, json.size()));
    }
    if (sum > FREE_DEPTH_SUM + (long) MAX_AVERAGE_DEPTH * json.size()) {
      throw new IOException(
          "the average depth of objects: %d (expected: at most %d in a request of %d bytes)"
              .formatted(sum / json.size(), MAX_AVERAGE_DEPTH, json.size()));
    }
  }

  // A missing JsonNode is null, but a snapshot would restore a NullNode, and so would fail.
  private static <T> T readBack(Codec<T> json, ByteString written, int requestBytes)
      throws IOException {
    checkObjects(written);
    String problem = "the request cannot be written and read back as it is";
    try {
      // With the written size, a new optional field could make a committed command fail.
      T value = HashLimits.decode(json, written, requestBytes);
      if (written.equals(json.encode(value))) {
        return value;
      }
    } catch (IOException | RuntimeException e) {
      throw new IOException(problem + ": " + e.getMessage(), e);
    }
    throw new IOException(problem);
  }
}
