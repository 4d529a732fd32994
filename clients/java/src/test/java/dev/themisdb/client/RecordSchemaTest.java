package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the JSON Schemas derived from records. */
class RecordSchemaTest {

  private enum State {
    OPEN,
    PAID
  }

  private record Line(int count) {}

  private record Order(
      String id,
      double total,
      State state,
      @JsonProperty("placed_at") Instant placedAt,
      List<Line> lines,
      Map<String, Boolean> flags,
      @Nullable String note,
      Optional<Long> discount) {}

  private record Knot(List<Knot> knots) {}

  @Test
  void aRecordBecomesASchema() throws Exception {
    String expected =
        """
        {"type": "object",
         "properties": {
           "id": {"type": "string"},
           "total": {"type": "number"},
           "state": {"enum": ["OPEN", "PAID"]},
           "placed_at": {"type": "string", "format": "date-time", "x-themis-type": "timestamptz"},
           "lines": {"type": "array", "items": {
             "type": "object", "properties": {"count": {"type": "integer"}}, "required": ["count"]}},
           "flags": {"type": "object", "additionalProperties": {"type": "boolean"}},
           "note": {"type": ["string", "null"]},
           "discount": {"type": ["integer", "null"]}},
         "required": ["id", "total", "state", "placed_at", "lines", "flags"]}
        """;
    assertEquals(new ObjectMapper().readTree(expected), RecordSchema.of(Order.class));
  }

  @Test
  void aRecordThatContainsItselfRefersToItsDefinition() {
    JsonNode schema = RecordSchema.of(Knot.class);
    String reference = schema.at("/properties/knots/items/$ref").asText();
    assertEquals(schema.get("properties"), schema.at(reference.substring(1)).get("properties"));
  }

  @Test
  void aTypeWithoutPropertiesIsRefused() {
    assertThrows(ConfigurationException.class, () -> RecordSchema.of(String.class));
  }
}
