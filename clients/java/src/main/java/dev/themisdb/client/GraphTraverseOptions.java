// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.EdgeDirection;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#graphTraverse}. What is not named is as it was, or as
 * the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class GraphTraverseOptions {

  /** Nothing is named. */
  public static final GraphTraverseOptions DEFAULT = builder().build();

  private final @Nullable Integer maxDepth;
  private final @Nullable String edgeType;
  private final @Nullable Integer minDepth;
  private final @Nullable EdgeDirection direction;
  private final @Nullable Integer limit;
  private final @Nullable Boolean ids;

  private GraphTraverseOptions(Builder builder) {
    maxDepth = builder.maxDepth;
    edgeType = builder.edgeType;
    minDepth = builder.minDepth;
    direction = builder.direction;
    limit = builder.limit;
    ids = builder.ids;
  }

  /**
   * Starts from the defaults.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The maximum depth in edges. Default: 3.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer maxDepth() {
    return maxDepth;
  }

  /**
   * The collection of the edges to follow. Default: all collections of model graph in the
   * namespace.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String edgeType() {
    return edgeType;
  }

  /**
   * The minimum depth in edges. Default: 1.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer minDepth() {
    return minDepth;
  }

  /**
   * How edges are followed. Default: outbound.
   *
   * @return what was named, null if it was not
   */
  public @Nullable EdgeDirection direction() {
    return direction;
  }

  /**
   * The maximum number of entities. Default: all; more than 100,000 is an error.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer limit() {
    return limit;
  }

  /**
   * Whether to return ids such as {@code airports/JFK} instead of URNs. Default: false.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean ids() {
    return ids;
  }

  /** Makes {@link GraphTraverseOptions}. */
  public static final class Builder {

    private @Nullable Integer maxDepth;
    private @Nullable String edgeType;
    private @Nullable Integer minDepth;
    private @Nullable EdgeDirection direction;
    private @Nullable Integer limit;
    private @Nullable Boolean ids;

    private Builder() {}

    /**
     * The maximum depth in edges. Default: 3.
     *
     * @param maxDepth what to take
     * @return this
     */
    public Builder maxDepth(int maxDepth) {
      this.maxDepth = maxDepth;
      return this;
    }

    /**
     * The collection of the edges to follow. Default: all collections of model graph in the
     * namespace.
     *
     * @param edgeType what to take
     * @return this
     */
    public Builder edgeType(String edgeType) {
      this.edgeType = edgeType;
      return this;
    }

    /**
     * The minimum depth in edges. Default: 1.
     *
     * @param minDepth what to take
     * @return this
     */
    public Builder minDepth(int minDepth) {
      this.minDepth = minDepth;
      return this;
    }

    /**
     * How edges are followed. Default: outbound.
     *
     * @param direction what to take
     * @return this
     */
    public Builder direction(EdgeDirection direction) {
      this.direction = direction;
      return this;
    }

    /**
     * The maximum number of entities. Default: all; more than 100,000 is an error.
     *
     * @param limit what to take
     * @return this
     */
    public Builder limit(int limit) {
      this.limit = limit;
      return this;
    }

    /**
     * Whether to return ids such as {@code airports/JFK} instead of URNs. Default: false.
     *
     * @param ids what to take
     * @return this
     */
    public Builder ids(boolean ids) {
      this.ids = ids;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public GraphTraverseOptions build() {
      return new GraphTraverseOptions(this);
    }
  }
}
