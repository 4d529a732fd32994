// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The unit of a numeric Unix time. */
public enum TimeUnit {
  /** {@code s}. */
  S("s"),

  /** {@code ms}. */
  MS("ms"),

  /** {@code us}. */
  US("us"),

  /** {@code ns}. */
  NS("ns");

  private final String wire;

  TimeUnit(String wire) {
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
  public static TimeUnit of(String wire) {
    for (TimeUnit each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no TimeUnit " + wire);
  }
}
