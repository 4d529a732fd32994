package dev.themisdb.client;

import dev.themisdb.client.core.Checks;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.ChangeType;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Options of a change feed. Immutable; made by {@link #builder()}. */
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
   * Starts from the defaults.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /** The same in a namespace. */
  ChangeFeedOptions within(String place) {
    Builder copy = builder().namespace(place);
    copy.since = since;
    copy.types = types;
    copy.keyPrefix = keyPrefix;
    copy.filter = filter;
    copy.follow = follow;
    copy.timeout = timeout;
    return copy.build();
  }

  /**
   * Where to begin: "start" (every existing document as a put, then the changes), "now", or a saved
   * position.
   *
   * @return the beginning; "now" by default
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
   * Where the collection is looked for.
   *
   * @return the namespace, null for the client's
   */
  public @Nullable String namespace() {
    return namespace;
  }

  /**
   * For how long to keep reconnecting while no node answers.
   *
   * @return the limit, null for the client's
   */
  public @Nullable Duration timeout() {
    return timeout;
  }

  /** Makes {@link ChangeFeedOptions}. */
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
     * Where to begin: "start" (every existing document as a put, then the changes), "now", or a
     * saved position.
     *
     * @param since the beginning
     * @return this
     */
    public Builder since(String since) {
      if (since.isEmpty()) {
        throw new ConfigurationException("since must be \"start\", \"now\" or a position");
      }
      this.since = since;
      return this;
    }

    /**
     * Only changes of these types.
     *
     * @param types at least one
     * @return this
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
     * @return this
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
     * @return this
     */
    public Builder filter(Map<String, ?> filter) {
      this.filter = Collections.unmodifiableMap(new LinkedHashMap<>(filter));
      return this;
    }

    /**
     * Whether to wait for further changes. False ends the feed after those made so far.
     *
     * @param follow true by default
     * @return this
     */
    public Builder follow(boolean follow) {
      this.follow = follow;
      return this;
    }

    /**
     * Where the collection is looked for.
     *
     * @param namespace a namespace instead of the client's
     * @return this
     */
    public Builder namespace(String namespace) {
      this.namespace = Checks.name(namespace, "namespace");
      return this;
    }

    /**
     * For how long to keep reconnecting while no node answers.
     *
     * @param timeout at most a day
     * @return this
     */
    public Builder timeout(Duration timeout) {
      this.timeout = Checks.timeout(timeout);
      return this;
    }

    /**
     * Makes the options.
     *
     * @return the options
     */
    public ChangeFeedOptions build() {
      return new ChangeFeedOptions(this);
    }
  }
}
