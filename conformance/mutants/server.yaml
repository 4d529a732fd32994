- name: not-modified-for-any-version
  about: A conditional read returns 304 for any version.
  file: themis_server/api/handlers/entity.py
  find: "if versions is None or version in versions:"
  replace: "if versions is None or versions:"
  cases:
  - protocol/conditions/a-read-with-another-version-is-answered[one]

- name: always-created
  about: Replacing an entity returns 201.
  file: themis_server/api/handlers/entity.py
  find: "201 if written.created else 200"
  replace: "201"
  cases:
  - protocol/entities-write/put-replaces
  - scenarios/entities/an-entity-lives-its-life

- name: if-match-taken-for-present
  about: If-Match checks only that the entity exists.
  file: themis_server/api/handlers/entity.py
  find: "return parse_if_match(if_match) or PRESENT"
  replace: "return (parse_if_match(if_match) and PRESENT) or PRESENT"
  cases:
  - protocol/conditions/put-over-another-version-is-refused
  - protocol/conditions/delete-of-another-version-is-refused
  - scenarios/conditions/a-lost-update-is-noticed

- name: key-forgotten
  about: "A repeated write with the same idempotency key happens again."
  file: themis_server/statemachine/idempotency/idempotency.py
  find: "return record if record.expires_ms > now_ms else None"
  replace: "return None"
  cases:
  - scenarios/idempotency-keys/a-replay-against-a-real-server

- name: replay-not-told
  about: A replayed response is not marked as replayed.
  file: themis_server/api/handlers/entity.py
  find: "    if written.replayed:\n        head"
  replace: "    if written.version < 0:\n        head"
  cases:
  - scenarios/idempotency-keys/a-replay-against-a-real-server

- name: key-shared-by-requests
  about: A different request with a used key gets the first request's response.
  file: themis_server/statemachine/data.py
  find: "if record.fingerprint != command.fingerprint:"
  replace: "if not record.fingerprint:"
  cases:
  - scenarios/idempotency-keys/a-key-reused-for-something-else-is-an-error

- name: patch-keeps-nulls
  about: "A merge patch stores null instead of removing the member."
  file: themis_server/statemachine/contents/patch.py
  find: "        if value is None:\n            result.pop(name, None)\n        else:\n            result[name]"
  replace: "        if False:\n            result.pop(name, None)\n        else:\n            result[name]"
  cases:
  - scenarios/entities/a-patch-merges

- name: patch-is-shallow
  about: "A merge patch replaces nested objects instead of merging them."
  file: themis_server/statemachine/contents/patch.py
  find: "result[name] = _merged(result.get(name), value)"
  replace: "result[name] = _merged(None, value)"
  cases:
  - scenarios/entities/a-patch-merges

- name: version-falls-after-delete
  about: A new entity's version is derived from its bytes and may be below earlier versions.
  file: themis_server/statemachine/contents/entities.py
  find: "new = state.last_version = proposed if proposed > state.last_version else state.last_version + 1"
  replace: "new = 1 if stored is None else self.next_version(proposed)"
  cases:
  - scenarios/entities/an-entity-lives-its-life
  - protocol/batches/batch-delete-deletes-in-order

- name: delete-keeps-the-count
  about: "A deleted entity is still counted."
  file: themis_server/statemachine/contents/collection_stats.py
  find: "if change.after is None:"
  replace: "if False:"
  cases:
  - scenarios/catalogue/a-collection-is-counted-over-its-shards

- name: page-repeats-its-end
  about: "The next page begins with the last entity of this one."
  file: themis_server/gateway/reads/scan.py
  find: "return Page(entities, entities[-1][0], provenance)"
  replace: "return Page(entities, entities[-2][0] if len(entities) > 1 else entities[-1][0], provenance)"
  cases:
  - scenarios/iteration/many-pages
  - scenarios/iteration/a-cursor-goes-on-where-it-was-left

- name: batch-item-fails-the-batch
  about: One invalid URN fails the whole batch.
  file: themis_server/gateway/entities/batch.py
  find: "errors[at] = invalid_urn(invalid)"
  replace: "raise invalid_urn(invalid)"
  cases:
  - protocol/batches/batch-put-refuses-items-not-batches
  - protocol/batches/batch-delete-takes-urns

- name: reserved-attributes-stored
  about: "Documents may name _key, _id and _rev."
  file: themis_server/api/messages/codec.py
  find: "RESERVED_ATTRIBUTES: Final = (\"_key\", \"_id\", \"_rev\")"
  replace: "RESERVED_ATTRIBUTES: Final = ()"
  cases:
  - protocol/entities-write/reserved-names-are-refused[key]
  - protocol/json-input/reserved-names-in-any-spelling[escaped]

- name: integers-rounded
  about: "An integer beyond 64 bits becomes a double."
  file: themis_server/api/messages/codec.py
  find: "if rules.strict or _has_long_number(raw):"
  replace: "if rules.strict:"
  cases:
  - protocol/json-input/integers-that-would-lose-digits[above-uint64-max]
  - protocol/json-input/integers-that-would-lose-digits[deep-inside]

- name: media-type-unchecked
  about: Any media type is accepted.
  file: themis_server/api/calls/call.py
  find: "            self._check_media_type()\n"
  replace: "            pass\n"
  cases:
  - protocol/http-input/a-body-of-another-type[form]
  - protocol/http-input/a-body-without-a-type[put]

- name: cursor-of-another-listing
  about: Another collection's cursor is accepted.
  file: themis_server/api/messages/codec.py
  find: "if made_for != scope or not isinstance(position, str):"
  replace: "if not isinstance(position, str):"
  cases:
  - scenarios/iteration/a-cursor-of-another-collection-is-an-error

- name: bad-escape-replaced
  about: "A percent-escape that is not UTF-8 is replaced instead of refused."
  file: themis_server/api/calls/call.py
  find: "return unquote(text, errors=\"strict\")"
  replace: "return unquote(text, errors=\"replace\")"
  cases:
  - protocol/http-input/a-path-that-cannot-be-read[a-lone-byte]
  - protocol/http-input/a-path-that-cannot-be-read[cut-off]

- name: problem-not-named-in-a-header
  about: A HEAD response omits the error code.
  file: themis_server/api/calls/problems.py
  find: "head = f\"Themis-Error: {error.code}\\r\\n\""
  replace: "head = \"\""
  cases:
  - protocol/errors-entities/head-names-its-error-in-a-header

- name: column-of-the-whole-text
  about: An error's column is counted from the start of the query instead of the line.
  file: themis_server/query/errors.py
  find: "at - (before.rfind(\"\\n\") + 1) + 1"
  replace: "at + 1"
  cases:
  - live/query-errors/the-place-of-a-mistake-is-told[in-another-line]

- name: name-taken-away
  about: A write without the entity's name erases the name.
  file: themis_server/statemachine/contents/entities.py
  find: "write.name, stored"
  replace: "write.name"
  cases:
  - live/names/a-name-stays-with-its-entity

- name: rows-given-once
  about: The rows of a lost cursor response are not sent again.
  file: themis_server/coordinator/response.py
  find: "last.start == after < last.end"
  replace: "after < 0"
  cases:
  - live/query-cursors/a-gateway-that-asks-twice-takes-no-rows-away
  - live/query-cursors/a-part-that-is-lost-is-asked-for-again[whole]

- name: query-of-nobody
  about: A query keeps running after its client disconnects.
  file: themis_server/coordinator/workers/running_query.py
  find: "            self.stop(failures.stopped(\"the client disconnected\"))\n"
  replace: ""
  cases:
  - live/query-stopping/a-cancelled-query-ends-at-the-server

- name: key-shared-by-conditions
  about: The idempotency check ignores the write's condition.
  file: themis_server/gateway/documents/commands.py
  find: "write.document, write.expect, True)"
  replace: "write.document, None, True)"
  cases:
  - protocol/several-requests/a-key-belongs-to-one-condition[none-now]

- name: errors-kept-by-caches
  about: Error responses are cacheable.
  file: themis_server/api/messages/response.py
  find: "\"Cache-Control: no-store\\r\\n\""
  replace: "\"\""
  cases:
  - protocol/http-answers/an-error-is-not-kept[no-entity]

- name: reads-without-if-match
  about: Reads ignore If-Match.
  file: themis_server/api/handlers/entity.py
  find: "versions is not None and version not in versions"
  replace: "versions is None and versions"
  cases:
  - protocol/conditions/a-read-of-another-version-than-is-wanted[another]

- name: keys-forgotten-after-a-moment
  about: Seconds are treated as milliseconds, so idempotency keys expire a thousand times too early.
  file: themis_server/node/wiring/services.py
  find: "        config.idempotency.retention_ms,"
  replace: "        config.idempotency.retention_s // 100,"
  cases:
  - protocol/several-requests/a-key-is-known-for-longer-than-a-moment

- name: cursor-not-renewed
  about: A cursor's idle timeout is not reset by fetches.
  file: themis_server/coordinator/workers/running_query.py
  find: "            self._expiry.cancel()\n            self._expiry = None"
  replace: "            pass"
  cases:
  - live/query-server-cursors/a-cursor-lives-on-while-it-is-asked

- name: undeclared-attributes-dropped
  about: "A typed put drops the attributes that its type lacks."
  file: themis_server/schema/typed_merge.py
  find: "    if has_undeclared:\n"
  replace: "    if False:\n"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[rewrite]

- name: elements-paired-by-position
  about: "Reordered array elements get each other's undeclared attributes."
  file: themis_server/schema/typed_merge.py
  find: "pairs = pair(now, before, _leaves)"
  replace: "pairs = {at: at for at in range(min(len(now), len(before)))}"
  cases:
  - live/typed-writes/a-put-keeps-what-the-type-lacks[put-many]
  - live/typed-writes/a-put-that-cannot-pair-the-elements-is-refused

- name: digits-rounded-by-a-put
  about: "A double that was not changed overwrites the stored digits."
  file: themis_server/schema/typed_merge.py
  find: "return stored if is_rounded else None"
  replace: "return None"
  cases:
  - live/typed-writes/a-double-keeps-the-stored-digits

- name: unset-field-not-generated
  about: "A generated attribute is stored as null."
  file: themis_server/gateway/documents/typed_puts.py
  find: "return without_fields(document, unset) if unset else document"
  replace: "return document"
  cases:
  - live/typed-writes/an-unset-field-is-generated[insert]

- name: unset-hidden-field-written
  about: "An unset hidden field makes a put forbidden."
  file: themis_server/gateway/documents/typed_puts.py
  find: "if guard.guarded_fields and (unset"
  replace: "if False and (unset"
  cases:
  - live/typed-writes/a-hidden-field-stays[rewrite]

- name: operator-ignores-the-default
  about: "An operator on a missing attribute does not start from its default."
  file: themis_server/query/update_operators.py
  find: "parent.get(name, start)"
  replace: "parent.get(name, _NULL)"
  cases:
  - live/typed-writes/an-operator-starts-from-the-default[update]

- name: upsert-without-defaults
  about: "An upsert creates a document without the defaults of its type."
  file: themis_server/coordinator/documents/updater.py
  find: "else writer.defaults())"
  replace: "else b\"{}\")"
  cases:
  - live/typed-writes/an-upsert-starts-from-all-defaults

- name: key-needs-use-sequences
  about: "A key from a sequence needs the privilege to use all sequences."
  file: themis_server/api/handlers/documents.py
  find: "        if collection is None:\n"
  replace: "        if True:\n"
  cases:
  - live/typed-writes/a-key-from-a-sequence-needs-only-the-insert
