package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AsyncChangeFeed;
import dev.themisdb.client.AsyncDatabase;
import dev.themisdb.client.AsyncDocumentFeed;
import dev.themisdb.client.AsyncEntityIterator;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.ChangeFeed;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.ClientBuilder;
import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentFeed;
import dev.themisdb.client.EntityIterator;
import dev.themisdb.client.ListedEntity;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.RowIterator;
import dev.themisdb.client.ThemisClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * The adapter of themis-java for themis-conformance: conformance/PROTOCOL.md over stdin and stdout.
 *
 * <p>Sync calls run in a thread each, async ones as futures; the main thread reads commands and
 * never waits for a call, so that a cancel gets through.
 */
public final class Adapter {

  private static final String[] FEATURES = {
    "vectors",
    "entities",
    "batches",
    "iterate",
    "catalogue",
    "cluster",
    "cancel",
    "hooks",
    "packing",
    "tokens",
    "logins",
    "acting",
    "tls",
    "administration",
    "replicas",
    "sessions",
    "names",
    "queries",
    "indexes",
    "placement",
    "detached_queries",
    "jobs",
    "schema_changes",
    "undo",
    "scripts",
    "sql",
    "many_shards",
    "concurrency",
    "draining_close",
    "version_check",
    "change_images",
    "search",
    "text_search",
    "schemas",
    "graphs",
    "points",
    "console",
    "files",
    "transactions",
    "documents",
    "typed",
    "changes"
  };

  /** With the option "database", {@code owner} is that, and otherwise the client. */
  private record Client(AutoCloseable owner, Recorder recorder, Semaphore poolRelease) {
    AutoCloseable client() {
      return owner instanceof Database database
          ? database.client()
          : owner instanceof AsyncDatabase async ? async.client() : owner;
    }
  }

  private final Map<String, Client> clients = new ConcurrentHashMap<>();
  private final Map<String, AutoCloseable> iterators = new ConcurrentHashMap<>();
  private final Map<Long, CompletableFuture<?>> running = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final PrintStream out;

  private Adapter(PrintStream out) {
    this.out = out;
  }

  /**
   * Executes commands from stdin until it is closed.
   *
   * @param args none
   * @throws Exception when stdin cannot be read
   */
  public static void main(String[] args) throws Exception {
    new Adapter(new PrintStream(System.out, true, StandardCharsets.UTF_8)).serve();
    // The runner has disconnected, so do not wait for running calls.
    Runtime.getRuntime().halt(0);
  }

  private void serve() throws Exception {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      JsonNode command = Wire.decode(Wire.MAPPER.readTree(line));
      long id = command.get("id").longValue();
      try {
        execute(id, command);
      } catch (Unsupported e) {
        reply(id, "unsupported", Wire.MAPPER.getNodeFactory().textNode(e.getMessage()));
      } catch (Exception e) {
        fail(id, e);
      }
    }
    for (Client each : clients.values()) {
      each.client().close();
    }
  }

  private void execute(long id, JsonNode command) throws Exception {
    switch (command.get("do").textValue()) {
      case "hello" -> hello(id);
      case "vector" ->
          succeed(
              id,
              Vectors.apply(
                  command.get("rule").textValue(),
                  command.get("op").textValue(),
                  command.get("input")));
      case "createClient" -> createClient(id, command);
      case "call" -> call(id, command);
      case "iterate" -> iterate(id, command);
      case "changes" -> changes(id, command);
      case "stream" -> stream(id, command);
      case "next" -> next(id, iterators.get(command.get("iterator").textValue()));
      case "closeIterator" -> {
        AutoCloseable iterator = iterators.remove(command.get("iterator").textValue());
        iterator.close();
        succeed(id, cursor(iterator));
      }
      case "cancel" -> {
        CompletableFuture<?> future = running.get(command.get("call").longValue());
        if (future != null) {
          future.cancel(true);
        }
        succeed(id, Wire.object());
      }
      case "events" -> {
        Client client = clients.get(command.get("client").textValue());
        succeed(id, Wire.object().set("events", client.recorder.take()));
      }
      case "closeClient" -> {
        // Keep the entry, because some cases call a closed client.
        Client closing = clients.get(command.get("client").textValue());
        closing.owner.close();
        closing.poolRelease.release(ForkJoinPool.getCommonPoolParallelism());
        succeed(id, Wire.object());
      }
      default -> throw new Unsupported("the command " + command.get("do"));
    }
  }

  private void hello(long id) {
    ObjectNode value = Wire.object().put("protocol", 1).put("sdk", "themis-java");
    value.put("version", ClientBuilder.SDK_VERSION);
    value.put("language", "Java " + System.getProperty("java.version"));
    value.putArray("modes").add("sync").add("async");
    for (String feature : FEATURES) {
      value.withArray("features").add(feature);
    }
    succeed(id, value);
  }

  private void createClient(long id, JsonNode command) {
    boolean async = command.path("mode").asText("sync").equals("async");
    ObjectNode options = (ObjectNode) command.get("options");
    if (options.has("acting_as")) {
      clients.put(command.get("client").textValue(), actingView(options.get("acting_as")));
      succeed(id, Wire.object());
      return;
    }
    Semaphore poolRelease = new Semaphore(0);
    if (options.path("busy_thread_pool").asBoolean()) {
      for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
        ForkJoinPool.commonPool().execute(poolRelease::acquireUninterruptibly);
      }
    }
    options.remove("busy_thread_pool");
    Recorder recorder = new Recorder();
    AutoCloseable client =
        options.path("database").asBoolean()
            ? DatabaseOps.connect(options, async)
            : async
                ? ClientOptions.apply(AsyncThemisClient.builder(), options, recorder).build()
                : ClientOptions.apply(ThemisClient.builder(), options, recorder).build();
    clients.put(command.get("client").textValue(), new Client(client, recorder, poolRelease));
    succeed(id, Wire.object());
  }

  private Client actingView(JsonNode acting) {
    Client original = clients.get(acting.get("client").textValue());
    List<String> roles = Arguments.texts(acting.get("roles"));
    String user = acting.get("user").textValue();
    Map<String, JsonNode> attributes = new LinkedHashMap<>();
    acting.path("attributes").properties().forEach(p -> attributes.put(p.getKey(), p.getValue()));
    var view =
        (AutoCloseable) DatabaseOps.call(original.owner, "actingAs", roles, user, attributes);
    return new Client(view, original.recorder, original.poolRelease);
  }

  private void call(long id, JsonNode command) {
    AutoCloseable client = clients.get(command.get("client").textValue()).client();
    String op = command.get("op").textValue();
    Arguments args = new Arguments(op, command.get("args"));
    if (op.equals("db")) {
      callDatabase(id, command);
      return;
    }
    if (op.equals("transaction")) {
      TransactionScript script = new TransactionScript(args);
      if (client instanceof AsyncThemisClient async) {
        start(id, script.run(async), JsonNode.class::cast);
      } else {
        start(id, () -> script.run((ThemisClient) client));
      }
      return;
    }
    if (client instanceof AsyncThemisClient async) {
      start(id, AsyncOps.call(async, op, args), value -> Wire.shape(op, value));
      return;
    }
    Callable<Object> work = SyncOps.call((ThemisClient) client, op, args);
    start(id, () -> Wire.shape(op, work.call()));
  }

  private void callDatabase(long id, JsonNode command) {
    Function<String, Object> databases = name -> clients.get(name).owner;
    var ops = new DatabaseOps(databases.apply(command.get("client").textValue()), databases);
    threads.execute(
        () -> {
          try {
            succeed(id, ops.run(command.get("args")));
          } catch (RuntimeException e) {
            reply(id, "error", describe(e).set("writes", ops.writes()));
          }
        });
  }

  private void iterate(long id, JsonNode command) {
    AutoCloseable client = clients.get(command.get("client").textValue()).client();
    Arguments args = new Arguments("iterate", command.get("args"));
    String collection = args.text("collection");
    AutoCloseable iterator =
        client instanceof AsyncThemisClient async
            ? async.iterate(collection, args.list())
            : ((ThemisClient) client).iterate(collection, args.list());
    args.done();
    iterators.put(command.get("iterator").textValue(), iterator);
    succeed(id, cursor(iterator));
  }

  private void changes(long id, JsonNode command) {
    AutoCloseable client = clients.get(command.get("client").textValue()).client();
    Arguments args = new Arguments("changes", command.get("args"));
    var collection = Feeds.collections(args);
    ChangeFeedOptions options = Feeds.options(args);
    String model = args.textOrNull("model");
    args.done();
    Function<Object, JsonNode> keep =
        feed -> {
          iterators.put(command.get("iterator").textValue(), (AutoCloseable) feed);
          return Wire.object();
        };
    if (model != null) {
      Object handle =
          DatabaseOps.call(client, "collection", collection.get(0), Models.named(model));
      start(
          id,
          () -> {
            Object feed = DatabaseOps.call(handle, "changes", options);
            return keep.apply(
                feed instanceof AsyncDocumentFeed ? DatabaseOps.call(feed, "open") : feed);
          });
    } else if (client instanceof AsyncThemisClient async) {
      start(id, async.changes(collection, options).open(), keep);
    } else {
      start(id, () -> keep.apply(((ThemisClient) client).changes(collection, options)));
    }
  }

  private void stream(long id, JsonNode command) {
    AutoCloseable client = clients.get(command.get("client").textValue()).client();
    Arguments args = new Arguments("stream", command.get("args"));
    QueryOptions options = args.query();
    Map<String, JsonNode> params = args.params();
    String text = args.text("query");
    args.done();
    AutoCloseable rows =
        client instanceof AsyncThemisClient async
            ? new AsyncRows(async.stream(text, params, options))
            : ((ThemisClient) client).stream(text, params, options);
    iterators.put(command.get("iterator").textValue(), rows);
    succeed(id, Wire.object());
  }

  private void next(long id, AutoCloseable iterator) {
    if (iterator instanceof AsyncDocumentFeed<?> async) {
      start(id, () -> Feeds.item((Optional<?>) DatabaseOps.call(async, "next")));
      return;
    }
    if (iterator instanceof DocumentFeed<?> feed) {
      start(id, () -> Feeds.item(feed.stream().findFirst()));
      return;
    }
    if (iterator instanceof AsyncChangeFeed async) {
      start(id, async.next(), change -> Feeds.item((Optional<?>) change));
      return;
    }
    if (iterator instanceof ChangeFeed feed) {
      start(id, () -> Feeds.item(feed.hasNext() ? Optional.of(feed.next()) : Optional.empty()));
      return;
    }
    if (iterator instanceof AsyncRows async) {
      start(id, async.more(), more -> Wire.row(async.next((List<?>) more)));
      return;
    }
    if (iterator instanceof RowIterator<?> rows) {
      start(id, () -> Wire.row(rows.hasNext() ? (JsonNode) rows.next() : null));
      return;
    }
    if (iterator instanceof AsyncEntityIterator async) {
      start(
          id, async.next(), item -> Wire.item(((Optional<?>) item).map(ListedEntity.class::cast)));
      return;
    }
    EntityIterator entities = (EntityIterator) iterator;
    start(
        id, () -> Wire.item(entities.hasNext() ? Optional.of(entities.next()) : Optional.empty()));
  }

  private static ObjectNode cursor(AutoCloseable iterator) {
    if (iterator instanceof DocumentFeed || iterator instanceof AsyncDocumentFeed) {
      return Wire.object().put("cursor", (String) DatabaseOps.call(iterator, "position"));
    }
    if (iterator instanceof AsyncEntityIterator async) {
      return Wire.object().put("cursor", async.cursor());
    }
    return iterator instanceof EntityIterator entities
        ? Wire.object().put("cursor", entities.cursor())
        : Wire.object();
  }

  /** Runs work on another thread and replies with its result. */
  private void start(long id, Callable<JsonNode> work) {
    threads.execute(
        () -> {
          try {
            succeed(id, work.call());
          } catch (Exception e) {
            fail(id, e);
          }
        });
  }

  private void start(long id, CompletableFuture<?> future, Function<Object, JsonNode> shape) {
    running.put(id, future);
    future.whenComplete(
        (value, error) -> {
          running.remove(id);
          try {
            if (error == null) {
              succeed(id, shape.apply(value));
            } else {
              fail(id, error);
            }
          } catch (RuntimeException e) {
            fail(id, e);
          }
        });
  }

  private void succeed(long id, JsonNode value) {
    reply(id, "value", Wire.encode(value));
  }

  private void fail(long id, Throwable error) {
    reply(id, "error", describe(error));
  }

  private static ObjectNode describe(Throwable error) {
    ObjectNode described = Wire.describe(error);
    if (described.get("kind").textValue().equals("crash")) {
      error.printStackTrace();
    }
    return described;
  }

  private void reply(long id, String member, JsonNode content) {
    ObjectNode reply = Wire.object().put("id", id);
    reply.set(member, content);
    synchronized (out) {
      try {
        out.write((Wire.MAPPER.writeValueAsString(reply) + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
