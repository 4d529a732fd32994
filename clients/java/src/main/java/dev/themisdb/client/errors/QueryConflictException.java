package dev.themisdb.client.errors;

/** 409: a document that a query writes was modified concurrently. */
public class QueryConflictException extends QueryException {

  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception from an error response.
   *
   * @param facts the details of the failed call
   */
  protected QueryConflictException(Facts facts) {
    super(facts);
  }
}
