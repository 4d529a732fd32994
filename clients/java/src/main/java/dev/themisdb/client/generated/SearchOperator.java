// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** Whether a match needs any word of the query, or all. */
public enum SearchOperator {
  /** {@code or}. */
  OR("or"),

  /** {@code and}. */
  AND("and");

  private final String wire;

  SearchOperator(String wire) {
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
  public static SearchOperator of(String wire) {
    for (SearchOperator each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown SearchOperator: " + wire);
  }
}
