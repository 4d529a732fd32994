// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A query to export.
 *
 * @param query the query
 * @param params the values of its parameters; null if absent
 * @param namespace the namespace of the collections. Default: {@code default}; null if absent
 * @param format the format of the file. Default: ndjson; null if absent
 * @param fileName the download's file name. Default: {@code export}, with the format as extension;
 *     null if absent
 * @param separator the CSV separator: a comma, semicolon, bar or tab. Default: a comma; null if
 *     absent
 * @param decimal the decimal mark in CSV. Default: a point; null if absent
 * @param memoryLimit the query's memory limit in bytes; null if absent
 * @param language the language of the query. In SQL, {@code params} has the value of {@code $name}
 *     under {@code name}. Default: aql; null if absent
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
    @JsonProperty("memory_limit") @Nullable Long memoryLimit,
    @Nullable SavedQueryLanguage language) {
  /**
   * Validates required fields and copies lists.
   *
   * @param query the query
   * @param params the values of its parameters; null if absent
   * @param namespace the namespace of the collections. Default: {@code default}; null if absent
   * @param format the format of the file. Default: ndjson; null if absent
   * @param fileName the download's file name. Default: {@code export}, with the format as
   *     extension; null if absent
   * @param separator the CSV separator: a comma, semicolon, bar or tab. Default: a comma; null if
   *     absent
   * @param decimal the decimal mark in CSV. Default: a point; null if absent
   * @param memoryLimit the query's memory limit in bytes; null if absent
   * @param language the language of the query. In SQL, {@code params} has the value of {@code
   *     $name} under {@code name}. Default: aql; null if absent
   */
  public ExportRequest {
    Objects.requireNonNull(query, "query");
  }
}
