// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.GrpcException;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts a JSON object to protobuf's binary format, by the rules of Go's protojson with {@code
 * DiscardUnknown}. The result is then decoded like a gRPC request, under the same limits. Time and
 * memory are linear in the input.
 *
 * <p>protobuf-java's {@code JsonFormat} is not used because it coerces types (the number 8080
 * becomes base64), accepts malformed JSON, and stops at 50 nested transactions. Only the field
 * types of etcd's API are supported.
 */
final class JsonTranscoder {

  /** Two levels per nested transaction. This depth still fits on a thread's stack. */
  private static final int MAX_MESSAGE_DEPTH = 600;

  /** Go's limit, which only the values of unknown fields can reach. */
  private static final int MAX_JSON_DEPTH = 10_000;

  private static final int MAX_NUMBER_LENGTH = 400;
  private static final int MAX_QUOTED_LENGTH = 200;

  /** The width of a nested message's length, which is filled in after its content. */
  private static final int LENGTH_BYTES = 5;

  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES) // Clients choose the names.
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_JSON_DEPTH)
                  .maxStringLength(Integer.MAX_VALUE) // The caller limits the whole request.
                  .build())
          .build();

  private final JsonParser json;
  private final Output output = new Output();

  private JsonTranscoder(JsonParser json) {
    this.json = json;
  }

  /**
   * Converts one JSON object in UTF-8.
   *
   * @throws GrpcException with {@code INVALID_ARGUMENT} if it is malformed or does not fit the type
   */
  static ByteString transcode(Descriptor type, ByteString object) {
    try (JsonParser json =
        JSON.createParser(
            ObjectReadContext.empty(),
            new InputStreamReader(object.newInput(), StandardCharsets.UTF_8.newDecoder()))) {
      JsonTranscoder transcoder = new JsonTranscoder(json);
      json.nextToken();
      transcoder.fields(type, 0);
      return transcoder.output.toByteString();
    } catch (JacksonException e) {
      boolean encoding = e.getCause() instanceof CharacterCodingException;
      throw malformed(encoding ? "invalid UTF-8" : abbreviate(e.getOriginalMessage()));
    }
  }

  static GrpcException malformed(String reason) {
    return new GrpcException(Status.INVALID_ARGUMENT, "bad JSON: " + reason);
  }

  private void fields(Descriptor type, int depth) {
    if (depth > MAX_MESSAGE_DEPTH) {
      throw malformed("messages nest too deep (expected: at most " + MAX_MESSAGE_DEPTH + ")");
    }
    Set<Object> seen = new HashSet<>();
    while (json.nextToken() == JsonToken.PROPERTY_NAME) {
      FieldDescriptor field = field(type, json.currentName());
      JsonToken value = json.nextToken();
      if (field == null) {
        json.skipChildren();
      } else if (!seen.add(field)) {
        throw malformed("duplicate field " + field.getName());
      } else if (value != JsonToken.VALUE_NULL) {
        OneofDescriptor oneof = field.getContainingOneof();
        if (oneof != null && !seen.add(oneof)) {
          throw malformed(field.getName() + " (expected: one field of " + oneof.getName() + ")");
        }
        values(field, depth);
      }
    }
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private void values(FieldDescriptor field, int depth) {
    if (!field.isRepeated()) {
      value(field, depth);
      return;
    }
    expect(json.hasToken(JsonToken.START_ARRAY), field, "an array");
    while (json.nextToken() != JsonToken.END_ARRAY) {
      value(field, depth);
    }
  }

  private void value(FieldDescriptor field, int depth) {
    switch (field.getType()) {
      case MESSAGE -> {
        expect(json.hasToken(JsonToken.START_OBJECT), field, "an object");
        int start = output.startMessage(field);
        fields(field.getMessageType(), depth + 1);
        output.endMessage(start);
      }
      case BOOL -> {
        expect(json.currentToken().isBoolean(), field, "true or false");
        output.number(field, json.getBooleanValue() ? 1 : 0);
      }
      case INT32 -> output.number(field, integer(field, 32, true));
      case UINT32 -> output.number(field, integer(field, 32, false));
      case INT64 -> output.number(field, integer(field, 64, true));
      case UINT64 -> output.number(field, integer(field, 64, false));
      case ENUM -> enumValue(field);
      case STRING -> output.bytes(field, string(field));
      case BYTES -> output.bytes(field, base64(field));
      default -> throw new IllegalArgumentException("Unsupported type: " + field.getFullName());
    }
  }

  /** An unknown name is discarded like an unknown field; an unknown number is kept. */
  private void enumValue(FieldDescriptor field) {
    if (json.hasToken(JsonToken.VALUE_STRING)) {
      EnumValueDescriptor known = field.getEnumType().findValueByName(json.getString());
      if (known != null) {
        output.number(field, known.getNumber());
      }
    } else {
      output.number(field, integer(field, 32, true));
    }
  }

  /** Accepts any JSON number with an integral value, such as 1.5e1, with or without quotes. */
  private long integer(FieldDescriptor field, int bits, boolean signed) {
    BigInteger value = json.currentToken().isScalarValue() ? integer(json.getString()) : null;
    if (value == null || (signed ? value.bitLength() >= bits : !fitsUnsigned(value, bits))) {
      throw unexpected(field, field.getType().name().toLowerCase(Locale.ROOT));
    }
    return value.longValue();
  }

  private static @Nullable BigInteger integer(String text) {
    if (text.length() > MAX_NUMBER_LENGTH || !NUMBER.matcher(text).matches()) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text);
      if (number.signum() == 0) {
        return BigInteger.ZERO;
      }
      // Checked first, because expanding 1e999999999 or 1e-999999999 takes minutes.
      long digits = (long) number.precision() - number.scale();
      return digits < 1 || digits > 20 ? null : number.toBigIntegerExact();
    } catch (NumberFormatException | ArithmeticException e) {
      return null; // The exponent overflows, or there is a fraction.
    }
  }

  private static boolean fitsUnsigned(BigInteger value, int bits) {
    return value.signum() >= 0 && value.bitLength() <= bits;
  }

  private byte[] string(FieldDescriptor field) {
    expect(json.hasToken(JsonToken.VALUE_STRING), field, "a string");
    String text = json.getString();
    expect(StandardCharsets.UTF_8.newEncoder().canEncode(text), field, "paired surrogates");
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Accepts both alphabets, with or without padding. */
  private byte[] base64(FieldDescriptor field) {
    expect(json.hasToken(JsonToken.VALUE_STRING), field, "a base64 string");
    String text = json.getString();
    // Go chooses padding by the length with line breaks, and then ignores them.
    boolean padded = text.length() % 4 == 0;
    String digits = text.replace("\n", "").replace("\r", "");
    expect(padded ? digits.length() % 4 == 0 : !digits.endsWith("="), field, "a base64 string");
    boolean url = digits.contains("-") || digits.contains("_");
    try {
      return (url ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(digits);
    } catch (IllegalArgumentException e) {
      throw unexpected(field, "a base64 string");
    }
  }

  private void expect(boolean holds, FieldDescriptor field, String expected) {
    if (!holds) {
      throw unexpected(field, expected);
    }
  }

  private GrpcException unexpected(FieldDescriptor field, String expected) {
    return malformed(
        "%s: %s (expected: %s)".formatted(field.getName(), abbreviate(json.getString()), expected));
  }

  private static String abbreviate(String text) {
    return text.substring(0, Math.min(text.length(), MAX_QUOTED_LENGTH));
  }

  /** Writes nested messages in place, so that their depth does not multiply the copying. */
  private static final class Output extends ByteArrayOutputStream {

    void number(FieldDescriptor field, long value) {
      tag(field, WireFormat.WIRETYPE_VARINT);
      varint(value);
    }

    void bytes(FieldDescriptor field, byte[] value) {
      tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      varint(value.length);
      writeBytes(value);
    }

    /** Returns the offset of the message's content. */
    int startMessage(FieldDescriptor field) {
      tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      writeBytes(new byte[LENGTH_BYTES]);
      return count;
    }

    void endMessage(int start) {
      int length = count - start;
      for (int i = 0; i < LENGTH_BYTES; i++) {
        int more = i < LENGTH_BYTES - 1 ? 0x80 : 0;
        buf[start - LENGTH_BYTES + i] = (byte) (((length >>> (7 * i)) & 0x7f) | more);
      }
    }

    ByteString toByteString() {
      return UnsafeByteOperations.unsafeWrap(buf, 0, count);
    }

    private void tag(FieldDescriptor field, int wireType) {
      varint(((long) field.getNumber() << 3) | wireType);
    }

    private void varint(long value) {
      long rest = value;
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        write((int) (rest & 0x7f) | 0x80);
      }
      write((int) rest);
    }
  }
}
