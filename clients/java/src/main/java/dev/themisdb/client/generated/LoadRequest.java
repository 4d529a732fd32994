// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.List;

/**
 * What to load.
 *
 * @param items the entities
 */
public record LoadRequest(List<LoadItem> items) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the entities
   */
  public LoadRequest {
    items = List.copyOf(items);
  }
}
