// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * Where to read a change feed.
 *
 * @param since {@code start}, {@code now}, a time (RFC 3339), or a position from this feed
 */
public record ChangesRequest(String since) {
  /**
   * Validates required fields and copies lists.
   *
   * @param since {@code start}, {@code now}, a time (RFC 3339), or a position from this feed
   */
  public ChangesRequest {
    Objects.requireNonNull(since, "since");
  }
}
