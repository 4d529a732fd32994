// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A query's execution plan.
 *
 * @param text the human-readable plan, one step per line
 * @param steps the steps in pipeline order; a subquery's steps are nested deeper, before the step
 *     that uses them
 * @param rules the rules that changed the plan
 * @param collections the collections read and written
 * @param warnings warnings from planning
 * @param routing the expected routing. Keys that depend on the data are assumed to be in different
 *     shards; null if absent
 * @param suggestedIndexes indexes that the query would use instead of scanning; absent if there are
 *     none; null if absent
 * @param suggestedRouting present if the query asks many shards for few documents, and that has a
 *     remedy; null if absent
 * @param rowShape present if the rows of a query are known to be objects; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryPlan(
    @JsonProperty(value = "text", required = true) String text,
    @JsonProperty(value = "steps", required = true) List<QueryStep> steps,
    @JsonProperty(value = "rules", required = true) List<String> rules,
    @JsonProperty(value = "collections", required = true) List<QueryCollection> collections,
    @JsonProperty(value = "warnings", required = true) List<QueryWarning> warnings,
    @Nullable QueryRouting routing,
    @JsonProperty("suggested_indexes") @Nullable List<IndexSuggestion> suggestedIndexes,
    @JsonProperty("suggested_routing") @Nullable RoutingSuggestion suggestedRouting,
    @JsonProperty("row_shape") @Nullable QueryRowShape rowShape) {
  /**
   * Validates required fields and copies lists.
   *
   * @param text the human-readable plan, one step per line
   * @param steps the steps in pipeline order; a subquery's steps are nested deeper, before the step
   *     that uses them
   * @param rules the rules that changed the plan
   * @param collections the collections read and written
   * @param warnings warnings from planning
   * @param routing the expected routing. Keys that depend on the data are assumed to be in
   *     different shards; null if absent
   * @param suggestedIndexes indexes that the query would use instead of scanning; absent if there
   *     are none; null if absent
   * @param suggestedRouting present if the query asks many shards for few documents, and that has a
   *     remedy; null if absent
   * @param rowShape present if the rows of a query are known to be objects; null if absent
   */
  public QueryPlan {
    Objects.requireNonNull(text, "text");
    steps = List.copyOf(steps);
    rules = List.copyOf(rules);
    collections = List.copyOf(collections);
    warnings = List.copyOf(warnings);
    suggestedIndexes = suggestedIndexes == null ? null : List.copyOf(suggestedIndexes);
  }

  /**
   * Returns the human-readable text.
   *
   * @return the text
   */
  @Override
  public String toString() {
    return text;
  }
}
