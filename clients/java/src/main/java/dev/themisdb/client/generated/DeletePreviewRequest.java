// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.List;

/**
 * Documents of one collection.
 *
 * @param keys their keys. One that no document has is ignored
 */
public record DeletePreviewRequest(List<String> keys) {
  /**
   * Validates required fields and copies lists.
   *
   * @param keys their keys. One that no document has is ignored
   */
  public DeletePreviewRequest {
    keys = List.copyOf(keys);
  }
}
