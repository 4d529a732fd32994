package dev.themisdb.client;

import dev.themisdb.client.testing.LocalNode;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;

/** The node at THEMIS_ENDPOINT, or a temporary local one. */
final class LiveNode implements AutoCloseable {

  private static final File BUILT = Path.of("..", "..", ".venv", "bin", "themis-server").toFile();

  private final String endpoint;
  private final LocalNode own;

  private LiveNode(String endpoint, LocalNode own) {
    this.endpoint = endpoint;
    this.own = own;
  }

  static boolean isPossible() {
    return System.getenv("THEMIS_ENDPOINT") != null || canStart();
  }

  /** Whether there is a server to start nodes with. */
  static boolean canStart() {
    return System.getenv("THEMIS_SERVER") != null || BUILT.canExecute();
  }

  static LiveNode start() {
    String given = System.getenv("THEMIS_ENDPOINT");
    if (given != null) {
      return new LiveNode(given, null);
    }
    LocalNode own = startOwn(Map.of("shards.count", 8));
    return new LiveNode(own.url(), own);
  }

  static LocalNode startOwn(Map<String, ?> settings) {
    return System.getenv("THEMIS_SERVER") == null
        ? LocalNode.start(BUILT.getPath(), settings)
        : LocalNode.start(settings);
  }

  String endpoint() {
    return endpoint;
  }

  @Override
  public void close() {
    if (own != null) {
      own.close();
    }
  }
}
