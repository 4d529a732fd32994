package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import java.io.IOException;
import java.lang.reflect.Array;
import java.time.LocalDate;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Rejects scalar coercions that Jackson allows but that change the value, such as null to 0. */
final class LosslessDeserializer extends DelegatingDeserializer {

  /** The context attribute of a second read, whose document has passed the checks. */
  static final Object ALREADY_CHECKED = new Object();

  private static final long serialVersionUID = 1L;
  private static final Set<Class<?>> CHECKED_TYPES =
      Set.of(Boolean.class, Byte.class, Float.class, Double.class, LocalDate.class);
  private static final Pattern AFTER_MIDNIGHT = Pattern.compile("\\dT[0:.]*[1-9]");

  private final Class<?> type;

  private LosslessDeserializer(Class<?> type, JsonDeserializer<?> delegate) {
    super(delegate);
    this.type = type;
  }

  static JsonDeserializer<?> wrap(Class<?> type, JsonDeserializer<?> deserializer) {
    return type.isPrimitive() || CHECKED_TYPES.contains(type)
        ? new LosslessDeserializer(type, deserializer)
        : deserializer;
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
    return new LosslessDeserializer(type, delegate);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    Object value = super.deserialize(parser, context);
    if (isLossy(parser, value) && context.getAttribute(ALREADY_CHECKED) == null) {
      throw MismatchedInputException.from(parser, type, "the value would change");
    }
    return value;
  }

  private boolean isLossy(JsonParser parser, Object value) throws IOException {
    if (parser.hasToken(JsonToken.VALUE_STRING)) {
      return value instanceof LocalDate
          ? AFTER_MIDNIGHT.matcher(parser.getText()).find()
          : type.isPrimitive() && type != char.class && parser.getText().isBlank();
    }
    if (value instanceof Boolean flag && parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
      return flag && parser.getLongValue() != 1;
    }
    if (value instanceof Byte number) {
      return number != parser.getIntValue();
    }
    return value instanceof Number number && Double.isInfinite(number.doubleValue());
  }

  @Override
  public Object getNullValue(DeserializationContext context) throws JsonMappingException {
    if (type.isPrimitive() && context.getAttribute(ALREADY_CHECKED) == null) {
      throw MismatchedInputException.from(context.getParser(), type, "the value is null");
    }
    return super.getNullValue(context);
  }

  // A missing field keeps its default, so that a record can gain components.
  @Override
  public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
    return getDelegatee().getNullValue(context);
  }

  /** Applies the same checks to the elements of a primitive array. */
  static final class OfArray extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final Class<?> type;

    OfArray(Class<?> type, JsonDeserializer<?> delegate) {
      super(delegate);
      this.type = type;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
      return new OfArray(type, delegate);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (!parser.isExpectedStartArrayToken()) {
        return super.deserialize(parser, context);
      }
      Class<?> element = type.getComponentType();
      List<?> values =
          context.readValue(
              parser, context.getTypeFactory().constructCollectionType(List.class, element));
      Object array = Array.newInstance(element, values.size());
      for (int i = 0; i < values.size(); i++) {
        Array.set(array, i, values.get(i));
      }
      return array;
    }
  }
}
