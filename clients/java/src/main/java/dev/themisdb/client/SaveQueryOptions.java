// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.QueryView;
import dev.themisdb.client.generated.SavedQueryLanguage;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#saveQuery}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class SaveQueryOptions {

  /** No option is set. */
  public static final SaveQueryOptions DEFAULT = builder().build();

  private final @Nullable String title;
  private final @Nullable ObjectNode params;
  private final @Nullable QueryView view;
  private final @Nullable SavedQueryLanguage language;
  private final @Nullable Long ifVersion;

  private SaveQueryOptions(Builder builder) {
    title = builder.title;
    params = builder.params;
    view = builder.view;
    language = builder.language;
    ifVersion = builder.ifVersion;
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
   * Its display title. Default: its name.
   *
   * @return the value, or null if unset
   */
  public @Nullable String title() {
    return title;
  }

  /**
   * The initial values of its bind parameters.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode params() {
    return params;
  }

  /**
   * Its preferred view. Default: a table.
   *
   * @return the value, or null if unset
   */
  public @Nullable QueryView view() {
    return view;
  }

  /**
   * Its language. In SQL, {@code params} has the value of {@code $name} under {@code name}.
   * Default: aql.
   *
   * @return the value, or null if unset
   */
  public @Nullable SavedQueryLanguage language() {
    return language;
  }

  /**
   * Fail with precondition_failed unless the saved query has this {@code version}; 0 requires that
   * there is none.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long ifVersion() {
    return ifVersion;
  }

  /** A builder for {@link SaveQueryOptions}. */
  public static final class Builder {

    private @Nullable String title;
    private @Nullable ObjectNode params;
    private @Nullable QueryView view;
    private @Nullable SavedQueryLanguage language;
    private @Nullable Long ifVersion;

    private Builder() {}

    /**
     * Its display title. Default: its name.
     *
     * @param title the value
     * @return this builder
     */
    public Builder title(String title) {
      this.title = title;
      return this;
    }

    /**
     * The initial values of its bind parameters.
     *
     * @param params the value
     * @return this builder
     */
    public Builder params(ObjectNode params) {
      this.params = params;
      return this;
    }

    /**
     * Its preferred view. Default: a table.
     *
     * @param view the value
     * @return this builder
     */
    public Builder view(QueryView view) {
      this.view = view;
      return this;
    }

    /**
     * Its language. In SQL, {@code params} has the value of {@code $name} under {@code name}.
     * Default: aql.
     *
     * @param language the value
     * @return this builder
     */
    public Builder language(SavedQueryLanguage language) {
      this.language = language;
      return this;
    }

    /**
     * Fail with precondition_failed unless the saved query has this {@code version}; 0 requires
     * that there is none.
     *
     * @param ifVersion the value
     * @return this builder
     */
    public Builder ifVersion(long ifVersion) {
      this.ifVersion = ifVersion;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public SaveQueryOptions build() {
      return new SaveQueryOptions(this);
    }
  }
}
