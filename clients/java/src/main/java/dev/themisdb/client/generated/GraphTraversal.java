// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The start, depth and edges to follow.
 *
 * @param start the entity to begin at: its URN, or its collection and key as in {@code
 *     airports/JFK}
 * @param maxDepth the maximum depth in edges. Default: 3; null if absent
 * @param edgeType the collection of the edges to follow. Default: all collections of model graph in
 *     the namespace; null if absent
 * @param minDepth the minimum depth in edges. Default: 1; null if absent
 * @param direction how edges are followed. Default: outbound; null if absent
 * @param limit the maximum number of entities. Default: all; more than 100,000 is an error; null if
 *     absent
 * @param ids whether to return ids such as {@code airports/JFK} instead of URNs. Default: false;
 *     null if absent
 * @param namespace the namespace of the collections, unless {@code start} is a URN in another.
 *     Default: {@code default}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GraphTraversal(
    String start,
    @JsonProperty("max_depth") @Nullable Integer maxDepth,
    @JsonProperty("edge_type") @Nullable String edgeType,
    @JsonProperty("min_depth") @Nullable Integer minDepth,
    @Nullable EdgeDirection direction,
    @Nullable Integer limit,
    @Nullable Boolean ids,
    @Nullable String namespace) {
  /**
   * Validates required fields and copies lists.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param maxDepth the maximum depth in edges. Default: 3; null if absent
   * @param edgeType the collection of the edges to follow. Default: all collections of model graph
   *     in the namespace; null if absent
   * @param minDepth the minimum depth in edges. Default: 1; null if absent
   * @param direction how edges are followed. Default: outbound; null if absent
   * @param limit the maximum number of entities. Default: all; more than 100,000 is an error; null
   *     if absent
   * @param ids whether to return ids such as {@code airports/JFK} instead of URNs. Default: false;
   *     null if absent
   * @param namespace the namespace of the collections, unless {@code start} is a URN in another.
   *     Default: {@code default}; null if absent
   */
  public GraphTraversal {
    Objects.requireNonNull(start, "start");
  }
}
