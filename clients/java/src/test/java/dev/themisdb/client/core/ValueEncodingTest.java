package dev.themisdb.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.themisdb.client.errors.EncodingException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The vectors of spec/values, with the default mapper and an application's. */
class ValueEncodingTest {

  private static final Map<String, Function<String, Object>> PARSERS =
      Map.of(
          "instant",
          text -> OffsetDateTime.parse(text).toInstant(),
          "local_datetime",
          LocalDateTime::parse,
          "local_time",
          text -> text.contains("+") ? OffsetTime.parse(text) : LocalTime.parse(text),
          "date",
          LocalDate::parse,
          "duration",
          text ->
              Duration.parse(
                      "PT" + new BigDecimal(text).abs().movePointLeft(9).toPlainString() + "S")
                  .multipliedBy(text.startsWith("-") ? -1 : 1),
          "decimal",
          text -> text.matches("\\D+") ? Double.valueOf(text) : new BigDecimal(text),
          "integer",
          BigInteger::new,
          "uuid",
          UUID::fromString,
          "bytes",
          text -> HexFormat.of().parseHex(text));

  private final Json json = new Json(ValueEncoding.mapper(null));

  private static Object read(Json codec, JsonNode vector, Class<?> type) throws IOException {
    byte[] document =
        ("{\"v\":" + vector.get("json").textValue() + "}").getBytes(StandardCharsets.UTF_8);
    return codec.decoder.row(Json.decodeObject(document).get("v"), new ClassReference<>(type));
  }

  @Test
  void everyVectorIsWrittenAndRead() throws IOException {
    Json own = new Json(ValueEncoding.mapper(new ObjectMapper()));
    JsonNode vectors =
        new ObjectMapper().readTree(Path.of("../../spec/values/vectors.json").toFile());
    assertEquals(PARSERS.size(), vectors.size());
    for (var type : Json.members(vectors)) {
      Function<String, Object> parse = PARSERS.get(type.getKey());
      for (JsonNode vector : type.getValue().get("values")) {
        Object value = parse.apply(vector.get("value").textValue());
        for (Json codec : List.of(json, own)) {
          assertEquals(vector.get("json").textValue(), codec.expression(value).toString());
        }
        for (Json codec : List.of(json, own)) {
          assertTrue(
              Objects.deepEquals(value, read(codec, vector, value.getClass())), vector::toString);
        }
        Object untyped = read(json, vector, Object.class);
        if (untyped instanceof Number) {
          assertEquals(
              0,
              new BigDecimal(vector.get("json").textValue())
                  .compareTo(new BigDecimal(json.expression(untyped).toString())));
        }
      }
      for (JsonNode vector : type.getValue().get("older")) {
        Object value = parse.apply(vector.get("value").textValue());
        assertTrue(
            Objects.deepEquals(value, read(json, vector, value.getClass())), vector::toString);
      }
      for (JsonNode text : type.getValue().get("refused")) {
        Object value = parse.apply(text.textValue());
        assertThrows(EncodingException.class, () -> json.expression(value), text::toString);
      }
    }
  }

  @Test
  void allClassesOfInstantsAgree() {
    ZonedDateTime time = ZonedDateTime.parse("2026-03-01T21:00:00+09:00[Asia/Tokyo]");
    for (Object value : List.of(time, time.toOffsetDateTime(), Date.from(time.toInstant()))) {
      assertEquals("\"2026-03-01T12:00:00.000Z\"", json.expression(value).toString());
    }
    assertThrows(EncodingException.class, () -> json.expression(Period.ofMonths(1)));
  }

  @Test
  void aMappersOwnCodecsWinWithoutJacksonsModuleForTimes() throws IOException {
    var seconds =
        new SimpleModule()
            .addSerializer(
                Instant.class,
                new JsonSerializer<>() {
                  @Override
                  public void serialize(
                      Instant value, JsonGenerator out, SerializerProvider provider)
                      throws IOException {
                    out.writeString("s" + value.getEpochSecond());
                  }
                })
            .addDeserializer(
                Instant.class,
                new JsonDeserializer<>() {
                  @Override
                  public Instant deserialize(JsonParser in, DeserializationContext context)
                      throws IOException {
                    return Instant.ofEpochSecond(Long.parseLong(in.getText().substring(1)));
                  }
                });
    ObjectMapper mapper = ValueEncoding.mapper(new ObjectMapper().registerModule(seconds));
    assertEquals(
        "[\"s0\",60]", mapper.writeValueAsString(List.of(Instant.EPOCH, Duration.ofMinutes(1))));
    assertEquals(Instant.ofEpochSecond(7), mapper.readValue("\"s7\"", Instant.class));
  }
}
