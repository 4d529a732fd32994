# The Java-specific parts of README.md. `python -m tools.docgen` merges them into clients/README.template.md.
style: camelCase
error_ending: Exception
raise: throw
raises: throws
raised: thrown
raise_for_errors: throwIfFailed()
package: themis-java
language: java
about: "The Java SDK of ThemisDB: blocking and asynchronous, null-marked, with shard-aware routing."
first_steps: |
  import dev.themisdb.client.CollectionHandle;
  import dev.themisdb.client.ThemisClient;
  import java.util.Map;

  class FirstSteps {
    record User(String name, int age) {}

    public static void main(String[] arguments) {
      try (ThemisClient db = new ThemisClient("http://127.0.0.1:8080")) {
        CollectionHandle users = db.collection("users");
        users.put("alice", Map.of("name", "Alice", "age", 30));
        System.out.println(users.get("alice"));
        users.patch("alice", Map.of("age", 31));
        String query = "FOR u IN users FILTER u.age > @age RETURN u";
        for (User user : db.query(query, User.class, Map.of("age", 25))) {
          System.out.println(user.name());
        }
        System.out.println(users.delete("alice"));
      }
    }
  }
needs: |
  It needs Java 17 and a node (`./themis serve` in the repository starts one); the artifact is
  `dev.themisdb:themis-java:0.7.0`, the module `dev.themisdb.client`.
concurrency_title: CompletableFuture
concurrency: |
  `AsyncThemisClient` has the same methods, which return a `CompletableFuture`; cancelling it aborts the request:

  ```java
  AsyncThemisClient db = new AsyncThemisClient("http://127.0.0.1:8080");
  db.collection("users").put("alice", Map.of("name", "Alice"))
      .thenCompose(written -> db.query("FOR u IN users RETURN u.name", String.class))
      .thenAccept(System.out::println);
  ```
by_urn: ...ByUrn
client_namespace: .namespace(...)
call_namespace: ReadOptions.builder().namespace(...)
condition: "`put(..., WriteOptions.ifVersion(version))`"
creation: "`WriteOptions.ifNew()`"
not_modified: |
  `getEntityIfNoneMatch(..., VersionMatch.of(version))` returns a `ConditionalRead`, which reports whether your copy is current.
batch_get: |
  `batchGet` returns an iterable of documents, with an empty `Optional` for each missing one.
transaction: "`db.transaction()` is one attempt, whose `commit()` throws `TransactionConflictException`."
bounded: "`ReadOptions.bounded(Duration.ofMillis(500))`"
eventual: "`ReadOptions.eventual()`"
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken()`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions(false)`"
json: |
  Write an `ObjectNode`, a `Map`, or any object that Jackson serializes as a JSON object. Reads return a tree, or the `Class` or
  `TypeReference` that you pass; `db.collection("users", User.class)` is a typed handle. Numbers keep all their digits, and `java.time`
  values are ISO 8601 strings (use `DatetimeFormat.MILLISECONDS`). NaN, infinities and lossy conversions throw `EncodingException`.
options: |
  `new ThemisClient(url)` uses the defaults; the URL defaults to the environment variable `THEMIS_URL`, or `http://127.0.0.1:8080`.
  `ThemisClient.builder()` has `endpoints`, `discover`, `namespace`, `timeout`, `maxRetries`, `token`, `tls`, `hooks`, `transport`,
  `poolSize`, `connectTimeout`, `retry`, `retryBudget`, `idempotencyKeys`, `refreshInterval`, `userAgent`, `parallel`,
  `consistency`, `maxLag`, `datacenter`, `rack`, `sessions`, `model`, `recommended`, `datetimes` and `objectMapper`; see its Javadoc. Times are
  `Duration`s. Calls take their options last: `ReadOptions`, `WriteOptions`, `CallOptions`, `FindOptions` or `QueryOptions`.
  `token` is a string or a supplier that is called again once on 401; the default is `THEMIS_TOKEN`. `user` and `password` log in instead.
  One client serves all threads of a process.
hooks: |
  `hooks(...)` takes objects with some of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `io.opentelemetry:opentelemetry-api` and `dev.themisdb.client.otel.OpenTelemetryHooks`.
testing: |
  `dev.themisdb.client.testing` runs a real node in a temporary directory:

  ```java
  try (LocalNode node = LocalNode.start(); ThemisClient db = node.client()) {
    db.collection("users").put("alice", Map.of("name", "Alice"));
  }
  ```

  `transport(...)` accepts a custom transport, such as a fake that responds from a function:

  ```java
  FakeTransport transport = new FakeTransport(request -> Responses.json(200, Map.of("name", "Alice")));
  ThemisClient client = ThemisClient.builder().endpoints("http://fake").transport(transport).build();
  ```
built: |
  Routing, retries and backoff are implemented once, without I/O, in `core`; the two clients differ only in the driver that
  executes them. The default transport is `java.net.http` over HTTP/1.1. Records, operations and error codes in `generated`
  come from the API's specification.
samples: "[samples/](samples) (with a [Spring Boot application](samples/spring-boot))"
