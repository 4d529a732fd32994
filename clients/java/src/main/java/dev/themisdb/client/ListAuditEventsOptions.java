// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#listAuditEvents}. Unset options keep their current
 * value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class ListAuditEventsOptions {

  /** No option is set. */
  public static final ListAuditEventsOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable String user;
  private final @Nullable String kind;
  private final @Nullable String operation;
  private final @Nullable String since;
  private final @Nullable String until;
  private final @Nullable String collection;
  private final @Nullable Long limit;
  private final @Nullable String page;

  private ListAuditEventsOptions(Builder builder) {
    namespace = builder.namespace;
    user = builder.user;
    kind = builder.kind;
    operation = builder.operation;
    since = builder.since;
    until = builder.until;
    collection = builder.collection;
    limit = builder.limit;
    page = builder.page;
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
   * Only the events of this namespace.
   *
   * @return the value, or null if unset
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * Only the events of this user.
   *
   * @return the value, or null if unset
   */
  public @Nullable String user() {
    return user;
  }

  /**
   * Only events of this AuditKind.
   *
   * @return the value, or null if unset
   */
  public @Nullable String kind() {
    return kind;
  }

  /**
   * Only the events of the operation with this id, or else of those whose ids contain all these
   * words, in any case.
   *
   * @return the value, or null if unset
   */
  public @Nullable String operation() {
    return operation;
  }

  /**
   * Only events at or after this time (RFC 3339).
   *
   * @return the value, or null if unset
   */
  public @Nullable String since() {
    return since;
  }

  /**
   * Only events before this time (RFC 3339).
   *
   * @return the value, or null if unset
   */
  public @Nullable String until() {
    return until;
  }

  /**
   * Only the events that name a collection of this name.
   *
   * @return the value, or null if unset
   */
  public @Nullable String collection() {
    return collection;
  }

  /**
   * The maximum number of items per page. A page may have fewer; only a missing cursor marks the
   * last page.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long limit() {
    return limit;
  }

  /**
   * The previous page's {@code next_page}, as received. Repeat the filters with it.
   *
   * @return the value, or null if unset
   */
  public @Nullable String page() {
    return page;
  }

  /** A builder for {@link ListAuditEventsOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable String user;
    private @Nullable String kind;
    private @Nullable String operation;
    private @Nullable String since;
    private @Nullable String until;
    private @Nullable String collection;
    private @Nullable Long limit;
    private @Nullable String page;

    private Builder() {}

    /**
     * Only the events of this namespace.
     *
     * @param namespace the value
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Only the events of this user.
     *
     * @param user the value
     * @return this builder
     */
    public Builder user(String user) {
      this.user = user;
      return this;
    }

    /**
     * Only events of this AuditKind.
     *
     * @param kind the value
     * @return this builder
     */
    public Builder kind(String kind) {
      this.kind = kind;
      return this;
    }

    /**
     * Only the events of the operation with this id, or else of those whose ids contain all these
     * words, in any case.
     *
     * @param operation the value
     * @return this builder
     */
    public Builder operation(String operation) {
      this.operation = operation;
      return this;
    }

    /**
     * Only events at or after this time (RFC 3339).
     *
     * @param since the value
     * @return this builder
     */
    public Builder since(String since) {
      this.since = since;
      return this;
    }

    /**
     * Only events before this time (RFC 3339).
     *
     * @param until the value
     * @return this builder
     */
    public Builder until(String until) {
      this.until = until;
      return this;
    }

    /**
     * Only the events that name a collection of this name.
     *
     * @param collection the value
     * @return this builder
     */
    public Builder collection(String collection) {
      this.collection = collection;
      return this;
    }

    /**
     * The maximum number of items per page. A page may have fewer; only a missing cursor marks the
     * last page.
     *
     * @param limit the value
     * @return this builder
     */
    public Builder limit(long limit) {
      this.limit = limit;
      return this;
    }

    /**
     * The previous page's {@code next_page}, as received. Repeat the filters with it.
     *
     * @param page the value
     * @return this builder
     */
    public Builder page(String page) {
      this.page = page;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public ListAuditEventsOptions build() {
      return new ListAuditEventsOptions(this);
    }
  }
}
