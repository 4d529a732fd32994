// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * The desired primary datacenter.
 *
 * @param datacenter a value of {@code node.datacenter}; empty lets all datacenters hold voters
 *     again
 */
public record PrimaryTarget(String datacenter) {
  /**
   * Validates required fields and copies lists.
   *
   * @param datacenter a value of {@code node.datacenter}; empty lets all datacenters hold voters
   *     again
   */
  public PrimaryTarget {
    Objects.requireNonNull(datacenter, "datacenter");
  }
}
