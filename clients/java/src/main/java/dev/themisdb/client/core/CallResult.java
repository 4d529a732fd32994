package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Response;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The final response of a call. It {@code followsDoubt} if an earlier attempt may have been
 * applied.
 */
record CallResult(
    Response response,
    Endpoint endpoint,
    int attempts,
    String requestId,
    boolean isWrite,
    boolean followsDoubt) {

  private static final String PROBLEM_TYPE = "application/problem+json";
  private static final Pattern CODE = Pattern.compile("[a-z][a-z0-9_]{0,63}");

  /** The error for a malformed 2xx response. A write may still have been applied. */
  TransportException malformed(String what) {
    return new TransportException(
        endpoint.url() + " responded with " + response.status() + ", but " + what,
        TransportException.Kind.PROTOCOL,
        endpoint.url(),
        attempts,
        requestId,
        isWrite,
        null);
  }

  /** Converts an error response to its exception. */
  ApiException error() {
    ObjectNode problem = problem(response);
    boolean retryable =
        problem.path("retryable").isBoolean() && problem.get("retryable").asBoolean();
    boolean isUnknown = followsDoubt && !settlesOutcome(response.status(), problem);
    return ApiException.of(
        new ApiException.Facts(
            response.status(), problem, retryable, attempts, requestId, isUnknown));
  }

  /**
   * Whether a refusal shows that no earlier attempt was applied. Only those about the stored data
   * do: they follow the lookup of the idempotency key, which would have replayed a success.
   */
  static boolean settlesOutcome(int status, JsonNode problem) {
    String code = problem.path("code").asText();
    boolean hasQueryFailed = code.startsWith("query_") && status != 404 && status < 500;
    return !problem.path("retryable").asBoolean()
        && (status == 409 || status == 412 || code.equals("entity_not_found") || hasQueryFailed);
  }

  /** The id of the write in the history, if it has one. */
  @Nullable String writeId() {
    return response.header("themis-write-id");
  }

  boolean undoable() {
    return writeId() != null && !"false".equals(response.header("themis-undoable"));
  }

  /** The code of the problem document, "" if there is none. */
  String problemCode() {
    JsonNode code = problem(response).path("code");
    return code.isTextual() ? code.textValue() : "";
  }

  /** Decodes the body as an API model. */
  <T> T decoded(Class<T> type) {
    try {
      return Json.decodeModel(response.body(), type);
    } catch (IOException e) {
      throw malformed("its body is not a valid " + type.getSimpleName() + ": " + e.getMessage());
    }
  }

  /** The body as a document. */
  ObjectNode document() {
    try {
      return Json.decodeObject(response.body());
    } catch (IOException e) {
      throw malformed("its body is not a JSON object: " + e.getMessage());
    }
  }

  /**
   * Returns the problem document, or an empty object if there is none (as from a proxy). For HEAD,
   * the code comes from a header.
   */
  static ObjectNode problem(Response response) {
    if (response.body().length == 0) {
      ObjectNode problem = ApiException.noProblem();
      String code = response.header("themis-error");
      return code != null && CODE.matcher(code).matches() ? problem.put("code", code) : problem;
    }
    String type = response.header("content-type");
    if (type != null && type.startsWith(PROBLEM_TYPE)) {
      try {
        return Json.decodeObject(response.body());
      } catch (IOException e) {
        return ApiException.noProblem();
      }
    }
    return ApiException.noProblem();
  }
}
