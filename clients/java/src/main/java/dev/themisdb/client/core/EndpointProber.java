package dev.themisdb.client.core;

import dev.themisdb.client.generated.Health;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the cluster id of published endpoints in the background, without a token; see {@link
 * EndpointVerifier}. One that does not respond is tried again with the next topology refresh.
 */
final class EndpointProber {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final byte[] NOTHING = {};

  private final Core core;
  private final Transport transport;
  private final Set<Endpoint> underway = ConcurrentHashMap.newKeySet();

  EndpointProber(Core core, Transport transport) {
    this.core = core;
    this.transport = transport;
  }

  /** Asks those who have not answered yet. Looking names up may take its time. */
  void begin() {
    for (Endpoint endpoint : core.router.strangers()) {
      if (underway.add(endpoint)) {
        ask(endpoint);
      }
    }
  }

  private void ask(Endpoint endpoint) {
    Operation operation = Operation.GET_LIVE;
    Map<String, String> headers = new LinkedHashMap<>(core.headers);
    headers.put("X-Request-Id", Core.newId());
    Request request = new Request(operation.method(), endpoint, operation.path(), headers, NOTHING);
    try {
      var unused =
          transport
              .sendAsync(request, TIMEOUT)
              .whenComplete(
                  (response, error) -> {
                    underway.remove(endpoint);
                    answered(endpoint, response, error);
                  });
    } catch (RuntimeException e) {
      // The user's transport: calls that need it will meet it.
      underway.remove(endpoint);
      answered(endpoint, null, e);
    }
  }

  private void answered(Endpoint endpoint, @Nullable Response response, @Nullable Throwable error) {
    String clusterId = null;
    if (response != null && response.status() == 200) {
      try {
        clusterId = Json.decodeModel(response.body(), Health.class).clusterId();
      } catch (IOException e) {
        // No node: calls go on without it, as without one that does not say where it belongs.
      }
    }
    if (clusterId == null) {
      HookList.LOGGER.log(
          System.Logger.Level.DEBUG, () -> "nobody introduced himself at " + endpoint, error);
      return;
    }
    core.router.introduced(endpoint, clusterId);
    if (!core.router.isOurs(endpoint)) {
      HookList.LOGGER.log(
          System.Logger.Level.INFO,
          "another database answers at " + endpoint + ", which the topology names: it is not used");
    }
  }
}
