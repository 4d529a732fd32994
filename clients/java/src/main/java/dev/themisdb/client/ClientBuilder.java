package dev.themisdb.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.core.Checks;
import dev.themisdb.client.core.Datetimes;
import dev.themisdb.client.core.Freshness;
import dev.themisdb.client.core.Json;
import dev.themisdb.client.core.Locality;
import dev.themisdb.client.core.Options;
import dev.themisdb.client.core.PasswordLogin;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.hooks.Hooks;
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
 * The options of a client. Everything has a default.
 *
 * @param <C> which client is built
 */
public final class ClientBuilder<C> {

  /** The version of this SDK. */
  public static final String SDK_VERSION = "0.5.0";

  private static final String USUAL_ENDPOINT = "http://127.0.0.1:8080";
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");

  private final Function<ClientBuilder<C>, C> maker;
  private @Nullable List<String> endpoints;
  private final List<Hooks> hooks = new ArrayList<>();
  private String namespace = "default";
  private Duration timeout = Duration.ofSeconds(30);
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
  private @Nullable DatetimeFormat datetimes;

  ClientBuilder(Function<ClientBuilder<C>, C> maker) {
    this.maker = maker;
  }

  /**
   * URLs of one or more nodes; the others are found through the topology. Without any, those that
   * the environment variable THEMIS_URL has, separated by commas, else {@code
   * http://127.0.0.1:8080}.
   *
   * @param urls such as {@code http://127.0.0.1:8080}
   * @return this
   */
  public ClientBuilder<C> endpoints(String... urls) {
    return endpoints(List.of(urls));
  }

  /**
   * URLs of one or more nodes; the others are found through the topology.
   *
   * @param urls such as {@code http://127.0.0.1:8080}
   * @return this
   */
  public ClientBuilder<C> endpoints(Collection<String> urls) {
    List<String> all = new ArrayList<>(endpoints == null ? List.of() : endpoints);
    all.addAll(urls);
    endpoints = all;
    return this;
  }

  /**
   * Whether nodes that only the topology names are used, too, once they have answered as the same
   * cluster. Behind a gateway, where they cannot be reached, {@code false} saves the attempts.
   *
   * @param others at first true
   * @return this
   */
  public ClientBuilder<C> discover(boolean others) {
    this.discover = others;
    return this;
  }

  /**
   * Where collections are looked for, unless a call says otherwise.
   *
   * @param name at first {@code default}
   * @return this
   */
  public ClientBuilder<C> namespace(String name) {
    this.namespace = name;
    return this;
  }

  /**
   * How long a call may take, retries and waits included.
   *
   * @param limit at first 30 seconds
   * @return this
   */
  public ClientBuilder<C> timeout(Duration limit) {
    this.timeout = limit;
    return this;
  }

  /**
   * How often a call is tried again after its first attempt.
   *
   * @param retries at first 3
   * @return this
   */
  public ClientBuilder<C> maxRetries(int retries) {
    this.maxRetries = retries;
    return this;
  }

  /**
   * The whole retry policy, instead of {@link #maxRetries}.
   *
   * @param policy the policy
   * @return this
   */
  public ClientBuilder<C> retry(RetryPolicy policy) {
    this.retry = policy;
    return this;
  }

  /**
   * Limits the retries of all calls together; share one between clients if you like.
   *
   * @param budget the budget
   * @return this
   */
  public ClientBuilder<C> retryBudget(RetryBudget budget) {
    this.retryBudget = budget;
    return this;
  }

  /**
   * A bearer token. Without one and without a user, the environment variable THEMIS_TOKEN.
   *
   * @param bearer visible ASCII characters
   * @return this
   */
  public ClientBuilder<C> token(String bearer) {
    this.token = bearer;
    return this;
  }

  /**
   * What fetches a bearer token: asked once, and once more when the server answers 401.
   *
   * @param source may block
   * @return this
   */
  public ClientBuilder<C> token(Supplier<String> source) {
    return tokenAsync(() -> CompletableFuture.completedFuture(source.get()));
  }

  /**
   * What fetches a bearer token: asked once, and once more when the server answers 401.
   *
   * @param source does not block
   * @return this
   */
  public ClientBuilder<C> tokenAsync(Supplier<? extends CompletionStage<String>> source) {
    this.tokenSource = source;
    return this;
  }

  /**
   * Instead of a token: the user to log in as. The client renews its session, and closing it ends
   * the session.
   *
   * @param name the name of the user
   * @return this
   */
  public ClientBuilder<C> user(String name) {
    this.user = name;
    return this;
  }

  /**
   * The password of {@link #user}.
   *
   * @param secret the password
   * @return this
   */
  public ClientBuilder<C> password(String secret) {
    this.password = secret;
    return this;
  }

  /**
   * How to verify https endpoints, and the client's own certificate. Without authorities of its
   * own, the client trusts the file in the environment variable THEMIS_CA, else the system's.
   *
   * @param options the options
   * @return this
   */
  public ClientBuilder<C> tls(TlsOptions options) {
    this.tls = options;
    return this;
  }

  /**
   * Who is told about requests, retries and ends, besides those already named.
   *
   * @param more the hooks
   * @return this
   */
  public ClientBuilder<C> hooks(Hooks... more) {
    hooks.addAll(List.of(more));
    return this;
  }

  /**
   * Carries the requests instead of java.net.http. The client closes it.
   *
   * @param carrier the transport
   * @return this
   */
  public ClientBuilder<C> transport(Transport carrier) {
    this.transport = carrier;
    return this;
  }

  /**
   * How many connections a node may have at most.
   *
   * @param connections at first 32
   * @return this
   */
  public ClientBuilder<C> poolSize(int connections) {
    this.poolSize = connections;
    return this;
  }

  /**
   * How long one attempt to connect may take.
   *
   * @param limit at first 5 seconds
   * @return this
   */
  public ClientBuilder<C> connectTimeout(Duration limit) {
    this.connectTimeout = limit;
    return this;
  }

  /**
   * Whether writes get a key of their own, which makes them safe to retry. Without one, a write
   * that may have reached a server is never sent again.
   *
   * @param keys at first true
   * @return this
   */
  public ClientBuilder<C> idempotencyKeys(boolean keys) {
    this.idempotencyKeys = keys;
    return this;
  }

  /**
   * How often the topology is refreshed in the background.
   *
   * @param interval at first 30 seconds
   * @return this
   */
  public ClientBuilder<C> refreshInterval(Duration interval) {
    this.refreshInterval = interval;
    return this;
  }

  /**
   * What is added to the SDK's own User-Agent.
   *
   * @param program printable ASCII
   * @return this
   */
  public ClientBuilder<C> userAgent(String program) {
    this.userAgent = program;
    return this;
  }

  /**
   * How many requests of one batch may be in flight at once.
   *
   * @param requests at first 4
   * @return this
   */
  public ClientBuilder<C> parallel(int requests) {
    this.parallel = requests;
    return this;
  }

  /**
   * How fresh reads must be that say nothing themselves.
   *
   * @param level at first strong
   * @return this
   */
  public ClientBuilder<C> consistency(Consistency level) {
    this.consistency = level;
    return this;
  }

  /**
   * How far behind bounded reads may be that say nothing themselves.
   *
   * @param limit at most an hour; goes with {@link Consistency#BOUNDED}
   * @return this
   */
  public ClientBuilder<C> maxLag(Duration limit) {
    this.maxLag = limit;
    return this;
  }

  /**
   * The datacenter that the program runs in: reads that may lag go to replicas there, if they can.
   *
   * @param name as the nodes have it
   * @return this
   */
  public ClientBuilder<C> datacenter(String name) {
    this.datacenter = name;
    return this;
  }

  /**
   * The rack that the program runs in; its nodes are nearer than others of the datacenter.
   *
   * @param name as the nodes have it; goes with {@link #datacenter}
   * @return this
   */
  public ClientBuilder<C> rack(String name) {
    this.rack = name;
    return this;
  }

  /**
   * Whether the client keeps a session: its reads that may lag then see what it has written and
   * read before, whichever replicas answer.
   *
   * @param kept at first true
   * @return this
   */
  public ClientBuilder<C> sessions(boolean kept) {
    this.sessions = kept;
    return this;
  }

  /**
   * The model of entities that are named as {@code collection/key}, which does not say it. Without
   * it, the client asks for that of the collection, once.
   *
   * @param model relational, document, graph, vector or timeseries
   * @return this
   */
  public ClientBuilder<C> model(String model) {
    this.model = model;
    return this;
  }

  /**
   * How datetimes are written in documents and parameters. Without it they are written as {@link
   * DatetimeFormat#ORIGINAL} does, and a warning is logged once.
   *
   * @param format {@link DatetimeFormat#SORTABLE} for new data, so that queries order them by time
   * @return this
   */
  public ClientBuilder<C> datetimes(DatetimeFormat format) {
    this.datetimes = format;
    return this;
  }

  /**
   * What makes JSON of a program's objects, and the other way round. (Documents as trees are always
   * read exactly, whatever it is like.)
   *
   * @param mapper Jackson's, as the program has configured it
   * @return this
   */
  public ClientBuilder<C> objectMapper(ObjectMapper mapper) {
    this.objectMapper = mapper;
    return this;
  }

  /**
   * Makes the client. Nothing is sent before its first call.
   *
   * @return the client
   * @throws ConfigurationException when the options cannot work
   */
  public C build() {
    return maker.apply(this);
  }

  Options options() {
    PasswordLogin login =
        user == null && password == null ? null : new PasswordLogin(user, password);
    boolean hasCredentials = token != null || tokenSource != null || login != null;
    return new Options(
        endpoints == null ? usual(urlVariable()) : parsed(endpoints),
        namespace,
        timeout,
        policy(),
        retryBudget == null ? new RetryBudget() : retryBudget,
        hooks,
        hasCredentials ? token : usualToken(System.getenv("THEMIS_TOKEN")),
        tokenSource,
        login,
        idempotencyKeys,
        refreshInterval,
        userAgentHeader(),
        parallel,
        new Json(Datetimes.mapper(objectMapper, datetimes)),
        new Freshness(consistency, maxLag),
        new Locality(datacenter, rack),
        sessions,
        model,
        discover);
  }

  Transport chosenTransport() {
    if (transport != null) {
      return transport;
    }
    return new HttpTransport(trusting(tls, System.getenv("THEMIS_CA")), poolSize, connectTimeout);
  }

  /** The options with the authorities of THEMIS_CA, unless they name their own. */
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
    String own = "themis-java/" + SDK_VERSION;
    return userAgent == null ? own : own + " " + Checks.headerValue(userAgent, "user_agent");
  }

  /**
   * The endpoints of a client that is told none: what THEMIS_URL says, or a node on this machine.
   */
  static List<Endpoint> usual(@Nullable String variable) {
    List<String> urls = addresses(variable == null ? "" : variable);
    try {
      return parsed(urls.isEmpty() ? List.of(USUAL_ENDPOINT) : urls);
    } catch (ConfigurationException e) {
      throw new ConfigurationException("THEMIS_URL: " + e.getMessage());
    }
  }

  /** The token of a client that is given no credentials: what THEMIS_TOKEN says, if anything. */
  static @Nullable String usualToken(@Nullable String variable) {
    try {
      return variable == null || variable.isBlank() ? null : Checks.token(variable.strip());
    } catch (ConfigurationException e) {
      throw new ConfigurationException(
          "THEMIS_TOKEN must be a single token, without spaces or line breaks");
    }
  }

  /** URLs that are separated by commas. Quotes around the whole are those of an env file. */
  static List<String> addresses(String text) {
    String bare = QUOTED.matcher(text.strip()).replaceFirst("$2");
    return Arrays.stream(bare.split(",", -1))
        .map(String::strip)
        .filter(url -> !url.isEmpty())
        .toList();
  }

  private static List<Endpoint> parsed(List<String> urls) {
    try {
      return urls.stream().map(Endpoint::parse).toList();
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }
}
