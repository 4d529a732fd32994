package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Consistency;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes a search read like a find: with the client's encoding, array matching and consistency. */
final class SearchRequests {

  private SearchRequests() {}

  /** Adds the filter and the client's defaults to a request whose body has the other options. */
  static void complete(Core core, Call call, ObjectNode body, @Nullable Map<?, ?> filter) {
    if (filter != null) {
      body.set("filter", core.options.json().expression(FilterEncoding.conditions(filter)));
      if (!body.has("array_matching") || filter.containsKey(FilterEncoding.MATCHING)) {
        body.put("array_matching", FilterEncoding.matching(filter));
      }
    }
    JsonNode level = body.remove("consistency");
    JsonNode lag = body.remove("max_lag_ms");
    Freshness freshness =
        core.freshness(
            level == null ? null : Consistency.valueOf(level.asText().toUpperCase(Locale.ROOT)),
            lag == null ? null : Duration.ofMillis(lag.asLong()));
    DocumentFlows.applyFreshness(call, body, freshness);
    call.isLongRunning = true;
  }
}
