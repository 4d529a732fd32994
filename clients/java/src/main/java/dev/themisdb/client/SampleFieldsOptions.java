// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#sampleFields}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class SampleFieldsOptions {

  /** Nothing is named. */
  public static final SampleFieldsOptions DEFAULT = builder().build();

  private final @Nullable Long sample;

  private SampleFieldsOptions(Builder builder) {
    sample = builder.sample;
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
   * The maximum number of documents to sample.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Long sample() {
    return sample;
  }

  /** Makes {@link SampleFieldsOptions}. */
  public static final class Builder {

    private @Nullable Long sample;

    private Builder() {}

    /**
     * The maximum number of documents to sample.
     *
     * @param sample what to take
     * @return this
     */
    public Builder sample(long sample) {
      this.sample = sample;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public SampleFieldsOptions build() {
      return new SampleFieldsOptions(this);
    }
  }
}
