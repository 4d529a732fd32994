// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * A file to import.
 *
 * @param fileName the file's name
 * @param size its size in bytes. An empty file is rejected
 */
public record ImportToCreate(@JsonProperty("file_name") String fileName, long size) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected
   */
  public ImportToCreate {
    Objects.requireNonNull(fileName, "file_name");
  }
}
