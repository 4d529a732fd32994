package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests typed reads and writes against a fake node that stores one document verbatim. */
class TypedValuesTest {

  record Line(String sku, int count) {}

  record Box<T>(T value) {}

  record Cart(List<Line> lines, String paid) {
    public boolean isEmpty() {
      return lines.isEmpty();
    }

    public boolean isPaid() {
      return paid != null;
    }

    public List<String> getSkus() {
      return lines.stream().map(Line::sku).toList();
    }
  }

  record Optionals(Optional<Line> line, Optional<String> note, OptionalInt rank) {}

  record Keyed(@JsonProperty("_key") String id, String _rev, BigDecimal price) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Scalars(
      int i,
      Long l,
      BigInteger big,
      byte b,
      float f,
      boolean flag,
      int[] array,
      List<Integer> list,
      LocalDate day,
      BigDecimal price,
      byte[] bytes) {}

  record Event(
      Instant at,
      LocalDateTime local,
      @JsonFormat(pattern = "dd.MM.uuuu HH:mm") LocalDateTime custom) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Circle.class))
  interface Shape {}

  record Circle(String _key, int radius) implements Shape {}

  private String stored = "{}";
  private final FakeTransport transport = new FakeTransport(this::respond);
  @AutoClose private final ThemisClient db = builder().build();

  private ClientBuilder<ThemisClient> builder() {
    return ThemisClient.builder().endpoints("http://fake").transport(transport);
  }

  private Response respond(Request request) {
    if (request.method().equals("GET")) {
      return Response.of(200, Map.of("ETag", "\"5\""), stored.getBytes(StandardCharsets.UTF_8));
    }
    stored = new String(request.body(), StandardCharsets.UTF_8);
    return Responses.json(201, Map.of("version", 5));
  }

  private <T> T read(String json, Class<T> type) {
    stored = json;
    return db.collection("things", type).get("a").orElseThrow();
  }

  private <T> T roundTrip(T value, Class<T> type) {
    db.collection("things", type).put("a", value);
    return read(stored, type);
  }

  @Test
  void extraAndMissingFieldsAreTolerated() {
    assertEquals(new Line("x", 0), read("{\"sku\":\"x\",\"color\":[1]}", Line.class));
    assertEquals(
        new Optionals(Optional.empty(), Optional.empty(), OptionalInt.empty()),
        read("{}", Optionals.class));
  }

  @Test
  void getterLikeMethodsDoNotBreakRecords() {
    Cart cart = new Cart(List.of(new Line("x", 1)), "today");
    assertEquals(cart, roundTrip(cart, Cart.class));
  }

  @Test
  void optionalsAreStoredAsValueOrNull() {
    var value = new Optionals(Optional.of(new Line("x", 1)), Optional.empty(), OptionalInt.of(3));
    assertEquals(value, roundTrip(value, Optionals.class));
    assertEquals("{\"line\":{\"sku\":\"x\",\"count\":1},\"note\":null,\"rank\":3}", stored);
  }

  @Test
  void genericTypesNeedTypeReference() {
    var boxes = db.collection("things", new TypeReference<Box<Line>>() {});
    boxes.put("a", new Box<>(new Line("x", 2)));
    assertEquals(2, boxes.get("a").orElseThrow().value().count());
    assertThrows(ConfigurationException.class, () -> db.collection("things", Box.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "i:1.9",
        "i:null",
        "i:3000000000",
        "i:3e9",
        "i:\"\"",
        "l:0.5",
        "l:1e19",
        "l:1e999999999",
        "big:1.5",
        "b:200",
        "f:1e300",
        "flag:7",
        "flag:null",
        "array:[1.5]",
        "array:[null]",
        "list:[2.0,2.5]",
        "bytes:[256]",
        "day:\"2026-05-04T10:00:00\""
      })
  void lossyCoercionIsRejectedWithItsField(String member) {
    String[] parts = member.split(":", 2);
    var error =
        assertThrows(
            EncodingException.class,
            () -> read("{\"" + parts[0] + "\":" + parts[1] + "}", Scalars.class));
    assertTrue(error.getMessage().contains(" at /" + parts[0]), error.getMessage());
  }

  @Test
  void losslessCoercionIsAccepted() {
    Scalars value = read("{\"i\":2.0,\"array\":[1e2,3],\"price\":2.00,\"flag\":1}", Scalars.class);
    assertEquals(2, value.i());
    assertArrayEquals(new int[] {100, 3}, value.array());
    assertEquals("2.00", value.price().toString());
    assertTrue(value.flag());
  }

  @Test
  void customMapperDoesNotTruncateEither() {
    stored = "{\"count\":1.9}";
    try (ThemisClient custom = builder().objectMapper(new ObjectMapper()).build()) {
      assertThrows(EncodingException.class, () -> custom.collection("things", Line.class).get("a"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"AP8=\"", "[0,255]", "{\"type\":\"Buffer\",\"data\":[0,255]}"})
  void bytesOfEverySdkAreRead(String json) {
    assertArrayEquals(new byte[] {0, -1}, read("{\"bytes\":" + json + "}", Scalars.class).bytes());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"19.90", "0.0001", "1E-7", "1E+2", "10000000.0", "0.00", "100000000000000000000"})
  void decimalsKeepTheirScale(String digits) {
    BigDecimal price = new BigDecimal(digits);
    assertEquals(price, roundTrip(new Keyed(null, null, price), Keyed.class).price());
  }

  @Test
  void systemAttributesAreFilledAndNeverStored() {
    Keyed value = read("{\"price\":1}", Keyed.class);
    assertEquals(new Keyed("a", "5", BigDecimal.ONE), value);
    db.put("document", "things", "a", value, WriteOptions.ifVersion(value._rev()));
    assertEquals("{\"price\":1}", stored);
    assertEquals("\"5\"", transport.requests().get(1).headers().get("If-Match"));
    assertEquals("a", db.insert("document", "things", value));
    assertEquals(Map.of("_key", "a", "_rev", "5", "price", 1), read(stored, Map.class));
    assertEquals(new Circle("a", 2), roundTrip(new Circle(null, 2), Shape.class));
  }

  @Test
  void timesKeepTheirDigitsAndOwnFormats() {
    LocalDateTime local = LocalDateTime.parse("2026-05-04T10:00");
    Event event =
        roundTrip(new Event(Instant.parse("2026-05-04T23:59:59.9999Z"), local, local), Event.class);
    assertEquals(
        "{\"at\":\"2026-05-04T23:59:59.999900000Z\",\"local\":\"2026-05-04T10:00:00.000\","
            + "\"custom\":\"04.05.2026 10:00\"}",
        stored);
    assertEquals(local, event.custom());
  }
}
