// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A query whose rows are wanted as a file.
 *
 * @param query the text in AQL
 * @param params the values of its parameters; null if absent
 * @param namespace where collections are looked for. Without it, {@code default}; null if absent
 * @param format the format of the file. Without it, ndjson; null if absent
 * @param fileName what a browser calls the file. Without it, {@code export} and the format; null if
 *     absent
 * @param separator what stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
 *     Without it, a comma; null if absent
 * @param decimal the decimal mark in CSV. Without it, a point; null if absent
 * @param memoryLimit how many bytes of memory the query may take; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ExportRequest(
    String query,
    @Nullable ObjectNode params,
    @Nullable String namespace,
    @Nullable ExportFormat format,
    @JsonProperty("file_name") @Nullable String fileName,
    @Nullable String separator,
    @Nullable String decimal,
    @JsonProperty("memory_limit") @Nullable Long memoryLimit) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param query the text in AQL
   * @param params the values of its parameters; null if absent
   * @param namespace where collections are looked for. Without it, {@code default}; null if absent
   * @param format the format of the file. Without it, ndjson; null if absent
   * @param fileName what a browser calls the file. Without it, {@code export} and the format; null
   *     if absent
   * @param separator what stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
   *     Without it, a comma; null if absent
   * @param decimal the decimal mark in CSV. Without it, a point; null if absent
   * @param memoryLimit how many bytes of memory the query may take; null if absent
   */
  public ExportRequest {
    Objects.requireNonNull(query, "query");
  }
}
