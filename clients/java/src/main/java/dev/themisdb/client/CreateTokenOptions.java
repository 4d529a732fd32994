// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createToken}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class CreateTokenOptions {

  /** Nothing is named. */
  public static final CreateTokenOptions DEFAULT = builder().build();

  private final @Nullable String user;
  private final @Nullable Duration ttl;
  private final @Nullable List<String> namespaces;
  private final @Nullable Boolean readOnly;
  private final @Nullable String description;

  private CreateTokenOptions(Builder builder) {
    user = builder.user;
    ttl = builder.ttl;
    namespaces = builder.namespaces;
    readOnly = builder.readOnly;
    description = builder.description;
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
   * Its user. Default: the caller.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String user() {
    return user;
  }

  /**
   * Its lifetime in seconds. Default: 90 days.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration ttl() {
    return ttl;
  }

  /**
   * Limits it to these namespaces, without any right to the cluster.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> namespaces() {
    return namespaces;
  }

  /**
   * Limits it to reading.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean readOnly() {
    return readOnly;
  }

  /**
   * What it is for.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String description() {
    return description;
  }

  /** Makes {@link CreateTokenOptions}. */
  public static final class Builder {

    private @Nullable String user;
    private @Nullable Duration ttl;
    private @Nullable List<String> namespaces;
    private @Nullable Boolean readOnly;
    private @Nullable String description;

    private Builder() {}

    /**
     * Its user. Default: the caller.
     *
     * @param user what to take
     * @return this
     */
    public Builder user(String user) {
      this.user = user;
      return this;
    }

    /**
     * Its lifetime in seconds. Default: 90 days.
     *
     * @param ttl what to take
     * @return this
     */
    public Builder ttl(Duration ttl) {
      this.ttl = ttl;
      return this;
    }

    /**
     * Limits it to these namespaces, without any right to the cluster.
     *
     * @param namespaces what to take
     * @return this
     */
    public Builder namespaces(List<String> namespaces) {
      this.namespaces = List.copyOf(namespaces);
      return this;
    }

    /**
     * Limits it to reading.
     *
     * @param readOnly what to take
     * @return this
     */
    public Builder readOnly(boolean readOnly) {
      this.readOnly = readOnly;
      return this;
    }

    /**
     * What it is for.
     *
     * @param description what to take
     * @return this
     */
    public Builder description(String description) {
      this.description = description;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public CreateTokenOptions build() {
      return new CreateTokenOptions(this);
    }
  }
}
