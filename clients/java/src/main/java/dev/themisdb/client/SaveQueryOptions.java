// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.QueryView;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#saveQuery}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class SaveQueryOptions {

  /** Nothing is named. */
  public static final SaveQueryOptions DEFAULT = builder().build();

  private final @Nullable String title;
  private final @Nullable ObjectNode params;
  private final @Nullable QueryView view;

  private SaveQueryOptions(Builder builder) {
    title = builder.title;
    params = builder.params;
    view = builder.view;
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
   * Its display title. Default: its name.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String title() {
    return title;
  }

  /**
   * The initial values of its bind parameters.
   *
   * @return what was named, null if it was not
   */
  public @Nullable ObjectNode params() {
    return params;
  }

  /**
   * Its preferred view. Default: a table.
   *
   * @return what was named, null if it was not
   */
  public @Nullable QueryView view() {
    return view;
  }

  /** Makes {@link SaveQueryOptions}. */
  public static final class Builder {

    private @Nullable String title;
    private @Nullable ObjectNode params;
    private @Nullable QueryView view;

    private Builder() {}

    /**
     * Its display title. Default: its name.
     *
     * @param title what to take
     * @return this
     */
    public Builder title(String title) {
      this.title = title;
      return this;
    }

    /**
     * The initial values of its bind parameters.
     *
     * @param params what to take
     * @return this
     */
    public Builder params(ObjectNode params) {
      this.params = params;
      return this;
    }

    /**
     * Its preferred view. Default: a table.
     *
     * @param view what to take
     * @return this
     */
    public Builder view(QueryView view) {
      this.view = view;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public SaveQueryOptions build() {
      return new SaveQueryOptions(this);
    }
  }
}
