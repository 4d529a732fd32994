package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * A document with its version and metadata.
 *
 * @param urn its URN
 * @param version its version when read
 * @param doc its document
 * @param role the role of the serving replica, or null if not reported
 * @param lagMs the replica's maximum lag in milliseconds, or null if not reported
 * @param node the ID of the serving node, or null if not reported
 * @param name its name, such as {@code alice}, or null if unnamed
 */
public record Entity(
    Urn urn,
    long version,
    ObjectNode doc,
    @Nullable String role,
    @Nullable Long lagMs,
    @Nullable String node,
    @Nullable String name) {

  /**
   * Returns the entity's key within its collection.
   *
   * @return its name, or its UUID if it has none
   */
  public String key() {
    return name == null ? urn.uuid() : name;
  }

  @Override
  public String toString() {
    // Keep document contents out of logs.
    return "Entity[" + urn + ", version " + version + "]";
  }
}
