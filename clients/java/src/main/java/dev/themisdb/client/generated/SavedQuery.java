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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A saved query.
 *
 * @param name its name
 * @param title its display title
 * @param query its text
 * @param params the initial values of its bind parameters
 * @param view its preferred view
 * @param language its language; absent for AQL; null if absent
 * @param changedAt when it was saved last
 * @param version it grows with every save; null if absent
 * @param owner the user who saved it under a custom role; absent if a writer saved it; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SavedQuery(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "title", required = true) String title,
    @JsonProperty(value = "query", required = true) String query,
    @JsonProperty(value = "params", required = true) ObjectNode params,
    @JsonProperty(value = "view", required = true) String view,
    @Nullable String language,
    @JsonProperty(value = "changed_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant changedAt,
    @Nullable Long version,
    @Nullable String owner) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param title its display title
   * @param query its text
   * @param params the initial values of its bind parameters
   * @param view its preferred view
   * @param language its language; absent for AQL; null if absent
   * @param changedAt when it was saved last
   * @param version it grows with every save; null if absent
   * @param owner the user who saved it under a custom role; absent if a writer saved it; null if
   *     absent
   */
  public SavedQuery {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(title, "title");
    Objects.requireNonNull(query, "query");
    Objects.requireNonNull(params, "params");
    Objects.requireNonNull(view, "view");
    Objects.requireNonNull(changedAt, "changed_at");
  }
}
