package dev.themisdb.client.core;

import dev.themisdb.client.CallOptions;
import dev.themisdb.client.NodeHealth;
import dev.themisdb.client.errors.CallException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.errors.TimeoutException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Topology;
import dev.themisdb.client.transport.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Flows that read the cluster's topology, health and metrics. */
public final class ClusterFlows {

  private static final Set<Integer> NOT_READY = Set.of(503);

  private ClusterFlows() {}

  /**
   * Fetches the topology and updates the router.
   *
   * @param core the client's state
   * @param options the call options
   * @return the topology
   */
  public static Step<Topology> topology(Core core, CallOptions options) {
    Operation operation = Operation.GET_TOPOLOGY;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(options.timeout()));
    return RetryLoop.perform(core, call)
        .map(
            reply -> {
              Topology found = reply.decoded(Topology.class);
              try {
                core.router.install(new TopologyView(found, null), reply.endpoint());
              } catch (IllegalArgumentException e) {
                throw reply.malformed("the topology is invalid: " + e.getMessage());
              }
              return found;
            });
  }

  /**
   * Checks one node's readiness, without retries.
   *
   * @param core the client's state
   * @param endpoint the node, null for any
   * @param options the call options
   * @return the node's health
   */
  public static Step<NodeHealth> health(Core core, @Nullable String endpoint, CallOptions options) {
    Endpoint node = node(core, endpoint);
    Operation operation = Operation.GET_READY;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(options.timeout()));
    call.endpoint = node;
    call.expected = NOT_READY;
    call.retriesMax = 0;
    return Step.recovering(
        () -> RetryLoop.perform(core, call).map(reply -> health(node, reply)),
        error -> Step.done(unreachable(node, error)));
  }

  private static Endpoint node(Core core, @Nullable String endpoint) {
    if (endpoint == null) {
      return core.router.choose(null, false, null);
    }
    try {
      return Endpoint.parse(endpoint);
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private static NodeHealth health(Endpoint node, CallResult reply) {
    if (reply.response().status() != 503) {
      return new NodeHealth(node.url(), true, true, "");
    }
    String code = reply.problemCode();
    return new NodeHealth(node.url(), true, false, code.isEmpty() ? "status_503" : code);
  }

  private static NodeHealth unreachable(Endpoint node, ThemisException error) {
    if (error instanceof TransportException || error instanceof TimeoutException) {
      return new NodeHealth(node.url(), false, false, ((CallException) error).reason());
    }
    throw error;
  }

  /**
   * GET /metrics.
   *
   * @param core the client's state
   * @param options the call options
   * @return the text
   */
  public static Step<String> metrics(Core core, CallOptions options) {
    Operation operation = Operation.GET_METRICS;
    Call call = new Call(operation, operation.path(), core.timeoutNanos(options.timeout()));
    call.headers.put("Accept", "text/plain");
    return RetryLoop.perform(core, call)
        .map(reply -> new String(reply.response().body(), StandardCharsets.UTF_8));
  }
}
