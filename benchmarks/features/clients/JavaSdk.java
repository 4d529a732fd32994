import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.DatabaseTransaction;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.GraphTraverseOptions;
import dev.themisdb.client.QueryPointsOptions;
import dev.themisdb.client.SearchOptions;
import dev.themisdb.client.Themis;
import dev.themisdb.client.Update;
import dev.themisdb.client.VectorSearchOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Executes calls with the Java SDK. __init__.py has the protocol. */
public final class JavaSdk {

  private static final String END = "-- end of the answer --";
  private static final ObjectMapper JSON = new ObjectMapper().findAndRegisterModules();

  record Request(String namespace, List<Call> calls) {}

  @SuppressWarnings("unchecked")
  record Call(String collection, String method, List<Object> args, Map<String, Object> options) {

    <T> T arg(int index) {
      return (T) args.get(index);
    }

    <T> T option(String name) {
      return (T) options.get(name);
    }

    /** The calls of a transaction. */
    List<Call> steps() {
      return args.stream()
          .map(step -> (Map<String, Object>) step)
          .map(
              step ->
                  new Call(
                      (String) step.get("collection"),
                      (String) step.get("method"),
                      (List<Object>) step.get("args"),
                      (Map<String, Object>) step.get("options")))
          .toList();
    }
  }

  private JavaSdk() {}

  public static void main(String[] arguments) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    var patient = ConnectOptions.builder().timeout(Duration.ofMinutes(10)).build();
    try (Database connection = Themis.connect(arguments[0], patient)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        Request request = JSON.readValue(line, Request.class);
        Database db =
            connection.withOptions(ConnectOptions.builder().namespace(request.namespace()).build());
        out.println(END);
        in.readLine();
        Map<String, ?> report;
        try {
          report = Map.of("answers", each(request.calls(), call -> execute(db, call)));
        } catch (RuntimeException | LinkageError error) { // an earlier release lacks some methods
          report = Map.of("error", error.toString());
        }
        out.println(END);
        in.readLine();
        out.println(JSON.writeValueAsString(report));
        out.println(END);
      }
    }
  }

  private static List<Object> each(List<Call> calls, Function<Call, Object> execute) {
    return calls.stream().map(execute).toList();
  }

  private static Object execute(Database db, Call call) {
    if (call.collection() != null) {
      return execute(db.collection(call.collection()), call);
    }
    return switch (call.method()) {
      case "query" -> db.query(call.arg(0), call.arg(1));
      case "sql" -> db.sql(call.arg(0));
      case "stream" -> db.stream(call.arg(0), call.arg(1)).stream().toList();
      case "run_script" -> db.runScript(call.arg(0), call.arg(1));
      case "explain" -> db.explain(call.arg(0), call.arg(1)).text();
      case "next_value" -> db.nextValue(call.arg(0));
      case "transaction" -> db.transaction(tx -> each(call.steps(), step -> execute(tx, step)));
      case "changes" ->
          db.changes(call.arg(0), feed(call)).stream()
              .map(change -> Map.of("key", change.key(), "document", change.document()))
              .toList();
      default -> throw new IllegalArgumentException("unknown method " + call.method());
    };
  }

  private static Object execute(DatabaseTransaction tx, Call call) {
    DocumentCollection<Map<String, Object>> documents = tx.collection(call.collection());
    if (!call.method().equals("update_many")) {
      return execute(documents, call);
    }
    Map<String, Update> updates = new LinkedHashMap<>();
    call.<Map<String, Map<String, Map<String, Object>>>>arg(0)
        .forEach((key, operators) -> updates.put(key, update(operators.get("set"))));
    return tx.updateMany(documents, updates);
  }

  private static Object execute(DocumentCollection<Map<String, Object>> documents, Call call) {
    return switch (call.method()) {
      case "get" -> documents.get(call.arg(0));
      case "get_many" -> documents.getMany(call.arg(0));
      case "find" -> documents.find(call.arg(0), find(call));
      case "find_one" -> documents.findOne(call.arg(0), find(call));
      case "count" -> call.args().isEmpty() ? documents.count() : documents.count(call.arg(0));
      case "iterate" -> documents.iterate(call.arg(0)).stream().toList();
      case "insert" -> documents.insert(call.arg(0)).key();
      case "put" -> documents.put(call.arg(0), call.arg(1)).key();
      case "put_many" -> documents.putMany(call.arg(0));
      case "patch" -> documents.patch(call.arg(0), call.arg(1)).key();
      case "update" -> documents.update(call.arg(0), update(call.option("set")));
      case "update_where" -> documents.updateWhere(call.arg(0), update(call.option("set")));
      case "delete" -> documents.delete(call.arg(0));
      case "delete_many" -> documents.deleteMany(call.arg(0));
      case "delete_where" -> documents.deleteWhere(call.arg(0));
      case "create_index" ->
          documents
              .createIndex(
                  call.arg(0), CreateIndexOptions.builder().unique(call.option("unique")).build())
              .name();
      case "changes" ->
          documents.changes(feed(call)).stream()
              .map(change -> Map.of("key", change.key(), "document", change.document()))
              .toList();
      case "search" -> documents.search(call.arg(0), search(call));
      case "vector_search" ->
          documents.vectorSearch(
              JSON.convertValue(call.arg(0), float[].class),
              Map.of(),
              VectorSearchOptions.builder().k(call.option("top_k")).build());
      case "graph_traverse" ->
          documents.graphTraverse(
              call.arg(0),
              GraphTraverseOptions.builder().maxDepth(call.option("max_depth")).build());
      case "graph_paths" -> documents.graphPaths(call.arg(0), call.arg(1));
      case "append_points" -> documents.appendPoints(call.option("tags"), call.arg(0));
      case "query_points" -> documents.queryPoints(points(call));
      default -> throw new IllegalArgumentException("unknown method " + call.method());
    };
  }

  private static FindOptions find(Call call) {
    FindOptions.Builder builder = FindOptions.builder();
    if (call.options().containsKey("sort")) {
      builder.sort(call.<List<String>>option("sort").toArray(String[]::new));
    }
    if (call.options().containsKey("fields")) {
      builder.fields(call.<List<String>>option("fields").toArray(String[]::new));
    }
    if (call.options().containsKey("limit")) {
      builder.limit(call.option("limit"));
    }
    return builder.build();
  }

  private static Update update(Map<String, Object> values) {
    Update update = new Update();
    values.forEach(update::set);
    return update;
  }

  private static ChangeFeedOptions feed(Call call) {
    return ChangeFeedOptions.builder()
        .since(call.<String>option("since"))
        .follow(call.option("follow"))
        .build();
  }

  private static SearchOptions search(Call call) {
    return SearchOptions.builder()
        .fields(call.<List<String>>option("fields"))
        .facets(call.option("facets"))
        .limit(call.option("limit"))
        .build();
  }

  private static QueryPointsOptions points(Call call) {
    QueryPointsOptions.Builder builder = QueryPointsOptions.builder().from(call.option("start"));
    if (call.options().containsKey("every")) {
      return builder.every(call.option("every")).aggregates(call.option("aggregates")).build();
    }
    return builder.tags(call.option("tags")).build();
  }
}
