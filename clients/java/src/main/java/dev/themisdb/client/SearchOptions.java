// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ArrayMatching;
import dev.themisdb.client.generated.ReadLevel;
import dev.themisdb.client.generated.SearchOperator;
import dev.themisdb.client.generated.VectorMetric;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#search}. Unset options keep their current value or the
 * server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class SearchOptions {

  /** No option is set. */
  public static final SearchOptions DEFAULT = builder().build();

  private final @Nullable Map<String, ? extends Number> fields;
  private final @Nullable String analyzer;
  private final @Nullable SearchOperator operator;
  private final @Nullable Boolean typos;
  private final @Nullable Boolean prefix;
  private final @Nullable List<List<String>> synonyms;
  private final @Nullable List<String> stopWords;
  private final @Nullable Map<String, ?> filter;
  private final @Nullable ArrayMatching arrayMatching;
  private final @Nullable List<String> facets;
  private final @Nullable Integer facetLimit;
  private final @Nullable Boolean highlight;
  private final @Nullable List<Double> vector;
  private final @Nullable String vectorField;
  private final @Nullable Double vectorWeight;
  private final @Nullable VectorMetric metric;
  private final @Nullable Integer candidates;
  private final @Nullable Integer limit;
  private final @Nullable Integer offset;
  private final @Nullable ReadLevel consistency;
  private final @Nullable Duration maxLag;
  private final @Nullable Double minSimilarity;
  private final @Nullable String groupBy;
  private final @Nullable List<String> sort;
  private final @Nullable Map<String, ?> projection;

  private SearchOptions(Builder builder) {
    fields = builder.fields;
    analyzer = builder.analyzer;
    operator = builder.operator;
    typos = builder.typos;
    prefix = builder.prefix;
    synonyms = builder.synonyms;
    stopWords = builder.stopWords;
    filter = builder.filter;
    arrayMatching = builder.arrayMatching;
    facets = builder.facets;
    facetLimit = builder.facetLimit;
    highlight = builder.highlight;
    vector = builder.vector;
    vectorField = builder.vectorField;
    vectorWeight = builder.vectorWeight;
    metric = builder.metric;
    candidates = builder.candidates;
    limit = builder.limit;
    offset = builder.offset;
    consistency = builder.consistency;
    maxLag = builder.maxLag;
    minSimilarity = builder.minSimilarity;
    groupBy = builder.groupBy;
    sort = builder.sort;
    projection = builder.projection;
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
   * The weight of each path to search, such as {@code {"title": 3, "reviews[*].text": 1}}; at most
   * 16. Default: the attributes of the collection's full-text index, or else the string columns of
   * its schema.
   *
   * @return the value, or null if unset
   */
  public @Nullable Map<String, ? extends Number> fields() {
    return fields;
  }

  /**
   * The analyzer, such as {@code text_de}. Default: that of the collection's full-text index, or
   * else {@code text_en}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String analyzer() {
    return analyzer;
  }

  /**
   * Whether a match needs any word or all. Default: or.
   *
   * @return the value, or null if unset
   */
  public @Nullable SearchOperator operator() {
    return operator;
  }

  /**
   * Whether a word of 4 letters may have one typo, and a word of 8 letters two. Default: true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean typos() {
    return typos;
  }

  /**
   * Whether the last word may be incomplete, unless a space follows it. Default: true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean prefix() {
    return prefix;
  }

  /**
   * Groups of equivalent words or phrases.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<List<String>> synonyms() {
    return synonyms;
  }

  /**
   * Words of the query to ignore.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> stopWords() {
    return stopWords;
  }

  /**
   * The conditions, as for {@code find}. Default: all documents.
   *
   * @return the value, or null if unset
   */
  public @Nullable Map<String, ?> filter() {
    return filter;
  }

  /**
   * How the filter matches arrays. Default: elements.
   *
   * @return the value, or null if unset
   */
  public @Nullable ArrayMatching arrayMatching() {
    return arrayMatching;
  }

  /**
   * The paths whose values to count among all matches. A path continues into arrays, and a match
   * counts once for each distinct value.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> facets() {
    return facets;
  }

  /**
   * The number of most frequent values of each facet. Default: 10.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer facetLimit() {
    return facetLimit;
  }

  /**
   * Whether each hit has the fragments of its fields that match. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean highlight() {
    return highlight;
  }

  /**
   * A vector to rank by similarity as well. With a blank query, it alone ranks.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<Double> vector() {
    return vector;
  }

  /**
   * The path that has the vectors. Default: {@code embedding}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String vectorField() {
    return vectorField;
  }

  /**
   * The weight of the similarity in the combined score, where the text's is 1. Default: 2.
   *
   * @return the value, or null if unset
   */
  public @Nullable Double vectorWeight() {
    return vectorWeight;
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
   * With {@code vector}, how many of the best documents are matches. All pages of a search need the
   * same value. Default: 50, or {@code limit} if that is more.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer candidates() {
    return candidates;
  }

  /**
   * The size of the page. Default: 10.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer limit() {
    return limit;
  }

  /**
   * The number of hits before the page. Default: 0.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer offset() {
    return offset;
  }

  /**
   * The read consistency level. Default: strong.
   *
   * @return the value, or null if unset
   */
  public @Nullable ReadLevel consistency() {
    return consistency;
  }

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration maxLag() {
    return maxLag;
  }

  /**
   * With {@code vector}, the least similarity by which a document is found: the cosine, the dot
   * product, or for {@code l2} 1 / (1 + distance). A match of the text needs none. Default: any.
   *
   * @return the value, or null if unset
   */
  public @Nullable Double minSimilarity() {
    return minSimilarity;
  }

  /**
   * A dotted path. Of the matches with one value there, only the first is a hit, and {@code total},
   * {@code candidates} and the facets count these groups. A match without a value is a group by
   * itself.
   *
   * @return the value, or null if unset
   */
  public @Nullable String groupBy() {
    return groupBy;
  }

  /**
   * The paths to sort the matches by; a leading {@code -} means descending. The score breaks ties.
   * Default: by score.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> sort() {
    return sort;
  }

  /**
   * The parts of each document to return, as for {@code find}: by path, 1 to include it or 0 to
   * exclude it, such as {@code {"embedding": 0}}. Default: whole documents.
   *
   * @return the value, or null if unset
   */
  public @Nullable Map<String, ?> projection() {
    return projection;
  }

  /** A builder for {@link SearchOptions}. */
  public static final class Builder {

    private @Nullable Map<String, ? extends Number> fields;
    private @Nullable String analyzer;
    private @Nullable SearchOperator operator;
    private @Nullable Boolean typos;
    private @Nullable Boolean prefix;
    private @Nullable List<List<String>> synonyms;
    private @Nullable List<String> stopWords;
    private @Nullable Map<String, ?> filter;
    private @Nullable ArrayMatching arrayMatching;
    private @Nullable List<String> facets;
    private @Nullable Integer facetLimit;
    private @Nullable Boolean highlight;
    private @Nullable List<Double> vector;
    private @Nullable String vectorField;
    private @Nullable Double vectorWeight;
    private @Nullable VectorMetric metric;
    private @Nullable Integer candidates;
    private @Nullable Integer limit;
    private @Nullable Integer offset;
    private @Nullable ReadLevel consistency;
    private @Nullable Duration maxLag;
    private @Nullable Double minSimilarity;
    private @Nullable String groupBy;
    private @Nullable List<String> sort;
    private @Nullable Map<String, ?> projection;

    private Builder() {}

    /**
     * The weight of each path to search, such as {@code {"title": 3, "reviews[*].text": 1}}; at
     * most 16. Default: the attributes of the collection's full-text index, or else the string
     * columns of its schema.
     *
     * @param fields the value
     * @return this builder
     */
    public Builder fields(Map<String, ? extends Number> fields) {
      this.fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
      return this;
    }

    /**
     * The paths to search, with equal weights.
     *
     * @param fields the value
     * @return this builder
     */
    public Builder fields(List<String> fields) {
      Map<String, Integer> weights = new LinkedHashMap<>();
      fields.forEach(path -> weights.put(path, 1));
      return fields(weights);
    }

    /**
     * The analyzer, such as {@code text_de}. Default: that of the collection's full-text index, or
     * else {@code text_en}.
     *
     * @param analyzer the value
     * @return this builder
     */
    public Builder analyzer(String analyzer) {
      this.analyzer = analyzer;
      return this;
    }

    /**
     * Whether a match needs any word or all. Default: or.
     *
     * @param operator the value
     * @return this builder
     */
    public Builder operator(SearchOperator operator) {
      this.operator = operator;
      return this;
    }

    /**
     * Whether a word of 4 letters may have one typo, and a word of 8 letters two. Default: true.
     *
     * @param typos the value
     * @return this builder
     */
    public Builder typos(boolean typos) {
      this.typos = typos;
      return this;
    }

    /**
     * Whether the last word may be incomplete, unless a space follows it. Default: true.
     *
     * @param prefix the value
     * @return this builder
     */
    public Builder prefix(boolean prefix) {
      this.prefix = prefix;
      return this;
    }

    /**
     * Groups of equivalent words or phrases.
     *
     * @param synonyms the value
     * @return this builder
     */
    public Builder synonyms(List<List<String>> synonyms) {
      this.synonyms = List.copyOf(synonyms);
      return this;
    }

    /**
     * Words of the query to ignore.
     *
     * @param stopWords the value
     * @return this builder
     */
    public Builder stopWords(List<String> stopWords) {
      this.stopWords = List.copyOf(stopWords);
      return this;
    }

    /**
     * The conditions, as for {@code find}. Default: all documents.
     *
     * @param filter the value
     * @return this builder
     */
    public Builder filter(Map<String, ?> filter) {
      this.filter = Collections.unmodifiableMap(new LinkedHashMap<>(filter));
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
     * The paths whose values to count among all matches. A path continues into arrays, and a match
     * counts once for each distinct value.
     *
     * @param facets the value
     * @return this builder
     */
    public Builder facets(List<String> facets) {
      this.facets = List.copyOf(facets);
      return this;
    }

    /**
     * The number of most frequent values of each facet. Default: 10.
     *
     * @param facetLimit the value
     * @return this builder
     */
    public Builder facetLimit(int facetLimit) {
      this.facetLimit = facetLimit;
      return this;
    }

    /**
     * Whether each hit has the fragments of its fields that match. Default: false.
     *
     * @param highlight the value
     * @return this builder
     */
    public Builder highlight(boolean highlight) {
      this.highlight = highlight;
      return this;
    }

    /**
     * A vector to rank by similarity as well. With a blank query, it alone ranks.
     *
     * @param vector the value
     * @return this builder
     */
    public Builder vector(List<Double> vector) {
      this.vector = List.copyOf(vector);
      return this;
    }

    /**
     * A vector to rank by similarity as well.
     *
     * @param vector the value
     * @return this builder
     */
    public Builder vector(float[] vector) {
      return vector(RequestBuilder.numbers(vector));
    }

    /**
     * The path that has the vectors. Default: {@code embedding}.
     *
     * @param vectorField the value
     * @return this builder
     */
    public Builder vectorField(String vectorField) {
      this.vectorField = vectorField;
      return this;
    }

    /**
     * The weight of the similarity in the combined score, where the text's is 1. Default: 2.
     *
     * @param vectorWeight the value
     * @return this builder
     */
    public Builder vectorWeight(double vectorWeight) {
      this.vectorWeight = vectorWeight;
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
     * With {@code vector}, how many of the best documents are matches. All pages of a search need
     * the same value. Default: 50, or {@code limit} if that is more.
     *
     * @param candidates the value
     * @return this builder
     */
    public Builder candidates(int candidates) {
      this.candidates = candidates;
      return this;
    }

    /**
     * The size of the page. Default: 10.
     *
     * @param limit the value
     * @return this builder
     */
    public Builder limit(int limit) {
      this.limit = limit;
      return this;
    }

    /**
     * The number of hits before the page. Default: 0.
     *
     * @param offset the value
     * @return this builder
     */
    public Builder offset(int offset) {
      this.offset = offset;
      return this;
    }

    /**
     * The read consistency level. Default: strong.
     *
     * @param consistency the value
     * @return this builder
     */
    public Builder consistency(ReadLevel consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.
     *
     * @param maxLag the value
     * @return this builder
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * With {@code vector}, the least similarity by which a document is found: the cosine, the dot
     * product, or for {@code l2} 1 / (1 + distance). A match of the text needs none. Default: any.
     *
     * @param minSimilarity the value
     * @return this builder
     */
    public Builder minSimilarity(double minSimilarity) {
      this.minSimilarity = minSimilarity;
      return this;
    }

    /**
     * A dotted path. Of the matches with one value there, only the first is a hit, and {@code
     * total}, {@code candidates} and the facets count these groups. A match without a value is a
     * group by itself.
     *
     * @param groupBy the value
     * @return this builder
     */
    public Builder groupBy(String groupBy) {
      this.groupBy = groupBy;
      return this;
    }

    /**
     * The paths to sort the matches by; a leading {@code -} means descending. The score breaks
     * ties. Default: by score.
     *
     * @param sort the value
     * @return this builder
     */
    public Builder sort(List<String> sort) {
      this.sort = List.copyOf(sort);
      return this;
    }

    /**
     * The parts of each document to return, as for {@code find}: by path, 1 to include it or 0 to
     * exclude it, such as {@code {"embedding": 0}}. Default: whole documents.
     *
     * @param projection the value
     * @return this builder
     */
    public Builder projection(Map<String, ?> projection) {
      this.projection = Collections.unmodifiableMap(new LinkedHashMap<>(projection));
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public SearchOptions build() {
      return new SearchOptions(this);
    }
  }
}
