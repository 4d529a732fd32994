// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A graph to create.
 *
 * @param name its name
 * @param edgeDefinitions its collections of edges
 * @param orphanCollections collections of entities that need not have edges; null if absent
 * @param integrity whether both ends of each edge must exist in the collections of its definition.
 *     Deleting a vertex then deletes its edges. Indexes on {@code _from} and {@code _to} are
 *     created, and existing edges are validated in the background. Default: false; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GraphCreate(
    String name,
    @JsonProperty("edge_definitions") List<EdgeDefinition> edgeDefinitions,
    @JsonProperty("orphan_collections") @Nullable List<String> orphanCollections,
    @Nullable Boolean integrity) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param orphanCollections collections of entities that need not have edges; null if absent
   * @param integrity whether both ends of each edge must exist in the collections of its
   *     definition. Deleting a vertex then deletes its edges. Indexes on {@code _from} and {@code
   *     _to} are created, and existing edges are validated in the background. Default: false; null
   *     if absent
   */
  public GraphCreate {
    Objects.requireNonNull(name, "name");
    edgeDefinitions = List.copyOf(edgeDefinitions);
    orphanCollections = orphanCollections == null ? null : List.copyOf(orphanCollections);
  }
}
