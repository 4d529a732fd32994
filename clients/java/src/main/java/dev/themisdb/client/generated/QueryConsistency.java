// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** A read consistency level that a namespace can make the default of its queries. */
public enum QueryConsistency {
  /** {@code strong}. */
  STRONG("strong"),

  /** {@code snapshot}. */
  SNAPSHOT("snapshot");

  private final String wire;

  QueryConsistency(String wire) {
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
  public static QueryConsistency of(String wire) {
    for (QueryConsistency each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown QueryConsistency: " + wire);
  }
}
