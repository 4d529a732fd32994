// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * {@code rotated}: the node uses the new key. {@code failed}: see {@code detail}. {@code unknown}:
 * the node received the request, and did not respond.
 */
public enum KeyRotationOutcome {
  /** {@code rotated}. */
  ROTATED("rotated"),

  /** {@code failed}. */
  FAILED("failed"),

  /** {@code unknown}. */
  UNKNOWN("unknown");

  private final String wire;

  KeyRotationOutcome(String wire) {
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
  public static KeyRotationOutcome of(String wire) {
    for (KeyRotationOutcome each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no KeyRotationOutcome " + wire);
  }
}
