package dev.themisdb.client;

import java.util.Optional;

/**
 * The conditional reads of a {@link DocumentCollection}, for caches. They give documents as they
 * are stored, whatever the collection's type is, and are not supported in a transaction.
 */
public sealed interface CollectionHandle permits DocumentCollection {

  /**
   * Reads a stored document with its version.
   *
   * @param key a string, a UUID or an integer
   * @return the entity, or empty if it is missing
   */
  Optional<Entity> getEntity(Object key);

  /**
   * Reads a stored document with its version, unless that version is among those given.
   *
   * @param key a string, a UUID or an integer
   * @param versions the versions that the caller already has
   * @return changed, not modified, or missing
   */
  ConditionalRead getEntityIfNoneMatch(Object key, VersionMatch versions);
}
