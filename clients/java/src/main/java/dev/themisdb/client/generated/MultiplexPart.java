// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for one entity.
 *
 * @param method GET, HEAD, PUT, PATCH or DELETE
 * @param target the path, which begins with {@code /entity/} or {@code /acting/entity/}, and the
 *     query; percent-encoded
 * @param headers any of {@code Content-Type}, {@code Idempotency-Key}, {@code If-Match}, {@code
 *     If-None-Match}, {@code Themis-Placement}, {@code Themis-Session}, {@code
 *     Themis-Writer-Schema} and {@code X-Request-Id}, in this spelling. All other headers are those
 *     of the HTTP request. If that has no {@code Themis-Act-As}, a part may; null if absent
 * @param body the body, as text; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MultiplexPart(
    String method, String target, @Nullable ObjectNode headers, @Nullable String body) {
  /**
   * Validates required fields and copies lists.
   *
   * @param method GET, HEAD, PUT, PATCH or DELETE
   * @param target the path, which begins with {@code /entity/} or {@code /acting/entity/}, and the
   *     query; percent-encoded
   * @param headers any of {@code Content-Type}, {@code Idempotency-Key}, {@code If-Match}, {@code
   *     If-None-Match}, {@code Themis-Placement}, {@code Themis-Session}, {@code
   *     Themis-Writer-Schema} and {@code X-Request-Id}, in this spelling. All other headers are
   *     those of the HTTP request. If that has no {@code Themis-Act-As}, a part may; null if absent
   * @param body the body, as text; null if absent
   */
  public MultiplexPart {
    Objects.requireNonNull(method, "method");
    Objects.requireNonNull(target, "target");
  }
}
