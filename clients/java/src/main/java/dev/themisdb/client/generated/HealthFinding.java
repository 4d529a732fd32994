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
 * A problem, in words for an operator; do not parse them.
 *
 * @param severity {@code failing}: requests fail now. {@code at_risk}: data or availability is less
 *     protected. A {@code notice} does not affect the state
 * @param problem what is wrong
 * @param remedy what to do; missing if the problem says so or passes by itself; null if absent
 * @param since when the responding node noticed it, if that is known; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HealthFinding(
    @JsonProperty(value = "severity", required = true) String severity,
    @JsonProperty(value = "problem", required = true) String problem,
    @Nullable String remedy,
    @JsonDeserialize(using = InstantReader.class) @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant since) {
  /**
   * Validates required fields and copies lists.
   *
   * @param severity {@code failing}: requests fail now. {@code at_risk}: data or availability is
   *     less protected. A {@code notice} does not affect the state
   * @param problem what is wrong
   * @param remedy what to do; missing if the problem says so or passes by itself; null if absent
   * @param since when the responding node noticed it, if that is known; null if absent
   */
  public HealthFinding {
    Objects.requireNonNull(severity, "severity");
    Objects.requireNonNull(problem, "problem");
  }
}
