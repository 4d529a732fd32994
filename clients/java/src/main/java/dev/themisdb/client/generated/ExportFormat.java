// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** A JSON array, JSON Lines, or a table as {@code themis export} writes it. */
public enum ExportFormat {
  /** {@code json}. */
  JSON("json"),

  /** {@code ndjson}. */
  NDJSON("ndjson"),

  /** {@code csv}. */
  CSV("csv");

  private final String wire;

  ExportFormat(String wire) {
    this.wire = wire;
  }

  /**
   * Returns the name that the API has for it.
   *
   * @return the name, in lower case
   */
  @JsonValue
  public String wire() {
    return wire;
  }

  /**
   * Finds the constant of a name of the API.
   *
   * @param wire the name, in lower case
   * @return the constant
   * @throws IllegalArgumentException if there is none
   */
  @JsonCreator
  public static ExportFormat of(String wire) {
    for (ExportFormat each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no ExportFormat " + wire);
  }
}
