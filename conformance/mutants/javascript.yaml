- name: one-retry-too-many
  about: The retry limit is exceeded by one.
  file: core/retry_limiter.ts
  find: "if (this.retries >= retriesMax) {"
  replace: "if (this.retries > retriesMax) {"
  cases:
  - scenarios/retry-limits/retries-end-at-their-number[none]
  - scenarios/retry-limits/retries-end-at-their-number[three]

- name: deadline-restarted-per-attempt
  about: The deadline restarts with each attempt.
  file: core/core.ts
  find: "Math.min(remaining, core.options.retry.attemptTimeoutMs)"
  replace: "Math.min(call.timeoutMs, core.options.retry.attemptTimeoutMs)"
  cases:
  - scenarios/retry-limits/what-one-attempt-used-up-the-next-one-lacks

- name: key-lost
  about: "Writes are sent without their idempotency key."
  file: operations/entities.ts
  find: "    headers: { ...headers, ...key },\n"
  replace: "    headers,\n"
  cases:
  - scenarios/idempotency-keys/one-key-over-all-attempts[put]
  - scenarios/idempotency-keys/each-write-has-a-key-of-its-own
  - scenarios/retries/a-broken-write-with-a-key-happens-once[closed-after-commit]

- name: another-request-id-for-the-error
  about: The error has a different request id from the one sent.
  file: core/core.ts
  find: "\"X-Request-Id\": state.requestId,"
  replace: "\"X-Request-Id\": newId(),"
  cases:
  - scenarios/request-ids/the-error-of-a-lost-call-has-its-id[lost]
  - scenarios/hooks/facts-of-one-call-have-one-id

- name: tokens-compared-as-signed
  about: "The upper half of a token is kept as a signed number."
  file: keys/placement.ts
  find: "this.#highs = Uint32Array.from("
  replace: "this.#highs = Int32Array.from("
  cases:
  - vectors/ring/resolve-sorted-unsigned
  - vectors/ring/three-tokens-around-2-63-8000000000000001

- name: hash-of-another-case
  about: The key hash is computed from the upper-case UUID.
  file: keys/placement.ts
  find: "const text = uuid.toLowerCase();"
  replace: "const text = uuid.toUpperCase();"
  cases:
  - vectors/hash/a-key-in-lower-case
  - vectors/hash/a-key-in-upper-case
  - vectors/ring/550e8400-e29b-41d4-a716-446655440000-among-64

- name: stale-epoch-accepted
  about: "An older topology replaces a newer one."
  file: routing/router.ts
  find: "view.epoch < this.#table.view.epoch"
  replace: "view.epoch < 0"
  cases:
  - scenarios/epochs/an-older-topology-is-not-taken

- name: unsafe-write-repeated
  about: A write without a key is retried although it may have been applied.
  file: core/core.ts
  find: "repeatable: (call.repeatable ?? true) || !failure.sent,"
  replace: "repeatable: true,"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-closed-after-commit]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[batch-put]

- name: retry-after-ignored
  about: Retry-After is ignored.
  file: core/retry.ts
  find: "return retryAfterMs === null ? jittered : Math.max(jittered, retryAfterMs);"
  replace: "return jittered;"
  cases:
  - scenarios/hooks/a-retry-after-is-told-as-the-wait
  - scenarios/retry-limits/a-retry-after-beyond-the-deadline-fails-at-once[astronomic]

- name: budget-never-spent
  about: Retries are not charged to the budget.
  file: core/retry.ts
  find: "    this.#tokens -= 1;\n"
  replace: ""
  cases:
  - scenarios/retry-limits/all-calls-share-a-budget-of-retries

- name: owner-not-followed
  about: A 421 causes a back-off instead of a redirect to the owner.
  file: core/core.ts
  find: "response.status === 421"
  replace: "response.status === 499"
  cases:
  - scenarios/routing/a-421-is-followed-to-its-owner-at-once[put]
  - scenarios/routing/an-owner-that-the-topology-does-not-know-is-followed

- name: dead-endpoint-stays-in
  about: An unreachable node is not avoided.
  file: routing/router.ts
  find: "    this.#outages.set(endpoint.url, {"
  replace: "    this.#outages.has(endpoint.url) && this.#outages.set(endpoint.url, {"
  cases:
  - scenarios/endpoints/a-node-that-dies-costs-one-attempt

- name: refresh-storm
  about: Concurrent calls each load the topology.
  file: core/topology_loader.ts
  find: "this.#loading ??= this.#load(timeoutMs)"
  replace: "this.#loading = this.#load(timeoutMs)"
  cases:
  - scenarios/epochs/many-first-calls-load-one-topology

- name: unknown-outcome-not-told
  about: A write whose connection is lost does not report an unknown outcome.
  file: core/core.ts
  find: "if (failure.sent && !call.operation.idempotent) {"
  replace: "if (failure.kind === \"timeout\" && !call.operation.idempotent) {"
  cases:
  - scenarios/unsafe-writes/without-a-key-nothing-is-sent-twice[put-truncated]
  - scenarios/unsafe-writes/a-client-without-keys-repeats-nothing-that-was-sent[put]

- name: token-fetched-for-ever
  about: "Each 401 fetches another token."
  file: core/core.ts
  find: "response.status === 401 && tokens.isRefreshable && !tokenRenewed"
  replace: "response.status === 401 && tokens.isRefreshable"
  cases:
  - scenarios/tokens/a-second-401-is-raised[put]

- name: etag-without-quotes
  about: A version is sent as a bare number instead of an ETag.
  file: operations/entities.ts
  find: "versions.map((version) => `\"${String(version)}\"`)"
  replace: "versions.map((version) => `${String(version)}`)"
  cases:
  - scenarios/conditions/versions-are-quoted-entity-tags[put-one]
  - protocol/conditions/put-over-the-version-that-was-read[that-version]

- name: urn-unquoted
  about: The colons of a URN are not percent-encoded in the path.
  file: keys/urn.ts
  find: "return `urn%3Athemis%3A${this.model}%3A${this.namespace}%3A${this.collection}%3A${this.uuid}`;"
  replace: "return this.toString();"
  cases:
  - scenarios/routing/urns-are-percent-encoded-in-paths
  - protocol/entities-read/get-answers-the-document

- name: failing-hook-fails-the-call
  about: An error in a hook propagates to the caller.
  file: base/hooks.ts
  find: "  } catch (error) {\n    report(error);\n"
  replace: "  } catch (error) {\n    throw error;\n"
  cases:
  - scenarios/hooks/hooks-that-fail-change-nothing

- name: batch-reordered
  about: Batch results are assigned to their items in reverse order.
  file: operations/batch.ts
  find: "const outcome = outcomes[index] as ItemOutcome;"
  replace: "const outcome = outcomes[outcomes.length - 1 - index] as ItemOutcome;"
  cases:
  - scenarios/batches/the-order-asked-is-the-order-answered
  - protocol/batches/batch-get-answers-in-the-order-asked

- name: truncated-body-accepted
  about: A truncated response body is accepted as complete.
  file: transport/node.ts
  find: "    response.on(\"error\", this.#onError);\n"
  replace: |2
        response.once("error", () => {
          const body = Buffer.concat(chunks, bytes);
          this.#settle(() => this.#resolve({ status: response.statusCode ?? 0, headers: flattenHeaders(response.headers), body }));
        });
  cases:
  - scenarios/cluster/metrics-that-break-off-are-asked-for-again
  - scenarios/retries/a-broken-read-is-tried-again[get-truncated]

- name: idle-connection-that-closed-is-a-failure
  about: "A connection that the server closed while it was idle counts as a node that failed."
  file: transport/node.ts
  find: "const reused = kind === \"lost\" && this.#reused && read === this.#bytesBefore;"
  replace: "const reused = false;"
  cases:
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[get]
  - scenarios/connections/a-used-connection-that-ends-unanswered-costs-nothing[put]

- name: cancelled-call-keeps-its-connection
  about: An aborted call leaves its request running.
  file: transport/node.ts
  find: "    });\n    this.#client?.destroy();\n  };"
  replace: "    });\n  };"
  cases:
  - scenarios/cancellation/a-cancelled-call-gives-its-connection-back

- name: abort-ignored-while-waiting
  about: "A call that waits for its next attempt cannot be aborted."
  file: core/core.ts
  find: "await core.runtime.sleep(waitMs, call.signal);"
  replace: "await core.runtime.sleep(waitMs, undefined);"
  cases:
  - scenarios/cancellation/a-call-that-waits-for-its-next-attempt-can-be-cancelled

- name: token-in-the-message
  about: "The error of a lost connection shows the token."
  file: core/core.ts
  find: "const summary = `${endpoint.url}: ${failure.message}`;"
  replace: "const summary = `${endpoint.url}: ${failure.message} ${String(core.tokens.current)}`;"
  cases:
  - scenarios/secrets/a-token-is-in-no-message[closed]

- name: integers-rounded
  about: Integers beyond 2^53-1 are rounded.
  file: values/exact_json_reader.ts
  find: "return Number.isSafeInteger(value) ? value : BigInt(token);"
  replace: "return value;"
  cases:
  - protocol/documents/get-reads-integers-exactly[int64-max]
  - scenarios/documents/a-document-comes-back-as-it-went-in[integers-beyond-2-53]

- name: proto-lost
  about: "A member named __proto__ becomes the prototype of the document."
  file: values/exact_json_reader.ts
  find: "if (key === \"__proto__\") {"
  replace: "if (key === \"\") {"
  cases:
  - scenarios/documents/listings-keep-documents-too

- name: empty-page-is-the-end
  about: "An iteration ends at a page without items although the server has more."
  file: operations/listing.ts
  find: "isLast: next === null"
  replace: "isLast: next === null || items.length === 0"
  cases:
  - scenarios/iteration/an-empty-page-is-not-the-end

- name: replicas-asked-again
  about: A read that was escalated to the leader returns to a replica when the leader rejects it.
  file: core/core.ts
  find: "call.read?.anyReplica === true && call.toLeader !== true)"
  replace: "call.read?.anyReplica === true)"
  cases:
  - scenarios/failover/items-that-a-replica-could-not-serve-are-asked-of-no-replica-again

- name: writing-query-repeated
  about: A write query is retried like a read query.
  file: operations/queries.ts
  find: "const mayWrite = WRITE_KEYWORD.test(this.#text);"
  replace: "const mayWrite = false;"
  cases:
  - live/query-retries/a-query-that-writes-is-not-sent-twice[lost-on-the-way-back]
  - live/query-retries/every-word-that-writes-counts[in-lower-case]

- name: rows-not-counted
  about: A cursor request omits the number of rows already received.
  file: operations/queries.ts
  find: "{ after: this.#received, batch_size: size }"
  replace: "{ batch_size: size }"
  cases:
  - live/query-cursors/a-part-that-is-lost-is-asked-for-again[whole]

- name: name-kept-back
  about: "The name of an entity is not sent with it."
  file: operations/entities.ts
  find: "const query = name === null ? [] : "
  replace: "const query = name !== undefined ? [] : "
  cases:
  - live/names-in-sdks/a-name-is-sent-with-the-urn

- name: query-without-its-session
  about: A query that a replica may serve omits the session token.
  file: core/calls.ts
  find: "headers[SESSION_HEADER] = seen;"
  replace: "void seen;"
  cases:
  - live/query-sessions/a-query-that-may-lag-says-what-the-client-has-seen

- name: patience-of-items-ignored
  about: The retry delay of a batch item is ignored.
  file: operations/batch.ts
  find: "return requested.length === 0 ? null : Math.max(...requested) * 1000;"
  replace: "return requested.length === 0 ? null : Math.max(...requested);"
  cases:
  - scenarios/batches/an-item-that-asks-for-patience-gets-it[put]

- name: waits-without-chance
  about: The back-off has no jitter.
  file: core/retry.ts
  find: "const jittered = uniform() * cap;"
  replace: "const jittered = cap;"
  cases:
  - scenarios/hooks/waits-are-drawn-and-not-left-away

- name: time-for-connecting-ignored
  about: The connect timeout is ignored.
  file: transport/node.ts
  find: "    }, this.#connectTimeoutMs);"
  replace: "    }, 60_000);"
  cases:
  - scenarios/retry-limits/connecting-has-a-time-of-its-own

- name: browser-follows-redirections
  about: The browser transport follows redirects and forwards the token.
  file: transport/fetch.ts
  find: 'redirect: "manual",'
  replace: 'redirect: "follow",'
  cases:
  - scenarios/malformed-answers/statuses-nobody-expects[moved]

- name: browser-sends-an-empty-text
  about: The browser transport adds an empty body and a content type to a request without a body.
  file: transport/fetch.ts
  find: '...(request.body === "" ? {} : { body: request.body }),'
  replace: '...(request.method === "GET" || request.method === "HEAD" ? {} : { body: request.body }),'
  cases:
  - protocol/administration/a-node-is-drained

- name: placement-only-echoed
  about: "A colocated namespace is routed by UUID, although its key is echoed."
  file: core/attempt.ts
  find: "return placement.hash;"
  replace: "return call.hash;"
  cases:
  - scenarios/colocation/calls-go-to-the-leader-of-the-namespace[get]
  - scenarios/colocation/replica-reads-carry-the-version-of-that-shard[get]

- name: placement-never-forgotten
  about: "A namespace keeps its placement key after it has become hashed."
  file: routing/colocation.ts
  find: "this.#keys.delete(namespace);"
  replace: "continue;"
  cases:
  - scenarios/colocation/a-response-corrects-the-key[hashed]

- name: floor-not-sent
  about: "A read of one entity omits the floor of the session."
  file: routing/session.ts
  find: "[EPOCH, FLOOR, shardId]"
  replace: "[EPOCH, shardId]"
  cases:
  - scenarios/many-shards/the-floor-goes-with-every-replica-read

- name: acting-without-the-prefix
  about: "A node that ignores the end user serves the request with the rights of the service."
  file: core/core.ts
  find: "ACTING_PREFIX + target"
  replace: "ACTING_PREFIX.slice(0, 0) + target"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[get]
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[delete]

- name: refusal-to-act-is-a-missing-document
  about: "The 404 of a node that cannot act is taken for an answer."
  file: core/core.ts
  find: "response.status === 404 && acting"
  replace: "response.status === 499 && acting"
  cases:
  - scenarios/end-users/a-node-that-cannot-act-fails-the-call[exists]

- name: handle-loses-its-identity
  about: A transaction uses an end user's handle with its own rights.
  file: api/document_collection.ts
  find: "!isSameEndUser(collection.#core.options.acting, core.options.acting)"
  replace: "false"
  cases:
  - live/typed-identity/a-transaction-refuses-the-handle-of-another-identity[end-user-in-the-service]

- name: refused-item-loses-the-doubt
  about: An item that is refused after a lost response counts as not written.
  file: operations/batch.ts
  find: "reply?.isInDoubt === true || "
  replace: ""
  cases:
  - scenarios/unsafe-writes/a-refused-item-keeps-the-doubt-of-a-lost-response[put-disk-full]

- name: refusal-loses-the-doubt
  about: Any refusal after a lost response counts as not written.
  file: core/core.ts
  find: "state.outcomeUnknown && !rulesOutEarlierWrite(status, problem)"
  replace: "state.outcomeUnknown && leavesOutcomeOpen(status)"
  cases:
  - live/typed-calls/a-refusal-after-a-lost-response-leaves-the-outcome-unknown[put-disk-full]

- name: put-without-writer-schema
  about: A typed put drops other attributes, and its defaults are written to generated and hidden ones.
  file: operations/entities.ts
  find: "    headers[\"Themis-Writer-Schema\"] = writerSchema.text;\n"
  replace: ""
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[put]
  - live/typed-writes/a-hidden-field-stays[rewrite]

- name: transaction-hides-what-a-put-keeps
  about: A read after a typed put in a transaction lacks the attributes that it keeps.
  file: transactions/transaction_buffer.ts
  find: "isPartial: writerSchema !== undefined && !isAbsent,"
  replace: "isPartial: false,"
  cases:
  - live/typed-writes/a-transaction-reads-what-its-put-keeps[alone]

- name: update-ignores-defaults
  about: An operator on a missing attribute does not start from its default.
  file: operations/document_queries.ts
  find: "      upsert,\n      writer_schema: this.#writer.writerSchema,\n"
  replace: "      upsert,\n"
  cases:
  - live/typed-writes/an-operator-starts-from-the-default[update]
  - live/typed-writes/an-upsert-starts-from-all-defaults

- name: update-sent-unchecked
  about: An update stores a value that the type cannot read.
  file: codec/operands.ts
  find: "  checkValid(schemas, encoded, path, true);\n"
  replace: ""
  cases:
  - live/typed-mismatches/what-the-type-cannot-read-is-not-sent[set-an-incomplete-object]

- name: applied-write-not-told
  about: The error for the result of an applied update does not say that it was applied.
  file: operations/document_queries.ts
  find: "throw afterWrite(error, result.writeId, true);"
  replace: "throw error;"
  cases:
  - live/typed-mismatches/a-write-whose-result-does-not-fit-says-that-it-was-applied

- name: number-read-as-object
  about: A number field with more digits than a double is read as an object.
  file: zod/field_decoding.ts
  find: "return isOpaque && parsed === Number(exact)"
  replace: "return parsed === Number(exact)"
  cases:
  - live/typed-writes/a-double-keeps-the-stored-digits

- name: mismatch-stops-the-feed
  about: One revision that the type refuses blocks its whole page of a feed.
  file: operations/changes.ts
  find: "      this.#add(batch);\n"
  replace: "      batch.changes.forEach((record) => this.#parse(record, record.position));\n      this.#add(batch);\n"
  cases:
  - live/typed-mismatches/a-feed-goes-on-after-a-mismatch

- name: close-cuts-started-work
  about: Closing does not wait for the calls that have started.
  file: core/core.ts
  find: "await this.work.drain();"
  replace: "void this.work.drain();"
  cases:
  - live/typed-calls/close-waits-for-started-work[put-many]

- name: transaction-ignores-its-timeout
  about: The requests of a transaction do not have its timeout.
  file: transactions/transaction.ts
  find: "deadline: end,"
  replace: "deadline: Infinity,"
  cases:
  - live/typed-calls/every-call-takes-a-timeout[transaction]

- name: commit-gives-no-id
  about: A transaction does not report its write.
  file: transactions/transaction.ts
  find: "  reportWrite(options, write);\n"
  replace: ""
  cases:
  - live/typed-calls/every-write-gives-its-id[transaction]

- name: key-needs-use-sequences
  about: A transaction asks for a key without naming its collection.
  file: operations/primary_keys.ts
  find: "core.router.lacksWriterSchemas ? {} : { collection }"
  replace: "{}"
  cases:
  - live/typed-writes/a-key-from-a-sequence-needs-only-the-insert
