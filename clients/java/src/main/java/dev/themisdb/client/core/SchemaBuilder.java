package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import dev.themisdb.client.errors.ConfigurationException;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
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
 * Derives the JSON Schema of what a mapper stores for a type.
 *
 * <p>A collection's schema says what the type writes. A writer's says what it reads: it requires
 * only what has no default, and marks a property that may be null as {@code nullable}.
 */
public final class SchemaBuilder {

  private static final int DEPTH_MAX = 24;
  private static final Set<String> BINARY_FORMATS = Set.of("double", "float");
  private static final String SQL_TYPE = "x-themis-type";
  private static final List<Class<? extends Annotation>> CUSTOM_SERIALIZATION =
      List.of(JsonSerialize.class, JsonFormat.class, JsonRawValue.class, JsonTypeInfo.class);
  private static final Set<Class<?>> OPTIONAL_NUMBERS =
      Set.of(OptionalInt.class, OptionalLong.class, OptionalDouble.class);

  /** A scalar's JSON type is that of its sample. The rest holds if that is stored as usual. */
  private record Scalar(Object sample, String usual, String format, String sqlType) {}

  private static final String EPOCH = "1970-01-01T00:00:00.000";
  private static final Map<Class<?>, Scalar> SCALARS =
      Stream.concat(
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
                      OptionalInt.of(1),
                      OptionalLong.of(1))
                  .map(sample -> new Scalar(sample, "", "", "")),
              Stream.of(
                  new Scalar(0.5f, "0.5", "float", ""),
                  new Scalar(0.5, "0.5", "double", ""),
                  new Scalar(OptionalDouble.of(0.5), "0.5", "double", ""),
                  new Scalar(new BigDecimal("0.5"), "0.5", "decimal", ""),
                  new Scalar(Duration.ofMillis(500), "0.5", "", "interval"),
                  new Scalar(Instant.EPOCH, EPOCH + "Z", "date-time", "timestamptz"),
                  new Scalar(Date.from(Instant.EPOCH), EPOCH + "Z", "date-time", "timestamptz"),
                  new Scalar(
                      Instant.EPOCH.atOffset(ZoneOffset.UTC),
                      EPOCH + "Z",
                      "date-time",
                      "timestamptz"),
                  new Scalar(
                      Instant.EPOCH.atZone(ZoneOffset.UTC),
                      EPOCH + "Z",
                      "date-time",
                      "timestamptz"),
                  new Scalar(LocalDate.EPOCH.atStartOfDay(), EPOCH, "", "timestamp"),
                  new Scalar(LocalDate.EPOCH, "1970-01-01", "date", "date"),
                  new Scalar(LocalTime.NOON, "12:00:00", "", "time"),
                  new Scalar(new UUID(0, 1), new UUID(0, 1).toString(), "uuid", "")))
          .collect(Collectors.toMap(scalar -> scalar.sample.getClass(), scalar -> scalar));

  private final ObjectMapper mapper;
  private final SerializerProvider provider;
  private final boolean isWriter;
  private final ObjectNode definitions = Json.object();

  /**
   * The classes described so far, each with its properties, which a field's annotation can reduce.
   */
  private final Map<List<?>, ObjectNode> described = new LinkedHashMap<>();

  private final Set<List<?>> enclosing = new HashSet<>();

  private SchemaBuilder(ObjectMapper mapper, boolean isWriter) {
    this.mapper = mapper;
    this.provider = mapper.getSerializerProviderInstance();
    this.isWriter = isWriter;
  }

  /** Returns the schema for a collection of this class; throws ConfigurationException. */
  public static ObjectNode forCollection(ObjectMapper mapper, Type type) {
    ObjectNode schema = new SchemaBuilder(mapper, false).document(type);
    if (!schema.has("properties") && !schema.has("anyOf")) {
      throw new ConfigurationException(
          "type must be a record or a class with properties, got " + type.getTypeName());
    }
    return schema;
  }

  /** Returns the schema for a writer of this type, which is empty if that holds any document. */
  static ObjectNode forWriter(ObjectMapper mapper, Type type) {
    return new SchemaBuilder(mapper, true).document(type);
  }

  private ObjectNode document(Type type) {
    ObjectNode schema;
    try {
      schema = describe(mapper.constructType(type), null, null).deepCopy();
    } catch (IOException e) {
      throw new ConfigurationException(
          "cannot derive a schema for " + type.getTypeName() + ": " + e.getMessage());
    }
    for (JsonNode branch : schema.has("anyOf") ? schema.get("anyOf") : List.of(schema)) {
      if (branch.get("properties") instanceof ObjectNode properties) {
        properties.remove(TypedDecoder.DERIVED_FIELDS);
        for (Iterator<JsonNode> names = branch.path("required").iterator(); names.hasNext(); ) {
          if (!properties.has(names.next().asText())) {
            names.remove();
          }
        }
      }
    }
    if (!definitions.isEmpty()) {
      schema.set("$defs", definitions);
    }
    // Only top-level attributes can have an SQL type.
    Set<JsonNode> columns = Collections.newSetFromMap(new IdentityHashMap<>());
    schema.path("properties").forEach(columns::add);
    schema.findParents(SQL_TYPE).stream()
        .filter(one -> !columns.contains(one))
        .forEach(one -> ((ObjectNode) one).remove(SQL_TYPE));
    return schema;
  }

  private ObjectNode describe(
      JavaType type, @Nullable AnnotatedType declared, @Nullable BeanProperty property)
      throws IOException {
    ObjectNode schema = Json.object();
    Class<?> raw = MethodType.methodType(type.getRawClass()).wrap().returnType();
    Scalar scalar = SCALARS.get(raw);
    if (scalar != null) {
      return describeScalar(scalar);
    }
    if (raw.isEnum()) {
      ArrayNode values = schema.putArray("enum");
      for (Object constant : raw.getEnumConstants()) {
        values.add(serialize(constant));
      }
      return schema;
    }
    if (type.isReferenceType()) {
      return describe(type.getContentType(), elementOf(declared), property);
    }
    if (type.isJavaLangObject() || Json.isTree(raw) || enclosing.size() > DEPTH_MAX) {
      return schema;
    }
    TypeSerializer types = provider.findTypeSerializer(type);
    if (types != null) {
      return describeSubtypes(type, types);
    }
    JsonSerializer<?> serializer = provider.findValueSerializer(type, property);
    if (serializer instanceof BeanSerializer bean && !type.isAbstract()) {
      return describeClass(type, bean, Json.object());
    }
    if (!type.isContainerType()
        || !(serializer instanceof ContainerSerializer<?>
            || serializer instanceof StaticListSerializerBase<?>)) {
      return schema;
    }
    AnnotatedType element = elementOf(declared);
    ObjectNode content = describe(type.getContentType(), element, property);

    content = isNullable(type.getContentType(), element) ? orNull(content) : content;
    return type.isMapLikeType()
        ? schema.put("type", "object").set("additionalProperties", content)
        : schema.put("type", "array").set("items", content);
  }

  private ObjectNode describeScalar(Scalar scalar) throws IOException {
    JsonNode sample = serialize(scalar.sample);
    String kind = sample.getNodeType().name().toLowerCase(Locale.ROOT);
    ObjectNode schema = Json.object().put("type", sample.isIntegralNumber() ? "integer" : kind);
    boolean isUsual = sample.asText().equals(scalar.usual);
    if (isUsual && !scalar.format.isEmpty() && BINARY_FORMATS.contains(scalar.format) == isWriter) {
      schema.put("format", scalar.format);
    }
    if (isUsual && !scalar.sqlType.isEmpty()) {
      schema.put(SQL_TYPE, scalar.sqlType);
    }
    return isWriter ? schema.set("example", sample) : schema;
  }

  /** The subtypes are known if they are registered, and have their name in a property. */
  private ObjectNode describeSubtypes(JavaType base, TypeSerializer types) throws IOException {
    JsonTypeInfo.As inclusion = types.getTypeInclusion();
    if ((inclusion != JsonTypeInfo.As.PROPERTY && inclusion != JsonTypeInfo.As.EXISTING_PROPERTY)
        || types.getPropertyName() == null) {
      return Json.object();
    }
    SerializationConfig config = mapper.getSerializationConfig();
    AnnotatedClass annotated = config.introspectClassAnnotations(base).getClassInfo();
    ArrayNode branches = Json.object().arrayNode();
    List<NamedType> subtypes =
        new ArrayList<>(
            mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated));
    subtypes.sort(Comparator.comparing(named -> named.getType().getName()));
    for (NamedType named : subtypes) {
      JavaType type =
          base.hasRawClass(named.getType()) ? base : mapper.constructType(named.getType());
      if (type.isAbstract() || !type.isTypeOrSubTypeOf(base.getRawClass())) {
        continue;
      }
      JsonSerializer<?> serializer = provider.findValueSerializer(type, null);
      if (!(serializer instanceof BeanSerializer bean)) {
        return Json.object();
      }
      String name = named.hasName() ? named.getName() : named.getType().getName();
      String id =
          named.hasName() || types.getTypeIdResolver().getMechanism() == JsonTypeInfo.Id.CLASS
              ? name
              : name.substring(name.lastIndexOf('.') + 1);
      branches.add(describeClass(type, bean, Json.object().put(types.getPropertyName(), id)));
    }
    if (branches.size() == 1) {
      return (ObjectNode) branches.get(0);
    }
    return branches.isEmpty() ? Json.object() : Json.object().set("anyOf", branches);
  }

  /** {@code tag} has the property that names a subtype, if it is one. */
  private ObjectNode describeClass(JavaType type, BeanSerializer serializer, ObjectNode tag)
      throws IOException {
    List<BeanPropertyWriter> writers = new ArrayList<>();
    serializer
        .properties()
        .forEachRemaining(
            each -> {
              if (each instanceof BeanPropertyWriter writer
                  && writer.getAnnotation(JsonAnyGetter.class) == null) {
                writers.add(writer);
              }
            });
    if (type.isRecordType()) {
      // Older versions of Jackson put renamed components elsewhere.
      List<String> components =
          Arrays.stream(type.getRawClass().getRecordComponents())
              .map(RecordComponent::getName)
              .toList();
      writers.sort(
          Comparator.comparingInt(writer -> components.indexOf(writer.getMember().getName())));
    }
    List<?> key = List.of(type, writers.stream().map(BeanPropertyWriter::getName).toList());
    if (enclosing.contains(key) || (isWriter && described.containsKey(key))) {
      String name = "t" + List.copyOf(described.keySet()).indexOf(key);
      definitions.set(name, described.get(key));
      return Json.object().put("$ref", "#/$defs/" + name);
    }
    ObjectNode schema = Json.object().put("type", "object");
    described.put(key, schema);
    enclosing.add(key);
    ObjectNode properties = schema.putObject("properties");
    ArrayNode required = schema.putArray("required");
    tag.fieldNames().forEachRemaining(name -> properties.putObject(name).put("type", "string"));
    for (BeanPropertyWriter writer : writers) {
      if (!writer.isUnwrapping()) {
        ObjectNode property = describeProperty(writer);
        properties.set(writer.getName(), property);
        if (isWriter ? writer.isRequired() : !isNullable(writer) && !mayBeOmitted(type, writer)) {
          required.add(writer.getName());
        }
      } else if (isWriter) {
        addUnwrapped(writer, properties);
      }
    }
    if (isWriter) {
      new DefaultsProbe(mapper, type, schema, definitions, tag).complete(writers);
      addWhatItReads(type, schema);
    }
    enclosing.remove(key);
    // The field that has it may add to the copy.
    return Json.object().setAll(schema);
  }

  private ObjectNode describeProperty(BeanPropertyWriter writer) throws IOException {
    boolean isCustom =
        CUSTOM_SERIALIZATION.stream().anyMatch(each -> writer.getAnnotation(each) != null);
    ObjectNode property =
        isCustom ? Json.object() : describe(writer.getType(), declaredType(writer), writer);
    return isNullable(writer) ? orNull(property) : property;
  }

  private void addUnwrapped(BeanPropertyWriter writer, ObjectNode properties) throws IOException {
    JsonUnwrapped affixes = writer.getAnnotation(JsonUnwrapped.class);
    JsonNode inner = DocumentSchema.resolve(describe(writer.getType(), null, null), definitions);
    for (Map.Entry<String, JsonNode> each : Json.members(inner.path("properties"))) {
      String name =
          affixes == null ? each.getKey() : affixes.prefix() + each.getKey() + affixes.suffix();
      properties.set(name, each.getValue());
    }
  }

  /** An attribute that the class holds under another name must not stay behind after a put. */
  private void addWhatItReads(JavaType type, ObjectNode schema) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    BeanDescription reader = config.introspect(type);
    ObjectNode properties = (ObjectNode) schema.get("properties");
    for (BeanPropertyDefinition each : reader.findProperties()) {
      AnnotatedMember member = each.getPrimaryMember();
      JsonAlias aliases = member == null ? null : member.getAnnotation(JsonAlias.class);
      if (aliases != null && properties.has(each.getName())) {
        Arrays.stream(aliases.value())
            .filter(alias -> !properties.has(alias))
            .forEach(properties::putObject);
      }
    }
    boolean takesAny = type.isRecordType() || reader.findAnySetterAccessor() != null;
    if (takesAny && mapper.getSerializationConfig().introspect(type).findAnyGetter() != null) {
      schema.put("additionalProperties", true);
    }
  }

  private boolean mayBeOmitted(JavaType owner, BeanPropertyWriter writer) {
    SerializationConfig config = mapper.getSerializationConfig();
    JsonInclude.Include inclusion =
        config
            .introspectClassAnnotations(owner)
            .findPropertyInclusion(config.getDefaultPropertyInclusion(owner.getRawClass()))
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

  /** SQL takes the type of a column from {@code type}, so that stays at the top. */
  private ObjectNode orNull(ObjectNode schema) {
    if (isWriter || schema.isEmpty()) {
      return isWriter ? schema.put("nullable", true) : schema;
    }
    if (schema.has("type")) {
      return schema.set("type", schema.arrayNode().add(schema.get("type")).add("null"));
    }
    ObjectNode either = Json.object();
    either.putArray("anyOf").add(schema).addObject().put("type", "null");
    return either;
  }

  private static boolean isNullable(BeanPropertyWriter writer) {
    Field field = fieldOf(writer);
    return isNullable(writer.getType(), declaredType(writer))
        || (field != null && hasNullable(field))
        || (writer.getMember().getMember() instanceof Method getter
            && (hasNullable(getter) || hasNullable(getter.getAnnotatedReturnType())));
  }

  private static boolean isNullable(JavaType type, @Nullable AnnotatedType declared) {
    return type.isReferenceType()
        || OPTIONAL_NUMBERS.contains(type.getRawClass())
        || (declared != null && hasNullable(declared));
  }

  /** Matches the Nullable annotation of any library. */
  private static boolean hasNullable(AnnotatedElement element) {
    return Arrays.stream(element.getAnnotations())
        .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  private static @Nullable AnnotatedType declaredType(BeanPropertyWriter writer) {
    Field field = fieldOf(writer);
    if (field != null) {
      return field.getAnnotatedType();
    }
    return writer.getMember().getMember() instanceof Method getter
        ? getter.getAnnotatedReturnType()
        : null;
  }

  /** Returns the field of a property, or the one that its getter is named after. */
  private static @Nullable Field fieldOf(BeanPropertyWriter writer) {
    String member = writer.getMember().getName();
    return Arrays.stream(writer.getMember().getDeclaringClass().getDeclaredFields())
        .filter(
            field ->
                member.equals(field.getName()) || member.equalsIgnoreCase("get" + field.getName()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the declared type of an array's or collection's elements, or of a map's values. */
  private static @Nullable AnnotatedType elementOf(@Nullable AnnotatedType container) {
    if (container instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      return arguments.length == 0 ? null : arguments[arguments.length - 1];
    }
    return container instanceof AnnotatedArrayType array
        ? array.getAnnotatedGenericComponentType()
        : null;
  }
}
