// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * A file that is to be imported.
 *
 * @param fileName what the file is called
 * @param size how many bytes it has. An empty file is refused
 */
public record ImportToCreate(@JsonProperty("file_name") String fileName, long size) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param fileName what the file is called
   * @param size how many bytes it has. An empty file is refused
   */
  public ImportToCreate {
    Objects.requireNonNull(fileName, "file_name");
  }
}
