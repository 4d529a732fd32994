package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * An entity of a listing.
 *
 * @param urn its URN
 * @param version its version when read
 * @param doc its document, null when only versions were requested
 * @param name its name, such as {@code alice}, or null if unnamed
 */
public record ListedEntity(Urn urn, long version, @Nullable ObjectNode doc, @Nullable String name) {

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
    return "ListedEntity[" + urn + ", version " + version + "]";
  }
}
