package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.errors.TransportException;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether a read runs again after the node with its cursor has failed, and which documents
 * it then skips. Not thread-safe.
 */
final class CursorRecovery {

  private static final int RERUNS_MAX = 3;
  private static final int KEYS_MAX = 1_000_000;
  private static final Set<Integer> UNAVAILABLE = Set.of(502, 503, 504);

  private Set<String> keys = new HashSet<>();
  private boolean isFull;
  private boolean hasRerun;
  private int reruns;

  /** Counts a rerun, if the error of a later page allows one. */
  boolean claimRerun(ThemisException error) {
    boolean isLost =
        error instanceof TransportException
            || (error instanceof ApiException api
                && (UNAVAILABLE.contains(api.status()) || api.code().equals("cursor_not_found")));
    boolean mayRerun = isLost && !isFull && ++reruns <= RERUNS_MAX;
    hasRerun |= mayRerun;
    return mayRerun;
  }

  /** Records a document, and returns whether no earlier run has delivered it. */
  boolean isNew(JsonNode document) {
    String key = document.path("_key").asText();
    if (isFull ? keys.contains(key) : !keys.add(key)) {
      return false;
    }
    if (keys.size() > KEYS_MAX) {
      isFull = true;
      // A rerun in progress still has to skip them.
      keys = hasRerun ? keys : Set.of();
    }
    reruns = 0;
    return true;
  }
}
