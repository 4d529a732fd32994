package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.themisdb.client.testing.ThemisExtension;
import dev.themisdb.client.transport.HttpTransport;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;

/** A database retries a query that writes, under a generated idempotency key. */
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
}
