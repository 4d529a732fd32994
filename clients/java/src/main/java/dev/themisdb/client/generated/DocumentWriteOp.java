// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The kind of a write. */
public enum DocumentWriteOp {
  /** {@code update}. */
  UPDATE("update"),

  /** {@code update_where}. */
  UPDATE_WHERE("update_where"),

  /** {@code delete_where}. */
  DELETE_WHERE("delete_where"),

  /** {@code update_many}. */
  UPDATE_MANY("update_many");

  private final String wire;

  DocumentWriteOp(String wire) {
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
  public static DocumentWriteOp of(String wire) {
    for (DocumentWriteOp each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown DocumentWriteOp: " + wire);
  }
}
