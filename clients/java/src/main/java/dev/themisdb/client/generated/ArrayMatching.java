// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * How a filter matches arrays. With {@code elements}, as in MongoDB, a comparison also matches an
 * element, and a path continues into arrays. {@code whole} compares an array as one value. {@code
 * checked} is a synonym of {@code elements}.
 */
public enum ArrayMatching {
  /** {@code elements}. */
  ELEMENTS("elements"),

  /** {@code whole}. */
  WHOLE("whole");

  private final String wire;

  ArrayMatching(String wire) {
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
  public static ArrayMatching of(String wire) {
    for (ArrayMatching each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown ArrayMatching: " + wire);
  }
}
