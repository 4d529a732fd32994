# The Java of README.md; the rest is clients/README.template.md. `python -m tools.docgen` makes one of the two.
style: camelCase
error_ending: Exception
raise: throw
raises: throws
raised: thrown
raise_for_errors: throwIfFailed()
package: themis-java
language: java
about: "The Java SDK of ThemisDB: blocking and asynchronous, null-marked, aware of where data is."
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
  `dev.themisdb:themis-java:0.5.0`, the module `dev.themisdb.client`.
concurrency_title: CompletableFuture
concurrency: |
  `AsyncThemisClient` has the same methods, which return a `CompletableFuture`; cancelling it gives the request up:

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
  `getEntityIfNoneMatch(..., VersionMatch.of(version))` answers a `ConditionalRead`, which says whether your copy is still good.
batch_get: |
  What `batchGet` answers is an iterable of documents, with an empty `Optional` where there is none.
transaction: "`db.transaction()` is one attempt, whose `commit()` throws `TransactionConflictException`."
bounded: "`ReadOptions.bounded(Duration.ofMillis(500))`"
eventual: "`ReadOptions.eventual()`"
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken()`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions(false)`"
json: |
  A document to be written is an `ObjectNode`, a `Map`, or anything that Jackson makes a JSON object of; reading gives an
  `ObjectNode`, or a class that you name. Numbers keep all their digits; dates and times of `java.time` are written as texts (ISO
  8601), and read back as such. What has no JSON form (NaN, infinities) throws `EncodingException`. Rows of a query are
  `JsonNode`s, or what you name: a record, a class, `String`.
options: |
  `new ThemisClient(url)` will often do; without one it is `THEMIS_URL` of the environment, else `http://127.0.0.1:8080`.
  `ThemisClient.builder()` has `endpoints`, `discover`, `namespace`, `timeout`, `maxRetries`, `token`, `tls`, `hooks`, `transport`,
  `poolSize`, `connectTimeout`, `retry`, `retryBudget`, `idempotencyKeys`, `refreshInterval`, `userAgent`, `parallel`,
  `consistency`, `maxLag`, `datacenter`, `rack`, `sessions`, `model` and `objectMapper`; its javadoc says what each means. Times are
  `Duration`s. Calls take options of their own last: `ReadOptions`, `WriteOptions`, `CallOptions`, and `QueryOptions` with all that a
  query can be told. `token` is a string or a supplier that is asked again once on 401; the default is `THEMIS_TOKEN`. `user` and `password` log in instead.
  One client serves all threads of a process.
hooks: |
  `hooks(...)` takes objects with some of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `io.opentelemetry:opentelemetry-api` and `dev.themisdb.client.otel.OpenTelemetryHooks`.
testing: |
  `dev.themisdb.client.testing` has a real node in a folder that vanishes:

  ```java
  try (LocalNode node = LocalNode.start(); ThemisClient db = node.client()) {
    db.collection("users").put("alice", Map.of("name", "Alice"));
  }
  ```

  `transport(...)` takes anything that carries a request, such as one that answers from a function:

  ```java
  FakeTransport transport = new FakeTransport(request -> Responses.json(200, Map.of("name", "Alice")));
  ThemisClient client = ThemisClient.builder().endpoints("http://fake").transport(transport).build();
  ```
built: |
  Decisions (which node, whether again, after how long) are written once, free of I/O, in `core`; the two clients differ in who
  carries them out. The default transport is `java.net.http` over HTTP/1.1. Records, operations and error codes in `generated`
  come from the API's specification.
samples: "[samples/](samples)"
