package dev.themisdb.client;

import dev.themisdb.client.errors.ConfigurationException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of {@code http[s]://[user:password@]host[:port][,host...][/namespace]}, or of several
 * such URLs.
 */
final class ConnectionUrl {

  private static final Pattern NEXT_URL = Pattern.compile("\\s*,\\s*(?=\\w+://)");
  private static final String HOST = "(?:[\\w.-]+|\\[[\\w:.%]+])(?::\\d+)?";
  private static final Pattern URL =
      Pattern.compile(
          "(?i)(?<scheme>https?://)(?:(?<login>[^:/?#]+:[^/?#]+)@)?(?<hosts>"
              + HOST
              + "(?:, *"
              + HOST
              + ")*)(?:/(?<namespace>[\\w.-]+))?/?");

  private ConnectionUrl() {}

  /** Sets the endpoints, the namespace and the login. */
  static void apply(String target, ConnectOptions options, ClientBuilder<?> client) {
    Set<String> namespaces = new TreeSet<>();
    Set<String> logins = new HashSet<>();
    Optional.ofNullable(options.namespace()).ifPresent(namespaces::add);
    for (String text : NEXT_URL.split(target.strip(), -1)) {
      Matcher url = URL.matcher(text);
      if (!url.matches()) {
        String shown =
            target
                .replaceFirst("(?s)^(\\w+://)?.*@", "$1***@")
                .replaceFirst("(?s)([?#]).*", "$1...");
        throw new ConfigurationException(
            "the target must be http[s]://[user:password@]host[:port][/namespace], or a path such as"
                + " ./data, got '"
                + shown
                + "'");
      }
      for (String host : url.group("hosts").split(", *", -1)) {
        client.endpoints(url.group("scheme") + host);
      }
      Optional.ofNullable(url.group("namespace")).ifPresent(namespaces::add);
      Optional.ofNullable(url.group("login")).ifPresent(logins::add);
    }
    if (namespaces.size() > 1) {
      throw new ConfigurationException(
          "the URLs and the options must agree on one namespace, got " + namespaces);
    }
    if (logins.size() > (options.hasCredentials() ? 0 : 1)) {
      throw new ConfigurationException(
          "credentials are given twice: keep those of one URL or of the options");
    }
    namespaces.forEach(client::namespace);
    for (String login : logins) {
      String[] parts = login.split(":", 2);
      client.user(decode(parts[0])).password(decode(parts[1]));
    }
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      // The cause would quote a part of the password.
      throw new ConfigurationException(
          "the URL's credentials have an invalid escape: write % as %25");
    }
  }
}
