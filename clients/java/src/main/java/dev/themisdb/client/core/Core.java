package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.RetryBudget;
import dev.themisdb.client.WriteInfo;
import dev.themisdb.client.errors.ConfigurationException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all calls of a client share. It does no I/O. */
public final class Core {

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int ID_BYTES = 16;

  /** The core that holds the token: this one, unless it is a view. */
  final Core root;

  final Options options;
  final LongSupplier clock;
  final Supplier<Instant> wallClock;
  final DoubleSupplier uniform;
  final Router router;
  final RetryBudget budget;
  final LivenessProbes probes;
  final @Nullable Session session;
  final HookList hooks;
  final PlacementCache placements;
  final FeedPolls feeds;
  final ModelCache models;
  final Map<String, String> headers;
  final boolean hasTokenProvider;

  /** The header that names the end user for whom a view acts. */
  final @Nullable String acting;

  /** The time at which all calls of a view end, whatever their own timeouts are. */
  final @Nullable Long deadline;

  private final @Nullable WriteReporter reporter;

  /** The calls that a database waits for when it closes. */
  final StartedCalls started;

  volatile @Nullable String token;

  /** Set by the driver to wake its background refresh. */
  volatile Runnable requestRefresh = () -> {};

  /**
   * Creates the shared state.
   *
   * @param options the checked options
   */
  public Core(Options options) {
    this(options, System::nanoTime, Instant::now, () -> ThreadLocalRandom.current().nextDouble());
  }

  /** Creates a view, which shares all state but has other defaults. */
  public Core(Core shared, CallDefaults defaults) {
    this(shared, shared.options.with(defaults), shared.acting, shared.deadline, shared.reporter);
  }

  private Core(
      Core shared,
      Options options,
      @Nullable String acting,
      @Nullable Long deadline,
      @Nullable WriteReporter reporter) {
    this.deadline = deadline;
    this.reporter = reporter;
    this.started = shared.started;
    this.root = shared.root;
    this.options = options;
    this.acting = acting;
    this.clock = shared.clock;
    this.wallClock = shared.wallClock;
    this.uniform = shared.uniform;
    this.router = shared.router;
    this.budget = shared.budget;
    this.probes = shared.probes;
    this.session = shared.session;
    this.hooks = shared.hooks;
    this.placements = shared.placements;
    this.feeds = shared.feeds;
    this.models = shared.models;
    this.headers = shared.headers;
    this.hasTokenProvider = shared.hasTokenProvider;
    this.requestRefresh = shared.requestRefresh;
  }

  /** Injects clocks and a random source, for tests. */
  Core(Options options, LongSupplier clock, Supplier<Instant> wallClock, DoubleSupplier uniform) {
    this.root = this;
    this.acting = null;
    this.deadline = null;
    this.reporter = null;
    this.started = new StartedCalls();
    this.options = options;
    this.probes = new LivenessProbes();
    this.placements = new PlacementCache();
    this.feeds = new FeedPolls();
    this.models = new ModelCache();
    this.clock = clock;
    this.budget = Objects.requireNonNullElseGet(options.budget(), RetryBudget::new);
    this.wallClock = wallClock;
    this.uniform = uniform;
    this.router =
        new Router(options.endpoints(), clock, uniform, options.locality(), options.discovers());
    this.session = options.sessions() ? new Session() : null;
    this.hooks = new HookList(options.hooks());
    Map<String, String> common = new LinkedHashMap<>();
    common.put("User-Agent", options.userAgent());
    common.put("Accept", "application/json, application/problem+json");
    this.headers = Map.copyOf(common);
    this.token = options.token();
    this.hasTokenProvider = options.tokenSource() != null || options.login() != null;
  }

  /**
   * The options.
   *
   * @return the validated options
   */
  public Options options() {
    return options;
  }

  /** Creates a view that acts for an end user; throws ConfigurationException. */
  public Core actingAs(List<String> roles, String user, Map<String, ?> attributes) {
    if (acting != null) {
      throw new ConfigurationException(
          "this view already acts for an end user: call actingAs on the original");
    }
    return new Core(
        this, options, Acting.header(options, roles, user, attributes), deadline, reporter);
  }

  /** Creates a view for one call, whose requests together get this time. Null sets no limit. */
  Core limitedTo(@Nullable Duration timeout) {
    if (timeout == null) {
      return this;
    }
    long end = cappedDeadline(clock.getAsLong() + timeout.toNanos());
    return new Core(
        this, options.with(new CallDefaults(null, timeout, null, null)), acting, end, reporter);
  }

  /** Returns the earlier of this time and the view's deadline. */
  long cappedDeadline(long end) {
    return deadline != null && deadline - end < 0 ? deadline : end;
  }

  /** Creates a view for cleaning up after the deadline. */
  Core withoutDeadline() {
    return new Core(this, options, acting, null, reporter);
  }

  /** Creates a view for one call, which passes its writes to this callback, if there is one. */
  Core reportingTo(@Nullable Consumer<WriteInfo> callback) {
    return callback == null || (reporter != null && reporter.callback.equals(callback))
        ? this
        : new Core(this, options, acting, deadline, new WriteReporter(callback));
  }

  /** Reports a write that the server has acknowledged. One without an id is not in the history. */
  void report(@Nullable String writeId, boolean undoable) {
    if (reporter != null && writeId != null) {
      reporter.report(new WriteInfo(writeId, undoable));
    }
  }

  /** Returns the JSON Schema of a class, as the client's mapper writes it. */
  public ObjectNode schemaOf(Class<?> type) {
    return options.json().schemaOf(type);
  }

  /** Returns the calls that a database waits for when it closes. */
  public StartedCalls started() {
    return started;
  }

  /**
   * Exports the session.
   *
   * @return the token; empty if the session is empty or disabled
   */
  public String sessionToken() {
    return session == null ? "" : session.token();
  }

  /**
   * Merges another client's session; throws ConfigurationException.
   *
   * @param token the other client's {@link #sessionToken}
   */
  public void mergeSession(String token) {
    if (session == null) {
      throw new ConfigurationException(
          "cannot merge a session: the client was built with sessions(false)");
    }
    session.merge(token);
  }

  /** Ends the feeds, refuses new calls, and waits for those that were started. */
  public void finishCalls() {
    feeds.close();
    started.finish(options.timeout());
  }

  /** Begins a new session. */
  public void forgetSession() {
    if (session != null) {
      session.forget();
    }
  }

  /** Resolves a call's read consistency against the client's default. */
  Freshness freshness(@Nullable Consistency consistency, @Nullable Duration maxLag) {
    return options.freshness().withOverrides(consistency, maxLag);
  }

  /** The call's own time limit, or the client's, in nanoseconds. */
  long timeoutNanos(@Nullable Duration timeout) {
    return (timeout == null ? options.timeout() : timeout).toNanos();
  }

  /** The namespace of a call: its own, or the client's. */
  String namespace(@Nullable String namespace) {
    return namespace == null ? options.namespace() : namespace;
  }

  /** Generates a request ID or idempotency key of 32 hex digits. */
  static String newId() {
    byte[] bytes = new byte[ID_BYTES];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
