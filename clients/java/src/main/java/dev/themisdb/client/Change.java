package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ChangeType;
import org.jspecify.annotations.Nullable;

/**
 * A change to one entity.
 *
 * @param type put (created, replaced or patched), delete, or leave (updated, and does not meet the
 *     filter)
 * @param key the entity's name, or its uuid if it has none
 * @param document for a put, the whole document as this write left it; otherwise null
 * @param version the version of the write
 * @param urn the entity's URN
 * @param position pass it to {@link ChangeFeedOptions.Builder#since} to resume after this change
 */
public record Change(
    ChangeType type,
    String key,
    @Nullable ObjectNode document,
    long version,
    Urn urn,
    String position) {

  @Override
  public String toString() {
    return "Change[" + type.wire() + " " + urn + ", version " + version + "]";
  }
}
