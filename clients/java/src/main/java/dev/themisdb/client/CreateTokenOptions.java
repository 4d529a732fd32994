// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createToken}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CreateTokenOptions {

  /** No option is set. */
  public static final CreateTokenOptions DEFAULT = builder().build();

  private final @Nullable String user;
  private final @Nullable Duration ttl;
  private final @Nullable List<String> namespaces;
  private final @Nullable Boolean readOnly;
  private final @Nullable String description;
  private final @Nullable String savedQuery;
  private final @Nullable List<String> queryParameters;

  private CreateTokenOptions(Builder builder) {
    user = builder.user;
    ttl = builder.ttl;
    namespaces = builder.namespaces;
    readOnly = builder.readOnly;
    description = builder.description;
    savedQuery = builder.savedQuery;
    queryParameters = builder.queryParameters;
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
   * Its user. Default: the caller.
   *
   * @return the value, or null if unset
   */
  public @Nullable String user() {
    return user;
  }

  /**
   * Its lifetime in seconds. Default: 90 days.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration ttl() {
    return ttl;
  }

  /**
   * Limits it to these namespaces, without any right to the cluster.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> namespaces() {
    return namespaces;
  }

  /**
   * Limits it to reading.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean readOnly() {
    return readOnly;
  }

  /**
   * What it is for.
   *
   * @return the value, or null if unset
   */
  public @Nullable String description() {
    return description;
  }

  /**
   * Limits it to fetching the rows of this saved query, until the query changes. It needs exactly
   * one namespace.
   *
   * @return the value, or null if unset
   */
  public @Nullable String savedQuery() {
    return savedQuery;
  }

  /**
   * The bind parameters of {@code saved_query} that its holder may set. Default: none.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> queryParameters() {
    return queryParameters;
  }

  /** A builder for {@link CreateTokenOptions}. */
  public static final class Builder {

    private @Nullable String user;
    private @Nullable Duration ttl;
    private @Nullable List<String> namespaces;
    private @Nullable Boolean readOnly;
    private @Nullable String description;
    private @Nullable String savedQuery;
    private @Nullable List<String> queryParameters;

    private Builder() {}

    /**
     * Its user. Default: the caller.
     *
     * @param user the value
     * @return this builder
     */
    public Builder user(String user) {
      this.user = user;
      return this;
    }

    /**
     * Its lifetime in seconds. Default: 90 days.
     *
     * @param ttl the value
     * @return this builder
     */
    public Builder ttl(Duration ttl) {
      this.ttl = ttl;
      return this;
    }

    /**
     * Limits it to these namespaces, without any right to the cluster.
     *
     * @param namespaces the value
     * @return this builder
     */
    public Builder namespaces(List<String> namespaces) {
      this.namespaces = List.copyOf(namespaces);
      return this;
    }

    /**
     * Limits it to reading.
     *
     * @param readOnly the value
     * @return this builder
     */
    public Builder readOnly(boolean readOnly) {
      this.readOnly = readOnly;
      return this;
    }

    /**
     * What it is for.
     *
     * @param description the value
     * @return this builder
     */
    public Builder description(String description) {
      this.description = description;
      return this;
    }

    /**
     * Limits it to fetching the rows of this saved query, until the query changes. It needs exactly
     * one namespace.
     *
     * @param savedQuery the value
     * @return this builder
     */
    public Builder savedQuery(String savedQuery) {
      this.savedQuery = savedQuery;
      return this;
    }

    /**
     * The bind parameters of {@code saved_query} that its holder may set. Default: none.
     *
     * @param queryParameters the value
     * @return this builder
     */
    public Builder queryParameters(List<String> queryParameters) {
      this.queryParameters = List.copyOf(queryParameters);
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CreateTokenOptions build() {
      return new CreateTokenOptions(this);
    }
  }
}
