package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the request of an operation from its arguments. The generated methods use it.
 *
 * <p>The operation table says where a call is routed, whether it may be retried, and which headers
 * it takes. Arguments are validated when the flow begins, so an invalid one fails the flow.
 */
public final class RequestBuilder {

  /** Checks an argument; throws ConfigurationException, which names it and the rule. */
  @FunctionalInterface
  public interface Check {
    /**
     * Validates an argument.
     *
     * @param text the argument as text
     * @param name the argument name
     * @return the text, unchanged
     */
    String of(String text, String name);
  }

  /** The name of a namespace, a collection, a node, ... */
  public static final Check NAME = Checks::name;

  /** The model of a collection. */
  public static final Check MODEL = (text, name) -> Checks.model(text);

  private static final Set<Operation> INVALIDATES_MODELS =
      Set.of(Operation.DROP_NAMESPACE, Operation.DROP_COLLECTION, Operation.RENAME_COLLECTION);
  private static final int PAGE_SIZE = 1000;
  private static final String NAMESPACE = "namespace";

  private record Value(Object given, @Nullable Check check) {}

  private final Operation operation;
  private final @Nullable String namespace;
  private final @Nullable Duration timeout;
  private final CallOptions options;
  private final @Nullable ReadOptions read;
  private final Map<String, Value> path = new HashMap<>();
  private final Map<String, Value> query = new LinkedHashMap<>();
  private final Map<String, Value> members = new LinkedHashMap<>();
  private @Nullable Map<String, Value> settings;
  private boolean namespaceInBody;

  /** Whether it asks for the state of a job that writes. */
  boolean continuesWrite;

  /**
   * Starts a request.
   *
   * @param operation the operation
   * @param options the call options
   */
  public RequestBuilder(Operation operation, CallOptions options) {
    this.operation = operation;
    this.namespace = options.namespace();
    this.timeout = options.timeout();
    this.options = options;
    this.read = null;
  }

  /**
   * Starts a read request.
   *
   * @param operation the operation
   * @param options the call options
   */
  public RequestBuilder(Operation operation, ReadOptions options) {
    this.operation = operation;
    this.namespace = options.namespace();
    this.timeout = options.timeout();
    this.options = CallOptions.DEFAULT;
    this.read = options;
  }

  /**
   * Sets a path parameter.
   *
   * @param name its name
   * @param value its value
   * @param check its validator, or null
   */
  public void path(String name, String value, @Nullable Check check) {
    path.put(name, new Value(value, check));
  }

  /**
   * Sets a query parameter.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check its validator, or null
   */
  public void query(String name, @Nullable Object value, @Nullable Check check) {
    put(query, name, value, check);
  }

  /**
   * Sets a body field.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check its validator, or null
   */
  public void member(String name, @Nullable Object value, @Nullable Check check) {
    put(members, name, value, check);
  }

  /**
   * Sets a field of the body's {@code options} object, which is sent even if empty.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check its validator, or null
   */
  public void option(String name, @Nullable Object value, @Nullable Check check) {
    Map<String, Value> known = settings;
    if (known == null) {
      known = new LinkedHashMap<>();
      settings = known;
    }
    put(known, name, value, check);
  }

  /** Includes the call's effective namespace in the body. */
  public void namespace() {
    namespaceInBody = true;
  }

  /** Starts a follow-up request with the same options. */
  RequestBuilder followedBy(Operation next) {
    return new RequestBuilder(next, options);
  }

  long timeoutNanos(Core core) {
    return core.timeoutNanos(timeout);
  }

  /**
   * Converts an array to a list.
   *
   * @param array the numbers
   * @return the list
   */
  public static List<Double> numbers(double[] array) {
    return Arrays.stream(array).boxed().toList();
  }

  /**
   * Converts an array to a list, by its digits: a cast would make 0.10000000149011612 of 0.1f.
   *
   * @param array the numbers
   * @return the list
   */
  public static List<Double> numbers(float[] array) {
    return IntStream.range(0, array.length)
        .mapToObj(at -> Double.valueOf(Float.toString(array[at])))
        .toList();
  }

  private static void put(
      Map<String, Value> to, String name, @Nullable Object value, @Nullable Check check) {
    if (value != null) {
      to.put(name, new Value(value, check));
    }
  }

  /**
   * Converts a duration to the API's unit.
   *
   * @param time a duration, null for none
   * @return whole seconds
   */
  public static @Nullable Long seconds(@Nullable Duration time) {
    return time == null ? null : time.toSeconds();
  }

  /**
   * Converts a duration to the API's unit.
   *
   * @param time a duration, null for none
   * @return whole milliseconds
   */
  public static @Nullable Long millis(@Nullable Duration time) {
    return time == null ? null : time.toMillis();
  }

  /**
   * Sends the request and decodes the response.
   *
   * @param <T> the response's type
   * @param core the client's state
   * @param type the response's type
   * @return the response
   */
  public <T> Step<T> send(Core core, Class<T> type) {
    return send(core, type, core.clock.getAsLong());
  }

  /** Sends the request within the remaining time of an earlier call. */
  <T> Step<T> send(Core core, Class<T> type, long startedAt) {
    return perform(core, startedAt, List.of()).map(reply -> reply.decoded(type));
  }

  /**
   * Sends the request and extracts a field of the response.
   *
   * @param <A> the response's type
   * @param <T> the member's type
   * @param core the client's state
   * @param type the response's type
   * @param member the field's accessor
   * @return the member
   */
  public <A, T> Step<T> send(Core core, Class<A> type, Function<A, T> member) {
    return send(core, type).map(member);
  }

  /**
   * Fetches all pages of a list within one timeout.
   *
   * @param <P> the type of a page
   * @param <T> the type of an item
   * @param core the client's state
   * @param type the type of a page
   * @param items the items of a page
   * @param cursor the cursor of the next page, or null after the last
   * @return all items
   */
  public <P, T> Step<List<T>> pages(
      Core core, Class<P> type, Function<P, List<T>> items, Function<P, @Nullable String> cursor) {
    return pages(core, type, items, cursor, core.clock.getAsLong(), null, new ArrayList<>());
  }

  private <P, T> Step<List<T>> pages(
      Core core,
      Class<P> type,
      Function<P, List<T>> items,
      Function<P, @Nullable String> cursor,
      long startedAt,
      @Nullable String at,
      List<T> found) {
    List<String> parameters = new ArrayList<>();
    parameters.add("limit=" + PAGE_SIZE);
    if (at != null) {
      parameters.add("cursor=" + Targets.quoted(at));
    }
    return perform(core, startedAt, parameters)
        .then(
            reply -> {
              P page = reply.decoded(type);
              found.addAll(items.apply(page));
              String more = cursor.apply(page);
              return more == null
                  ? Step.done(List.copyOf(found))
                  : pages(core, type, items, cursor, startedAt, more, found);
            });
  }

  /** Fetches the page of a listing that a query parameter names, or the first. */
  <P> Step<P> page(Core core, Class<P> type, int size, String parameter, @Nullable String at) {
    List<String> more = new ArrayList<>();
    if (!query.containsKey("limit")) {
      more.add("limit=" + size);
    }
    query(parameter, at, null);
    return perform(core, core.clock.getAsLong(), more).map(reply -> reply.decoded(type));
  }

  private Step<CallResult> perform(Core core, long startedAt, List<String> more) {
    Freshness freshness =
        read == null ? Freshness.UNSPECIFIED : core.freshness(read.consistency(), read.maxLag());
    List<String> parameters = new ArrayList<>();
    query.forEach(
        (name, value) -> parameters.add(name + "=" + Targets.quoted(checked(name, value))));
    parameters.addAll(more);
    parameters.addAll(freshness.parameters());
    String[] pathValues =
        operation.pathParams().stream().map(name -> pathValue(core, name)).toArray(String[]::new);
    String target = Targets.withQuery(Targets.path(operation, pathValues), parameters);
    Call call = new Call(operation, target, core.timeoutNanos(timeout));
    call.startedAt = startedAt;
    call.reads(freshness);
    call.continuesWrite = continuesWrite;
    if (namespaceInBody || operation.pathParams().contains(NAMESPACE)) {
      call.namespace = pathValue(core, NAMESPACE);
    }
    if (operation.headerParams().contains(Headers.IDEMPOTENCY_KEY)) {
      Headers.addKey(core, call.headers, options);
    }
    call.repeatable = operation.idempotent() || call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    if (!operation.requestMediaTypes().isEmpty()) {
      call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
      call.body = Json.encodeModel(body(core, call));
    }
    Core reporting = core.reportingTo(options.onWrite());
    return INVALIDATES_MODELS.contains(operation)
        ? Step.observed(() -> RetryLoop.perform(reporting, call), error -> core.models.clear())
        : RetryLoop.perform(reporting, call);
  }

  /** Resolves a path parameter. The namespace defaults to that of the call. */
  private String pathValue(Core core, String name) {
    Value value = path.get(name);
    if (value != null) {
      String text = checked(name, value);
      if (text.isEmpty() || text.equals(".") || text.equals("..")) {
        throw new ConfigurationException(
            name + " must not be empty, '.' or '..', got '" + text + "'");
      }
      return text;
    }
    if (!name.equals(NAMESPACE)) {
      throw new IllegalStateException(operation + " needs a " + name);
    }
    return core.namespace(namespace);
  }

  private ObjectNode body(Core core, Call call) {
    Map<String, Value> plain = new LinkedHashMap<>(members);
    // The values in a search's filter are the application's, so its mapper encodes them.
    Value filter = operation == Operation.SEARCH ? plain.remove("filter") : null;
    ObjectNode body = object(plain);
    if (operation == Operation.VECTOR_SEARCH && body.has("filter") && !body.has("array_matching")) {
      body.put("array_matching", FilterEncoding.matching(Map.of()));
    }
    if (namespaceInBody) {
      body.put(NAMESPACE, core.namespace(namespace));
    }
    if (settings != null) {
      body.set("options", object(settings));
    }
    if (operation == Operation.SEARCH) {
      SearchRequests.complete(core, call, body, filter == null ? null : (Map<?, ?>) filter.given);
    }
    return body;
  }

  private static ObjectNode object(Map<String, Value> members) {
    ObjectNode object = Json.object();
    members.forEach(
        (name, value) -> {
          checked(name, value);
          object.set(name, Json.tree(value.given));
        });
    return object;
  }

  /** Validates a value and returns it as a string; throws ConfigurationException. */
  private static String checked(String name, Value value) {
    String text = Json.tree(value.given).asText();
    return value.check == null ? text : value.check.of(text, name);
  }

  /**
   * A check that fails for every value.
   *
   * @param remedy the method that takes the argument instead
   * @return the check
   */
  public static Check unsupported(String remedy) {
    return (text, name) -> {
      throw new ConfigurationException(
          "this call cannot set " + name + " to '" + text + "': use " + remedy);
    };
  }

  /**
   * A check by a regular expression.
   *
   * @param pattern the pattern that the whole value must match
   * @param rule a description for the error message
   * @return the check
   */
  public static Check pattern(String pattern, String rule) {
    return (text, name) -> {
      if (!Pattern.matches(pattern, text)) {
        throw new ConfigurationException(name + " must be " + rule + ", got '" + text + "'");
      }
      return text;
    };
  }
}
