// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * Counts by health.
 *
 * @param total all of them
 * @param healthy the healthy ones
 * @param degraded those that serve despite a problem
 * @param down those that do not serve
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HealthCounts(
    @JsonProperty(value = "total", required = true) long total,
    @JsonProperty(value = "healthy", required = true) long healthy,
    @JsonProperty(value = "degraded", required = true) long degraded,
    @JsonProperty(value = "down", required = true) long down) {}
