// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that a caller lacked.
 *
 * @param user the user; absent without valid credentials; null if absent
 * @param role the missing role, or {@code act as ROLE}; absent without valid credentials; null if
 *     absent
 * @param namespace where it was missing; absent if the user holds it nowhere; null if absent
 * @param operation the operation; absent if the refusal came later, for a name in the request; null
 *     if absent
 * @param address the address of the client; absent like the operation; null if absent
 * @param count how many checks failed; a request may have several
 * @param lastAt when the last one failed (RFC 3339)
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessRefusal(
    @Nullable String user,
    @Nullable String role,
    @Nullable String namespace,
    @Nullable String operation,
    @Nullable String address,
    @JsonProperty(value = "count", required = true) long count,
    @JsonProperty(value = "last_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant lastAt) {
  /**
   * Validates required fields and copies lists.
   *
   * @param user the user; absent without valid credentials; null if absent
   * @param role the missing role, or {@code act as ROLE}; absent without valid credentials; null if
   *     absent
   * @param namespace where it was missing; absent if the user holds it nowhere; null if absent
   * @param operation the operation; absent if the refusal came later, for a name in the request;
   *     null if absent
   * @param address the address of the client; absent like the operation; null if absent
   * @param count how many checks failed; a request may have several
   * @param lastAt when the last one failed (RFC 3339)
   */
  public AccessRefusal {
    Objects.requireNonNull(lastAt, "last_at");
  }
}
