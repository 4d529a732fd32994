package dev.themisdb.client.core;

import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.transport.Endpoint;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Argument validation. All checks throw ConfigurationException. */
public final class Checks {

  private static final Duration TIMEOUT_MAX = Duration.ofDays(1);
  private static final Duration LAG_MAX = Duration.ofHours(1);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}");
  private static final Pattern USER_NAME =
      Pattern.compile(NAME.pattern() + "([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?");
  private static final Pattern VISIBLE = Pattern.compile("[!-~]+");
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]+");
  private static final int KEY_CHARS_MAX = 255;

  private Checks() {}

  /** Whether a string is a valid resource name. */
  static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /**
   * Validates the name of a namespace, collection, node or other resource.
   *
   * @param name the name
   * @param what the argument name for the error message
   * @return the argument
   */
  public static String name(String name, String what) {
    if (!isName(name)) {
      throw new ConfigurationException(
          what
              + " must be 1 to 63 letters, digits, '_', '.' or '-' and must not start with"
              + " '.' or '-', got '"
              + name
              + "'");
    }
    return name;
  }

  /** Validates the name of a user, and returns it. */
  static String userName(String name) {
    if (!USER_NAME.matcher(name).matches()) {
      throw new ConfigurationException(
          "user must be an e-mail address, or 1 to 63 letters, digits, '_', '.' or '-' that do not"
              + " start with '.' or '-', got '"
              + name
              + "'");
    }
    return name;
  }

  /**
   * Validates a collection model.
   *
   * @param model the model
   * @return the argument
   */
  static String model(String model) {
    if (!Urn.MODELS.contains(model)) {
      throw new ConfigurationException(
          "model must be one of " + String.join(", ", Urn.MODELS) + ", got '" + model + "'");
    }
    return model;
  }

  /**
   * Validates a timeout.
   *
   * @param timeout the limit
   * @return the argument
   */
  public static Duration timeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new ConfigurationException(
          "timeout must be positive and at most 86400 s, got " + format(timeout));
    }
    return timeout;
  }

  /**
   * Validates a maximum replication lag.
   *
   * @param lag the bound
   * @return the argument
   */
  public static Duration lag(Duration lag) {
    if (lag.isNegative() || lag.compareTo(LAG_MAX) > 0) {
      throw new ConfigurationException("maxLag must be between 0 and 3600 s, got " + format(lag));
    }
    return lag;
  }

  /**
   * Requires a positive duration.
   *
   * @param duration the duration
   * @param what the argument name for the error message
   * @return the argument
   */
  public static Duration positive(Duration duration, String what) {
    if (duration.isNegative() || duration.isZero()) {
      throw new ConfigurationException(what + " must be positive, got " + format(duration));
    }
    return duration;
  }

  /**
   * Rejects a negative duration.
   *
   * @param duration the duration
   * @param what the argument name for the error message
   */
  public static void notNegative(Duration duration, String what) {
    if (duration.isNegative()) {
      throw new ConfigurationException(what + " must not be negative, got " + format(duration));
    }
  }

  private static String format(Duration duration) {
    BigDecimal seconds =
        BigDecimal.valueOf(duration.toSeconds()).add(BigDecimal.valueOf(duration.toNanosPart(), 9));
    return duration.isZero() ? "0" : seconds.stripTrailingZeros().toPlainString() + " s";
  }

  /**
   * Validates a bearer token, without including it in the error.
   *
   * @param token the token
   * @return the argument
   */
  public static String token(String token) {
    if (!VISIBLE.matcher(token).matches()) {
      throw new ConfigurationException(
          "token must consist of one or more visible ASCII characters");
    }
    return token;
  }

  /**
   * Validates a header value.
   *
   * @param value the value
   * @param what the argument name for the error message
   * @return the argument
   */
  public static String headerValue(String value, String what) {
    if (!PRINTABLE.matcher(value).matches()) {
      throw new ConfigurationException(what + " must be non-empty printable ASCII");
    }
    return value;
  }

  /**
   * Validates an idempotency key.
   *
   * @param key the key
   * @return the argument
   */
  public static String idempotencyKey(String key) {
    if (key.length() > KEY_CHARS_MAX || !VISIBLE.matcher(key).matches()) {
      throw new ConfigurationException("idempotencyKey must be 1 to 255 visible ASCII characters");
    }
    return key;
  }

  /** Parses the URLs of nodes. */
  public static List<Endpoint> endpoints(List<String> urls) {
    try {
      return urls.stream().map(Endpoint::parse).toList();
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }
}
