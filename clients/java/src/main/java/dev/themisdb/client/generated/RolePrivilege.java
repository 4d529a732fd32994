// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * What a custom role may allow in its whole namespace. {@code save_queries} saves queries, and
 * replaces or drops the caller's own. {@code use_sequences} takes numbers from sequences.
 */
public enum RolePrivilege {
  /** {@code save_queries}. */
  SAVE_QUERIES("save_queries"),

  /** {@code use_sequences}. */
  USE_SEQUENCES("use_sequences");

  private final String wire;

  RolePrivilege(String wire) {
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
  public static RolePrivilege of(String wire) {
    for (RolePrivilege each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown RolePrivilege: " + wire);
  }
}
