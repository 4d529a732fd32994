package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Calendar;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/**
 * Reads an instant into a Date or Calendar so that it is written back unchanged. Jackson drops the
 * digits below a millisecond, and takes days before 1582 as Julian.
 */
@SuppressWarnings("JavaUtilDate") // the application has chosen the class
final class LegacyTimeDeserializer extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  LegacyTimeDeserializer(JsonDeserializer<?> delegate) {
    super(delegate);
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
    return new LegacyTimeDeserializer(delegate);
  }

  @Override
  public JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) throws JsonMappingException {
    JsonDeserializer<?> contextual = super.createContextual(context, property);
    return ValueEncoding.hasOwnFormat(context.getConfig(), handledType(), property)
        ? contextual.getDelegatee()
        : contextual;
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    Object value = super.deserialize(parser, context);
    if (!parser.hasToken(JsonToken.VALUE_STRING)) {
      return value;
    }
    Instant exact;
    try {
      exact = Instant.parse(parser.getText());
    } catch (DateTimeParseException e) {
      return value; // another of Jackson's forms, such as a bare date
    }
    long millis = exact.toEpochMilli();
    if (value.getClass() == Date.class && !exact.equals(Instant.ofEpochMilli(millis))) {
      return new PreciseDate(exact);
    }
    if (value instanceof Calendar calendar) {
      calendar.setTimeInMillis(millis);
    } else {
      ((Date) value).setTime(millis);
    }
    // Only an application that has the optional module java.sql can ask for a subclass of Date.
    boolean isSubclass = value instanceof Date && value.getClass() != Date.class;
    if (isSubclass && value instanceof Timestamp stamp) {
      stamp.setNanos(exact.get(ChronoField.NANO_OF_SECOND));
    }
    return value;
  }

  /** Keeps its finer digits until it is changed. */
  private static final class PreciseDate extends Date {
    private static final long serialVersionUID = 1L;

    private final Instant exact;

    PreciseDate(Instant exact) {
      super(exact.toEpochMilli());
      this.exact = exact;
    }

    @Override
    public Instant toInstant() {
      return getTime() == exact.toEpochMilli() ? exact : super.toInstant();
    }
  }
}
