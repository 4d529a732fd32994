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
   * The format of the file. Default: ndjson.
   *
   * @return what was named, null if it was not
   */
  public @Nullable ExportFormat format() {
    return format;
  }

  /**
   * The download's file name. Default: {@code export}, with the format as extension.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String fileName() {
    return fileName;
  }

  /**
   * The CSV separator: a comma, semicolon, bar or tab. Default: a comma.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String separator() {
    return separator;
  }

  /**
   * The decimal mark in CSV. Default: a point.
   *
   * @return what was named, null if it was not
   */
  public @Nullable String decimal() {
    return decimal;
  }

  /**
   * The query's memory limit in bytes.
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
     * The format of the file. Default: ndjson.
     *
     * @param format what to take
     * @return this
     */
    public Builder format(ExportFormat format) {
      this.format = format;
      return this;
    }

    /**
     * The download's file name. Default: {@code export}, with the format as extension.
     *
     * @param fileName what to take
     * @return this
     */
    public Builder fileName(String fileName) {
      this.fileName = fileName;
      return this;
    }

    /**
     * The CSV separator: a comma, semicolon, bar or tab. Default: a comma.
     *
     * @param separator what to take
     * @return this
     */
    public Builder separator(String separator) {
      this.separator = separator;
      return this;
    }

    /**
     * The decimal mark in CSV. Default: a point.
     *
     * @param decimal what to take
     * @return this
     */
    public Builder decimal(String decimal) {
      this.decimal = decimal;
      return this;
    }

    /**
     * The query's memory limit in bytes.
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
