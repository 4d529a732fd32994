// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * Why a document cannot be set back, or not entirely.
 *
 * @param collection its collection
 * @param key its key; empty if the conflict is of the whole collection
 * @param kind {@code changed}, {@code deleted} or {@code recreated} by a later write; {@code
 *     child}, {@code parent}, {@code unique} or {@code schema} if it would violate a constraint;
 *     {@code expired} if a TTL index would delete it at once; {@code exposed} if a role would see
 *     what it could not read then; {@code erased} from the history. A dropped collection can have
 *     the kinds {@code name} and {@code placement}. Later releases may add kinds
 * @param detail the reason
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UndoConflict(
    @JsonProperty(value = "collection", required = true) String collection,
    @JsonProperty(value = "key", required = true) String key,
    @JsonProperty(value = "kind", required = true) String kind,
    @JsonProperty(value = "detail", required = true) String detail) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection its collection
   * @param key its key; empty if the conflict is of the whole collection
   * @param kind {@code changed}, {@code deleted} or {@code recreated} by a later write; {@code
   *     child}, {@code parent}, {@code unique} or {@code schema} if it would violate a constraint;
   *     {@code expired} if a TTL index would delete it at once; {@code exposed} if a role would see
   *     what it could not read then; {@code erased} from the history. A dropped collection can have
   *     the kinds {@code name} and {@code placement}. Later releases may add kinds
   * @param detail the reason
   */
  public UndoConflict {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(detail, "detail");
  }
}
