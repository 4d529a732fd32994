// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#query} and {@link ThemisClient#stream} and {@link
 * ThemisClient#explain}. Unset options keep their current value or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class QueryOptions {

  /** No option is set. */
  public static final QueryOptions DEFAULT = builder().build();

  private final @Nullable Duration timeout;
  private final @Nullable String namespace;
  private final @Nullable Integer batchSize;
  private final @Nullable String queryId;
  private final @Nullable Boolean fullCount;
  private final @Nullable Boolean count;
  private final @Nullable Boolean profile;
  private final @Nullable Boolean stream;
  private final @Nullable Duration maxRuntime;
  private final @Nullable Long memoryLimit;
  private final @Nullable Boolean failOnWarning;
  private final @Nullable Integer maxWarningCount;
  private final @Nullable Consistency consistency;
  private final @Nullable Duration maxLag;
  private final @Nullable Boolean cache;
  private final @Nullable Duration idleTtl;
  private final @Nullable Boolean atomic;
  private final @Nullable Boolean inBatches;
  private final @Nullable List<String> rules;
  private final @Nullable String idempotencyKey;
  private final @Nullable Consumer<WriteInfo> onWrite;

  private QueryOptions(Builder builder) {
    timeout = builder.timeout;
    namespace = builder.namespace;
    batchSize = builder.batchSize;
    queryId = builder.queryId;
    fullCount = builder.fullCount;
    count = builder.count;
    profile = builder.profile;
    stream = builder.stream;
    maxRuntime = builder.maxRuntime;
    memoryLimit = builder.memoryLimit;
    failOnWarning = builder.failOnWarning;
    maxWarningCount = builder.maxWarningCount;
    consistency = builder.consistency;
    maxLag = builder.maxLag;
    cache = builder.cache;
    idleTtl = builder.idleTtl;
    atomic = builder.atomic;
    inBatches = builder.inBatches;
    rules = builder.rules;
    idempotencyKey = builder.idempotencyKey;
    onWrite = builder.onWrite;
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
   * The timeout of the call, including retries and backoff.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /**
   * The namespace of the collections. Default: {@code default}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * The maximum number of rows per response. Default: 1000.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer batchSize() {
    return batchSize;
  }

  /**
   * An id by which the query can be stopped before its first response. By default the server
   * generates one.
   *
   * @return the value, or null if unset
   */
  public @Nullable String queryId() {
    return queryId;
  }

  /**
   * Whether to report in {@code stats.full_count} the number of rows without the last LIMIT.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean fullCount() {
    return fullCount;
  }

  /**
   * Whether to report the total number of rows in {@code count}, which computes them all first.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean count() {
    return count;
  }

  /**
   * Whether to measure each step.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean profile() {
    return profile;
  }

  /**
   * Whether rows are computed as they are fetched. Default: true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean stream() {
    return stream;
  }

  /**
   * The limit on execution time in milliseconds.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration maxRuntime() {
    return maxRuntime;
  }

  /**
   * The memory limit in bytes.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long memoryLimit() {
    return memoryLimit;
  }

  /**
   * Whether a warning fails the query.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean failOnWarning() {
    return failOnWarning;
  }

  /**
   * The maximum number of warnings returned. Default: 10.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer maxWarningCount() {
    return maxWarningCount;
  }

  /**
   * The read consistency level, as for entities. With {@code snapshot} the query and its cursor
   * read one state of all shards, and it must not write. Default: strong.
   *
   * @return the value, or null if unset
   */
  public @Nullable Consistency consistency() {
    return consistency;
  }

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration maxLag() {
    return maxLag;
  }

  /**
   * Whether the result cache and the column cache may be used. A cached result is used only while
   * its inputs are unchanged. Default: true.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean cache() {
    return cache;
  }

  /**
   * The cursor's idle timeout in seconds. Default: 60.
   *
   * @return the value, or null if unset
   */
  public @Nullable Duration idleTtl() {
    return idleTtl;
  }

  /**
   * Whether the query is one strictly serializable transaction. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean atomic() {
    return atomic;
  }

  /**
   * Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size,
   * if it has one operation whose writes are independent. A failure then leaves the earlier batches
   * written. Default: false.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean inBatches() {
    return inBatches;
  }

  /**
   * {@code -name} disables a rule and {@code +name} enables it; {@code -all} and {@code +all} apply
   * to all. They take effect in order.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> rules() {
    return rules;
  }

  /**
   * Deduplicates a write query: repeating it with the same key does not write again.
   *
   * @return the value, or null if unset
   */
  public @Nullable String idempotencyKey() {
    return idempotencyKey;
  }

  /**
   * Receives the id of the query's write, if it has one, before the call ends.
   *
   * @return the value, or null if unset
   */
  public @Nullable Consumer<WriteInfo> onWrite() {
    return onWrite;
  }

  /** A builder for {@link QueryOptions}. */
  public static final class Builder {

    private @Nullable Duration timeout;
    private @Nullable String namespace;
    private @Nullable Integer batchSize;
    private @Nullable String queryId;
    private @Nullable Boolean fullCount;
    private @Nullable Boolean count;
    private @Nullable Boolean profile;
    private @Nullable Boolean stream;
    private @Nullable Duration maxRuntime;
    private @Nullable Long memoryLimit;
    private @Nullable Boolean failOnWarning;
    private @Nullable Integer maxWarningCount;
    private @Nullable Consistency consistency;
    private @Nullable Duration maxLag;
    private @Nullable Boolean cache;
    private @Nullable Duration idleTtl;
    private @Nullable Boolean atomic;
    private @Nullable Boolean inBatches;
    private @Nullable List<String> rules;
    private @Nullable String idempotencyKey;
    private @Nullable Consumer<WriteInfo> onWrite;

    private Builder() {}

    /**
     * The timeout of the call, including retries and backoff.
     *
     * @param timeout the value
     * @return this builder
     */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * The namespace of the collections. Default: {@code default}.
     *
     * @param namespace the value
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * The maximum number of rows per response. Default: 1000.
     *
     * @param batchSize the value
     * @return this builder
     */
    public Builder batchSize(int batchSize) {
      this.batchSize = batchSize;
      return this;
    }

    /**
     * An id by which the query can be stopped before its first response. By default the server
     * generates one.
     *
     * @param queryId the value
     * @return this builder
     */
    public Builder queryId(String queryId) {
      this.queryId = queryId;
      return this;
    }

    /**
     * Whether to report in {@code stats.full_count} the number of rows without the last LIMIT.
     *
     * @param fullCount the value
     * @return this builder
     */
    public Builder fullCount(boolean fullCount) {
      this.fullCount = fullCount;
      return this;
    }

    /**
     * Whether to report the total number of rows in {@code count}, which computes them all first.
     *
     * @param count the value
     * @return this builder
     */
    public Builder count(boolean count) {
      this.count = count;
      return this;
    }

    /**
     * Whether to measure each step.
     *
     * @param profile the value
     * @return this builder
     */
    public Builder profile(boolean profile) {
      this.profile = profile;
      return this;
    }

    /**
     * Whether rows are computed as they are fetched. Default: true.
     *
     * @param stream the value
     * @return this builder
     */
    public Builder stream(boolean stream) {
      this.stream = stream;
      return this;
    }

    /**
     * The limit on execution time in milliseconds.
     *
     * @param maxRuntime the value
     * @return this builder
     */
    public Builder maxRuntime(Duration maxRuntime) {
      this.maxRuntime = maxRuntime;
      return this;
    }

    /**
     * The memory limit in bytes.
     *
     * @param memoryLimit the value
     * @return this builder
     */
    public Builder memoryLimit(long memoryLimit) {
      this.memoryLimit = memoryLimit;
      return this;
    }

    /**
     * Whether a warning fails the query.
     *
     * @param failOnWarning the value
     * @return this builder
     */
    public Builder failOnWarning(boolean failOnWarning) {
      this.failOnWarning = failOnWarning;
      return this;
    }

    /**
     * The maximum number of warnings returned. Default: 10.
     *
     * @param maxWarningCount the value
     * @return this builder
     */
    public Builder maxWarningCount(int maxWarningCount) {
      this.maxWarningCount = maxWarningCount;
      return this;
    }

    /**
     * The read consistency level, as for entities. With {@code snapshot} the query and its cursor
     * read one state of all shards, and it must not write. Default: strong.
     *
     * @param consistency the value
     * @return this builder
     */
    public Builder consistency(Consistency consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.
     *
     * @param maxLag the value
     * @return this builder
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * Whether the result cache and the column cache may be used. A cached result is used only while
     * its inputs are unchanged. Default: true.
     *
     * @param cache the value
     * @return this builder
     */
    public Builder cache(boolean cache) {
      this.cache = cache;
      return this;
    }

    /**
     * The cursor's idle timeout in seconds. Default: 60.
     *
     * @param idleTtl the value
     * @return this builder
     */
    public Builder idleTtl(Duration idleTtl) {
      this.idleTtl = idleTtl;
      return this;
    }

    /**
     * Whether the query is one strictly serializable transaction. Default: false.
     *
     * @param atomic the value
     * @return this builder
     */
    public Builder atomic(boolean atomic) {
      this.atomic = atomic;
      return this;
    }

    /**
     * Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any
     * size, if it has one operation whose writes are independent. A failure then leaves the earlier
     * batches written. Default: false.
     *
     * @param inBatches the value
     * @return this builder
     */
    public Builder inBatches(boolean inBatches) {
      this.inBatches = inBatches;
      return this;
    }

    /**
     * {@code -name} disables a rule and {@code +name} enables it; {@code -all} and {@code +all}
     * apply to all. They take effect in order.
     *
     * @param rules the value
     * @return this builder
     */
    public Builder rules(List<String> rules) {
      this.rules = List.copyOf(rules);
      return this;
    }

    /**
     * Deduplicates a write query: repeating it with the same key does not write again.
     *
     * @param idempotencyKey the value
     * @return this builder
     */
    public Builder idempotencyKey(String idempotencyKey) {
      this.idempotencyKey = idempotencyKey;
      return this;
    }

    /**
     * Receives the id of the query's write, if it has one, before the call ends.
     *
     * @param onWrite the value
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
     */
    public QueryOptions build() {
      return new QueryOptions(this);
    }
  }
}
