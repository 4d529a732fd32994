package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.FacetCount;
import dev.themisdb.client.SearchHit;
import dev.themisdb.client.SearchOptions;
import dev.themisdb.client.SearchResult;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.SearchMatch;
import dev.themisdb.client.generated.SearchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * One search of a DocumentCollection. Its request has the stored names and values, and its result
 * the caller's.
 *
 * @param <T> the document type
 */
final class SearchFlow<T> {

  private final CollectionFlows<T> collection;
  private final OperandEncoder encoder;
  private final SearchOptions options;
  private final Map<String, ? extends Number> weights;
  // The caller's paths by the stored ones.
  private final Map<String, String> fields;
  private final Map<String, String> facets;

  SearchFlow(CollectionFlows<T> collection, OperandEncoder encoder, SearchOptions options) {
    this.collection = collection;
    this.encoder = encoder;
    this.options = options;
    this.weights = Objects.requireNonNullElse(options.fields(), Map.<String, Number>of());
    this.fields = byStoredPath(weights.keySet());
    this.facets = byStoredPath(Objects.requireNonNullElse(options.facets(), List.of()));
  }

  private Map<String, String> byStoredPath(Collection<String> paths) {
    Map<String, String> given = new LinkedHashMap<>();
    for (String path : paths) {
      String other = given.put(encoder.indexPath(path), path);
      if (other != null && !other.equals(path)) {
        throw new ConfigurationException(
            "'" + other + "' and '" + path + "' are the same field: name it once");
      }
    }
    return given;
  }

  Step<SearchResult<T>> run(String query) {
    RequestBuilder request = CollectionRequests.search(collection.name(), query, options);
    if (!fields.isEmpty()) {
      Map<String, Number> stored = new LinkedHashMap<>();
      fields.forEach((path, given) -> stored.put(path, weights.get(given)));
      request.member("fields", stored, null);
    }
    if (!facets.isEmpty()) {
      request.member("facets", facets.keySet(), null);
    }
    if (options.filter() != null) {
      request.member("filter", encoder.filterWithMatching(options.filter()), null);
    }
    if (options.vectorField() != null) {
      request.member("vector_field", encoder.indexPath(options.vectorField()), null);
    }
    if (options.groupBy() != null) {
      request.member("group_by", encoder.indexPath(options.groupBy()), null);
    }
    if (options.sort() != null) {
      request.member("sort", encoder.paths(options.sort()), null);
    }
    if (options.projection() != null) {
      var projections = new Projections(encoder, collection.core.options.json(), collection.type);
      request.member("projection", projections.mapping(options.projection()), null);
    }
    return request.send(collection.core, SearchResponse.class, this::decode);
  }

  /** The result for a collection that does not exist. */
  SearchResult<T> empty() {
    return new SearchResult<>(
        List.of(), 0, facetsIn(Json.object()), "", Map.of(), List.of(), omittedIn(Json.object()));
  }

  private SearchResult<T> decode(SearchResponse response) {
    DocumentFlows.logWarnings(response.warnings());
    Map<String, JsonNode> bindVars = new LinkedHashMap<>();
    Json.members(response.bindVars()).forEach(one -> bindVars.put(one.getKey(), one.getValue()));
    return new SearchResult<>(
        response.hits().stream().map(this::hit).toList(),
        response.total(),
        facetsIn(Objects.requireNonNullElse(response.facets(), Json.object())),
        response.aql(),
        Collections.unmodifiableMap(bindVars),
        response.warnings(),
        omittedIn(Objects.requireNonNullElse(response.facetsOmitted(), Json.object())));
  }

  private SearchHit<T> hit(SearchMatch match) {
    Map<String, List<String>> highlights = new LinkedHashMap<>();
    for (var field : Json.members(Objects.requireNonNullElse(match.highlights(), Json.object()))) {
      String path = fields.getOrDefault(field.getKey(), field.getKey());
      highlights.put(path, each(field.getValue(), JsonNode::asText));
    }
    T document = collection.core.options.json().decoder.row(match.document(), collection.type);
    return new SearchHit<>(document, match.score(), Collections.unmodifiableMap(highlights));
  }

  private Map<String, List<FacetCount>> facetsIn(JsonNode counts) {
    Map<String, List<FacetCount>> decoded = new LinkedHashMap<>();
    facets.forEach(
        (path, given) -> decoded.put(given, each(counts.path(path), one -> count(given, one))));
    return Collections.unmodifiableMap(decoded);
  }

  private Map<String, Long> omittedIn(JsonNode counts) {
    Map<String, Long> omitted = new LinkedHashMap<>();
    facets.forEach((path, given) -> omitted.put(given, counts.path(path).asLong()));
    return Collections.unmodifiableMap(omitted);
  }

  private FacetCount count(String path, JsonNode entry) {
    Object value =
        collection.core.options.json().decoder.element(entry.path("value"), encoder.field(path));
    return new FacetCount(value, entry.path("count").asLong());
  }

  private static <R> List<R> each(JsonNode array, Function<JsonNode, R> convert) {
    List<R> converted = new ArrayList<>();
    array.forEach(element -> converted.add(convert.apply(element)));
    return List.copyOf(converted);
  }
}
