// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * How a collection is wanted as a file.
 *
 * @param format the format of the file. Without it, ndjson; null if absent
 * @param fileName what a browser calls the file. Without it, the collection and the format; null if
 *     absent
 * @param separator what stands between the cells of CSV: a comma, a semicolon, a bar or a tab.
 *     Without it, a comma; null if absent
 * @param decimal the decimal mark in CSV. Without it, a point; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionExportRequest(
    @Nullable ExportFormat format,
    @JsonProperty("file_name") @Nullable String fileName,
    @Nullable String separator,
    @Nullable String decimal) {}
