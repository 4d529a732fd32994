// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.EdgeDirection;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#graphPaths}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class GraphPathsOptions {

  /** Nothing is named. */
  public static final GraphPathsOptions DEFAULT = builder().build();

  private final @Nullable Integer k;
  private final @Nullable String weight;
  private final @Nullable String edgeType;
  private final @Nullable EdgeDirection direction;

  private GraphPathsOptions(Builder builder) {
    k = builder.k;
    weight = builder.weight;
    edgeType = builder.edgeType;
    direction = builder.direction;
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
   * The maximum number of paths. Default: 1.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer k() {
    return k;
  }

  /**
   * The edge attribute whose sum is minimized; an edge without it weighs 1. By default the number
   * of edges is minimized.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String weight() {
    return weight;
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
   * How edges are followed. Default: outbound.
   *
   * @return what was named, null if it was not
   */
  public @Nullable EdgeDirection direction() {
    return direction;
  }

  /** Makes {@link GraphPathsOptions}. */
  public static final class Builder {

    private @Nullable Integer k;
    private @Nullable String weight;
    private @Nullable String edgeType;
    private @Nullable EdgeDirection direction;

    private Builder() {}

    /**
     * The maximum number of paths. Default: 1.
     *
     * @param k what to take
     * @return this
     */
    public Builder k(int k) {
      this.k = k;
      return this;
    }

    /**
     * The edge attribute whose sum is minimized; an edge without it weighs 1. By default the number
     * of edges is minimized.
     *
     * @param weight what to take
     * @return this
     */
    public Builder weight(String weight) {
      this.weight = weight;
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
     * Makes the value.
     *
     * @return what was named
     */
    public GraphPathsOptions build() {
      return new GraphPathsOptions(this);
    }
  }
}
