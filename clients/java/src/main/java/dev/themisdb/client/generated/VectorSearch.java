// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The vector to compare with, how many are wanted, and where to look.
 *
 * @param embedding the vector
 * @param k how many are answered at most. Without it, 10; null if absent
 * @param filter what the documents must have: values by names or paths ({@code address.city}), or
 *     objects of comparisons: {@code {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne},
 *     {@code $gt}, {@code $gte}, {@code $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges
 *     match only values of the bound's type. {@code $and} and {@code $or} join arrays of filters,
 *     {@code $not} negates a filter or comparisons. At most 256 comparisons, nested 16 deep; null
 *     if absent
 * @param collection where to look. Without it, in all collections of model vector; null if absent
 * @param attribute the attribute that has the vectors. Without it, {@code embedding}; null if
 *     absent
 * @param metric how two vectors are compared. Without it, cosine; null if absent
 * @param recall which part of the nearest has to be found on average: with 1 all of them. Without
 *     it, 0.95. Up to some ten thousand vectors all are found in any case; null if absent
 * @param text words to look for as well. The nearest and the best by BM25 are then merged by their
 *     ranks: the score is the sum of 1 / (60 + rank) over both lists; null if absent
 * @param textAttribute the attribute that has the texts. Without it, {@code text}; null if absent
 * @param analyzer what makes words of texts, such as {@code text_de}. Without it, {@code text_en};
 *     null if absent
 * @param namespace where the collection is. Without it, {@code default}; null if absent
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
    @Nullable String namespace) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param embedding the vector
   * @param k how many are answered at most. Without it, 10; null if absent
   * @param filter what the documents must have: values by names or paths ({@code address.city}), or
   *     objects of comparisons: {@code {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne},
   *     {@code $gt}, {@code $gte}, {@code $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges
   *     match only values of the bound's type. {@code $and} and {@code $or} join arrays of filters,
   *     {@code $not} negates a filter or comparisons. At most 256 comparisons, nested 16 deep; null
   *     if absent
   * @param collection where to look. Without it, in all collections of model vector; null if absent
   * @param attribute the attribute that has the vectors. Without it, {@code embedding}; null if
   *     absent
   * @param metric how two vectors are compared. Without it, cosine; null if absent
   * @param recall which part of the nearest has to be found on average: with 1 all of them. Without
   *     it, 0.95. Up to some ten thousand vectors all are found in any case; null if absent
   * @param text words to look for as well. The nearest and the best by BM25 are then merged by
   *     their ranks: the score is the sum of 1 / (60 + rank) over both lists; null if absent
   * @param textAttribute the attribute that has the texts. Without it, {@code text}; null if absent
   * @param analyzer what makes words of texts, such as {@code text_de}. Without it, {@code
   *     text_en}; null if absent
   * @param namespace where the collection is. Without it, {@code default}; null if absent
   */
  public VectorSearch {
    embedding = List.copyOf(embedding);
  }
}
