package dev.themisdb.client.errors;

/** An insert found that an entity with the document's key already exists. */
public class DuplicateKeyException extends PreconditionFailedException {

  private static final long serialVersionUID = 1L;

  /**
   * Makes one.
   *
   * @param facts what the server said, with the key as {@code key} of the problem
   */
  public DuplicateKeyException(Facts facts) {
    super(facts);
  }

  /**
   * The key that is taken.
   *
   * @return a name, or a uuid
   */
  public String key() {
    return text("key").orElse("");
  }
}
