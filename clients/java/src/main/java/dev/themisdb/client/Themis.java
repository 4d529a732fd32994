package dev.themisdb.client;

import dev.themisdb.client.core.LocalAttachment;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * The entry point of the SDK.
 *
 * <pre>{@code
 * try (Database db = Themis.connect("https://db.example/shop")) {
 *   DocumentCollection<Order> orders = db.collection("orders", Order.class);
 * }
 * }</pre>
 *
 * <p>A URL is {@code http[s]://[user:password@]host[:port][,host...][/namespace]}; nothing is sent
 * until the first call. A path such as {@code ./data} starts a durable node in that directory, or
 * joins the one that runs there. That needs {@code themis-server} on the PATH or in THEMIS_SERVER.
 */
public final class Themis {

  private static final Pattern PATH = Pattern.compile("[./~\\\\]|[A-Za-z]:[/\\\\](?!/)");

  private Themis() {}

  /**
   * Connects to the target in THEMIS_URL. The default is {@code http://127.0.0.1:8080}.
   *
   * @return the database
   */
  public static Database connect() {
    return connect(ConnectOptions.DEFAULT);
  }

  /**
   * Connects to the target in THEMIS_URL, with options.
   *
   * @param options the options
   * @return the database
   */
  public static Database connect(ConnectOptions options) {
    return connect(defaultTarget(), options);
  }

  /**
   * Connects to a URL or a data directory.
   *
   * @param target a URL, or a path that starts with {@code .}, {@code /}, {@code ~} or a drive
   *     letter
   * @return the database
   */
  public static Database connect(String target) {
    return connect(target, ConnectOptions.DEFAULT);
  }

  /**
   * Connects to a URL or a data directory, with options.
   *
   * @param target a URL, or a path that starts with {@code .}, {@code /}, {@code ~} or a drive
   *     letter
   * @param options the options
   * @return the database
   */
  public static Database connect(String target, ConnectOptions options) {
    return open(target, options, ThemisClient.builder(), Themis::database);
  }

  /**
   * Starts or joins the node of a data directory. It blocks until the node serves.
   *
   * @param directory the data directory, which is created if it is missing
   * @return the database
   */
  public static Database connect(Path directory) {
    return connect(directory, ConnectOptions.DEFAULT);
  }

  /**
   * Starts or joins the node of a data directory, with options.
   *
   * @param directory the data directory, which is created if it is missing
   * @param options the options
   * @return the database
   */
  public static Database connect(Path directory, ConnectOptions options) {
    return connect(directory.toAbsolutePath().toString(), options);
  }

  /**
   * Connects to the target in THEMIS_URL. The default is {@code http://127.0.0.1:8080}.
   *
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync() {
    return connectAsync(ConnectOptions.DEFAULT);
  }

  /**
   * Connects to the target in THEMIS_URL, with options.
   *
   * @param options the options
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync(ConnectOptions options) {
    return connectAsync(defaultTarget(), options);
  }

  /**
   * Connects to a URL or a data directory.
   *
   * @param target a URL, or a path that starts with {@code .}, {@code /}, {@code ~} or a drive
   *     letter
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync(String target) {
    return connectAsync(target, ConnectOptions.DEFAULT);
  }

  /**
   * Connects to a URL or a data directory, with options.
   *
   * @param target a URL, or a path that starts with {@code .}, {@code /}, {@code ~} or a drive
   *     letter
   * @param options the options
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync(String target, ConnectOptions options) {
    return open(target, options, AsyncThemisClient.builder(), Themis::asyncDatabase);
  }

  /**
   * Starts or joins the node of a data directory. It blocks until the node serves.
   *
   * @param directory the data directory, which is created if it is missing
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync(Path directory) {
    return connectAsync(directory, ConnectOptions.DEFAULT);
  }

  /**
   * Starts or joins the node of a data directory, with options.
   *
   * @param directory the data directory, which is created if it is missing
   * @param options the options
   * @return the database, whose calls return futures
   */
  public static AsyncDatabase connectAsync(Path directory, ConnectOptions options) {
    return connectAsync(directory.toAbsolutePath().toString(), options);
  }

  private static String defaultTarget() {
    List<String> urls =
        ClientBuilder.addresses(Objects.requireNonNullElse(ClientBuilder.urlVariable(), ""));
    return urls.isEmpty() ? ClientBuilder.DEFAULT_ENDPOINT : String.join(",", urls);
  }

  private static <C, D> D open(
      String target,
      ConnectOptions options,
      ClientBuilder<C> client,
      BiFunction<C, Runnable, D> wrap) {
    boolean isLocal = PATH.matcher(target).lookingAt();
    options.applyTo(client);
    if (!isLocal) {
      ConnectionUrl.apply(target, options, client);
      return wrap.apply(client.build(), () -> {});
    }
    LocalAttachment node = LocalAttachment.open(Path.of(target));
    try {
      return wrap.apply(client.local().endpoints(node.url()).build(), node::close);
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  private static Database database(ThemisClient client, Runnable release) {
    return new Database(
        client,
        () -> {
          try (client) {
            client.runner.core.finishCalls();
          } finally {
            release.run();
          }
        });
  }

  private static AsyncDatabase asyncDatabase(AsyncThemisClient client, Runnable release) {
    return new AsyncDatabase(
        client,
        () -> {
          try (client) {
            client.runner.core.finishCalls();
          } finally {
            release.run();
          }
        });
  }
}
