// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createCollection} and {@link
 * ThemisClient#alterCollection}. Unset options keep their current value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CollectionSettings {

  /** No option is set. */
  public static final CollectionSettings DEFAULT = builder().build();

  private final @Nullable String description;
  private final @Nullable Integer cacheMaxAgeSeconds;
  private final @Nullable Boolean changeFeed;
  private final @Nullable Integer pointsRetentionDays;
  private final @Nullable Boolean changeImages;
  private final @Nullable Boolean history;
  private final @Nullable Boolean existOk;

  private CollectionSettings(Builder builder) {
    description = builder.description;
    cacheMaxAgeSeconds = builder.cacheMaxAgeSeconds;
    changeFeed = builder.changeFeed;
    pointsRetentionDays = builder.pointsRetentionDays;
    changeImages = builder.changeImages;
    history = builder.history;
    existOk = builder.existOk;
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
   * What it is for. Initially empty.
   *
   * @return the value, or null if unset
   */
  public @Nullable String description() {
    return description;
  }

  /**
   * How many seconds a client may cache a document. Initially 0.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer cacheMaxAgeSeconds() {
    return cacheMaxAgeSeconds;
  }

  /**
   * Whether its change feed can be read. Initially true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean changeFeed() {
    return changeFeed;
  }

  /**
   * The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer pointsRetentionDays() {
    return pointsRetentionDays;
  }

  /**
   * Whether its change feed has every revision in commit order, with the document before and after.
   * Initially false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean changeImages() {
    return changeImages;
  }

  /**
   * Whether the history keeps what its writes replace, so that they can be undone. Initially true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean history() {
    return history;
  }

  /**
   * Whether creating a collection that exists with this model returns it as it is, instead of
   * failing.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean existOk() {
    return existOk;
  }

  /** A builder for {@link CollectionSettings}. */
  public static final class Builder {

    private @Nullable String description;
    private @Nullable Integer cacheMaxAgeSeconds;
    private @Nullable Boolean changeFeed;
    private @Nullable Integer pointsRetentionDays;
    private @Nullable Boolean changeImages;
    private @Nullable Boolean history;
    private @Nullable Boolean existOk;

    private Builder() {}

    /**
     * What it is for. Initially empty.
     *
     * @param description the value
     * @return this builder
     */
    public Builder description(String description) {
      this.description = description;
      return this;
    }

    /**
     * How many seconds a client may cache a document. Initially 0.
     *
     * @param cacheMaxAgeSeconds the value
     * @return this builder
     */
    public Builder cacheMaxAgeSeconds(int cacheMaxAgeSeconds) {
      this.cacheMaxAgeSeconds = cacheMaxAgeSeconds;
      return this;
    }

    /**
     * Whether its change feed can be read. Initially true.
     *
     * @param changeFeed the value
     * @return this builder
     */
    public Builder changeFeed(boolean changeFeed) {
      this.changeFeed = changeFeed;
      return this;
    }

    /**
     * The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
     *
     * @param pointsRetentionDays the value
     * @return this builder
     */
    public Builder pointsRetentionDays(int pointsRetentionDays) {
      this.pointsRetentionDays = pointsRetentionDays;
      return this;
    }

    /**
     * Whether its change feed has every revision in commit order, with the document before and
     * after. Initially false.
     *
     * @param changeImages the value
     * @return this builder
     */
    public Builder changeImages(boolean changeImages) {
      this.changeImages = changeImages;
      return this;
    }

    /**
     * Whether the history keeps what its writes replace, so that they can be undone. Initially
     * true.
     *
     * @param history the value
     * @return this builder
     */
    public Builder history(boolean history) {
      this.history = history;
      return this;
    }

    /**
     * Whether creating a collection that exists with this model returns it as it is, instead of
     * failing.
     *
     * @param existOk the value
     * @return this builder
     */
    public Builder existOk(boolean existOk) {
      this.existOk = existOk;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CollectionSettings build() {
      return new CollectionSettings(this);
    }
  }
}
