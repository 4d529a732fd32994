// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * How a filter matches arrays. {@code elements} is recommended: as in MongoDB, a comparison also
 * matches an element, and a path continues into arrays. {@code whole} compares an array as one
 * value. {@code checked} selects what {@code whole} does, but a find or count warns if {@code
 * elements} would differ, and a write fails at a document that only {@code whole} selects.
 */
public enum ArrayMatching {
  /** {@code elements}. */
  ELEMENTS("elements"),

  /** {@code whole}. */
  WHOLE("whole"),

  /** {@code checked}. */
  CHECKED("checked");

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
