package dev.themisdb.client.core;

import dev.themisdb.client.Consistency;
import dev.themisdb.client.RetryBudget;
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
    this(shared, shared.options.with(defaults), shared.acting);
  }

  private Core(Core shared, Options options, @Nullable String acting) {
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
    return new Core(this, options, Acting.header(options, roles, user, attributes));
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

  /** Fails the polls of all change feeds. */
  public void closeFeeds() {
    feeds.close();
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
