package dev.themisdb.client.errors;

import dev.themisdb.client.errors.ApiException.Facts;
import java.util.Map;
import java.util.function.Function;

/** Maps error codes and statuses to exception classes. */
final class ApiExceptions {

  /** The AQL error number. */
  private static final int DUPLICATE_KEY = 1210;

  private static final Map<String, Function<Facts, ApiException>> BY_CODE =
      Map.ofEntries(
          Map.entry("entity_not_found", EntityNotFoundException::new),
          Map.entry("namespace_not_found", NamespaceNotFoundException::new),
          Map.entry("collection_not_found", CollectionNotFoundException::new),
          Map.entry("namespace_exists", AlreadyExistsException::new),
          Map.entry("collection_exists", AlreadyExistsException::new),
          Map.entry("graph_exists", AlreadyExistsException::new),
          Map.entry("collection_model_mismatch", ModelMismatchException::new),
          Map.entry("foreign_key_violation", ForeignKeyViolationException::new),
          Map.entry("namespace_not_empty", NamespaceNotEmptyException::new),
          Map.entry("position_expired", PositionExpiredException::new),
          Map.entry("lag_exceeded", LagExceededException::new),
          Map.entry("session_not_reached", SessionNotReachedException::new),
          Map.entry("outcome_unknown", OutcomeUnknownException::new),
          Map.entry("query_conflict", ApiExceptions::queryConflict),
          Map.entry("transaction_conflict", TransactionConflictException::new),
          Map.entry("unique_violation", UniqueViolationException::new),
          Map.entry("schema_violation", SchemaViolationException::new),
          Map.entry("query_syntax", QueryException::new),
          Map.entry("query_invalid", QueryException::new),
          Map.entry("query_unsupported", QueryException::new),
          Map.entry("query_failed", QueryException::new),
          Map.entry("query_limit", QueryException::new),
          Map.entry("query_stopped", QueryException::new));

  private static final Map<Integer, Function<Facts, ApiException>> BY_STATUS =
      Map.ofEntries(
          Map.entry(401, UnauthorizedException::new),
          Map.entry(403, ForbiddenException::new),
          Map.entry(404, NotFoundException::new),
          Map.entry(409, ConflictException::new),
          Map.entry(412, PreconditionFailedException::new),
          Map.entry(413, TooLargeException::new),
          Map.entry(421, WrongShardException::new),
          Map.entry(422, IdempotencyKeyReusedException::new),
          Map.entry(429, TooManyRequestsException::new),
          Map.entry(503, UnavailableException::new),
          Map.entry(507, DiskFullException::new));

  private ApiExceptions() {}

  private static ApiException queryConflict(Facts facts) {
    return facts.problem().path("error_num").asInt() == DUPLICATE_KEY
        ? new DuplicateKeyException(facts)
        : new QueryConflictException(facts);
  }

  static ApiException of(Facts facts) {
    String code = facts.text("code");
    if (code.equals("outcome_unknown") && !facts.outcomeUnknown()) {
      return of(
          new Facts(
              facts.status(),
              facts.problem(),
              facts.retryable(),
              facts.attempts(),
              facts.requestId(),
              true,
              facts.query()));
    }
    Function<Facts, ApiException> kind = BY_CODE.get(code);
    if (kind == null) {
      kind = BY_STATUS.get(facts.status());
    }
    if (kind == null && facts.status() >= 400) {
      kind = facts.status() >= 500 ? ServerException::new : BadRequestException::new;
    }
    return kind == null ? new ApiException(facts) : kind.apply(facts);
  }
}
