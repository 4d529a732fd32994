package dev.themisdb.client.core;

import dev.themisdb.client.RetryBudget;
import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.transport.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of a client.
 *
 * @param endpoints the seed endpoints, at least one
 * @param namespace the default namespace
 * @param timeout the default timeout per call
 * @param hasDefaultTimeout whether the user has left the timeout unset
 * @param retry the retry policy
 * @param budget the retry budget; null for the default
 * @param hooks the request hooks
 * @param token a fixed bearer token
 * @param tokenSource the token provider
 * @param login the password login
 * @param idempotencyKeys whether to generate idempotency keys
 * @param refreshInterval the topology refresh interval
 * @param userAgent the User-Agent header
 * @param parallel the maximum concurrent requests per batch
 * @param json the codec
 * @param freshness the default read consistency
 * @param locality the client's location
 * @param sessions whether session consistency is enabled
 * @param model the default model, or null to look it up per collection
 * @param discovers whether node discovery is enabled
 */
public record Options(
    List<Endpoint> endpoints,
    String namespace,
    Duration timeout,
    boolean hasDefaultTimeout,
    RetryPolicy retry,
    @Nullable RetryBudget budget,
    List<Hooks> hooks,
    @Nullable String token,
    @Nullable Supplier<? extends CompletionStage<String>> tokenSource,
    @Nullable PasswordLogin login,
    boolean idempotencyKeys,
    Duration refreshInterval,
    String userAgent,
    int parallel,
    Json json,
    Freshness freshness,
    Locality locality,
    boolean sessions,
    @Nullable String model,
    boolean discovers) {

  /**
   * Validates the arguments; throws ConfigurationException.
   *
   * @param endpoints the seed endpoints, at least one
   * @param namespace the default namespace
   * @param timeout the default timeout per call
   * @param hasDefaultTimeout whether the user has left the timeout unset
   * @param retry the retry policy
   * @param budget the retry budget; null for the default
   * @param hooks the request hooks
   * @param token a fixed bearer token
   * @param tokenSource the token provider
   * @param login the password login
   * @param idempotencyKeys whether to generate idempotency keys
   * @param refreshInterval the topology refresh interval
   * @param userAgent the User-Agent header
   * @param parallel the maximum concurrent requests per batch
   * @param json the codec
   * @param freshness the default read consistency
   * @param locality the client's location
   * @param sessions whether session consistency is enabled
   * @param model the default model, or null to look it up per collection
   * @param discovers whether node discovery is enabled
   */
  public Options {
    endpoints = List.copyOf(endpoints);
    hooks = List.copyOf(hooks);
    if (endpoints.isEmpty()) {
      throw new ConfigurationException(
          "at least one endpoint is needed, such as 'http://127.0.0.1:8080'");
    }
    Checks.name(namespace, "namespace");
    Checks.timeout(timeout);
    Checks.positive(refreshInterval, "refreshInterval");
    Checks.headerValue(userAgent, "userAgent");
    if (parallel < 1) {
      throw new ConfigurationException("parallel must be at least 1, got " + parallel);
    }
    if (model != null) {
      Checks.model(model);
    }
    if (token != null) {
      Checks.token(token);
    }
    if (token != null && tokenSource != null) {
      throw new ConfigurationException("a token and a token provider cannot be combined");
    }
    if (login != null && (token != null || tokenSource != null)) {
      throw new ConfigurationException("token cannot be combined with user and password");
    }
  }

  Options with(CallDefaults defaults) {
    return new Options(
        endpoints,
        Objects.requireNonNullElse(defaults.namespace(), namespace),
        Objects.requireNonNullElse(defaults.timeout(), timeout),
        hasDefaultTimeout && defaults.timeout() == null,
        retry,
        budget,
        hooks,
        token,
        tokenSource,
        login,
        idempotencyKeys,
        refreshInterval,
        userAgent,
        parallel,
        json,
        freshness.withOverrides(defaults.consistency(), defaults.maxLag()),
        locality,
        sessions,
        model,
        discovers);
  }

  @Override
  public String toString() {
    return "Options[" + endpoints + ", namespace " + namespace + "]";
  }
}
