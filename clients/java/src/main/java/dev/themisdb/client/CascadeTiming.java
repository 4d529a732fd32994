package dev.themisdb.client;

/**
 * When the deletes of a transaction cascade. Without a choice, a parent cannot be deleted and put
 * again if that would affect its children.
 */
public enum CascadeTiming {
  /** At each delete. A parent that is put again has only the children written after the delete. */
  IMMEDIATE,
  /** At the commit. A parent that is put again keeps its children. */
  DEFERRED
}
