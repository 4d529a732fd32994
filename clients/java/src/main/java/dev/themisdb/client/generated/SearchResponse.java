// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One page of a search.
 *
 * @param hits the page, best first
 * @param total the number of matches on all pages
 * @param facets if requested: for each path, an array of objects with {@code value} and {@code
 *     count}, the most frequent first; null if absent
 * @param aql the statement that ran
 * @param bindVars its bind parameters
 * @param warnings the warnings of the statement
 * @param stats its execution statistics
 * @param facetsOmitted with {@code facets}: for each path, the number of its values beyond {@code
 *     facet_limit}; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SearchResponse(
    @JsonProperty(value = "hits", required = true) List<SearchMatch> hits,
    @JsonProperty(value = "total", required = true) long total,
    @Nullable ObjectNode facets,
    @JsonProperty(value = "aql", required = true) String aql,
    @JsonProperty(value = "bind_vars", required = true) ObjectNode bindVars,
    @JsonProperty(value = "warnings", required = true) List<QueryWarning> warnings,
    @JsonProperty(value = "stats", required = true) QueryStats stats,
    @JsonProperty("facets_omitted") @Nullable ObjectNode facetsOmitted) {
  /**
   * Validates required fields and copies lists.
   *
   * @param hits the page, best first
   * @param total the number of matches on all pages
   * @param facets if requested: for each path, an array of objects with {@code value} and {@code
   *     count}, the most frequent first; null if absent
   * @param aql the statement that ran
   * @param bindVars its bind parameters
   * @param warnings the warnings of the statement
   * @param stats its execution statistics
   * @param facetsOmitted with {@code facets}: for each path, the number of its values beyond {@code
   *     facet_limit}; null if absent
   */
  public SearchResponse {
    hits = List.copyOf(hits);
    Objects.requireNonNull(aql, "aql");
    Objects.requireNonNull(bindVars, "bind_vars");
    warnings = List.copyOf(warnings);
    Objects.requireNonNull(stats, "stats");
  }
}
