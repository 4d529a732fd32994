package dev.themisdb.client.core;

import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Topology;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.TransportFailure;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Requests the topology from nodes in random order until one responds.
 *
 * <p>Failure is not an error: without a topology, requests go to any node and are forwarded.
 */
final class TopologyLoad {

  private static final byte[] EMPTY_BODY = {};
  private static final long ATTEMPT_MIN_NANOS = 500_000_000L;

  private final Core core;
  private final Router router;
  private final Iterator<Endpoint> order;
  private int left;
  private boolean tokenRenewed;
  private final long timeoutNanos;
  private final long deadline;

  private TopologyLoad(Core core, long timeoutNanos) {
    this.core = core;
    this.router = core.router;
    List<Endpoint> endpoints = router.refreshOrder();
    this.order = endpoints.iterator();
    this.left = endpoints.size();
    this.timeoutNanos = timeoutNanos;
    this.deadline = core.clock.getAsLong() + timeoutNanos;
  }

  /** Starts a load, which yields true if the topology is up to date. */
  static Step<Boolean> begin(Core core, long timeoutNanos) {
    return new TopologyLoad(core, timeoutNanos).next();
  }

  private Step<Boolean> next() {
    return order.hasNext() ? fetchFrom(order.next()) : giveUp();
  }

  private Step<Boolean> fetchFrom(Endpoint endpoint) {
    Operation operation = Operation.GET_TOPOLOGY;
    Map<String, String> headers = new LinkedHashMap<>(core.headers);
    headers.put("X-Request-Id", Core.newId());
    String token = core.root.token;
    if (token != null) {
      headers.put("Authorization", "Bearer " + token);
    }
    TopologyView view = router.view();
    if (view != null && view.etag() != null && view.refusal() == null) {
      headers.put("If-None-Match", view.etag());
    }
    String tableId = view == null || view.tableId() == null ? "none" : view.tableId();
    headers.put(
        "Accept", "application/json; token-table=" + tableId + ", application/problem+json");
    // A node that hangs must leave time to ask the others.
    long remaining = deadline - core.clock.getAsLong();
    long share = Math.min(remaining / Math.max(left, 1), timeoutNanos / 2);
    left--;
    long allowed = Math.min(remaining, Math.max(share, ATTEMPT_MIN_NANOS));
    if (allowed <= 0) {
      return giveUp();
    }
    Request request =
        new Request(operation.method(), endpoint, operation.path(), headers, EMPTY_BODY);
    return Step.await(
        new Effect.Send(request, allowed),
        (response, failure) -> {
          if (response != null) {
            // The first load leaves this to the call that waits for it.
            if (response.status() == 401
                && core.hasTokenProvider
                && view != null
                && !tokenRenewed) {
              return retryWithNewToken(endpoint, token);
            }
            return handleResponse(endpoint, response, view);
          }
          if (!(failure instanceof TransportFailure lost)) {
            throw Step.unchecked(failure);
          }
          if (!lost.reused()) {
            router.recordFailure(endpoint);
          }
          debug("no topology from " + endpoint + ": " + lost.getMessage());
          return next();
        });
  }

  private Step<Boolean> retryWithNewToken(Endpoint endpoint, @Nullable String stale) {
    tokenRenewed = true;
    left++;
    return Step.after(
        new Effect.FetchToken(stale, deadline - core.clock.getAsLong()),
        token -> token.isPresent() ? fetchFrom(endpoint) : giveUp());
  }

  private Step<Boolean> handleResponse(
      Endpoint endpoint, Response response, @Nullable TopologyView held) {
    router.recordSuccess(endpoint);
    if (response.status() == 304) {
      return router.stale() ? next() : Step.done(true);
    }
    if (response.status() != 200) {
      debug("no topology from " + endpoint + ": status " + response.status());
      return next();
    }
    TopologyView view;
    try {
      Topology topology = Json.decodeModel(response.body(), Topology.class);
      view = new TopologyView(topology, response.header("etag"), held);
    } catch (IOException | IllegalArgumentException e) {
      HookList.LOGGER.log(
          System.Logger.Level.WARNING,
          "the topology of " + endpoint + " is invalid: " + e.getMessage());
      return next();
    }
    if (router.install(view, endpoint)) {
      router.sawEpoch(view.epoch());
    }
    // The address may now belong to another cluster.
    return router.stale() || !router.isTrusted(endpoint) ? next() : Step.done(true);
  }

  private Step<Boolean> giveUp() {
    if (router.view() == null) {
      router.loadFailed();
    }
    return Step.done(false);
  }

  private static void debug(String message) {
    HookList.LOGGER.log(System.Logger.Level.DEBUG, message);
  }
}
