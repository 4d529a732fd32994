package dev.themisdb.client.errors;

/**
 * A transaction read something that has changed since, or lost against another one. Nothing was
 * written.
 */
public class TransactionConflictException extends ConflictException {

  private static final long serialVersionUID = 1L;

  /**
   * Made by the client from a problem document.
   *
   * @param facts what is known about the failed call
   */
  protected TransactionConflictException(Facts facts) {
    super(facts);
  }
}
