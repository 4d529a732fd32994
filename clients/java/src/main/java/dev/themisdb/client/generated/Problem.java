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
 * Why a request failed (RFC 9457). Members after {@code request_id} are present where they apply.
 *
 * @param type https://themisdb.dev/errors/ followed by the code
 * @param title the short name of the code
 * @param status the HTTP status
 * @param detail human-readable details of this occurrence; do not parse them
 * @param instance the path of the request
 * @param code the stable code, listed in docs/reference/errors.md. New codes may be added
 * @param retryable whether the request may be retried unchanged
 * @param requestId the id under which the server logged the request
 * @param parameter the parameter or header that is wrong; null if absent
 * @param pointer where in the body, as a JSON pointer (RFC 6901); null if absent
 * @param position where in the URN (characters) or in the body (bytes), from 0; null if absent
 * @param limit the limit that was exceeded; {@code detail} names it; null if absent
 * @param version with precondition_failed, the current version; null if there is no entity; null if
 *     absent
 * @param owner with wrong_shard, the endpoint to use; null if unknown; null if absent
 * @param epoch with wrong_shard and stale_epoch, the epoch of the newer topology; null if absent
 * @param retryAfterS the number of seconds to wait before retrying, as in Retry-After; null if
 *     absent
 * @param allowed what would have been accepted instead; null if absent
 * @param expected what was expected there; null if absent
 * @param lagMs with lag_exceeded, the lowest lag that a replica could confirm, in milliseconds;
 *     missing if none could; null if absent
 * @param revision with schema_changed, the catalog revision of the active schema; null if absent
 * @param violations with schema_violation, all violations of the document; null if absent
 * @param key with schema_violation, if only the key is wrong: the key that the document's primary
 *     key gives. With query_conflict and error_num 1210, the key that is taken; null if absent
 * @param urn for a transaction, the entity whose operation failed; null if absent
 * @param constraint with foreign_key_violation, the name of the foreign key or of the graph; null
 *     if absent
 * @param child with foreign_key_violation, the {@code _id} of the referring document; null if
 *     absent
 * @param parent with foreign_key_violation, the {@code _id} that it refers to; missing if its value
 *     is no key; null if absent
 * @param errorNum for a query, the AQL error number; null if absent
 * @param line the line in the query, from 1; null if absent
 * @param column the column in that line, in characters, from 1; null if absent
 * @param writesExecuted how many documents a query had written before it failed; null if absent
 * @param reserved whether the lock is the reservation of a transaction that keeps conflicting; null
 *     if absent
 * @param reads what a statement in a transaction had read before it failed. Send it with the
 *     commit; null if absent
 * @param index with unique_violation, the name of the index; null if absent
 * @param fields with unique_violation, the fields of the index; null if absent
 * @param values with unique_violation, the duplicate value of each field; null if absent
 * @param existingKey with unique_violation, the key of the document that has the value; null if
 *     absent
 * @param quota with quota_exceeded and rate_limited, the name of the limit, as in QuotaLimits, or
 *     {@code idempotency_keys}; null if absent
 * @param usage with {@code quota}, how much of {@code limit} is used; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Problem(
    @JsonProperty(value = "type", required = true) String type,
    @JsonProperty(value = "title", required = true) String title,
    @JsonProperty(value = "status", required = true) int status,
    @JsonProperty(value = "detail", required = true) String detail,
    @JsonProperty(value = "instance", required = true) String instance,
    @JsonProperty(value = "code", required = true) String code,
    @JsonProperty(value = "retryable", required = true) boolean retryable,
    @JsonProperty(value = "request_id", required = true) String requestId,
    @Nullable String parameter,
    @Nullable String pointer,
    @Nullable Long position,
    @Nullable Long limit,
    @Nullable Long version,
    @Nullable String owner,
    @Nullable Long epoch,
    @JsonProperty("retry_after_s") @Nullable Integer retryAfterS,
    @Nullable List<String> allowed,
    @Nullable String expected,
    @JsonProperty("lag_ms") @Nullable Long lagMs,
    @Nullable Long revision,
    @Nullable List<Violation> violations,
    @Nullable String key,
    @Nullable String urn,
    @Nullable String constraint,
    @Nullable String child,
    @Nullable String parent,
    @JsonProperty("error_num") @Nullable Integer errorNum,
    @Nullable Integer line,
    @Nullable Integer column,
    @JsonProperty("writes_executed") @Nullable Long writesExecuted,
    @Nullable Boolean reserved,
    @Nullable String reads,
    @Nullable String index,
    @Nullable List<String> fields,
    @Nullable List<JsonNode> values,
    @JsonProperty("existing_key") @Nullable String existingKey,
    @Nullable String quota,
    @Nullable Long usage) {
  /**
   * Validates required fields and copies lists.
   *
   * @param type https://themisdb.dev/errors/ followed by the code
   * @param title the short name of the code
   * @param status the HTTP status
   * @param detail human-readable details of this occurrence; do not parse them
   * @param instance the path of the request
   * @param code the stable code, listed in docs/reference/errors.md. New codes may be added
   * @param retryable whether the request may be retried unchanged
   * @param requestId the id under which the server logged the request
   * @param parameter the parameter or header that is wrong; null if absent
   * @param pointer where in the body, as a JSON pointer (RFC 6901); null if absent
   * @param position where in the URN (characters) or in the body (bytes), from 0; null if absent
   * @param limit the limit that was exceeded; {@code detail} names it; null if absent
   * @param version with precondition_failed, the current version; null if there is no entity; null
   *     if absent
   * @param owner with wrong_shard, the endpoint to use; null if unknown; null if absent
   * @param epoch with wrong_shard and stale_epoch, the epoch of the newer topology; null if absent
   * @param retryAfterS the number of seconds to wait before retrying, as in Retry-After; null if
   *     absent
   * @param allowed what would have been accepted instead; null if absent
   * @param expected what was expected there; null if absent
   * @param lagMs with lag_exceeded, the lowest lag that a replica could confirm, in milliseconds;
   *     missing if none could; null if absent
   * @param revision with schema_changed, the catalog revision of the active schema; null if absent
   * @param violations with schema_violation, all violations of the document; null if absent
   * @param key with schema_violation, if only the key is wrong: the key that the document's primary
   *     key gives. With query_conflict and error_num 1210, the key that is taken; null if absent
   * @param urn for a transaction, the entity whose operation failed; null if absent
   * @param constraint with foreign_key_violation, the name of the foreign key or of the graph; null
   *     if absent
   * @param child with foreign_key_violation, the {@code _id} of the referring document; null if
   *     absent
   * @param parent with foreign_key_violation, the {@code _id} that it refers to; missing if its
   *     value is no key; null if absent
   * @param errorNum for a query, the AQL error number; null if absent
   * @param line the line in the query, from 1; null if absent
   * @param column the column in that line, in characters, from 1; null if absent
   * @param writesExecuted how many documents a query had written before it failed; null if absent
   * @param reserved whether the lock is the reservation of a transaction that keeps conflicting;
   *     null if absent
   * @param reads what a statement in a transaction had read before it failed. Send it with the
   *     commit; null if absent
   * @param index with unique_violation, the name of the index; null if absent
   * @param fields with unique_violation, the fields of the index; null if absent
   * @param values with unique_violation, the duplicate value of each field; null if absent
   * @param existingKey with unique_violation, the key of the document that has the value; null if
   *     absent
   * @param quota with quota_exceeded and rate_limited, the name of the limit, as in QuotaLimits, or
   *     {@code idempotency_keys}; null if absent
   * @param usage with {@code quota}, how much of {@code limit} is used; null if absent
   */
  public Problem {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(title, "title");
    Objects.requireNonNull(detail, "detail");
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(code, "code");
    Objects.requireNonNull(requestId, "request_id");
    allowed = allowed == null ? null : List.copyOf(allowed);
    violations = violations == null ? null : List.copyOf(violations);
    fields = fields == null ? null : List.copyOf(fields);
    values = values == null ? null : List.copyOf(values);
  }
}
