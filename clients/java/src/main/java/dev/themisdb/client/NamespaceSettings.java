// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.Placement;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createNamespace} and {@link
 * ThemisClient#alterNamespace}. What is not named is as it was, or as the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class NamespaceSettings {

  /** Nothing is named. */
  public static final NamespaceSettings DEFAULT = builder().build();

  private final @Nullable Boolean autoCreateCollections;
  private final @Nullable Placement placement;

  private NamespaceSettings(Builder builder) {
    autoCreateCollections = builder.autoCreateCollections;
    placement = builder.placement;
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
   * Whether the first write into an unknown collection creates it. Initially the server's setting.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean autoCreateCollections() {
    return autoCreateCollections;
  }

  /**
   * Its placement; by default, that of the setting {@code catalog.default_placement}.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Placement placement() {
    return placement;
  }

  /** Makes {@link NamespaceSettings}. */
  public static final class Builder {

    private @Nullable Boolean autoCreateCollections;
    private @Nullable Placement placement;

    private Builder() {}

    /**
     * Whether the first write into an unknown collection creates it. Initially the server's
     * setting.
     *
     * @param autoCreateCollections what to take
     * @return this
     */
    public Builder autoCreateCollections(boolean autoCreateCollections) {
      this.autoCreateCollections = autoCreateCollections;
      return this;
    }

    /**
     * Its placement; by default, that of the setting {@code catalog.default_placement}.
     *
     * @param placement what to take
     * @return this
     */
    public Builder placement(Placement placement) {
      this.placement = placement;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public NamespaceSettings build() {
      return new NamespaceSettings(this);
    }
  }
}
