// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code themis import}. Omitted ones are detected from the file.
 *
 * @param key the columns that form each document's key. Default: its {@code _key} or {@code _id},
 *     or else a uuid derived from the row; null if absent
 * @param edgeFrom to create edges, the source column; {@code airports/origin} means that it holds
 *     keys of airports; null if absent
 * @param edgeTo the target column of edges, in the same form. Both must be given; null if absent
 * @param onDuplicate how to handle an existing key. By default the row is rejected; null if absent
 * @param table whether a new collection gets a schema with these columns and types; null if absent
 * @param model the model of a new collection. Default: graph for edges, timeseries for points,
 *     relational for a table, else document; null if absent
 * @param rejectFaulty whether to reject malformed rows without asking; null if absent
 * @param format the file format, if name and content are ambiguous; null if absent
 * @param encoding the text encoding, such as cp1250 or shift_jis; null if absent
 * @param separator the cell separator; the word tab for a tab; null if absent
 * @param header the header row, from 1; 0 if there is none; null if absent
 * @param lastRow the last row to import; null if absent
 * @param decimal the decimal mark, a point or a comma; null if absent
 * @param dates the order in dates such as 1/2/2024: {@code day-first}, {@code month-first} or
 *     {@code year-first}; null if absent
 * @param types column types by name: text, number, fraction, boolean, date or json; null if absent
 * @param nulls null markers, besides empty cells; null if absent
 * @param sheet the sheet of a workbook; null if absent
 * @param records the member of a JSON object that has the records; null if absent
 * @param staged whether to load a new collection as sorted files, without change events, and give
 *     it its name only when it is complete. It needs the role admin; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportSettings(
    @Nullable List<String> key,
    @JsonProperty("edge_from") @Nullable String edgeFrom,
    @JsonProperty("edge_to") @Nullable String edgeTo,
    @JsonProperty("on_duplicate") @Nullable ImportDuplicates onDuplicate,
    @Nullable Boolean table,
    @Nullable Model model,
    @JsonProperty("reject_faulty") @Nullable Boolean rejectFaulty,
    @Nullable ImportFormat format,
    @Nullable String encoding,
    @Nullable String separator,
    @Nullable Integer header,
    @JsonProperty("last_row") @Nullable Integer lastRow,
    @Nullable String decimal,
    @Nullable String dates,
    @Nullable ObjectNode types,
    @Nullable List<String> nulls,
    @Nullable String sheet,
    @Nullable String records,
    @Nullable Boolean staged) {
  /**
   * Validates required fields and copies lists.
   *
   * @param key the columns that form each document's key. Default: its {@code _key} or {@code _id},
   *     or else a uuid derived from the row; null if absent
   * @param edgeFrom to create edges, the source column; {@code airports/origin} means that it holds
   *     keys of airports; null if absent
   * @param edgeTo the target column of edges, in the same form. Both must be given; null if absent
   * @param onDuplicate how to handle an existing key. By default the row is rejected; null if
   *     absent
   * @param table whether a new collection gets a schema with these columns and types; null if
   *     absent
   * @param model the model of a new collection. Default: graph for edges, timeseries for points,
   *     relational for a table, else document; null if absent
   * @param rejectFaulty whether to reject malformed rows without asking; null if absent
   * @param format the file format, if name and content are ambiguous; null if absent
   * @param encoding the text encoding, such as cp1250 or shift_jis; null if absent
   * @param separator the cell separator; the word tab for a tab; null if absent
   * @param header the header row, from 1; 0 if there is none; null if absent
   * @param lastRow the last row to import; null if absent
   * @param decimal the decimal mark, a point or a comma; null if absent
   * @param dates the order in dates such as 1/2/2024: {@code day-first}, {@code month-first} or
   *     {@code year-first}; null if absent
   * @param types column types by name: text, number, fraction, boolean, date or json; null if
   *     absent
   * @param nulls null markers, besides empty cells; null if absent
   * @param sheet the sheet of a workbook; null if absent
   * @param records the member of a JSON object that has the records; null if absent
   * @param staged whether to load a new collection as sorted files, without change events, and give
   *     it its name only when it is complete. It needs the role admin; null if absent
   */
  public ImportSettings {
    key = key == null ? null : List.copyOf(key);
    nulls = nulls == null ? null : List.copyOf(nulls);
  }
}
