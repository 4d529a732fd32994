package dev.themisdb.client.core;

import dev.themisdb.client.errors.ConfigurationException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the node of a data directory through {@code themis-server attach}, which starts or joins
 * it. The node stops after its last user has closed or died.
 */
public final class LocalAttachment implements AutoCloseable {

  private final Process process;
  private final String url;
  private boolean closed;

  private LocalAttachment(Process process, String url) {
    this.process = process;
    this.url = url;
  }

  /** Returns the server's executable. */
  public static String program() {
    String named = System.getenv("THEMIS_SERVER");
    return named == null || named.isBlank() ? "themis-server" : named;
  }

  /** Returns the error for an executable that cannot be started. */
  public static ConfigurationException notInstalled(String program) {
    return new ConfigurationException(
        "cannot run "
            + program
            + ": install it with `pip install themis-server`, or set THEMIS_SERVER to its path");
  }

  /** Waits until the directory's node serves. */
  public static LocalAttachment open(Path directory) {
    Process process;
    try {
      process = new ProcessBuilder(program(), "attach", "--data=" + directory).start();
    } catch (IOException e) {
      throw notInstalled(program());
    }
    CompletableFuture<byte[]> errors = BlockingTasks.start(process.getErrorStream()::readAllBytes);
    try {
      String url = process.inputReader(StandardCharsets.UTF_8).readLine();
      if (url != null) {
        return new LocalAttachment(process, url);
      }
    } catch (IOException e) {
      process.destroy();
      throw new UncheckedIOException("cannot read the URL of the node in " + directory, e);
    }
    throw new ConfigurationException(
        "cannot open "
            + directory
            + ": "
            + new String(errors.join(), StandardCharsets.UTF_8).strip());
  }

  /** Returns the node's URL. */
  public String url() {
    return url;
  }

  /** Releases the node. The last user waits until it has stopped. */
  @Override
  public synchronized void close() {
    if (closed || !process.isAlive()) {
      return;
    }
    closed = true;
    try {
      try (OutputStream input = process.getOutputStream()) {
        input.write('\n');
      }
      process.waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot release the node at " + url, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
