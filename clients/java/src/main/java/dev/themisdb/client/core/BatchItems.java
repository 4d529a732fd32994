package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.ThemisException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The items of one batch, and the result of each so far. */
final class BatchItems {

  /** A pending item: its index, URN, routing hash and encoded JSON. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Item(int index, Urn urn, long hash, byte[] encoded) {
    List<String> collection() {
      return List.of(urn.namespace(), urn.collection());
    }
  }

  /** The outcome of an item. */
  sealed interface Outcome {}

  /** The item succeeded. */
  record Success(long version, @Nullable ObjectNode doc, @Nullable String name)
      implements Outcome {}

  /** The server rejected it; the problem has at least code, status and retryable. */
  record Rejection(String code, boolean retryable, ObjectNode problem) implements Outcome {}

  /** It has neither a result nor an error, or never got a response. */
  record NoResult() implements Outcome {}

  /** It could not be sent, or its request failed. */
  record Failure(ThemisException error) implements Outcome {}

  private static final int NO_STATUS = 200;

  /** The collections that, by the latest response, can be written in any order. */
  final Set<List<String>> unordered = new HashSet<>();

  private final Outcome[] outcomes;
  private final @Nullable CallResult[] replies;

  /** The items that some attempt may have written. */
  final BitSet inDoubt = new BitSet();

  BatchItems(int size) {
    outcomes = new Outcome[size];
    Arrays.fill(outcomes, new NoResult());
    replies = new CallResult[size];
  }

  void setOutcome(int index, Outcome outcome, @Nullable CallResult reply) {
    outcomes[index] = outcome;
    replies[index] = reply;
  }

  Outcome outcome(int index) {
    return outcomes[index];
  }

  @Nullable CallResult reply(int index) {
    return replies[index];
  }

  /** The error code of the server for an item, "" if there is none. */
  String code(int index) {
    return outcomes[index] instanceof Rejection rejection ? rejection.code : "";
  }

  /** The longest Retry-After among these items, or null if none has one. */
  @Nullable Long retryAfterNanos(List<Item> items) {
    Long found = null;
    for (Item item : items) {
      if (outcomes[item.index] instanceof Rejection rejection) {
        JsonNode seconds = rejection.problem.path("retry_after_s");
        if (seconds.isNumber()) {
          long nanos = RetryAfter.ofSeconds(seconds.doubleValue());
          found = found == null ? nanos : Math.max(found, nanos);
        }
      }
    }
    return found;
  }

  /** Converts an unsuccessful outcome to its public form. */
  BatchFailure failure(int index, String urn, String key) {
    Outcome outcome = outcomes[index];
    if (outcome instanceof Failure failure) {
      return new BatchFailure(index, urn, failure.error, key);
    }
    CallResult reply = replies[index];
    int attempts = reply == null ? 0 : reply.attempts();
    String requestId = reply == null ? "-" : reply.requestId();
    ObjectNode problem;
    int status = NO_STATUS;
    boolean retryable = false;
    if (outcome instanceof Rejection rejection) {
      problem = rejection.problem;
      status = problem.path("status").intValue();
      retryable = rejection.retryable;
    } else {
      problem = ApiException.noProblem();
      problem.put("title", "Malformed item");
      problem.put("detail", "the item has neither a result nor an error");
    }
    boolean isUnknown = inDoubt.get(index) && !CallResult.settlesOutcome(status, problem);
    return new BatchFailure(
        index,
        urn,
        ApiException.of(
            new ApiException.Facts(status, problem, retryable, attempts, requestId, isUnknown)),
        key);
  }

  /** Parses a batch response; throws TransportException if it is malformed. */
  static List<Outcome> read(CallResult reply, int expected) {
    List<Outcome> found = new ArrayList<>(expected);
    try {
      JsonNode items = Json.decodeObject(reply.response().body()).path("items");
      if (!items.isArray()) {
        throw new IOException("it has no items");
      }
      for (JsonNode item : items) {
        found.add(read(item));
      }
    } catch (IOException e) {
      throw reply.malformed("its body is not a batch response: " + e.getMessage());
    }
    if (found.size() != expected) {
      throw reply.malformed("it has " + found.size() + " items instead of " + expected);
    }
    return found;
  }

  private static Outcome read(JsonNode item) throws IOException {
    if (!item.path("urn").isTextual()) {
      throw new IOException("an item has no URN");
    }
    JsonNode error = item.path("error");
    if (error instanceof ObjectNode problem) {
      return rejection(problem);
    }
    JsonNode version = item.path("version");
    JsonNode doc = item.path("doc");
    if (!isAbsent(error) || !(isAbsent(version) || isVersion(version)) || !isAbsentOrObject(doc)) {
      throw new IOException("an item has members of the wrong type");
    }
    return isAbsent(version)
        ? new NoResult()
        : new Success(
            version.longValue(),
            doc instanceof ObjectNode object ? object : null,
            item.path("name").textValue());
  }

  private static Rejection rejection(ObjectNode problem) throws IOException {
    JsonNode code = problem.path("code");
    JsonNode status = problem.path("status");
    JsonNode retryable = problem.path("retryable");
    boolean texts = problem.path("title").isTextual() && problem.path("detail").isTextual();
    if (!code.isTextual() || !status.canConvertToInt() || !retryable.isBoolean() || !texts) {
      throw new IOException("an item has a malformed error");
    }
    return new Rejection(code.textValue(), retryable.booleanValue(), problem);
  }

  private static boolean isVersion(JsonNode value) {
    return value.isIntegralNumber() && value.canConvertToLong();
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  private static boolean isAbsentOrObject(JsonNode value) {
    return isAbsent(value) || value.isObject();
  }
}
