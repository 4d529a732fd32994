- name: one-retry-too-many
  about: "The retry limit is exceeded by one."
  file: dev/themisdb/client/core/RetryLimiter.java
  find: "if (retries >= retriesMax) {"
  replace: "if (retries > retriesMax) {"
  cases:
  - scenarios/retry-limits/retries-end-at-their-number[none]
  - scenarios/retry-limits/retries-end-at-their-number[three]

- name: deadline-restarted-per-attempt
  about: "Each attempt gets the full call timeout."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "Math.min(remaining, core.options.retry().attemptTimeout().toNanos())"
  replace: "Math.min(call.timeoutNanos, core.options.retry().attemptTimeout().toNanos())"
  cases:
  - scenarios/retry-limits/what-one-attempt-used-up-the-next-one-lacks

- name: key-lost
  about: "Writes are sent without their idempotency key."
  file: dev/themisdb/client/core/EntityFlows.java
  find: "call.repeatable = call.headers.containsKey(Headers.IDEMPOTENCY_KEY);"
  replace: "call.repeatable = call.headers.remove(Headers.IDEMPOTENCY_KEY) != null;"
  cases:
  - scenarios/idempotency-keys/one-key-over-all-attempts[put]
  - scenarios/idempotency-keys/each-write-has-a-key-of-its-own
  - scenarios/retries/a-broken-write-with-a-key-happens-once[closed-after-commit]

- name: another-request-id-for-the-error
  about: "The error reports a different request ID than was sent."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "headers.put(\"X-Request-Id\", requestId);"
  replace: "headers.put(\"X-Request-Id\", Core.newId());"
  cases:
  - scenarios/request-ids/the-error-of-a-lost-call-has-its-id[lost]
  - scenarios/hooks/facts-of-one-call-have-one-id

- name: tokens-compared-as-signed
  about: "Tokens and hashes are compared as signed numbers."
  file: dev/themisdb/client/placement/TokenTable.java
  find: "private static final long FLIP = Long.MIN_VALUE;"
  replace: "private static final long FLIP = 0;"
  cases:
  - vectors/ring/tokens-at-both-ends-8000000000000000
  - vectors/ring/three-tokens-around-2-63-7fffffffffffffff

- name: hash-of-another-case
  about: "The key hash is taken of the upper-case uuid."
  file: dev/themisdb/client/placement/TokenTable.java
  find: "return XxHash64.hash(uuid.toLowerCase(Locale.ROOT));"
  replace: "return XxHash64.hash(uuid.toUpperCase(Locale.ROOT));"
  cases:
  - vectors/hash/a-key-in-lower-case
  - vectors/hash/a-key-in-upper-case
  - vectors/ring/550e8400-e29b-41d4-a716-446655440000-among-64

- name: stale-epoch-accepted
  about: "An older topology replaces a newer one."
  file: dev/themisdb/client/core/Router.java
  find: "newer.epoch() < current.epoch()"
  replace: "newer.epoch() < 0"
  cases:
  - scenarios/epochs/an-older-topology-is-not-taken

- name: unsafe-write-repeated
  about: "A write without a key is retried although it may have been applied."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "boolean repeatable = call.repeatable || !failure.sent();"
  replace: "boolean repeatable = true;"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-closed-after-commit]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[batch-put]

- name: retry-after-ignored
  about: "Retry-After is ignored."
  file: dev/themisdb/client/core/RetryLimiter.java
  find: "return retryAfter == null ? backoff : Math.max(backoff, retryAfter);"
  replace: "return backoff;"
  cases:
  - scenarios/hooks/a-retry-after-is-told-as-the-wait
  - scenarios/retry-limits/a-retry-after-beyond-the-deadline-fails-at-once[astronomic]

- name: budget-never-spent
  about: "Retries cost nothing, however many calls fail."
  file: dev/themisdb/client/RetryBudget.java
  find: "    tokens -= 1;\n"
  replace: ""
  cases:
  - scenarios/retry-limits/all-calls-share-a-budget-of-retries

- name: owner-not-followed
  about: "A 421 is retried with backoff instead of redirected."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "code == 421"
  replace: "code == 499"
  cases:
  - scenarios/routing/a-421-is-followed-to-its-owner-at-once[put]
  - scenarios/routing/an-owner-that-the-topology-does-not-know-is-followed

- name: dead-endpoint-stays-in
  about: "The circuit breaker never opens."
  file: dev/themisdb/client/core/CircuitBreaker.java
  find: "outages.put(endpoint, new Outage(until, cooldown));"
  replace: "outages.computeIfPresent(endpoint, (known, one) -> new Outage(until, cooldown));"
  cases:
  - scenarios/endpoints/a-node-that-dies-costs-one-attempt

- name: refresh-storm
  about: "Concurrent calls each load the topology."
  file: dev/themisdb/client/core/SyncDriver.java
  find: "if (core.router.needsTopology() || (now != null && now == before)) {"
  replace: "if (now == null || now != null) {"
  cases:
  - scenarios/epochs/many-first-calls-load-one-topology

- name: unknown-outcome-not-told
  about: "A lost connection is not reported as an unknown outcome."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "outcomeUnknown |= failure.sent() && call.writes;"
  replace: "outcomeUnknown |= failure.kind() == TransportFailure.Kind.TIMEOUT && call.writes;"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-truncated]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[put]

- name: token-fetched-for-ever
  about: "Each 401 fetches another token."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "if (code == 401 && core.hasTokenProvider && !tokenRenewed) {"
  replace: "if (code == 401 && core.hasTokenProvider) {"
  cases:
  - scenarios/tokens/a-second-401-is-raised[put]

- name: etag-without-quotes
  about: "A version is sent as a bare number where an entity tag belongs."
  file: dev/themisdb/client/VersionMatch.java
  find: ".mapToObj(version -> \"\\\"\" + version + \"\\\"\")"
  replace: ".mapToObj(version -> \"\" + version)"
  cases:
  - scenarios/conditions/versions-are-quoted-entity-tags[put-one]
  - protocol/conditions/put-over-the-version-that-was-read[that-version]

- name: urn-unquoted
  about: "The URN goes into the path with its colons bare."
  file: dev/themisdb/client/Urn.java
  find: "return \"urn%3Athemis%3A\" + model + \"%3A\" + namespace + \"%3A\" + collection + \"%3A\" + uuid;"
  replace: "return toString();"
  cases:
  - scenarios/routing/urns-are-percent-encoded-in-paths
  - protocol/entities-read/get-answers-the-document

- name: failing-hook-fails-the-call
  about: "An exception in a hook propagates to the caller."
  file: dev/themisdb/client/core/HookList.java
  find: "      } catch (RuntimeException e) {\n"
  replace: "      } catch (IllegalMonitorStateException e) {\n"
  cases:
  - scenarios/hooks/hooks-that-fail-change-nothing

- name: batch-reordered
  about: "Batch outcomes are assigned in reverse order."
  file: dev/themisdb/client/core/BatchRun.java
  find: "Outcome outcome = request.outcomes.get(i);"
  replace: "Outcome outcome = request.outcomes.get(request.outcomes.size() - 1 - i);"
  cases:
  - scenarios/batches/the-order-asked-is-the-order-answered
  - protocol/batches/batch-get-answers-in-the-order-asked

- name: repeated-behind-our-back
  about: "The JDK's client is allowed to resend a request silently."
  file: dev/themisdb/client/transport/Exchange.java
  find: "if (transmissions.incrementAndGet() > 1) {"
  replace: "if (transmissions.incrementAndGet() > 9) {"
  cases:
  - scenarios/retry-limits/no-request-goes-uncounted[get]
  - scenarios/retry-limits/no-request-goes-uncounted[exists]

- name: body-beyond-the-deadline
  about: "A stalled body times out seven seconds after the deadline."
  file: dev/themisdb/client/transport/Exchange.java
  find: "if (now - deadline >= 0) {"
  replace: "if (now - deadline >= 7_000_000_000L) {"
  cases:
  - scenarios/retry-limits/the-deadline-ends-an-attempt[get-in-body]

- name: cancelled-call-keeps-its-connection
  about: "A call that is cancelled leaves its request running."
  file: dev/themisdb/client/core/AsyncRun.java
  find: "      effect.cancel(true);\n"
  replace: ""
  cases:
  - scenarios/cancellation/a-cancelled-call-gives-its-connection-back

- name: token-in-the-message
  about: "The error of a lost connection shows the token."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "String message = target.url() + \": \" + failure.getMessage();"
  replace: "String message = target.url() + \": \" + failure.getMessage() + core.token;"
  cases:
  - scenarios/secrets/a-token-is-in-no-message[closed]

- name: integers-rounded
  about: "An integer beyond 64 bits signed is written as a double."
  file: dev/themisdb/client/core/FiniteGenerator.java
  find: "  @Override\n  public void writeNumber(float value) throws IOException {\n"
  replace: |2
      @Override
      public void writeNumber(java.math.BigInteger value) throws IOException {
        super.writeNumber(value.doubleValue());
      }
      @Override
      public void writeNumber(float value) throws IOException {
  cases:
  - protocol/documents/put-sends-integers-exactly[uint64-max]

- name: empty-page-is-the-end
  about: "An iteration ends at a page without items although the server has more."
  file: dev/themisdb/client/core/Pages.java
  find: "more = cursor != null;"
  replace: "more = cursor != null && !entities.isEmpty();"
  cases:
  - scenarios/iteration/an-empty-page-is-not-the-end

- name: idle-connection-that-closed-is-a-failure
  about: "A connection that the server closed while it was idle counts as a node that failed."
  file: dev/themisdb/client/transport/Exchange.java
  find: "return reused && !started;"
  replace: "return false;"
  cases:
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[get]
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[put]

- name: older-claim-believed
  about: "A leader of an earlier term replaces the one of a later term."
  file: dev/themisdb/client/core/Leaders.java
  find: "boolean older = claim.term < known.term;"
  replace: "boolean older = claim.term < 0;"
  cases:
  - scenarios/leaders/of-two-leaders-the-later-one-leads

- name: hint-not-taken
  about: "Leader hints are ignored."
  file: dev/themisdb/client/core/ResponseObserver.java
  find: "!\"leader\".equals(response.header(ROLE))"
  replace: "!\"nobody\".equals(response.header(ROLE))"
  cases:
  - scenarios/leaders/who-answers-as-leader-is-asked-from-then-on[put]
  - scenarios/leaders/the-owner-of-a-421-is-asked-from-then-on

- name: followers-word-taken
  about: "Any replica that answers is taken for the leader."
  file: dev/themisdb/client/core/ResponseObserver.java
  find: "!\"leader\".equals(response.header(ROLE))"
  replace: "response.header(ROLE) == null"
  cases:
  - scenarios/leaders/what-is-no-word-of-a-leader-changes-nothing[follower]

- name: session-not-sent
  about: "Replica reads omit the session header."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "headers.put(Session.HEADER, seen);"
  replace: "headers.remove(Session.HEADER);"
  cases:
  - scenarios/sessions/a-client-reads-its-own-writes[put-get]
  - scenarios/sessions/reads-never-go-back

- name: session-of-the-last-token
  about: "The versions of a token replace greater ones."
  file: dev/themisdb/client/core/Session.java
  find: "known == null || version > known"
  replace: "known == null || version != known"
  cases:
  - scenarios/sessions/tokens-are-merged-by-maximum

- name: session-on-writes-only
  about: "Only writes update the session."
  file: dev/themisdb/client/core/ResponseObserver.java
  find: "if (session != null && seen != null) {"
  replace: "if (session != null && seen != null && !call.operation.idempotent()) {"
  cases:
  - scenarios/sessions/reads-never-go-back
  - scenarios/sessions/every-answer-teaches[get]

- name: session-cut
  about: "A session that is too long for a header is omitted without upgrading the read."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "target = fits ? call.target : call.freshness.toStrongRead(call.target);"
  replace: "target = call.target;"
  cases:
  - scenarios/sessions/a-session-that-is-too-long-is-never-cut[count]

- name: distance-ignored
  about: "All replicas are equally near."
  file: dev/themisdb/client/core/Locality.java
  find: "    if (datacenter == null) {\n      return 0;\n"
  replace: "    if (location != null) {\n      return 0;\n"
  cases:
  - scenarios/nearest-replicas/the-own-rack-comes-first[get-eventual]

- name: health-ignored
  about: "Nodes that are down are selected like any other."
  file: dev/themisdb/client/core/NodeLocation.java
  find: "DOWN.equals(node.health()) || DOWN.equals(node.state()),"
  replace: "false,"
  cases:
  - scenarios/nearest-replicas/a-node-that-is-down-is-not-asked[health]
  - scenarios/nearest-replicas/a-leader-that-is-down-is-passed-over

- name: shutdown-waited-out
  about: "A node that shuts down makes its callers wait although other nodes are available."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "if (NODE_ERRORS.contains(effectiveCode) && core.router.hasAnother(tried)) {"
  replace: "if (NODE_ERRORS.contains(effectiveCode) && core.router.hasAnother(tried) && code == 0) {"
  cases:
  - scenarios/failover/a-node-that-shuts-down-sends-nobody-to-wait[put-shutting-down]

- name: stubborn-replica
  about: "A lag error is retried on another follower instead of the leader."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "    anyReplica &= !LAG_ERRORS.contains(effectiveCode);\n"
  replace: ""
  cases:
  - scenarios/failover/a-replica-that-cannot-serve-leaves-it-to-the-leader[get-lag]

- name: strengthened-read-stays-near
  about: "A batch whose session is too long becomes strong, and goes to the near replica all the same."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "attempts == 0 && anyReplica ? call.first : null"
  replace: "attempts == 0 ? call.first : null"
  cases:
  - scenarios/sessions/a-session-that-is-too-long-is-read-at-the-leader[batch-get]

- name: writing-query-repeated
  about: "A query that writes is sent again like any other."
  file: dev/themisdb/client/core/QueryFlows.java
  find: "call.writes = operation == Operation.QUERY_AQL && !isReadOnly(text);"
  replace: "call.writes = false;"
  cases:
  - live/query-retries/a-query-that-writes-is-not-sent-twice[lost-on-the-way-back]
  - live/query-retries/every-word-that-writes-counts[in-lower-case]

- name: rows-not-counted
  about: "Page requests omit the row offset."
  file: dev/themisdb/client/core/QueryFlows.java
  find: "new QueryNext(after, size)"
  replace: "new QueryNext(null, size)"
  cases:
  - live/query-cursors/a-part-that-is-lost-is-asked-for-again[whole]

- name: name-kept-back
  about: "The name of an entity is not sent with it."
  file: dev/themisdb/client/core/EntityFlows.java
  find: "if (operation == Operation.PUT_ENTITY && address.name() != null) {"
  replace: "if (operation == Operation.PUT_ENTITY && address == null) {"
  cases:
  - live/names-in-sdks/a-name-is-sent-with-the-urn

- name: patience-of-items-ignored
  about: "The retry delay of a batch item is ignored."
  file: dev/themisdb/client/core/BatchRun.java
  find: "Long retryAfter = results.retryAfterNanos(pending);"
  replace: "Long retryAfter = null;"
  cases:
  - scenarios/batches/an-item-that-asks-for-patience-gets-it[put]

- name: waits-left-away
  about: "There is no backoff between attempts."
  file: dev/themisdb/client/core/RetryLimiter.java
  find: "return (long) (core.uniform.getAsDouble() * cap);"
  replace: "return (long) core.uniform.getAsDouble() * (long) cap;"
  cases:
  - scenarios/hooks/waits-are-drawn-and-not-left-away

- name: time-for-connecting-ignored
  about: "The connect timeout has no effect."
  file: dev/themisdb/client/transport/HttpTransport.java
  find: ".connectTimeout(connectTimeout)"
  replace: ".connectTimeout(Duration.ofMinutes(1))"
  cases:
  - scenarios/retry-limits/connecting-has-a-time-of-its-own

- name: placement-only-echoed
  about: "A colocated namespace is routed by UUID, although its key is echoed."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "keyHash = placement.hash();"
  replace: "keyHash = call.keyHash;"
  cases:
  - scenarios/colocation/calls-go-to-the-leader-of-the-namespace[get]
  - scenarios/colocation/replica-reads-carry-the-version-of-that-shard[get]

- name: placement-never-forgotten
  about: "A namespace keeps its placement key after it has become hashed."
  file: dev/themisdb/client/core/PlacementCache.java
  find: "keys.remove(namespace);"
  replace: ""
  cases:
  - scenarios/colocation/a-response-corrects-the-key[hashed]

- name: floor-not-sent
  about: "A read of one entity omits the floor of the session."
  file: dev/themisdb/client/core/Session.java
  find: "List.of(EPOCH, FLOOR, shardId)"
  replace: "List.of(EPOCH, shardId)"
  cases:
  - scenarios/many-shards/the-floor-goes-with-every-replica-read

- name: acting-without-the-prefix
  about: "A node that ignores the end user serves the request with the rights of the service."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "Acting.PATH_PREFIX + target"
  replace: "call.target"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[get]
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[delete]

- name: refusal-to-act-is-a-missing-document
  about: "The 404 of a node that cannot act is taken for an answer."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "if (code == 404\n"
  replace: "if (code == 499\n"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[exists]

- name: handle-runs-as-the-transaction
  about: "An end user's collection runs with the rights of the transaction."
  file: dev/themisdb/client/core/CollectionFlows.java
  find: "!Acting.isSame(core.acting, attempt.core.acting)"
  replace: "false"
  cases:
  - live/typed-identity/a-transaction-refuses-the-handle-of-another-identity[end-user-in-the-service]

- name: refusal-ends-the-doubt
  about: "A refusal after a lost response says that nothing was written."
  file: dev/themisdb/client/core/RetryLoop.java
  find: "outcomeUnknown && !CallResult.settlesOutcome(code, problem)"
  replace: "outcomeUnknown && retryable"
  cases:
  - live/typed-calls/a-refusal-after-a-lost-response-leaves-the-outcome-unknown[put-forbidden]

- name: applied-batch-is-not-written
  about: "An item that is refused after a lost response is reported as not written."
  file: dev/themisdb/client/core/BatchItems.java
  find: "inDoubt.get(index) &&"
  replace: "false &&"
  cases:
  - scenarios/unsafe-writes/a-refused-item-keeps-the-doubt-of-a-lost-response[put-disk-full]

- name: put-drops-other-attributes
  about: "A typed put sends no writer schema, so it drops attributes, stores nulls for generated ones and writes hidden ones."
  file: dev/themisdb/client/core/EntityFlows.java
  find: "call.headers.put(DocumentSchema.HEADER, writerSchema);"
  replace: ""
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[rewrite]
  - live/typed-writes/an-unset-field-is-generated[insert]
  - live/typed-writes/a-hidden-field-stays[rewrite]

- name: put-many-drops-other-attributes
  about: "A typed putMany sends no writer schema."
  file: dev/themisdb/client/core/PutMany.java
  find: "declared.forPuts()"
  replace: "null"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[put-many]

- name: transaction-drops-other-attributes
  about: "A typed put in a transaction has no writer schema."
  file: dev/themisdb/client/core/TransactionBuffer.java
  find: "write == null ? null : write.schema()"
  replace: "null"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[transaction]

- name: update-ignores-defaults
  about: "An update starts from nothing instead of the default."
  file: dev/themisdb/client/core/DocumentFlows.java
  find: "body.putRawValue(\"writer_schema\", new RawValue(schema));"
  replace: ""
  cases:
  - live/typed-writes/an-operator-starts-from-the-default[update]

- name: update-is-not-checked
  about: "An update stores what the type cannot read."
  file: dev/themisdb/client/core/UpdateChecks.java
  find: "    if (reason != null) {"
  replace: "    if (false) {"
  cases:
  - live/typed-mismatches/what-the-type-cannot-read-is-not-sent[set-no-member-of-the-enum]

- name: applied-write-looks-refused
  about: "The error for the result of an update does not say that it was applied."
  file: dev/themisdb/client/core/Rows.java
  find: "isApplied ? error.afterWrite(writeId) : error"
  replace: "error"
  cases:
  - live/typed-mismatches/a-write-whose-result-does-not-fit-says-that-it-was-applied

- name: feed-error-has-no-position
  about: "A consumer cannot resume after a revision that its type refuses."
  file: dev/themisdb/client/core/StandaloneFlows.java
  find: "throw e.inFeed(change.position());"
  replace: "throw e;"
  cases:
  - live/typed-mismatches/a-feed-goes-on-after-a-mismatch

- name: missing-column-is-zero
  about: "A row without a column is read with a made-up value."
  file: dev/themisdb/client/core/RowColumns.java
  find: "(!isSql && !column.isPrimitive) ||"
  replace: "true ||"
  cases:
  - live/typed-mismatches/a-missing-value-is-not-made-up

- name: close-cuts-started-work
  about: "Closing a database does not wait for a putMany or a transaction."
  file: dev/themisdb/client/core/Core.java
  find: "started.finish(options.timeout());"
  replace: ""
  cases:
  - live/typed-calls/close-waits-for-started-work[put-many]

- name: sequence-key-needs-a-privilege
  about: "The key of an insert in a transaction needs use_sequences."
  file: dev/themisdb/client/core/GeneratedKeys.java
  find: "request.query(\"collection\", collection, null);"
  replace: ""
  cases:
  - live/typed-writes/a-key-from-a-sequence-needs-only-the-insert

- name: transaction-ignores-its-timeout
  about: "The timeout of a transaction has no effect."
  file: dev/themisdb/client/core/RerunPolicy.java
  find: ".limitedTo(options.timeout())"
  replace: ""
  cases:
  - live/typed-calls/every-call-takes-a-timeout[transaction]

- name: write-id-is-not-reported
  about: "The callback for writes is never called."
  file: dev/themisdb/client/core/WriteReporter.java
  find: "callback.accept(write);"
  replace: ""
  cases:
  - live/typed-calls/every-write-gives-its-id[delete]

- name: decimal-is-a-double-in-sql
  about: "A class's schema makes its decimals doubles in SQL."
  file: dev/themisdb/client/core/SchemaBuilder.java
  find: "\"0.5\", \"decimal\""
  replace: "\"0.5\", \"\""
  cases:
  - live/typed-writes/a-schema-from-a-model-holds-its-types
