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
 * A user.
 *
 * @param name its name
 * @param hasPassword whether it can log in
 * @param grants its grants
 * @param attributes what policies read as {@code @auth}; absent if it has none; null if absent
 * @param createdAt when it was created (RFC 3339)
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record User(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "has_password", required = true) boolean hasPassword,
    @JsonProperty(value = "grants", required = true) List<Grant> grants,
    @Nullable ObjectNode attributes,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param hasPassword whether it can log in
   * @param grants its grants
   * @param attributes what policies read as {@code @auth}; absent if it has none; null if absent
   * @param createdAt when it was created (RFC 3339)
   */
  public User {
    Objects.requireNonNull(name, "name");
    grants = List.copyOf(grants);
    Objects.requireNonNull(createdAt, "created_at");
  }
}
