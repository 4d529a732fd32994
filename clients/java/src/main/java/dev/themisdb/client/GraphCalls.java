// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.EdgeDefinition;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Graph;
import dev.themisdb.client.generated.GraphList;
import dev.themisdb.client.generated.Operation;
import java.util.List;

/** The client's methods for named graphs. */
abstract class GraphCalls extends IndexCalls {

  GraphCalls() {}

  /**
   * Lists the graphs of a namespace.
   *
   * @return the graphs, in the order of their names
   */
  public List<Graph> listGraphs() {
    return listGraphs(CallOptions.DEFAULT);
  }

  /**
   * Lists the graphs of a namespace.
   *
   * <p>Paginated, ordered by name.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or an error common to all calls.
   *
   * @param options the call options
   * @return the graphs, in the order of their names
   */
  public List<Graph> listGraphs(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_GRAPHS, options);
    return run(() -> request.pages(core(), GraphList.class, GraphList::items, GraphList::cursor));
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @return a graph
   */
  public Graph createGraph(String name, List<EdgeDefinition> edgeDefinitions) {
    return createGraph(name, edgeDefinitions, CallOptions.DEFAULT);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param options the call options
   * @return a graph
   */
  public Graph createGraph(String name, List<EdgeDefinition> edgeDefinitions, CallOptions options) {
    return createGraph(name, edgeDefinitions, CreateGraphOptions.DEFAULT, options);
  }

  /**
   * Creates a graph.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param arguments the optional arguments
   * @return a graph
   */
  public Graph createGraph(
      String name, List<EdgeDefinition> edgeDefinitions, CreateGraphOptions arguments) {
    return createGraph(name, edgeDefinitions, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a graph.
   *
   * <p>Groups collections under one name for queries: {@code GRAPH "network"}. Missing edge
   * collections are created with model graph, and others with model document.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#INDEX_LIMIT}, {@link ErrorCode#GRAPH_EXISTS}, {@link
   * ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error
   * common to all calls.
   *
   * @param name its name
   * @param edgeDefinitions its collections of edges
   * @param arguments the optional arguments
   * @param options the call options
   * @return a graph
   */
  public Graph createGraph(
      String name,
      List<EdgeDefinition> edgeDefinitions,
      CreateGraphOptions arguments,
      CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_GRAPH, options);
    request.member("name", name, RequestBuilder.NAME);
    request.member("edge_definitions", edgeDefinitions, null);
    request.member("orphan_collections", arguments.orphanCollections(), null);
    request.member("integrity", arguments.integrity(), null);
    return run(() -> request.send(core(), Graph.class));
  }

  /**
   * Describes a graph.
   *
   * @param graph the name of the graph
   * @return a graph
   */
  public Graph getGraph(String graph) {
    return getGraph(graph, CallOptions.DEFAULT);
  }

  /**
   * Describes a graph.
   *
   * <p>Returns its collections and, if it has integrity, whether its existing edges are valid.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#GRAPH_NOT_FOUND}, or an
   * error common to all calls.
   *
   * @param graph the name of the graph
   * @param options the call options
   * @return a graph
   */
  public Graph getGraph(String graph, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_GRAPH, options);
    request.path("graph", graph, RequestBuilder.NAME);
    return run(() -> request.send(core(), Graph.class));
  }

  /**
   * Drops a graph.
   *
   * @param graph the name of the graph
   * @return the name
   */
  public String dropGraph(String graph) {
    return dropGraph(graph, CallOptions.DEFAULT);
  }

  /**
   * Drops a graph.
   *
   * <p>Its collections and their data are kept.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#GRAPH_NOT_FOUND}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param graph the name of the graph
   * @param options the call options
   * @return the name
   */
  public String dropGraph(String graph, CallOptions options) {
    var request = new RequestBuilder(Operation.DROP_GRAPH, options);
    request.path("graph", graph, RequestBuilder.NAME);
    return run(() -> request.send(core(), Dropped.class, Dropped::dropped));
  }
}
