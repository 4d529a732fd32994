package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.themisdb.client.errors.EncodingException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec.
 *
 * <p>Wraps Jackson, and rejects NaN, infinities and documents that are not objects. Numbers keep
 * all their digits.
 *
 * <p>The application chooses the Jackson version, so only APIs available in 2.13 may be used.
 */
public final class Json {

  // Reads trees and API responses independently of the application's mapper.
  private static final ObjectMapper EXACT =
      Jackson3Trees.addTo(
          JsonMapper.builder()
              .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
              .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
              .nodeFactory(new JsonNodeFactory(/* bigDecimalExact= */ true))
              .build());
  private static final ObjectReader READER = EXACT.reader();

  private static final JsonFactory GENERATORS = new JsonFactory();

  /** An already encoded document. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Encoded(byte[] json) {}

  private final ObjectMapper mapper;
  final TypedDecoder decoder;
  final FieldResolver fields;
  final RowColumns columns;
  private final Map<Type, DocumentSchema> schemas = new ConcurrentHashMap<>();

  /**
   * Creates a codec.
   *
   * @param mapper converts application objects to and from JSON
   */
  public Json(ObjectMapper mapper) {
    this.mapper = Jackson3Trees.addTo(mapper);
    this.fields = new FieldResolver(this.mapper);
    this.decoder = new TypedDecoder(this.mapper);
    this.columns = new RowColumns(this, this.mapper);
  }

  /** Returns what a type declares, which is derived once. */
  DocumentSchema declared(TypeReference<?> type) {
    DocumentSchema known = schemas.get(type.getType());
    if (known == null) {
      // Deriving it runs the application's constructors, so it must not hold the map's lock.
      known = new DocumentSchema(SchemaBuilder.forWriter(mapper, type.getType()));
      schemas.put(type.getType(), known);
    }
    return known;
  }

  ObjectNode schemaOf(Class<?> type) {
    return SchemaBuilder.forCollection(mapper, ClassReference.ofDocument(type).getType());
  }

  /** Encodes a tree as ASCII, which a header needs. */
  static String ascii(JsonNode tree) {
    StringBuilder text = new StringBuilder();
    for (char unit : new String(encodeModel(tree), StandardCharsets.UTF_8).toCharArray()) {
      text.append(unit <= '~' ? String.valueOf(unit) : "\\u" + HexFormat.of().toHexDigits(unit));
    }
    return text.toString();
  }

  /** Whether a class is a tree of Jackson 2 or 3. */
  static boolean isTree(Class<?> type) {
    return JsonNode.class.isAssignableFrom(type) || Jackson3Trees.isTree(type);
  }

  /** Encodes a tree, a map or an application object as a JSON object. */
  byte[] encodeDocument(Object document) {
    if (document instanceof Encoded ready) {
      return ready.json;
    }
    byte[] encoded = encode(document);
    if (encoded.length == 0 || encoded[0] != '{') {
      String kind = document.getClass().getSimpleName();
      throw new EncodingException("a document must be a JSON object, got " + kind, null);
    }
    return encoded;
  }

  /** A document as a tree. */
  ObjectNode document(Object document) {
    try {
      return decodeObject(encodeDocument(document));
    } catch (IOException e) {
      throw new IllegalStateException("cannot parse an encoded document", e);
    }
  }

  /** Bind parameters whose values stay encoded, because parsing them would respell numbers. */
  ObjectNode parameters(Map<String, ?> params) {
    ObjectNode encoded = object();
    for (Map.Entry<String, ?> param : params.entrySet()) {
      String value = new String(encode(param.getValue()), StandardCharsets.UTF_8);
      encoded.putRawValue(param.getKey(), new RawValue(value));
    }
    return encoded;
  }

  /** Parses one field of an encoded document: its name, a colon and its value. */
  static Map.Entry<String, JsonNode> field(String text) {
    try {
      return members(READER.readTree("{" + text + "}")).iterator().next();
    } catch (IOException e) {
      throw new IllegalStateException("cannot parse an encoded document", e);
    }
  }

  /** Encodes a tree with the SDK's own mapper, keeping the scale of its numbers. */
  static Encoded encodeTree(ObjectNode tree) {
    try (JsonParser in = tree.traverse();
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        JsonGenerator out = new FiniteGenerator(GENERATORS.createGenerator(bytes))) {
      while (in.nextToken() != null) {
        if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && in.getDoubleValue() != 0) {
          out.writeNumber(in.getDecimalValue());
        } else {
          out.copyCurrentEvent(in);
        }
      }
      out.flush();
      return new Encoded(SurrogatePairs.unescape(bytes.toByteArray()));
    } catch (IOException e) {
      throw new IllegalStateException("cannot encode a parsed document", e);
    }
  }

  /** Creates an empty object. */
  static ObjectNode object() {
    return EXACT.createObjectNode();
  }

  /** The members of an object. */
  @SuppressWarnings("deprecation") // its successor needs Jackson 2.15
  static Iterable<Map.Entry<String, JsonNode>> members(JsonNode object) {
    return object::fields;
  }

  /** Converts an API request value to a tree. */
  static JsonNode tree(Object value) {
    return EXACT.valueToTree(formatTemporal(value));
  }

  /** Converts a temporal value to an ISO 8601 string, and returns other values unchanged. */
  static Object formatTemporal(Object value) {
    if (value instanceof ZonedDateTime zoned) {
      return zoned.toOffsetDateTime().toString();
    }
    if (value instanceof Date date) {
      return date.toInstant().toString();
    }
    return value instanceof Temporal ? value.toString() : value;
  }

  /** Encodes a string as a JSON literal. */
  static String text(String text) {
    return new String(encodeModel(text), StandardCharsets.UTF_8);
  }

  /** Encodes an API request body. */
  static byte[] encodeModel(Object model) {
    try {
      return EXACT.writeValueAsBytes(model);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a request cannot be encoded", e);
    }
  }

  /** Decodes a JSON object. An IOException reports the error's position but no content. */
  static ObjectNode decodeObject(byte[] body) throws IOException {
    JsonNode tree = read(body, JsonNode.class);
    if (!(tree instanceof ObjectNode object)) {
      throw new IOException("expected a JSON object");
    }
    return object;
  }

  /** Decodes an API response; throws IOException. */
  static <T> T decodeModel(byte[] body, Class<T> type) throws IOException {
    T found = read(body, type);
    if (found == null) {
      throw new IOException("it is null");
    }
    return found;
  }

  /** Encodes a filter or an update. Its nulls are kept even if the mapper omits null values. */
  JsonNode expression(@Nullable Object value) {
    if (value instanceof Map<?, ?> map
        && map.keySet().stream().allMatch(String.class::isInstance)) {
      ObjectNode object = object();
      map.forEach((name, member) -> object.set((String) name, expression(member)));
      return object;
    }
    if (value instanceof List<?> list) {
      ArrayNode array = EXACT.createArrayNode();
      list.forEach(element -> array.add(expression(element)));
      return array;
    }
    return value == null
        ? NullNode.instance
        : new POJONode(new RawValue(new String(encode(value), StandardCharsets.UTF_8)));
  }

  private static <T> @Nullable T read(JsonParser source, Class<T> type) throws IOException {
    try (JsonParser parser = new DecimalParser(source);
        DecimalNodeFactory nodes = new DecimalNodeFactory(parser)) {
      return READER.with(nodes).readValue(parser, type);
    }
  }

  private static <T> @Nullable T read(byte[] body, Class<T> type) throws IOException {
    try {
      return read(READER.createParser(body), type);
    } catch (JsonProcessingException first) {
      // Jackson 2.21 cannot read names with escaped surrogates (an emoji, say) from bytes; from
      // characters it can.
      try {
        String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        return read(READER.createParser(text), type);
      } catch (JsonProcessingException | CharacterCodingException second) {
        throw malformed(first);
      }
    }
  }

  private byte[] encode(Object document) {
    try (ByteArrayBuilder bytes = new ByteArrayBuilder();
        JsonGenerator out = generator(bytes)) {
      mapper.writeValue(out, document);
      out.flush();
      return SurrogatePairs.unescape(bytes.toByteArray());
    } catch (JsonProcessingException e) {
      String reason = e.getOriginalMessage();
      throw new EncodingException("the document cannot be encoded: " + reason, e);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw new EncodingException("the document cannot be encoded: " + e, e);
    }
  }

  private JsonGenerator generator(ByteArrayBuilder bytes) throws IOException {
    return new FiniteGenerator(GENERATORS.createGenerator(bytes).setCodec(mapper));
  }

  private static IOException malformed(JsonProcessingException error) {
    String where =
        error.getLocation() == null ? "" : " at byte " + error.getLocation().getByteOffset();
    return new IOException(error.getClass().getSimpleName() + where);
  }
}
