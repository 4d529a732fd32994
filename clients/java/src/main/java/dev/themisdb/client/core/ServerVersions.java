package dev.themisdb.client.core;

import dev.themisdb.client.generated.Node;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks that the nodes of a cluster are recent enough for this SDK. */
final class ServerVersions {

  private static final int MINOR_MIN = 7;
  private static final Pattern MAJOR_ZERO = Pattern.compile("0\\.(\\d{1,9})");

  private ServerVersions() {}

  /** Describes the first node that is too old, or returns null. Unknown versions pass. */
  static @Nullable String refusal(List<Node> nodes) {
    for (Node node : nodes) {
      Matcher version = MAJOR_ZERO.matcher(node.version());
      if (version.lookingAt() && Integer.parseInt(version.group(1)) < MINOR_MIN) {
        return "node "
            + node.nodeId()
            + " runs ThemisDB "
            + node.version()
            + ", but this SDK needs 0."
            + MINOR_MIN
            + " or later: upgrade the cluster, or use an SDK of its release";
      }
    }
    return null;
  }
}
