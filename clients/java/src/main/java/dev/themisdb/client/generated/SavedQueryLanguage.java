// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The language of a saved or exported query. */
public enum SavedQueryLanguage {
  /** {@code aql}. */
  AQL("aql"),

  /** {@code sql}. */
  SQL("sql");

  private final String wire;

  SavedQueryLanguage(String wire) {
    this.wire = wire;
  }

  /**
   * Returns the wire name.
   *
   * @return the name, in lower case
   */
  @JsonValue
  public String wire() {
    return wire;
  }

  /**
   * Looks up the constant for a wire name.
   *
   * @param wire the name, in lower case
   * @return the constant
   * @throws IllegalArgumentException if the name is unknown
   */
  @JsonCreator
  public static SavedQueryLanguage of(String wire) {
    for (SavedQueryLanguage each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown SavedQueryLanguage: " + wire);
  }
}
