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
     * Checks.
     *
     * @param text the argument as text
     * @param name what it is called
     * @return the text, unchanged
     */
    String of(String text, String name);
  }

  /** The name of a namespace, a collection, a node, ... */
  public static final Check NAME = Checks::name;

  /** The model of a collection. */
  public static final Check MODEL = (text, name) -> Checks.model(text);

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
  private boolean saysNamespace;

  /**
   * Begins.
   *
   * @param operation what is asked for
   * @param options the call's
   */
  public RequestBuilder(Operation operation, CallOptions options) {
    this.operation = operation;
    this.namespace = options.namespace();
    this.timeout = options.timeout();
    this.options = options;
    this.read = null;
  }

  /**
   * Begins a read of data.
   *
   * @param operation what is asked for
   * @param options the call's
   */
  public RequestBuilder(Operation operation, ReadOptions options) {
    this.operation = operation;
    this.namespace = options.namespace();
    this.timeout = options.timeout();
    this.options = CallOptions.DEFAULT;
    this.read = options;
  }

  /**
   * A part of the path.
   *
   * @param name the parameter's
   * @param value what stands there
   * @param check what it must pass, null if anything
   */
  public void path(String name, String value, @Nullable Check check) {
    path.put(name, new Value(value, check));
  }

  /**
   * A parameter of the query.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check what it must pass, null if anything
   */
  public void query(String name, @Nullable Object value, @Nullable Check check) {
    put(query, name, value, check);
  }

  /**
   * A member of the body.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check what it must pass, null if anything
   */
  public void member(String name, @Nullable Object value, @Nullable Check check) {
    put(members, name, value, check);
  }

  /**
   * A member of the body's {@code options}, which are there even if all of them are left out.
   *
   * @param name its name
   * @param value its value, null to leave it out
   * @param check what it must pass, null if anything
   */
  public void option(String name, @Nullable Object value, @Nullable Check check) {
    Map<String, Value> known = settings;
    if (known == null) {
      known = new LinkedHashMap<>();
      settings = known;
    }
    put(known, name, value, check);
  }

  /** Has the body say the namespace: the call's, or the client's. */
  public void namespace() {
    saysNamespace = true;
  }

  /** A further request of the same call. */
  RequestBuilder followedBy(Operation next) {
    return new RequestBuilder(next, options);
  }

  long timeoutNanos(Core core) {
    return core.timeoutNanos(timeout);
  }

  /**
   * An array as the list that a request has.
   *
   * @param array the numbers
   * @return the same
   */
  public static List<Double> numbers(double[] array) {
    return Arrays.stream(array).boxed().toList();
  }

  /**
   * An array as the list that a request has.
   *
   * @param array the numbers
   * @return the same
   */
  public static List<Double> numbers(float[] array) {
    return IntStream.range(0, array.length).mapToObj(at -> (double) array[at]).toList();
  }

  private static void put(
      Map<String, Value> to, String name, @Nullable Object value, @Nullable Check check) {
    if (value != null) {
      to.put(name, new Value(value, check));
    }
  }

  /**
   * A time as the API counts it.
   *
   * @param time a duration, null for none
   * @return whole seconds
   */
  public static @Nullable Long seconds(@Nullable Duration time) {
    return time == null ? null : time.toSeconds();
  }

  /**
   * A time as the API counts it.
   *
   * @param time a duration, null for none
   * @return whole milliseconds
   */
  public static @Nullable Long millis(@Nullable Duration time) {
    return time == null ? null : time.toMillis();
  }

  /**
   * Asks, and reads the answer.
   *
   * @param <T> the answer's type
   * @param core the client's state
   * @param type the answer's type
   * @return the answer
   */
  public <T> Step<T> answer(Core core, Class<T> type) {
    return answer(core, type, core.clock.getAsLong());
  }

  /** The answer, in the time that is left of a call that began earlier. */
  <T> Step<T> answer(Core core, Class<T> type, long began) {
    return perform(core, began, List.of()).map(answer -> answer.decoded(type));
  }

  /**
   * Asks, and reads a member of the answer.
   *
   * @param <A> the answer's type
   * @param <T> the member's type
   * @param core the client's state
   * @param type the answer's type
   * @param member reads it
   * @return the member
   */
  public <A, T> Step<T> answer(Core core, Class<A> type, Function<A, T> member) {
    return answer(core, type).map(member);
  }

  /**
   * Asks for all pages of a list, within the time of one call.
   *
   * @param <P> the type of a page
   * @param <T> the type of an item
   * @param core the client's state
   * @param type the type of a page
   * @param items the items of a page
   * @param cursor where the next page begins, null after the last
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
      long began,
      @Nullable String at,
      List<T> found) {
    List<String> parameters = new ArrayList<>();
    parameters.add("limit=" + PAGE_SIZE);
    if (at != null) {
      parameters.add("cursor=" + Targets.quoted(at));
    }
    return perform(core, began, parameters)
        .then(
            answer -> {
              P page = answer.decoded(type);
              found.addAll(items.apply(page));
              String more = cursor.apply(page);
              return more == null
                  ? Step.done(List.copyOf(found))
                  : pages(core, type, items, cursor, began, more, found);
            });
  }

  private Step<CallResult> perform(Core core, long began, List<String> more) {
    Freshness freshness =
        read == null ? Freshness.UNSAID : core.freshness(read.consistency(), read.maxLag());
    List<String> parameters = new ArrayList<>();
    query.forEach(
        (name, value) -> parameters.add(name + "=" + Targets.quoted(checked(name, value))));
    parameters.addAll(more);
    parameters.addAll(freshness.parameters());
    String[] places =
        operation.pathParams().stream().map(name -> place(core, name)).toArray(String[]::new);
    String target = Targets.withQuery(Targets.path(operation, places), parameters);
    Call call = new Call(operation, target, core.timeoutNanos(timeout));
    call.began = began;
    call.reads(freshness);
    if (saysNamespace || operation.pathParams().contains(NAMESPACE)) {
      call.namespace = place(core, NAMESPACE);
    }
    if (operation.headerParams().contains(Headers.IDEMPOTENCY_KEY)) {
      Headers.addKey(core, call.headers, options);
    }
    call.repeatable = operation.idempotent() || call.headers.containsKey(Headers.IDEMPOTENCY_KEY);
    if (!operation.requestMediaTypes().isEmpty()) {
      call.headers.put(Headers.CONTENT_TYPE, Headers.JSON);
      call.body = Json.encodeModel(body(core));
    }
    return RetryLoop.perform(core, call);
  }

  /** What stands in the path: what was given, else the namespace of the call. */
  private String place(Core core, String name) {
    Value value = path.get(name);
    if (value != null) {
      String text = checked(name, value);
      if (text.isEmpty() || text.equals(".") || text.equals("..")) {
        throw new ConfigurationException("'" + text + "' is no " + name + ": it leads elsewhere");
      }
      return text;
    }
    if (!name.equals(NAMESPACE)) {
      throw new IllegalStateException(operation + " needs a " + name);
    }
    return core.namespace(namespace);
  }

  private ObjectNode body(Core core) {
    ObjectNode body = object(members);
    if (saysNamespace) {
      body.put(NAMESPACE, core.namespace(namespace));
    }
    if (settings != null) {
      body.set("options", object(settings));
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

  /** A value as text; throws ConfigurationException if it must look otherwise. */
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
  public static Check refused(String remedy) {
    return (text, name) -> {
      throw new ConfigurationException(
          "this call cannot set " + name + " to '" + text + "': use " + remedy);
    };
  }

  /**
   * A check by a regular expression.
   *
   * @param pattern what the whole text must match
   * @param rule the same in words
   * @return the check
   */
  public static Check form(String pattern, String rule) {
    return (text, name) -> {
      if (!Pattern.matches(pattern, text)) {
        throw new ConfigurationException(name + " must be " + rule + ", not '" + text + "'");
      }
      return text;
    };
  }
}
