// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.generated.Placement;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createNamespace} and {@link
 * ThemisClient#alterNamespace}. Unset options keep their current value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class NamespaceSettings {

  /** No option is set. */
  public static final NamespaceSettings DEFAULT = builder().build();

  private final @Nullable Boolean autoCreateCollections;
  private final @Nullable Boolean managed;
  private final @Nullable Placement placement;

  private NamespaceSettings(Builder builder) {
    autoCreateCollections = builder.autoCreateCollections;
    managed = builder.managed;
    placement = builder.placement;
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
   * Whether the first write into an unknown collection creates it. Initially the server's setting.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean autoCreateCollections() {
    return autoCreateCollections;
  }

  /**
   * Whether its collections must be declared. {@code themis migrate} and {@code themis schema
   * apply} turn it on, unless it has been turned off.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean managed() {
    return managed;
  }

  /**
   * Its placement; by default, that of the setting {@code catalog.default_placement}.
   *
   * @return the value, or null if unset
   */
  public @Nullable Placement placement() {
    return placement;
  }

  /** A builder for {@link NamespaceSettings}. */
  public static final class Builder {

    private @Nullable Boolean autoCreateCollections;
    private @Nullable Boolean managed;
    private @Nullable Placement placement;

    private Builder() {}

    /**
     * Whether the first write into an unknown collection creates it. Initially the server's
     * setting.
     *
     * @param autoCreateCollections the value
     * @return this builder
     */
    public Builder autoCreateCollections(boolean autoCreateCollections) {
      this.autoCreateCollections = autoCreateCollections;
      return this;
    }

    /**
     * Whether its collections must be declared. {@code themis migrate} and {@code themis schema
     * apply} turn it on, unless it has been turned off.
     *
     * @param managed the value
     * @return this builder
     */
    public Builder managed(boolean managed) {
      this.managed = managed;
      return this;
    }

    /**
     * Its placement; by default, that of the setting {@code catalog.default_placement}.
     *
     * @param placement the value
     * @return this builder
     */
    public Builder placement(Placement placement) {
      this.placement = placement;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public NamespaceSettings build() {
      return new NamespaceSettings(this);
    }
  }
}
