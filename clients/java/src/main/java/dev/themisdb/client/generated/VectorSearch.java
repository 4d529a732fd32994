// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A nearest-neighbor search.
 *
 * @param embedding the vector
 * @param k the maximum number of results. Default: 10; null if absent
 * @param filter a metadata filter: values by name or path ({@code address.city}), or comparisons
 *     such as {@code {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne}, {@code $gt}, {@code
 *     $gte}, {@code $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges match only values of
 *     the bound's type. {@code $and} and {@code $or} combine arrays of filters; {@code $not}
 *     negates a filter or comparisons. At most 256 comparisons, nested 16 deep. The manual's page
 *     "Find and update" lists further operators for arrays and strings; null if absent
 * @param collection the collection to search. Default: all collections of model vector; null if
 *     absent
 * @param attribute the attribute that has the vectors. Default: {@code embedding}; null if absent
 * @param metric the similarity metric. Default: cosine; null if absent
 * @param recall the target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of
 *     vectors, the search is always exact; null if absent
 * @param text a full-text query for hybrid search. Vector and BM25 results are merged by reciprocal
 *     rank fusion: the score is the sum of 1 / (60 + rank) over both lists; null if absent
 * @param textAttribute the attribute for the full-text search. Default: {@code text}; null if
 *     absent
 * @param analyzer the full-text analyzer, such as {@code text_de}. Default: {@code text_en}; null
 *     if absent
 * @param namespace the collection's namespace. Default: {@code default}; null if absent
 * @param textAttributes several attributes for the full-text search, instead of {@code
 *     text_attribute}. Their BM25 scores are added; null if absent
 * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VectorSearch(
    List<Double> embedding,
    @Nullable Integer k,
    @Nullable ObjectNode filter,
    @Nullable String collection,
    @Nullable String attribute,
    @Nullable VectorMetric metric,
    @Nullable Double recall,
    @Nullable String text,
    @JsonProperty("text_attribute") @Nullable String textAttribute,
    @Nullable String analyzer,
    @Nullable String namespace,
    @JsonProperty("text_attributes") @Nullable List<String> textAttributes,
    @JsonProperty("array_matching") @Nullable ArrayMatching arrayMatching) {
  /**
   * Validates required fields and copies lists.
   *
   * @param embedding the vector
   * @param k the maximum number of results. Default: 10; null if absent
   * @param filter a metadata filter: values by name or path ({@code address.city}), or comparisons
   *     such as {@code {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne}, {@code $gt}, {@code
   *     $gte}, {@code $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges match only values of
   *     the bound's type. {@code $and} and {@code $or} combine arrays of filters; {@code $not}
   *     negates a filter or comparisons. At most 256 comparisons, nested 16 deep. The manual's page
   *     "Find and update" lists further operators for arrays and strings; null if absent
   * @param collection the collection to search. Default: all collections of model vector; null if
   *     absent
   * @param attribute the attribute that has the vectors. Default: {@code embedding}; null if absent
   * @param metric the similarity metric. Default: cosine; null if absent
   * @param recall the target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands
   *     of vectors, the search is always exact; null if absent
   * @param text a full-text query for hybrid search. Vector and BM25 results are merged by
   *     reciprocal rank fusion: the score is the sum of 1 / (60 + rank) over both lists; null if
   *     absent
   * @param textAttribute the attribute for the full-text search. Default: {@code text}; null if
   *     absent
   * @param analyzer the full-text analyzer, such as {@code text_de}. Default: {@code text_en}; null
   *     if absent
   * @param namespace the collection's namespace. Default: {@code default}; null if absent
   * @param textAttributes several attributes for the full-text search, instead of {@code
   *     text_attribute}. Their BM25 scores are added; null if absent
   * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
   */
  public VectorSearch {
    embedding = List.copyOf(embedding);
    textAttributes = textAttributes == null ? null : List.copyOf(textAttributes);
  }
}
