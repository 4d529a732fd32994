// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * With {@code simultaneous} the order is irrelevant, and deletes cascade after all operations. With
 * {@code sequential} each operation takes effect in turn, with its defaults and cascades, and a URN
 * may recur; {@code if_match} refers to the version before the transaction, and the results to that
 * after it. {@code collapsed} is {@code simultaneous} for the net writes of steps that are too many
 * to send, and fails with transaction_too_large where their order may matter. {@code preview}
 * writes nothing: its items are the entities that {@code sequential} would leave removed by a
 * cascade, with their current versions. {@code auto} is {@code sequential}, but cascades after all
 * operations if a step would otherwise fail or a moved child would lose data. It fails with
 * foreign_key_violation if a parent that is deleted and put again would lose children.
 */
public enum TransactionMode {
  /** {@code simultaneous}. */
  SIMULTANEOUS("simultaneous"),

  /** {@code sequential}. */
  SEQUENTIAL("sequential"),

  /** {@code collapsed}. */
  COLLAPSED("collapsed"),

  /** {@code preview}. */
  PREVIEW("preview"),

  /** {@code auto}. */
  AUTO("auto");

  private final String wire;

  TransactionMode(String wire) {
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
  public static TransactionMode of(String wire) {
    for (TransactionMode each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown TransactionMode: " + wire);
  }
}
