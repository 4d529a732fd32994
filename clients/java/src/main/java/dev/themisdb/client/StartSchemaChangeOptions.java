// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.CollectionChange;
import dev.themisdb.client.generated.GraphCreate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#startSchemaChange}. Unset options keep their current
 * value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class StartSchemaChangeOptions {

  /** No option is set. */
  public static final StartSchemaChangeOptions DEFAULT = builder().build();

  private final @Nullable List<CollectionChange> collections;
  private final @Nullable List<GraphCreate> graphs;
  private final @Nullable List<String> dropGraphs;
  private final @Nullable String label;
  private final @Nullable Boolean lenient;

  private StartSchemaChangeOptions(Builder builder) {
    collections = builder.collections;
    graphs = builder.graphs;
    dropGraphs = builder.dropGraphs;
    label = builder.label;
    lenient = builder.lenient;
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
   * The collections to create, change, replace or drop.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<CollectionChange> collections() {
    return collections;
  }

  /**
   * The graphs to create or replace. Their missing collections are created.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<GraphCreate> graphs() {
    return graphs;
  }

  /**
   * The graphs to drop, if they exist.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> dropGraphs() {
    return dropGraphs;
  }

  /**
   * What the change is for.
   *
   * @return the value, or null if unset
   */
  public @Nullable String label() {
    return label;
  }

  /**
   * Whether an index, a constraint or a graph that is refused or violated is left out, and listed
   * in {@code violations}. A violated primary key fails the change all the same. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean lenient() {
    return lenient;
  }

  /** A builder for {@link StartSchemaChangeOptions}. */
  public static final class Builder {

    private @Nullable List<CollectionChange> collections;
    private @Nullable List<GraphCreate> graphs;
    private @Nullable List<String> dropGraphs;
    private @Nullable String label;
    private @Nullable Boolean lenient;

    private Builder() {}

    /**
     * The collections to create, change, replace or drop.
     *
     * @param collections the value
     * @return this builder
     */
    public Builder collections(List<CollectionChange> collections) {
      this.collections = List.copyOf(collections);
      return this;
    }

    /**
     * The graphs to create or replace. Their missing collections are created.
     *
     * @param graphs the value
     * @return this builder
     */
    public Builder graphs(List<GraphCreate> graphs) {
      this.graphs = List.copyOf(graphs);
      return this;
    }

    /**
     * The graphs to drop, if they exist.
     *
     * @param dropGraphs the value
     * @return this builder
     */
    public Builder dropGraphs(List<String> dropGraphs) {
      this.dropGraphs = List.copyOf(dropGraphs);
      return this;
    }

    /**
     * What the change is for.
     *
     * @param label the value
     * @return this builder
     */
    public Builder label(String label) {
      this.label = label;
      return this;
    }

    /**
     * Whether an index, a constraint or a graph that is refused or violated is left out, and listed
     * in {@code violations}. A violated primary key fails the change all the same. Default: false.
     *
     * @param lenient the value
     * @return this builder
     */
    public Builder lenient(boolean lenient) {
      this.lenient = lenient;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public StartSchemaChangeOptions build() {
      return new StartSchemaChangeOptions(this);
    }
  }
}
