package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options for a write of one entity. Immutable; created with {@link #builder()}. */
public final class WriteOptions {

  /** Uses the client's defaults. */
  public static final WriteOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable Duration timeout;
  private final @Nullable VersionMatch ifMatch;
  private final boolean ifAbsent;
  private final @Nullable String idempotencyKey;
  private final boolean withoutKey;
  private final @Nullable Consumer<WriteInfo> onWrite;

  private WriteOptions(Builder builder) {
    namespace = builder.namespace;
    timeout = builder.timeout;
    ifMatch = builder.ifMatch;
    ifAbsent = builder.ifAbsent;
    idempotencyKey = builder.idempotencyKey;
    withoutKey = builder.withoutKey;
    onWrite = builder.onWrite;
    if (withoutKey && idempotencyKey != null) {
      throw new ConfigurationException(
          "idempotencyKey and withoutIdempotencyKey cannot be combined");
    }
  }

  /**
   * Creates a builder with the default values.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Writes only if the entity has this version.
   *
   * @param version the version that the entity must have
   * @return options with that condition
   */
  public static WriteOptions ifVersion(long version) {
    return builder().ifMatch(version).build();
  }

  /**
   * Writes only if the entity has this revision.
   *
   * @param revision the {@code _rev} of a document
   * @return options with that condition
   */
  public static WriteOptions ifVersion(String revision) {
    return builder().ifMatch(revision).build();
  }

  /**
   * Writes only if there is no entity yet.
   *
   * @return options with that condition
   */
  public static WriteOptions ifNew() {
    return builder().ifAbsent().build();
  }

  /**
   * The namespace of the collection.
   *
   * @return the namespace, or null for the client's default
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * The timeout of the call, including retries and backoff.
   *
   * @return the limit, or null for the client's default
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /**
   * Writes only if the entity has one of these versions.
   *
   * @return the versions, null for no condition
   */
  public @Nullable VersionMatch ifMatch() {
    return ifMatch;
  }

  /**
   * Whether to write only if there is no entity yet.
   *
   * @return true if so
   */
  public boolean ifAbsent() {
    return ifAbsent;
  }

  /**
   * The idempotency key, which the server uses to deduplicate the write.
   *
   * @return the key, or null to generate one
   */
  public @Nullable String idempotencyKey() {
    return idempotencyKey;
  }

  /**
   * Whether the idempotency key is omitted. Such a write is not retried once it may have reached a
   * server.
   *
   * @return true if so
   */
  public boolean withoutKey() {
    return withoutKey;
  }

  /**
   * Returns the callback for writes.
   *
   * @return it, or null if there is none
   */
  public @Nullable Consumer<WriteInfo> onWrite() {
    return onWrite;
  }

  /** A builder for {@link WriteOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable Duration timeout;
    private @Nullable VersionMatch ifMatch;
    private boolean ifAbsent;
    private @Nullable String idempotencyKey;
    private boolean withoutKey;
    private @Nullable Consumer<WriteInfo> onWrite;

    private Builder() {}

    /**
     * The namespace of the collection.
     *
     * @param namespace overrides the client's default namespace
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = Checks.name(namespace, "namespace");
      return this;
    }

    /**
     * The timeout of the call, including retries and backoff.
     *
     * @param timeout for the whole call, at most a day
     * @return this builder
     */
    public Builder timeout(Duration timeout) {
      this.timeout = Checks.timeout(timeout);
      return this;
    }

    /**
     * Writes only if the entity has one of these versions.
     *
     * @param ifMatch the versions, or any
     * @return this builder
     */
    public Builder ifMatch(VersionMatch ifMatch) {
      this.ifMatch = ifMatch;
      return this;
    }

    /**
     * The idempotency key, which the server uses to deduplicate the write.
     *
     * @param idempotencyKey 1 to 255 visible ASCII characters
     * @return this builder
     */
    public Builder idempotencyKey(String idempotencyKey) {
      this.idempotencyKey = Checks.idempotencyKey(idempotencyKey);
      return this;
    }

    /**
     * Writes only if the entity has one of these versions.
     *
     * @param versions at least one
     * @return this builder
     */
    public Builder ifMatch(long... versions) {
      return ifMatch(VersionMatch.of(versions));
    }

    /**
     * Writes only if the entity has this revision.
     *
     * @param revision the {@code _rev} of a document
     * @return this builder
     */
    public Builder ifMatch(String revision) {
      return ifMatch(VersionMatch.parseRevision(revision));
    }

    /**
     * Writes only if the entity does not exist ({@code If-None-Match: *}).
     *
     * @param versions {@link VersionMatch#any()}
     * @return this builder
     * @throws ConfigurationException for any other value
     */
    public Builder ifNoneMatch(VersionMatch versions) {
      if (!versions.equals(VersionMatch.any())) {
        throw new ConfigurationException(
            "ifNoneMatch on a write must be VersionMatch.any(), got " + versions);
      }
      return ifAbsent();
    }

    /**
     * Writes only if there is no entity yet.
     *
     * @return this builder
     */
    public Builder ifAbsent() {
      this.ifAbsent = true;
      return this;
    }

    /**
     * Omits the idempotency key. The write is then not retried once it may have reached a server.
     *
     * @return this builder
     */
    public Builder withoutIdempotencyKey() {
      this.withoutKey = true;
      return this;
    }

    /**
     * Reports each write that the call adds to the history, before the call ends.
     *
     * @param onWrite receives its id
     * @return this builder
     */
    public Builder onWrite(Consumer<WriteInfo> onWrite) {
      this.onWrite = onWrite;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     * @throws dev.themisdb.client.errors.ConfigurationException if the options conflict
     */
    public WriteOptions build() {
      return new WriteOptions(this);
    }
  }
}
