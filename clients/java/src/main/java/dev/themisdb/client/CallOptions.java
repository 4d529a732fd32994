package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options for catalog, cluster and batch calls. Immutable; created with {@link #builder()}. */
public final class CallOptions {

  /** Uses the client's defaults. */
  public static final CallOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable Duration timeout;
  private final @Nullable String idempotencyKey;
  private final boolean withoutKey;
  private final @Nullable Consumer<WriteInfo> onWrite;
  private final boolean inBatches;

  private CallOptions(Builder builder) {
    namespace = builder.namespace;
    timeout = builder.timeout;
    idempotencyKey = builder.idempotencyKey;
    withoutKey = builder.withoutKey;
    onWrite = builder.onWrite;
    inBatches = builder.inBatches;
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

  /** Returns a copy with the given namespace. */
  CallOptions within(String targetNamespace) {
    Builder copy = builder().namespace(targetNamespace);
    copy.timeout = timeout;
    copy.idempotencyKey = idempotencyKey;
    copy.withoutKey = withoutKey;
    copy.inBatches = inBatches;
    copy.onWrite = onWrite;
    return copy.build();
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

  /**
   * Whether a large write by a filter commits batch by batch.
   *
   * @return true if so
   */
  public boolean inBatches() {
    return inBatches;
  }

  /** A builder for {@link CallOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable Duration timeout;
    private @Nullable String idempotencyKey;
    private boolean withoutKey;
    private @Nullable Consumer<WriteInfo> onWrite;
    private boolean inBatches;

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
     * Lets {@code updateWhere} and {@code deleteWhere} write more than a million documents. They
     * are then not atomic: a failure leaves the earlier batches written.
     *
     * @param inBatches whether a large write commits batch by batch
     * @return this builder
     */
    public Builder inBatches(boolean inBatches) {
      this.inBatches = inBatches;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     * @throws dev.themisdb.client.errors.ConfigurationException if the options conflict
     */
    public CallOptions build() {
      return new CallOptions(this);
    }
  }
}
