package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.errors.AlreadyExistsException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.EntityNotFoundException;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.errors.PutManyException;
import dev.themisdb.client.generated.ArrayMatching;
import dev.themisdb.client.generated.ForeignKeyDefinition;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.OnDelete;
import dev.themisdb.client.generated.VectorMatch;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handles against a real node: models, primary keys, names in results, arrays and times. */
@EnabledIf(value = "isPossible", disabledReason = "neither THEMIS_ENDPOINT nor themis-server")
class HandleLiveTest {

  private static LiveNode node;

  private final String namespace = "ns-" + UUID.randomUUID().toString().substring(0, 8);
  private final ThemisClient client =
      ThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build();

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

  private DocumentCollection<Map<String, Object>> rows() {
    return client.collection("rows");
  }

  @Test
  void firstCallResolvesModel() {
    Urn urn = client.put("relational", "rows", "a", Map.of("n", 1)).urn();
    assertEquals(1, rows().get("a").orElseThrow().get("n"));
    assertEquals("a", rows().getEntity(urn.toString()).orElseThrow().key());
    assertEquals(
        List.of(true, false),
        rows().getMany(List.of("a", "z")).stream().map(Optional::isPresent).toList());
    assertEquals(1, rows().putMany(List.of(Map.of("_key", "b"))));
    assertEquals(1, rows().deleteMany(List.of("b", "z")));
    BatchGetResult found = client.batchGet("relational", "rows", List.of("a", "z"));
    assertEquals(Set.of("a"), found.byKey().keySet());
    assertEquals(List.of("z"), found.missingKeys());
    assertEquals(
        "b", client.batchPut("relational", "rows", Map.of("b", Map.of())).ok().get(0).key());
    assertEquals(
        List.of("z"),
        client.batchDelete("relational", "rows", List.of(DeleteEntry.of("z"))).missingKeys());
    var absent = assertThrows(EntityNotFoundException.class, () -> rows().patch("z", Map.of()));
    assertTrue(absent.getMessage().contains("rows/z"), absent.getMessage());
    var taken = assertThrows(DuplicateKeyException.class, () -> rows().insert(Map.of("_key", "a")));
    assertTrue(taken.getMessage().contains("rows/a already exists"), taken.getMessage());
    assertTrue(rows().delete("a"));
    assertThrows(ModelMismatchException.class, () -> client.get("document", "rows", "a"));
  }

  @Test
  void theChosenModelIsThatOfANewCollectionOnly() {
    HandleOptions relational = HandleOptions.DEFAULT.withModel(Model.RELATIONAL);
    rows().put("a", Map.of());
    client.collection("rows", relational).put("b", Map.of());
    client.collection("put", relational).put("a", Map.of());
    client.collection("indexed", relational).createIndex(List.of("n"));
    client.runTransaction(
        tx -> tx.collection(client.collection("committed", relational)).put("a", Map.of()));
    assertEquals(
        List.of("document", "relational", "relational", "relational"),
        Stream.of("rows", "put", "indexed", "committed")
            .map(name -> client.getCollection(name).model())
            .toList());
  }

  @Test
  void aPlainClientOrdersTimesAndDurationsByValue() {
    // As text with their own offsets and units, both would sort the other way round.
    OffsetDateTime early = OffsetDateTime.parse("2026-03-01T21:00:00+09:00");
    OffsetDateTime late = OffsetDateTime.parse("2026-03-01T13:00:00Z");
    client.put("document", "rows", "a", Map.of("at", early, "took", Duration.ofSeconds(9)));
    client.batchPut(
        "document", "rows", Map.of("b", Map.of("at", late, "took", Duration.ofDays(2))));
    Map.of("at", early, "took", Duration.ofMinutes(1))
        .forEach(
            (field, bound) -> {
              String sorted = "FOR r IN rows SORT r." + field + " RETURN r._key";
              assertEquals(List.of("a", "b"), client.query(sorted, String.class));
              String above = "FOR r IN rows FILTER r." + field + " > @bound RETURN r._key";
              assertEquals(List.of("b"), client.query(above, String.class, Map.of("bound", bound)));
              assertEquals(
                  List.of("b"),
                  rows().find(Filters.gt(field, bound)).stream()
                      .map(row -> row.get("_key"))
                      .toList());
            });
  }

  @Test
  void aPlainClientsVectorFilterExcludesByTheElementsOfAnArray() {
    float[] vector = {0, 1};
    client.put("vector", "rows", "open", Map.of("embedding", vector, "tags", List.of("public")));
    client.put(
        "vector",
        "rows",
        "secret",
        Map.of("embedding", vector, "tags", List.of("hr", "confidential")));
    Map<String, Object> filter = Filters.nin("tags", List.of("confidential"));
    var options =
        VectorSearchOptions.builder()
            .collection("rows")
            .filter(new ObjectMapper().valueToTree(filter));
    assertEquals(
        List.of("open"),
        client.vectorSearch(vector, options.build()).stream().map(VectorMatch::key).toList());
    assertEquals(
        List.of("open"),
        rows().vectorSearch(vector, filter).stream().map(DocumentMatch::key).toList());
    assertEquals(
        2, client.vectorSearch(vector, options.arrayMatching(ArrayMatching.WHOLE).build()).size());
  }

  @Test
  void createSupportsExistOkAndWait() {
    CollectionSettings existOk = CollectionSettings.builder().existOk(true).build();
    assertEquals(
        client.createCollection("rows", "relational", existOk),
        client.createCollection("rows", "relational", existOk));
    assertThrows(AlreadyExistsException.class, () -> client.createCollection("rows", "relational"));
    assertThrows(
        ModelMismatchException.class, () -> client.createCollection("rows", "document", existOk));
    rows().put("a", Map.of("n", 1));
    CreateIndexOptions wait = CreateIndexOptions.builder().waitUntilReady(true).build();
    assertEquals("ready", client.createIndex("rows", List.of("n"), wait).state());
  }

  @Test
  void schemaCanBeSetAsItWasRead() {
    client.createCollection("rows", "relational");
    var key =
        new ForeignKeyDefinition(List.of("up"), rows().name(), null, OnDelete.CASCADE, "k", null);
    var checks = new ObjectMapper().createObjectNode().put("positive", "NEW.n > 0");
    var options = SetSchemaOptions.builder().checks(checks).foreignKeys(List.of(key)).build();
    var first = client.setSchema("rows", checks.objectNode(), options);
    var read = client.getSchema("rows");
    var again = client.setSchema("rows", read.schema(), SetSchemaOptions.builder(read).build());
    assertEquals(first.foreignKeys(), again.foreignKeys());
    assertEquals(checks, again.checks());
  }

  @Test
  void putManyTakesTheKeysOfASequenceAndReplacesNoRow() {
    client.createCollection("rows", "relational");
    ObjectNode generated = new ObjectMapper().createObjectNode().put("id", "sequence:ids");
    var options = SetSchemaOptions.builder().primaryKey(List.of("id")).generated(generated).build();
    client.setSchema("rows", generated.objectNode(), options);
    List<Map<String, Object>> documents = List.of(Map.of("n", 1), Map.of("id", 3), Map.of("n", 2));
    assertEquals(3, rows().putMany(documents));
    assertEquals(
        List.of("1:1", "2:2", "3:"),
        client.query("FOR r IN rows SORT r.id RETURN CONCAT(r._key, ':', r.n)", String.class));
    assertThrows(PutManyException.class, () -> rows().putMany(List.of(Map.of("n", 3))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void putManyDerivesPrimaryKeysAndLastWriteWins(boolean async) throws Exception {
    client.createCollection("rows", "relational");
    var schema =
        (ObjectNode)
            new ObjectMapper().readTree("{\"properties\":{\"shop\":{\"default\":\"main\"}}}");
    client.setSchema(
        "rows", schema, SetSchemaOptions.builder().primaryKey(List.of("shop", "id")).build());
    Map<String, Object> odd = Map.of("shop", "cafe\u0301,%", "id", 1L << 60, "n", -1);
    List<Map<String, Object>> documents = new ArrayList<>(List.of(odd));
    List<String> keys = new ArrayList<>(List.of(rows().insert(odd).key()));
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
      long done =
          async ? other.collection("rows").putMany(documents).get() : rows().putMany(documents);
      assertEquals(keys.size(), done);
    }
    Map<String, Integer> stored = new HashMap<>();
    rows().iterate().forEach(row -> stored.put((String) row.get("_key"), (Integer) row.get("n")));
    assertEquals(last, stored);
    var refused =
        assertThrows(
            PutManyException.class, () -> rows().putMany(List.of(Map.of("n", 1), Map.of("id", 1))));
    assertEquals(1, refused.failures().size());
  }

  @Test
  void putManyCountsWhatItWroteBesideADocumentThatCannotBeEncoded() {
    List<Map<String, Object>> documents =
        List.of(Map.of("n", 1), Map.of("n", Double.NaN), Map.of("n", 3));
    var refused = assertThrows(PutManyException.class, () -> rows().putMany(documents));
    assertEquals(1, refused.failures().get(0).index());
    assertEquals(2, refused.written());
    assertEquals(2, rows().count());
  }

  @Test
  void floatsAreSentWithTheirOwnDigits() {
    float[] vector = {0.1f, -0.023456788f};
    List<Double> expected = List.of(0.1, -0.023456788);
    rows().put("put", Map.of("v", vector));
    rows().putMany(List.of(Map.of("_key", "many", "v", vector)));
    rows().insert(Map.of("_key", "insert", "v", vector));
    rows().put("patch", Map.of());
    rows().patch("patch", Map.of("v", vector));
    client.query("INSERT {v: @v} INTO rows", Map.of("v", vector));
    client.runTransaction(
        tx -> {
          tx.collection("rows").put("tx", Map.of("w", vector));
          tx.collection("rows").patch("tx", Map.of("v", vector));
          return null;
        });
    String query = "FOR r IN rows FILTER r.v == @v && (r.w || @v) == @v RETURN 1";
    assertEquals(6, client.query(query, Map.of("v", expected)).size());
    assertEquals(expected, RequestBuilder.numbers(vector));
  }

  @Test
  void arraysAreListsAndDatetimesSort() {
    OffsetDateTime at = OffsetDateTime.parse("2026-03-01T21:00:00.5+09:00");
    rows()
        .put(
            "a",
            Map.of("at", at, "price", new BigDecimal("19.90"), "embedding", new float[] {0, 1}));
    assertEquals("2026-03-01T12:00:00.500Z", rows().get("a").orElseThrow().get("at"));
    String query = "FOR r IN rows FILTER r.at == @at && r.price < 100 RETURN @n";
    var found = client.query(query, Map.of("at", at.toInstant(), "n", new long[] {7}));
    assertEquals("[[7]]", List.copyOf(found).toString());
    assertEquals("a", rows().vectorSearch(new float[] {0, 1}, Map.of()).get(0).key());
    assertThrows(
        EncodingException.class, () -> rows().put("b", Map.of("v", new float[] {Float.NaN})));
  }

  @Test
  void pointsMayBeColumnsOfPrimitives() {
    double[] load = {0.5, Double.NaN, Double.NEGATIVE_INFINITY};
    client.appendPoints(
        "rows",
        Map.of("host", "a"),
        Map.of("time", new long[] {1, 2, 3}, "load", load, "n", new int[] {1, 2, 3}));
    var series = rows().queryPoints().get(0);
    assertEquals("[0.5,null,\"-Infinity\"]", series.values().get("load").toString());
    assertEquals(List.of("load"), series.infiniteFields());
  }
}
