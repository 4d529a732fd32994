package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Options for a read. Immutable; created with {@link #builder()}. */
public final class ReadOptions {

  /** Uses the client's defaults. */
  public static final ReadOptions DEFAULT = builder().build();

  private final @Nullable String namespace;
  private final @Nullable Duration timeout;
  private final @Nullable Consistency consistency;
  private final @Nullable Duration maxLag;

  private ReadOptions(Builder builder) {
    namespace = builder.namespace;
    timeout = builder.timeout;
    consistency = builder.consistency;
    maxLag = builder.maxLag;
    ReadChecks.check(consistency, maxLag);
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
   * Reads from any replica, regardless of lag.
   *
   * @return options for {@link Consistency#EVENTUAL}
   */
  public static ReadOptions eventual() {
    return builder().consistency(Consistency.EVENTUAL).build();
  }

  /**
   * Reads all shards from one snapshot.
   *
   * @return options for {@link Consistency#SNAPSHOT}
   */
  public static ReadOptions snapshot() {
    return builder().consistency(Consistency.SNAPSHOT).build();
  }

  /**
   * Reads from any replica within a staleness bound.
   *
   * @param maxLag the maximum replication lag
   * @return options for {@link Consistency#BOUNDED}
   */
  public static ReadOptions bounded(Duration maxLag) {
    return builder().consistency(Consistency.BOUNDED).maxLag(maxLag).build();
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
   * The read consistency.
   *
   * @return the level, or null for the client's default
   */
  public @Nullable Consistency consistency() {
    return consistency;
  }

  /**
   * The maximum replication lag of a bounded read.
   *
   * @return the lag, or null for the client's default
   */
  public @Nullable Duration maxLag() {
    return maxLag;
  }

  /** A builder for {@link ReadOptions}. */
  public static final class Builder {

    private @Nullable String namespace;
    private @Nullable Duration timeout;
    private @Nullable Consistency consistency;
    private @Nullable Duration maxLag;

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
     * The read consistency.
     *
     * @param consistency the level
     * @return this builder
     */
    public Builder consistency(Consistency consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * The maximum replication lag of a bounded read.
     *
     * @param maxLag at most an hour; requires {@link Consistency#BOUNDED}, here or on the client; 0
     *     reads from the leader
     * @return this builder
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     * @throws dev.themisdb.client.errors.ConfigurationException if the options conflict
     */
    public ReadOptions build() {
      return new ReadOptions(this);
    }
  }
}
