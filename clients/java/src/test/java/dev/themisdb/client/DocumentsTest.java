package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Response;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON encoding and decoding of documents. */
class DocumentsTest {

  private record Person(String fullName, int age) {}

  private static final int JACKSON_MINOR = new ObjectMapper().version().getMinorVersion();
  private static final String UUID_TEXT = UUID.randomUUID().toString();

  private static FakeTransport answering(String json) {
    return new FakeTransport(
        request ->
            Response.of(200, Map.of("ETag", "\"5\""), json.getBytes(StandardCharsets.UTF_8)));
  }

  private static ThemisClient client(FakeTransport transport) {
    return ThemisClient.builder().endpoints("http://fake").transport(transport).build();
  }

  private static ObjectNode read(String json) {
    try (ThemisClient client = client(answering(json))) {
      return client.get("document", "things", UUID_TEXT).orElseThrow();
    }
  }

  private static String written(Object document) {
    FakeTransport transport = new FakeTransport(r -> Responses.json(201, Map.of("version", 1)));
    try (ThemisClient client = client(transport)) {
      client.put("document", "things", UUID_TEXT, document);
    }
    return new String(transport.requests().get(0).body(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"9007199254740993", "-9223372036854775808", "18446744073709551615", "0", "-1"})
  void integersKeepAllTheirDigits(String digits) {
    ObjectNode found = read("{\"n\":" + digits + "}");
    assertTrue(found.get("n").isIntegralNumber());
    assertEquals(new BigInteger(digits), found.get("n").bigIntegerValue());
    assertEquals("{\"n\":" + digits + "}", written(found));
    assertEquals("{\"n\":" + digits + "}", written(Map.of("n", new BigInteger(digits))));
  }

  @Test
  void anIntegerBeyond64BitsIsReadButNotWritten() {
    BigInteger huge = new BigInteger("123456789012345678901234567890");
    assertEquals(huge, read("{\"n\":" + huge + "}").get("n").bigIntegerValue());
    assertThrows(EncodingException.class, () -> written(Map.of("n", huge)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"0.12345678901234567890123", "1.10", "-0.30", "12345678901234567.25", "1E+400"})
  void decimalsKeepAllTheirDigits(String digits) {
    ObjectNode found = read("{\"n\":" + digits + "}");
    assertEquals(new BigDecimal(digits), found.get("n").decimalValue());
    assertEquals("{\"n\":" + digits + "}", written(found));
    assertEquals("{\"n\":" + digits + "}", written(Map.of("n", new BigDecimal(digits))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1", "-0.0", "1.5", "100.0", "1.0E-7", "123456789.125", "2e5"})
  void exactDoublesDecodeAsDoubles(String digits) {
    ObjectNode found = read("{\"n\":" + digits + "}");
    assertEquals(JsonNodeFactory.instance.objectNode().put("n", Double.parseDouble(digits)), found);
  }

  private record Order(
      UUID id,
      LocalDate day,
      Instant paid,
      OffsetDateTime sent,
      BigDecimal total,
      Duration took,
      List<LocalTime> calls) {}

  @Test
  void temporalsDecimalsAndUuidsRoundTrip() {
    UUID id = UUID.fromString(UUID_TEXT);
    Order order =
        new Order(
            id,
            LocalDate.of(2026, 12, 1),
            Instant.parse("2026-12-01T09:00:00Z"),
            OffsetDateTime.parse("2026-12-01T10:00:00.5+01:00"),
            new BigDecimal("12345678901234567.10"),
            Duration.ofMinutes(90),
            List.of(LocalTime.of(8, 30)));
    String older =
        """
        {"id":"%s","day":"2026-12-01","paid":"2026-12-01T09:00:00Z","sent":"2026-12-01T10:00:00.5+01:00",\
        "total":12345678901234567.10,"took":"PT1H30M","calls":["08:30:00"]}\
        """
            .formatted(UUID_TEXT);
    String json =
        """
        {"id":"%s","day":"2026-12-01","paid":"2026-12-01T09:00:00.000Z","sent":"2026-12-01T09:00:00.500Z",\
        "total":12345678901234567.10,"took":5400,"calls":["08:30:00"]}\
        """
            .formatted(UUID_TEXT);
    assertEquals(json, written(order));
    try (ThemisClient client = client(answering(json))) {
      assertEquals(json, written(client.get("document", "orders", id, Order.class).orElseThrow()));
    }
    try (ThemisClient client = client(answering(older))) {
      assertEquals(order, client.get("document", "orders", id, Order.class).orElseThrow());
    }
  }

  @Test
  @SuppressWarnings("JavaUtilDate") // applications still use Date
  void aDateIsWrittenAsAnInstant() {
    assertEquals("{\"at\":\"1970-01-01T00:00:01.000Z\"}", written(Map.of("at", new Date(1000))));
  }

  @Test
  void nonJsonValuesAreRejected() {
    for (Object value :
        new Object[] {
          Double.NaN,
          Double.POSITIVE_INFINITY,
          Float.NEGATIVE_INFINITY,
          new double[] {1, Double.NaN},
          List.of(Map.of("x", Double.NaN)),
          JsonNodeFactory.instance.objectNode().put("x", Double.NaN),
          new Object()
        }) {
      assertThrows(EncodingException.class, () -> written(Map.of("a", value)), value.toString());
    }
  }

  @Test
  void documentMustBeObject() {
    for (Object value :
        new Object[] {List.of(), "text", 5, true, JsonNodeFactory.instance.nullNode()}) {
      assertThrows(EncodingException.class, () -> written(value), value.toString());
    }
  }

  @Test
  void cyclicDocumentIsRejected() {
    Map<String, Object> circle = new HashMap<>();
    circle.put("again", circle);
    assertThrows(EncodingException.class, () -> written(circle));
  }

  @Test
  void nestingDepthIsLimited() {
    assertEquals(1, read("{\"a\":".repeat(500) + "1" + "}".repeat(500)).size());
    assumeTrue(JACKSON_MINOR >= 15, "earlier versions read a tree of any depth");
    assertThrows(
        TransportException.class, () -> read("{\"a\":".repeat(5000) + "1" + "}".repeat(5000)));
  }

  @Test
  void everyCharacterIsWrittenAsUtf8AndReadBack() {
    for (int start = 0x80; start < 0x21000; start += 5000) {
      StringBuilder text = new StringBuilder("x".repeat(start % 3));
      for (int point = start; point < start + 5000; point++) {
        text.appendCodePoint(Character.getType(point) == Character.SURROGATE ? ' ' : point);
      }
      String json = written(Map.of(text.toString(), text.toString()));
      assertEquals("{\"" + text + "\":\"" + text + "\"}", json);
      assertEquals(text.toString(), read(json).get(text.toString()).textValue());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"你好，世界", "I ❤️ it", "\\uD83D\\uDE00", "\\😀\\", "\uD83Dx", "\uDE00\uD83D😀"})
  void surrogateLookalikesArePreserved(String text) {
    assertEquals(text, read(written(Map.of("a", text))).get("a").textValue());
  }

  @Test
  void stringsRoundTrip() {
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.put("😀 \"\\/", "Grüße, 東京, \u0000, \uDBFF\uDFFF");
    assertEquals(document, read(written(document)));
    assertTrue(written(document).contains("😀"));
    assertEquals("x", read("{\"\\ud83d\\ude00\":\"x\"}").get("😀").textValue());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "[]", "null", "{", "{} {}", "{\"a\":NaN}", "{'a':1}", "{\"a\":01}", "\"x\""})
  void malformedResponsesAreProtocolErrors(String json) {
    TransportException error = assertThrows(TransportException.class, () -> read(json));
    assertEquals(TransportException.Kind.PROTOCOL, error.kind());
  }

  @Test
  void customMapperIsUsed() {
    assumeTrue(JACKSON_MINOR >= 15, "earlier versions cannot read records with a naming strategy");
    ObjectMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    FakeTransport transport =
        new FakeTransport(
            request ->
                request.method().equals("GET")
                    ? Responses.json(200, Map.of("full_name", "Alice", "age", 30))
                    : Responses.json(201, Map.of("version", 1)));
    try (ThemisClient client =
        ThemisClient.builder()
            .endpoints("http://fake")
            .transport(transport)
            .objectMapper(mapper)
            .build()) {
      client.put("document", "people", UUID_TEXT, new Person("Alice", 30));
      assertEquals(
          new Person("Alice", 30),
          client.get("document", "people", UUID_TEXT, Person.class).orElseThrow());
    }
    String body = new String(transport.requests().get(0).body(), StandardCharsets.UTF_8);
    assertEquals("{\"full_name\":\"Alice\",\"age\":30}", body);
  }

  @Test
  void typeMismatchErrorOmitsContent() {
    try (ThemisClient client = client(answering("{\"fullName\":\"s3cr3t\",\"age\":\"s3cr3t\"}"))) {
      EncodingException error =
          assertThrows(
              EncodingException.class,
              () -> client.get("document", "people", UUID_TEXT, Person.class));
      assertFalse(error.toString().contains("s3cr3t"));
    }
  }

  @Test
  void urnsEncodeAsStrings() {
    Urn urn = Urn.of("document", "default", "things", UUID_TEXT);
    assertEquals("{\"about\":\"" + urn + "\"}", written(Map.of("about", urn)));
  }
}
