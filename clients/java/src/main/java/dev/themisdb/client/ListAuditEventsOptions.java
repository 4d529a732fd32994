// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#listAuditEvents}. What is not named is as it was, or as
 * the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class ListAuditEventsOptions {

  /** Nothing is named. */
  public static final ListAuditEventsOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable String user;
  private final @Nullable String kind;
  private final @Nullable String operation;
  private final @Nullable String since;
  private final @Nullable String until;
  private final @Nullable String page;

  private ListAuditEventsOptions(Builder builder) {
    namespace = builder.namespace;
    user = builder.user;
    kind = builder.kind;
    operation = builder.operation;
    since = builder.since;
    until = builder.until;
    page = builder.page;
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
   * Only the events of this namespace.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * Only the events of this user.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String user() {
    return user;
  }

  /**
   * Only events of this AuditKind.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String kind() {
    return kind;
  }

  /**
   * Only the events of the operation with this id.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String operation() {
    return operation;
  }

  /**
   * Only events at or after this time (RFC 3339).
   *
   * @return what was named, null if it was not
   */
  public @Nullable String since() {
    return since;
  }

  /**
   * Only events before this time (RFC 3339).
   *
   * @return what was named, null if it was not
   */
  public @Nullable String until() {
    return until;
  }

  /**
   * The previous page's {@code next_page}, as received. Repeat the filters with it.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String page() {
    return page;
  }

  /** Makes {@link ListAuditEventsOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable String user;
    private @Nullable String kind;
    private @Nullable String operation;
    private @Nullable String since;
    private @Nullable String until;
    private @Nullable String page;

    private Builder() {}

    /**
     * Only the events of this namespace.
     *
     * @param namespace what to take
     * @return this
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Only the events of this user.
     *
     * @param user what to take
     * @return this
     */
    public Builder user(String user) {
      this.user = user;
      return this;
    }

    /**
     * Only events of this AuditKind.
     *
     * @param kind what to take
     * @return this
     */
    public Builder kind(String kind) {
      this.kind = kind;
      return this;
    }

    /**
     * Only the events of the operation with this id.
     *
     * @param operation what to take
     * @return this
     */
    public Builder operation(String operation) {
      this.operation = operation;
      return this;
    }

    /**
     * Only events at or after this time (RFC 3339).
     *
     * @param since what to take
     * @return this
     */
    public Builder since(String since) {
      this.since = since;
      return this;
    }

    /**
     * Only events before this time (RFC 3339).
     *
     * @param until what to take
     * @return this
     */
    public Builder until(String until) {
      this.until = until;
      return this;
    }

    /**
     * The previous page's {@code next_page}, as received. Repeat the filters with it.
     *
     * @param page what to take
     * @return this
     */
    public Builder page(String page) {
      this.page = page;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public ListAuditEventsOptions build() {
      return new ListAuditEventsOptions(this);
    }
  }
}
