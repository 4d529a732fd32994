package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.Additions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names the required release when an old server refuses an unknown operation or option. */
final class UpgradeHints {

  private static final Pattern UNKNOWN_NAME =
      Pattern.compile("(?:unknown (?:member|field)|cannot be|enum value) ['`]([^'`]+)");

  private UpgradeHints() {}

  /** Names the release in the problem's detail, if a later one would accept the request. */
  static void addTo(ObjectNode problem, Call call) {
    String detail = problem.path("detail").asText();
    String option = refusedOption(problem, detail, call.target);
    if (option == null) {
      return;
    }
    String operation = call.operation.operationId();
    String feature = option.isEmpty() ? operation : operation + " with " + option.substring(1);
    String release = Additions.RELEASES.get(operation + option);
    if (release != null) {
      String hint = feature + " needs ThemisDB " + release + " or later: upgrade every node";
      problem.put("detail", hint + " (" + detail + ")");
    }
  }

  /** The option as {@link Additions} spells it, empty for the whole operation, or null. */
  private static @Nullable String refusedOption(ObjectNode problem, String detail, String target) {
    return switch (problem.path("code").asText()) {
      case "route_not_found", "method_not_allowed" -> "";
      case "invalid_parameter" -> {
        String name = problem.path("parameter").asText();
        Matcher pair = Pattern.compile("[?&](" + Pattern.quote(name) + "=[^&]*)").matcher(target);
        if (detail.contains("no query parameter")) {
          yield "?" + name;
        }
        yield pair.find() ? "?" + pair.group(1) : null;
      }
      case "invalid_body" -> {
        Matcher unknown = UNKNOWN_NAME.matcher(detail);
        String parent = problem.path("pointer").asText().replaceAll("/\\d+", "");
        yield unknown.find() ? parent + "/" + unknown.group(1) : null;
      }
      default -> null;
    };
  }
}
