// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where to begin, how far to go, and along which edges.
 *
 * @param start the entity to begin at: its URN, or its collection and key as in {@code
 *     airports/JFK}
 * @param maxDepth how many edges away an entity may be. Without it, 3; null if absent
 * @param edgeType the collection of the edges to follow. Without it, all collections of model graph
 *     in the namespace; null if absent
 * @param minDepth how many edges away it must be. Without it, 1; null if absent
 * @param direction how edges are followed. Without it, outbound; null if absent
 * @param limit how many entities are answered at most. Without it, all; more than 100,000 are an
 *     error; null if absent
 * @param ids whether entities are answered by collection and key, as in {@code airports/JFK},
 *     instead of by URN. Without it, false; null if absent
 * @param namespace where collections are looked for, unless {@code start} is a URN and names
 *     another. Without it, {@code default}; null if absent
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
   * Checks what must be there, and copies the lists.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param maxDepth how many edges away an entity may be. Without it, 3; null if absent
   * @param edgeType the collection of the edges to follow. Without it, all collections of model
   *     graph in the namespace; null if absent
   * @param minDepth how many edges away it must be. Without it, 1; null if absent
   * @param direction how edges are followed. Without it, outbound; null if absent
   * @param limit how many entities are answered at most. Without it, all; more than 100,000 are an
   *     error; null if absent
   * @param ids whether entities are answered by collection and key, as in {@code airports/JFK},
   *     instead of by URN. Without it, false; null if absent
   * @param namespace where collections are looked for, unless {@code start} is a URN and names
   *     another. Without it, {@code default}; null if absent
   */
  public GraphTraversal {
    Objects.requireNonNull(start, "start");
  }

  /**
   * Makes one without the members that came later.
   *
   * @param start the entity to begin at: its URN, or its collection and key as in {@code
   *     airports/JFK}
   * @param maxDepth how many edges away an entity may be. Without it, 3; null if absent
   * @param edgeType the collection of the edges to follow. Without it, all collections of model
   *     graph in the namespace; null if absent
   * @param minDepth how many edges away it must be. Without it, 1; null if absent
   * @param direction how edges are followed. Without it, outbound; null if absent
   * @param limit how many entities are answered at most. Without it, all; more than 100,000 are an
   *     error; null if absent
   * @param namespace where collections are looked for, unless {@code start} is a URN and names
   *     another. Without it, {@code default}; null if absent
   */
  public GraphTraversal(
      String start,
      @Nullable Integer maxDepth,
      @Nullable String edgeType,
      @Nullable Integer minDepth,
      @Nullable EdgeDirection direction,
      @Nullable Integer limit,
      @Nullable String namespace) {
    this(start, maxDepth, edgeType, minDepth, direction, limit, null, namespace);
  }
}
