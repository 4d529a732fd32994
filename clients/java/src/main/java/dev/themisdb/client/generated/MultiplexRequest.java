// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.List;

/**
 * Requests that share one HTTP request.
 *
 * @param requests the parts
 */
public record MultiplexRequest(List<MultiplexPart> requests) {
  /**
   * Validates required fields and copies lists.
   *
   * @param requests the parts
   */
  public MultiplexRequest {
    requests = List.copyOf(requests);
  }
}
