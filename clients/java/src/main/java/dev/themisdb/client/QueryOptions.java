// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#query} and {@link ThemisClient#stream} and {@link
 * ThemisClient#explain}. What is not named is as it was, or as the server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class QueryOptions {

  /** Nothing is named. */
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
  private final @Nullable List<String> rules;
  private final @Nullable String idempotencyKey;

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
    rules = builder.rules;
    idempotencyKey = builder.idempotencyKey;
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
   * How long a call may take, attempts and waits included.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /**
   * Where collections are looked for. Without it, {@code default}.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * How many rows an answer has at most. Without it, 1000.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer batchSize() {
    return batchSize;
  }

  /**
   * An id for the query, so that it can be stopped before it answers. Without it, the server makes
   * one.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String queryId() {
    return queryId;
  }

  /**
   * Whether to say in {@code stats.full_count} how many rows there would be without the last LIMIT.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean fullCount() {
    return fullCount;
  }

  /**
   * Whether to say in {@code count} how many rows there are in all, which computes them all first.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean count() {
    return count;
  }

  /**
   * Whether to measure each step.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean profile() {
    return profile;
  }

  /**
   * Whether rows are computed as they are fetched. Without it, they are.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean stream() {
    return stream;
  }

  /**
   * After how many milliseconds of work the query is ended.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration maxRuntime() {
    return maxRuntime;
  }

  /**
   * How many bytes of memory it may take.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Long memoryLimit() {
    return memoryLimit;
  }

  /**
   * Whether a warning ends the query as an error.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean failOnWarning() {
    return failOnWarning;
  }

  /**
   * How many warnings are answered at most. Without it, 10.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Integer maxWarningCount() {
    return maxWarningCount;
  }

  /**
   * How fresh what it reads must be, as for entities. Without it, strong.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Consistency consistency() {
    return consistency;
  }

  /**
   * With bounded consistency, how far behind a replica may be, in milliseconds. Without it, 5000.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration maxLag() {
    return maxLag;
  }

  /**
   * Whether what is in memory of earlier questions may be used: whole answers while nothing that
   * they read has changed, and columns. Without it, it may.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Boolean cache() {
    return cache;
  }

  /**
   * After how many seconds a cursor that nobody asks ends. Without it, 60.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Duration idleTtl() {
    return idleTtl;
  }

  /**
   * {@code -name} switches a rule off and {@code +name} on; {@code -all} and {@code +all} all of
   * them. In the order given.
   *
   * @return what was named, null if it was not
   */
  public @Nullable List<String> rules() {
    return rules;
  }

  /**
   * Names one query that writes: asked again with this key, it writes nothing twice.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String idempotencyKey() {
    return idempotencyKey;
  }

  /** Makes {@link QueryOptions}. */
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
    private @Nullable List<String> rules;
    private @Nullable String idempotencyKey;

    private Builder() {}

    /**
     * How long a call may take, attempts and waits included.
     *
     * @param timeout what to take
     * @return this
     */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * Where collections are looked for. Without it, {@code default}.
     *
     * @param namespace what to take
     * @return this
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * How many rows an answer has at most. Without it, 1000.
     *
     * @param batchSize what to take
     * @return this
     */
    public Builder batchSize(int batchSize) {
      this.batchSize = batchSize;
      return this;
    }

    /**
     * An id for the query, so that it can be stopped before it answers. Without it, the server
     * makes one.
     *
     * @param queryId what to take
     * @return this
     */
    public Builder queryId(String queryId) {
      this.queryId = queryId;
      return this;
    }

    /**
     * Whether to say in {@code stats.full_count} how many rows there would be without the last
     * LIMIT.
     *
     * @param fullCount what to take
     * @return this
     */
    public Builder fullCount(boolean fullCount) {
      this.fullCount = fullCount;
      return this;
    }

    /**
     * Whether to say in {@code count} how many rows there are in all, which computes them all
     * first.
     *
     * @param count what to take
     * @return this
     */
    public Builder count(boolean count) {
      this.count = count;
      return this;
    }

    /**
     * Whether to measure each step.
     *
     * @param profile what to take
     * @return this
     */
    public Builder profile(boolean profile) {
      this.profile = profile;
      return this;
    }

    /**
     * Whether rows are computed as they are fetched. Without it, they are.
     *
     * @param stream what to take
     * @return this
     */
    public Builder stream(boolean stream) {
      this.stream = stream;
      return this;
    }

    /**
     * After how many milliseconds of work the query is ended.
     *
     * @param maxRuntime what to take
     * @return this
     */
    public Builder maxRuntime(Duration maxRuntime) {
      this.maxRuntime = maxRuntime;
      return this;
    }

    /**
     * How many bytes of memory it may take.
     *
     * @param memoryLimit what to take
     * @return this
     */
    public Builder memoryLimit(long memoryLimit) {
      this.memoryLimit = memoryLimit;
      return this;
    }

    /**
     * Whether a warning ends the query as an error.
     *
     * @param failOnWarning what to take
     * @return this
     */
    public Builder failOnWarning(boolean failOnWarning) {
      this.failOnWarning = failOnWarning;
      return this;
    }

    /**
     * How many warnings are answered at most. Without it, 10.
     *
     * @param maxWarningCount what to take
     * @return this
     */
    public Builder maxWarningCount(int maxWarningCount) {
      this.maxWarningCount = maxWarningCount;
      return this;
    }

    /**
     * How fresh what it reads must be, as for entities. Without it, strong.
     *
     * @param consistency what to take
     * @return this
     */
    public Builder consistency(Consistency consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * With bounded consistency, how far behind a replica may be, in milliseconds. Without it, 5000.
     *
     * @param maxLag what to take
     * @return this
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * Whether what is in memory of earlier questions may be used: whole answers while nothing that
     * they read has changed, and columns. Without it, it may.
     *
     * @param cache what to take
     * @return this
     */
    public Builder cache(boolean cache) {
      this.cache = cache;
      return this;
    }

    /**
     * After how many seconds a cursor that nobody asks ends. Without it, 60.
     *
     * @param idleTtl what to take
     * @return this
     */
    public Builder idleTtl(Duration idleTtl) {
      this.idleTtl = idleTtl;
      return this;
    }

    /**
     * {@code -name} switches a rule off and {@code +name} on; {@code -all} and {@code +all} all of
     * them. In the order given.
     *
     * @param rules what to take
     * @return this
     */
    public Builder rules(List<String> rules) {
      this.rules = List.copyOf(rules);
      return this;
    }

    /**
     * Names one query that writes: asked again with this key, it writes nothing twice.
     *
     * @param idempotencyKey what to take
     * @return this
     */
    public Builder idempotencyKey(String idempotencyKey) {
      this.idempotencyKey = idempotencyKey;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public QueryOptions build() {
      return new QueryOptions(this);
    }
  }
}
