package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.ChangeType;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Options for a change feed. Immutable; created with {@link #builder()}. */
public final class ChangeFeedOptions {

  /** All changes from now on. */
  public static final ChangeFeedOptions DEFAULT = builder().build();

  private final String since;
  private final List<ChangeType> types;
  private final String keyPrefix;
  private final Map<String, ?> filter;
  private final boolean follow;
  private final @Nullable String namespace;
  private final @Nullable Duration timeout;

  private ChangeFeedOptions(Builder builder) {
    since = builder.since;
    types = builder.types;
    keyPrefix = builder.keyPrefix;
    filter = builder.filter;
    follow = builder.follow;
    namespace = builder.namespace;
    timeout = builder.timeout;
  }

  /**
   * Creates a builder with the default values.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  ChangeFeedOptions withFilter(Map<String, ?> other) {
    return toBuilder().filter(other).build();
  }

  private Builder toBuilder() {
    Builder copy = builder();
    copy.namespace = namespace;
    copy.since = since;
    copy.types = types;
    copy.keyPrefix = keyPrefix;
    copy.filter = filter;
    copy.follow = follow;
    copy.timeout = timeout;
    return copy;
  }

  /**
   * The start position: "start" (every existing document as a put, then the changes), "now", or a
   * saved position.
   *
   * @return the position; "now" by default
   */
  public String since() {
    return since;
  }

  /**
   * Only changes of these types.
   *
   * @return the types; empty for all
   */
  public List<ChangeType> types() {
    return types;
  }

  /**
   * Only keys that begin with this.
   *
   * @return the prefix; empty for all keys
   */
  public String keyPrefix() {
    return keyPrefix;
  }

  /**
   * A condition on the document, such as {@code {"total": {"$gt": 100}}}. An update that does not
   * meet it is delivered as a leave.
   *
   * @return the condition; empty for none
   */
  public Map<String, ?> filter() {
    return filter;
  }

  /**
   * Whether to wait for further changes. False ends the feed after those made so far.
   *
   * @return true by default
   */
  public boolean follow() {
    return follow;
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
   * How long to keep reconnecting while no node responds.
   *
   * @return the limit, or null for the client's default
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /** A builder for {@link ChangeFeedOptions}. */
  public static final class Builder {

    private String since = "now";
    private List<ChangeType> types = List.of();
    private String keyPrefix = "";
    private Map<String, ?> filter = Map.of();
    private boolean follow = true;
    private @Nullable String namespace;
    private @Nullable Duration timeout;

    private Builder() {}

    /**
     * The start position: "start" (every existing document as a put, then the changes), "now", or a
     * saved position.
     *
     * @param since the position
     * @return this builder
     */
    public Builder since(String since) {
      if (since.isEmpty()) {
        throw new ConfigurationException("since must be \"start\", \"now\" or a position");
      }
      this.since = since;
      return this;
    }

    /**
     * Starts at a time within the history. Changes of about a second before it may arrive too.
     *
     * @param time the time
     * @return this builder
     */
    public Builder since(Instant time) {
      return since(time.toString());
    }

    /**
     * Only changes of these types.
     *
     * @param types at least one
     * @return this builder
     */
    public Builder types(ChangeType... types) {
      if (types.length == 0) {
        throw new ConfigurationException("types must name at least one type of change");
      }
      this.types = List.of(types);
      return this;
    }

    /**
     * Only keys that begin with this.
     *
     * @param keyPrefix the prefix
     * @return this builder
     */
    public Builder keyPrefix(String keyPrefix) {
      this.keyPrefix = keyPrefix;
      return this;
    }

    /**
     * A condition on the document, such as {@code {"total": {"$gt": 100}}}. An update that does not
     * meet it is delivered as a leave.
     *
     * @param filter the condition
     * @return this builder
     */
    public Builder filter(Map<String, ?> filter) {
      this.filter = Collections.unmodifiableMap(new LinkedHashMap<>(filter));
      return this;
    }

    /**
     * Whether to wait for further changes. False ends the feed after those made so far.
     *
     * @param follow true by default
     * @return this builder
     */
    public Builder follow(boolean follow) {
      this.follow = follow;
      return this;
    }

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
     * How long to keep reconnecting while no node responds.
     *
     * @param timeout at most a day
     * @return this builder
     */
    public Builder timeout(Duration timeout) {
      this.timeout = Checks.timeout(timeout);
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public ChangeFeedOptions build() {
      return new ChangeFeedOptions(this);
    }
  }
}
