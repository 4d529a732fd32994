package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.PreconditionFailedException;
import dev.themisdb.client.generated.ChangeType;
import dev.themisdb.client.generated.ForeignKeyDefinition;
import dev.themisdb.client.generated.OnDelete;
import dev.themisdb.client.testing.ThemisExtension;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The database and its collections against a node. Every test relies on an empty namespace. */
@Timeout(600)
@ExtendWith(ThemisExtension.class)
@EnabledIfEnvironmentVariable(named = "THEMIS_SERVER", matches = ".+")
class DatabaseLiveTest {

  private static final LocalDate DAY = LocalDate.of(2026, 3, 1);

  record Task(
      String _key,
      String _rev,
      Duration took,
      @JsonFormat(pattern = "yyyy/MM/dd") LocalDate due,
      List<Double> vector) {
    static Task of(int seconds) {
      return new Task(
          "t" + seconds,
          null,
          Duration.ofSeconds(seconds),
          DAY.plusDays(seconds),
          List.of(1.0, (double) seconds));
    }
  }

  record Due(LocalDate day, BigDecimal tax, long n) {}

  @Test
  void sqlKeepsTheTypesOfItsParameters(Database db) {
    db.query("FOR n IN 1..25 INSERT {n} INTO items");
    String text = "SELECT $1 + 1 AS day, n * $2 AS tax, n FROM items WHERE n > $3 ORDER BY n";
    List<?> params = List.of(DAY, new BigDecimal("0.19"), 20);
    var options = RowOptions.of(Due.class).with(QueryOptions.builder().batchSize(2).build());

    List<Due> rows = db.sql(text, params, options);

    assertEquals(new Due(DAY.plusDays(1), new BigDecimal("3.99"), 21), rows.get(0));
    try (var streamed = db.sqlStream(text, params, options)) {
      assertEquals(rows, streamed.stream().toList());
    }
    assertEquals(List.of(Map.of("word", "a")), db.sql("SELECT 'a' AS word"));
    List<?> others =
        Arrays.asList(Duration.ofDays(1), new LocalDate[] {DAY}, Optional.of(DAY), null);
    assertEquals(
        List.of(Map.of("types", List.of("INTERVAL", "DATE[]", "DATE"), "none", true)),
        db.sql("SELECT [typeof($1), typeof($2), typeof($3)] types, $4 IS NULL AS none", others));
  }

  @Test
  void everyReadGivesTheSamePlainDocument(Database db) {
    var things = db.collection("things");
    Map<String, Object> expected =
        new HashMap<>(
            Map.of(
                "big", new BigInteger("18446744073709551615"), "price", new BigDecimal("19.90")));
    DocumentWrite written = things.insert(expected);
    assertTrue(written.created());
    expected.putAll(Map.of("_key", written.key(), "_rev", written.rev()));
    Function<DocumentCollection<Map<String, Object>>, List<Object>> reads =
        from ->
            List.of(
                from.get(written.key()).orElseThrow(),
                from.getMany(List.of(7, written.key())).get(1).orElseThrow(),
                from.findOne(Map.of()).orElseThrow(),
                from.find(Map.of(), FindOptions.builder().fields("big", "price").build()).get(0),
                from.find(
                        Map.of(),
                        FindOptions.builder().fields(Map.of("big", 1, "price", 1)).limit(1).build())
                    .get(0));
    List<?> all = Collections.nCopies(5, expected);
    assertEquals(all, reads.apply(things));
    assertEquals(all, db.transaction(tx -> reads.apply(tx.collection(things))));
    assertEquals(
        all,
        db.transaction(tx -> reads.apply(tx.collection("things")), TransactionOptions.READ_ONLY));
    assertEquals(List.of(expected), things.iterate().stream().toList());
    assertThrows(DuplicateKeyException.class, () -> things.insert(expected));
    String again = "FOR t IN things INSERT {_key: t._key} INTO things";
    assertEquals(
        expected.get("_key"),
        assertThrows(DuplicateKeyException.class, () -> db.query(again)).key());
    assertThrows(DuplicateKeyException.class, () -> db.runScript(again));
    assertThrows(DuplicateKeyException.class, () -> db.transaction(tx -> tx.query(again)));
    assertEquals(1, things.putMany(List.of(expected)));
    assertThrows(
        PreconditionFailedException.class,
        () ->
            things.update(
                written.key(), new Update().set("n", 1), UpdateOptions.ifVersion(written.rev())));
    assertEquals("copy", things.put("copy", expected).key());
    assertEquals(2, things.count());
  }

  private static List<Object> writes(DocumentCollection<Task> tasks) {
    return List.of(
        tasks.putMany(List.of(Task.of(9), Task.of(120), Task.of(172800))),
        tasks.insert(Task.of(70)).key(),
        tasks.put(5, Task.of(80)).key(),
        tasks.patch(5, Map.of("due", DAY)).created(),
        tasks.updateWhere(
            Filters.lte("due", DAY), new Update().min("took", Duration.ofMillis(1500))),
        tasks.deleteWhere(Filters.lt("took", Duration.ofMinutes(1))),
        tasks.update("new", new Update().set("due", DAY), UpdateOptions.UPSERT).due(),
        tasks.delete("new"),
        tasks.delete("new"),
        tasks.deleteMany(List.of("t70", "t70", "none")),
        tasks.find(Map.of(), FindOptions.builder().sort("-took").build()).stream()
            .map(Task::_key)
            .toList());
  }

  @Test
  void writesGiveTheSameResultsInATransaction(Database db) {
    List<Object> expected =
        List.of(3L, "t70", "5", false, 1L, 2L, DAY, true, false, 1L, List.of("t172800", "t120"));
    assertEquals(expected, writes(db.collection("things", Task.class)));
    db.admin().createCollection("rows", "relational");
    assertEquals(expected, db.transaction(tx -> writes(tx.collection("rows", Task.class))));
    assertEquals(
        List.of(Duration.ofDays(2)),
        db.query(
            "FOR r IN rows FILTER r.took > @took RETURN r.took",
            Map.of("took", Duration.ofHours(1)),
            RowOptions.of(Duration.class)));
  }

  @Test
  void aMissingCollectionIsEmpty(Database db) {
    var things = db.collection("things");
    assertEquals(0, things.count());
    assertEquals(0, things.deleteMany(List.of("a")));
    assertEquals(List.of(Optional.empty()), things.getMany(List.of("a")));
    assertFalse(things.iterate().hasNext());
    assertEquals(List.of(), things.vectorSearch(new float[] {1}, Map.of()));
    assertEquals(List.of(), things.graphTraverse("v/a"));
    assertEquals(List.of(), things.graphPaths("v/a", "v/b"));
    assertEquals(List.of(), things.queryPoints());
  }

  @Test
  void feedsSearchesAndIndexesUseTheDocumentType(Database db) {
    var tasks = db.collection("things", Task.class);
    assertEquals("ready", tasks.createIndex(List.of("due")).state());
    assertEquals(List.of("due"), tasks.createIndex(List.of("-due")).fields());
    var late = Filters.gt("due", DAY.plusDays(1));
    try (var feed =
        tasks.changes(ChangeFeedOptions.builder().filter(late).types(ChangeType.PUT).build())) {
      tasks.insert(Task.of(1));
      tasks.insert(Task.of(2));
      assertEquals(tasks.get("t2").orElseThrow(), feed.iterator().next().document());
    }
    assertEquals(
        List.of(tasks.get("t2").orElseThrow()),
        tasks
            .vectorSearch(
                new float[] {1, 1}, late, VectorSearchOptions.builder().attribute("vector").build())
            .stream()
            .map(DocumentMatch::doc)
            .toList());
  }

  @Test
  void graphsAndSeriesWork(Database db) {
    db.collection("towns").putMany(List.of(Map.of("_key", "a"), Map.of("_key", "b")));
    var roads = db.collection("roads");
    roads.put("r", Map.of("_from", "towns/a", "_to", "towns/b"));
    assertEquals(Set.of("_key", "_rev", "_from", "_to"), roads.get("r").orElseThrow().keySet());
    assertEquals(roads.get("r"), roads.findOne(Map.of()));
    var path = roads.graphPaths("towns/a", "towns/b").get(0);
    assertEquals(List.of("towns/a", "towns/b"), path.nodes());
    assertEquals(List.of("roads/r"), path.edges());
    assertEquals(List.of("towns/b"), roads.graphTraverse("towns/a"));
    var heat = db.collection("heat");
    assertEquals(
        1, heat.appendPoints(Map.of("room", "a"), List.of(Map.of("time", Instant.EPOCH, "c", 20))));
    assertEquals(1, heat.queryPoints().size());
  }

  @Test
  void edgesCreateAGraphCollectionButKeepAnExistingModel(Database db) {
    Map<String, Object> edge = Map.of("_key", "e", "_from", "towns/a", "_to", "towns/b");
    Update ends = new Update().set("_from", "towns/a").setOnInsert("_to", "towns/b");
    db.collection("towns").put("a", Map.of());
    List<Function<DocumentCollection<Map<String, Object>>, Object>> writes =
        List.of(
            into -> into.insert(edge),
            into -> into.put("e", edge),
            into -> into.putMany(List.of(edge)),
            into -> into.update("e", ends, UpdateOptions.UPSERT));
    db.collection("indexed").createIndex(List.of("_from", "since"));
    assertEquals("graph", db.admin().getCollection("indexed").model());
    var notes = db.collection("notes");
    notes.putMany(List.of(edge, Map.of()));
    for (int n = 0; n < writes.size(); n++) {
      var write = writes.get(n);
      Function<DocumentCollection<Map<String, Object>>, Object> readAndWrite =
          into -> {
            assertEquals(
                List.of(Optional.empty(), Optional.empty()), into.getMany(List.of("e", "f")));
            var unused = write.apply(into);
            return into.get("e").orElseThrow().get("_to");
          };
      for (boolean inTransaction : List.of(false, true)) {
        assertTrue(notes.delete("e"));
        var roads = db.collection("roads_" + inTransaction + n);
        for (var into : List.of(roads, notes)) {
          assertEquals(
              "towns/b",
              inTransaction
                  ? db.transaction(tx -> readAndWrite.apply(tx.collection(into)))
                  : readAndWrite.apply(into));
        }
        assertEquals("graph", db.admin().getCollection(roads.name()).model());
      }
    }
    assertEquals("document", db.admin().getCollection("notes").model());
  }

  record Reading(String _key, Date at, java.sql.Timestamp seen, double level) {}

  @Test
  void aRewriteKeepsFinerTimesAndDigits(Database db) {
    var plain = db.collection("readings");
    var typed = db.collection("readings", Reading.class);
    for (String at : List.of("0001-01-01T00:00:00.000Z", "1969-12-31T23:59:59.999999001Z")) {
      Map<String, Object> stored =
          Map.of("at", at, "seen", at, "level", 9007199254740993L, "unit", "m");
      plain.put("a", stored);
      Reading read = typed.get("a").orElseThrow();
      typed.putMany(List.of(read));
      assertTrue(plain.get("a").orElseThrow().entrySet().containsAll(stored.entrySet()));
      assertEquals(1, typed.count(Map.of("at", read.at())));
    }
  }

  @Test
  void aRecreatedParentLosesItsChildren(Database db) throws IOException {
    var parents = db.collection("parents");
    var children = db.collection("children");
    parents.put("p", Map.of());
    db.admin().createCollection("children", "document");
    var reference =
        new ForeignKeyDefinition(List.of("parent"), "parents", null, OnDelete.CASCADE, null, null);
    ObjectNode schema =
        new ObjectMapper()
            .readValue(
                "{\"required\":[\"id\"],\"properties\":{\"id\":{\"type\":\"string\"}}}",
                ObjectNode.class);
    db.admin()
        .setSchema(
            "children",
            schema,
            SetSchemaOptions.builder()
                .primaryKey(List.of("id"))
                .foreignKeys(List.of(reference))
                .build());
    assertEquals("old", children.insert(Map.of("id", "old", "parent", "p")).key());
    db.transaction(
        tx -> {
          tx.collection(parents).delete("p");
          tx.collection(parents).put("p", Map.of());
          return tx.collection(children).putMany(List.of(Map.of("id", "new", "parent", "p")));
        });
    assertEquals(List.of("new"), db.query("FOR c IN children RETURN c._key", Map.of()));
  }

  @Test
  void closeWaitsForStartedWritesAndTransactions(AsyncDatabase async, Database db) {
    var things = async.collection("things");
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int n = 0; n < 100; n++) {
      calls.add(things.put(n, Map.of()));
    }
    calls.add(async.transaction(tx -> tx.collection(things).insert(Map.of())));
    async.close();
    calls.forEach(CompletableFuture::join);
    assertEquals(101, db.collection("things").count());
  }

  @Test
  void anUnobservedFailureAbortsAnAsyncTransaction(AsyncDatabase db) {
    var things = db.collection("things");
    var result =
        db.transaction(
            tx -> {
              var unused = tx.collection(things).patch("a", Map.of("$inc", 1));
              return tx.collection(things).put("b", Map.of());
            });
    assertInstanceOf(
        ConfigurationException.class,
        assertThrows(CompletionException.class, result::join).getCause());
    assertEquals(0, things.count().join());
  }

  @Test
  void aLocalNodeOutlivesTheDatabaseThatStartedIt(@TempDir Path folder) throws IOException {
    Database first = Themis.connect(folder.resolve("data"));
    try (AsyncDatabase second = Themis.connectAsync(folder + "/data")) {
      try (first) {
        first.collection("things").put("a", Map.of());
      }
      assertEquals(1, second.collection("things").count().join());
    }
    Path file = Files.createFile(folder.resolve("file"));
    assertThrows(ConfigurationException.class, () -> Themis.connect(file));
  }
}
