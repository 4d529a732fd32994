package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.Converter;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a value as Jackson does in one field, or in an element of that field. Thread-safe. */
final class FieldCodec {

  // Enough steps of each unit to carry into the next one.
  private static final List<ChronoUnit> PROBE_UNITS =
      List.of(ChronoUnit.SECONDS, ChronoUnit.MINUTES, ChronoUnit.HOURS, ChronoUnit.DAYS);
  private static final int PROBE_STEPS = 400;

  final JavaType type;
  private final ObjectMapper mapper;
  private final @Nullable BeanPropertyWriter writer;
  private final @Nullable FieldCodec container;
  private final String mapKey;
  private final Map<Class<?>, Boolean> ordered;

  /** Without a writer, values have the mapper's usual form. */
  FieldCodec(ObjectMapper mapper, JavaType type, @Nullable BeanPropertyWriter writer) {
    this.mapper = mapper;
    this.type = type;
    this.writer = writer;
    this.container = null;
    this.mapKey = "";
    this.ordered = new ConcurrentHashMap<>();
  }

  private FieldCodec(FieldCodec container, String mapKey) {
    this.mapper = container.mapper;
    this.type = container.type.getContentType();
    this.writer = container.writer;
    this.container = container;
    this.mapKey = mapKey;
    this.ordered = container.ordered;
  }

  /** Returns the codec of an entry of this map. */
  FieldCodec entry(String key) {
    return new FieldCodec(this, key);
  }

  /**
   * Returns this codec and those of its content, since a path looks through arrays and optionals.
   */
  List<FieldCodec> layers() {
    List<FieldCodec> layers = new ArrayList<>(List.of(this));
    JavaType content = type.getContentType();
    if (content != null
        && !type.isMapLikeType()
        && !type.hasRawClass(byte[].class)
        && !content.equals(type)) {
      layers.addAll(new FieldCodec(this, "").layers());
    }
    return layers;
  }

  /** Whether an annotation of the field changes its stored form. */
  boolean hasOwnFormat() {
    return writer != null
        && (writer.getAnnotation(JsonFormat.class) != null
            || writer.getAnnotation(JsonSerialize.class) != null);
  }

  /** Whether only the property that reads this field knows how to. */
  boolean hasOwnReader() {
    return hasOwnFormat()
        || (writer != null
            && (writer.getAnnotation(JsonDeserialize.class) != null
                || writer.getAnnotation(JsonTypeInfo.class) != null));
  }

  /** Whether it is that of a whole field or entry, and not of its content. */
  boolean isWhole() {
    return container == null || container.type.isMapLikeType();
  }

  /** Returns the codec of what an optional holds, or else this one. */
  FieldCodec unwrapped() {
    return type.isReferenceType() ? new FieldCodec(this, "") : this;
  }

  /** Returns the codec of the elements of an array, or null for any other type. */
  @Nullable FieldCodec element() {
    List<FieldCodec> layers = unwrapped().layers();
    return layers.size() > 1 && !isOpaque() ? layers.get(1) : null;
  }

  /**
   * Whether the application serializes the whole value, so that its stored structure is unknown.
   */
  boolean isOpaque() {
    JsonSerialize own = writer == null ? null : writer.getAnnotation(JsonSerialize.class);
    if (own == null) {
      return false;
    }
    return container == null
        ? own.using() != JsonSerializer.None.class || own.converter() != Converter.None.class
        : own.contentUsing() != JsonSerializer.None.class
            || own.contentConverter() != Converter.None.class;
  }

  /** Returns the value if it has this type, or a collection's elements in this type; else null. */
  @Nullable Object accept(Object value) {
    if (boxedClass().isInstance(value)) {
      return value;
    }
    if (!(value instanceof Collection<?> elements)) {
      return null;
    }
    if (type.isArrayType()) {
      Object array = Array.newInstance(type.getContentType().getRawClass(), elements.size());
      int index = 0;
      for (Object element : elements) {
        Array.set(array, index++, element);
      }
      return array;
    }
    if (!type.isCollectionLikeType()) {
      return null;
    }
    return type.isTypeOrSubTypeOf(Set.class)
        ? new LinkedHashSet<>(elements)
        : new ArrayList<>(elements);
  }

  /** Returns an equal number of this type, or null if there is none. */
  @Nullable Object convertNumber(Object value) {
    if (!(value instanceof Number number) || !Double.isFinite(number.doubleValue())) {
      return null;
    }
    BigDecimal exact = new BigDecimal(number.toString());
    return Stream.<Number>of(
            exact,
            exact.toBigInteger(),
            exact.longValue(),
            exact.intValue(),
            exact.shortValue(),
            exact.doubleValue(),
            exact.floatValue())
        .filter(each -> each.getClass() == boxedClass() && Double.isFinite(each.doubleValue()))
        .filter(each -> new BigDecimal(each.toString()).compareTo(exact) == 0)
        .findFirst()
        .orElse(null);
  }

  private Class<?> boxedClass() {
    return type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
  }

  /** Returns the JSON of a value of this type. */
  String encode(Object value) throws IOException {
    if (container != null && hasOwnFormat()) {
      return container.encodeContent(mapKey, value);
    }
    SerializerProvider provider = mapper.getSerializerProviderInstance();
    JsonSerializer<Object> serializer =
        container == null && writer != null && writer.hasSerializer()
            ? writer.getSerializer()
            : provider.findPrimaryPropertySerializer(value.getClass(), writer);
    TypeSerializer types =
        container == null && writer != null
            ? writer.getTypeSerializer()
            : provider.findTypeSerializer(type);
    StringWriter text = new StringWriter();
    try (JsonGenerator out = new FiniteGenerator(mapper.getFactory().createGenerator(text))) {
      if (types == null) {
        serializer.serialize(value, out, provider);
      } else {
        serializer.serializeWithType(value, out, provider, types);
      }
    }
    return text.toString();
  }

  /** Only the container's serializer knows the annotations for its content. */
  private String encodeContent(String key, Object value) throws IOException {
    if (type.isReferenceType()) {
      return encode(
          type.hasRawClass(Optional.class) ? Optional.of(value) : new AtomicReference<>(value));
    }
    boolean isMap = type.isMapLikeType();
    Object whole =
        isMap
            ? Map.of(mapper.<Object>convertValue(key, type.getKeyType()), value)
            : accept(List.of(value));
    String json = whole == null ? "" : encode(whole);
    String opening = isMap ? "{" + mapper.writeValueAsString(key) + ":" : "[";
    if (!json.startsWith(opening)) {
      throw new IOException("its serializer does not store the elements separately");
    }
    return json.substring(opening.length(), json.length() - 1);
  }

  /**
   * Whether times like this one sort as their stored text does. Any format is judged by samples.
   */
  boolean keepsOrder(Object value) throws IOException {
    if (!(value instanceof Temporal || value.getClass() == Date.class)) {
      return true;
    }
    Boolean known = ordered.get(value.getClass());
    if (known == null) {
      known = probeOrder(value);
      ordered.put(value.getClass(), known);
    }
    return known;
  }

  private boolean probeOrder(Object value) throws IOException {
    Temporal start = value instanceof Date date ? date.toInstant() : (Temporal) value;
    // The samples must stay inside the valid years, and away from daylight saving time.
    if (start instanceof ZonedDateTime zoned) {
      start = zoned.withFixedOffsetZone();
    }
    if (start.isSupported(ChronoField.YEAR)) {
      start = start.with(ChronoField.YEAR, 2001);
    } else if (start instanceof Instant) {
      start = Instant.ofEpochSecond(1_000_000_000);
    }
    Map<Object, String> samples = new TreeMap<>();
    for (ChronoUnit unit : start instanceof YearMonth ? List.of(ChronoUnit.MONTHS) : PROBE_UNITS) {
      for (int step = 0; step < PROBE_STEPS && start.isSupported(unit); step += 5) {
        Temporal time = start.plus(step, unit);
        samples.put(time, encode(value instanceof Date ? Date.from((Instant) time) : time));
      }
    }
    return List.copyOf(samples.values()).equals(samples.values().stream().sorted().toList());
  }

  /** Whether this is the innermost layer whose values are stored one by one. */
  boolean isElement() {
    for (FieldCodec outer = container; outer != null; outer = outer.container) {
      if (outer.isOpaque()) {
        return false;
      }
    }
    return isOpaque() || layers().size() == 1;
  }

  TypeReference<Object> typeReference() {
    return new TypeReference<>() {
      @Override
      public Type getType() {
        return type;
      }
    };
  }

  /** Decodes a value by the property that reads this field, which knows its annotations. */
  Object decodeOwnFormat(JsonNode value) throws IOException {
    if (container != null) {
      return container.decodeContent(mapKey, value);
    }
    BeanPropertyWriter written = Objects.requireNonNull(writer);
    JavaType owner = mapper.constructType(written.getMember().getDeclaringClass());
    try (JsonParser in = value.traverse(mapper)) {
      DeserializationContext context =
          ((DefaultDeserializationContext) mapper.getDeserializationContext())
              .createInstance(
                  mapper
                      .getDeserializationConfig()
                      .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT),
                  in,
                  mapper.getInjectableValues());
      SettableBeanProperty property =
          context.findNonContextualValueDeserializer(owner) instanceof BeanDeserializerBase bean
              ? bean.findProperty(written.getName())
              : null;
      in.nextToken();
      return Objects.requireNonNull(
          property == null
              ? context.readPropertyValue(in, written, type)
              : property.deserialize(in, context));
    }
  }

  private Object decodeContent(String key, JsonNode value) throws IOException {
    if (type.isReferenceType()) {
      Object held = decodeOwnFormat(value);
      return held instanceof Optional<?> optional
          ? optional.orElseThrow()
          : Objects.requireNonNull(((AtomicReference<?>) held).get());
    }
    if (type.isMapLikeType()) {
      return ((Map<?, ?>) decodeOwnFormat(Json.object().set(key, value)))
          .values()
          .iterator()
          .next();
    }
    Object all = decodeOwnFormat(Json.object().arrayNode().add(value));
    return type.isArrayType() ? Array.get(all, 0) : ((Iterable<?>) all).iterator().next();
  }
}
