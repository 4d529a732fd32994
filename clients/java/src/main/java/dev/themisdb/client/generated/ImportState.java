// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Parts are missing ({@code receiving}), or all are there ({@code received}). The node works on a
 * preview ({@code reading}) or stores rows ({@code loading}). The others say how that has ended.
 */
public enum ImportState {
  /** {@code receiving}. */
  RECEIVING("receiving"),

  /** {@code received}. */
  RECEIVED("received"),

  /** {@code reading}. */
  READING("reading"),

  /** {@code previewed}. */
  PREVIEWED("previewed"),

  /** {@code unclear}. */
  UNCLEAR("unclear"),

  /** {@code loading}. */
  LOADING("loading"),

  /** {@code done}. */
  DONE("done"),

  /** {@code failed}. */
  FAILED("failed"),

  /** {@code cancelled}. */
  CANCELLED("cancelled");

  private final String wire;

  ImportState(String wire) {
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
  public static ImportState of(String wire) {
    for (ImportState each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("there is no ImportState " + wire);
  }
}
