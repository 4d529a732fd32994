package dev.themisdb.client;

import dev.themisdb.client.errors.ConfigurationException;

/** Options for {@link DocumentCollection#update}. Immutable. */
public final class UpdateOptions {

  /** The document must exist. */
  public static final UpdateOptions DEFAULT = new UpdateOptions(false, WriteOptions.DEFAULT);

  /** A missing document is created. */
  public static final UpdateOptions UPSERT = new UpdateOptions(true, WriteOptions.DEFAULT);

  final boolean upsert;
  final WriteOptions write;

  private UpdateOptions(boolean upsert, WriteOptions write) {
    this.upsert = upsert;
    this.write = write;
  }

  /**
   * Updates only if the document has this revision.
   *
   * @param revision its {@code _rev}
   * @return the options
   */
  public static UpdateOptions ifVersion(String revision) {
    return DEFAULT.with(WriteOptions.ifVersion(revision));
  }

  /**
   * Sets the other options.
   *
   * @param options a timeout, an idempotency key or a condition
   * @return a copy with them
   */
  public UpdateOptions with(WriteOptions options) {
    if (write.ifMatch() != null) {
      throw new ConfigurationException(
          "with would drop the revision: set ifMatch in its WriteOptions instead");
    }
    return new UpdateOptions(upsert, options);
  }
}
