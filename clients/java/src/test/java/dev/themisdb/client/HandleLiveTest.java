package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.AlreadyExistsException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.EntityNotFoundException;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.errors.PutManyException;
import dev.themisdb.client.generated.ForeignKeyDefinition;
import dev.themisdb.client.generated.OnDelete;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handles against a real node: models, primary keys, names in results, arrays and datetimes. */
@EnabledIf(value = "isPossible", disabledReason = "neither THEMIS_ENDPOINT nor themis-server")
class HandleLiveTest {

  private static LiveNode node;

  private final String namespace = "ns-" + UUID.randomUUID().toString().substring(0, 8);
  private final ThemisClient client =
      ThemisClient.builder()
          .endpoints(node.endpoint())
          .namespace(namespace)
          .datetimes(DatetimeFormat.SORTABLE)
          .build();

  static boolean isPossible() {
    return LiveNode.isPossible();
  }

  @BeforeAll
  static void start() {
    node = LiveNode.start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private CollectionHandle rows() {
    return client.collection("rows");
  }

  @Test
  void firstCallResolvesModel() {
    Urn urn = client.put("relational", "rows", "a", Map.of("n", 1)).urn();
    assertEquals(1, rows().get("a").orElseThrow().get("n").intValue());
    assertEquals("a", rows().getEntity(urn.toString()).orElseThrow().key());
    assertTrue(rows().exists("a"));
    BatchGetResult found = rows().batchGet(List.of("a", "z"));
    assertEquals(Set.of("a"), found.byKey().keySet());
    assertEquals(List.of("z"), found.missingKeys());
    assertEquals("b", rows().batchPut(Map.of("b", Map.of())).ok().get(0).key());
    assertEquals(List.of("z"), rows().batchDelete(List.of(DeleteEntry.of("z"))).missingKeys());
    var absent = assertThrows(EntityNotFoundException.class, () -> rows().patch("z", Map.of()));
    assertTrue(absent.getMessage().contains("rows/z"), absent.getMessage());
    var taken = assertThrows(DuplicateKeyException.class, () -> rows().insert(Map.of("_key", "a")));
    assertTrue(taken.getMessage().contains("rows/a already exists"), taken.getMessage());
    CollectionHandle rows = rows();
    assertEquals("a", rows.delete("a").orElseThrow().name());
    assertEquals("relational", rows.model());
    assertThrows(
        ModelMismatchException.class, () -> client.collection("document", "rows").get("a"));
  }

  @Test
  void createSupportsExistOkAndWait() {
    CollectionSettings existOk = CollectionSettings.builder().existOk(true).build();
    assertEquals(
        rows().create("relational", existOk),
        client.createCollection("rows", "relational", existOk));
    assertThrows(AlreadyExistsException.class, () -> rows().create("relational"));
    assertThrows(ModelMismatchException.class, () -> rows().create("document", existOk));
    rows().put("a", Map.of("n", 1));
    CreateIndexOptions wait = CreateIndexOptions.builder().waitUntilReady(true).build();
    assertEquals("ready", rows().createIndex(List.of("n"), wait).state());
  }

  @Test
  void schemaCanBeSetAsItWasRead() {
    rows().create("relational");
    var key = new ForeignKeyDefinition(List.of("up"), rows().name(), null, OnDelete.CASCADE, "k");
    var checks = new ObjectMapper().createObjectNode().put("positive", "NEW.n > 0");
    var options = SetSchemaOptions.builder().checks(checks).foreignKeys(List.of(key)).build();
    var first = rows().setSchema(checks.objectNode(), options);
    var read = rows().getSchema();
    var again = rows().setSchema(read.schema(), SetSchemaOptions.builder(read).build());
    assertEquals(first.foreignKeys(), again.foreignKeys());
    assertEquals(checks, again.checks());
  }

  @Test
  void putManyTakesTheKeysOfASequenceAndReplacesNoRow() {
    rows().create("relational");
    ObjectNode generated = new ObjectMapper().createObjectNode().put("id", "sequence:ids");
    var options = SetSchemaOptions.builder().primaryKey(List.of("id")).generated(generated).build();
    rows().setSchema(generated.objectNode(), options);
    var documents = List.of(Map.of("n", 1), Map.of("id", 3), Map.of("n", 2));
    assertEquals(List.of("1", "3", "2"), rows().putMany(documents).keys());
    assertThrows(PutManyException.class, () -> rows().putMany(List.of(Map.of("n", 3))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void putManyDerivesPrimaryKeysAndLastWriteWins(boolean async) throws Exception {
    rows().create("relational");
    var schema =
        (ObjectNode)
            new ObjectMapper().readTree("{\"properties\":{\"shop\":{\"default\":\"main\"}}}");
    rows().setSchema(schema, SetSchemaOptions.builder().primaryKey(List.of("shop", "id")).build());
    Map<String, Object> odd = Map.of("shop", "cafe\u0301,%", "id", 1L << 60, "n", -1);
    List<Map<String, Object>> documents = new ArrayList<>(List.of(odd));
    List<String> keys = new ArrayList<>(List.of(rows().insert(odd)));
    assertEquals(
        keys.get(0), assertThrows(DuplicateKeyException.class, () -> rows().insert(odd)).key());
    Map<String, Integer> last = new HashMap<>(Map.of(keys.get(0), -1));
    for (int n = 0; n < 5500; n++) {
      int id = n == 0 || n == 3900 ? -1 : n % 1300;
      String key = "main," + id;
      documents.add(
          n >= 999 && n < 3999 ? Map.of("_key", key, "id", id, "n", n) : Map.of("id", id, "n", n));
      keys.add(key);
      last.put(key, n);
    }
    try (var other =
        AsyncThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build()) {
      PutManyResult done =
          async ? other.collection("rows").putMany(documents).get() : rows().putMany(documents);
      assertEquals(keys, done.keys());
    }
    Map<String, Integer> stored = new HashMap<>();
    rows().forEach(row -> stored.put(row.get("_key").textValue(), row.get("n").intValue()));
    assertEquals(last, stored);
    var refused =
        assertThrows(
            PutManyException.class, () -> rows().putMany(List.of(Map.of("n", 1), Map.of("id", 1))));
    assertEquals(1, refused.failures().size());
  }

  @Test
  void arraysAreListsAndDatetimesSort() {
    OffsetDateTime at = OffsetDateTime.parse("2026-03-01T21:00:00.5+09:00");
    rows()
        .put(
            "a",
            Map.of("at", at, "price", new BigDecimal("19.90"), "embedding", new float[] {0, 1}));
    assertEquals(
        "2026-03-01T12:00:00.500000000Z", rows().get("a").orElseThrow().get("at").textValue());
    String query = "FOR r IN rows FILTER r.at == @at && r.price < 100 RETURN @n";
    var found = client.query(query, Map.of("at", at.toInstant(), "n", new long[] {7}));
    assertEquals("[[7]]", List.copyOf(found).toString());
    assertEquals("a", rows().vectorSearch(new float[] {0, 1}).get(0).key());
    assertThrows(
        EncodingException.class, () -> rows().put("b", Map.of("v", new float[] {Float.NaN})));
  }

  @Test
  void pointsMayBeColumnsOfPrimitives() {
    double[] load = {0.5, Double.NaN, Double.NEGATIVE_INFINITY};
    rows()
        .appendPoints(
            Map.of("host", "a"),
            Map.of("time", new long[] {1, 2, 3}, "load", load, "n", new int[] {1, 2, 3}));
    var series = rows().queryPoints().get(0);
    assertEquals("[0.5,null,\"-Infinity\"]", series.values().get("load").toString());
    assertEquals(List.of("load"), series.infiniteFields());
  }
}
