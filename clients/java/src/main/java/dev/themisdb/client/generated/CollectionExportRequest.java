// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The format of an export of stored rows.
 *
 * @param format the format of the file. Default: ndjson; null if absent
 * @param fileName the download's file name. Default: the collection's name, with the format as
 *     extension; null if absent
 * @param separator the CSV separator: a comma, semicolon, bar or tab. Default: a comma; null if
 *     absent
 * @param decimal the decimal mark in CSV. Default: a point; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionExportRequest(
    @Nullable ExportFormat format,
    @JsonProperty("file_name") @Nullable String fileName,
    @Nullable String separator,
    @Nullable String decimal) {}
