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
 * Who made a request, and what it may do.
 *
 * @param mode the mode of the cluster
 * @param user the user; absent without valid credentials; null if absent
 * @param grants the grants of the user, narrowed to the scope of the token
 * @param attributes what policies read as {@code @auth}; absent if it has none; null if absent
 * @param actingFor the end user for whom the request acts. The grants are then that user's; null if
 *     absent
 * @param credential the token of the request; absent for a client certificate and for OIDC; null if
 *     absent
 * @param expiresAt when the OIDC token of the request expires (RFC 3339); null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Caller(
    @JsonProperty(value = "mode", required = true) String mode,
    @Nullable String user,
    @JsonProperty(value = "grants", required = true) List<Grant> grants,
    @Nullable ObjectNode attributes,
    @JsonProperty("acting_for") @Nullable String actingFor,
    @Nullable AccessToken credential,
    @JsonProperty("expires_at")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant expiresAt) {
  /**
   * Validates required fields and copies lists.
   *
   * @param mode the mode of the cluster
   * @param user the user; absent without valid credentials; null if absent
   * @param grants the grants of the user, narrowed to the scope of the token
   * @param attributes what policies read as {@code @auth}; absent if it has none; null if absent
   * @param actingFor the end user for whom the request acts. The grants are then that user's; null
   *     if absent
   * @param credential the token of the request; absent for a client certificate and for OIDC; null
   *     if absent
   * @param expiresAt when the OIDC token of the request expires (RFC 3339); null if absent
   */
  public Caller {
    Objects.requireNonNull(mode, "mode");
    grants = List.copyOf(grants);
  }
}
