package dev.themisdb.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A long statement is awaited only while its node is alive. */
class LivenessWatchTest {

  private final Effect.WatchedSend watched =
      new Effect.WatchedSend(
          new Request("POST", Endpoint.parse("http://a"), "/query/aql", Map.of(), new byte[0]),
          300_000_000L,
          LivenessWatch.WAIT_NANOS_MAX,
          new LivenessProbes());

  /** Finishes the statement at the tenth probe, unless it hangs before. */
  private static final class SlowNode implements Transport {
    private final CompletableFuture<Response> statement = new CompletableFuture<>();
    private final AtomicInteger probes = new AtomicInteger();
    private final int hangsAfter;

    SlowNode(int hangsAfter) {
      this.hangsAfter = hangsAfter;
    }

    @Override
    public Response send(Request request, Duration timeout) {
      throw new AssertionError("a blocking send cannot be watched");
    }

    @Override
    public CompletableFuture<Response> sendAsync(Request request, Duration timeout) {
      if (request.method().equals("POST")) {
        return statement;
      }
      if (probes.incrementAndGet() > hangsAfter) {
        return new CompletableFuture<>();
      }
      if (probes.get() >= 10) {
        statement.complete(Response.of(201));
      }
      return CompletableFuture.completedFuture(Response.of(200));
    }

    @Override
    public void close() {}
  }

  @Test
  void nodeThatAnswersProbesIsAwaited() throws Exception {
    assertEquals(201, LivenessWatch.send(new SlowNode(100), watched).status());
  }

  @Test
  void nodeThatHangsIsNoticedAndTheRequestAborted() {
    SlowNode node = new SlowNode(2);
    var failure = assertThrows(TransportFailure.class, () -> LivenessWatch.send(node, watched));
    assertEquals(TransportFailure.Kind.TIMEOUT, failure.kind());
    assertTrue(failure.sent());
    assertThrows(CancellationException.class, () -> node.statement.get(30, TimeUnit.SECONDS));
  }
}
