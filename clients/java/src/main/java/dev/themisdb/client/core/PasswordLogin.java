package dev.themisdb.client.core;

import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.Operation;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Logs in with a password, says when the session is due for renewal, and logs out. Thread-safe.
 *
 * <p>The drivers run {@link #logIn} in place of a token callback, so concurrent calls share one
 * login.
 */
public final class PasswordLogin {

  // The share of a session's lifetime after which it is renewed.
  private static final double RENEWAL_SHARE = 0.9;
  private static final long RENEWAL_RETRY_NANOS = 30_000_000_000L;
  // A node accepts five wrong passwords a minute, also from other programs on this machine.
  private static final long REFUSAL_PAUSE_NANOS = 60_000_000_000L;
  private static final long LOGOUT_TIMEOUT_NANOS = 2_000_000_000L;

  private final byte[] body;
  private @Nullable String token;
  private long renewAt;
  private @Nullable CallResult refusal;
  private long refusedUntil;
  private boolean ended;

  /**
   * The login of one client; throws ConfigurationException.
   *
   * @param user the name of the user
   * @param password its password
   */
  public PasswordLogin(@Nullable String user, @Nullable String password) {
    if (user == null || password == null || password.isEmpty()) {
      throw new ConfigurationException("user and password go together, and neither may be empty");
    }
    String name = Checks.name(user, "user");
    this.body = Json.encodeModel(Json.object().put("user", name).put("password", password));
  }

  /** Opens a session and comes to its token. A wrong password is not sent again for a minute. */
  Step<String> logIn(Core core, long timeoutNanos) {
    long began = core.clock.getAsLong();
    checkAllowed(began);
    Call call = new Call(Operation.LOG_IN, Operation.LOG_IN.path(), timeoutNanos);
    call.headers.put("Content-Type", "application/json");
    call.body = body;
    call.expected = Set.of(401, 403);
    call.anonymous = true;
    return RetryLoop.perform(core, call).map(result -> take(result, began, core.clock.getAsLong()));
  }

  private synchronized void checkAllowed(long now) {
    if (ended) {
      throw new ClientClosedException();
    }
    if (refusal != null && now - refusedUntil < 0) {
      throw refusal.error();
    }
  }

  private synchronized String take(CallResult result, long began, long now) {
    if (result.response().status() >= 400) {
      refusal = result;
      refusedUntil = now + REFUSAL_PAUSE_NANOS;
      throw result.error();
    }
    AccessTokenCreated session = result.decoded(AccessTokenCreated.class);
    token = Checks.token(session.token());
    // Both times are the server's, so this machine's clock may be wrong.
    Duration lifetime = Duration.between(session.createdAt(), session.expiresAt());
    renewAt = began + (long) (lifetime.toNanos() * RENEWAL_SHARE);
    return token;
  }

  /** Whether the caller is to renew the session now. One is told so; the others use the old one. */
  synchronized boolean claimRenewal(long now) {
    boolean isDue = token != null && now - renewAt >= 0;
    if (isDue) {
      renewAt = now + RENEWAL_RETRY_NANOS;
    }
    return isDue;
  }

  /** Ends the session, and opens no other. If no node answers, the session is left to expire. */
  Step<Boolean> logOut(Core core) {
    String last = end();
    if (last == null) {
      return Step.done(false);
    }
    Call call = new Call(Operation.LOG_OUT, Operation.LOG_OUT.path(), LOGOUT_TIMEOUT_NANOS);
    call.headers.put("Authorization", "Bearer " + last);
    call.expected = Set.of(401, 404);
    call.anonymous = true;
    return Step.recovering(
        () -> RetryLoop.perform(core, call).map(result -> true),
        error -> {
          HookList.LOGGER.log(
              System.Logger.Level.WARNING, "the session could not be ended: " + error.getMessage());
          return Step.done(false);
        });
  }

  private synchronized @Nullable String end() {
    String last = token;
    token = null;
    ended = true;
    return last;
  }
}
