// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code themis import}. How a file is written is found out where they do not say
 * it.
 *
 * @param key the columns that name each document. Without them its {@code _key} or {@code _id}
 *     does, else a uuid made from the row; null if absent
 * @param edgeFrom to make edges, the column with their beginnings; {@code airports/origin} says
 *     that it has keys of airports; null if absent
 * @param edgeTo the column with the ends of edges, likewise. The two go together; null if absent
 * @param onDuplicate what happens if another document has the key. Without it, the row is rejected;
 *     null if absent
 * @param table whether a new collection takes only rows with these columns, and of their types;
 *     null if absent
 * @param model the model of a new collection. Without it, graph for edges, timeseries for points,
 *     relational for a table, else document; null if absent
 * @param rejectFaulty whether rows that do not fit the table are rejected without a question; null
 *     if absent
 * @param format what the file is, if neither name nor content tell; null if absent
 * @param encoding how its text is written, such as cp1250 or shift_jis; null if absent
 * @param separator what stands between cells; the word tab for a tab; null if absent
 * @param header the row with the names of the columns, from 1; 0 if there is none; null if absent
 * @param lastRow the row below which all is left out; null if absent
 * @param decimal the decimal mark, a point or a comma; null if absent
 * @param dates how 1/2/2024 is meant: {@code day-first}, {@code month-first} or {@code year-first};
 *     null if absent
 * @param types what columns are, by their names: text, number, fraction, boolean, date or json;
 *     null if absent
 * @param nulls what stands for no value, beside empty cells; null if absent
 * @param sheet the sheet of a workbook; null if absent
 * @param records the member of a JSON object that has the records; null if absent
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
    @Nullable String records) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param key the columns that name each document. Without them its {@code _key} or {@code _id}
   *     does, else a uuid made from the row; null if absent
   * @param edgeFrom to make edges, the column with their beginnings; {@code airports/origin} says
   *     that it has keys of airports; null if absent
   * @param edgeTo the column with the ends of edges, likewise. The two go together; null if absent
   * @param onDuplicate what happens if another document has the key. Without it, the row is
   *     rejected; null if absent
   * @param table whether a new collection takes only rows with these columns, and of their types;
   *     null if absent
   * @param model the model of a new collection. Without it, graph for edges, timeseries for points,
   *     relational for a table, else document; null if absent
   * @param rejectFaulty whether rows that do not fit the table are rejected without a question;
   *     null if absent
   * @param format what the file is, if neither name nor content tell; null if absent
   * @param encoding how its text is written, such as cp1250 or shift_jis; null if absent
   * @param separator what stands between cells; the word tab for a tab; null if absent
   * @param header the row with the names of the columns, from 1; 0 if there is none; null if absent
   * @param lastRow the row below which all is left out; null if absent
   * @param decimal the decimal mark, a point or a comma; null if absent
   * @param dates how 1/2/2024 is meant: {@code day-first}, {@code month-first} or {@code
   *     year-first}; null if absent
   * @param types what columns are, by their names: text, number, fraction, boolean, date or json;
   *     null if absent
   * @param nulls what stands for no value, beside empty cells; null if absent
   * @param sheet the sheet of a workbook; null if absent
   * @param records the member of a JSON object that has the records; null if absent
   */
  public ImportSettings {
    key = key == null ? null : List.copyOf(key);
    nulls = nulls == null ? null : List.copyOf(nulls);
  }
}
