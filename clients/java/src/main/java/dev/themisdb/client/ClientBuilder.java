package dev.themisdb.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.core.Checks;
import dev.themisdb.client.core.Freshness;
import dev.themisdb.client.core.Json;
import dev.themisdb.client.core.Locality;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.PasswordLogin;
import dev.themisdb.client.core.ValueEncoding;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.transport.CoalescingTransport;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.HttpTransport;
import dev.themisdb.client.transport.TlsOptions;
import dev.themisdb.client.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures and builds a client. Every option has a default.
 *
 * @param <C> the client type
 */
public final class ClientBuilder<C> {

  /** The version of this SDK. */
  public static final String SDK_VERSION = "0.9.0";

  static final String DEFAULT_ENDPOINT = "http://127.0.0.1:8080";
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");

  private final Function<ClientBuilder<C>, C> factory;
  private @Nullable List<String> endpoints;
  private final List<Hooks> hooks = new ArrayList<>();
  private String namespace = "default";
  private Duration timeout = Duration.ofSeconds(30);
  private boolean hasDefaultTimeout = true;
  private @Nullable Integer maxRetries;
  private @Nullable RetryPolicy retry;
  private @Nullable RetryBudget retryBudget;
  private @Nullable String token;
  private @Nullable Supplier<? extends CompletionStage<String>> tokenSource;
  private @Nullable String user;
  private @Nullable String password;
  private @Nullable TlsOptions tls;
  private @Nullable Transport transport;
  private int poolSize = 32;
  private Duration connectTimeout = Duration.ofSeconds(5);
  private boolean idempotencyKeys = true;
  private Duration refreshInterval = Duration.ofSeconds(30);
  private @Nullable String userAgent;
  private int parallel = 4;
  private @Nullable Consistency consistency;
  private @Nullable Duration maxLag;
  private @Nullable String datacenter;
  private @Nullable String rack;
  private boolean sessions = true;
  private @Nullable String model;
  private boolean discover = true;
  private @Nullable ObjectMapper objectMapper;
  private boolean isLocal;

  ClientBuilder(Function<ClientBuilder<C>, C> factory) {
    this.factory = factory;
  }

  /**
   * Adds seed nodes; the others are discovered from the topology. Defaults to the comma-separated
   * URLs in the environment variable THEMIS_URL, or {@code http://127.0.0.1:8080}.
   *
   * @param urls such as {@code http://127.0.0.1:8080}
   * @return this builder
   */
  public ClientBuilder<C> endpoints(String... urls) {
    return endpoints(List.of(urls));
  }

  /**
   * URLs of one or more nodes; the others are discovered from the topology.
   *
   * @param urls such as {@code http://127.0.0.1:8080}
   * @return this builder
   */
  public ClientBuilder<C> endpoints(Collection<String> urls) {
    List<String> all = new ArrayList<>(endpoints == null ? List.of() : endpoints);
    all.addAll(urls);
    endpoints = all;
    return this;
  }

  /**
   * Enables node discovery. A discovered node is used once it has confirmed its cluster ID. Disable
   * this behind a gateway, where nodes are not directly reachable.
   *
   * @param enabled defaults to true
   * @return this builder
   */
  public ClientBuilder<C> discover(boolean enabled) {
    this.discover = enabled;
    return this;
  }

  /**
   * Sets the default namespace.
   *
   * @param name defaults to {@code default}
   * @return this builder
   */
  public ClientBuilder<C> namespace(String name) {
    this.namespace = name;
    return this;
  }

  /**
   * Sets the default timeout per call, including retries and backoff.
   *
   * @param limit defaults to 30 seconds, but a day for a statement that writes many documents
   * @return this builder
   */
  public ClientBuilder<C> timeout(Duration limit) {
    this.timeout = limit;
    this.hasDefaultTimeout = false;
    return this;
  }

  /**
   * Sets the maximum number of retries per call.
   *
   * @param retries defaults to 3, not counting failover, which only the timeout ends
   * @return this builder
   */
  public ClientBuilder<C> maxRetries(int retries) {
    this.maxRetries = retries;
    return this;
  }

  /**
   * Sets the retry policy, overriding {@link #maxRetries}. Its number of retries includes failover.
   *
   * @param policy the policy
   * @return this builder
   */
  public ClientBuilder<C> retry(RetryPolicy policy) {
    this.retry = policy;
    return this;
  }

  /**
   * Limits retries across all calls. Clients may share a budget. If set, failover spends it too.
   *
   * @param budget the budget
   * @return this builder
   */
  public ClientBuilder<C> retryBudget(RetryBudget budget) {
    this.retryBudget = budget;
    return this;
  }

  /**
   * Sets the bearer token. Without credentials, the client uses the environment variable
   * THEMIS_TOKEN.
   *
   * @param bearer visible ASCII characters
   * @return this builder
   */
  public ClientBuilder<C> token(String bearer) {
    this.token = bearer;
    return this;
  }

  /**
   * Sets a bearer token provider, which is called on first use and again after a 401 response.
   *
   * @param source the provider, which may block
   * @return this builder
   */
  public ClientBuilder<C> token(Supplier<String> source) {
    return tokenAsync(() -> CompletableFuture.completedFuture(source.get()));
  }

  /**
   * Sets a bearer token provider, which is called on first use and again after a 401 response.
   *
   * @param source the provider, which must not block
   * @return this builder
   */
  public ClientBuilder<C> tokenAsync(Supplier<? extends CompletionStage<String>> source) {
    this.tokenSource = source;
    return this;
  }

  /**
   * Sets the user for password login. The client renews the session, and logs out when closed.
   *
   * @param name the name of the user
   * @return this builder
   */
  public ClientBuilder<C> user(String name) {
    this.user = name;
    return this;
  }

  /**
   * The password of {@link #user}.
   *
   * @param secret the password
   * @return this builder
   */
  public ClientBuilder<C> password(String secret) {
    this.password = secret;
    return this;
  }

  /**
   * Configures server verification and the client certificate. Without a CA file, the client trusts
   * the file named by the environment variable THEMIS_CA, or the system trust store.
   *
   * @param options the options
   * @return this builder
   */
  public ClientBuilder<C> tls(TlsOptions options) {
    this.tls = options;
    return this;
  }

  /**
   * Adds hooks that observe the start, retries and end of each call.
   *
   * @param additional the hooks
   * @return this builder
   */
  public ClientBuilder<C> hooks(Hooks... additional) {
    hooks.addAll(List.of(additional));
    return this;
  }

  /**
   * Replaces the default java.net.http transport. The client closes it.
   *
   * @param custom the transport
   * @return this builder
   */
  public ClientBuilder<C> transport(Transport custom) {
    this.transport = custom;
    return this;
  }

  /**
   * Sets the maximum number of connections per node. Change feeds do not count toward it.
   *
   * @param connections defaults to 32
   * @return this builder
   */
  public ClientBuilder<C> poolSize(int connections) {
    this.poolSize = connections;
    return this;
  }

  /**
   * Sets the timeout of a connection attempt.
   *
   * @param limit defaults to 5 seconds
   * @return this builder
   */
  public ClientBuilder<C> connectTimeout(Duration limit) {
    this.connectTimeout = limit;
    return this;
  }

  /**
   * Enables generated idempotency keys, which make writes safe to retry. Without a key, a write
   * that may have reached a server is never retried.
   *
   * @param keys defaults to true
   * @return this builder
   */
  public ClientBuilder<C> idempotencyKeys(boolean keys) {
    this.idempotencyKeys = keys;
    return this;
  }

  /**
   * Sets the interval of the background topology refresh.
   *
   * @param interval defaults to 30 seconds
   * @return this builder
   */
  public ClientBuilder<C> refreshInterval(Duration interval) {
    this.refreshInterval = interval;
    return this;
  }

  /**
   * Appends a suffix to the SDK's User-Agent header.
   *
   * @param suffix printable ASCII
   * @return this builder
   */
  public ClientBuilder<C> userAgent(String suffix) {
    this.userAgent = suffix;
    return this;
  }

  /**
   * Sets the maximum number of concurrent requests per batch.
   *
   * @param requests defaults to 4
   * @return this builder
   */
  public ClientBuilder<C> parallel(int requests) {
    this.parallel = requests;
    return this;
  }

  /**
   * Sets the default read consistency.
   *
   * @param level defaults to strong, or for a query to the default of its namespace
   * @return this builder
   */
  public ClientBuilder<C> consistency(Consistency level) {
    this.consistency = level;
    return this;
  }

  /**
   * Sets the default maximum replication lag of bounded reads.
   *
   * @param limit at most an hour; requires {@link Consistency#BOUNDED}
   * @return this builder
   */
  public ClientBuilder<C> maxLag(Duration limit) {
    this.maxLag = limit;
    return this;
  }

  /**
   * Sets the application's datacenter. Replica reads prefer nodes in it.
   *
   * @param name the name configured on the nodes
   * @return this builder
   */
  public ClientBuilder<C> datacenter(String name) {
    this.datacenter = name;
    return this;
  }

  /**
   * Sets the application's rack. Replica reads prefer it to the rest of the datacenter.
   *
   * @param name the name configured on the nodes; requires {@link #datacenter}
   * @return this builder
   */
  public ClientBuilder<C> rack(String name) {
    this.rack = name;
    return this;
  }

  /**
   * Enables session consistency: read-your-writes and monotonic reads on any replica.
   *
   * @param enabled defaults to true
   * @return this builder
   */
  public ClientBuilder<C> sessions(boolean enabled) {
    this.sessions = enabled;
    return this;
  }

  /**
   * Sets the model for {@code collection/key} addresses, and of the collections that handles
   * create. By default the client looks up and caches each collection's model.
   *
   * @param model relational, document, graph, vector or timeseries
   * @return this builder
   */
  public ClientBuilder<C> model(String model) {
    this.model = model;
    return this;
  }

  /**
   * Sets the mapper that converts application objects to and from JSON. It does not affect
   * documents read as trees.
   *
   * @param mapper it is copied; its own formats and serializers override the value encoding
   * @return this builder
   */
  public ClientBuilder<C> objectMapper(ObjectMapper mapper) {
    this.objectMapper = mapper;
    return this;
  }

  /**
   * Builds the client without sending a request.
   *
   * @return the client
   * @throws ConfigurationException if the options are invalid
   */
  public C build() {
    return factory.apply(this);
  }

  /** Marks the node as one that the SDK has started, which gets no token from the environment. */
  ClientBuilder<C> local() {
    isLocal = true;
    return this;
  }

  Options options() {
    PasswordLogin login =
        user == null && password == null ? null : new PasswordLogin(user, password);
    boolean hasCredentials = token != null || tokenSource != null || login != null;
    return new Options(
        endpoints == null ? defaultEndpoints(urlVariable()) : Checks.endpoints(endpoints),
        namespace,
        timeout,
        hasDefaultTimeout,
        policy(),
        retryBudget,
        hooks,
        hasCredentials || isLocal ? token : defaultToken(System.getenv("THEMIS_TOKEN")),
        tokenSource,
        login,
        idempotencyKeys,
        refreshInterval,
        userAgentHeader(),
        parallel,
        new Json(ValueEncoding.mapper(objectMapper)),
        new Freshness(consistency, maxLag),
        new Locality(datacenter, rack),
        sessions,
        model,
        discover);
  }

  Transport resolveTransport() {
    if (transport != null) {
      return transport;
    }
    HttpTransport pool =
        new HttpTransport(trusting(tls, System.getenv("THEMIS_CA")), poolSize, connectTimeout);
    // One call at a time has nothing to share, and a second queue would let others overtake it.
    return poolSize == 1 ? pool : new CoalescingTransport(pool);
  }

  /** Adds the CA file from THEMIS_CA, unless the options specify one. */
  static @Nullable TlsOptions trusting(@Nullable TlsOptions given, @Nullable String variable) {
    if (variable == null || variable.isEmpty() || (given != null && given.caFile() != null)) {
      return given;
    }
    Path file = Path.of(variable);
    return given == null
        ? TlsOptions.trusting(file)
        : new TlsOptions(
            file, given.certFile(), given.keyFile(), given.keyPassword(), given.verify());
  }

  /** THEMIS_URL, else THEMIS_ENDPOINT, as in the other SDKs. */
  static @Nullable String urlVariable() {
    String urls = System.getenv("THEMIS_URL");
    return urls == null || urls.isBlank() ? System.getenv("THEMIS_ENDPOINT") : urls;
  }

  private RetryPolicy policy() {
    if (retry != null) {
      return retry;
    }
    return maxRetries == null
        ? RetryPolicy.DEFAULT
        : RetryPolicy.DEFAULT.withRetriesMax(maxRetries);
  }

  private String userAgentHeader() {
    String sdk = "themis-java/" + SDK_VERSION;
    return userAgent == null ? sdk : sdk + " " + Checks.headerValue(userAgent, "userAgent");
  }

  /** The default endpoints: THEMIS_URL, or a local node. */
  static List<Endpoint> defaultEndpoints(@Nullable String variable) {
    List<String> urls = addresses(variable == null ? "" : variable);
    try {
      return Checks.endpoints(urls.isEmpty() ? List.of(DEFAULT_ENDPOINT) : urls);
    } catch (ConfigurationException e) {
      throw new ConfigurationException("THEMIS_URL: " + e.getMessage());
    }
  }

  /** The default token: THEMIS_TOKEN, if set. */
  static @Nullable String defaultToken(@Nullable String variable) {
    try {
      return variable == null || variable.isBlank() ? null : Checks.token(variable.strip());
    } catch (ConfigurationException e) {
      throw new ConfigurationException(
          "THEMIS_TOKEN must be a single token, without spaces or line breaks");
    }
  }

  /** Splits comma-separated URLs, stripping the enclosing quotes that an env file may leave. */
  static List<String> addresses(String text) {
    String bare = QUOTED.matcher(text.strip()).replaceFirst("$2");
    return Arrays.stream(bare.split(",", -1))
        .map(String::strip)
        .filter(url -> !url.isEmpty())
        .toList();
  }
}
