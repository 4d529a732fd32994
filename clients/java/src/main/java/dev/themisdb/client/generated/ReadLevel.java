// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The read consistency level. */
public enum ReadLevel {
  /** {@code strong}. */
  STRONG("strong"),

  /** {@code bounded}. */
  BOUNDED("bounded"),

  /** {@code eventual}. */
  EVENTUAL("eventual"),

  /** {@code snapshot}. */
  SNAPSHOT("snapshot");

  private final String wire;

  ReadLevel(String wire) {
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
  public static ReadLevel of(String wire) {
    for (ReadLevel each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no ReadLevel " + wire);
  }
}
