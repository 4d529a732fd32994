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
  import dev.themisdb.client.*;

  class FirstSteps {
    record User(String name, int age) {}

    public static void main(String[] arguments) {
      try (Database db = Themis.connect("http://127.0.0.1:8080")) {
        DocumentCollection<User> users = db.collection("users", User.class);
        users.put("alice", new User("Alice", 30));
        users.update("alice", new Update().inc("age", 1));
        System.out.println(users.get("alice")); // Optional[User[name=Alice, age=31]]
        for (User user : users.find(Filters.gt("age", 25))) {
          System.out.println(user.name());
        }
        System.out.println(users.delete("alice")); // true
      }
    }
  }
needs: |
  It needs Java 17 and a node (`./themis serve` in the repository starts one); the artifact is
  `dev.themisdb:themis-java:0.9.0`, the module `dev.themisdb.client`.
concurrency_title: CompletableFuture
concurrency: |
  `Themis.connectAsync` gives the same methods, which return a `CompletableFuture`; cancelling it aborts the request:

  ```java
  AsyncDatabase db = Themis.connectAsync("http://127.0.0.1:8080");
  db.collection("users").put("alice", Map.of("name", "Alice"))
      .thenCompose(written -> db.query("FOR u IN users RETURN u.name"))
      .thenAccept(System.out::println);
  ```
by_urn: ...ByUrn
client_namespace: .namespace(...)
call_namespace: ReadOptions.builder().namespace(...)
condition: "`put(..., WriteOptions.ifVersion(rev))`"
creation: "`WriteOptions.ifNew()`"
not_modified: |
  `getEntityIfNoneMatch(..., VersionMatch.of(version))` returns a `ConditionalRead`, which reports whether your copy is current.
batch_get: |
  `batchGet` returns an iterable of documents, with an empty `Optional` for each missing one.
transaction: "`client.transaction()` is one attempt, whose `commit()` throws `TransactionConflictException`."
bounded: "`ReadOptions.bounded(Duration.ofMillis(500))`"
eventual: "`ReadOptions.eventual()`"
places: "`datacenter` (and `rack`)"
session_token: "`sessionToken()`"
merge_session: "`mergeSession(token)`"
no_sessions: "`sessions(false)`"
json: |
  A document is a `Map`, or a record or class that Jackson supports. Numbers keep all their digits, times are stored as ISO 8601 strings
  and durations as seconds. A field's `@JsonFormat` or serializer also applies in filters and updates. NaN, infinities and lossy
  conversions throw `EncodingException`.
options: |
  `Themis.connect()` uses the environment variable `THEMIS_URL`, or `http://127.0.0.1:8080`. `ConnectOptions.builder()` has `namespace`,
  `timeout`, `consistency`, `maxLag`, `token`, `user`, `password`, `tls`, `datacenter`, `rack`, `discover`, `hooks`, `poolSize`, `retry`,
  `transport` and `objectMapper`; see its Javadoc. Times are `Duration`s. Calls take an option object last, such as `WriteOptions` or `FindOptions`.
  `token` is a string or a supplier that is called again once on 401; the default is `THEMIS_TOKEN`. One database serves all threads of a process.
hooks: |
  `hooks(...)` takes objects with some of `onRequestStart`, `onRequestRetry`, `onRequestEnd`. For OpenTelemetry:
  `io.opentelemetry:opentelemetry-api` and `dev.themisdb.client.otel.OpenTelemetryHooks`.
testing: |
  `dev.themisdb.client.testing` has a JUnit 5 extension, which gives each test an empty namespace on a real node:

  ```java
  @ExtendWith(ThemisExtension.class)
  class UsersTest {
    @Test
    void startsEmpty(Database db) {
      assertEquals(0, db.collection("users").count());
    }
  }
  ```

  `transport(...)` accepts a custom transport, such as a fake that responds from a function:

  ```java
  Response alice = Responses.json(200, Map.of("name", "Alice"), Map.of("ETag", "\"1\""));
  FakeTransport transport = new FakeTransport(request -> alice);
  Database db = Themis.connect("http://fake", ConnectOptions.builder().transport(transport).build());
  ```
built: |
  Routing, retries and backoff are implemented once, without I/O, in `core`; the two clients differ only in the driver that
  executes them. The default transport is `java.net.http` over HTTP/1.1. Records, operations and error codes in `generated`
  come from the API's specification.
samples: "[samples/](samples) (with a [Spring Boot application](samples/spring-boot))"
