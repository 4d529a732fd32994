// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file to import.
 *
 * @param fileName the file's name
 * @param size its size in bytes. An empty file is rejected unless that is allowed
 * @param allowEmpty whether a file without rows, such as the export of an empty collection, is
 *     valid; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportToCreate(
    @JsonProperty("file_name") String fileName,
    long size,
    @JsonProperty("allow_empty") @Nullable Boolean allowEmpty) {
  /**
   * Validates required fields and copies lists.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param allowEmpty whether a file without rows, such as the export of an empty collection, is
   *     valid; null if absent
   */
  public ImportToCreate {
    Objects.requireNonNull(fileName, "file_name");
  }
}
