// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where the rows of a file go, and how it is read.
 *
 * @param collection where to; it is made if there is none
 * @param namespace where that is. Without it, {@code default}; null if absent
 * @param options how it is read and stored. Those of a preview are not remembered; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportToStart(
    String collection, @Nullable String namespace, @Nullable ImportSettings options) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param collection where to; it is made if there is none
   * @param namespace where that is. Without it, {@code default}; null if absent
   * @param options how it is read and stored. Those of a preview are not remembered; null if absent
   */
  public ImportToStart {
    Objects.requireNonNull(collection, "collection");
  }
}
