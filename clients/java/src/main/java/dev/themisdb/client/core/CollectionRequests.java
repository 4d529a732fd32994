// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.core;

import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.GraphPathsOptions;
import dev.themisdb.client.GraphTraverseOptions;
import dev.themisdb.client.QueryPointsOptions;
import dev.themisdb.client.SearchOptions;
import dev.themisdb.client.TruncateCollectionOptions;
import dev.themisdb.client.UndoWriteOptions;
import dev.themisdb.client.VectorSearchOptions;
import dev.themisdb.client.generated.Operation;
import java.util.List;

/** Builds the requests of collections and undos. Flows may replace members. */
final class CollectionRequests {

  private CollectionRequests() {}

  static RequestBuilder search(String collection, String query, SearchOptions arguments) {
    var request = new RequestBuilder(Operation.SEARCH, CallOptions.DEFAULT);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("query", query, null);
    request.member("fields", arguments.fields(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("operator", arguments.operator(), null);
    request.member("typos", arguments.typos(), null);
    request.member("prefix", arguments.prefix(), null);
    request.member("synonyms", arguments.synonyms(), null);
    request.member("stop_words", arguments.stopWords(), null);
    request.member("filter", arguments.filter(), null);
    request.member("array_matching", arguments.arrayMatching(), null);
    request.member("facets", arguments.facets(), null);
    request.member("facet_limit", arguments.facetLimit(), null);
    request.member("highlight", arguments.highlight(), null);
    request.member("vector", arguments.vector(), null);
    request.member("vector_field", arguments.vectorField(), null);
    request.member("vector_weight", arguments.vectorWeight(), null);
    request.member("metric", arguments.metric(), null);
    request.member("candidates", arguments.candidates(), null);
    request.member("limit", arguments.limit(), null);
    request.member("offset", arguments.offset(), null);
    request.member("consistency", arguments.consistency(), null);
    request.member("max_lag_ms", RequestBuilder.millis(arguments.maxLag()), null);
    request.member("min_similarity", arguments.minSimilarity(), null);
    request.member("group_by", arguments.groupBy(), null);
    request.member("sort", arguments.sort(), null);
    request.member("projection", arguments.projection(), null);
    request.namespace();
    return request;
  }

  static RequestBuilder createCollection(
      String collection, String model, CollectionSettings settings) {
    var request = new RequestBuilder(Operation.CREATE_COLLECTION, CallOptions.DEFAULT);
    request.member("name", collection, RequestBuilder.NAME);
    request.member("model", model, RequestBuilder.MODEL);
    request.option("description", settings.description(), null);
    request.option("cache_max_age_s", settings.cacheMaxAgeSeconds(), null);
    request.option("change_feed", settings.changeFeed(), null);
    request.option("points_retention_days", settings.pointsRetentionDays(), null);
    request.option("change_images", settings.changeImages(), null);
    request.option("history", settings.history(), null);
    return request;
  }

  static RequestBuilder truncateCollection(
      String collection, TruncateCollectionOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.TRUNCATE_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.query("purge", arguments.purge(), null);
    request.query("undoable", arguments.undoable(), null);
    return request;
  }

  static RequestBuilder renameCollection(String collection, String name, CallOptions options) {
    var request = new RequestBuilder(Operation.RENAME_COLLECTION, options);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("name", name, RequestBuilder.NAME);
    return request;
  }

  static RequestBuilder createIndex(
      String collection, List<String> fields, CreateIndexOptions arguments) {
    var request = new RequestBuilder(Operation.CREATE_INDEX, CallOptions.DEFAULT);
    request.path("collection", collection, RequestBuilder.NAME);
    request.member("fields", fields, null);
    request.member("name", arguments.name(), RequestBuilder.NAME);
    request.member("type", arguments.type(), null);
    request.member("sparse", arguments.sparse(), null);
    request.member("unique", arguments.unique(), null);
    request.member("expire_after_s", RequestBuilder.seconds(arguments.expireAfter()), null);
    request.member("stored", arguments.stored(), null);
    request.member("dimensions", arguments.dimensions(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("scope", arguments.scope(), null);
    request.member("where", arguments.where(), null);
    request.member("expressions", arguments.expressions(), null);
    return request;
  }

  static RequestBuilder undoWrite(String writeId, UndoWriteOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.UNDO_WRITE, options);
    var writeIdForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.member("write_id", writeId, writeIdForm);
    request.member("dry_run", arguments.dryRun(), null);
    request.member("skip_conflicts", arguments.skipConflicts(), null);
    request.member("in_batches", arguments.inBatches(), null);
    request.member("new_name", arguments.newName(), RequestBuilder.NAME);
    return request;
  }

  static RequestBuilder graphTraverse(
      String collection, String start, GraphTraverseOptions arguments) {
    var request = new RequestBuilder(Operation.GRAPH_TRAVERSE, CallOptions.DEFAULT);
    request.member("start", start, null);
    request.member("max_depth", arguments.maxDepth(), null);
    request.member("edge_type", collection, RequestBuilder.NAME);
    request.member("min_depth", arguments.minDepth(), null);
    request.member("direction", arguments.direction(), null);
    request.member("limit", arguments.limit(), null);
    request.member("ids", arguments.ids(), null);
    request.namespace();
    return request;
  }

  static RequestBuilder graphPaths(
      String collection, String start, String target, GraphPathsOptions arguments) {
    var request = new RequestBuilder(Operation.GRAPH_PATHS, CallOptions.DEFAULT);
    request.member("start", start, null);
    request.member("target", target, null);
    request.member("k", arguments.k(), null);
    request.member("weight", arguments.weight(), null);
    request.member("edge_type", collection, RequestBuilder.NAME);
    request.member("direction", arguments.direction(), null);
    request.namespace();
    return request;
  }

  static RequestBuilder vectorSearch(
      String collection, List<Double> embedding, VectorSearchOptions arguments) {
    var request = new RequestBuilder(Operation.VECTOR_SEARCH, CallOptions.DEFAULT);
    request.member("embedding", embedding, null);
    request.member("k", arguments.k(), null);
    request.member("filter", arguments.filter(), null);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("attribute", arguments.attribute(), null);
    request.member("metric", arguments.metric(), null);
    request.member("recall", arguments.recall(), null);
    request.member("text", arguments.text(), null);
    request.member("text_attribute", arguments.textAttribute(), null);
    request.member("analyzer", arguments.analyzer(), null);
    request.member("text_attributes", arguments.textAttributes(), null);
    request.member("array_matching", arguments.arrayMatching(), null);
    request.namespace();
    return request;
  }

  static RequestBuilder queryPoints(String collection, QueryPointsOptions arguments) {
    var request = new RequestBuilder(Operation.QUERY_POINTS, CallOptions.DEFAULT);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("tags", arguments.tags(), null);
    request.member("from", arguments.from(), null);
    request.member("to", arguments.to(), null);
    request.member("fields", arguments.fields(), null);
    request.member("every", arguments.every(), null);
    request.member("aggregates", arguments.aggregates(), null);
    request.member("fill", arguments.fill(), null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.member("unit", arguments.unit(), null);
    request.namespace();
    return request;
  }
}
