package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.QueryConflictException;
import dev.themisdb.client.errors.QueryException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.errors.UnavailableException;
import dev.themisdb.client.generated.QueryPlan;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.TransportFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests query paging, retries and errors with a fake transport. */
@Timeout(30)
class QueriesTest {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final RetryPolicy QUICK =
      RetryPolicy.DEFAULT.withBackoff(Duration.ofMillis(1), Duration.ofMillis(2));
  private static final String READS = "FOR u IN users RETURN u";

  record User(String name, int age) {}

  /** A fake node that serves fixed rows in pages. */
  private static final class Node {
    private final List<?> rows;
    private final FakeTransport transport = new FakeTransport(this::answer);
    private final List<String> faults = Collections.synchronizedList(new ArrayList<>());

    Node(List<?> rows) {
      this.rows = rows;
    }

    static Node counting(int rows) {
      return new Node(IntStream.range(0, rows).boxed().toList());
    }

    /** Queues faults for the next requests: "lost" or an error code. */
    Node failing(String... next) {
      faults.addAll(List.of(next));
      return this;
    }

    ThemisClient client() {
      return ThemisClient.builder()
          .endpoints("http://fake")
          .transport(transport)
          .retry(QUICK)
          .build();
    }

    AsyncThemisClient asyncClient() {
      return AsyncThemisClient.builder()
          .endpoints("http://fake")
          .transport(transport)
          .retry(QUICK)
          .build();
    }

    private Response answer(Request request) throws TransportFailure {
      if (request.method().equals("DELETE")) {
        return Responses.json(200, Map.of("query_id", "q", "stopped", true));
      }
      JsonNode body = body(request);
      if (!faults.isEmpty()) {
        String fault = faults.remove(0);
        if (fault.equals("lost")) {
          throw new TransportFailure(TransportFailure.Kind.LOST, "lost", true);
        }
        return Responses.problem(503, fault, true);
      }
      int after = body.path("after").asInt();
      int end = Math.min(rows.size(), after + body.path("batch_size").asInt(1000));
      Map<String, Object> answer = new HashMap<>();
      answer.put("query_id", "q");
      answer.put("results", rows.subList(after, end));
      answer.put("extra", extra(end));
      if (end < rows.size()) {
        answer.put("cursor", "n-q-" + end);
      }
      return Responses.json(200, answer, Map.of("Themis-Session", "shard_001:17"));
    }

    private static Map<String, Object> extra(int scanned) {
      Map<String, Object> stats =
          Map.of(
              "writes_executed", 0,
              "writes_ignored", 0,
              "documents_scanned", scanned,
              "documents_looked_up", 0,
              "execution_time_s", 0.1,
              "memory_bytes_max", 0);
      Map<String, Object> warning = Map.of("code", 1562, "message", "division by zero");
      return Map.of("stats", stats, "warnings", List.of(warning));
    }

    List<JsonNode> bodies() {
      return transport.requests().stream().map(QueriesTest::body).toList();
    }

    List<String> targets() {
      return transport.requests().stream()
          .map(request -> request.method() + " " + request.target())
          .toList();
    }
  }

  private static JsonNode body(Request request) {
    try {
      return MAPPER.readTree(request.body());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static QueryOptions pages(int size) {
    return QueryOptions.builder().batchSize(size).build();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  // All rows

  @Test
  void queryReturnsAllRowsAndStats() {
    Node node = Node.counting(7);
    try (ThemisClient client = node.client()) {
      QueryResult<Integer> rows = client.query(READS, Integer.class, Map.of(), pages(3));
      assertEquals(numbers(7), rows);
      assertEquals(7, rows.stats().documentsScanned());
      assertEquals("division by zero", rows.warnings().get(0).message());
      assertThrows(UnsupportedOperationException.class, () -> rows.add(1));
    }
    assertEquals(
        List.of("POST /query/aql", "POST /query/cursor/n-q-3", "POST /query/cursor/n-q-6"),
        node.targets());
    assertEquals(3, node.bodies().get(1).get("after").intValue());
    assertEquals(6, node.bodies().get(2).get("after").intValue());
  }

  @Test
  void asyncQueryReturnsSameRows() {
    Node node = Node.counting(7);
    try (AsyncThemisClient client = node.asyncClient()) {
      assertEquals(numbers(7), client.query(READS, Integer.class, Map.of(), pages(3)).join());
      List<Integer> streamed = new ArrayList<>();
      client.stream(READS, Integer.class, Map.of(), pages(3)).forEach(streamed::add).join();
      assertEquals(numbers(7), streamed);
    }
  }

  @Test
  void rowsAreTreesOrObjects() {
    Map<String, Object> alice = Map.of("name", "Alice", "age", 30);
    try (ThemisClient client = new Node(Arrays.asList(alice, null)).client()) {
      assertEquals("Alice", client.query(READS).get(0).get("name").textValue());
      assertTrue(client.query(READS).get(1).isNull());
      List<User> users = client.query(READS, User.class);
      assertEquals(new User("Alice", 30), users.get(0));
      assertNull(users.get(1));
      assertThrows(EncodingException.class, () -> client.query(READS, Integer.class));
    }
  }

  @Test
  void undeclaredFieldsAreIgnored() {
    Map<String, Object> row = Map.of("name", "Alice", "age", 30, "_key", "alice", "_rev", "7");
    try (ThemisClient client = new Node(List.of(row)).client()) {
      assertEquals(List.of(new User("Alice", 30)), client.query(READS, User.class));
    }
    Map<String, Object> strange = Map.of("name", "Alice", "age", 30, "city", "Rome");
    try (ThemisClient client = new Node(List.of(strange)).client()) {
      assertEquals(List.of(new User("Alice", 30)), client.query(READS, User.class));
    }
  }

  @Test
  void optionsAreEncodedInRequest() throws IOException {
    Node node = Node.counting(1);
    QueryOptions options =
        QueryOptions.builder()
            .namespace("shop")
            .batchSize(5)
            .fullCount(true)
            .maxRuntime(Duration.ofSeconds(2))
            .idleTtl(Duration.ofMinutes(2))
            .memoryLimit(1 << 20)
            .rules(List.of("-all"))
            .build();
    try (ThemisClient client = node.client()) {
      client.query("RETURN @x", Map.of("x", List.of(1, 2), "@where", "users"), options);
      client.query("RETURN 1");
    }
    String expected =
        """
        {"query": "RETURN @x", "namespace": "shop", "batch_size": 5, "params": {"x": [1, 2], "@where": "users"},
         "options": {"full_count": true, "max_runtime_ms": 2000, "idle_ttl_s": 120,
                     "memory_limit": 1048576, "optimizer": {"rules": ["-all"]}}}
        """;
    assertEquals(MAPPER.readTree(expected), node.bodies().get(0));
    String least =
        """
        {"query": "RETURN 1", "namespace": "default", "batch_size": 100000, "options": {}}
        """;
    assertEquals(MAPPER.readTree(least), node.bodies().get(1));
  }

  @Test
  void replicaQuerySendsSession() {
    Node node = Node.counting(1);
    try (ThemisClient client = node.client()) {
      client.query(READS);
      QueryOptions bounded =
          QueryOptions.builder()
              .consistency(Consistency.BOUNDED)
              .maxLag(Duration.ofMillis(500))
              .build();
      client.query(READS, Map.of(), bounded);
    }
    assertFalse(node.transport.requests().get(0).headers().containsKey("Themis-Session"));
    assertEquals("shard_001:17", node.transport.requests().get(1).headers().get("Themis-Session"));
    JsonNode options = node.bodies().get(1).get("options");
    assertEquals("bounded", options.get("consistency").textValue());
    assertEquals(500, options.get("max_lag_ms").intValue());
  }

  @Test
  void oversizedSessionUpgradesToStrongQuery() {
    Node node = Node.counting(1);
    String seen =
        IntStream.range(0, 900)
            .mapToObj(shard -> "shard_%03d:17".formatted(shard))
            .collect(Collectors.joining(","));
    QueryOptions eventual = QueryOptions.builder().consistency(Consistency.EVENTUAL).build();
    try (ThemisClient client = node.client()) {
      client.mergeSession(seen);
      client.query(READS, Map.of(), eventual);
    }
    assertFalse(node.transport.requests().get(0).headers().containsKey("Themis-Session"));
    assertEquals("strong", node.bodies().get(0).get("options").get("consistency").textValue());
  }

  // Retries

  @ParameterizedTest
  @ValueSource(strings = {"lost", "no_leader"})
  void readQueryIsRetried(String fault) {
    Node node = Node.counting(2).failing(fault);
    try (ThemisClient client = node.client()) {
      assertEquals(2, client.query("FOR u IN removed_users RETURN u.updated").size());
    }
    assertEquals(2, node.targets().size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT {} INTO users",
        "for u in users update u with {} in users",
        "FOR u IN users\nReplace u IN users",
        "FOR u IN users REMOVE u IN users",
        "UPSERT {} INSERT {} UPDATE {} IN users",
        "RETURN 1 /* no insert */"
      })
  void writeQueryWithoutAKeyIsNotRetried(String text) {
    Node node = Node.counting(1).failing("lost", "no_leader");
    try (ThemisClient client =
        ThemisClient.builder()
            .endpoints("http://fake")
            .transport(node.transport)
            .idempotencyKeys(false)
            .build()) {
      var lost = assertThrows(TransportException.class, () -> client.query(text));
      assertTrue(lost.outcomeUnknown());
      assertThrows(UnavailableException.class, () -> client.query(text));
    }
    assertEquals(2, node.targets().size());
  }

  @Test
  void onlyAWriteQueryGetsAnIdempotencyKey() {
    Node node = Node.counting(1);
    try (ThemisClient client = node.client()) {
      QueryOptions keyed = QueryOptions.builder().idempotencyKey("order-17").build();
      client.query("INSERT {} INTO orders", Integer.class, Map.of(), keyed);
      client.query("INSERT {} INTO orders");
      client.query("RETURN 1");
    }
    List<Request> sent = node.transport.requests();
    assertEquals("order-17", sent.get(0).headers().get("Idempotency-Key"));
    assertEquals(32, sent.get(1).headers().get("Idempotency-Key").length());
    assertNull(sent.get(2).headers().get("Idempotency-Key"));
  }

  @Test
  void lostPagesAreRefetchedWithoutDuplicates() {
    Node node = Node.counting(9);
    try (ThemisClient client = node.client();
        RowIterator<Integer> rows = client.stream(READS, Integer.class, Map.of(), pages(3))) {
      List<Integer> found = new ArrayList<>();
      for (Integer row : rows) {
        found.add(row);
        if (row % 3 == 2 && row < 8) {
          node.failing("lost", "not_ready");
        }
      }
      assertEquals(numbers(9), found);
      assertEquals(9, rows.stats().orElseThrow().documentsScanned());
    }
    assertEquals(7, node.targets().size());
  }

  // Streams

  @Test
  void closingStreamClosesCursor() {
    Node node = Node.counting(100);
    try (ThemisClient client = node.client()) {
      try (Stream<JsonNode> rows = client.stream(READS, Map.of(), pages(10)).stream()) {
        assertEquals(15, rows.limit(15).count());
      }
      assertEquals("DELETE /query/cursor/n-q-20", node.targets().get(2));
      RowIterator<JsonNode> unread = client.stream(READS);
      unread.close();
      assertFalse(unread.hasNext());
      assertEquals(3, node.targets().size());
    }
  }

  @Test
  void closedAsyncStreamIsEmpty() {
    Node node = Node.counting(100);
    try (AsyncThemisClient client = node.asyncClient()) {
      var rows = client.stream(READS, Map.of(), pages(10));
      rows.close();
      assertEquals(List.of(), rows.next().join());
      assertEquals(List.of(), node.targets());
      var begun = client.stream(READS, Map.of(), pages(10));
      assertEquals(10, begun.next().join().size());
      begun.close();
      assertEquals(List.of(), begun.next().join());
    }
    assertEquals(List.of("POST /query/aql", "DELETE /query/cursor/n-q-10"), node.targets());
  }

  @Test
  void decodingErrorClosesCursor() {
    Node node = Node.counting(100);
    try (ThemisClient client = node.client()) {
      assertThrows(
          EncodingException.class, () -> client.query(READS, User.class, Map.of(), pages(10)));
    }
    assertEquals(List.of("POST /query/aql", "DELETE /query/cursor/n-q-10"), node.targets());
  }

  @Test
  void exhaustedStreamSendsNoClose() {
    Node node = Node.counting(3);
    try (ThemisClient client = node.client()) {
      RowIterator<JsonNode> rows = client.stream(READS);
      assertEquals(3, rows.stream().count());
      rows.close();
    }
    assertEquals(1, node.targets().size());
  }

  private static final QueryOptions SHORT_TTL =
      QueryOptions.builder().batchSize(2).idleTtl(Duration.ofSeconds(1)).build();

  /** Waits for a number of keep-alive requests, which fetch single rows. */
  private static void awaitRenewals(Node node, int count) throws InterruptedException {
    while (node.bodies().stream().filter(body -> body.path("batch_size").asInt() == 1).count()
        < count) {
      Thread.sleep(5);
    }
  }

  @Test
  void cursorIsKeptAliveForSlowReader() throws InterruptedException {
    Node node = Node.counting(9);
    try (ThemisClient client = node.client();
        RowIterator<Integer> rows = client.stream(READS, Integer.class, Map.of(), SHORT_TTL)) {
      Iterator<Integer> reader = rows.iterator();
      assertEquals(0, reader.next());
      awaitRenewals(node, 2);
      List<Integer> rest = new ArrayList<>();
      reader.forEachRemaining(rest::add);
      assertEquals(numbers(9).subList(1, 9), rest);
    }
  }

  @Test
  void cursorIsKeptAliveForSlowAsyncReader() throws InterruptedException {
    Node node = Node.counting(9);
    try (AsyncThemisClient client = node.asyncClient();
        var rows = client.stream(READS, Integer.class, Map.of(), SHORT_TTL)) {
      List<Integer> found = new ArrayList<>(rows.next().join());
      awaitRenewals(node, 2);
      rows.forEach(found::add).join();
      assertEquals(numbers(9), found);
    }
  }

  /** Reads one row and abandons the iterator. */
  private static void readOneRow(ThemisClient client) {
    assertEquals(0, client.stream(READS, Integer.class, Map.of(), SHORT_TTL).next());
  }

  @Test
  void abandonedCursorIsClosed() throws InterruptedException {
    Node node = Node.counting(9);
    try (ThemisClient client = node.client()) {
      readOneRow(client);
      while (node.targets().stream().noneMatch(target -> target.startsWith("DELETE"))) {
        System.gc();
        Thread.sleep(20);
      }
    }
  }

  // Errors and plans

  private static QueryException refused(String text, Map<String, ?> members) {
    FakeTransport transport =
        new FakeTransport(request -> Responses.problem(400, "query_syntax", false, members));
    try (ThemisClient client =
        ThemisClient.builder().endpoints("http://fake").transport(transport).build()) {
      return assertThrows(QueryException.class, () -> client.query(text));
    }
  }

  @Test
  void errorShowsLocation() {
    String text = "FOR u IN users\n\tFILTR u.age > 25\nRETURN u";
    QueryException error = refused(text, Map.of("line", 2, "column", 2, "error_num", 1501));
    assertTrue(
        error.getMessage().endsWith("\n  \tFILTR u.age > 25\n  \t^ line 2, column 2"),
        error.getMessage());
    assertEquals(OptionalInt.of(2), error.line());
    assertEquals(OptionalInt.of(2), error.column());
    assertEquals(OptionalInt.of(1501), error.errorNumber());
  }

  @Test
  void caretAccountsForWideCharacters() {
    String message = refused("RETURN \"北京\" x", Map.of("line", 1, "column", 13)).getMessage();
    assertTrue(message.contains("\n  " + " ".repeat(8) + "\u3000\u3000  ^ line 1"), message);
  }

  @ParameterizedTest
  @CsvSource({"1, 4, 'RETURN'", "0, 1, ''", "7, 1, ''"})
  void outOfRangeLocationIsOmitted(int line, int column, String shown) {
    String message = refused("RETURN", Map.of("line", line, "column", column)).getMessage();
    assertEquals(!shown.isEmpty(), message.contains("^ line"), message);
  }

  @Test
  void longLineIsTruncated() {
    String text = "RETURN [" + "1, ".repeat(200) + "x]";
    String message = refused(text, Map.of("line", 1, "column", 609)).getMessage();
    String[] lines = message.split("\n", -1);
    assertEquals('x', lines[1].charAt(lines[2].indexOf('^')));
    assertTrue(lines[1].length() < 120, lines[1]);
  }

  @Test
  void conflictIsQueryException() {
    AtomicInteger calls = new AtomicInteger();
    FakeTransport transport =
        new FakeTransport(
            request -> {
              calls.incrementAndGet();
              return Responses.problem(409, "query_conflict", false, Map.of("writes_executed", 3));
            });
    try (AsyncThemisClient client =
        AsyncThemisClient.builder().endpoints("http://fake").transport(transport).build()) {
      var error =
          assertThrows(
              CompletionException.class, () -> client.query("INSERT {} INTO users").join());
      QueryConflictException conflict = (QueryConflictException) error.getCause();
      assertEquals(3, conflict.writesExecuted().orElseThrow());
    }
    assertEquals(1, calls.get());
  }

  @Test
  void planPrintsAsText() {
    Map<String, Object> plan =
        Map.of(
            "text", "FOR u IN users\n  RETURN u",
            "steps", List.of(),
            "rules", List.of(),
            "collections", List.of(),
            "warnings", List.of());
    FakeTransport transport = new FakeTransport(request -> Responses.json(200, plan));
    try (ThemisClient client =
        ThemisClient.builder().endpoints("http://fake").transport(transport).build()) {
      QueryPlan found = client.explain("INSERT {} INTO users");
      assertEquals("FOR u IN users\n  RETURN u", found.toString());
    }
    assertEquals("/query/explain", transport.requests().get(0).target());
  }
}
