// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createGraph}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class CreateGraphOptions {

  /** Nothing is named. */
  public static final CreateGraphOptions DEFAULT = builder().build();

  private final @Nullable List<String> orphanCollections;
  private final @Nullable Boolean integrity;

  private CreateGraphOptions(Builder builder) {
    orphanCollections = builder.orphanCollections;
    integrity = builder.integrity;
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
   * Collections of entities that need not have edges.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> orphanCollections() {
    return orphanCollections;
  }

  /**
   * Whether both ends of each edge must exist in the collections of its definition. Deleting a
   * vertex then deletes its edges. Indexes on {@code _from} and {@code _to} are created, and
   * existing edges are validated in the background. Default: false.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean integrity() {
    return integrity;
  }

  /** Makes {@link CreateGraphOptions}. */
  public static final class Builder {

    private @Nullable List<String> orphanCollections;
    private @Nullable Boolean integrity;

    private Builder() {}

    /**
     * Collections of entities that need not have edges.
     *
     * @param orphanCollections what to take
     * @return this
     */
    public Builder orphanCollections(List<String> orphanCollections) {
      this.orphanCollections = List.copyOf(orphanCollections);
      return this;
    }

    /**
     * Whether both ends of each edge must exist in the collections of its definition. Deleting a
     * vertex then deletes its edges. Indexes on {@code _from} and {@code _to} are created, and
     * existing edges are validated in the background. Default: false.
     *
     * @param integrity what to take
     * @return this
     */
    public Builder integrity(boolean integrity) {
      this.integrity = integrity;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public CreateGraphOptions build() {
      return new CreateGraphOptions(this);
    }
  }
}
