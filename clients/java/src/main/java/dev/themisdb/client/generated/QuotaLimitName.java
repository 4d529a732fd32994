// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The name of a limit of a quota. */
public enum QuotaLimitName {
  /** {@code stored_bytes}. */
  STORED_BYTES("stored_bytes"),

  /** {@code collections}. */
  COLLECTIONS("collections"),

  /** {@code requests_per_s}. */
  REQUESTS_PER_S("requests_per_s"),

  /** {@code concurrent_queries}. */
  CONCURRENT_QUERIES("concurrent_queries");

  private final String wire;

  QuotaLimitName(String wire) {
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
  public static QuotaLimitName of(String wire) {
    for (QuotaLimitName each : values()) {
      if (each.wire.equals(wire)) {
        return each;
      }
    }
    throw new IllegalArgumentException("unknown QuotaLimitName: " + wire);
  }
}
