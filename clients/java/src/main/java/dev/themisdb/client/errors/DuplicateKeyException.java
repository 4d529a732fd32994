package dev.themisdb.client.errors;

import java.util.OptionalLong;

/** An insert, also that of a query, found that an entity with the document's key already exists. */
public class DuplicateKeyException extends PreconditionFailedException {

  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param facts the server's error, with the duplicate key in the field {@code key}
   */
  public DuplicateKeyException(Facts facts) {
    super(facts);
  }

  /**
   * Returns the duplicate key.
   *
   * @return a name, or a UUID
   */
  public String key() {
    return text("key").orElse("");
  }

  /**
   * Returns the number of documents that a query in batches wrote before it failed.
   *
   * @return the number, if reported
   */
  public OptionalLong writesExecuted() {
    return integer("writes_executed");
  }
}
