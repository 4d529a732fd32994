// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * How to handle a row whose key exists: reject it, skip it, replace the document, or merge into it.
 */
public enum ImportDuplicates {
  /** {@code fail}. */
  FAIL("fail"),

  /** {@code skip}. */
  SKIP("skip"),

  /** {@code replace}. */
  REPLACE("replace"),

  /** {@code merge}. */
  MERGE("merge");

  private final String wire;

  ImportDuplicates(String wire) {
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
  public static ImportDuplicates of(String wire) {
    for (ImportDuplicates each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no ImportDuplicates " + wire);
  }
}
