package dev.themisdb.client.core;

import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The latest liveness probe of each node, which all requests that wait for the node share. */
final class LivenessProbes {

  private record Probe(long sentAt, CompletableFuture<Response> response) {}

  private final Map<Endpoint, Probe> latest = new HashMap<>();

  /** Returns the response to a recent probe, or to a new one. */
  synchronized CompletableFuture<Response> probe(
      Transport transport, Endpoint node, long timeoutNanos) {
    long now = System.nanoTime();
    Probe probe = latest.get(node);
    if (probe == null || now - probe.sentAt >= timeoutNanos / 2) {
      Request request = new Request("GET", node, Operation.GET_LIVE.path(), Map.of(), new byte[0]);
      probe = new Probe(now, transport.sendAsync(request, Duration.ofNanos(timeoutNanos)));
      latest.put(node, probe);
    }
    return probe.response;
  }
}
