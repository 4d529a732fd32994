/**
 * The SDK's exception hierarchy. All exceptions are unchecked.
 *
 * <pre>
 * ThemisException
 * ├── InvalidUrnException          malformed URN
 * │   └── InvalidNameException     invalid entity key
 * ├── ConfigurationException       invalid option or argument
 * ├── EncodingException            a value cannot be encoded or decoded
 * ├── ClientClosedException        the client was closed
 * ├── BatchException               items of a batch failed (throwIfFailed)
 * │   └── PutManyException         some documents were not written (putMany)
 * └── CallException                attempts(), requestId(), outcomeUnknown()
 *     ├── TransportException       no response: unreachable, connection lost, not HTTP
 *     ├── TimeoutException         the call's deadline passed
 *     ├── CallInterruptedException the calling thread was interrupted
 *     └── ApiException             the server returned an error
 *         ├── BadRequestException              400, 405, 408, 413, 414, 415, 431
 *         │   ├── TooLargeException            413: a limit, named in limit()
 *         │   ├── SchemaViolationException     422: violations() of the schema of a collection
 *         │   └── QueryException               a query failed: line(), column()
 *         │       └── QueryConflictException   409: concurrent write
 *         ├── UnauthorizedException            401
 *         ├── ForbiddenException               403
 *         ├── NotFoundException                404
 *         │   ├── EntityNotFoundException
 *         │   ├── NamespaceNotFoundException
 *         │   └── CollectionNotFoundException
 *         ├── ConflictException                409
 *         │   ├── AlreadyExistsException
 *         │   ├── ForeignKeyViolationException a child() would lack its parent()
 *         │   ├── ModelMismatchException
 *         │   └── NamespaceNotEmptyException
 *         ├── PositionExpiredException         410: a change feed cannot continue
 *         ├── PreconditionFailedException      412; version() is the current one
 *         ├── IdempotencyKeyReusedException    422
 *         ├── WrongShardException              421; normally redirected
 *         ├── TooManyRequestsException         429; retryAfter()
 *         └── ServerException                  5xx
 *             ├── UnavailableException         503
 *             │   ├── LagExceededException     no replica is fresh enough; limit(), lagMs()
 *             │   └── SessionNotReachedException  replicas are behind the session
 *             ├── OutcomeUnknownException      504: the write may or may not have happened
 *             └── DiskFullException            507
 * </pre>
 *
 * <p>Messages never contain tokens or documents.
 */
@NullMarked
package dev.themisdb.client.errors;

import org.jspecify.annotations.NullMarked;
