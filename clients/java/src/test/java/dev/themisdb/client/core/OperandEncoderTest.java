package dev.themisdb.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import dev.themisdb.client.Filters;
import dev.themisdb.client.errors.ConfigurationException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An operand is encoded as Jackson encodes the same value in a document. */
class OperandEncoderTest {

  private static final LocalDate DAY = LocalDate.of(2026, 3, 1);

  static final class Cents extends StdConverter<BigDecimal, Long> {
    @Override
    public Long convert(BigDecimal value) {
      return value.movePointRight(2).longValueExact();
    }
  }

  static final class Joined extends StdConverter<List<String>, String> {
    @Override
    public String convert(List<String> value) {
      return String.join(",", value);
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment {}

  record Card(@JsonFormat(pattern = "yyyyMMdd") LocalDate expires) implements Payment {}

  record Line(@JsonProperty("cents") @JsonSerialize(converter = Cents.class) BigDecimal price) {}

  static final class Extras {
    @JsonAnyGetter
    public Map<String, Object> others() {
      return Map.of();
    }
  }

  static final class Order {
    @JsonFormat(pattern = "dd.MM.yyyy")
    public LocalDate due = DAY;

    @JsonFormat(pattern = "yyyy/MM/dd")
    public Optional<LocalDate> paid = Optional.of(DAY);

    @JsonFormat(pattern = "yyyy/MM/dd")
    public LocalDate[] reminders = {DAY};

    @JsonSerialize(contentConverter = Cents.class)
    public Set<BigDecimal> fees = Set.of(BigDecimal.ONE);

    @JsonSerialize(contentUsing = ToStringSerializer.class)
    public Map<String, Long> ids = Map.of("a", 7L);

    @JsonSerialize(converter = Joined.class)
    public List<String> tags = List.of("a", "b");

    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public long serial = 7;

    @JsonUnwrapped(prefix = "top_")
    public Line top = new Line(BigDecimal.ONE);

    public List<Line> lines = List.of(top);
    public Payment payment = new Card(DAY);
    public List<Payment> refunds = List.of(payment);
    public Extras extras = new Extras();
    public Duration took = Duration.ofNanos(1);
    public Instant at = Instant.EPOCH;
    public LocalTime opens = LocalTime.NOON;
    public byte[] data = {1};
  }

  private final Json json = new Json(ValueEncoding.mapper(null));
  private final OperandEncoder encoder =
      new OperandEncoder(json, new DocumentType<>(new ClassReference<>(Order.class)));

  private JsonNode tree(Object expression) {
    return json.document(json.expression(expression));
  }

  @Test
  void everyFieldHasOneFormInDocumentsFiltersUpdatesAndPatches() throws IllegalAccessException {
    Order order = new Order();
    Map<String, Object> values = new HashMap<>(Map.of("top_cents", 1));
    for (java.lang.reflect.Field field : Order.class.getFields()) {
      values.put(field.getName(), field.get(order));
    }
    values.remove("top");
    JsonNode stored = json.document(order);
    assertEquals(stored, tree(encoder.filter(values)));
    assertEquals(stored, tree(encoder.patch(values)));
    assertEquals(stored, tree(encoder.changes(Map.of("set", values))).get("set"));
  }

  private void assertJson(String expected, Object expression) {
    assertEquals(expected, tree(expression).toString().replace("\"", "'"));
  }

  @Test
  void operandsFollowPathsAndOperators() {
    Map.of(
            "{'paid':{'$lt':'2026/03/01'}}",
            Filters.lt("paid", DAY),
            "{'reminders.0':{'$in':['2026/03/01']}}",
            Filters.in("reminders.0", Set.of(DAY)),
            "{'lines':{'$elemMatch':{'cents':{'$gt':150}}}}",
            Filters.elemMatch("lines", Filters.gt("price", 1.5)),
            "{'$or':[{'payment.expires':{'$gte':'20260301'}}]}",
            Filters.or(Filters.gte("payment.expires", DAY)),
            "{'payment.kind':{'$eq':'card'}}",
            Filters.eq("payment.kind", "card"),
            "{'ids.b':{'$ne':'7'}}",
            Filters.ne("ids.b", 7),
            "{'fees':{'$size':2}}",
            Filters.size("fees", 2),
            "{'extras.any.thing':{'$eq':1}}",
            Filters.eq("extras.any.thing", 1),
            "{'at':{'$gt':'1970-01-01T00:00:00.000Z'}}",
            Filters.gt("at", Instant.EPOCH),
            "{'opens':{'$gt':'12:00:00'}}",
            Filters.gt("opens", LocalTime.NOON))
        .forEach((expected, filter) -> assertJson(expected, encoder.filter(filter)));
    assertJson(
        "{'inc':{'lines.0.cents':200}}",
        encoder.changes(Map.of("inc", Map.of("lines.0.price", 2))));
    assertJson(
        "{'push':{'fees':{'$each':[200]}}}",
        encoder.changes(Map.of("push", Map.of("fees", Map.of("$each", List.of(2))))));
    assertEquals("lines[*].cents", encoder.indexPath("lines[*].price"));
  }

  @Test
  void unknownFieldsAndWrongComparisonsAreRefused() {
    for (var filter :
        List.of(
            Filters.eq("dew", 1),
            Filters.eq("lines.prize", 1),
            Filters.eq("due.year", 1),
            Filters.eq("payment.iban", 1),
            Filters.lt("due", DAY),
            Filters.lt("serial", 10),
            Filters.lt("paid", DAY.atStartOfDay()))) {
      assertThrows(ConfigurationException.class, () -> encoder.filter(filter), filter::toString);
    }
    assertThrows(ConfigurationException.class, () -> encoder.paths(List.of("-dew")));
    assertThrows(ConfigurationException.class, () -> encoder.patch(Map.of("payment.expires", DAY)));
  }
}
