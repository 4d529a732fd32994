// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A path from one entity to another.
 *
 * @param nodes the URNs of the entities, from the start to the target
 * @param edges the URNs of the edges between them
 * @param weight the total weight of its edges; without a {@code weight}, their number
 * @param nodeIds the entities by collection and key, as in {@code airports/JFK}; null if absent
 * @param edgeIds the edges by collection and key, likewise; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GraphPath(
    @JsonProperty(value = "nodes", required = true) List<String> nodes,
    @JsonProperty(value = "edges", required = true) List<String> edges,
    @JsonProperty(value = "weight", required = true) double weight,
    @JsonProperty("node_ids") @Nullable List<String> nodeIds,
    @JsonProperty("edge_ids") @Nullable List<String> edgeIds) {
  /**
   * Validates required fields and copies lists.
   *
   * @param nodes the URNs of the entities, from the start to the target
   * @param edges the URNs of the edges between them
   * @param weight the total weight of its edges; without a {@code weight}, their number
   * @param nodeIds the entities by collection and key, as in {@code airports/JFK}; null if absent
   * @param edgeIds the edges by collection and key, likewise; null if absent
   */
  public GraphPath {
    nodes = List.copyOf(nodes);
    edges = List.copyOf(edges);
    nodeIds = nodeIds == null ? null : List.copyOf(nodeIds);
    edgeIds = edgeIds == null ? null : List.copyOf(edgeIds);
  }
}
