// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying an index against the documents.
 *
 * @param sound whether the index is correct on all responding nodes
 * @param nodes the result on each node
 * @param missing nodes that did not respond
 * @param claims for a unique index that is built, its claims in all shards; null if absent
 * @param copies for a global index that is built, its copies in all shards; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IndexVerified(
    @JsonProperty(value = "sound", required = true) boolean sound,
    @JsonProperty(value = "nodes", required = true) List<IndexOnNode> nodes,
    @JsonProperty(value = "missing", required = true) List<String> missing,
    @Nullable IndexClaims claims,
    @Nullable IndexCopies copies) {
  /**
   * Validates required fields and copies lists.
   *
   * @param sound whether the index is correct on all responding nodes
   * @param nodes the result on each node
   * @param missing nodes that did not respond
   * @param claims for a unique index that is built, its claims in all shards; null if absent
   * @param copies for a global index that is built, its copies in all shards; null if absent
   */
  public IndexVerified {
    nodes = List.copyOf(nodes);
    missing = List.copyOf(missing);
  }
}
