// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ExportFormat;
import org.jspecify.annotations.Nullable;

/**
 * What may be given to {@link ThemisClient#createExport}. What is not named is as it was, or as the
 * server has it by default.
 *
 * <p>Immutable; made by {@link #builder}.
 */
public final class CreateExportOptions {

  /** Nothing is named. */
  public static final CreateExportOptions DEFAULT = builder().build();

  private final @Nullable ObjectNode params;
  private final @Nullable ExportFormat format;
  private final @Nullable String fileName;
  private final @Nullable String separator;
  private final @Nullable String decimal;
  private final @Nullable Long memoryLimit;

  private CreateExportOptions(Builder builder) {
    params = builder.params;
    format = builder.format;
    fileName = builder.fileName;
    separator = builder.separator;
    decimal = builder.decimal;
    memoryLimit = builder.memoryLimit;
  }

  /**
   * Starts from the defaults.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The values of its parameters.
   *
   * @return what was named, null if it was not
   */
  public @Nullable ObjectNode params() {
    return params;
  }

  /**
   * The format of the file. Without it, ndjson.
   *
   * @return what was named, null if it was not
   */
  public @Nullable ExportFormat format() {
    return format;
  }

  /**
   * What a browser calls the file. Without it, {@code export} and the format.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String fileName() {
    return fileName;
  }

  /**
   * What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a
   * comma.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String separator() {
    return separator;
  }

  /**
   * The decimal mark in CSV. Without it, a point.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String decimal() {
    return decimal;
  }

  /**
   * How many bytes of memory the query may take.
   *
   * @return what was named, null if it was not
   */
  public @Nullable Long memoryLimit() {
    return memoryLimit;
  }

  /** Makes {@link CreateExportOptions}. */
  public static final class Builder {

    private @Nullable ObjectNode params;
    private @Nullable ExportFormat format;
    private @Nullable String fileName;
    private @Nullable String separator;
    private @Nullable String decimal;
    private @Nullable Long memoryLimit;

    private Builder() {}

    /**
     * The values of its parameters.
     *
     * @param params what to take
     * @return this
     */
    public Builder params(ObjectNode params) {
      this.params = params;
      return this;
    }

    /**
     * The format of the file. Without it, ndjson.
     *
     * @param format what to take
     * @return this
     */
    public Builder format(ExportFormat format) {
      this.format = format;
      return this;
    }

    /**
     * What a browser calls the file. Without it, {@code export} and the format.
     *
     * @param fileName what to take
     * @return this
     */
    public Builder fileName(String fileName) {
      this.fileName = fileName;
      return this;
    }

    /**
     * What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a
     * comma.
     *
     * @param separator what to take
     * @return this
     */
    public Builder separator(String separator) {
      this.separator = separator;
      return this;
    }

    /**
     * The decimal mark in CSV. Without it, a point.
     *
     * @param decimal what to take
     * @return this
     */
    public Builder decimal(String decimal) {
      this.decimal = decimal;
      return this;
    }

    /**
     * How many bytes of memory the query may take.
     *
     * @param memoryLimit what to take
     * @return this
     */
    public Builder memoryLimit(long memoryLimit) {
      this.memoryLimit = memoryLimit;
      return this;
    }

    /**
     * Makes the value.
     *
     * @return what was named
     */
    public CreateExportOptions build() {
      return new CreateExportOptions(this);
    }
  }
}
