// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A search by text, by a vector, or by both.
 *
 * @param collection the collection
 * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are required,
 *     and {@code -words} that are excluded. A blank query matches every document that passes the
 *     filter
 * @param namespace the namespace. Default: {@code default}; null if absent
 * @param fields the weight of each path to search, such as {@code {"title": 3, "reviews[*].text":
 *     1}}; at most 16. Default: the attributes of the collection's full-text index, or else the
 *     string columns of its schema; null if absent
 * @param analyzer the analyzer, such as {@code text_de}. Default: that of the collection's
 *     full-text index, or else {@code text_en}; null if absent
 * @param operator whether a match needs any word or all. Default: or; null if absent
 * @param typos whether a word of 4 letters may have one typo, and a word of 8 letters two. Default:
 *     true; null if absent
 * @param prefix whether the last word may be incomplete, unless a space follows it. Default: true;
 *     null if absent
 * @param synonyms groups of equivalent words or phrases; null if absent
 * @param stopWords words of the query to ignore; null if absent
 * @param filter the conditions, as for {@code find}. Default: all documents; null if absent
 * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
 * @param facets the paths whose values to count among all matches. A path continues into arrays,
 *     and a match counts once for each distinct value; null if absent
 * @param facetLimit the number of most frequent values of each facet. Default: 10; null if absent
 * @param highlight whether each hit has the fragments of its fields that match. Default: false;
 *     null if absent
 * @param vector a vector to rank by similarity as well. With a blank query, it alone ranks; null if
 *     absent
 * @param vectorField the path that has the vectors. Default: {@code embedding}; null if absent
 * @param vectorWeight the weight of the similarity in the combined score, where the text's is 1.
 *     Default: 2; null if absent
 * @param metric the similarity metric. Default: cosine; null if absent
 * @param candidates with {@code vector}, how many of the best documents are matches. All pages of a
 *     search need the same value. Default: 50, or {@code limit} if that is more; null if absent
 * @param limit the size of the page. Default: 10; null if absent
 * @param offset the number of hits before the page. Default: 0; null if absent
 * @param consistency the read consistency level. Default: strong; null if absent
 * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
 *     Default: 5000; null if absent
 * @param minSimilarity with {@code vector}, the least similarity by which a document is found: the
 *     cosine, the dot product, or for {@code l2} 1 / (1 + distance). A match of the text needs
 *     none. Default: any; null if absent
 * @param groupBy a dotted path. Of the matches with one value there, only the first is a hit, and
 *     {@code total}, {@code candidates} and the facets count these groups. A match without a value
 *     is a group by itself; null if absent
 * @param sort the paths to sort the matches by; a leading {@code -} means descending. The score
 *     breaks ties. Default: by score; null if absent
 * @param projection the parts of each document to return, as for {@code find}: by path, 1 to
 *     include it or 0 to exclude it, such as {@code {"embedding": 0}}. Default: whole documents;
 *     null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SearchRequest(
    String collection,
    String query,
    @Nullable String namespace,
    @Nullable ObjectNode fields,
    @Nullable String analyzer,
    @Nullable SearchOperator operator,
    @Nullable Boolean typos,
    @Nullable Boolean prefix,
    @Nullable List<List<String>> synonyms,
    @JsonProperty("stop_words") @Nullable List<String> stopWords,
    @Nullable ObjectNode filter,
    @JsonProperty("array_matching") @Nullable ArrayMatching arrayMatching,
    @Nullable List<String> facets,
    @JsonProperty("facet_limit") @Nullable Integer facetLimit,
    @Nullable Boolean highlight,
    @Nullable List<Double> vector,
    @JsonProperty("vector_field") @Nullable String vectorField,
    @JsonProperty("vector_weight") @Nullable Double vectorWeight,
    @Nullable VectorMetric metric,
    @Nullable Integer candidates,
    @Nullable Integer limit,
    @Nullable Integer offset,
    @Nullable ReadLevel consistency,
    @JsonProperty("max_lag_ms") @Nullable Long maxLagMs,
    @JsonProperty("min_similarity") @Nullable Double minSimilarity,
    @JsonProperty("group_by") @Nullable String groupBy,
    @Nullable List<String> sort,
    @Nullable ObjectNode projection) {
  /**
   * Validates required fields and copies lists.
   *
   * @param collection the collection
   * @param query what the user typed: up to 1,024 words, {@code "quoted phrases"} that are
   *     required, and {@code -words} that are excluded. A blank query matches every document that
   *     passes the filter
   * @param namespace the namespace. Default: {@code default}; null if absent
   * @param fields the weight of each path to search, such as {@code {"title": 3, "reviews[*].text":
   *     1}}; at most 16. Default: the attributes of the collection's full-text index, or else the
   *     string columns of its schema; null if absent
   * @param analyzer the analyzer, such as {@code text_de}. Default: that of the collection's
   *     full-text index, or else {@code text_en}; null if absent
   * @param operator whether a match needs any word or all. Default: or; null if absent
   * @param typos whether a word of 4 letters may have one typo, and a word of 8 letters two.
   *     Default: true; null if absent
   * @param prefix whether the last word may be incomplete, unless a space follows it. Default:
   *     true; null if absent
   * @param synonyms groups of equivalent words or phrases; null if absent
   * @param stopWords words of the query to ignore; null if absent
   * @param filter the conditions, as for {@code find}. Default: all documents; null if absent
   * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
   * @param facets the paths whose values to count among all matches. A path continues into arrays,
   *     and a match counts once for each distinct value; null if absent
   * @param facetLimit the number of most frequent values of each facet. Default: 10; null if absent
   * @param highlight whether each hit has the fragments of its fields that match. Default: false;
   *     null if absent
   * @param vector a vector to rank by similarity as well. With a blank query, it alone ranks; null
   *     if absent
   * @param vectorField the path that has the vectors. Default: {@code embedding}; null if absent
   * @param vectorWeight the weight of the similarity in the combined score, where the text's is 1.
   *     Default: 2; null if absent
   * @param metric the similarity metric. Default: cosine; null if absent
   * @param candidates with {@code vector}, how many of the best documents are matches. All pages of
   *     a search need the same value. Default: 50, or {@code limit} if that is more; null if absent
   * @param limit the size of the page. Default: 10; null if absent
   * @param offset the number of hits before the page. Default: 0; null if absent
   * @param consistency the read consistency level. Default: strong; null if absent
   * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
   *     Default: 5000; null if absent
   * @param minSimilarity with {@code vector}, the least similarity by which a document is found:
   *     the cosine, the dot product, or for {@code l2} 1 / (1 + distance). A match of the text
   *     needs none. Default: any; null if absent
   * @param groupBy a dotted path. Of the matches with one value there, only the first is a hit, and
   *     {@code total}, {@code candidates} and the facets count these groups. A match without a
   *     value is a group by itself; null if absent
   * @param sort the paths to sort the matches by; a leading {@code -} means descending. The score
   *     breaks ties. Default: by score; null if absent
   * @param projection the parts of each document to return, as for {@code find}: by path, 1 to
   *     include it or 0 to exclude it, such as {@code {"embedding": 0}}. Default: whole documents;
   *     null if absent
   */
  public SearchRequest {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(query, "query");
    synonyms = synonyms == null ? null : synonyms.stream().map(List::copyOf).toList();
    stopWords = stopWords == null ? null : List.copyOf(stopWords);
    facets = facets == null ? null : List.copyOf(facets);
    vector = vector == null ? null : List.copyOf(vector);
    sort = sort == null ? null : List.copyOf(sort);
  }
}
