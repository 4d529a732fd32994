package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.Node;
import dev.themisdb.client.generated.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the nodes of a cluster are recent enough for this SDK, and leaves out what older ones
 * refuse.
 */
final class ServerVersions {

  private static final int MINOR_MIN = 7;
  private static final Pattern MAJOR_ZERO = Pattern.compile("0\\.(\\d{1,9})");

  private static final Set<Operation> TYPED_BODIES =
      Set.of(
          Operation.BATCH_PUT,
          Operation.WRITE_DOCUMENTS,
          Operation.COMMIT_TRANSACTION,
          Operation.QUERY_IN_TRANSACTION);

  private ServerVersions() {}

  /** Describes the first node that is too old, or returns null. */
  static @Nullable String refusal(List<Node> nodes) {
    return firstBefore(MINOR_MIN, nodes)
        .map(
            node ->
                "node "
                    + node.nodeId()
                    + " runs ThemisDB "
                    + node.version()
                    + ", but this SDK needs 0."
                    + MINOR_MIN
                    + " or later: upgrade the cluster, or use an SDK of its release")
        .orElse(null);
  }

  /** Whether a node would refuse a writer schema, or the collection of a sequence. */
  static boolean lackTypedWrites(List<Node> nodes) {
    return firstBefore(9, nodes).isPresent();
  }

  /** Returns the body of a call without its writer schemas. */
  static byte[] withoutWriterSchemas(Call call) {
    if (!TYPED_BODIES.contains(call.operation)
        || !new String(call.body, StandardCharsets.ISO_8859_1).contains("\"writer_schema")) {
      return call.body;
    }
    ObjectNode body =
        (ObjectNode)
            Json.field("\"body\":" + new String(call.body, StandardCharsets.UTF_8)).getValue();
    body.remove(List.of("writer_schema", "writer_schemas"));
    body.path("operations").forEach(operation -> ((ObjectNode) operation).remove("writer_schema"));
    if (body.get("write") instanceof ObjectNode write) {
      write.remove("writer_schema");
    }
    return Json.encodeTree(body).json();
  }

  /** Unknown versions pass. */
  private static Optional<Node> firstBefore(int minor, List<Node> nodes) {
    return nodes.stream()
        .filter(
            node -> {
              Matcher version = MAJOR_ZERO.matcher(node.version());
              return version.lookingAt() && Integer.parseInt(version.group(1)) < minor;
            })
        .findFirst();
  }
}
