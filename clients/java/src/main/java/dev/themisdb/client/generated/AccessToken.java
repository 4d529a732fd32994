// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A session or an API token, without its secret.
 *
 * @param tokenId its id
 * @param user its user
 * @param kind whether a login created it
 * @param description what it is for; may be empty
 * @param namespaces the namespaces to which it is limited, if any; null if absent
 * @param readOnly whether it is limited to reading
 * @param createdAt when it was created (RFC 3339)
 * @param expiresAt when it expires (RFC 3339)
 * @param savedQuery the saved query to which it is limited, if any; null if absent
 * @param queryParameters the bind parameters of that query that its holder may set; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessToken(
    @JsonProperty(value = "token_id", required = true) String tokenId,
    @JsonProperty(value = "user", required = true) String user,
    @JsonProperty(value = "kind", required = true) String kind,
    @JsonProperty(value = "description", required = true) String description,
    @Nullable List<String> namespaces,
    @JsonProperty(value = "read_only", required = true) boolean readOnly,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @JsonProperty(value = "expires_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant expiresAt,
    @JsonProperty("saved_query") @Nullable String savedQuery,
    @JsonProperty("query_parameters") @Nullable List<String> queryParameters) {
  /**
   * Validates required fields and copies lists.
   *
   * @param tokenId its id
   * @param user its user
   * @param kind whether a login created it
   * @param description what it is for; may be empty
   * @param namespaces the namespaces to which it is limited, if any; null if absent
   * @param readOnly whether it is limited to reading
   * @param createdAt when it was created (RFC 3339)
   * @param expiresAt when it expires (RFC 3339)
   * @param savedQuery the saved query to which it is limited, if any; null if absent
   * @param queryParameters the bind parameters of that query that its holder may set; null if
   *     absent
   */
  public AccessToken {
    Objects.requireNonNull(tokenId, "token_id");
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(description, "description");
    namespaces = namespaces == null ? null : List.copyOf(namespaces);
    Objects.requireNonNull(createdAt, "created_at");
    Objects.requireNonNull(expiresAt, "expires_at");
    queryParameters = queryParameters == null ? null : List.copyOf(queryParameters);
  }
}
