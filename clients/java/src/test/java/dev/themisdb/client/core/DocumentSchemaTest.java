package dev.themisdb.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the writer schemas derived from classes. */
class DocumentSchemaTest {

  private final Json json = new Json(ValueEncoding.mapper(null));

  private DocumentSchema of(Class<?> type) {
    return json.declared(new ClassReference<>(type));
  }

  private void assertDeclares(String expected, String schema) {
    assertEquals(Json.field("\"a\":" + expected.replace('\'', '"')), Json.field("\"a\":" + schema));
  }

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  static final class Plan {
    public int freeCredits = 100;
    public boolean isPaid;
    public List<String> tags = new ArrayList<>();
    public UUID token = UUID.randomUUID();
    public LocalDate start = LocalDate.now(ZoneOffset.UTC);
    public long second = Instant.now().getEpochSecond();
    @JsonIgnore public String cached = "";
  }

  record Page(String _key, String title, String slug, Integer size, float zoom) {
    Page {
      slug = slug == null ? title.toUpperCase(Locale.ROOT) : slug;
      size = Objects.requireNonNullElse(size, 20);
      Objects.requireNonNull(title);
    }
  }

  @Test
  void onlyConstantsAreDefaults() {
    assertDeclares(
        "{'properties': {'free_credits': {'default': 100}, 'is_paid': {'default': false}, 'tags': {'items': {}, 'default': []}, "
            + "'token': {}, 'start': {}, 'second': {}}}",
        of(Plan.class).forPuts());
    assertDeclares(
        "{'properties': {'title': {}, 'slug': {}, 'size': {'default': 20}, "
            + "'zoom': {'format': 'float', 'default': 0.0}}, 'required': ['title']}",
        of(Page.class).forPuts());
  }

  record Point(String x) {}

  static final class Open {
    @JsonAlias("caption")
    public String name;

    @JsonUnwrapped(prefix = "at_")
    public Point at;

    public Open parent;
    @JsonAnyGetter @JsonAnySetter public Map<String, Object> others = new HashMap<>();
  }

  @Test
  void aClassDeclaresAllThatItReads() {
    String open =
        "'properties': {'name': {}, 'at_x': {}, 'parent': {'$ref': '#/$defs/t0'}, 'caption': {}}, "
            + "'additionalProperties': true";
    assertDeclares("{" + open + ", '$defs': {'t0': {" + open + "}}}", of(Open.class).forPuts());
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Dot.class, name = "dot"),
    @JsonSubTypes.Type(value = Ring.class, name = "ring")
  })
  interface Shape {}

  record Dot(@JsonProperty("gr\u00f6\u00dfe") String size) implements Shape {}

  record Ring(int radius) implements Shape {}

  @Test
  void eachSubtypeIsABranch() {
    String schema = of(Shape.class).forPuts();
    assertDeclares(
        "{'anyOf': [{'properties': {'kind': {}, 'gr\u00f6\u00dfe': {}}, 'required': ['kind']}, "
            + "{'properties': {'kind': {}, 'radius': {'default': 0}}, 'required': ['kind']}]}",
        schema);
    assertEquals(0, schema.chars().filter(unit -> unit > '~').count());
  }

  @Test
  void mapsAndTreesHaveNone() {
    assertNull(of(Map.class).forPuts());
    assertNull(of(JsonNode.class).forPuts());
  }
}
