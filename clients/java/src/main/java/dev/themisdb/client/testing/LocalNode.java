package dev.themisdb.client.testing;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.core.LocalAttachment;
import dev.themisdb.client.errors.ConfigurationException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A real node for tests, running as a subprocess on a free port with a temporary data directory.
 *
 * <pre>{@code
 * try (LocalNode node = LocalNode.start();
 *     ThemisClient db = node.client()) {
 *   db.put("document", "users", "alice", Map.of("name", "Alice"));
 * }
 * }</pre>
 *
 * <p>Runs the executable named by THEMIS_SERVER, or {@code themis-server} on the PATH. Other
 * THEMIS_ variables are not inherited. With JUnit, share one per class: {@code @AutoClose static
 * final LocalNode NODE = LocalNode.start();}.
 */
public final class LocalNode implements AutoCloseable {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final long START_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long STOP_S = 30;
  private static final long POLL_MS = 20;
  private static final int LOG_SHOWN = 2000;

  private final Process process;
  private final Path directory;
  private final Thread atExit = new Thread(this::stop, "themis-node-end");
  private String url = "";

  private LocalNode(Process process, Path directory) {
    this.process = process;
    this.directory = directory;
  }

  /**
   * Starts a node, and waits until it is ready.
   *
   * @return the node
   * @throws ConfigurationException if the server is not installed or fails to start
   */
  public static LocalNode start() {
    return start(Map.of());
  }

  /**
   * Starts a node with settings, and waits until it is ready.
   *
   * @param settings server settings, such as {@code limits.body_bytes_max}
   * @return the node
   * @throws ConfigurationException if the server is not installed or fails to start
   */
  public static LocalNode start(Map<String, ?> settings) {
    return start(LocalAttachment.program(), settings);
  }

  /**
   * Starts a node from a given executable, and waits until it is ready.
   *
   * @param program its path, or its name if it is on the PATH
   * @param settings server settings, such as {@code limits.body_bytes_max}
   * @return the node
   * @throws ConfigurationException when there is no such program, or it does not start
   */
  public static LocalNode start(String program, Map<String, ?> settings) {
    List<String> command = new ArrayList<>(List.of(program, "start", "--port", "0"));
    command.addAll(List.of("--log-format", "json", "--log-level", "info"));
    settings.forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
    Path directory;
    try {
      directory = Files.createTempDirectory("themis-node-");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the node's temporary directory", e);
    }
    command.addAll(List.of("--data", directory.resolve("data").toString()));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("THEMIS_"));
    builder.redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile());
    LocalNode node;
    try {
      node = new LocalNode(builder.start(), directory);
    } catch (IOException e) {
      remove(directory);
      throw LocalAttachment.notInstalled(program);
    }
    // Stop the node even if it is never closed.
    Runtime.getRuntime().addShutdownHook(node.atExit);
    try {
      node.url = node.awaitReady();
      return node;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /**
   * Returns the node's endpoint.
   *
   * @return its URL
   */
  public String url() {
    return url;
  }

  /**
   * Creates a client for this node with the default options.
   *
   * @return a client that the caller must close
   */
  public ThemisClient client() {
    return new ThemisClient(url);
  }

  /** Stops the node and deletes its data. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook stops the node.
      return;
    }
    stop();
  }

  /** Waits for the log line that announces the node's endpoint. */
  private String awaitReady() {
    long deadline = System.nanoTime() + START_NANOS;
    while (true) {
      boolean ended = !process.isAlive();
      String log = log();
      for (String line : log.split("\n", -1)) {
        if (line.contains("\"node.ready\"") && line.endsWith("}")) {
          return endpoint(line);
        }
      }
      if (ended || System.nanoTime() - deadline > 0) {
        String reason =
            ended ? "the node did not start:\n" : "the node was not ready in a minute:\n";
        throw new ConfigurationException(
            reason + log.substring(Math.max(0, log.length() - LOG_SHOWN)));
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the node to start", e);
    }
  }

  private String log() {
    try {
      return new String(Files.readAllBytes(directory.resolve("log")), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("the log of the node cannot be read", e);
    }
  }

  private static String endpoint(String line) {
    try {
      return MAPPER.readTree(line).path("endpoint").asText();
    } catch (IOException e) {
      throw new UncheckedIOException("the log of the node is not valid JSON", e);
    }
  }

  private void stop() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_S, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    remove(directory);
  }

  private static void remove(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the node's directory", e);
    }
  }

  @Override
  public String toString() {
    return "LocalNode[" + url + "]";
  }
}
