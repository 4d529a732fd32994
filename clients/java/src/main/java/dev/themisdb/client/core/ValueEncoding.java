package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.CalendarSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import com.fasterxml.jackson.databind.ser.std.NumberSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.datatype.jsr310.deser.DurationDeserializer;
import com.fasterxml.jackson.datatype.jsr310.ser.DurationSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.InstantSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.LocalDateSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.LocalDateTimeSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.LocalTimeSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.OffsetDateTimeSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.OffsetTimeSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.ZonedDateTimeSerializer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The value encoding of spec/values. It replaces Jackson's defaults, but no format or serializer
 * that the application has chosen.
 */
public final class ValueEncoding {

  private static final List<JsonSerializer<?>> JACKSON_DEFAULTS =
      List.of(
          InstantSerializer.INSTANCE,
          OffsetDateTimeSerializer.INSTANCE,
          ZonedDateTimeSerializer.INSTANCE,
          LocalDateTimeSerializer.INSTANCE,
          LocalDateSerializer.INSTANCE,
          LocalTimeSerializer.INSTANCE,
          OffsetTimeSerializer.INSTANCE,
          DurationSerializer.INSTANCE);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSSSSS", Locale.ROOT);

  private ValueEncoding() {}

  /** Returns a copy of the application's mapper, or the default one, with the encoding. */
  public static ObjectMapper mapper(@Nullable ObjectMapper own) {
    SimpleModule module = new SimpleModule("themis-values");
    module.setSerializerModifier(new SerializerModifier());
    module.setDeserializerModifier(new DeserializerModifier());
    if (own == null) {
      return DefaultMapper.create().registerModule(module);
    }
    return own.copy()
        .setNodeFactory(new JsonNodeFactory(/* bigDecimalExact= */ true))
        .registerModules(new JavaTimeModule(), new Jdk8Module(), new OwnCodecsFirst(own), module);
  }

  private static String number(Object value) {
    if (value instanceof Duration duration) {
      return BigDecimal.valueOf(duration.getSeconds())
          .add(BigDecimal.valueOf(duration.getNano(), 9))
          .stripTrailingZeros()
          .toPlainString();
    }
    BigInteger integer = (BigInteger) value;
    if (integer.bitLength() > (integer.signum() < 0 ? 63 : 64)) {
      throw new IllegalArgumentException(
          "an integer must be between -2^63 and 2^64-1; use BigDecimal");
    }
    return integer.toString();
  }

  private static String text(Object value) {
    if (value instanceof OffsetTime) {
      throw new IllegalArgumentException("an OffsetTime has no stored form; use LocalTime");
    }
    if (value instanceof Period) {
      throw new IllegalArgumentException("a Period has no fixed length; use Duration");
    }
    if (value instanceof LocalDate date) {
      if (date.getYear() < 1 || date.getYear() > 9999) {
        throw new IllegalArgumentException(
            "a year must be between 1 and 9999, got " + date.getYear());
      }
      return date.toString();
    }
    if (value instanceof LocalTime time) {
      return time(
          time,
          time.get(ChronoField.NANO_OF_SECOND) == 0
              ? 0
              : time.get(ChronoField.NANO_OF_SECOND) % 1000 == 0 ? 6 : 9);
    }
    if (value instanceof LocalDateTime local) {
      return text(local.toLocalDate())
          + "T"
          + time(
              local.toLocalTime(), local.get(ChronoField.NANO_OF_SECOND) % 1_000_000 == 0 ? 3 : 9);
    }
    return text(LocalDateTime.ofInstant(instant(value), ZoneOffset.UTC)) + "Z";
  }

  private static String time(LocalTime time, int digits) {
    return TIME.format(time).substring(0, digits == 0 ? 8 : 9 + digits);
  }

  private static Instant instant(Object value) {
    if (value instanceof Date date) {
      return date.toInstant();
    }
    return value instanceof Calendar calendar
        ? calendar.toInstant()
        : Instant.from((TemporalAccessor) value);
  }

  private static boolean isNumber(Class<?> type) {
    return type == Duration.class || type == BigInteger.class;
  }

  static boolean hasOwnFormat(
      MapperConfig<?> config, Class<?> type, @Nullable BeanProperty property) {
    if (config.getDefaultPropertyFormat(type).hasPattern()) {
      return true;
    }
    JsonFormat format = property == null ? null : property.getAnnotation(JsonFormat.class);
    if (format == null) {
      return false;
    }
    boolean isUsualShape =
        format.shape() == JsonFormat.Shape.ANY
            || (format.shape() == JsonFormat.Shape.STRING
                && !isNumber(type)
                && type != Period.class
                && type != OffsetTime.class);
    return !isUsualShape || !format.pattern().isEmpty() || format.with().length > 0;
  }

  private static final class SerializerModifier extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
      Class<?> type = bean.getBeanClass();
      boolean isDate =
          serializer.equals(DateSerializer.instance)
              || serializer.equals(CalendarSerializer.instance);
      boolean isDefault =
          JACKSON_DEFAULTS.contains(serializer)
              || (isDate && config.getDateFormat() instanceof StdDateFormat)
              || (type == BigInteger.class && serializer instanceof NumberSerializer)
              || (type == Period.class && serializer instanceof ToStringSerializer);
      return isDefault ? new ValueSerializer(type, serializer) : serializer;
    }
  }

  private static final class ValueSerializer extends JsonSerializer<Object>
      implements ContextualSerializer {
    private final Class<?> type;
    private final JsonSerializer<?> original;

    ValueSerializer(Class<?> type, JsonSerializer<?> original) {
      this.type = type;
      this.original = original;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return hasOwnFormat(provider.getConfig(), type, property)
          ? provider.handlePrimaryContextualization(original, property)
          : this;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (isNumber(type)) {
        out.writeNumber(number(value));
      } else {
        out.writeString(text(value));
      }
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
        throws IOException {
      WritableTypeId id = types.writeTypePrefix(out, types.typeId(value, JsonToken.VALUE_STRING));
      serialize(value, out, provider);
      types.writeTypeSuffix(out, id);
    }
  }

  private static final class DeserializerModifier extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
      boolean isDefaultDate =
          deserializer.getClass().getEnclosingClass() == DateDeserializers.class
              && config.getDateFormat() instanceof StdDateFormat;
      if (isDefaultDate) {
        return new LegacyTimeDeserializer(deserializer);
      }
      return deserializer.equals(DurationDeserializer.INSTANCE)
          ? new SecondsDeserializer(deserializer)
          : deserializer;
    }
  }

  /** Jackson's own reading of a number depends on its version and on the mapper's features. */
  private static final class SecondsDeserializer extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    SecondsDeserializer(JsonDeserializer<?> delegate) {
      super(delegate);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
      return new SecondsDeserializer(delegate);
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property)
        throws JsonMappingException {
      return hasOwnFormat(context.getConfig(), Duration.class, property)
          ? DurationDeserializer.INSTANCE.createContextual(context, property)
          : this;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (!parser.currentToken().isNumeric()) {
        return super.deserialize(parser, context);
      }
      double size = Math.abs(parser.getDoubleValue());
      if (size > 0x1p63) {
        throw MismatchedInputException.from(parser, Duration.class, "the duration is too long");
      }
      // AQL computes with doubles, whose digits go beyond the nanosecond.
      BigDecimal seconds =
          size == 0
              ? BigDecimal.ZERO
              : parser.getDecimalValue().setScale(9, RoundingMode.HALF_EVEN);
      return Duration.ofSeconds(
          seconds.toBigInteger().longValueExact(),
          seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }
  }
}
