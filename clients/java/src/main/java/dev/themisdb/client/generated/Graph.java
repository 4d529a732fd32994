// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A graph.
 *
 * @param name its name
 * @param namespace the namespace it is in
 * @param edgeDefinitions its collections of edges
 * @param orphanCollections collections of entities that need not have edges
 * @param createdAt when it was created
 * @param integrity true if the ends of its edges must exist; otherwise missing; null if absent
 * @param state from getGraph, with integrity. {@code checking}: the edges from before the graph are
 *     being validated. {@code valid}: all edges have their ends. {@code violated}: some do not.
 *     {@code withheld}: the caller's roles hide data of the graph; null if absent
 * @param violations with {@code state}, how many edges are known to lack an end; null if absent
 * @param violating the first 100 of them; null if absent
 * @param violatingDocuments what is wrong with those now; fewer if they are large or have been
 *     corrected. Missing if {@code violating} is empty; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Graph(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "namespace", required = true) String namespace,
    @JsonProperty(value = "edge_definitions", required = true) List<GraphEdges> edgeDefinitions,
    @JsonProperty(value = "orphan_collections", required = true) List<String> orphanCollections,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @Nullable Boolean integrity,
    @Nullable String state,
    @Nullable Long violations,
    @Nullable List<String> violating,
    @JsonProperty("violating_documents") @Nullable List<ViolatingDocument> violatingDocuments) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param namespace the namespace it is in
   * @param edgeDefinitions its collections of edges
   * @param orphanCollections collections of entities that need not have edges
   * @param createdAt when it was created
   * @param integrity true if the ends of its edges must exist; otherwise missing; null if absent
   * @param state from getGraph, with integrity. {@code checking}: the edges from before the graph
   *     are being validated. {@code valid}: all edges have their ends. {@code violated}: some do
   *     not. {@code withheld}: the caller's roles hide data of the graph; null if absent
   * @param violations with {@code state}, how many edges are known to lack an end; null if absent
   * @param violating the first 100 of them; null if absent
   * @param violatingDocuments what is wrong with those now; fewer if they are large or have been
   *     corrected. Missing if {@code violating} is empty; null if absent
   */
  public Graph {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(namespace, "namespace");
    edgeDefinitions = List.copyOf(edgeDefinitions);
    orphanCollections = List.copyOf(orphanCollections);
    Objects.requireNonNull(createdAt, "created_at");
    violating = violating == null ? null : List.copyOf(violating);
    violatingDocuments = violatingDocuments == null ? null : List.copyOf(violatingDocuments);
  }
}
