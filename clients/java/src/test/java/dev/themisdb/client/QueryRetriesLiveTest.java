package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.testing.ThemisExtension;
import dev.themisdb.client.transport.HttpTransport;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;

/** A database retries a query that writes, and reruns a read whose cursor is lost. */
@Timeout(600)
@ExtendWith(ThemisExtension.class)
@EnabledIfEnvironmentVariable(named = "THEMIS_SERVER", matches = ".+")
class QueryRetriesLiveTest {

  /** Loses the response to every other query. */
  private static final class LossyTransport implements Transport {
    private final HttpTransport http = new HttpTransport(null, 1, Duration.ofSeconds(30));
    private final AtomicInteger queries = new AtomicInteger();

    @Override
    public Response send(Request request, Duration timeout)
        throws TransportFailure, InterruptedException {
      Response response = http.send(request, timeout);
      if (request.target().equals("/query/aql") && queries.incrementAndGet() % 2 == 1) {
        throw new TransportFailure(TransportFailure.Kind.LOST, "the response was lost", true);
      }
      return response;
    }

    @Override
    public void close() {
      http.close();
    }
  }

  @Test
  void aQueryWhoseResponseIsLostWritesOnce(Database db) {
    var rows = db.collection("rows");
    rows.put("a", Map.of("n", 0));
    String url = db.client().endpoints().get(0) + "/" + db.namespace();
    ConnectOptions options = ConnectOptions.builder().transport(new LossyTransport()).build();
    try (Database lossy = Themis.connect(url, options)) {
      for (int expected = 1; expected <= 2; expected++) {
        lossy.query("FOR r IN rows UPDATE r WITH {n: r.n + 1} IN rows", Map.of());
        assertEquals(expected, rows.get("a").orElseThrow().get("n"));
      }
    }
  }

  /** Closes cursors just before their next page is requested. */
  private static final class CursorCloser implements Transport {
    private final HttpTransport http = new HttpTransport(null, 1, Duration.ofSeconds(30));
    private final AtomicInteger losses = new AtomicInteger();

    @Override
    public Response send(Request request, Duration timeout)
        throws TransportFailure, InterruptedException {
      if (request.target().startsWith("/query/cursor/") && losses.get() > 0) {
        losses.decrementAndGet();
        http.send(
            new Request("DELETE", request.endpoint(), request.target(), Map.of(), new byte[0]),
            timeout);
      }
      return http.send(request, timeout);
    }

    @Override
    public void close() {
      http.close();
    }
  }

  record Row(int n, String padding) {}

  @Test
  void aReadWhoseCursorIsLostGivesEachRowOnce(Database db) {
    List<Integer> all = IntStream.range(0, 24).boxed().toList();
    db.collection("rows", Row.class)
        .putMany(all.stream().map(n -> new Row(n, "x".repeat(100_000))).toList());
    String url = db.client().endpoints().get(0) + "/" + db.namespace();
    CursorCloser closer = new CursorCloser();
    try (Database lossy =
        Themis.connect(
            url,
            ConnectOptions.builder().transport(closer).timeout(Duration.ofMinutes(2)).build())) {
      var rows = lossy.collection("rows", Row.class);
      var paged =
          RowOptions.of(Integer.class)
              .with(QueryOptions.builder().batchSize(10).cache(false).build());
      String numbers = "FOR n IN 0..23 RETURN n";
      List<Supplier<Stream<Integer>>> reads =
          List.of(
              () -> rows.iterate().stream().map(Row::n),
              () -> rows.find(Map.of()).stream().map(Row::n),
              () -> lossy.query(numbers, Map.of(), paged).stream());
      for (var read : reads) {
        closer.losses.set(1);
        assertEquals(all, read.get().sorted().toList());
        assertEquals(0, closer.losses.get());
      }
      closer.losses.set(5);
      assertThrows(ApiException.class, () -> lossy.query(numbers, Map.of(), paged));
      assertEquals(1, closer.losses.get());
      assertThrows(
          ApiException.class, () -> lossy.stream(numbers, Map.of(), paged).stream().toList());
    }
  }
}
