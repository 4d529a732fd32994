// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Why one item of a batch failed; the members have the meanings they have in a Problem.
 *
 * @param code the stable code
 * @param status the HTTP status this failure has on its own
 * @param title the short name of the code
 * @param detail the details of this occurrence
 * @param retryable whether the item may be retried unchanged
 * @param version with precondition_failed, the current version; null if there is no entity; null if
 *     absent
 * @param pointer where in the document, as a JSON pointer (RFC 6901); null if absent
 * @param position where in the URN or in the JSON text; null if absent
 * @param limit the limit that was exceeded; null if absent
 * @param expected what was expected; null if absent
 * @param owner the endpoint of the owner of the key; null if absent
 * @param epoch the epoch of the topology that names this owner; null if absent
 * @param retryAfterS the number of seconds to wait before retrying; null if absent
 * @param lagMs the lowest lag that a replica could confirm, in milliseconds; null if absent
 * @param revision the catalog revision of the active schema; null if absent
 * @param violations all schema violations of the document; null if absent
 * @param index with unique_violation, the name of the index; null if absent
 * @param fields with unique_violation, the fields of the index; null if absent
 * @param values with unique_violation, the duplicate value of each field; null if absent
 * @param existingKey with unique_violation, the key of the document that has the value; null if
 *     absent
 * @param constraint with foreign_key_violation, the name of the foreign key or of the graph; null
 *     if absent
 * @param child with foreign_key_violation, the {@code _id} of the referring document; null if
 *     absent
 * @param parent with foreign_key_violation, the {@code _id} that it refers to; missing if its value
 *     is no key; null if absent
 * @param key with schema_violation, if only the key is wrong: the key that the document's primary
 *     key gives; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ItemError(
    @JsonProperty(value = "code", required = true) String code,
    @JsonProperty(value = "status", required = true) int status,
    @JsonProperty(value = "title", required = true) String title,
    @JsonProperty(value = "detail", required = true) String detail,
    @JsonProperty(value = "retryable", required = true) boolean retryable,
    @Nullable Long version,
    @Nullable String pointer,
    @Nullable Long position,
    @Nullable Long limit,
    @Nullable String expected,
    @Nullable String owner,
    @Nullable Long epoch,
    @JsonProperty("retry_after_s") @Nullable Integer retryAfterS,
    @JsonProperty("lag_ms") @Nullable Long lagMs,
    @Nullable Long revision,
    @Nullable List<Violation> violations,
    @Nullable String index,
    @Nullable List<String> fields,
    @Nullable List<JsonNode> values,
    @JsonProperty("existing_key") @Nullable String existingKey,
    @Nullable String constraint,
    @Nullable String child,
    @Nullable String parent,
    @Nullable String key) {
  /**
   * Validates required fields and copies lists.
   *
   * @param code the stable code
   * @param status the HTTP status this failure has on its own
   * @param title the short name of the code
   * @param detail the details of this occurrence
   * @param retryable whether the item may be retried unchanged
   * @param version with precondition_failed, the current version; null if there is no entity; null
   *     if absent
   * @param pointer where in the document, as a JSON pointer (RFC 6901); null if absent
   * @param position where in the URN or in the JSON text; null if absent
   * @param limit the limit that was exceeded; null if absent
   * @param expected what was expected; null if absent
   * @param owner the endpoint of the owner of the key; null if absent
   * @param epoch the epoch of the topology that names this owner; null if absent
   * @param retryAfterS the number of seconds to wait before retrying; null if absent
   * @param lagMs the lowest lag that a replica could confirm, in milliseconds; null if absent
   * @param revision the catalog revision of the active schema; null if absent
   * @param violations all schema violations of the document; null if absent
   * @param index with unique_violation, the name of the index; null if absent
   * @param fields with unique_violation, the fields of the index; null if absent
   * @param values with unique_violation, the duplicate value of each field; null if absent
   * @param existingKey with unique_violation, the key of the document that has the value; null if
   *     absent
   * @param constraint with foreign_key_violation, the name of the foreign key or of the graph; null
   *     if absent
   * @param child with foreign_key_violation, the {@code _id} of the referring document; null if
   *     absent
   * @param parent with foreign_key_violation, the {@code _id} that it refers to; missing if its
   *     value is no key; null if absent
   * @param key with schema_violation, if only the key is wrong: the key that the document's primary
   *     key gives; null if absent
   */
  public ItemError {
    Objects.requireNonNull(code, "code");
    Objects.requireNonNull(title, "title");
    Objects.requireNonNull(detail, "detail");
    violations = violations == null ? null : List.copyOf(violations);
    fields = fields == null ? null : List.copyOf(fields);
    values = values == null ? null : List.copyOf(values);
  }
}
