- name: one-retry-too-many
  about: The retry limit is exceeded by one.
  file: themis/_core/retry_limiter.py
  find: "elif self.retries >= retries_max:"
  replace: "elif self.retries > retries_max:"
  cases:
  - scenarios/retry-limits/retries-end-at-their-number[none]
  - scenarios/retry-limits/retries-end-at-their-number[three]

- name: deadline-restarted-per-attempt
  about: The deadline restarts with each attempt.
  file: themis/_core/retry_loop.py
  find: "return min(remaining, policy.attempt_timeout_s)"
  replace: "return min(call.timeout_s, policy.attempt_timeout_s)"
  cases:
  - scenarios/retry-limits/what-one-attempt-used-up-the-next-one-lacks

- name: key-lost
  about: "Writes are sent without their idempotency key."
  file: themis/_flows/entities.py
  find: "    headers.update(key_header(core, idempotency_key))\n"
  replace: "    key_header(core, idempotency_key)\n"
  cases:
  - scenarios/idempotency-keys/one-key-over-all-attempts[put]
  - scenarios/idempotency-keys/each-write-has-a-key-of-its-own
  - scenarios/retries/a-broken-write-with-a-key-happens-once[closed-after-commit]

- name: another-request-id-for-the-error
  about: The error has a different request id from the one sent.
  file: themis/_core/retry_loop.py
  find: "\"X-Request-Id\": state.request_id}"
  replace: "\"X-Request-Id\": core.new_id()}"
  cases:
  - scenarios/request-ids/the-error-of-a-lost-call-has-its-id[lost]
  - scenarios/hooks/facts-of-one-call-have-one-id

- name: hash-of-another-case
  about: "The key hash is taken of the upper-case uuid."
  file: themis/placement.py
  find: "return xxh64_intdigest(uuid.lower().encode())\n\n\ndef ring_tokens"
  replace: "return xxh64_intdigest(uuid.upper().encode())\n\n\ndef ring_tokens"
  cases:
  - vectors/hash/a-key-in-lower-case
  - vectors/hash/a-key-in-upper-case
  - vectors/ring/550e8400-e29b-41d4-a716-446655440000-among-64

- name: stale-epoch-accepted
  about: "An older topology replaces a newer one."
  file: themis/_core/router.py
  find: "self._table is not None and view.epoch < self._table.view.epoch"
  replace: "view.epoch < 0"
  cases:
  - scenarios/epochs/an-older-topology-is-not-taken

- name: unsafe-write-repeated
  about: A write without a key is retried although it may have been applied.
  file: themis/_core/retry_loop.py
  find: "    return error, call.repeatable or not failure.sent\n"
  replace: "    return error, True\n"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-closed-after-commit]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[batch-put]

- name: retry-after-ignored
  about: Retry-After is ignored.
  file: themis/retry.py
  find: "return drawn if retry_after_s is None else max(drawn, retry_after_s)"
  replace: "return drawn"
  cases:
  - scenarios/hooks/a-retry-after-is-told-as-the-wait
  - scenarios/retry-limits/a-retry-after-beyond-the-deadline-fails-at-once[astronomic]

- name: budget-never-spent
  about: Retries are not charged to the budget.
  file: themis/retry.py
  find: "            if self._tokens < 1.0:\n                return False\n"
  replace: "            if self._tokens < -1e9:\n                return False\n"
  cases:
  - scenarios/retry-limits/all-calls-share-a-budget-of-retries
  - scenarios/retry-limits/an-empty-budget-means-no-retry[refused]

- name: owner-not-followed
  about: A 421 causes a back-off instead of a redirect to the owner.
  file: themis/_core/retry_loop.py
  find: "if status == 421 and call.endpoint is None:"
  replace: "if status == 499 and call.endpoint is None:"
  cases:
  - scenarios/routing/a-421-is-followed-to-its-owner-at-once[put]
  - scenarios/routing/an-owner-that-the-topology-does-not-know-is-followed

- name: dead-endpoint-stays-in
  about: An unreachable node is not avoided.
  file: themis/_core/router.py
  find: "            self._backoffs[endpoint.url] = _Backoff("
  replace: "            self._backoffs.get(endpoint.url) or _Backoff("
  cases:
  - scenarios/endpoints/a-node-that-dies-costs-one-attempt

- name: refresh-storm
  about: "Every call loads the topology for itself."
  file: themis/_core/sync_driver.py
  find: "if router.wants_topology or (router.view is not None and router.view is before):"
  replace: "if True:"
  cases:
  - scenarios/epochs/many-first-calls-load-one-topology

- name: unknown-outcome-not-told
  about: A lost connection does not mark a write's outcome as unknown.
  file: themis/_core/retry_loop.py
  find: "    if failure.sent and not call.operation.idempotent:\n"
  replace: "    if failure.kind is FailureKind.TIMEOUT and not call.operation.idempotent:\n"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-truncated]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[put]

- name: token-fetched-for-ever
  about: "Each 401 fetches another token."
  file: themis/_core/retry_loop.py
  find: "if status == 401 and core.token_is_fetched and not token_renewed:"
  replace: "if status == 401 and core.token_is_fetched:"
  cases:
  - scenarios/tokens/a-second-401-is-raised[put]

- name: etag-without-quotes
  about: A version is sent as a bare number instead of an ETag.
  file: themis/_flows/entities.py
  find: "return \", \".join(f'\"{version}\"' for version in"
  replace: "return \", \".join(f'{version}' for version in"
  cases:
  - scenarios/conditions/versions-are-quoted-entity-tags[put-one]
  - protocol/conditions/put-over-the-version-that-was-read[that-version]

- name: urn-unquoted
  about: The colons of a URN are not percent-encoded.
  file: themis/urn.py
  find: "return f\"urn%3Athemis%3A{self.model}%3A{self.namespace}%3A{self.collection}%3A{self.uuid}\""
  replace: "return str(self)"
  cases:
  - scenarios/routing/urns-are-percent-encoded-in-paths
  - protocol/entities-read/get-answers-the-document

- name: failing-hook-fails-the-call
  about: A hook's exception reaches the caller.
  file: themis/hooks.py
  find: "    except Exception:\n        logger.exception"
  replace: "    except KeyboardInterrupt:\n        logger.exception"
  cases:
  - scenarios/hooks/hooks-that-fail-change-nothing

- name: batch-reordered
  about: Batch outcomes are assigned to items in reverse order.
  file: themis/_flows/batch.py
  find: "zip(request.items, result.outcomes, strict=True)"
  replace: "zip(reversed(request.items), result.outcomes, strict=True)"
  cases:
  - scenarios/batches/the-order-asked-is-the-order-answered
  - protocol/batches/batch-get-answers-in-the-order-asked

- name: truncated-body-accepted
  about: A truncated body is accepted as complete.
  file: themis/transport/http1.py
  find: "            and \"content-length\" not in self._headers\n            and \"transfer-encoding\" not in self._headers\n"
  replace: ""
  cases:
  - scenarios/cluster/metrics-that-break-off-are-asked-for-again
  - scenarios/retries/a-broken-read-is-tried-again[get-truncated]

- name: token-in-the-message
  about: "The error of a lost connection shows the token."
  file: themis/_core/retry_loop.py
  find: "        f\"{endpoint.url}: {failure}\",\n        kind="
  replace: "        f\"{endpoint.url}: {failure} {core.token}\",\n        kind="
  cases:
  - scenarios/secrets/a-token-is-in-no-message[closed]

- name: idle-connection-that-closed-is-a-failure
  about: "A connection that the server closed while it was idle counts as a node that failed."
  file: themis/_core/retry_loop.py
  find: "if failure.reused and repeatable and not stale_retried:"
  replace: "if failure.reused and not repeatable and not stale_retried:"
  cases:
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[get]
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[put]

- name: older-claim-believed
  about: "A leader of an earlier term replaces the one of a later term."
  file: themis/_core/leaders.py
  find: "    older = claim.term < known.term\n"
  replace: "    older = claim.term < 0\n"
  cases:
  - scenarios/leaders/of-two-leaders-the-later-one-leads

- name: hint-not-taken
  about: The leader named in a response is not remembered.
  file: themis/_core/attempt.py
  find: "headers.get(\"themis-role\") == \"leader\":"
  replace: "headers.get(\"themis-role\") == \"nobody\":"
  cases:
  - scenarios/leaders/who-answers-as-leader-is-asked-from-then-on[put]
  - scenarios/leaders/the-owner-of-a-421-is-asked-from-then-on

- name: followers-word-taken
  about: Any responding replica is recorded as the leader.
  file: themis/_core/attempt.py
  find: "headers.get(\"themis-role\") == \"leader\":"
  replace: "headers.get(\"themis-role\") is not None:"
  cases:
  - scenarios/leaders/what-is-no-word-of-a-leader-changes-nothing[follower]

- name: session-not-sent
  about: Replica reads omit the session token.
  file: themis/_core/attempt.py
  find: "        headers[HEADER] = seen\n"
  replace: "        pass\n"
  cases:
  - scenarios/sessions/a-client-reads-its-own-writes[put-get]
  - scenarios/sessions/reads-never-go-back

- name: session-of-the-last-answer
  about: The latest response's versions replace greater ones.
  file: themis/_core/session.py
  find: "if known is None or version > known:"
  replace: "if known is None or version != known:"
  cases:
  - scenarios/sessions/tokens-are-merged-by-maximum

- name: session-on-writes-only
  about: Reads do not advance the session.
  file: themis/_core/attempt.py
  find: "    if seen is not None and core.session is not None:\n"
  replace: "    if seen is not None and core.session is not None and not call.operation.idempotent:\n"
  cases:
  - scenarios/sessions/reads-never-go-back
  - scenarios/sessions/every-answer-teaches[get]

- name: session-cut
  about: An oversized session token is omitted without making the read strong.
  file: themis/_core/attempt.py
  find: "        return call.read.to_strong_target(call.target)\n"
  replace: "        return call.target\n"
  cases:
  - scenarios/sessions/a-session-that-is-too-long-is-never-cut[count]

- name: distance-ignored
  about: "All replicas are equally near."
  file: themis/_core/locality.py
  find: "        if self._datacenter is None:\n            return 0\n"
  replace: "        if node is not None:\n            return 0\n"
  cases:
  - scenarios/nearest-replicas/the-own-rack-comes-first[get-eventual]

- name: health-ignored
  about: Nodes marked down are not avoided.
  file: themis/_core/topology.py
  find: "    is_down = \"down\" in (node.health, node.state)\n"
  replace: "    is_down = False\n"
  cases:
  - scenarios/nearest-replicas/a-node-that-is-down-is-not-asked[health]
  - scenarios/nearest-replicas/a-leader-that-is-down-is-passed-over

- name: shutdown-waited-out
  about: Calls wait for a node that is shutting down although others are available.
  file: themis/_core/retry_loop.py
  find: "if code in _NODE_SPECIFIC_CODES and router.has_another(state.tried):"
  replace: "if code in _NODE_SPECIFIC_CODES and router.has_another(state.tried) and status == 0:"
  cases:
  - scenarios/failover/a-node-that-shuts-down-sends-nobody-to-wait[put-shutting-down]

- name: stubborn-replica
  about: After a lagging replica, the retry goes to another replica instead of the leader.
  file: themis/_core/attempt.py
  find: "    if code in _REPLICA_BEHIND_CODES:\n        state.any_replica = False\n"
  replace: ""
  cases:
  - scenarios/failover/a-replica-that-cannot-serve-leaves-it-to-the-leader[get-lag]

- name: outage-never-doubles
  about: A shutting_down error resets the node's cooldown instead of doubling it.
  file: themis/_core/retry_loop.py
  find: "                router.record_failure(endpoint)\n            else:\n"
  replace: "                router.record_response(endpoint)\n                router.record_failure(endpoint)\n            else:\n"
  cases:
  - scenarios/failover/a-node-that-goes-on-shutting-down-is-asked-ever-less

- name: moved-shard-refreshed-twice
  about: "After a 421 without an owner the topology is loaded, and refreshed once more."
  file: themis/_core/attempt.py
  find: "_LEADER_CHANGE_CODES: Final = frozenset({"
  replace: "_LEADER_CHANGE_CODES: Final = frozenset({\"wrong_shard\", "
  cases:
  - scenarios/failover/a-moved-shard-leads-to-one-look-at-the-topology

- name: strengthened-read-stays-near
  about: A batch that is upgraded to strong still goes to the nearest replica.
  file: themis/_core/attempt.py
  find: "if state.attempts == 0 and state.any_replica else None"
  replace: "if state.attempts == 0 else None"
  cases:
  - scenarios/sessions/a-session-that-is-too-long-is-read-at-the-leader[batch-get]

- name: replicas-asked-again
  about: Items that a replica could not serve return to a replica when the leader rejects them.
  file: themis/_core/retry_loop.py
  find: "call.read.any_replica and not call.to_leader)"
  replace: "call.read.any_replica)"
  cases:
  - scenarios/failover/items-that-a-replica-could-not-serve-are-asked-of-no-replica-again

- name: only-replicas-can-be-down
  about: A hinted leader that is marked down is skipped only if it has a replica.
  file: themis/_core/router.py
  find: "is_down = leader is not None and bool(table.down) and leader in table.down"
  replace: "is_down = leader is not None and any(leader in tier for tier in routes.near.down)"
  cases:
  - scenarios/leaders/a-leader-elsewhere-that-is-down-is-passed-over

- name: header-of-the-error-ignored
  about: The error header of a HEAD response is ignored.
  file: themis/_core/core.py
  find: "response.headers.get(\"themis-error\", \"\")"
  replace: "\"\""
  cases:
  - protocol/errors-entities/head-names-its-error-in-a-header
  - scenarios/failover/a-head-is-refused-for-a-reason[no-leader]

- name: writing-query-repeated
  about: A write query is retried like a read.
  file: themis/_flows/queries.py
  find: "core, writes = self._core, self._send is None and may_write(self._text)"
  replace: "core, writes = self._core, False"
  cases:
  - live/query-retries/a-query-that-writes-is-not-sent-twice[lost-on-the-way-back]
  - live/query-retries/every-word-that-writes-counts[in-lower-case]

- name: rows-not-counted
  about: A cursor request omits the number of rows received.
  file: themis/_flows/queries.py
  find: "QueryNext(after=after)"
  replace: "QueryNext()"
  cases:
  - live/query-cursors/a-part-that-is-lost-is-asked-for-again[whole]

- name: name-kept-back
  about: "The name of an entity is not sent with it."
  file: themis/_flows/entities.py
  find: "    if where.name:\n"
  replace: "    if False:\n"
  cases:
  - live/names-in-sdks/a-name-is-sent-with-the-urn
  - live/names/a-named-entity-lives-its-life

- name: query-without-its-session
  about: Replica queries omit the session token.
  file: themis/_flows/calls.py
  find: "            headers[HEADER] = seen\n"
  replace: "            pass\n"
  cases:
  - live/query-sessions/a-query-that-may-lag-says-what-the-client-has-seen

- name: any-host-trusted
  about: The certificate's host name is not verified.
  file: themis/transport/tls.py
  find: "context.minimum_version = ssl.TLSVersion.TLSv1_2"
  replace: "context.check_hostname = False"
  cases:
  - scenarios/tls/a-certificate-of-another-host-is-refused[get]

- name: condition-lost-on-the-way-to-the-owner
  about: A redirected request loses its condition.
  file: themis/_core/retry_loop.py
  find: "redirect = None if call.once else _redirect_target(core, state, problem)\n"
  replace: "redirect = None if call.once else _redirect_target(core, state, problem); headers.pop(\"If-Match\", None)\n"
  cases:
  - scenarios/conditions/a-condition-goes-along-to-the-owner[put]

- name: doubt-forgotten
  about: Only the last attempt determines whether the outcome is unknown.
  file: themis/_core/retry_loop.py
  find: "        outcome_unknown=state.outcome_unknown,\n    )\n    return error, call.repeatable"
  replace: "        outcome_unknown=failure.sent,\n    )\n    return error, call.repeatable"
  cases:
  - scenarios/unsafe-writes/a-refused-connection-does-not-hide-an-earlier-doubt[put]

- name: a-deadline-for-each-round
  about: Retried batch items ignore the call's deadline.
  file: themis/_flows/batch.py
  find: "timeout_s = job.deadline - core.clock()"
  replace: "timeout_s = 8.0"
  cases:
  - scenarios/batch-limits/all-rounds-of-a-batch-have-one-deadline

- name: patience-of-items-ignored
  about: A batch item's retry delay is ignored.
  file: themis/_flows/batch_items.py
  find: "return float(max(delays)) if delays else None"
  replace: "return None"
  cases:
  - scenarios/batches/an-item-that-asks-for-patience-gets-it[put]

- name: waits-left-away
  about: Seconds are treated as milliseconds, so there is almost no back-off.
  file: themis/retry.py
  find: "drawn = random() * cap"
  replace: "drawn = random() * cap / 1000"
  cases:
  - scenarios/hooks/waits-are-drawn-and-not-left-away

- name: time-for-connecting-ignored
  about: The connect timeout has no effect.
  file: themis/transport/sockets.py
  find: "limit = min(deadline, time.monotonic() + self._connect_timeout_s)"
  replace: "limit = deadline"
  cases:
  - scenarios/retry-limits/connecting-has-a-time-of-its-own

- name: reads-not-validated
  about: "A commit leaves out the entities that the transaction only read."
  file: themis/_transactions/buffer.py
  find: "self._writes.items()] + checks"
  replace: "self._writes.items()]"
  cases:
  - live/transactions/a-changed-read-runs-the-function-again[created]

- name: statement-reads-not-validated
  about: "A commit leaves out what the transaction's queries have read."
  file: themis/_transactions/attempt.py
  find: "if self._buffer.statement_reads:"
  replace: "if False:"
  cases:
  - live/transaction-queries/a-phantom-runs-the-function-again[writes]

- name: transaction-in-doubt-run-again
  about: "A transaction whose commit may have happened is run again."
  file: themis/_transactions/attempt.py
  find: "if getattr(error, \"outcome_unknown\", False):"
  replace: "if False:"
  cases:
  - live/transactions/a-lock-timeout-does-not-end-a-doubt

- name: patches-always-composed
  about: "An object in a second patch is merged with what the first one removed."
  file: themis/_codec/merge_patch.py
  find: "if name not in first or not isinstance(value, dict):"
  replace: "if not isinstance(first.get(name), dict) or not isinstance(value, dict):"
  cases:
  - live/transactions/writes-of-one-key-collapse[object-after-null]

- name: placement-only-echoed
  about: "A colocated namespace is routed by UUID, although its key is echoed."
  file: themis/_core/attempt.py
  find: "return placement.hash"
  replace: "return call.key_hash"
  cases:
  - scenarios/colocation/calls-go-to-the-leader-of-the-namespace[get]
  - scenarios/colocation/replica-reads-carry-the-version-of-that-shard[get]

- name: placement-never-forgotten
  about: "A namespace keeps its placement key after it has become hashed."
  file: themis/_core/colocation.py
  find: "self._keys.pop(namespace, None)"
  replace: "pass"
  cases:
  - scenarios/colocation/a-response-corrects-the-key[hashed]

- name: floor-not-sent
  about: "A read of one entity omits the floor of the session."
  file: themis/_core/session.py
  find: "(_EPOCH, _FLOOR, shard_id)"
  replace: "(_EPOCH, shard_id)"
  cases:
  - scenarios/many-shards/the-floor-goes-with-every-replica-read

- name: acting-without-the-prefix
  about: "A node that ignores the end user serves the request with the rights of the service."
  file: themis/_core/retry_loop.py
  find: "target if core.acting is None else ACTING_PREFIX + target"
  replace: "target"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[get]
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[delete]

- name: refusal-to-act-is-a-missing-document
  about: "The 404 of a node that cannot act is taken for an answer."
  file: themis/_core/retry_loop.py
  find: "status == 404 and core.acting is not None"
  replace: "False"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[exists]

- name: handle-loses-its-end-user
  about: "An end user's handle runs with the rights of the transaction."
  file: themis/_core/acting.py
  find: "    return one == other or ("
  replace: "    return True or ("
  cases:
  - live/typed-identity/a-transaction-refuses-the-handle-of-another-identity[end-user-in-the-service]
  - live/typed-identity/a-transaction-refuses-the-handle-of-another-identity[other-attributes]

- name: applied-item-reported-as-refused
  about: "An item that is refused after a lost response counts as not written."
  file: themis/_flows/batch.py
  find: "tracker.in_doubt.add(item.index)"
  replace: "pass"
  cases:
  - scenarios/unsafe-writes/a-refused-item-keeps-the-doubt-of-a-lost-response[put-disk-full]

- name: any-refusal-ends-the-doubt
  about: "A write that is forbidden after a lost response counts as not written."
  file: themis/_core/retry_loop.py
  find: "(retryable or not resolves_doubt(status, str(problem.get(\"code\", \"\"))))"
  replace: "retryable"
  cases:
  - live/typed-calls/a-refusal-after-a-lost-response-leaves-the-outcome-unknown[put-forbidden]

- name: put-without-writer-schema
  about: "A typed put drops other attributes, stores null for generated ones, and is forbidden under a hidden field."
  file: themis/_flows/entities.py
  find: "    if options.writer_schema is not None:"
  replace: "    if False:"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[rewrite]
  - live/typed-writes/an-unset-field-is-generated[insert]
  - live/typed-writes/a-hidden-field-stays[rewrite]

- name: batch-without-writer-schema
  about: "A typed put_many drops other attributes."
  file: themis/_flows/batch.py
  find: "if writer_schema is not None and ("
  replace: "if False and ("
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[put-many]

- name: transaction-without-writer-schema
  about: "A typed put in a transaction drops other attributes."
  file: themis/_transactions/attempt.py
  find: "        schema = codec.writer_schema\n"
  replace: "        schema = None\n"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[transaction]

- name: update-without-writer-schema
  about: "An update ignores the defaults of the type."
  file: themis/_flows/document_queries.py
  find: "if \"delete\" not in op and (schema"
  replace: "if False and (schema"
  cases:
  - live/typed-writes/an-operator-starts-from-the-default[update]

- name: records-share-a-name
  about: "Two nested records have one description in the writer schema."
  file: themis/_codec/writer_schema.py
  find: "name = str(len(self.records) + 1)"
  replace: "name = \"1\""
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[put]

- name: update-unchecked
  about: "An update stores what the type cannot read."
  file: themis/_flows/document_queries.py
  find: "            codec.checker(key).update(changes)\n"
  replace: ""
  cases:
  - live/typed-mismatches/what-the-type-cannot-read-is-not-sent[set-no-member-of-the-enum]
  - live/typed-mismatches/what-the-type-cannot-read-is-not-sent[unset]

- name: applied-write-not-admitted
  about: "An error in decoding the result of an update does not say that it was applied."
  file: themis/_flows/query_result.py
  find: "error.applied, error.write_id = True, stats.write_id"
  replace: "pass"
  cases:
  - live/typed-mismatches/a-write-whose-result-does-not-fit-says-that-it-was-applied

- name: feed-stuck-at-a-mismatch
  about: "A typed feed raises forever at a revision that does not fit."
  file: themis/_flows/changes.py
  find: "            mismatch = error\n"
  replace: "            error.position = record.position\n            raise\n"
  cases:
  - live/typed-mismatches/a-feed-goes-on-after-a-mismatch

- name: feed-skips-a-mismatch
  about: "A typed feed delivers a revision that does not fit without its document."
  file: themis/_flows/changes.py
  find: "        if mismatch is not None:"
  replace: "        if False:"
  cases:
  - live/typed-mismatches/the-position-of-a-feed-skips-nothing

- name: close-cuts-started-work
  about: "close does not wait for a put_many or a transaction."
  file: themis/_core/work.py
  find: "return [] if owner in owners or self._is_in_span() else owners"
  replace: "return []"
  cases:
  - live/typed-calls/close-waits-for-started-work[put-many]
  - live/typed-calls/close-waits-for-started-work[transaction]

- name: key-needs-use-sequences
  about: "The key of an insert in a transaction is fetched without naming the collection."
  file: themis/_flows/primary_keys.py
  find: "{\"collection\": collection} if"
  replace: "{} if"
  cases:
  - live/typed-writes/a-key-from-a-sequence-needs-only-the-insert

- name: sequence-call-not-retried
  about: "A transaction fails if its call for a key is cut."
  file: themis/_flows/primary_keys.py
  find: "query=query, key=None)"
  replace: "query=query, key=False)"
  cases:
  - live/typed-writes/a-cut-sequence-call-is-retried-in-a-transaction[key]

- name: decimal-is-a-double-in-sql
  about: "A schema made from a model does not mark its decimals."
  file: themis/_codec/schemas.py
  find: "return _number(\"decimal\") |"
  replace: "return {\"type\": \"number\"} |"
  cases:
  - live/typed-writes/a-schema-from-a-model-holds-its-types

- name: commit-without-its-id
  about: "A transaction does not give the id of its write."
  file: themis/_transactions/attempt.py
  find: "self.core.report(reply.write_id, reply.undoable)"
  replace: "pass"
  cases:
  - live/typed-calls/every-write-gives-its-id[transaction]

- name: transaction-ignores-its-timeout
  about: "The timeout of a transaction has no effect."
  file: themis/_api/transaction.py
  find: "    if timeout_s is not None:"
  replace: "    if False:"
  cases:
  - live/typed-calls/every-call-takes-a-timeout[transaction]
