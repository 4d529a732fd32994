// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Nodes, shards and the token table.
 *
 * @param epoch its epoch
 * @param nodes the nodes, in the order of their ids
 * @param shards the shards, in the order of their ids
 * @param clusterId the cluster's id; null if absent
 * @param tokens the token table, sorted by token as unsigned numbers, which is also their string
 *     order. Tokens are unique
 * @param tokenTable replaces {@code tokens} if the request asks for it; null if absent
 * @param fullyReplicated true while every data node has a replica of every shard and serves strong
 *     reads itself, so that clients should spread those like replica reads. Otherwise missing; null
 *     if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Topology(
    @JsonProperty(value = "epoch", required = true) long epoch,
    @JsonProperty(value = "nodes", required = true) List<Node> nodes,
    @JsonProperty(value = "shards", required = true) List<Shard> shards,
    @JsonProperty("cluster_id") @Nullable String clusterId,
    @JsonProperty(value = "tokens", required = true) List<List<String>> tokens,
    @JsonProperty("token_table") @Nullable PackedTokenTable tokenTable,
    @JsonProperty("fully_replicated") @Nullable Boolean fullyReplicated) {
  /**
   * Validates required fields and copies lists.
   *
   * @param epoch its epoch
   * @param nodes the nodes, in the order of their ids
   * @param shards the shards, in the order of their ids
   * @param clusterId the cluster's id; null if absent
   * @param tokens the token table, sorted by token as unsigned numbers, which is also their string
   *     order. Tokens are unique
   * @param tokenTable replaces {@code tokens} if the request asks for it; null if absent
   * @param fullyReplicated true while every data node has a replica of every shard and serves
   *     strong reads itself, so that clients should spread those like replica reads. Otherwise
   *     missing; null if absent
   */
  public Topology {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
    tokens = tokens.stream().map(List::copyOf).toList();
  }
}
