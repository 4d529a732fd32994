// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ImportDuplicates;
import dev.themisdb.client.generated.ImportFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#startImport}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class StartImportOptions {

  /** No option is set. */
  public static final StartImportOptions DEFAULT = builder().build();

  private final @Nullable List<String> key;
  private final @Nullable String edgeFrom;
  private final @Nullable String edgeTo;
  private final @Nullable ImportDuplicates onDuplicate;
  private final @Nullable Boolean table;
  private final @Nullable String model;
  private final @Nullable Boolean rejectFaulty;
  private final @Nullable ImportFormat format;
  private final @Nullable String encoding;
  private final @Nullable String separator;
  private final @Nullable Integer header;
  private final @Nullable Integer lastRow;
  private final @Nullable String decimal;
  private final @Nullable String dates;
  private final @Nullable ObjectNode types;
  private final @Nullable List<String> nulls;
  private final @Nullable String sheet;
  private final @Nullable String records;
  private final @Nullable Boolean staged;

  private StartImportOptions(Builder builder) {
    key = builder.key;
    edgeFrom = builder.edgeFrom;
    edgeTo = builder.edgeTo;
    onDuplicate = builder.onDuplicate;
    table = builder.table;
    model = builder.model;
    rejectFaulty = builder.rejectFaulty;
    format = builder.format;
    encoding = builder.encoding;
    separator = builder.separator;
    header = builder.header;
    lastRow = builder.lastRow;
    decimal = builder.decimal;
    dates = builder.dates;
    types = builder.types;
    nulls = builder.nulls;
    sheet = builder.sheet;
    records = builder.records;
    staged = builder.staged;
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The columns that form each document's key. Default: its {@code _key} or {@code _id}, or else a
   * uuid derived from the row.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> key() {
    return key;
  }

  /**
   * To create edges, the source column; {@code airports/origin} means that it holds keys of
   * airports.
   *
   * @return the value, or null if unset
   */
  public @Nullable String edgeFrom() {
    return edgeFrom;
  }

  /**
   * The target column of edges, in the same form. Both must be given.
   *
   * @return the value, or null if unset
   */
  public @Nullable String edgeTo() {
    return edgeTo;
  }

  /**
   * How to handle an existing key. By default the row is rejected.
   *
   * @return the value, or null if unset
   */
  public @Nullable ImportDuplicates onDuplicate() {
    return onDuplicate;
  }

  /**
   * Whether a new collection gets a schema with these columns and types.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean table() {
    return table;
  }

  /**
   * The model of a new collection. Default: graph for edges, timeseries for points, relational for
   * a table, else document.
   *
   * @return the value, or null if unset
   */
  public @Nullable String model() {
    return model;
  }

  /**
   * Whether to reject malformed rows without asking.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean rejectFaulty() {
    return rejectFaulty;
  }

  /**
   * The file format, if name and content are ambiguous.
   *
   * @return the value, or null if unset
   */
  public @Nullable ImportFormat format() {
    return format;
  }

  /**
   * The text encoding, such as cp1250 or shift_jis.
   *
   * @return the value, or null if unset
   */
  public @Nullable String encoding() {
    return encoding;
  }

  /**
   * The cell separator; the word tab for a tab.
   *
   * @return the value, or null if unset
   */
  public @Nullable String separator() {
    return separator;
  }

  /**
   * The header row, from 1; 0 if there is none.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer header() {
    return header;
  }

  /**
   * The last row to import.
   *
   * @return the value, or null if unset
   */
  public @Nullable Integer lastRow() {
    return lastRow;
  }

  /**
   * The decimal mark, a point or a comma.
   *
   * @return the value, or null if unset
   */
  public @Nullable String decimal() {
    return decimal;
  }

  /**
   * The order in dates such as 1/2/2024: {@code day-first}, {@code month-first} or {@code
   * year-first}.
   *
   * @return the value, or null if unset
   */
  public @Nullable String dates() {
    return dates;
  }

  /**
   * Column types by name: text, number, fraction, boolean, date or json.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode types() {
    return types;
  }

  /**
   * Null markers, besides empty cells.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> nulls() {
    return nulls;
  }

  /**
   * The sheet of a workbook.
   *
   * @return the value, or null if unset
   */
  public @Nullable String sheet() {
    return sheet;
  }

  /**
   * The member of a JSON object that has the records.
   *
   * @return the value, or null if unset
   */
  public @Nullable String records() {
    return records;
  }

  /**
   * Whether to load a new collection as sorted files, without change events, and give it its name
   * only when it is complete. It needs the role admin.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean staged() {
    return staged;
  }

  /** A builder for {@link StartImportOptions}. */
  public static final class Builder {

    private @Nullable List<String> key;
    private @Nullable String edgeFrom;
    private @Nullable String edgeTo;
    private @Nullable ImportDuplicates onDuplicate;
    private @Nullable Boolean table;
    private @Nullable String model;
    private @Nullable Boolean rejectFaulty;
    private @Nullable ImportFormat format;
    private @Nullable String encoding;
    private @Nullable String separator;
    private @Nullable Integer header;
    private @Nullable Integer lastRow;
    private @Nullable String decimal;
    private @Nullable String dates;
    private @Nullable ObjectNode types;
    private @Nullable List<String> nulls;
    private @Nullable String sheet;
    private @Nullable String records;
    private @Nullable Boolean staged;

    private Builder() {}

    /**
     * The columns that form each document's key. Default: its {@code _key} or {@code _id}, or else
     * a uuid derived from the row.
     *
     * @param key the value
     * @return this builder
     */
    public Builder key(List<String> key) {
      this.key = List.copyOf(key);
      return this;
    }

    /**
     * To create edges, the source column; {@code airports/origin} means that it holds keys of
     * airports.
     *
     * @param edgeFrom the value
     * @return this builder
     */
    public Builder edgeFrom(String edgeFrom) {
      this.edgeFrom = edgeFrom;
      return this;
    }

    /**
     * The target column of edges, in the same form. Both must be given.
     *
     * @param edgeTo the value
     * @return this builder
     */
    public Builder edgeTo(String edgeTo) {
      this.edgeTo = edgeTo;
      return this;
    }

    /**
     * How to handle an existing key. By default the row is rejected.
     *
     * @param onDuplicate the value
     * @return this builder
     */
    public Builder onDuplicate(ImportDuplicates onDuplicate) {
      this.onDuplicate = onDuplicate;
      return this;
    }

    /**
     * Whether a new collection gets a schema with these columns and types.
     *
     * @param table the value
     * @return this builder
     */
    public Builder table(boolean table) {
      this.table = table;
      return this;
    }

    /**
     * The model of a new collection. Default: graph for edges, timeseries for points, relational
     * for a table, else document.
     *
     * @param model the value
     * @return this builder
     */
    public Builder model(String model) {
      this.model = model;
      return this;
    }

    /**
     * Whether to reject malformed rows without asking.
     *
     * @param rejectFaulty the value
     * @return this builder
     */
    public Builder rejectFaulty(boolean rejectFaulty) {
      this.rejectFaulty = rejectFaulty;
      return this;
    }

    /**
     * The file format, if name and content are ambiguous.
     *
     * @param format the value
     * @return this builder
     */
    public Builder format(ImportFormat format) {
      this.format = format;
      return this;
    }

    /**
     * The text encoding, such as cp1250 or shift_jis.
     *
     * @param encoding the value
     * @return this builder
     */
    public Builder encoding(String encoding) {
      this.encoding = encoding;
      return this;
    }

    /**
     * The cell separator; the word tab for a tab.
     *
     * @param separator the value
     * @return this builder
     */
    public Builder separator(String separator) {
      this.separator = separator;
      return this;
    }

    /**
     * The header row, from 1; 0 if there is none.
     *
     * @param header the value
     * @return this builder
     */
    public Builder header(int header) {
      this.header = header;
      return this;
    }

    /**
     * The last row to import.
     *
     * @param lastRow the value
     * @return this builder
     */
    public Builder lastRow(int lastRow) {
      this.lastRow = lastRow;
      return this;
    }

    /**
     * The decimal mark, a point or a comma.
     *
     * @param decimal the value
     * @return this builder
     */
    public Builder decimal(String decimal) {
      this.decimal = decimal;
      return this;
    }

    /**
     * The order in dates such as 1/2/2024: {@code day-first}, {@code month-first} or {@code
     * year-first}.
     *
     * @param dates the value
     * @return this builder
     */
    public Builder dates(String dates) {
      this.dates = dates;
      return this;
    }

    /**
     * Column types by name: text, number, fraction, boolean, date or json.
     *
     * @param types the value
     * @return this builder
     */
    public Builder types(ObjectNode types) {
      this.types = types;
      return this;
    }

    /**
     * Null markers, besides empty cells.
     *
     * @param nulls the value
     * @return this builder
     */
    public Builder nulls(List<String> nulls) {
      this.nulls = List.copyOf(nulls);
      return this;
    }

    /**
     * The sheet of a workbook.
     *
     * @param sheet the value
     * @return this builder
     */
    public Builder sheet(String sheet) {
      this.sheet = sheet;
      return this;
    }

    /**
     * The member of a JSON object that has the records.
     *
     * @param records the value
     * @return this builder
     */
    public Builder records(String records) {
      this.records = records;
      return this;
    }

    /**
     * Whether to load a new collection as sorted files, without change events, and give it its name
     * only when it is complete. It needs the role admin.
     *
     * @param staged the value
     * @return this builder
     */
    public Builder staged(boolean staged) {
      this.staged = staged;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public StartImportOptions build() {
      return new StartImportOptions(this);
    }
  }
}
