package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.ChangeType;
import org.jspecify.annotations.Nullable;

/**
 * A change to one entity.
 *
 * @param type put (created, replaced or patched), delete, or leave (updated, and does not meet the
 *     filter)
 * @param key the entity's name, or its UUID if it has none
 * @param document for a put, the whole document as this write left it; otherwise null
 * @param version the version of the write
 * @param urn the entity's URN
 * @param position pass it to {@link ChangeFeedOptions.Builder#since} to resume after this change
 * @param before the document before this write, if there was one. Without the option {@code
 *     changeImages}, which the rest need, only if the history has it
 * @param transaction the id of the commit; in a namespace, ids sort in commit order. Null in the
 *     initial listing
 * @param transactionSize how many changes the commit made in the namespace's collections that have
 *     the option
 * @param endsTransaction whether this feed has no further change of the same commit; null without
 *     the option
 */
public record Change(
    ChangeType type,
    String key,
    @Nullable ObjectNode document,
    long version,
    Urn urn,
    String position,
    @Nullable ObjectNode before,
    @Nullable String transaction,
    @Nullable Integer transactionSize,
    @Nullable Boolean endsTransaction) {

  @Override
  public String toString() {
    return "Change[" + type.wire() + " " + urn + ", version " + version + "]";
  }
}
