// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ExportFormat;
import dev.themisdb.client.generated.SavedQueryLanguage;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#createExport}. Unset options keep their current value
 * or the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class CreateExportOptions {

  /** No option is set. */
  public static final CreateExportOptions DEFAULT = builder().build();

  private final @Nullable ObjectNode params;
  private final @Nullable ExportFormat format;
  private final @Nullable String fileName;
  private final @Nullable String separator;
  private final @Nullable String decimal;
  private final @Nullable Long memoryLimit;
  private final @Nullable SavedQueryLanguage language;

  private CreateExportOptions(Builder builder) {
    params = builder.params;
    format = builder.format;
    fileName = builder.fileName;
    separator = builder.separator;
    decimal = builder.decimal;
    memoryLimit = builder.memoryLimit;
    language = builder.language;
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
   * The values of its parameters.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode params() {
    return params;
  }

  /**
   * The format of the file. Default: ndjson.
   *
   * @return the value, or null if unset
   */
  public @Nullable ExportFormat format() {
    return format;
  }

  /**
   * The download's file name. Default: {@code export}, with the format as extension.
   *
   * @return the value, or null if unset
   */
  public @Nullable String fileName() {
    return fileName;
  }

  /**
   * The CSV separator: a comma, semicolon, bar or tab. Default: a comma.
   *
   * @return the value, or null if unset
   */
  public @Nullable String separator() {
    return separator;
  }

  /**
   * The decimal mark in CSV. Default: a point.
   *
   * @return the value, or null if unset
   */
  public @Nullable String decimal() {
    return decimal;
  }

  /**
   * The query's memory limit in bytes.
   *
   * @return the value, or null if unset
   */
  public @Nullable Long memoryLimit() {
    return memoryLimit;
  }

  /**
   * The language of the query. In SQL, {@code params} has the value of {@code $name} under {@code
   * name}. Default: aql.
   *
   * @return the value, or null if unset
   */
  public @Nullable SavedQueryLanguage language() {
    return language;
  }

  /** A builder for {@link CreateExportOptions}. */
  public static final class Builder {

    private @Nullable ObjectNode params;
    private @Nullable ExportFormat format;
    private @Nullable String fileName;
    private @Nullable String separator;
    private @Nullable String decimal;
    private @Nullable Long memoryLimit;
    private @Nullable SavedQueryLanguage language;

    private Builder() {}

    /**
     * The values of its parameters.
     *
     * @param params the value
     * @return this builder
     */
    public Builder params(ObjectNode params) {
      this.params = params;
      return this;
    }

    /**
     * The format of the file. Default: ndjson.
     *
     * @param format the value
     * @return this builder
     */
    public Builder format(ExportFormat format) {
      this.format = format;
      return this;
    }

    /**
     * The download's file name. Default: {@code export}, with the format as extension.
     *
     * @param fileName the value
     * @return this builder
     */
    public Builder fileName(String fileName) {
      this.fileName = fileName;
      return this;
    }

    /**
     * The CSV separator: a comma, semicolon, bar or tab. Default: a comma.
     *
     * @param separator the value
     * @return this builder
     */
    public Builder separator(String separator) {
      this.separator = separator;
      return this;
    }

    /**
     * The decimal mark in CSV. Default: a point.
     *
     * @param decimal the value
     * @return this builder
     */
    public Builder decimal(String decimal) {
      this.decimal = decimal;
      return this;
    }

    /**
     * The query's memory limit in bytes.
     *
     * @param memoryLimit the value
     * @return this builder
     */
    public Builder memoryLimit(long memoryLimit) {
      this.memoryLimit = memoryLimit;
      return this;
    }

    /**
     * The language of the query. In SQL, {@code params} has the value of {@code $name} under {@code
     * name}. Default: aql.
     *
     * @param language the value
     * @return this builder
     */
    public Builder language(SavedQueryLanguage language) {
      this.language = language;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public CreateExportOptions build() {
      return new CreateExportOptions(this);
    }
  }
}
