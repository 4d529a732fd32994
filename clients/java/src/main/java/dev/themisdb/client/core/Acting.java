package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.transport.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Acting for an end user: the header that names one, and the path prefix that makes older nodes
 * refuse it.
 */
final class Acting {

  static final String HEADER = "Themis-Act-As";

  /** A node that would ignore the header has no such paths. */
  static final String PATH_PREFIX = "/acting";

  private Acting() {}

  /** Returns the header's value: JSON in printable ASCII. */
  static String header(
      Options options, List<String> roles, @Nullable String user, Map<String, ?> attributes) {
    if (roles.isEmpty() || roles.stream().anyMatch(Objects::isNull)) {
      throw new ConfigurationException("roles must name at least one role, got " + roles);
    }
    if (user == null || user.isEmpty()) {
      throw new ConfigurationException("user must be a non-empty string");
    }
    ObjectNode identity = Json.object().put("namespace", options.namespace());
    roles.forEach(identity.putArray("roles")::add);
    identity.put("user", user).set("attributes", options.json().parameters(attributes));
    StringBuilder header = new StringBuilder();
    String text = new String(Json.encodeModel(identity), StandardCharsets.UTF_8);
    boolean isInString = false;
    boolean isEscaped = false;
    for (int at = 0; at < text.length(); at++) {
      char unit = text.charAt(at);
      isInString ^= unit == '"' && !isEscaped;
      isEscaped = unit == '\\' && !isEscaped;
      if (unit >= ' ' && unit <= '~') {
        header.append(unit);
      } else if (isInString) { // outside, it is the line break of a mapper that indents
        header.append("\\u").append(HexFormat.of().toHexDigits(unit));
      }
    }
    return header.toString();
  }

  /** Whether two headers name the same end user, roles and attributes. Null stands for none. */
  static boolean isSame(@Nullable String first, @Nullable String second) {
    if (first == null || second == null || first.equals(second)) {
      return Objects.equals(first, second);
    }
    return unordered(first).equals(unordered(second));
  }

  /** Returns the end user that a header names. */
  static String user(String header) {
    return unordered(header).path("user").asText();
  }

  private static JsonNode unordered(String header) {
    ObjectNode identity = (ObjectNode) Json.field("\"identity\":" + header).getValue();
    ObjectNode roles = Json.object();
    identity.path("roles").forEach(role -> roles.put(role.asText(), true));
    return identity.set("roles", roles);
  }

  /** Returns the error for a node that does not know the path prefix. */
  static ConfigurationException unsupported(Endpoint node) {
    return new ConfigurationException(
        node.url()
            + " cannot act for an end user, and has refused the request: upgrade the cluster to"
            + " release 0.8, and let any proxy forward the paths under /acting/");
  }
}
