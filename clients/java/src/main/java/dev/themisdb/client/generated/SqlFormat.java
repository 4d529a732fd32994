// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** Whether the rows of a SQL statement come in {@code results} or in {@code arrow}. */
public enum SqlFormat {
  /** {@code json}. */
  JSON("json"),

  /** {@code arrow}. */
  ARROW("arrow");

  private final String wire;

  SqlFormat(String wire) {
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
  public static SqlFormat of(String wire) {
    for (SqlFormat each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown SqlFormat: " + wire);
  }
}
