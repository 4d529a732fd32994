package dev.themisdb.client;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import dev.themisdb.client.core.ValueEncoding;
import dev.themisdb.client.errors.ConfigurationException;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives a JSON Schema for {@link ThemisClient#setSchema} from a record.
 *
 * <pre>{@code
 * record Product(String sku, double price, @Nullable String note) {}
 * db.setSchema("products", RecordSchema.of(Product.class));
 * }</pre>
 *
 * <p>The schema describes what the mapper writes. A component is required unless it is
 * {@code @Nullable}, an {@code Optional}, or may be omitted by {@code @JsonInclude}. Values with
 * custom serialization are unconstrained.
 */
public final class RecordSchema {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Set<String> SYSTEM_ATTRIBUTES = Set.of("_key", "_id", "_rev");
  private static final List<Class<? extends Annotation>> CUSTOM_SERIALIZATION =
      List.of(JsonSerialize.class, JsonFormat.class, JsonRawValue.class, JsonTypeInfo.class);
  private static final Map<Class<?>, String> FORMATS =
      Map.of(
          Instant.class,
          "date-time",
          OffsetDateTime.class,
          "date-time",
          LocalDate.class,
          "date",
          UUID.class,
          "uuid");
  private static final Set<Class<?>> OPTIONAL_NUMBERS =
      Set.of(OptionalInt.class, OptionalLong.class, OptionalDouble.class);

  // The JSON type of a scalar is found by serializing a sample.
  private static final Map<Class<?>, Object> SAMPLES =
      Stream.<Object>of(
              "a",
              'a',
              new char[] {'a'},
              new byte[] {1},
              true,
              (byte) 1,
              (short) 1,
              1,
              1L,
              BigInteger.ONE,
              0.5f,
              0.5,
              new BigDecimal("0.5"),
              OptionalInt.of(1),
              OptionalLong.of(1),
              OptionalDouble.of(0.5),
              Instant.EPOCH,
              Instant.EPOCH.atOffset(ZoneOffset.UTC),
              LocalDate.EPOCH,
              new UUID(0, 1))
          .collect(Collectors.toMap(Object::getClass, sample -> sample));

  private final ObjectMapper mapper;
  private final Deque<JavaType> enclosing = new ArrayDeque<>();

  private RecordSchema(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Describes a record. Throws {@link ConfigurationException} if it is recursive.
   *
   * @param type the document type
   * @return a JSON Schema
   */
  public static ObjectNode of(Class<? extends Record> type) {
    return derive(type, ValueEncoding.mapper(null));
  }

  /**
   * Describes a generic record, such as {@code Box<Line>}.
   *
   * @param type the document type
   * @return a JSON Schema
   */
  public static ObjectNode of(TypeReference<? extends Record> type) {
    return derive(type.getType(), ValueEncoding.mapper(null));
  }

  /**
   * Describes a record as a custom mapper writes it.
   *
   * @param type the document type
   * @param mapper the mapper that the client uses
   * @return a JSON Schema
   */
  public static ObjectNode of(Type type, ObjectMapper mapper) {
    return derive(type, ValueEncoding.mapper(mapper));
  }

  private static ObjectNode derive(Type type, ObjectMapper mapper) {
    JavaType record = mapper.constructType(type);
    if (!record.isRecordType()) {
      throw new ConfigurationException("type must be a record, got " + type.getTypeName());
    }
    try {
      return new RecordSchema(mapper).describe(record, null);
    } catch (IOException e) {
      throw new ConfigurationException(
          "cannot derive a schema for " + type.getTypeName() + ": " + e.getMessage());
    }
  }

  private ObjectNode describe(JavaType type, @Nullable AnnotatedType declared) throws IOException {
    ObjectNode schema = JSON.objectNode();
    Class<?> raw = MethodType.methodType(type.getRawClass()).wrap().returnType();
    if (SAMPLES.containsKey(raw)) {
      JsonNode sample = serialize(SAMPLES.get(raw));
      schema.put(
          "type",
          sample.isIntegralNumber()
              ? "integer"
              : sample.getNodeType().name().toLowerCase(Locale.ROOT));
      return sample.isTextual() && FORMATS.containsKey(raw)
          ? schema.put("format", FORMATS.get(raw))
          : schema;
    }
    if (raw.isEnum()) {
      ArrayNode values = schema.putArray("enum");
      for (Object constant : raw.getEnumConstants()) {
        values.add(serialize(constant));
      }
      return schema;
    }
    if (type.isReferenceType()) {
      return describe(type.getContentType(), elementOf(declared));
    }
    SerializerProvider provider = mapper.getSerializerProviderInstance();
    if (provider.findTypeSerializer(type) != null) {
      return schema;
    }
    JsonSerializer<?> serializer = provider.findValueSerializer(type, null);
    if (raw.isRecord() && serializer instanceof BeanSerializer bean) {
      return describeRecord(type, bean);
    }
    if (type.isContainerType()
        && (serializer instanceof ContainerSerializer<?>
            || serializer instanceof StaticListSerializerBase<?>)) {
      return describeContainer(type, elementOf(declared));
    }
    return schema;
  }

  private ObjectNode describeContainer(JavaType type, @Nullable AnnotatedType element)
      throws IOException {
    ObjectNode content = describe(type.getContentType(), element);
    if (isNullable(type.getContentType(), element)) {
      content = orNull(content);
    }
    return type.isMapLikeType()
        ? JSON.objectNode().put("type", "object").set("additionalProperties", content)
        : JSON.objectNode().put("type", "array").set("items", content);
  }

  private ObjectNode describeRecord(JavaType type, BeanSerializer serializer) throws IOException {
    if (enclosing.contains(type)) {
      throw new ConfigurationException(
          type.getRawClass().getName() + " is recursive; write its schema as JSON");
    }
    boolean isDocument = enclosing.isEmpty();
    enclosing.push(type);
    Map<String, PropertyWriter> writers = new HashMap<>();
    serializer
        .properties()
        .forEachRemaining(writer -> writers.put(writer.getMember().getName(), writer));
    ObjectNode schema = JSON.objectNode().put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    ArrayNode required = schema.putArray("required");
    for (RecordComponent component : type.getRawClass().getRecordComponents()) {
      PropertyWriter writer = writers.get(component.getName());
      if (writer == null
          || isFlattened(writer)
          || (isDocument && SYSTEM_ATTRIBUTES.contains(writer.getName()))) {
        continue;
      }
      boolean isCustom =
          CUSTOM_SERIALIZATION.stream().anyMatch(each -> writer.getAnnotation(each) != null);
      ObjectNode property =
          isCustom ? JSON.objectNode() : describe(writer.getType(), component.getAnnotatedType());
      if (isNullable(writer.getType(), component.getAnnotatedType())
          || hasNullable(component.getAnnotations())
          || hasNullable(component.getAccessor().getAnnotations())) {
        property = orNull(property);
      } else if (!mayBeOmitted(type, writer)) {
        required.add(writer.getName());
      }
      properties.set(writer.getName(), property);
    }
    enclosing.pop();
    return schema;
  }

  private static boolean isFlattened(PropertyWriter writer) {
    return writer.getAnnotation(JsonUnwrapped.class) != null
        || writer.getAnnotation(JsonAnyGetter.class) != null;
  }

  private boolean mayBeOmitted(JavaType record, PropertyWriter writer) {
    SerializationConfig config = mapper.getSerializationConfig();
    JsonInclude.Include inclusion =
        config
            .introspectClassAnnotations(record)
            .findPropertyInclusion(config.getDefaultPropertyInclusion(record.getRawClass()))
            .withOverrides(
                config.getAnnotationIntrospector().findPropertyInclusion(writer.getMember()))
            .getValueInclusion();
    return switch (inclusion) {
      case ALWAYS, USE_DEFAULTS -> false;
      case NON_NULL, NON_ABSENT, NON_EMPTY -> !writer.getType().isPrimitive();
      default -> true;
    };
  }

  private JsonNode serialize(Object value) throws IOException {
    return mapper.readTree(mapper.writeValueAsBytes(value));
  }

  private static ObjectNode orNull(ObjectNode schema) {
    ObjectNode either = JSON.objectNode();
    either.putArray("anyOf").add(schema).add(JSON.objectNode().put("type", "null"));
    return either;
  }

  private static boolean isNullable(JavaType type, @Nullable AnnotatedType declared) {
    return type.isReferenceType()
        || OPTIONAL_NUMBERS.contains(type.getRawClass())
        || (declared != null && hasNullable(declared.getAnnotations()));
  }

  /** Matches the Nullable annotation of any library. */
  private static boolean hasNullable(Annotation[] annotations) {
    return Arrays.stream(annotations)
        .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  /** Returns the declared type of an array's or collection's elements, or of a map's values. */
  private static @Nullable AnnotatedType elementOf(@Nullable AnnotatedType container) {
    if (container instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      return arguments[arguments.length - 1];
    }
    return container instanceof AnnotatedArrayType array
        ? array.getAnnotatedGenericComponentType()
        : null;
  }
}
