// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An event of the audit log. Members after {@code kind} are present where they apply.
 *
 * @param time when it happened, by the clock of its node (RFC 3339)
 * @param nodeId the node that recorded it
 * @param log the chain that has it
 * @param sequence its number in that chain, from 1
 * @param kind what it records
 * @param user the caller; absent if it was not identified; null if absent
 * @param tokenId the id of the caller's session or API token; null if absent
 * @param actingFor the end user for whom the caller acted, or as whom an admin viewed data; null if
 *     absent
 * @param actingRoles the roles of that end user; null if absent
 * @param actingAttributes its attributes as JSON, shortened if they are long; null if absent
 * @param address the address of the client; null if absent
 * @param requestId the id of the request; null if absent
 * @param operation the id of the operation; null if absent
 * @param namespace the namespace, or {@code *} for all; null if absent
 * @param target the path of the request; null if absent
 * @param status the HTTP status of the response, or of a refusal within a batch or a query; null if
 *     absent
 * @param role for a refusal, the missing role; absent if it was the credentials; null if absent
 * @param details the names and settings in the request, the collections that it has {@code read} or
 *     {@code written}, the {@code error} code, or the {@code message} of a notice. All values are
 *     strings; null if absent
 * @param urns for data access, the entities that the request named; a large batch has several
 *     events; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuditEvent(
    @JsonProperty(value = "time", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant time,
    @JsonProperty(value = "node_id", required = true) String nodeId,
    @JsonProperty(value = "log", required = true) String log,
    @JsonProperty(value = "sequence", required = true) long sequence,
    @JsonProperty(value = "kind", required = true) String kind,
    @Nullable String user,
    @JsonProperty("token_id") @Nullable String tokenId,
    @JsonProperty("acting_for") @Nullable String actingFor,
    @JsonProperty("acting_roles") @Nullable List<String> actingRoles,
    @JsonProperty("acting_attributes") @Nullable String actingAttributes,
    @Nullable String address,
    @JsonProperty("request_id") @Nullable String requestId,
    @Nullable String operation,
    @Nullable String namespace,
    @Nullable String target,
    @Nullable Integer status,
    @Nullable String role,
    @Nullable ObjectNode details,
    @Nullable List<String> urns) {
  /**
   * Validates required fields and copies lists.
   *
   * @param time when it happened, by the clock of its node (RFC 3339)
   * @param nodeId the node that recorded it
   * @param log the chain that has it
   * @param sequence its number in that chain, from 1
   * @param kind what it records
   * @param user the caller; absent if it was not identified; null if absent
   * @param tokenId the id of the caller's session or API token; null if absent
   * @param actingFor the end user for whom the caller acted, or as whom an admin viewed data; null
   *     if absent
   * @param actingRoles the roles of that end user; null if absent
   * @param actingAttributes its attributes as JSON, shortened if they are long; null if absent
   * @param address the address of the client; null if absent
   * @param requestId the id of the request; null if absent
   * @param operation the id of the operation; null if absent
   * @param namespace the namespace, or {@code *} for all; null if absent
   * @param target the path of the request; null if absent
   * @param status the HTTP status of the response, or of a refusal within a batch or a query; null
   *     if absent
   * @param role for a refusal, the missing role; absent if it was the credentials; null if absent
   * @param details the names and settings in the request, the collections that it has {@code read}
   *     or {@code written}, the {@code error} code, or the {@code message} of a notice. All values
   *     are strings; null if absent
   * @param urns for data access, the entities that the request named; a large batch has several
   *     events; null if absent
   */
  public AuditEvent {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(nodeId, "node_id");
    Objects.requireNonNull(log, "log");
    Objects.requireNonNull(kind, "kind");
    actingRoles = actingRoles == null ? null : List.copyOf(actingRoles);
    urns = urns == null ? null : List.copyOf(urns);
  }
}
