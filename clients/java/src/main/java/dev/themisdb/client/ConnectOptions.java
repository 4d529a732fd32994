package dev.themisdb.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.core.CallDefaults;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.transport.TlsOptions;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Options for {@link Themis#connect} and {@link Database#withOptions}. Immutable. */
public final class ConnectOptions {

  /** No option is set. */
  public static final ConnectOptions DEFAULT = builder().build();

  private final CallDefaults defaults;
  private final Map<String, Consumer<ClientBuilder<?>>> settings;

  private ConnectOptions(Builder builder) {
    defaults =
        new CallDefaults(builder.namespace, builder.timeout, builder.consistency, builder.maxLag);
    settings = Map.copyOf(builder.settings);
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  @Nullable String namespace() {
    return defaults.namespace();
  }

  boolean hasCredentials() {
    return Stream.of("token", "user", "password").anyMatch(settings::containsKey);
  }

  void applyTo(ClientBuilder<?> client) {
    Optional.ofNullable(defaults.namespace()).ifPresent(client::namespace);
    Optional.ofNullable(defaults.timeout()).ifPresent(client::timeout);
    Optional.ofNullable(defaults.consistency()).ifPresent(client::consistency);
    Optional.ofNullable(defaults.maxLag()).ifPresent(client::maxLag);
    settings.values().forEach(setting -> setting.accept(client));
  }

  CallDefaults viewDefaults() {
    if (!settings.isEmpty()) {
      throw new ConfigurationException(
          "withOptions cannot change "
              + new TreeSet<>(settings.keySet())
              + ": connect again instead");
    }
    return defaults;
  }

  /** A builder for {@link ConnectOptions}. */
  public static final class Builder {

    private final Map<String, Consumer<ClientBuilder<?>>> settings = new HashMap<>();
    private @Nullable String namespace;
    private @Nullable Duration timeout;
    private @Nullable Consistency consistency;
    private @Nullable Duration maxLag;

    private Builder() {}

    /**
     * Sets the namespace.
     *
     * @param namespace must agree with that of the URL; the default is {@code default}
     * @return this builder
     */
    public Builder namespace(String namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Sets the time limit of a call, including retries.
     *
     * @param timeout 30 seconds by default
     * @return this builder
     */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * Sets the consistency of reads.
     *
     * @param consistency strong by default
     * @return this builder
     */
    public Builder consistency(Consistency consistency) {
      this.consistency = consistency;
      return this;
    }

    /**
     * Sets the replication lag that bounded reads accept.
     *
     * @param maxLag the limit
     * @return this builder
     */
    public Builder maxLag(Duration maxLag) {
      this.maxLag = maxLag;
      return this;
    }

    /**
     * Sets the bearer token.
     *
     * @param token THEMIS_TOKEN by default
     * @return this builder
     */
    public Builder token(String token) {
      return set("token", client -> client.token(token));
    }

    /**
     * Sets a provider of bearer tokens.
     *
     * @param token called on first use, and again after a 401 response
     * @return this builder
     */
    public Builder token(Supplier<String> token) {
      return set("token", client -> client.token(token));
    }

    /**
     * Sets the user to log in as.
     *
     * @param user the user's name
     * @return this builder
     */
    public Builder user(String user) {
      return set("user", client -> client.user(user));
    }

    /**
     * Sets the user's password.
     *
     * @param password the password
     * @return this builder
     */
    public Builder password(String password) {
      return set("password", client -> client.password(password));
    }

    /**
     * Sets the trusted CA and the client certificate.
     *
     * @param tls by default THEMIS_CA or the system trust store
     * @return this builder
     */
    public Builder tls(TlsOptions tls) {
      return set("tls", client -> client.tls(tls));
    }

    /**
     * Sets the application's datacenter, which replica reads prefer.
     *
     * @param datacenter its name
     * @return this builder
     */
    public Builder datacenter(String datacenter) {
      return set("datacenter", client -> client.datacenter(datacenter));
    }

    /**
     * Sets the application's rack, which replica reads prefer.
     *
     * @param rack its name
     * @return this builder
     */
    public Builder rack(String rack) {
      return set("rack", client -> client.rack(rack));
    }

    /**
     * Sets whether discovered nodes are used.
     *
     * @param discover true by default; false behind a gateway
     * @return this builder
     */
    public Builder discover(boolean discover) {
      return set("discover", client -> client.discover(discover));
    }

    /**
     * Sets observers of each call.
     *
     * @param hooks the hooks
     * @return this builder
     */
    public Builder hooks(Hooks... hooks) {
      return set("hooks", client -> client.hooks(hooks));
    }

    /**
     * Sets the number of connections per node.
     *
     * @param poolSize 32 by default
     * @return this builder
     */
    public Builder poolSize(int poolSize) {
      return set("poolSize", client -> client.poolSize(poolSize));
    }

    /**
     * Sets the retry policy.
     *
     * @param retry the policy
     * @return this builder
     */
    public Builder retry(RetryPolicy retry) {
      return set("retry", client -> client.retry(retry));
    }

    /**
     * Sets a replacement for java.net.http.
     *
     * @param transport closed with the database
     * @return this builder
     */
    public Builder transport(Transport transport) {
      return set("transport", client -> client.transport(transport));
    }

    /**
     * Sets the mapper for the application's classes.
     *
     * @param objectMapper it is copied; its own formats and serializers override the value encoding
     * @return this builder
     */
    public Builder objectMapper(ObjectMapper objectMapper) {
      return set("objectMapper", client -> client.objectMapper(objectMapper));
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public ConnectOptions build() {
      return new ConnectOptions(this);
    }

    private Builder set(String name, Consumer<ClientBuilder<?>> setting) {
      settings.put(name, setting);
      return this;
    }
  }
}
