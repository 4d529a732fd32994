package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * A write that happened.
 *
 * @param urn what was written
 * @param version the version it has now; for a deletion, the version of that
 * @param created whether there was no entity before; null where the answer does not say (batches)
 * @param replayed whether this answers an earlier request with the same idempotency key
 * @param name the name that the call gave it; null if it was called by its uuid
 */
public record WriteResult(
    Urn urn, long version, @Nullable Boolean created, boolean replayed, @Nullable String name) {

  /**
   * A write of an entity that was called by its uuid.
   *
   * @param urn what was written
   * @param version the version it has now
   * @param created whether there was no entity before; null where the answer does not say
   * @param replayed whether this answers an earlier request with the same idempotency key
   */
  public WriteResult(Urn urn, long version, @Nullable Boolean created, boolean replayed) {
    this(urn, version, created, replayed, null);
  }

  /**
   * What the call called it.
   *
   * @return its name, or else its uuid
   */
  public String key() {
    return name == null ? urn.uuid() : name;
  }
}
