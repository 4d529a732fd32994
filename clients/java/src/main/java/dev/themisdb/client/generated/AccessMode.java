// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * {@code open} allows everything; {@code observe} too, but lists what {@code enforced} would
 * refuse. A node on loopback applies and reports {@code enforced} to all but its own user and root.
 */
public enum AccessMode {
  /** {@code open}. */
  OPEN("open"),

  /** {@code observe}. */
  OBSERVE("observe"),

  /** {@code enforced}. */
  ENFORCED("enforced");

  private final String wire;

  AccessMode(String wire) {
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
  public static AccessMode of(String wire) {
    for (AccessMode each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown AccessMode: " + wire);
  }
}
