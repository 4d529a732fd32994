// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * A column of the result of a SQL statement.
 *
 * @param name its name. A repeated name gets a suffix: {@code id}, {@code id_1}
 * @param type its type in DuckDB's spelling, such as {@code DECIMAL(12,2)}
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SqlColumn(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "type", required = true) String type) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name. A repeated name gets a suffix: {@code id}, {@code id_1}
   * @param type its type in DuckDB's spelling, such as {@code DECIMAL(12,2)}
   */
  public SqlColumn {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(type, "type");
  }
}
