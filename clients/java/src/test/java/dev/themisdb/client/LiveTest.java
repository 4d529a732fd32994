package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.themisdb.client.errors.AlreadyExistsException;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CollectionNotFoundException;
import dev.themisdb.client.errors.EntityNotFoundException;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.errors.NamespaceNotEmptyException;
import dev.themisdb.client.errors.PreconditionFailedException;
import dev.themisdb.client.errors.QueryException;
import dev.themisdb.client.errors.TooLargeException;
import dev.themisdb.client.generated.EdgeDefinition;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.QueryInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Both clients against a real node: the everyday calls, end to end. */
@EnabledIf(value = "isPossible", disabledReason = "neither THEMIS_ENDPOINT nor themis-server")
class LiveTest {

  private static LiveNode node;

  private ThemisClient client;
  private String namespace;

  static boolean isPossible() {
    return LiveNode.isPossible();
  }

  @BeforeAll
  static void start() throws IOException {
    node = LiveNode.start();
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void connect() {
    namespace = "ns-" + newUuid().substring(0, 8);
    client = ThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private static String newUuid() {
    return UUID.randomUUID().toString();
  }

  @Test
  void entityLifecycle() {
    String uuid = newUuid();
    assertTrue(client.get("relational", "users", uuid).isEmpty());
    WriteResult written =
        client.put(Model.RELATIONAL, "users", uuid, Map.of("name", "Älice", "age", 30));
    assertEquals(true, written.created());
    assertEquals(30, client.get("relational", "users", uuid).orElseThrow().get("age").intValue());
    Entity entity = client.getEntity("relational", "users", uuid).orElseThrow();
    assertEquals(written.version(), entity.version());
    assertEquals("leader", entity.role());
    assertTrue(
        client
            .getEntityIfNoneMatch("relational", "users", uuid, VersionMatch.of(entity.version()))
            .isNotModified());
    assertInstanceOf(
        ConditionalRead.Missing.class,
        client.getEntityIfNoneMatch("relational", "users", newUuid(), VersionMatch.any()));
    WriteResult patched =
        client.patch(
            "relational",
            "users",
            uuid,
            Map.of("city", "Rom"),
            WriteOptions.ifVersion(entity.version()));
    var refused =
        assertThrows(
            PreconditionFailedException.class,
            () -> client.put("relational", "users", uuid, Map.of(), WriteOptions.ifVersion(1)));
    assertEquals(OptionalLong.of(patched.version()), refused.version());
    assertTrue(client.exists("relational", "users", uuid));
    assertTrue(client.existsByUrn(entity.urn()));
    assertTrue(client.delete("relational", "users", uuid).isPresent());
    assertTrue(client.delete("relational", "users", uuid).isEmpty());
    assertFalse(client.exists("relational", "users", uuid));
    assertThrows(
        EntityNotFoundException.class,
        () -> client.patch("relational", "users", uuid, Map.of("a", 1)));
  }

  @Test
  void graphTraversal() {
    client.createGraph(
        "map", List.of(new EdgeDefinition("roads", List.of("cities"), List.of("cities"))));
    for (String name : List.of("A", "B", "C")) {
      client.put("document", "cities", name, Map.of("name", name));
    }
    client.put("graph", "roads", "AB", Map.of("_from", "cities/A", "_to", "cities/B"));
    client.put("graph", "roads", "BC", Map.of("_from", "cities/B", "_to", "cities/C"));
    List<String> found = client.graphTraverse("cities/A");
    assertEquals(2, found.size());
    var near = GraphTraverseOptions.builder().maxDepth(1).edgeType("roads").build();
    assertEquals(found.subList(0, 1), client.graphTraverse("cities/A", near));
    assertEquals(2.0, client.graphPaths("cities/A", "cities/C").get(0).weight());
    assertEquals("map", client.dropGraph("map"));
  }

  @Test
  void pointsThatAreNanosecondsApartAreCopiedWithTheirTimes() {
    var start = java.time.Instant.parse("2026-01-01T00:00:00Z");
    var times = List.of(java.time.Instant.EPOCH, start.plusNanos(1), start.plusNanos(2));
    var values = List.of(1, 2, 3);
    client.appendPoints("ticks", Map.of(), Map.of("time", times, "n", values));
    var found = client.queryPoints("ticks").get(0);
    assertEquals("[0, 1767225600000.000001, 1767225600000.000002]", found.time().toString());
    assertEquals(0L, found.time().get(0));
    client.appendPoints("copy", Map.of(), Map.of("time", found.time(), "n", values));
    assertEquals(List.of(found), client.queryPoints("copy"));
  }

  @Test
  void pointsAcceptNamespaceArgument() {
    String other = namespace + "-metrics";
    client.appendPoints(other, "cpu", Map.of("host", "a"), List.of(Map.of("time", 1, "n", 1)));
    var tagged = List.of(Map.of("time", 2, "host", "a", "n", 3));
    client.appendPoints(other, "cpu", List.of("host"), tagged);
    var found = client.queryPoints("cpu", CallOptions.builder().namespace(other).build());
    assertEquals(2, found.get(0).time().size());
    assertEquals(found, client.queryPoints(other, "cpu"));
    var windows = QueryPointsOptions.builder().every("5m").aggregates(List.of("avg")).build();
    assertEquals(1, client.queryPoints(other, "cpu", windows).get(0).time().size());
    var there = CallOptions.builder().namespace(other).build();
    assertEquals(1L, client.downsamplePoints("cpu", "coarse", "5m", List.of("avg"), there));
    assertEquals(client.queryPoints(other, "cpu", windows), client.queryPoints(other, "coarse"));
  }

  @Test
  void replicaReads() {
    String uuid = newUuid();
    client.put("document", "users", uuid, Map.of("a", 1));
    for (ReadOptions options :
        List.of(ReadOptions.eventual(), ReadOptions.bounded(Duration.ofMillis(500)))) {
      assertTrue(client.get("document", "users", uuid, options).isPresent());
      assertTrue(client.batchGet("document", "users", List.of(uuid), options).get(0).isPresent());
    }
  }

  @Test
  void idempotencyKeyDeduplicatesWrite() {
    String uuid = newUuid();
    WriteOptions options = WriteOptions.builder().ifAbsent().idempotencyKey("k-" + uuid).build();
    WriteResult first = client.put("document", "users", uuid, Map.of("a", 1), options);
    WriteResult again = client.put("document", "users", uuid, Map.of("a", 1), options);
    assertEquals(first.version(), again.version());
    assertTrue(again.replayed());
  }

  @Test
  void batches() {
    Map<String, Object> documents = new LinkedHashMap<>();
    IntStream.range(0, 12_000).forEach(i -> documents.put(newUuid(), Map.of("i", i)));
    client.batchPut("document", "users", documents).throwIfFailed();
    List<String> uuids = new ArrayList<>(documents.keySet()).subList(0, 500);
    uuids.add(newUuid());
    BatchGetResult got = client.batchGet("document", "users", uuids);
    assertEquals(7, got.get(7).orElseThrow().get("i").intValue());
    assertEquals(1, got.missing().size());
    var mixed =
        client.batchPut(
            "document",
            "users",
            List.of(
                PutEntry.of(uuids.get(0), Map.of(), got.ok().get(0).version()),
                PutEntry.of(uuids.get(1), Map.of(), 1),
                PutEntry.of(newUuid(), Map.of(), 0)));
    assertEquals(2, mixed.ok().size());
    assertInstanceOf(PreconditionFailedException.class, mixed.failed().get(0).error());
    var gone =
        client.batchDelete(
            "document", "users", List.of(DeleteEntry.of(uuids.get(0)), DeleteEntry.of(newUuid())));
    assertEquals(1, gone.ok().size());
    assertEquals(1, gone.missing().size());
    assertEquals(12_000, client.countCollection("users").count());
  }

  @Test
  void listing() {
    List<String> uuids = Stream.generate(LiveTest::newUuid).limit(250).sorted().toList();
    Map<String, Object> documents = new LinkedHashMap<>();
    uuids.forEach(uuid -> documents.put(uuid, Map.of("u", uuid)));
    client.batchPut("timeseries", "weather", documents).throwIfFailed();
    ListOptions small = ListOptions.builder().pageSize(100).build();
    List<String> found = new ArrayList<>();
    for (ListedEntity entity : client.iterate("weather", small)) {
      found.add(entity.urn().uuid());
    }
    assertEquals(uuids, found);
    ListOptions versions = ListOptions.builder().documents(false).build();
    assertTrue(client.iterate("weather", versions).stream().allMatch(e -> e.doc() == null));
    try (EntityIterator first = client.iterate("weather", small)) {
      first.next();
      ListOptions rest = ListOptions.builder().pageSize(100).cursor(first.cursor()).build();
      assertEquals(150, client.iterate("weather", rest).stream().count());
    }
  }

  @Test
  void namesPersistAcrossOperations() {
    client.put("document", "users", "München", Map.of("a", 1));
    String uuid = Key.of("München").uuid();
    client.patch("document", "users", UUID.fromString(uuid), Map.of("b", 2));
    assertEquals("München", client.getEntity("document", "users", uuid).orElseThrow().name());
    assertTrue(client.getByUrn("users/München").isPresent());
    client.batchPut("document", "users", Map.of("bob", Map.of())).throwIfFailed();
    assertEquals("bob", client.batchGetByUrn(List.of("users/bob")).ok().get(0).name());
    String key = client.insert("document", "users", Map.of("c", 3));
    List<String> keys = client.iterate("users").stream().map(ListedEntity::key).sorted().toList();
    assertEquals(Stream.of("München", "bob", key).sorted().toList(), keys);
    assertTrue(client.delete("document", "users", "bob").isPresent());
    assertFalse(client.exists("document", "users", "bob"));
  }

  record Reading(int i, String key) {}

  @Test
  void queries() {
    Map<String, Object> documents = new LinkedHashMap<>();
    IntStream.range(0, 2500).forEach(i -> documents.put("r" + i, Map.of("i", i)));
    client.batchPut("document", "readings", documents).throwIfFailed();
    String all = "FOR r IN @@from FILTER r.i < @max SORT r.i RETURN {i: r.i, key: r._key}";
    Map<String, Object> params = Map.of("@from", "readings", "max", 2200);
    QueryResult<Reading> rows = client.query(all, Reading.class, params);
    assertEquals(2200, rows.size());
    assertEquals(new Reading(1234, "r1234"), rows.get(1234));
    assertTrue(rows.stats().documentsScanned() >= 2200);
    QueryOptions small = QueryOptions.builder().batchSize(100).build();
    try (var stream = client.stream(all, Reading.class, params, small)) {
      assertEquals(rows.subList(0, 250), stream.stream().limit(250).toList());
    }
    assertTrue(running().isEmpty());
    assertEquals(1, client.query("RETURN 1 / 0").warnings().size());
    QueryException error =
        assertThrows(QueryException.class, () -> client.query("FOR r IN readings\nRETRUN r"));
    assertTrue(error.getMessage().contains("\n  RETRUN r\n  ^"), error.getMessage());
    assertTrue(client.explain(all, params).toString().contains("readings"));
    assertTrue(client.queryLanguage().keywords().contains("RETURN"));
  }

  /** Returns this test's running queries; the node may be shared. */
  private List<QueryInfo> running() {
    return client.runningQueries().items().stream()
        .filter(query -> query.namespace().equals(namespace))
        .toList();
  }

  @Test
  @Timeout(30)
  void cursorSurvivesSlowReader() throws InterruptedException {
    QueryOptions brief =
        QueryOptions.builder().batchSize(10).idleTtl(Duration.ofSeconds(1)).build();
    try (var rows = client.stream("FOR i IN 1..100 RETURN i", Integer.class, Map.of(), brief)) {
      int sum = rows.next();
      // A keep-alive fetches one row after each third of the idle timeout.
      while (running().get(0).rows() < 10 + 4) {
        Thread.sleep(20);
      }
      while (rows.hasNext()) {
        sum += rows.next();
      }
      assertEquals(5050, sum);
    }
  }

  @Test
  void catalogOperations() {
    client.createNamespace(
        namespace, NamespaceSettings.builder().autoCreateCollections(false).build());
    assertThrows(
        AlreadyExistsException.class,
        () -> client.createNamespace(namespace, NamespaceSettings.DEFAULT));
    assertThrows(
        CollectionNotFoundException.class,
        () -> client.put("document", "users", newUuid(), Map.of()));
    CollectionSettings settings =
        CollectionSettings.builder().description("People.").cacheMaxAgeSeconds(60).build();
    var users = client.createCollection("users", "document", settings, CallOptions.DEFAULT);
    assertEquals("People.", users.options().description());
    assertThrows(ModelMismatchException.class, () -> client.createCollection("users", Model.GRAPH));
    assertEquals(users, client.getCollection("users"));
    CollectionSettings change = CollectionSettings.builder().cacheMaxAgeSeconds(0).build();
    assertEquals("People.", client.alterCollection("users", change).options().description());
    assertEquals(1, client.listCollections().size());
    assertTrue(client.listNamespaces().stream().anyMatch(n -> n.name().equals(namespace)));
    assertThrows(NamespaceNotEmptyException.class, () -> client.dropNamespace(namespace, false));
    assertEquals("users", client.dropCollection("users"));
    assertEquals(namespace, client.dropNamespace(namespace, true));
  }

  @Test
  void clusterOperations() {
    var topology = client.topology();
    assertTrue(topology.epoch() >= 1);
    assertTrue(client.version().features().contains("entity"));
    assertTrue(client.health().ready());
    assertTrue(client.metrics().contains("themis_"));
    assertEquals(topology.epoch(), client.adminTopology().epoch());
    assertTrue(client.adminMetrics().intervalMs() > 0);
  }

  @Test
  void errorsAreTyped() {
    ApiException reserved =
        assertThrows(
            ApiException.class,
            () -> client.put("document", "users", newUuid(), Map.of("_key", 1)));
    assertEquals("reserved_attribute", reserved.code());
    assertThrows(
        TooLargeException.class,
        () -> client.put("document", "users", newUuid(), Map.of("a", "x".repeat(2_000_000))));
  }

  @Test
  void asyncClient() {
    try (AsyncThemisClient async =
        AsyncThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build()) {
      List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        writes.add(async.put("document", "many", newUuid(), Map.of("i", i)));
      }
      writes.forEach(CompletableFuture::join);
      assertEquals(200, async.countCollection("many").join().count());
      List<Integer> found = new ArrayList<>();
      ListOptions small = ListOptions.builder().pageSize(50).build();
      async.iterate("many", small).forEach(e -> found.add(e.doc().get("i").intValue())).join();
      assertEquals(IntStream.range(0, 200).boxed().toList(), found.stream().sorted().toList());
    }
  }

  @Test
  void readmeExampleRuns(@TempDir Path folder) throws Exception {
    String readme = Files.readString(Path.of("README.md"));
    String code = readme.split("```java\n", 2)[1].split("```", 2)[0];
    Path source = folder.resolve("First.java");
    Files.writeString(source, code.replace("http://127.0.0.1:8080", node.endpoint()));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                classPath(),
                source.toString())
            .redirectErrorStream(true)
            .start();
    StringWriter output = new StringWriter();
    process.inputReader().transferTo(new PrintWriter(output));
    assertEquals(0, process.waitFor(), output.toString());
    assertTrue(output.toString().contains("Alice"), output.toString());
  }

  private static String classPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
        + ":"
        + Path.of("target", "classes").toAbsolutePath()
        + ":"
        + System.getProperty("jdk.module.path", "");
  }
}
