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
 * A namespace.
 *
 * @param name its name
 * @param options its options
 * @param createdAt when it was created (RFC 3339)
 * @param placement its placement; null if absent
 * @param shard the shard that has a colocated namespace now; null if absent
 * @param placementKey for a colocated namespace, the UUID whose hash selects its shard; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Namespace(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "options", required = true) NamespaceOptions options,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @Nullable String placement,
    @Nullable String shard,
    @JsonProperty("placement_key") @Nullable String placementKey) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param options its options
   * @param createdAt when it was created (RFC 3339)
   * @param placement its placement; null if absent
   * @param shard the shard that has a colocated namespace now; null if absent
   * @param placementKey for a colocated namespace, the UUID whose hash selects its shard; null if
   *     absent
   */
  public Namespace {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(options, "options");
    Objects.requireNonNull(createdAt, "created_at");
  }
}
