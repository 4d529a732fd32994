package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.EncodingException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts JSON trees to application types with the client's mapper. Thread-safe. */
final class TypedDecoder {

  // Keeps a value such as 1e999999999 from being expanded.
  private static final int INTEGER_DIGITS_MAX = 1000;
  static final List<String> DERIVED_FIELDS = List.of("_key", "_id", "_rev");

  private final ObjectMapper mapper;
  private final ObjectReader lenient;
  private final ObjectReader strict;
  private final Map<Type, Set<String>> fieldsByType = new ConcurrentHashMap<>();

  TypedDecoder(ObjectMapper mapper) {
    this.mapper = mapper;
    ObjectReader reader = mapper.reader().withHandler(new UnknownFieldHandler());
    this.lenient = reader.withAttribute(LosslessDeserializer.ALREADY_CHECKED, true);
    this.strict = reader.without(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
  }

  /** Converts a row of a query or a stored document. */
  <T> T row(JsonNode row, TypeReference<T> type) {
    return row(row, type, row.path("_key").textValue());
  }

  private <T> T row(JsonNode row, TypeReference<T> type, @Nullable String key) {
    if (type instanceof DocumentType && row instanceof ObjectNode document) {
      Set<String> wanted = filledFields(type);
      for (String name : DERIVED_FIELDS) {
        if (!wanted.contains(name) || document.path(name).isNull()) {
          document.remove(name);
        }
      }
    }
    return convert(row, type, key);
  }

  /**
   * Converts a value of a field or of its elements. It stays plain if subtypes disagree on that.
   */
  Object element(JsonNode value, FieldResolver.Field field) {
    List<FieldCodec> codecs = field.codecs().stream().filter(FieldCodec::isElement).toList();
    if (codecs.stream().map(codec -> codec.type).distinct().count() != 1) {
      return decode(value, new ClassReference<>(Object.class), null);
    }
    FieldCodec codec = codecs.get(0);
    if (!codec.hasOwnFormat()) {
      return decode(value, codec.typeReference(), null);
    }
    try {
      return codec.decodeOwnFormat(
          codec.type.hasRawClass(BigDecimal.class) ? value : wholeNumbersAsIntegers(value));
    } catch (IOException | RuntimeException e) {
      throw new EncodingException(
          "a value of '" + field.stored() + "' cannot be read: " + describe(e, value), null);
    }
  }

  @SuppressWarnings({"NullAway", "unchecked"}) // typed rows may be null; isInstance checks the cast
  private <T> T convert(JsonNode row, TypeReference<T> type, @Nullable String key) {
    if (type.getType() instanceof Class<?> raw
        && JsonNode.class.isAssignableFrom(raw)
        && raw.isInstance(row)) {
      return (T) row;
    }
    return row.isNull() && !mapper.constructType(type.getType()).isReferenceType()
        ? null
        : decode(row, type, key);
  }

  /**
   * Converts a stored document, after adding to it the system attributes that the type declares.
   */
  <T> T document(
      ObjectNode document, TypeReference<T> type, Address address, LongSupplier version) {
    Set<String> fields = filledFields(type);
    String key = SystemAttributes.keyOf(address);
    if (fields.contains("_key")) {
      document.put("_key", key);
    }
    if (fields.contains("_id")) {
      document.put("_id", address.urn().collection() + "/" + key);
    }
    if (fields.contains("_rev") && version.getAsLong() > 0) {
      document.put("_rev", Long.toString(version.getAsLong()));
    }
    return row(document, type, key);
  }

  private Set<String> filledFields(TypeReference<?> type) {
    Set<String> declared = declaredFields(type);
    return declared.isEmpty() && type instanceof DocumentType ? Set.of("_key", "_rev") : declared;
  }

  /** Returns the JSON fields that a type or its subtypes read; empty for maps and trees. */
  Set<String> declaredFields(TypeReference<?> type) {
    return fieldsByType.computeIfAbsent(type.getType(), this::introspect);
  }

  private Set<String> introspect(Type type) {
    JavaType target = mapper.constructType(type);
    if (target.isContainerType() || Json.isTree(target.getRawClass())) {
      return Set.of();
    }
    DeserializationConfig config = mapper.getDeserializationConfig();
    AnnotatedClass base = config.introspectClassAnnotations(target).getClassInfo();
    Set<String> fields = new TreeSet<>();
    for (NamedType subtype :
        mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, base)) {
      BeanDescription bean = config.introspect(mapper.constructType(subtype.getType()));
      bean.findProperties().stream()
          .filter(BeanPropertyDefinition::couldDeserialize)
          .forEach(property -> fields.add(property.getName()));
    }
    return fields;
  }

  private <T> T decode(JsonNode tree, TypeReference<T> type, @Nullable String key) {
    String reason = "the deserializer returned null";
    String field = null;
    try {
      T value = readExactly(tree, type, strict);
      if (value != null) {
        return value;
      }
    } catch (IOException | IllegalArgumentException e) {
      reason = describe(e, tree);
      field = fieldOf(e);
    }
    String subject = key == null ? "the document" : "the document '" + key + "'";
    throw new EncodingException(
        subject + " cannot be read as " + type.getType().getTypeName() + ": " + reason, key, field);
  }

  private static @Nullable String fieldOf(Exception error) {
    return error instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()
        ? mapping.getPath().stream()
            .map(
                step ->
                    Objects.requireNonNullElse(
                        step.getFieldName(), String.valueOf(step.getIndex())))
            .collect(Collectors.joining("."))
        : null;
  }

  /** Whether a type can read a document. */
  boolean canRead(JsonNode document, TypeReference<?> type) {
    try {
      return lenient.forType(type).readValue(document) != null;
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Reads a value of a field as a document's would be read; throws if its type refuses that. */
  @Nullable Object operand(JsonNode value, FieldCodec codec) throws IOException {
    JsonNode exact = wholeNumbersAsIntegers(value);
    return codec.hasOwnReader()
        ? codec.decodeOwnFormat(exact)
        : strict.forType(codec.type).readValue(exact);
  }

  private <T> @Nullable T readExactly(JsonNode tree, TypeReference<T> type, ObjectReader reader)
      throws IOException {
    try {
      return reader.forType(type).readValue(tree);
    } catch (MismatchedInputException e) {
      // Jackson's switch rejects 2.0 for an int along with 1.9. If the tree is valid with whole
      // numbers as integers, a lenient read of the original loses nothing.
      reader.forType(type).readValue(wholeNumbersAsIntegers(tree));
      return lenient.forType(type).readValue(tree);
    }
  }

  private static JsonNode wholeNumbersAsIntegers(JsonNode node) {
    if (node instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      Json.members(node)
          .forEach(field -> copy.set(field.getKey(), wholeNumbersAsIntegers(field.getValue())));
      return copy;
    }
    if (node instanceof ArrayNode array) {
      ArrayNode copy = array.arrayNode();
      node.forEach(element -> copy.add(wholeNumbersAsIntegers(element)));
      return copy;
    }
    if (!node.isFloatingPointNumber()) {
      return node;
    }
    BigDecimal number = node.decimalValue().stripTrailingZeros();
    boolean isWhole = number.scale() <= 0 && number.scale() > -INTEGER_DIGITS_MAX;
    return isWhole ? BigIntegerNode.valueOf(number.toBigInteger()) : node;
  }

  // Jackson's messages quote the value, and document contents must stay out of errors.
  static String describe(Exception error, JsonNode tree) {
    if (error instanceof InvalidDefinitionException definition) {
      return definition.getOriginalMessage();
    }
    StringBuilder path = new StringBuilder();
    JsonNode value = tree;
    if (error instanceof JsonMappingException mapping) {
      for (JsonMappingException.Reference step : mapping.getPath()) {
        String field = step.getFieldName();
        path.append('/').append(field == null ? String.valueOf(step.getIndex()) : field);
        value = field == null ? value.path(step.getIndex()) : value.path(field);
      }
    }
    if (value.isMissingNode()) {
      return "it lacks the required field " + path;
    }
    String subject =
        "the "
            + value.getNodeType().name().toLowerCase(Locale.ROOT)
            + " value"
            + (path.isEmpty() ? "" : " at " + path);
    if (error instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
      return subject + " does not fit " + mismatch.getTargetType().getSimpleName();
    }
    Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
    return subject + " was rejected (" + cause.getClass().getSimpleName() + ")";
  }

  /**
   * Skips attributes such as {@code _key} even if the application's mapper rejects unknown ones.
   */
  private static final class UnknownFieldHandler extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        JsonDeserializer<?> deserializer,
        Object target,
        String name)
        throws IOException {
      if (name.startsWith("_")) {
        parser.skipChildren();
        return true;
      }
      return false;
    }
  }
}
