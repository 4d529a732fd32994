// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.IndexScope;
import dev.themisdb.client.generated.IndexType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createIndex}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CreateIndexOptions {

  /** No option is set. */
  public static final CreateIndexOptions DEFAULT = builder().build();

  private final @Nullable String name;
  private final @Nullable IndexType type;
  private final @Nullable Boolean sparse;
  private final @Nullable Boolean unique;
  private final @Nullable Duration expireAfter;
  private final @Nullable List<String> stored;
  private final @Nullable Integer dimensions;
  private final @Nullable String analyzer;
  private final @Nullable IndexScope scope;
  private final @Nullable String where;
  private final @Nullable Boolean expressions;
  private final @Nullable Boolean waitUntilReady;

  private CreateIndexOptions(Builder builder) {
    name = builder.name;
    type = builder.type;
    sparse = builder.sparse;
    unique = builder.unique;
    expireAfter = builder.expireAfter;
    stored = builder.stored;
    dimensions = builder.dimensions;
    analyzer = builder.analyzer;
    scope = builder.scope;
    where = builder.where;
    expressions = builder.expressions;
    waitUntilReady = builder.waitUntilReady;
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
   * Its name. By default it is derived from the fields.
   *
   * @return the value, or null if unset
   */
  public @Nullable String name() {
    return name;
  }

  /**
   * Its type. By default persistent.
   *
   * @return the value, or null if unset
   */
  public @Nullable IndexType type() {
    return type;
  }

  /**
   * Whether to omit documents with a null or missing field. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean sparse() {
    return sparse;
  }

  /**
   * Whether no two documents may have the same values in the fields. Null and a missing field are
   * one value, unless the index is sparse. Only for type {@code persistent}, and not in time series
   * collections. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean unique() {
    return unique;
  }

  /**
   * For type {@code ttl}: how many seconds after the timestamp in its single field a document is
   * deleted. The timestamp is a Unix time in seconds or a finer unit, or an ISO 8601 string.
   * Default: 0.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration expireAfter() {
    return expireAfter;
  }

  /**
   * Additional attributes stored in the entries, so that queries which the index covers read no
   * documents.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> stored() {
    return stored;
  }

  /**
   * For type {@code vector}, and required there: the number of elements of each vector.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer dimensions() {
    return dimensions;
  }

  /**
   * For type {@code fulltext}: the analyzer that searches use for the fields. Default: {@code
   * text_en}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String analyzer() {
    return analyzer;
  }

  /**
   * Where its entries are. By default local.
   *
   * @return the value, or null if unset
   */
  public @Nullable IndexScope scope() {
    return scope;
  }

  /**
   * Makes the index partial: only documents that satisfy this AQL condition are indexed, such as
   * {@code deleted != true}. Only for the types {@code persistent} and {@code ttl}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String where() {
    return where;
  }

  /**
   * Whether a field that is a function call or a calculation is an AQL expression, unless the
   * collection has an attribute of that name. If false, every field is a path. Default: true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean expressions() {
    return expressions;
  }

  /**
   * Whether to return only when the index is ready, and fail if its build fails; by default only
   * for a unique index. If the call's timeout passes first, the build goes on.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean waitUntilReady() {
    return waitUntilReady;
  }

  /** A builder for {@link CreateIndexOptions}. */
  public static final class Builder {

    private @Nullable String name;
    private @Nullable IndexType type;
    private @Nullable Boolean sparse;
    private @Nullable Boolean unique;
    private @Nullable Duration expireAfter;
    private @Nullable List<String> stored;
    private @Nullable Integer dimensions;
    private @Nullable String analyzer;
    private @Nullable IndexScope scope;
    private @Nullable String where;
    private @Nullable Boolean expressions;
    private @Nullable Boolean waitUntilReady;

    private Builder() {}

    /**
     * Its name. By default it is derived from the fields.
     *
     * @param name the value
     * @return this builder
     */
    public Builder name(String name) {
      this.name = name;
      return this;
    }

    /**
     * Its type. By default persistent.
     *
     * @param type the value
     * @return this builder
     */
    public Builder type(IndexType type) {
      this.type = type;
      return this;
    }

    /**
     * Whether to omit documents with a null or missing field. Default: false.
     *
     * @param sparse the value
     * @return this builder
     */
    public Builder sparse(boolean sparse) {
      this.sparse = sparse;
      return this;
    }

    /**
     * Whether no two documents may have the same values in the fields. Null and a missing field are
     * one value, unless the index is sparse. Only for type {@code persistent}, and not in time
     * series collections. Default: false.
     *
     * @param unique the value
     * @return this builder
     */
    public Builder unique(boolean unique) {
      this.unique = unique;
      return this;
    }

    /**
     * For type {@code ttl}: how many seconds after the timestamp in its single field a document is
     * deleted. The timestamp is a Unix time in seconds or a finer unit, or an ISO 8601 string.
     * Default: 0.
     *
     * @param expireAfter the value
     * @return this builder
     */
    public Builder expireAfter(Duration expireAfter) {
      this.expireAfter = expireAfter;
      return this;
    }

    /**
     * Additional attributes stored in the entries, so that queries which the index covers read no
     * documents.
     *
     * @param stored the value
     * @return this builder
     */
    public Builder stored(List<String> stored) {
      this.stored = List.copyOf(stored);
      return this;
    }

    /**
     * For type {@code vector}, and required there: the number of elements of each vector.
     *
     * @param dimensions the value
     * @return this builder
     */
    public Builder dimensions(int dimensions) {
      this.dimensions = dimensions;
      return this;
    }

    /**
     * For type {@code fulltext}: the analyzer that searches use for the fields. Default: {@code
     * text_en}.
     *
     * @param analyzer the value
     * @return this builder
     */
    public Builder analyzer(String analyzer) {
      this.analyzer = analyzer;
      return this;
    }

    /**
     * Where its entries are. By default local.
     *
     * @param scope the value
     * @return this builder
     */
    public Builder scope(IndexScope scope) {
      this.scope = scope;
      return this;
    }

    /**
     * Makes the index partial: only documents that satisfy this AQL condition are indexed, such as
     * {@code deleted != true}. Only for the types {@code persistent} and {@code ttl}.
     *
     * @param where the value
     * @return this builder
     */
    public Builder where(String where) {
      this.where = where;
      return this;
    }

    /**
     * Whether a field that is a function call or a calculation is an AQL expression, unless the
     * collection has an attribute of that name. If false, every field is a path. Default: true.
     *
     * @param expressions the value
     * @return this builder
     */
    public Builder expressions(boolean expressions) {
      this.expressions = expressions;
      return this;
    }

    /**
     * Whether to return only when the index is ready, and fail if its build fails; by default only
     * for a unique index. If the call's timeout passes first, the build goes on.
     *
     * @param waitUntilReady the value
     * @return this builder
     */
    public Builder waitUntilReady(boolean waitUntilReady) {
      this.waitUntilReady = waitUntilReady;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CreateIndexOptions build() {
      return new CreateIndexOptions(this);
    }
  }
}
