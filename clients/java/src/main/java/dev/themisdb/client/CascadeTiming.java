package dev.themisdb.client;

/** When the deletes of a transaction cascade. */
public enum CascadeTiming {
  /**
   * At each delete, the default. A parent that is put again has only the children written after the
   * delete.
   */
  IMMEDIATE,
  /** At the commit. A parent that is put again keeps its children. */
  DEFERRED
}
