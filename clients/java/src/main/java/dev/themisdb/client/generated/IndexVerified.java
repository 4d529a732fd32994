// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The result of verifying an index against the documents.
 *
 * @param sound whether the index is correct on all responding nodes
 * @param nodes the result on each node
 * @param missing nodes that did not respond
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record IndexVerified(
    @JsonProperty(value = "sound", required = true) boolean sound,
    @JsonProperty(value = "nodes", required = true) List<IndexOnNode> nodes,
    @JsonProperty(value = "missing", required = true) List<String> missing) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param sound whether the index is correct on all responding nodes
   * @param nodes the result on each node
   * @param missing nodes that did not respond
   */
  public IndexVerified {
    nodes = List.copyOf(nodes);
    missing = List.copyOf(missing);
  }
}
