package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * The result of a successful write.
 *
 * @param urn the entity's URN
 * @param version the version of the write or deletion
 * @param created whether the entity is new, or null if not reported (batches)
 * @param replayed whether the result was replayed for a repeated idempotency key
 * @param name the entity's name, or null if it was addressed by UUID
 * @param writeId the id in the history, by which an admin can undo it, or null if not reported
 * @param undoable whether the history has what an undo needs
 */
public record WriteResult(
    Urn urn,
    long version,
    @Nullable Boolean created,
    boolean replayed,
    @Nullable String name,
    @Nullable String writeId,
    boolean undoable) {

  /**
   * Returns the key that the call used.
   *
   * @return its name, or else its UUID
   */
  public String key() {
    return name == null ? urn.uuid() : name;
  }
}
