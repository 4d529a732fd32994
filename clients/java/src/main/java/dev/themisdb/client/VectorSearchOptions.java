// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ArrayMatching;
import dev.themisdb.client.generated.VectorMetric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#vectorSearch}. Unset options keep their current value
 * or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class VectorSearchOptions {

  /** No option is set. */
  public static final VectorSearchOptions DEFAULT = builder().build();

  private final @Nullable Integer k;
  private final @Nullable ObjectNode filter;
  private final @Nullable String collection;
  private final @Nullable String attribute;
  private final @Nullable VectorMetric metric;
  private final @Nullable Double recall;
  private final @Nullable String text;
  private final @Nullable String textAttribute;
  private final @Nullable String analyzer;
  private final @Nullable List<String> textAttributes;
  private final @Nullable ArrayMatching arrayMatching;

  private VectorSearchOptions(Builder builder) {
    k = builder.k;
    filter = builder.filter;
    collection = builder.collection;
    attribute = builder.attribute;
    metric = builder.metric;
    recall = builder.recall;
    text = builder.text;
    textAttribute = builder.textAttribute;
    analyzer = builder.analyzer;
    textAttributes = builder.textAttributes;
    arrayMatching = builder.arrayMatching;
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The maximum number of results. Default: 10.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer k() {
    return k;
  }

  /**
   * A metadata filter: values by name or path ({@code address.city}), or comparisons such as {@code
   * {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne}, {@code $gt}, {@code $gte}, {@code
   * $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges match only values of the bound's type.
   * {@code $and} and {@code $or} combine arrays of filters; {@code $not} negates a filter or
   * comparisons. At most 256 comparisons, nested 16 deep. The manual's page "Find and update" lists
   * further operators for arrays and strings.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode filter() {
    return filter;
  }

  /**
   * The collection to search. Default: all collections of model vector.
   *
   * @return the value, or null if unset
   */
  public @Nullable String collection() {
    return collection;
  }

  /**
   * The attribute that has the vectors. Default: {@code embedding}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String attribute() {
    return attribute;
  }

  /**
   * The similarity metric. Default: cosine.
   *
   * @return the value, or null if unset
   */
  public @Nullable VectorMetric metric() {
    return metric;
  }

  /**
   * The target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of vectors, the
   * search is always exact.
   *
   * @return the value, or null if unset
   */
  public @Nullable Double recall() {
    return recall;
  }

  /**
   * A full-text query for hybrid search. Vector and BM25 results are merged by reciprocal rank
   * fusion: the score is the sum of 1 / (60 + rank) over both lists.
   *
   * @return the value, or null if unset
   */
  public @Nullable String text() {
    return text;
  }

  /**
   * The attribute for the full-text search. Default: {@code text}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String textAttribute() {
    return textAttribute;
  }

  /**
   * The full-text analyzer, such as {@code text_de}. Default: {@code text_en}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String analyzer() {
    return analyzer;
  }

  /**
   * Several attributes for the full-text search, instead of {@code text_attribute}. Their BM25
   * scores are added.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> textAttributes() {
    return textAttributes;
  }

  /**
   * How the filter matches arrays. Default: elements.
   *
   * @return the value, or null if unset
   */
  public @Nullable ArrayMatching arrayMatching() {
    return arrayMatching;
  }

  /** A builder for {@link VectorSearchOptions}. */
  public static final class Builder {

    private @Nullable Integer k;
    private @Nullable ObjectNode filter;
    private @Nullable String collection;
    private @Nullable String attribute;
    private @Nullable VectorMetric metric;
    private @Nullable Double recall;
    private @Nullable String text;
    private @Nullable String textAttribute;
    private @Nullable String analyzer;
    private @Nullable List<String> textAttributes;
    private @Nullable ArrayMatching arrayMatching;

    private Builder() {}

    /**
     * The maximum number of results. Default: 10.
     *
     * @param k the value
     * @return this builder
     */
    public Builder k(int k) {
      this.k = k;
      return this;
    }

    /**
     * A metadata filter: values by name or path ({@code address.city}), or comparisons such as
     * {@code {"year": {"$gte": 2020}}} with {@code $eq}, {@code $ne}, {@code $gt}, {@code $gte},
     * {@code $lt}, {@code $lte}, {@code $in} and {@code $nin}. Ranges match only values of the
     * bound's type. {@code $and} and {@code $or} combine arrays of filters; {@code $not} negates a
     * filter or comparisons. At most 256 comparisons, nested 16 deep. The manual's page "Find and
     * update" lists further operators for arrays and strings.
     *
     * @param filter the value
     * @return this builder
     */
    public Builder filter(ObjectNode filter) {
      this.filter = filter;
      return this;
    }

    /**
     * The collection to search. Default: all collections of model vector.
     *
     * @param collection the value
     * @return this builder
     */
    public Builder collection(String collection) {
      this.collection = collection;
      return this;
    }

    /**
     * The attribute that has the vectors. Default: {@code embedding}.
     *
     * @param attribute the value
     * @return this builder
     */
    public Builder attribute(String attribute) {
      this.attribute = attribute;
      return this;
    }

    /**
     * The similarity metric. Default: cosine.
     *
     * @param metric the value
     * @return this builder
     */
    public Builder metric(VectorMetric metric) {
      this.metric = metric;
      return this;
    }

    /**
     * The target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of vectors,
     * the search is always exact.
     *
     * @param recall the value
     * @return this builder
     */
    public Builder recall(double recall) {
      this.recall = recall;
      return this;
    }

    /**
     * A full-text query for hybrid search. Vector and BM25 results are merged by reciprocal rank
     * fusion: the score is the sum of 1 / (60 + rank) over both lists.
     *
     * @param text the value
     * @return this builder
     */
    public Builder text(String text) {
      this.text = text;
      return this;
    }

    /**
     * The attribute for the full-text search. Default: {@code text}.
     *
     * @param textAttribute the value
     * @return this builder
     */
    public Builder textAttribute(String textAttribute) {
      this.textAttribute = textAttribute;
      return this;
    }

    /**
     * The full-text analyzer, such as {@code text_de}. Default: {@code text_en}.
     *
     * @param analyzer the value
     * @return this builder
     */
    public Builder analyzer(String analyzer) {
      this.analyzer = analyzer;
      return this;
    }

    /**
     * Several attributes for the full-text search, instead of {@code text_attribute}. Their BM25
     * scores are added.
     *
     * @param textAttributes the value
     * @return this builder
     */
    public Builder textAttributes(List<String> textAttributes) {
      this.textAttributes = List.copyOf(textAttributes);
      return this;
    }

    /**
     * How the filter matches arrays. Default: elements.
     *
     * @param arrayMatching the value
     * @return this builder
     */
    public Builder arrayMatching(ArrayMatching arrayMatching) {
      this.arrayMatching = arrayMatching;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public VectorSearchOptions build() {
      return new VectorSearchOptions(this);
    }
  }
}
