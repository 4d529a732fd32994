// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The wanted definitions. Other collections and graphs stay as they are.
 *
 * @param collections the collections to create, change, replace or drop; null if absent
 * @param graphs the graphs to create or replace. Their missing collections are created; null if
 *     absent
 * @param dropGraphs the graphs to drop, if they exist; null if absent
 * @param label what the change is for; null if absent
 * @param lenient whether an index, a constraint or a graph that is refused or violated is left out,
 *     and listed in {@code violations}. A violated primary key fails the change all the same.
 *     Default: false; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchemaChangeRequest(
    @Nullable List<CollectionChange> collections,
    @Nullable List<GraphCreate> graphs,
    @JsonProperty("drop_graphs") @Nullable List<String> dropGraphs,
    @Nullable String label,
    @Nullable Boolean lenient) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collections the collections to create, change, replace or drop; null if absent
   * @param graphs the graphs to create or replace. Their missing collections are created; null if
   *     absent
   * @param dropGraphs the graphs to drop, if they exist; null if absent
   * @param label what the change is for; null if absent
   * @param lenient whether an index, a constraint or a graph that is refused or violated is left
   *     out, and listed in {@code violations}. A violated primary key fails the change all the
   *     same. Default: false; null if absent
   */
  public SchemaChangeRequest {
    collections = collections == null ? null : List.copyOf(collections);
    graphs = graphs == null ? null : List.copyOf(graphs);
    dropGraphs = dropGraphs == null ? null : List.copyOf(dropGraphs);
  }
}
