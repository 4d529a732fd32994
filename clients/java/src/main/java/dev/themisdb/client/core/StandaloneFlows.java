package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.ConditionalRead;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.DocumentChange;
import dev.themisdb.client.DocumentMatch;
import dev.themisdb.client.Entity;
import dev.themisdb.client.Filters;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.GraphPathsOptions;
import dev.themisdb.client.GraphTraverseOptions;
import dev.themisdb.client.QueryPointsOptions;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.SearchOptions;
import dev.themisdb.client.SearchResult;
import dev.themisdb.client.TruncateCollectionOptions;
import dev.themisdb.client.VectorSearchOptions;
import dev.themisdb.client.VersionMatch;
import dev.themisdb.client.errors.CollectionNotFoundException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.NamespaceNotFoundException;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.GraphNodes;
import dev.themisdb.client.generated.GraphPath;
import dev.themisdb.client.generated.GraphPathList;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.SeriesFound;
import dev.themisdb.client.generated.VectorMatch;
import dev.themisdb.client.generated.VectorMatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The flows of a DocumentCollection that exist only outside transactions.
 *
 * @param <T> the document type
 */
public final class StandaloneFlows<T> {

  private static final Pattern EXPRESSION =
      Pattern.compile(
          "^\\(| [*+%?<>] |[=!<>]=|&&|\\|\\||\\w\\*\\w|\\b((date|is|to)_\\w+|abs|ceil|"
              + "char_length|concat|concat_separator|contains|count|first|floor|has|in_range|"
              + "last|left|length|lower|max|md5|min|not_null|nth|reverse|right|round|sha\\d+|"
              + "split|starts_with|substitute|substring|sum|[lr]?trim|typename|upper)\\(",
          Pattern.CASE_INSENSITIVE);

  private final CollectionFlows<T> collection;
  private final Core core;
  private final String name;
  private final OperandEncoder encoder;

  StandaloneFlows(CollectionFlows<T> collection) {
    this.collection = collection;
    this.core = collection.core;
    this.name = collection.name();
    this.encoder = new OperandEncoder(core.options.json(), collection.type);
  }

  /** Reads a document with its version. */
  public Step<Optional<Entity>> getEntity(Object key, ReadOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return collection.ref.runOnEntity(
        core, CollectionFlows.text(key), entity -> EntityFlows.getEntity(core, entity, options));
  }

  /** Reads a document with its version, unless that is among those given. */
  public Step<ConditionalRead> getEntityIfNoneMatch(
      Object key, VersionMatch versions, ReadOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return collection.ref.runOnEntity(
        core,
        CollectionFlows.text(key),
        entity -> EntityFlows.getEntityIfNoneMatch(core, entity, versions, options));
  }

  /** Prepares a cursor over the matches. */
  public Rows<T> iterate(Map<String, ?> filter, FindOptions options) {
    return collection.documents().iterate(filter, options);
  }

  /** Removes all documents. */
  public Step<Collection> truncate(TruncateCollectionOptions arguments, CallOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return CollectionRequests.truncateCollection(name, arguments, options)
        .send(core, Collection.class);
  }

  /** Renames the collection, and yields the flows for its new name. */
  public Step<CollectionFlows<T>> rename(String newName, CallOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return CollectionRequests.renameCollection(name, newName, options)
        .send(
            core,
            Collection.class,
            renamed ->
                new CollectionFlows<>(core, newName, collection.type, Model.of(renamed.model())));
  }

  /** Returns the filter of a feed with stored names and values. */
  public Map<String, ?> feedFilter(ChangeFeedOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return encoder.filterWithMatching(options.filter());
  }

  /** Converts the documents of a change. */
  public DocumentChange<T> decode(Change change) {
    ObjectNode after = change.document();
    try {
      return new DocumentChange<>(
          change.type(),
          change.key(),
          after == null
              ? null
              : collection.decode(after, change.urn(), change.key(), change.version()),
          decodeBefore(change),
          change);
    } catch (EncodingException e) {
      throw e.inFeed(change.position());
    }
  }

  private @Nullable T decodeBefore(Change change) {
    ObjectNode before = change.before();
    try {
      return before == null ? null : collection.decode(before, change.urn(), change.key(), 0);
    } catch (EncodingException e) {
      if (change.endsTransaction() != null) {
        throw e;
      }
      // Nobody has asked for it, and a migration must not stop a typed feed.
      return null;
    }
  }

  /** Creates an index, and its collection if that is missing. It serves both sort directions. */
  public Step<Index> createIndex(List<String> fields, CreateIndexOptions options) {
    List<String> stored =
        fields.stream()
            .map(
                field ->
                    isExpression(field, options)
                        ? field
                        : encoder.indexPath(field.replaceFirst("^-", "")))
            .toList();
    RequestBuilder request = CollectionRequests.createIndex(name, stored, options);
    if (options.stored() != null) {
      request.member("stored", encoder.paths(options.stored()), null);
    }
    boolean waits = Objects.requireNonNullElse(options.waitUntilReady(), true);
    Supplier<Step<Index>> create = () -> Provisioning.untilReady(core, request, name, waits);
    return unlessMissing(create, () -> createCollection(stored).then(created -> create.get()));
  }

  private static boolean isExpression(String field, CreateIndexOptions options) {
    return !field.matches("(?U)-?(\\w|\\.|\\[\\*])+")
        && Objects.requireNonNullElse(options.expressions(), EXPRESSION.matcher(field).find());
  }

  private Step<Collection> createCollection(List<String> indexed) {
    boolean hasEdges = indexed.contains("_from") || indexed.contains("_to");
    RequestBuilder request =
        CollectionRequests.createCollection(
            name, collection.target(hasEdges).modelIfMissing(), CollectionSettings.DEFAULT);
    return Provisioning.orExisting(core, request, name, true);
  }

  /** Searches for a text; a missing collection has no matches. */
  public Step<SearchResult<T>> search(String query, SearchOptions options) {
    SearchFlow<T> flow = new SearchFlow<>(collection, encoder, options);
    return unlessMissing(() -> flow.run(query), () -> Step.done(flow.empty()));
  }

  /** Searches with stored names and values. */
  public Step<List<DocumentMatch<T>>> vectorSearch(
      float[] embedding, Map<String, ?> filter, VectorSearchOptions options) {
    checkCollection(options.collection());
    if (options.filter() != null) {
      throw new ConfigurationException(
          "pass the filter as an argument of vectorSearch, not in its options");
    }
    RequestBuilder request =
        CollectionRequests.vectorSearch(name, RequestBuilder.numbers(embedding), options);
    if (!filter.isEmpty()) {
      Json json = core.options.json();
      request.member("filter", json.document(json.expression(encoder.filter(filter))), null);
      request.member("array_matching", filter.get(FilterEncoding.MATCHING), null);
    }
    if (options.attribute() != null) {
      request.member("attribute", encoder.path(options.attribute()), null);
    }
    if (options.textAttribute() != null) {
      request.member("text_attribute", encoder.path(options.textAttribute()), null);
    }
    if (options.textAttributes() != null) {
      request.member("text_attributes", encoder.paths(options.textAttributes()), null);
    }
    Map<String, ?> condition =
        options.arrayMatching() == null || filter.containsKey(FilterEncoding.MATCHING)
            ? filter
            : Filters.matching(options.arrayMatching(), filter);
    return list(request, VectorMatches.class, VectorMatches::results)
        .then(hits -> hits.isEmpty() ? Step.done(List.of()) : withDocuments(hits, condition));
  }

  /** A search omits the vectors, so this reads its hits, and drops those that no longer match. */
  private Step<List<DocumentMatch<T>>> withDocuments(
      List<VectorMatch> hits, Map<String, ?> filter) {
    List<String> keys =
        hits.stream().map(hit -> Objects.requireNonNullElse(hit.key(), hit.uuid())).toList();
    return collection
        .documents()
        .byKey(keys, filter)
        .map(
            found -> {
              List<DocumentMatch<T>> matches = new ArrayList<>();
              for (int at = 0; at < hits.size(); at++) {
                T document = found.get(keys.get(at));
                if (document != null) {
                  matches.add(new DocumentMatch<>(keys.get(at), hits.get(at).score(), document));
                }
              }
              return matches;
            });
  }

  /** Yields the vertices reached, as IDs. */
  public Step<List<String>> graphTraverse(String start, GraphTraverseOptions options) {
    checkCollection(options.edgeType());
    RequestBuilder request = CollectionRequests.graphTraverse(name, start, options);
    if (!Objects.requireNonNullElse(options.ids(), true)) {
      throw new ConfigurationException("ids(false) is not supported: for URNs, use db.client()");
    }
    request.member("ids", true, null);
    return list(request, GraphNodes.class, GraphNodes::nodes);
  }

  /** Finds shortest paths. */
  public Step<List<GraphPath>> graphPaths(String start, String end, GraphPathsOptions options) {
    checkCollection(options.edgeType());
    RequestBuilder request = CollectionRequests.graphPaths(name, start, end, options);
    if (options.weight() != null) {
      request.member("weight", encoder.path(options.weight()), null);
    }
    return list(
        request,
        GraphPathList.class,
        found -> found.paths().stream().map(StandaloneFlows::withIds).toList());
  }

  private static GraphPath withIds(GraphPath path) {
    List<String> nodes = Objects.requireNonNull(path.nodeIds(), "node_ids");
    List<String> edges = Objects.requireNonNull(path.edgeIds(), "edge_ids");
    return new GraphPath(nodes, edges, path.weight(), nodes, edges);
  }

  /** Appends points to one series. */
  public Step<Long> appendPoints(
      Map<String, String> tags, List<? extends Map<String, ?>> points, CallOptions options) {
    collection.ref.checkNamespace(options.namespace());
    return PointsFlows.append(core, name, tags, points, options);
  }

  /** Reads series; a missing collection has none. */
  public Step<List<SeriesFound>> queryPoints(QueryPointsOptions options) {
    return list(
        CollectionRequests.queryPoints(name, options), PointsFound.class, PointsFlows::decode);
  }

  private void checkCollection(@Nullable String given) {
    if (given != null && !given.equals(name)) {
      throw new ConfigurationException(
          "this collection is '" + name + "', but the options name '" + given + "'");
    }
  }

  private <A, R> Step<List<R>> list(
      RequestBuilder request, Class<A> response, Function<A, List<R>> items) {
    return unlessMissing(() -> request.send(core, response, items), () -> Step.done(List.of()));
  }

  private static <R> Step<R> unlessMissing(Supplier<Step<R>> flow, Supplier<Step<R>> otherwise) {
    return Step.recovering(
        flow,
        error -> {
          if (!(error instanceof CollectionNotFoundException
              || error instanceof NamespaceNotFoundException)) {
            throw error;
          }
          return otherwise.get();
        });
  }
}
