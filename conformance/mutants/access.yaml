- name: no-gate
  about: "No request is authenticated."
  file: themis_server/api/edge.py
  find: "if not self._gate.passes(call):"
  replace: "if not self._gate.passes(call) and False:"
  cases:
  - integration/test_access.py::test_without_credentials_only_public_operations_answer

- name: known-token-never-expires
  about: "A token that was used before does not expire."
  file: themis_server/api/access/gate.py
  find: "if self._now_ms() >= rights.expires_ms:"
  replace: "if not rights.grants:"
  cases:
  - integration/access/test_revocation.py::test_an_expired_token_ends_its_downloads

- name: known-caller-needs-no-role
  about: "A caller who was seen before needs no role."
  file: themis_server/api/access/gate.py
  find: "if rule.missing_in(rights, namespace) is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_table.py::test_row[adminStatus]

- name: no-credentials-needed
  about: "A request without credentials is admitted."
  file: themis_server/api/access/gate.py
  find: "if not self._access.is_valid(call.principal):"
  replace: "if False:"
  cases:
  - integration/access/test_table.py::test_row[getTopology]

- name: missing-role-admitted
  about: "A missing role is not refused."
  file: themis_server/api/access/gate.py
  find: "elif needed is not None and (missing :="
  replace: "elif False and (missing :="
  cases:
  - integration/access/test_table.py::test_row[adminStatus]

- name: cluster-role-unchecked
  about: "An operation of the cluster needs no role."
  file: themis_server/api/access/gate.py
  find: "needed != \"operator\" and rights.has(needed, ALL) else"
  replace: "True else"
  cases:
  - integration/access/test_table.py::test_row[createNamespace]

- name: role-held-nowhere
  about: "A caller who holds the role nowhere is admitted."
  file: themis_server/api/access/gate.py
  find: "if not rights.namespaces[needed]:"
  replace: "if False:"
  cases:
  - integration/access/test_table.py::test_row[createImport]

- name: path-namespace-unchecked
  about: "The namespace in the path is not checked."
  file: themis_server/api/access/gate.py
  find: "self.has_namespace and not rights.has(needed, namespace)"
  replace: "False"
  cases:
  - integration/access/test_table.py::test_row[listSavedQueries]

- name: waiting-read-unchecked
  about: "A read that waits is not checked again."
  file: themis_server/api/access/gate.py
  find: "                await self.recheck(call)\n"
  replace: ""
  cases:
  - integration/access/test_revocation.py::test_a_revocation_ends_the_long_poll_of_the_topology

- name: recheck-does-nothing
  about: "A call is never checked again."
  file: themis_server/api/calls/call.py
  find: "await self._gate.recheck(self)"
  replace: "pass"
  cases:
  - integration/test_access.py::test_a_body_that_arrives_after_a_revocation_is_refused

- name: queued-request-unchecked
  about: "A request that has waited on an overloaded node runs after a revocation."
  file: themis_server/api/access/overload.py
  find: "await call.recheck()"
  replace: "pass"
  cases:
  - unit/admission/test_concurrency.py::test_a_caller_who_was_revoked_while_waiting_is_refused

- name: late-body-unchecked
  about: "A body may arrive after a revocation."
  file: themis_server/api/calls/call.py
  find: "await self.recheck()"
  replace: "pass"
  cases:
  - integration/test_access.py::test_a_body_that_arrives_after_a_revocation_is_refused

- name: keys-shared-by-users
  about: "Users share idempotency keys."
  file: themis_server/api/calls/call.py
  find: "f\"{user_id} {key}\" if user_id else key"
  replace: "key"
  cases:
  - integration/test_access.py::test_idempotency_keys_are_per_user

- name: expired-token-identifies
  about: "An expired token names its user."
  file: themis_server/api/access/authentication.py
  find: "return principal if self._access.is_valid(principal) else NOBODY"
  replace: "return principal"
  cases:
  - unit/api/access/test_authentication.py::test_a_token_must_match_in_its_whole_hash_and_be_unexpired

- name: credentials-not-read
  about: "Unknown credentials are not looked up."
  file: themis_server/api/access/authentication.py
  find: "request.origin.delegate is None and not self._access.is_valid(principal)"
  replace: "False"
  cases:
  - unit/api/access/test_authentication.py::test_a_token_must_match_in_its_whole_hash_and_be_unexpired

- name: token-id-suffices
  about: "Only the id of a token is compared."
  file: themis_server/api/access/authentication.py
  find: " or not hmac.compare_digest(record.sha256, digest)"
  replace: ""
  cases:
  - unit/api/access/test_authentication.py::test_a_token_must_match_in_its_whole_hash_and_be_unexpired

- name: node-certificate-is-a-user
  about: "A node's certificate names a user."
  file: themis_server/api/access/authentication.py
  find: "holder.kind != \"client\" or "
  replace: ""
  cases:
  - unit/api/access/test_authentication.py::test_only_a_client_certificate_of_this_cluster_names_a_user

- name: certificate-of-any-cluster
  about: "Another cluster's certificate names a user."
  file: themis_server/api/access/authentication.py
  find: " or holder.cluster != self._cluster"
  replace: ""
  cases:
  - unit/api/access/test_authentication.py::test_only_a_client_certificate_of_this_cluster_names_a_user

- name: token-not-narrowed
  about: "A token's namespaces are ignored."
  file: themis_server/security/rights.py
  find: "        if self.namespaces:\n"
  replace: "        if False:\n"
  cases:
  - integration/access/test_table.py::test_row[getEntity]

- name: read-only-token-writes
  about: "A read-only token writes."
  file: themis_server/security/rights.py
  find: "        if self.read_only:\n"
  replace: "        if False:\n"
  cases:
  - integration/access/test_table.py::test_row[putEntity]

- name: read-only-token-operates
  about: "A read-only token changes the cluster."
  file: themis_server/security/rights.py
  find: " and not (changes and self.scope.read_only)"
  replace: ""
  cases:
  - integration/access/test_table.py::test_row[adminCreateJoinToken]

- name: token-of-a-namesake
  about: A removed user's token works for a new user of the same name.
  file: themis_server/metadata/catalog/access.py
  find: " or user.id != token.user_id"
  replace: ""
  cases:
  - unit/admin/test_users_and_tokens.py::test_ended_tokens_are_swept

- name: rights-of-a-namesake
  about: A removed user has the rights of a new user of the same name.
  file: themis_server/metadata/catalog/access.py
  find: " or user.id != principal.user_id"
  replace: ""
  cases:
  - unit/admin/test_users_and_tokens.py::test_the_certificate_of_a_removed_user_has_no_rights_of_its_namesake

- name: session-outlives-password
  about: "A session outlives its password."
  file: themis_server/metadata/catalog/access.py
  find: "if token.is_session and ("
  replace: "if False and ("
  cases:
  - integration/test_access.py::test_sessions_end_with_a_logout_or_a_new_password

- name: rights-cached-for-ever
  about: "A revocation does not reach cached rights."
  file: themis_server/metadata/catalog/access.py
  find: "        self._rights.clear()\n        changed,"
  replace: "        changed,"
  cases:
  - integration/access/test_revocation.py::test_an_import_is_checked_again_at_each_request

- name: grants-outlive-namespace
  about: "Grants outlive their namespace."
  file: themis_server/metadata/catalog/catalog.py
  find: "*self.access.revocations(name), "
  replace: ""
  cases:
  - integration/access/test_isolation.py::test_a_new_tenant_does_not_inherit_the_grants_of_a_dropped_namespace

- name: scopes-outlive-namespace
  about: "The scope of a token outlives its namespace."
  file: themis_server/metadata/catalog/catalog.py
  find: ", *scopes[1]]"
  replace: "]"
  cases:
  - unit/admin/test_users_and_tokens.py::test_a_drop_takes_its_namespace_from_every_scope[1]
- name: namesake-inherits
  about: "A namespace inherits the queries and imports of an earlier one of its name."
  file: themis_server/gateway/request/access.py
  find: " if self.is_current(namespace) else ALL"
  replace: ""
  cases:
  - integration/access/test_next_tenant.py::test_queries_and_cursors_are_not_inherited
- name: foreign-namespace-forbidden
  about: "A foreign namespace is forbidden instead of absent."
  file: themis_server/gateway/request/access.py
  find: "if namespace not in (\"\", ALL) and not rights.has(\"use\", namespace):"
  replace: "if False:"
  cases:
  - integration/test_access.py::test_another_tenants_namespace_looks_absent

- name: rows-without-any-right
  about: "A caller who reads nothing keeps its queries."
  file: themis_server/gateway/request/access.py
  find: "bool(now) and "
  replace: ""
  cases:
  - integration/access/test_revocation.py::test_a_query_that_reads_no_collection_ends_with_its_token

- name: cached-name-unchecked
  about: "A name in the catalog is resolved for anybody."
  file: themis_server/gateway/resolution/resolver.py
  find: "if not self._access.holds(context.principal, _IN_ALL[action], collection.namespace):"
  replace: "if False:"
  cases:
  - integration/access/test_table.py::test_row[getEntity]

- name: looked-up-name-unchecked
  about: "A name that is looked up is resolved for anybody."
  file: themis_server/gateway/resolution/resolver.py
  find: "return self._access.admits(principal, _IN_ALL[action], namespace)"
  replace: "return True"
  cases:
  - integration/access/test_table.py::test_row[batchPut]

- name: write-creates-namespace
  about: "A write creates its namespace for anybody."
  file: themis_server/gateway/resolution/resolver.py
  find: "if action is Action.CREATE_OR_WRITE:\n            await self.require_namespace(context.principal, parsed.namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_a_namespace_is_created_only_by_an_admin_of_all

- name: reader-dry-runs
  about: "A reader's transaction on a new collection is evaluated."
  file: themis_server/gateway/resolution/resolver.py
  find: "await self._require(context.principal, Action.CREATE_OR_WRITE, parsed.namespace, parsed.collection)\n        if not self._access.allows(context.principal, \"write_all\", parsed.namespace):"
  replace: "if False:"
  cases:
  - integration/access/test_isolation.py::test_a_transaction_is_evaluated_only_if_its_caller_may_create_its_collections

- name: dry-run-in-new-namespace
  about: "Anybody's transaction on a new namespace is evaluated."
  file: themis_server/gateway/resolution/resolver.py
  find: "parsed.collection)\n        await self.require_namespace(context.principal, parsed.namespace)"
  replace: "parsed.collection)"
  cases:
  - integration/access/test_isolation.py::test_a_transaction_is_evaluated_only_if_its_caller_may_create_its_collections

- name: anybody-creates-namespaces
  about: Implicitly creating a namespace needs no role.
  file: themis_server/gateway/resolution/resolver.py
  find: "not self._access.admits(principal, \"admin\", ALL)"
  replace: "False"
  cases:
  - integration/access/test_isolation.py::test_a_namespace_is_created_only_by_an_admin_of_all

- name: all-names-unchecked
  about: "The collections of a namespace are listed for anybody."
  file: themis_server/gateway/resolution/resolver.py
  find: "self._access.check(context.principal, \"use\", namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_an_empty_foreign_namespace_looks_absent

- name: graph-found-by-anybody
  about: "A query finds a graph whose collections its caller does not see."
  file: themis_server/gateway/resolution/resolver.py
  find: "not self._access.sees(context.principal, namespace, *record.edge_collections, *record.vertex_collections)"
  replace: "False"
  cases:
  - integration/access/test_isolation.py::test_a_graph_without_collections_is_not_found_inline_by_a_foreigner

- name: restriction-dropped
  about: "A name that is looked up has no restriction."
  file: themis_server/gateway/resolution/resolver.py
  find: "if self._access.allows(principal, _IN_ALL[action], name.namespace):"
  replace: "if True:"
  cases:
  - integration/access/test_custom_roles.py::test_a_path_that_cannot_enforce_a_restriction_refuses_it

- name: restriction-undeclared
  about: "A path gets a restricted collection without declaring that it enforces that."
  file: themis_server/gateway/resolution/resolver.py
  find: "(not enforces or misfit(collection, restriction.policies))"
  replace: "misfit(collection, restriction.policies)"
  cases:
  - integration/access/test_custom_roles.py::test_a_path_that_cannot_enforce_a_restriction_refuses_it

- name: unfit-policy-used
  about: "A policy is used on a collection that cannot carry it."
  file: themis_server/gateway/resolution/policy_fit.py
  find: "for policy in policies:"
  replace: "for policy in ():"
  cases:
  - integration/access/test_custom_roles.py::test_a_policy_that_its_collection_cannot_carry_is_refused_when_set_and_when_used

- name: custom-role-creates
  about: "A write under a custom role creates its collection."
  file: themis_server/gateway/resolution/resolver.py
  find: " or not self._access.allows(principal, \"write_all\", prefix.namespace)"
  replace: ""
  cases:
  - integration/access/test_custom_roles.py::test_a_role_reads_and_writes_only_what_it_names

- name: unnamed-collection-forbidden
  about: "The error for an unnamed collection differs from that for a missing one."
  file: themis_server/gateway/resolution/resolver.py
  find: "elif rights.sees(namespace, name):"
  replace: "elif True:"
  cases:
  - integration/access/test_custom_roles.py::test_a_role_reads_and_writes_only_what_it_names

- name: read-only-token-keeps-role
  about: "A read-only token writes under a custom role."
  file: themis_server/security/rights.py
  find: "role.read_only() if scope.read_only else role"
  replace: "role"
  cases:
  - integration/access/test_custom_roles.py::test_roles_add_up_and_a_token_narrows_them

- name: view-ignores-attributes
  about: "Changed attributes end nothing."
  file: themis_server/security/rights.py
  find: "self.attributes if self.custom else b\"\""
  replace: "b\"\""
  cases:
  - integration/access/test_custom_roles.py::test_a_change_ends_what_began_before_it

- name: stream-outlives-role
  about: "A stream goes on after its role has changed."
  file: themis_server/api/access/gate.py
  find: "if not self._access.still_reads(call.principal, {self._access.namespace_id(namespace)}, call.rights_digest):"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_a_change_ends_what_began_before_it

- name: unnamed-collections-listed
  about: "A custom role lists every collection."
  file: themis_server/api/handlers/catalog.py
  find: " if sees(name)"
  replace: ""
  cases:
  - integration/access/test_table.py::test_row[listCollections]

- name: unnamed-referrers-shown
  about: "A description names the absent collections that refer to it."
  file: themis_server/api/handlers/catalog.py
  find: "if not access.allows(principal, \"read_all\", collection.namespace):"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_definitions_reveal_neither_absent_collections_nor_hidden_documents

- name: schema-violations-shown
  about: "A schema lists hidden documents that violate it."
  file: themis_server/api/handlers/schemas.py
  find: "if not access.reads_whole(call.principal, collection.namespace, collection.name, *parents):"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_definitions_reveal_neither_absent_collections_nor_hidden_documents

- name: index-duplicates-shown
  about: "A failed index quotes hidden values."
  file: themis_server/api/handlers/indexes.py
  find: "if handle.restriction is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_definitions_reveal_neither_absent_collections_nor_hidden_documents

- name: unnamed-graphs-shown
  about: "A graph of absent collections is described."
  file: themis_server/api/handlers/graph.py
  find: "self._gateway.access.sees(call.principal, graph.namespace, *_collections_of(graph))"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[getGraph]

- name: append-without-insert
  about: "A role without insert appends points."
  file: themis_server/gateway/series/writer.py
  find: "\"insert\" not in (held := guard_of(handle.restriction).privileges)"
  replace: "not (held := guard_of(handle.restriction).privileges)"
  cases:
  - integration/access/test_custom_roles.py::test_time_series_follow_privileges

- name: append-overwrites-without-update
  about: "A role without update changes stored points."
  file: themis_server/gateway/series/writer.py
  find: "if \"update\" not in held:"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_to_change_a_point_needs_the_privilege_update

- name: feed-trusts-any-position
  about: "A reader gets deleted values by a position of its own making."
  file: themis_server/gateway/feed/reader.py
  find: "or signatures.is_signed(since)"
  replace: "or True"
  cases:
  - integration/access/test_restricted_feeds.py::test_only_an_admin_gets_values_from_before_its_feed[reader]

- name: feed-history-for-all
  about: "Every caller of a feed counts as an admin."
  file: themis_server/gateway/feed/reader.py
  find: "self._access.allows(principal, \"admin\", namespace)"
  replace: "True"
  cases:
  - integration/access/test_restricted_feeds.py::test_only_an_admin_gets_values_from_before_its_feed[writer]

- name: sequence-for-anybody
  about: "Any role may take numbers from sequences."
  file: themis_server/api/handlers/documents.py
  find: "await self._gateway.access.require(call.principal, \"use_sequences\", namespace)"
  replace: "pass"
  cases:
  - integration/access/test_custom_roles.py::test_sequences_need_their_privilege_and_defaults_do_not

- name: number-without-insert
  about: "A role that may not insert takes numbers for a collection."
  file: themis_server/api/handlers/documents.py
  find: "\"insert\" not in guard_of(handle.restriction).privileges"
  replace: "False"
  cases:
  - integration/access/test_typed_writes.py::test_a_number_for_a_key_needs_only_the_insert

- name: number-of-hidden-field
  about: "A role takes numbers of a sequence that fills a hidden field."
  file: themis_server/api/handlers/documents.py
  find: "hidden.difference(schema.primary_key)"
  replace: "set()"
  cases:
  - integration/access/test_typed_writes.py::test_a_number_for_a_key_needs_only_the_insert

- name: returned-document-is-whole
  about: "A put returns the hidden fields of its document."
  file: themis_server/gateway/entities/single.py
  find: "b\"\" if handle.restriction else command.writes"
  replace: "command.writes"
  cases:
  - integration/access/test_typed_writes.py::test_a_put_returns_the_document_that_its_caller_may_see[False]

- name: returned-constrained-document-is-whole
  about: "A put under constraints returns its document to a role that may not read."
  file: themis_server/gateway/entities/single.py
  find: "b\"\" if handle.restriction else write.document"
  replace: "write.document"
  cases:
  - integration/access/test_typed_writes.py::test_a_put_returns_the_document_that_its_caller_may_see[True]

- name: typed-put-merges-hidden
  about: "A typed put is merged with the hidden fields."
  file: themis_server/gateway/documents/typed_puts.py
  find: "guard.compiled.visible(put.uuid, stored)"
  replace: "stored"
  cases:
  - integration/access/test_typed_writes.py::test_an_unset_hidden_attribute_is_absent_and_no_other_value_is_an_oracle[single]

- name: sequence-needs-collection
  about: "use_sequences is not enough for a number."
  file: themis_server/api/handlers/documents.py
  find: "self._gateway.access.allows(call.principal, \"write_all\", namespace)"
  replace: "True"
  cases:
  - integration/access/test_custom_roles.py::test_sequences_need_their_privilege_and_defaults_do_not

- name: detached-query-counts-hidden
  about: "A detached query tells how many hidden documents it read."
  file: themis_server/coordinator/detached/execution.py
  find: "0 if query.data.reads.hides_data else query.documents_read"
  replace: "query.documents_read"
  cases:
  - integration/access/test_custom_roles.py::test_a_detached_query_does_not_count_hidden_documents

- name: custom-role-sees-jobs
  about: "A custom role sees the jobs of others."
  file: themis_server/admin/job_access.py
  find: "job.kind == \"query\" and self._is_own(job) and self._access.allows(self._principal, \"use\""
  replace: "self._access.allows(self._principal, \"use\""
  cases:
  - integration/access/test_table.py::test_row[getJob]

- name: saved-queries-all-seen
  about: "A custom role sees every saved query."
  file: themis_server/admin/saved_query_access.py
  find: "access.allows(principal, \"read_all\", namespace)"
  replace: "True"
  cases:
  - integration/access/test_custom_roles.py::test_a_query_saved_under_a_custom_role_belongs_to_its_owner

- name: saved-queries-all-changed
  about: "A custom role replaces the saved queries of others."
  file: themis_server/admin/saved_query_access.py
  find: "access.allows(principal, \"write_all\", namespace)"
  replace: "True"
  cases:
  - integration/access/test_custom_roles.py::test_a_query_saved_under_a_custom_role_belongs_to_its_owner

- name: owned-query-runs-for-writer
  about: "A query that a restricted user can rewrite runs with a writer's rights."
  file: themis_server/admin/saved_query_access.py
  find: "record.owner_id and self._checks_owner and not self.owns(record)"
  replace: "False"
  cases:
  - integration/access/test_custom_roles.py::test_a_query_saved_under_a_custom_role_belongs_to_its_owner

- name: role-set-after-revocation
  about: "An admin who has just lost the namespace sets a role."
  file: themis_server/admin/roles.py
  find: "self._access.check(caller, \"admin\", namespace)\n            existing"
  replace: "existing"
  cases:
  - unit/admin/test_roles.py::test_a_change_checks_its_caller_when_it_commits

- name: role-removed-after-revocation
  about: "An admin who has just lost the namespace removes a role."
  file: themis_server/admin/roles.py
  find: "self._access.check(caller, \"admin\", namespace)\n            tombstone"
  replace: "tombstone"
  cases:
  - unit/admin/test_roles.py::test_a_change_checks_its_caller_when_it_commits

- name: own-attributes-set
  about: "A user who is no admin of the cluster sets attributes."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", ALL)\n            return [Put(USERS + name, _encode(msgspec.structs.replace(self.get(name), attributes"
  replace: "return [Put(USERS + name, _encode(msgspec.structs.replace(self.get(name), attributes"
  cases:
  - unit/admin/test_roles.py::test_a_change_checks_its_caller_when_it_commits

- name: grants-outlive-role
  about: "A later role inherits the grants of a removed one."
  file: themis_server/admin/roles.py
  find: "if len(kept) < len(user.grants):"
  replace: "if False:"
  cases:
  - integration/access/test_custom_roles.py::test_a_later_role_of_the_same_name_has_no_grants

- name: roles-outlive-namespace
  about: "A later namespace inherits the roles of a dropped one."
  file: themis_server/metadata/catalog/access.py
  find: "for name in self.roles.get(namespace, {})]"
  replace: "for name in ()]"
  cases:
  - integration/access/test_custom_roles.py::test_a_later_role_of_the_same_name_has_no_grants

- name: restore-widens-role
  about: "A restore replaces a role that was narrowed."
  file: themis_server/backup/access.py
  find: "elif name in live:"
  replace: "elif False:"
  cases:
  - unit/backup/test_roles.py::test_a_narrowed_role_and_changed_attributes_stay

- name: restore-revives-role
  about: "A restore brings back a removed role."
  file: themis_server/backup/access.py
  find: "elif tombstone_of(role) in self._live.removed:"
  replace: "elif False:"
  cases:
  - unit/backup/test_roles.py::test_a_removed_role_stays_removed

- name: restore-grants-namesake
  about: "A restore grants a later role of the same name."
  file: themis_server/backup/access.py
  find: " and then.id == now.id"
  replace: ""
  cases:
  - unit/backup/test_roles.py::test_a_later_role_of_the_same_name_gets_no_grants

- name: foreigner-spends-rate
  about: Another tenant's requests count against a quota.
  file: themis_server/gateway/quotas/requests.py
  find: " or not self._access.allows(principal, \"use\", name)"
  replace: ""
  cases:
  - integration/access/test_isolation.py::test_a_foreigner_neither_sees_nor_spends_a_quota

- name: foreigner-spends-queries
  about: Another tenant's queries count against a quota.
  file: themis_server/gateway/quotas/requests.py
  find: "self._access.readable(principal)"
  replace: "frozenset([ALL])"
  cases:
  - integration/access/test_isolation.py::test_a_foreigner_neither_sees_nor_spends_a_quota

- name: foreigner-takes-share
  about: A tenant uses the share of any namespace that it names.
  file: themis_server/gateway/request/access.py
  find: "is_confined and namespace not in readable"
  replace: "False"
  cases:
  - integration/access/test_quotas.py::test_a_tenant_leaves_imports_and_exports_for_others[export]

- name: all-namespaces-listed
  about: "Foreign namespaces are listed."
  file: themis_server/api/handlers/catalog.py
  find: " if allows(call.principal, \"use\", name)"
  replace: ""
  cases:
  - integration/access/test_table.py::test_row[listNamespaces]

- name: collection-creates-namespace
  about: "A new collection creates its namespace for anybody."
  file: themis_server/api/handlers/catalog.py
  find: "await self._gateway.resolver.require_namespace(call.principal, namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_a_namespace_is_created_only_by_an_admin_of_all

- name: writer-creates-any-collection
  about: "A writer creates a collection with options."
  file: themis_server/api/handlers/catalog.py
  find: "await self._gateway.access.require(call.principal, \"admin\", namespace)"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[createCollection]

- name: graph-creates-namespace
  about: "A new graph creates its namespace for anybody."
  file: themis_server/api/handlers/graph.py
  find: "await self._gateway.resolver.require_namespace(call.principal, namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_a_namespace_is_created_only_by_an_admin_of_all

- name: schema-change-creates-namespace
  about: "A schema change creates its namespace for anybody."
  file: themis_server/api/handlers/schema_changes.py
  find: "await self._gateway.resolver.require_namespace(call.principal, namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_a_namespace_is_created_only_by_an_admin_of_all

- name: all-databases-shown
  about: "SHOW DATABASES has foreign namespaces."
  file: themis_server/api/handlers/influxql.py
  find: "self._access.allows(call.principal, \"use\", name)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[showInfluxdbDatabases]

- name: all-grants-listed
  about: "Foreign grants are listed."
  file: themis_server/api/handlers/access.py
  find: "self._access.allows(call.principal, \"admin\", grant.namespace)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[listGrants]

- name: named-audit-unchecked
  about: "The audit log of any namespace can be named."
  file: themis_server/api/handlers/audit.py
  find: "await self._access.require(call.principal, \"admin\", str(named))"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[listAuditEvents]

- name: whole-audit-log
  about: "Any admin sees the whole audit log."
  file: themis_server/api/handlers/audit.py
  find: "self._access.allows(call.principal, \"admin\", ALL)"
  replace: "True"
  cases:
  - integration/access/test_isolation.py::test_the_audit_log_shows_an_admin_only_its_namespaces

- name: all-quotas-listed
  about: "Foreign quotas are listed."
  file: themis_server/api/handlers/quotas.py
  find: "self._access.allows(call.principal, \"read_all\", name)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[listQuotas]

- name: foreign-quota-shown
  about: "A foreign quota is shown."
  file: themis_server/api/handlers/quotas.py
  find: "self._access.check(call.principal, \"read_all\", name)"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[getQuota]

- name: anybody-operates-quotas
  about: "Anybody sees quotas as an operator."
  file: themis_server/api/handlers/quotas.py
  find: "self._access.allows(call.principal, \"operator\", ALL)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[getQuota]

- name: backup-outlives-right
  about: A backup continues after a revocation.
  file: themis_server/api/handlers/backups.py
  find: "await call.recheck()"
  replace: "pass"
  cases:
  - integration/access/test_revocation.py::test_a_revocation_cuts_off_a_download_and_a_backup

- name: search-counts-hidden-rows
  about: "Matches, scores and facets count hidden rows."
  file: themis_server/worker/search/visible_rows.py
  find: "    if restriction is None:\n        return lambda _: parts"
  replace: "    if True:\n        return lambda _: parts"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[prefix]

- name: search-finds-hidden-fields
  about: "A text search finds the terms of a hidden field."
  file: themis_server/worker/search/visible_rows.py
  find: "hidden is not None and hidden.isdisjoint(needed)"
  replace: "hidden is not None"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[ranked_in_a_hidden_field]

- name: search-mask-is-shared
  about: "Callers of other tenants share the mask of a search index."
  file: themis_server/worker/search/visible_rows.py
  find: "key = self._compiled.read_digest, needed or"
  replace: "key = self._restriction.policies, needed or"
  cases:
  - integration/access/test_restricted_searches.py::test_a_write_of_only_the_tenant_ends_the_masks

- name: search-mask-outlasts-a-write
  about: "A write that changes no indexed attribute keeps the masks of a search index."
  file: themis_server/worker/search/segment_reader.py
  find: "        parts, wanted = segments.delete(parts, outdated)"
  replace: "        if not len(outdated):\n            return parts\n        parts, wanted = segments.delete(parts, outdated)"
  cases:
  - integration/access/test_restricted_searches.py::test_a_write_of_only_the_tenant_ends_the_masks

- name: search-by-hidden-columns
  about: "A search filters, sorts and counts by hidden fields."
  file: themis_server/query/policies/store.py
  find: "all(map(hidden.isdisjoint, map(attributes_of, paths))) and "
  replace: ""
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[facet_of_a_hidden_field]

- name: search-returns-hidden-fields
  about: "The hits of a text search have their hidden fields."
  file: themis_server/query/policies/store.py
  find: "TextMatches(visible, scores, counts)"
  replace: "TextMatches(batches, scores, counts)"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[typo]

- name: statistics-count-hidden-rows
  about: "The term statistics for single scores count hidden rows."
  file: themis_server/query/policies/store.py
  find: "term_statistics(searched,"
  replace: "term_statistics(collection,"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[scored_one_by_one]

- name: neighbors-have-hidden-fields
  about: "The hits of a vector search have their hidden fields."
  file: themis_server/query/policies/store.py
  find: "return None if batches is None else map(partial(self._lazily_visible, rows), batches)"
  replace: "return batches"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[nearest]

- name: hidden-vectors-are-ranked
  about: "A hidden vector decides the order of its document."
  file: themis_server/worker/search/neighbor_search.py
  find: "if with_vector is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_searches.py::test_a_request_gets_the_response_of_the_twin[nearest]

- name: feed-shows-hidden-data
  about: "The changes of a feed are not filtered."
  file: themis_server/gateway/feed/view.py
  find: "shown = restriction.visible(uuid, values.pack(0, document, name))"
  replace: "shown = values.pack(0, document, name)"
  cases:
  - integration/access/test_restricted_feeds.py::test_both_images_are_filtered_and_a_document_that_leaves_the_policy_leaves[events]

- name: feed-shows-hidden-writes
  about: "A write of only hidden fields is delivered."
  file: themis_server/gateway/feed/view.py
  find: "return None if is_unnoticed and not may_lack else Images(old, new)"
  replace: "return Images(old, new)"
  cases:
  - integration/access/test_restricted_feeds.py::test_both_images_are_filtered_and_a_document_that_leaves_the_policy_leaves[events]

- name: feed-tells-transaction-sizes
  about: "A caller with custom roles gets the sizes of transactions."
  file: themis_server/gateway/feed/reader.py
  find: "reads_namespace=self._access.allows(principal, \"read_all\", name.namespace)"
  replace: "reads_namespace=True"
  cases:
  - integration/access/test_restricted_feeds.py::test_a_transaction_ends_with_its_last_visible_change_and_has_no_size[whole]

- name: feed-guesses-lost-revisions
  about: "Where the history lacks a revision, a feed names hidden documents."
  file: themis_server/gateway/feed/view.py
  find: "is_unnoticed = shown is None and self.hides_rows(collection)"
  replace: "is_unnoticed = False"
  cases:
  - integration/access/test_restricted_feeds.py::test_a_row_policy_cannot_follow_a_write_that_the_history_lacks

- name: feed-position-is-readable
  about: "A restricted caller can read its positions."
  file: themis_server/gateway/feed/reader.py
  find: "return await self._encrypted(batch, view)"
  replace: "return batch"
  cases:
  - integration/access/test_restricted_feeds.py::test_a_position_names_no_document_and_does_not_tell_whether_it_has_moved

- name: feed-position-outlasts-its-policy
  about: "A position is continued under other policies."
  file: themis_server/gateway/feed/view.py
  find: "if part.digest != self.digest:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_feeds.py::test_a_position_expires_when_what_its_consumer_sees_changes

- name: feed-outlives-right
  about: A change feed continues after a revocation.
  file: themis_server/api/handlers/changes.py
  find: "await call.recheck()  # may identify a caller who arrived in the mode open\n        return await call.while_permitted("
  replace: "return await ("
  cases:
  - integration/test_access.py::test_an_expiry_ends_a_long_poll

- name: import-poll-outlives-right
  about: An import's long poll continues after a revocation.
  file: themis_server/api/handlers/imports.py
  find: "call.while_permitted("
  replace: "("
  cases:
  - integration/access/test_revocation.py::test_a_revocation_ends_the_long_poll_of_an_import

- name: topology-poll-outlives-right
  about: A topology long poll continues after a revocation.
  file: themis_server/api/handlers/system.py
  find: "call.while_permitted("
  replace: "("
  cases:
  - integration/access/test_revocation.py::test_a_revocation_ends_the_long_poll_of_the_topology

- name: reader-locks
  about: "A query writes, locks or records an idempotency key without the role writer."
  file: themis_server/coordinator/workers/data_service.py
  find: "await self._services.gateway.access.require(self.reads.context.principal, \"write_some\", self._namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_only_a_writer_writes_or_locks_by_query
  - integration/access/test_isolation.py::test_a_read_only_token_cannot_use_up_the_idempotency_key_of_its_user

- name: foreign-graph-not-audited
  about: "A query for a foreign graph leaves no audit event."
  file: themis_server/coordinator/workers/data_service.py
  find: "await self._services.gateway.access.require(self.reads.context.principal, \"use\", request.namespace)"
  replace: "pass"
  cases:
  - integration/access/test_isolation.py::test_naming_a_foreign_graph_is_audited_as_a_refusal

- name: reader-replays-write
  about: "A reader gets the rows of an earlier write."
  file: themis_server/coordinator/workers/data_service.py
  find: "not access.allows(principal, \"write_some\", self._namespace)"
  replace: "False"
  cases:
  - integration/access/test_isolation.py::test_an_idempotency_key_replays_only_for_its_user_while_it_may_write

- name: read-namespace-forgotten
  about: "A query forgets which namespaces it has read."
  file: themis_server/coordinator/workers/data_service.py
  find: "self._note_read(found.namespace)"
  replace: "pass"
  cases:
  - integration/access/test_revocation.py::test_losing_a_namespace_ends_only_the_work_that_has_read_it

- name: all-queries-shown
  about: "Everybody sees all queries."
  file: themis_server/coordinator/monitoring/query_access.py
  find: "or _holds(access, principal, \"admin\", query):"
  replace: "or True:"
  cases:
  - integration/access/test_table.py::test_row[querySlow]

- name: anybody-lists-as-operator
  about: "Everybody sees all queries without their texts."
  file: themis_server/coordinator/monitoring/query_access.py
  find: "access.allows(principal, \"operator\", ALL)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[queryRunning]

- name: operator-sees-texts
  about: "An operator sees the texts of queries."
  file: themis_server/coordinator/monitoring/query_access.py
  find: "msgspec.structs.replace(query, query=\"\")"
  replace: "query"
  cases:
  - integration/access/test_table.py::test_row[queryRunning]

- name: all-statements-shown
  about: "Everybody sees all slow statements."
  file: themis_server/coordinator/monitoring/slow_statements.py
  find: "visible(access, principal, [one.slowest])"
  replace: "[one.slowest]"
  cases:
  - unit/coordinator/monitoring/test_slow_statements.py::test_a_caller_sees_only_the_totals_of_queries_that_it_may_see

- name: operator-sees-statements
  about: "An operator sees the texts of slow statements."
  file: themis_server/coordinator/monitoring/slow_statements.py
  find: "one if query.query else"
  replace: "one if True else"
  cases:
  - unit/coordinator/monitoring/test_slow_statements.py::test_a_caller_sees_only_the_totals_of_queries_that_it_may_see

- name: reader-writes-directly
  about: "A direct write needs only the role reader."
  file: themis_server/coordinator/inline/commit.py
  find: "Action.WRITE"
  replace: "Action.READ"
  cases:
  - unit/coordinator/inline/test_direct_writer.py::test_a_reader_cannot_write

- name: any-admin-stops
  about: "An admin of any namespace stops a query."
  file: themis_server/coordinator/monitoring/query_access.py
  find: "return _holds(access, principal, \"admin\", query) or"
  replace: "return True or"
  cases:
  - integration/access/test_table.py::test_row[queryStop]

- name: reader-spills-into-reserve
  about: "A reader's REMOVE may spill into the disk's reserve."
  file: themis_server/coordinator/workers/data_service.py
  find: " and access.allows(principal, \"write_some\", self._namespace)"
  replace: ""
  cases:
  - unit/coordinator/workers/test_spill_quota.py::test_only_a_writers_removal_spills_into_the_reserve

- name: query-settled-by-anybody
  about: "A query is settled without the role writer."
  file: themis_server/api/handlers/query_settlement.py
  find: "await self._gateway.access.require(call.principal, \"write_some\", request.namespace)"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[settleQuery]

- name: export-status-shared
  about: "A reader sees the status of another user's export."
  file: themis_server/files/export_status.py
  find: "access.owns(principal, status.creator)"
  replace: "True"
  cases:
  - integration/access/test_revocation.py::test_an_export_is_known_only_to_its_user_while_that_may_read_it

- name: export-status-outlasts-grant
  about: "The status of an export outlasts a grant."
  file: themis_server/files/export_status.py
  find: "access.still_reads(principal, status.namespaces, status.rights_digest)"
  replace: "True"
  cases:
  - integration/access/test_revocation.py::test_an_export_is_known_only_to_its_user_while_that_may_read_it

- name: detached-query-by-anybody
  about: "Anybody starts a detached query in any namespace."
  file: themis_server/coordinator/detached/service.py
  find: "await self._access.require(request.principal, \"use\", request.namespace)"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[startQuery]

- name: detached-status-shown
  about: "Everybody sees a detached query."
  file: themis_server/coordinator/detached/service.py
  find: "return may_read_text(self._access, principal, status.info)"
  replace: "return True"
  cases:
  - integration/access/test_table.py::test_row[getDetachedQuery]

- name: detached-rows-shared
  about: "An admin gets the rows of another user's detached query."
  file: themis_server/coordinator/detached/service.py
  find: "if not self._access.owns(principal, status.info.principal):"
  replace: "if False:"
  cases:
  - integration/access/test_revocation.py::test_a_detached_query_shows_data_only_to_its_user_while_that_may_read_it

- name: detached-rows-outlast-grant
  about: "The rows of a detached query outlast a grant."
  file: themis_server/coordinator/detached/service.py
  find: "if not self._access.still_reads(principal, status.namespaces, status.rights_digest):"
  replace: "if False:"
  cases:
  - integration/access/test_revocation.py::test_a_detached_query_shows_data_only_to_its_user_while_that_may_read_it

- name: detached-messages-shown
  about: "The messages of a detached query are never withheld."
  file: themis_server/coordinator/detached/service.py
  find: "is_own = access.owns(principal, status.info.principal)\n        if is_own and access.still_reads(principal, status.namespaces, status.rights_digest):"
  replace: "if True:"
  cases:
  - integration/access/test_revocation.py::test_a_detached_query_shows_data_only_to_its_user_while_that_may_read_it

- name: jobs-shown
  about: "Everybody sees all jobs."
  file: themis_server/admin/job_access.py
  find: "if self._access.allows(self._principal, \"admin\" if needs_admin else \"read_all\", self._scope(job)):"
  replace: "if True:"
  cases:
  - integration/access/test_table.py::test_row[listJobs]

- name: jobs-shown-redacted
  about: "Everybody sees jobs as an operator does."
  file: themis_server/admin/job_access.py
  find: "if not self._access.allows(self._principal, \"operator\", ALL):"
  replace: "if False:"
  cases:
  - integration/access/test_table.py::test_row[getJob]

- name: jobs-all-own
  about: "A user sees and controls the imports and queries of others."
  file: themis_server/admin/job_access.py
  find: " and job.user_id == self._principal.user_id"
  replace: ""
  cases:
  - integration/access/test_jobs.py::test_an_import_belongs_to_its_user_and_operators_do_not_see_its_name

- name: job-details-shown
  about: "An operator sees the details of a tenant's job."
  file: themis_server/admin/job_access.py
  find: "return replace(job, description=\"\", "
  replace: "return replace(job, "
  cases:
  - integration/access/test_jobs.py::test_an_import_belongs_to_its_user_and_operators_do_not_see_its_name

- name: jobs-controlled-by-viewers
  about: "Whoever sees a job controls it."
  file: themis_server/api/handlers/jobs.py
  find: "caller.check(job, action)"
  replace: "pass"
  cases:
  - integration/access/test_jobs.py::test_an_operator_pauses_a_restore_and_only_the_admin_of_the_cluster_cancels_it

- name: jobs-canceled-by-operators
  about: "An operator cancels restores and index builds."
  file: themis_server/admin/job_access.py
  find: " and (action != \"cancel\" or job.kind in _PERSONAL)"
  replace: ""
  cases:
  - integration/access/test_jobs.py::test_an_operator_pauses_a_restore_and_only_the_admin_of_the_cluster_cancels_it

- name: jobs-controlled-read-only
  about: "An operator's read-only token controls jobs."
  file: themis_server/admin/job_access.py
  find: "rights.operates(changes=True)"
  replace: "rights.operates(changes=False)"
  cases:
  - integration/access/test_jobs.py::test_only_operators_control_a_backup

- name: jobs-inherited
  about: "A namespace inherits the jobs of an earlier one of its name."
  file: themis_server/admin/job_access.py
  find: "job.namespace and is_current"
  replace: "job.namespace"
  cases:
  - integration/access/test_jobs.py::test_the_next_tenant_of_a_name_does_not_see_the_jobs_of_the_last

- name: all-queries-own
  about: "Another user's query counts as one's own."
  file: themis_server/coordinator/monitoring/query_access.py
  find: "access.owns(principal, query.principal) and "
  replace: ""
  cases:
  - integration/test_access.py::test_queries_belong_to_their_user

- name: own-query-out-of-scope
  about: "A narrowed token sees its user's other queries."
  file: themis_server/coordinator/monitoring/query_access.py
  find: " and _holds(access, principal, \"use\", query)"
  replace: ""
  cases:
  - integration/access/test_table.py::test_row[queryRunning]

- name: foreign-cursor-read
  about: "Another user's cursor is read."
  file: themis_server/coordinator/query_manager.py
  find: " or not self.access.owns(principal, query.request.principal):\n            raise"
  replace: ":\n            raise"
  cases:
  - integration/access/test_table.py::test_row[queryNext]

- name: foreign-cursor-closed
  about: "Another user's cursor is closed."
  file: themis_server/coordinator/query_manager.py
  find: " or not self.access.owns(principal, query.request.principal):\n            return"
  replace: ":\n            return"
  cases:
  - integration/access/test_table.py::test_row[queryClose]

- name: cursor-out-of-scope
  about: "A cursor is read without the right to its rows."
  file: themis_server/coordinator/query_manager.py
  find: "if not self.access.still_reads(principal, query.data.namespaces, query.data.rights_digest):\n            await self.access.catch_up()\n            if not self.access.still_reads(principal, query.data.namespaces, query.data.rights_digest):"
  replace: "if False:\n            if False:"
  cases:
  - integration/test_access.py::test_queries_belong_to_their_user

- name: query-outlives-right
  about: A query keeps running after a revocation.
  file: themis_server/coordinator/query_manager.py
  find: "not self.access.still_reads(query.request.principal, data.namespaces, data.rights_digest)"
  replace: "False"
  cases:
  - integration/access/test_revocation.py::test_a_query_that_reads_no_collection_ends_with_its_token

- name: sql-process-shared
  about: A SQL process serves a second caller.
  file: themis_server/sql/pool.py
  find: "pooled.caller == caller and "
  replace: ""
  cases:
  - integration/access/test_sql.py::test_a_process_serves_one_caller_and_one_end_user

- name: unconfined-sql-for-anybody
  about: Any reader runs SQL in a process that the kernel does not confine.
  file: themis_server/sql/statement.py
  find: "if pooled.process.unconfined and not"
  replace: "if False and not"
  cases:
  - integration/access/test_sql.py::test_where_the_kernel_cannot_confine_it_only_admins_of_all_namespaces_use_it

- name: sql-outcome-outlives-right
  about: The rows and errors of a SQL statement are not checked against its caller's present rights.
  file: themis_server/sql/statement.py
  find: "return self._services.queries.access.still_reads("
  replace: "return True or self._services.queries.access.still_reads("
  cases:
  - integration/access/test_sql.py::test_a_revocation_before_its_tables_are_read_is_no_missing_table

- name: sql-counters-for-anybody
  about: A restricted caller gets the counters of a SQL statement.
  file: themis_server/sql/statement.py
  find: "if self._services.queries.access.allows("
  replace: "if True or self._services.queries.access.allows("
  cases:
  - integration/access/test_sql.py::test_only_a_caller_from_whom_nothing_is_hidden_gets_counters

- name: saved-sql-names-hidden-table
  about: A saved SQL statement shows the name of a collection that its reader does not see.
  file: themis_server/admin/saved_query_access.py
  find: "self._absent_in_sql if record.is_sql else "
  replace: ""
  cases:
  - integration/access/test_sql.py::test_a_saved_statement_runs_with_its_callers_rights_and_parameters

- name: cache-read-by-anybody
  about: "A result is looked up with an admin's rights."
  file: themis_server/coordinator/result_cache.py
  find: "key = _cache_key(request, self._access.rights_digest(request.principal))\n        entry = self._entries.get"
  replace: "from themis_server.security.rights import Grant, Rights\n        key = _cache_key(request, Rights([Grant(\"shop\", \"reader\")]).rights_digest)\n        entry = self._entries.get"
  cases:
  - integration/access/test_isolation.py::test_a_cached_result_is_not_served_to_a_foreigner

- name: cache-filled-for-anybody
  about: "A result is stored for another tenant."
  file: themis_server/coordinator/result_cache.py
  find: "key = _cache_key(request, self._access.rights_digest(request.principal))\n        if rows.pattern"
  replace: "from themis_server.security.rights import Grant, Rights\n        key = _cache_key(request, Rights([Grant(\"rival\", \"reader\")]).rights_digest)\n        if rows.pattern"
  cases:
  - integration/access/test_isolation.py::test_a_cached_result_is_not_served_to_a_foreigner

- name: cache-shared
  about: "Tenants share cached results."
  file: themis_server/coordinator/result_cache.py
  find: "        rights_digest,\n"
  replace: ""
  cases:
  - integration/access/test_isolation.py::test_a_cached_result_is_not_served_to_a_foreigner

- name: inline-download-unchecked
  about: "A download that no worker computed needs no namespace."
  file: themis_server/files/exports.py
  find: "self._access.readable(request.principal)"
  replace: "frozenset[str]()"
  cases:
  - integration/access/test_revocation.py::test_losing_a_namespace_ends_only_the_work_that_has_read_it

- name: download-outlives-token
  about: "A download outlives its token."
  file: themis_server/files/exports.py
  find: "access.enforces(export.creator) and not access.is_valid(export.creator)"
  replace: "False"
  cases:
  - integration/access/test_revocation.py::test_an_expired_token_ends_its_downloads

- name: download-outlives-grant
  about: "A download outlives its grant."
  file: themis_server/files/exports.py
  find: " and access.still_reads(export.creator, namespaces, export.status.rights_digest)"
  replace: ""
  cases:
  - integration/access/test_revocation.py::test_losing_a_namespace_ends_only_the_work_that_has_read_it

- name: begun-download-unchecked
  about: "A download that has begun is not checked again."
  file: themis_server/files/exports.py
  find: "            if not self._is_permitted(export):"
  replace: "            if False:"
  cases:
  - integration/access/test_revocation.py::test_a_revocation_cuts_off_a_download_and_a_backup

- name: foreign-import
  about: "Another user's import is found."
  file: themis_server/files/imports.py
  find: " or not self._access.owns(principal, job.creator)"
  replace: ""
  cases:
  - integration/access/test_isolation.py::test_an_import_is_hidden_from_other_writers_of_its_namespace

- name: import-into-foreign-namespace
  about: "An import starts in a foreign namespace."
  file: themis_server/files/imports.py
  find: "await self._access.require(principal, \"write_all\", command.namespace)"
  replace: "pass"
  cases:
  - integration/test_access.py::test_imports_and_exports_run_with_the_rights_of_their_creator

- name: writer-stages-an-import
  about: "A writer starts a staged import, which creates and renames a collection."
  file: themis_server/files/staging.py
  find: "await self._gateway.access.require(principal, \"admin\", namespace)"
  replace: "pass"
  cases:
  - integration/access/test_jobs.py::test_only_an_admin_stages_an_import

- name: staged-import-creates-namespace
  about: "A staged import creates its namespace for anybody."
  file: themis_server/files/staging.py
  find: "await self._gateway.resolver.require_namespace(principal, namespace)"
  replace: "pass"
  cases:
  - integration/access/test_jobs.py::test_only_an_admin_stages_an_import

- name: upload-outlives-namespace
  about: "An upload is not bound to the namespaces of its creator."
  file: themis_server/files/imports.py
  find: "if not self._access.allows(principal, \"write_all\", ALL):"
  replace: "if False:"
  cases:
  - integration/access/test_next_tenant.py::test_imports_are_not_inherited

- name: import-outlives-grant
  about: "An import outlives its grant."
  file: themis_server/files/imports.py
  find: "not self._may_use(principal, job):\n            await self._access.catch_up()\n            if not self._may_use(principal, job):"
  replace: "False:\n            if False:"
  cases:
  - integration/access/test_revocation.py::test_an_import_is_checked_again_at_each_request

- name: token-prolongs-itself
  about: "A token creates one that outlives it."
  file: themis_server/admin/credentials.py
  find: "wanted_ms <= own.expires_ms or self._access.allows(caller, \"admin\", ALL)"
  replace: "True"
  cases:
  - integration/test_access.py::test_nobody_can_widen_its_own_rights

- name: all-tokens-listed
  about: "Everybody lists all tokens."
  file: themis_server/admin/credentials.py
  find: "name is None and not self._access.allows(caller, \"admin\", ALL)"
  replace: "False"
  cases:
  - integration/access/test_table.py::test_row[listTokens]

- name: narrowed-token-revokes
  about: A narrowed token revokes its user's other tokens.
  file: themis_server/admin/credentials.py
  find: "self._users.is_self(caller, token.user)"
  replace: "caller.user == token.user"
  cases:
  - unit/admin/test_users_and_tokens.py::test_a_narrowed_token_revokes_no_other_token_of_its_user

- name: anybody-revokes
  about: "Everybody revokes any token."
  file: themis_server/admin/credentials.py
  find: "self._access.admits(caller, \"admin\", ALL)"
  replace: "True"
  cases:
  - integration/access/test_table.py::test_row[revokeToken]

- name: tokens-for-anybody
  about: "Everybody creates tokens for any user."
  file: themis_server/admin/credentials.py
  find: "if not self._users.is_self(caller, name):\n            self._access.check(caller, \"admin\", ALL)"
  replace: "pass"
  cases:
  - integration/access/test_table.py::test_row[createToken]

- name: namesake-is-self
  about: A removed user manages a new user of the same name.
  file: themis_server/admin/users.py
  find: "self._access.is_valid(caller) and "
  replace: ""
  cases:
  - unit/admin/test_users_and_tokens.py::test_a_removed_user_creates_no_token_for_its_namesake

- name: narrowed-token-is-self
  about: "A narrowed token manages its user."
  file: themis_server/admin/users.py
  find: " and self._records.rights(caller).scope == UNSCOPED"
  replace: ""
  cases:
  - integration/test_access.py::test_nobody_can_widen_its_own_rights

- name: creation-unchecked
  about: "A user is created after a revocation."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", ALL)\n            if name in"
  replace: "if name in"
  cases:
  - unit/admin/test_users_and_tokens.py::test_each_change_checks_its_caller_again

- name: removal-unchecked
  about: "A user is removed after a revocation."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", ALL)\n            if CLUSTER_ADMIN"
  replace: "if CLUSTER_ADMIN"
  cases:
  - unit/admin/test_users_and_tokens.py::test_each_change_checks_its_caller_again

- name: mode-unchecked
  about: "The mode is set after a revocation."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", ALL)\n            if mode"
  replace: "if mode"
  cases:
  - unit/admin/test_users_and_tokens.py::test_each_change_checks_its_caller_again

- name: any-password-is-own
  about: "Another user's password can be tried."
  file: themis_server/admin/users.py
  find: "current is not None and self.is_self(caller, name)"
  replace: "current is not None"
  cases:
  - unit/admin/test_users_and_tokens.py::test_nobody_can_try_the_password_of_another_user

- name: current-password-not-asked
  about: "A user is not told to give the current password."
  file: themis_server/admin/users.py
  find: "self.is_self(caller, name) and not self._access.allows(caller, \"admin\", ALL)"
  replace: "False"
  cases:
  - unit/admin/test_users_and_tokens.py::test_nobody_can_try_the_password_of_another_user

- name: password-tried-by-anybody
  about: "A password is verified before the role."
  file: themis_server/admin/users.py
  find: "await self._access.require(caller, \"admin\", ALL)"
  replace: "pass"
  cases:
  - unit/admin/test_users_and_tokens.py::test_nobody_can_try_the_password_of_another_user

- name: password-set-unchecked
  about: "A password is set after a revocation."
  file: themis_server/admin/users.py
  find: "if not (is_own and self.is_self(caller, name) and self.get(name).password == before):\n                self._access.check(caller, \"admin\", ALL)"
  replace: "pass"
  cases:
  - unit/admin/test_users_and_tokens.py::test_a_password_is_not_set_for_a_caller_who_was_removed_during_the_hashing

- name: grant-anywhere
  about: "An admin grants in a foreign namespace."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", grant.namespace)\n            if grant.role not in"
  replace: "if grant.role not in"
  cases:
  - integration/access/test_table.py::test_row[grantRole]

- name: revoke-anywhere
  about: "An admin revokes in a foreign namespace."
  file: themis_server/admin/users.py
  find: "self._access.check(caller, \"admin\", grant.namespace)\n            grants = set"
  replace: "grants = set"
  cases:
  - integration/access/test_table.py::test_row[revokeRole]

- name: foreigner-learns-placement
  about: "Themis-Placement reveals another tenant's namespace."
  file: themis_server/api/calls/placement.py
  find: "not self._access.allows(call.principal, \"use\", namespace)"
  replace: "False"
  cases:
  - integration/access/test_placement_header.py::test_only_a_reader_learns_the_key

- name: foreign-placement-in-routing
  about: "The routing of a query shows that a foreign namespace exists."
  file: themis_server/gateway/facade.py
  find: "self.access.allows(principal, \"use\", namespace)"
  replace: "True"
  cases:
  - unit/coordinator/test_colocated_queries.py::test_a_forwarded_query_has_the_rights_of_its_caller

- name: reader-writes-inline
  about: "An inline query writes without the role writer."
  file: themis_server/coordinator/inline/commit.py
  find: "self._gateway.access.allows(self._request.principal, \"write_some\", self._request.namespace)"
  replace: "True"
  cases:
  - unit/coordinator/inline/test_access.py::test_the_write_of_a_reader_is_left_to_a_worker

- name: anybody-rotates-keys
  about: "Rotating a key needs no role."
  file: themis_server/api/access/gate.py
  find: "elif needed is not None and (missing :="
  replace: "elif needed is not None and call.operation.operation_id != 'adminRotateKey' and (missing :="
  cases:
  - integration/access/test_table.py::test_row[adminRotateKey]

- name: foreign-reads-are-validated
  about: "A commit tells whether a guess about another tenant's data is right."
  file: themis_server/gateway/transactions/read_set.py
  find: "resolve_read(self._context, name"
  replace: "resolve_read(replace(self._context, principal=replace(self._context.principal, user=\"ann\", user_id=\"1\")), name"
  cases:
  - unit/coordinator/test_transaction_queries.py::test_reads_and_writes_from_a_client_are_authorized[hashed]

- name: reader-reserves-ranges
  about: "A reader makes writers wait for a range."
  file: themis_server/gateway/transactions/reservations.py
  find: "if self._restriction(context, one) is None}"
  replace: "}"
  cases:
  - unit/coordinator/test_transaction_queries.py::test_reads_and_writes_from_a_client_are_authorized[hashed]

- name: reader-reserves-keys
  about: "A reader makes writers wait for a key."
  file: themis_server/gateway/transactions/reservations.py
  find: 'Action.WRITE'
  replace: 'Action.READ'
  cases:
  - unit/coordinator/test_transaction_queries.py::test_reads_and_writes_from_a_client_are_authorized[hashed]

- name: restricted-write-unread
  about: "A restricted write goes to its shard untested."
  file: themis_server/gateway/transactions/service.py
  find: "if handle.restriction is None or guard_of("
  replace: "if True or guard_of("
  cases:
  - integration/access/test_restricted_writes.py::test_no_write_leaves_the_policy_or_supplies_a_hidden_field[hashed-plain]

- name: policy-tested-on-older-version
  about: "A plain write replaces another version than the one that its policies have admitted."
  file: themis_server/statemachine/data.py
  find: " or command.merged_with >= 0"
  replace: ""
  cases:
  - unit/gateway/transactions/test_restricted_races.py::test_a_put_keeps_the_hidden_field_that_was_written_meanwhile[plain]

- name: policy-untested
  about: "An insert or an update may leave the policy."
  file: themis_server/gateway/documents/write_guard.py
  find: "if not guard.compiled.allows(privilege, uuid, old, new):"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_a_check_sees_the_old_and_the_new_document[hashed]

- name: delete-untested
  about: "A visible document is deleted although no policy that deletes admits it."
  file: themis_server/gateway/documents/write_guard.py
  find: "if old is not None and not compiled.allows(\"delete\", uuid, old, None):"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_a_visible_document_is_written_only_under_a_policy_that_admits_it[hashed]

- name: hidden-field-dropped
  about: "A put drops the hidden fields."
  file: themis_server/gateway/documents/write_guard.py
  find: "return replace(sent, document=_encode(members | kept))"
  replace: "return sent"
  cases:
  - integration/access/test_restricted_writes.py::test_every_write_keeps_hidden_fields_byte_for_byte[hashed-plain]

- name: hidden-field-supplied
  about: "A patch changes a hidden field."
  file: themis_server/gateway/documents/write_guard.py
  find: "if not hidden.isdisjoint(members):"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_no_write_leaves_the_policy_or_supplies_a_hidden_field[hashed-plain]

- name: field-written-through-reader
  about: "A role that only shows a field lets another one write it."
  file: themis_server/gateway/documents/write_guard.py
  find: "if written and not guard.showing(written)"
  replace: "if False and not guard.showing(written)"
  cases:
  - integration/access/test_restricted_writes.py::test_a_field_is_written_only_through_a_role_that_shows_it[hashed]

- name: hidden-field-uncovered
  about: "An update makes a hidden field visible."
  file: themis_server/gateway/documents/write_guard.py
  find: "if uncovered := self._hidden - hidden:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_no_update_uncovers_a_hidden_field[hashed]

- name: hidden-row-overwritten
  about: "A put replaces a hidden document."
  file: themis_server/gateway/documents/write_guard.py
  find: "raise key_taken(self._id)"
  replace: "pass"
  cases:
  - integration/access/test_restricted_writes.py::test_a_put_over_a_hidden_document_fails_without_its_version[hashed-plain]

- name: hidden-row-written
  about: "An update or a delete reaches a hidden document."
  file: themis_server/gateway/transactions/transaction.py
  find: "elif not guard.is_hidden:"
  replace: "elif True:"
  cases:
  - integration/access/test_restricted_writes.py::test_a_hidden_document_is_missing_for_updates_and_deletes[hashed-plain]

- name: hidden-version-reported
  about: "A check reports the version of a hidden document."
  file: themis_server/gateway/transactions/write_buffer.py
  find: "outcomes |= self._masked"
  replace: "pass"
  cases:
  - integration/access/test_restricted_writes.py::test_a_hidden_document_is_missing_for_preconditions[hashed]

- name: expiry-without-delete
  about: "An update deletes a document by its TTL attribute."
  file: themis_server/gateway/documents/write_guard.py
  find: "if old is not None and self._collection.ttl_indexes:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_to_make_a_document_expire_sooner_needs_the_privilege_delete[hashed]

- name: hidden-default-returned
  about: "A query gets the hidden fields of what it has written."
  file: themis_server/gateway/documents/write_guard.py
  find: "if not self.guarded_fields or completed is sent:"
  replace: "if True:"
  cases:
  - integration/access/test_restricted_writes.py::test_hidden_fields_get_their_defaults_once_and_stay_hidden[hashed]

- name: steps-untested
  about: "The steps of a sequential transaction ignore policies."
  file: themis_server/gateway/transactions/replay.py
  find: "if restriction is None:"
  replace: "if True:"
  cases:
  - integration/access/test_restricted_writes.py::test_no_write_leaves_the_policy_or_supplies_a_hidden_field[hashed-plain]

- name: pending-writes-unfiltered
  about: "A statement reads the hidden fields of what its transaction has written."
  file: themis_server/gateway/transactions/pending_writes.py
  find: "document = _shown(rows, state)"
  replace: "pass"
  cases:
  - integration/access/test_restricted_writes.py::test_a_transaction_reads_its_writes_although_the_policy_tests_a_hidden_field[hashed]

- name: old-unfiltered
  about: "OLD has hidden fields."
  file: themis_server/query/execution/writer.py
  find: "visible = found if self.rows is None else"
  replace: "visible = found if True else"
  cases:
  - integration/access/test_restricted_writes.py::test_every_write_keeps_hidden_fields_byte_for_byte[hashed-plain]

- name: upsert-meets-hidden
  about: "The search of an UPSERT is validated against hidden documents."
  file: themis_server/query/writes/missed_searches.py
  find: "page = page if self._rows is None else"
  replace: "page = page if True else"
  cases:
  - integration/access/test_restricted_writes.py::test_an_upsert_matches_no_hidden_document[hashed]

- name: violation-unredacted
  about: "A violation names a hidden document."
  file: themis_server/gateway/transactions/service.py
  find: "if transaction.failures and (viewer :="
  replace: "if False and (viewer :="
  cases:
  - integration/access/test_restricted_writes.py::test_a_unique_violation_names_only_a_visible_holder[hashed]

- name: hidden-parent-referenced
  about: "A new reference leads to a hidden parent."
  file: themis_server/gateway/transactions/foreign_keys/constraint.py
  find: "if viewer is not None and stored is not None and not"
  replace: "if False and not"
  cases:
  - integration/access/test_restricted_writes.py::test_a_new_reference_needs_a_visible_parent[hashed]

- name: hidden-cascades-counted
  about: "The count of cascades includes hidden documents."
  file: themis_server/gateway/transactions/service.py
  find: "if cascaded and (viewer :="
  replace: "if False and (viewer :="
  cases:
  - integration/access/test_restricted_writes.py::test_cascades_reach_what_the_caller_may_not_delete_and_count_what_it_sees[hashed]

- name: hidden-children-previewed
  about: "The preview of a delete counts hidden children."
  file: themis_server/gateway/transactions/constraint_inspector.py
  find: "if not viewer.sees_child(key, link.key[4:], link.stored):"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_previews_have_only_visible_children_of_visible_parents[hashed]

- name: reads-unsealed
  about: "A restricted caller gets the keys and versions that its statement has scanned."
  file: themis_server/api/handlers/transaction_queries.py
  find: "response.body = await self._with_encrypted_reads(response.body, principal, viewer)"
  replace: "pass"
  cases:
  - integration/access/test_restricted_writes.py::test_reads_are_sealed_for_their_user_and_roles[hashed]

- name: reads-forged
  about: "A restricted caller probes hidden documents with reads of its own making."
  file: themis_server/gateway/transactions/read_tokens.py
  find: "if viewer is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_writes.py::test_reads_are_sealed_for_their_user_and_roles[hashed]

- name: hidden-row-reserved
  about: "A restricted caller locks documents that it may not change."
  file: themis_server/gateway/transactions/reservations.py
  find: "if guard.may_change(key[4:], stored)]"
  replace: "]"
  cases:
  - integration/access/test_restricted_writes.py::test_a_reservation_holds_only_documents_that_its_caller_may_change[hashed]

- name: replayed-under-other-roles
  about: "A query is replayed to a caller whose roles have narrowed."
  file: themis_server/coordinator/writes/query_record.py
  find: "if digest else fingerprint"
  replace: "if False else fingerprint"
  cases:
  - integration/access/test_restricted_writes.py::test_a_result_is_not_replayed_under_other_roles[hashed]

- name: reader-buffers-writes
  about: "A statement replays writes that its caller may not make."
  file: themis_server/gateway/transactions/pending_writes.py
  find: "handle = await self._resolve(context, prefix, Action.WRITE)"
  replace: "handle = await self._resolve(context, prefix, Action.READ)"
  cases:
  - unit/coordinator/test_transaction_queries.py::test_reads_and_writes_from_a_client_are_authorized[hashed]

- name: foreign-graphs-are-validated
  about: "A commit tells whether a guess about another tenant's graph is right."
  file: themis_server/gateway/resolution/resolver.py
  find: "not self._access.sees(context.principal, namespace, *record.edge_collections, *record.vertex_collections)"
  replace: "False"
  cases:
  - unit/coordinator/test_transaction_queries.py::test_the_definition_of_a_graph_is_a_read_that_needs_its_namespace[hashed]

- name: foreign-namespaces-look-empty
  about: "A find without the role reader returns no documents instead of an error."
  file: themis_server/coordinator/documents/runner.py
  find: 'await self._gateway.access.require(request.principal, needed, request.namespace)'
  replace: 'pass'
  cases:
  - integration/access/test_isolation.py::test_a_foreign_namespace_does_not_pass_for_an_empty_one

- name: oidc-any-signature
  about: "The signature of an OIDC token is not checked."
  file: themis_server/admin/oidc_tokens.py
  find: "\"verify_exp\": False,"
  replace: "\"verify_exp\": False, \"verify_signature\": False,"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[signature]

- name: oidc-symmetric-algorithm
  about: "A symmetric algorithm is allowed."
  file: themis_server/admin/oidc_tokens.py
  find: "\"EdDSA\": \"OKP\","
  replace: "\"EdDSA\": \"OKP\", \"HS256\": \"oct\","
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[symmetric]

- name: oidc-any-issuer
  about: "A token of another issuer is accepted."
  file: themis_server/admin/oidc_tokens.py
  find: "not in self._issuers:"
  replace: "is None:"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[issuer]

- name: oidc-any-audience
  about: "The audience is not checked when a token is decoded."
  file: themis_server/admin/oidc_tokens.py
  find: "\"verify_exp\": False,"
  replace: "\"verify_exp\": False, \"verify_aud\": False,"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[audience]

- name: oidc-never-expires
  about: "An expired OIDC token is verified."
  file: themis_server/admin/oidc_tokens.py
  find: "if expires_s * 1000 <= self._now_ms():"
  replace: "if False:"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[expired]

- name: oidc-valid-early
  about: "A token is accepted before its nbf."
  file: themis_server/admin/oidc_tokens.py
  find: "\"verify_exp\": False,"
  replace: "\"verify_exp\": False, \"verify_nbf\": False,"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[early]

- name: oidc-control-characters
  about: "A user's name may have control characters."
  file: themis_server/admin/oidc_tokens.py
  find: " or not name.isprintable():"
  replace: ":"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[name]

- name: oidc-any-party
  about: "A token issued to another client passes for the console's."
  file: themis_server/admin/oidc_tokens.py
  find: "if claims.get(\"azp\", client_id) != client_id:"
  replace: "if False:"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[party]

- name: oidc-untrusted-audiences
  about: "An ID token may have untrusted audiences."
  file: themis_server/admin/oidc_tokens.py
  find: "not audiences.issubset(self._audiences)"
  replace: "False"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[audiences]

- name: oidc-login-any-audience
  about: "An ID token need not name the console."
  file: themis_server/admin/oidc_tokens.py
  find: "if client_id not in audiences:"
  replace: "if False:"
  cases:
  - unit/admin/test_oidc_validation.py::test_a_login_needs_a_token_for_the_console

- name: oidc-login-with-access-token
  about: "A login does not check for an ID token."
  file: themis_server/admin/oidc_logins.py
  find: "is_login=True"
  replace: "is_login=False"
  cases:
  - unit/admin/test_oidc_validation.py::test_a_login_needs_a_token_for_the_console

- name: oidc-logout-token
  about: "A logout token authenticates."
  file: themis_server/admin/oidc_tokens.py
  find: "_LOGOUT_EVENT in events"
  replace: "False"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[logout]

- name: oidc-overage-ignored
  about: "A group overage counts as no groups."
  file: themis_server/admin/oidc_tokens.py
  find: "found is None and _has_overage(claims, name)"
  replace: "False"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[overage]

- name: oidc-any-object-lists-roles
  about: "The keys of any object count as groups."
  file: themis_server/admin/oidc_tokens.py
  find: "all(map(_is_organizations, item.values()))"
  replace: "True"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_tokens[clients]

- name: oidc-all-grants
  about: "A token gets the grants of all groups."
  file: themis_server/admin/oidc_tokens.py
  find: "for group in groups for"
  replace: "for group in self._grants for"
  cases:
  - unit/admin/test_oidc_validation.py::test_accepted_tokens[keycloak]

- name: oidc-unverified-email
  about: "An unverified e-mail address is believed."
  file: themis_server/admin/oidc_tokens.py
  find: " and not settings.trust_unverified_email:"
  replace: " and False:"
  cases:
  - unit/admin/test_oidc_validation.py::test_an_unverified_address_gives_no_name_or_grant

- name: oidc-key-of-any-algorithm
  about: "A key is used with another algorithm than its own."
  file: themis_server/admin/oidc_tokens.py
  find: "key.get(\"alg\", algorithm)"
  replace: "algorithm"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_metadata[alg]

- name: oidc-encryption-key
  about: "An encryption key verifies signatures."
  file: themis_server/admin/oidc_provider.py
  find: "key.get(\"use\", \"sig\") == \"sig\""
  replace: "True"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_metadata[use]

- name: oidc-any-discovery
  about: "The configuration of another issuer is used."
  file: themis_server/admin/oidc_provider.py
  find: "if found.issuer != issuer:"
  replace: "if False:"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_metadata[issuer]

- name: oidc-insecure-endpoint
  about: "An endpoint of the provider need not be secure."
  file: themis_server/admin/oidc_provider.py
  find: "not is_secure_url(endpoint)"
  replace: "False"
  cases:
  - unit/admin/test_oidc_validation.py::test_refused_metadata[endpoint]

- name: oidc-secret-shown
  about: "The provider's error may show the client secret."
  file: themis_server/admin/oidc_provider.py
  find: "text.replace(spelling, HIDDEN)"
  replace: "text"
  cases:
  - unit/admin/test_oidc_validation.py::test_the_error_of_the_provider_is_shown_without_the_secret

- name: any-proxy-trusted
  about: "Any client may state its own address."
  file: themis_server/api/messages/proxies.py
  find: "while hops and address in self:"
  replace: "while hops:"
  cases:
  - unit/api/messages/test_proxies.py::test_only_a_trusted_proxy_is_believed

- name: token-parameter-everywhere
  about: "Every operation takes a token in its URL."
  file: themis_server/api/calls/call.py
  find: "if takes_password else"
  replace: "if True else"
  cases:
  - integration/access/test_attribution.py::test_only_influxdb_operations_take_a_token_as_a_parameter

- name: prepared-for-anybody
  about: "A prepared statement runs without the role reader."
  file: themis_server/gateway/resolution/resolver.py
  find: "not self._access.holds(context.principal, \"read_all\", earlier.namespace)"
  replace: "False"
  cases:
  - unit/coordinator/inline/test_prepared.py::test_a_change_reaches_a_prepared_statement[another_caller]

- name: query-token-runs-any-query
  about: "A query token runs another saved query."
  file: themis_server/api/handlers/saved_query_rows.py
  find: 'name != scope.name'
  replace: "False"
  cases:
  - integration/access/test_query_tokens.py::test_it_runs_only_its_query_with_its_parameters

- name: query-token-sets-any-parameter
  about: "A query token sets a parameter that it does not list."
  file: themis_server/api/handlers/saved_query_rows.py
  find: 'given.keys() - scope.parameters'
  replace: "()"
  cases:
  - integration/access/test_query_tokens.py::test_it_runs_only_its_query_with_its_parameters

- name: query-token-follows-edits
  about: "A query token runs its query after an edit."
  file: themis_server/api/handlers/saved_query_rows.py
  find: 'record.digest != scope.digest'
  replace: "False"
  cases:
  - integration/access/test_query_tokens.py::test_an_edit_of_the_query_ends_it

- name: any-token-in-url
  about: "A URL with an API token is not refused for that."
  file: themis_server/api/access/authentication.py
  find: 'if parameter:'
  replace: "if False:"
  cases:
  - integration/access/test_query_tokens.py::test_a_url_takes_no_other_token

- name: query-token-for-foreign-query
  about: "A foreigner learns which queries a namespace has saved."
  file: themis_server/admin/credentials.py
  find: 'await self._access.require(caller, "use", namespace)'
  replace: "pass"
  cases:
  - integration/access/test_query_tokens.py::test_what_cannot_be_issued

- name: get-writes
  about: "A GET request runs a saved query that writes."
  file: themis_server/coordinator/endpoints/saved_queries.py
  find: 'require_read_only(await self.explain(request), "a GET request")'
  replace: "pass"
  cases:
  - integration/access/test_query_tokens.py::test_a_get_request_never_writes

- name: query-token-expiry-unchecked
  about: "An expired query token identifies its user."
  file: themis_server/api/access/authentication.py
  find: 'principal is None or not self._access.is_valid(principal)'
  replace: "principal is None"
  cases:
  - integration/access/test_query_tokens.py::test_an_expired_one_names_its_remedy

- name: saved-query-outlives-right
  about: "A request for a saved query is not checked again while it runs."
  file: themis_server/api/handlers/saved_query_rows.py
  find: "call.while_permitted("
  replace: "("
  cases:
  - integration/access/test_query_tokens.py::test_a_revocation_ends_a_request_that_is_running

- name: end-user-is-ignored
  about: "The header that names an end user has no effect."
  file: themis_server/api/edge.py
  find: "is_acting := acting_header.HEADER in headers"
  replace: "is_acting := False"
  cases:
  - integration/access/test_acting.py::test_every_operation_reads_the_header

- name: act-as-gives-the-role
  about: "A grant to act for end users gives the role itself."
  file: themis_server/security/rights.py
  find: "[grant for grant in in_scope if not grant.act_as]"
  replace: "in_scope"
  cases:
  - integration/access/test_acting.py::test_the_grant_gives_no_rights_of_its_own

- name: anybody-acts
  about: "The rights of an end user do not depend on the grants of the caller."
  file: themis_server/metadata/catalog/access.py
  find: "own.lacks_for(acting) is not None or "
  replace: ""
  cases:
  - integration/access/test_acting.py::test_a_caller_acts_only_in_the_roles_that_it_may

- name: refusal-to-act-is-not-told
  about: "A caller without the grant learns which roles exist."
  file: themis_server/api/access/gate.py
  find: "            if is_enforced:\n                self._refuse(call, event, _may_not_act"
  replace: "            if False:\n                self._refuse(call, event, _may_not_act"
  cases:
  - integration/access/test_acting.py::test_a_caller_acts_only_in_the_roles_that_it_may

- name: stranger-acts
  about: "A caller without credentials is told which grant it lacks, not to log in."
  file: themis_server/api/access/gate.py
  find: "self._access.is_valid(actor)"
  replace: "True"
  cases:
  - integration/access/test_acting.py::test_a_caller_acts_only_in_the_roles_that_it_may

- name: missing-role-is-skipped
  about: "An end user gets its other roles if one does not exist."
  file: themis_server/metadata/catalog/access.py
  find: " or self.missing_role(acting):"
  replace: ":"
  cases:
  - integration/access/test_acting.py::test_a_caller_acts_only_in_the_roles_that_it_may

- name: end-user-skips-the-gate
  about: "An end user may call every operation."
  file: themis_server/api/access/gate.py
  find: "if rule.missing_in(rights, call.raw_path_values[0] if rule.has_namespace else \"\") is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_acting.py::test_the_end_user_replaces_the_caller

- name: view-skips-the-gate
  about: "A view may call every operation."
  file: themis_server/api/access/gate.py
  find: "        if (refusal := self._check(call, reason)) is not None:\n            self._refuse(call, *refusal)\n\n    def may_predate"
  replace: "\n    def may_predate"
  cases:
  - integration/access/test_acting.py::test_an_admin_views_a_collection_as_a_user

- name: read-only-token-writes-for-end-users
  about: "A read-only token does not narrow the end user."
  file: themis_server/metadata/catalog/access.py
  find: "own.scope.read_only or acting.is_view"
  replace: "acting.is_view"
  cases:
  - integration/access/test_acting.py::test_the_scope_of_the_token_narrows_the_end_user

- name: query-token-acts
  about: "The holder of a query token chooses its own roles."
  file: themis_server/security/rights.py
  find: "in_scope if scope.query is None else []"
  replace: "in_scope"
  cases:
  - integration/access/test_acting.py::test_the_scope_of_the_token_narrows_the_end_user

- name: end-user-outlives-the-token
  about: "An expired token still acts."
  file: themis_server/metadata/catalog/access.py
  find: "scope, own.expires_ms, self.roles"
  replace: "scope, math.inf, self.roles"
  cases:
  - integration/access/test_acting.py::test_an_end_user_ends_with_the_token

- name: end-users-share-cached-results
  about: "The rights digest of an end user omits its attributes."
  file: themis_server/security/rights.py
  find: "self.rights_digest.encode() + other.attributes"
  replace: "self.rights_digest.encode()"
  cases:
  - integration/access/test_acting.py::test_the_result_cache_tells_end_users_apart

- name: view-writes
  about: "An admin writes as the user that it views."
  file: themis_server/metadata/catalog/access.py
  find: "own.scope.read_only or acting.is_view"
  replace: "own.scope.read_only"
  cases:
  - integration/access/test_acting.py::test_an_admin_views_a_collection_as_a_user

- name: view-leaves-its-namespace
  about: "An admin of one namespace reads the others of the user that it views."
  file: themis_server/metadata/catalog/access.py
  find: "Scope((acting.namespace,), "
  replace: "Scope((), "
  cases:
  - integration/access/test_acting.py::test_an_admin_views_a_collection_as_a_user

- name: service-views-users
  about: "A grant to act also allows views."
  file: themis_server/security/rights.py
  find: "[Grant(namespace, \"admin\")] if acting.is_view else"
  replace: "[] if acting.is_view else"
  cases:
  - integration/access/test_acting.py::test_an_admin_views_a_collection_as_a_user

- name: view-is-not-audited
  about: "A view leaves no event."
  file: themis_server/api/access/gate.py
  find: "is not None and acting.is_view:"
  replace: "is not None and False:"
  cases:
  - integration/access/test_acting.py::test_an_admin_views_a_collection_as_a_user

- name: end-user-makes-tokens
  about: "An end user manages the credentials of the caller."
  file: themis_server/api/access/gate.py
  find: "if not rule.takes_end_users:"
  replace: "if False:"
  cases:
  - integration/access/test_acting.py::test_an_end_user_cannot_touch_the_credentials_of_the_caller

- name: end-user-acts-as-admin
  about: "The header may name the role admin."
  file: themis_server/api/calls/acting_header.py
  find: "role in PREDEFINED and role not in ACTABLE"
  replace: "False"
  cases:
  - integration/access/test_acting.py::test_a_bad_header_is_an_error

- name: open-mode-frees-the-end-user
  about: "The roles of an end user hold only where access is enforced."
  file: themis_server/security/rights.py
  find: "is_untrusted=True, acting=acting"
  replace: "acting=acting"
  cases:
  - integration/access/test_acting.py::test_the_roles_hold_in_every_mode[open]

- name: other-local-user-acts
  about: "In the mode open, a caller behind a proxy acts without a grant."
  file: themis_server/metadata/catalog/access.py
  find: "self.mode == \"enforced\" or actor.is_untrusted"
  replace: "self.mode == \"enforced\""
  cases:
  - integration/access/test_acting.py::test_the_roles_hold_in_every_mode[open]

- name: end-users-share-cursors
  about: "All end users of a service own the same cursors."
  file: themis_server/security/rights.py
  find: "f\"{self.user_id} {acting.digest}\""
  replace: "self.user_id"
  cases:
  - integration/access/test_acting.py::test_cursors_detached_queries_and_exports_belong_to_the_end_user

- name: end-users-share-keys
  about: "An end user gets the response to the idempotency key of another."
  file: themis_server/api/calls/call.py
  find: "key = f\"{self.principal.acting.digest} {key}\""
  replace: "pass"
  cases:
  - integration/access/test_acting.py::test_an_idempotency_key_belongs_to_the_end_user

- name: end-users-share-transactions
  about: "An end user reads in the snapshot of another."
  file: themis_server/gateway/transactions/tokens.py
  find: "if tag != _tag(text, principal):"
  replace: "if False:"
  cases:
  - integration/access/test_acting.py::test_a_transaction_belongs_to_the_end_user

- name: second-end-user-is-ignored
  about: "Of two headers, the first counts."
  file: themis_server/api/calls/acting_header.py
  find: "if len(texts) > 1:"
  replace: "if False:"
  cases:
  - integration/access/test_acting.py::test_each_part_of_a_multiplexed_request_has_its_own_end_user

- name: every-local-user-is-the-owner
  about: "Another user of the machine needs no token."
  file: themis_server/api/access/local_trust.py
  find: "connection is not None and is_from_owner(connection)"
  replace: "True"
  cases:
  - integration/access/test_other_users.py::test_another_user_needs_a_token_and_has_only_its_grants[open]

- name: proxy-is-the-owner
  about: "A proxy passes on the trust of its user."
  file: themis_server/api/access/local_trust.py
  find: " and request.headers.keys().isdisjoint(self._proxy_headers)"
  replace: ""
  cases:
  - integration/access/test_other_users.py::test_a_proxy_of_the_owner_is_not_the_owner[Via]

- name: untrusted-caller-is-not-marked
  about: "In the mode open, a known token of another user reads any namespace by its URNs."
  file: themis_server/api/access/gate.py
  find: "replace(principal, is_untrusted=True) if is_untrusted else principal"
  replace: "principal"
  cases:
  - integration/access/test_other_users.py::test_the_access_table_holds_for_others_in_the_mode_open[getEntity]

- name: missing-attribute-matches-null
  about: "A caller without an attribute gets the rows without it."
  file: themis_server/query/policies/compiled.py
  find: "for one in conditions if not missing.isdisjoint(one.attributes)]"
  replace: "for one in conditions if False]"
  cases:
  - unit/query/policies/test_conditions.py::test_a_row_is_visible_only_if_the_condition_is_true_and_has_its_attributes

- name: truthy-condition-admits
  about: "A condition admits a row without being exactly true."
  file: themis_server/query/policies/compiled.py
  find: "**documents}) is True"
  replace: "**documents}) not in (None, False)"
  cases:
  - unit/query/policies/test_conditions.py::test_a_row_is_visible_only_if_the_condition_is_true_and_has_its_attributes

- name: hidden-fields-shown
  about: "Hidden fields stay in a document."
  file: themis_server/query/policies/compiled.py
  find: "members.pop(field, None)"
  replace: "pass"
  cases:
  - unit/query/policies/test_conditions.py::test_roles_add_up_per_row

- name: query-fetch-unfiltered
  about: "A query reads hidden documents by key."
  file: themis_server/query/policies/store.py
  find: "return found if rows is None else list(map(rows.visible, uuids, found))"
  replace: "return found"
  cases:
  - unit/query/policies/test_store.py::test_no_expression_fails_or_warns_at_a_hidden_document

- name: query-pages-unfiltered
  about: "A query scans hidden documents."
  file: themis_server/query/policies/store.py
  find: "return filter(None, map(rows.visible_pairs, pages))"
  replace: "return pages"
  cases:
  - unit/query/policies/test_store.py::test_every_method_of_a_store_has_a_decision_and_no_other_is_forwarded

- name: query-count-unfiltered
  about: "A query counts hidden documents."
  file: themis_server/query/policies/store.py
  find: "return sum(map(len, self.scan(collection)))"
  replace: "return self._base.count(collection)"
  cases:
  - unit/query/policies/test_store.py::test_every_method_of_a_store_has_a_decision_and_no_other_is_forwarded

- name: query-columns-unfiltered
  about: "A query reads the column files of a restricted collection."
  file: themis_server/query/policies/store.py
  find: "return None\n        return self._base.columns("
  replace: "pass\n        return self._base.columns("
  cases:
  - unit/query/policies/test_store.py::test_every_method_of_a_store_has_a_decision_and_no_other_is_forwarded

- name: query-entries-counted
  about: "A query counts the index entries of hidden documents."
  file: themis_server/query/policies/store.py
  find: "index, spans) if self.filter_of(collection) is None else None"
  replace: "index, spans)"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-ordered-scan-unfiltered
  about: "An ordered scan gives hidden documents."
  file: themis_server/query/policies/store.py
  find: "else self._visible_batches(rows, batches)"
  replace: "else batches"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-skips-hidden-entries
  about: "A hidden entry stands for its tie, or counts toward an offset."
  file: themis_server/query/policies/store.py
  find: "return order.ties.skips or order.offset > 0"
  replace: "return False"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-routed-lookup-unfiltered
  about: "A global index gives hidden documents."
  file: themis_server/query/policies/store.py
  find: "replace(found, pairs=rows.visible_pairs(found.pairs))"
  replace: "found"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-routes-to-hidden-holder
  about: "The shards of a lookup tell that a hidden document has a unique value."
  file: themis_server/query/policies/store.py
  find: "lookup.route.shards(is_covered=False) != 1"
  replace: "False"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-index-on-hidden-field
  about: "An index on a hidden field selects the rows."
  file: themis_server/query/policies/store.py
  find: "return not hidden_fields or hidden_fields.isdisjoint(replace(index, stored=()).attributes)"
  replace: "return True"
  cases:
  - unit/query/policies/test_store.py::test_an_index_read_gives_visible_documents_or_is_declined

- name: query-filter-travels
  about: "Other nodes run a caller's filter on hidden documents."
  file: themis_server/query/execution/index_scan.py
  find: " and not is_filtered(self.run, collection):"
  replace: ":"
  cases:
  - unit/query/policies/test_store.py::test_no_filter_travels_with_a_probe

- name: query-samples-hidden-rows
  about: "The planner runs a caller's expressions on a sample of hidden documents."
  file: themis_server/query/planning.py
  find: "enabled -= NEED_ALL_DOCUMENTS"
  replace: "pass"
  cases:
  - unit/query/policies/test_store.py::test_no_sample_is_taken_for_a_restricted_plan

- name: plan-cache-ignores-policies
  about: "Callers with different policies share a plan."
  file: themis_server/query/planning.py
  find: "run.restrictions and (run.restrictions.collections, statement.only_advises),"
  replace: "None,"
  cases:
  - unit/query/policies/test_store.py::test_callers_that_alternate_never_get_each_others_plan

- name: prepared-ignores-policies
  about: "Callers with different policies share a prepared statement."
  file: themis_server/coordinator/inline/prepared.py
  find: "restrictions and restrictions.collections,"
  replace: "None,"
  cases:
  - integration/access/test_restricted_reads.py::test_callers_that_take_turns_each_see_their_own_rows_and_fields[by_tenant]

- name: inline-query-unrestricted
  about: "An inline query ignores the caller's policies."
  file: themis_server/coordinator/inline/attempt.py
  find: "restrict(run, restrictions)\n"
  replace: "run.restrictions = restrictions\n"
  cases:
  - integration/access/test_restricted_reads.py::test_callers_that_take_turns_each_see_their_own_rows_and_fields[plain]

- name: worker-query-unrestricted
  about: "A query in a worker ignores the caller's policies."
  file: themis_server/worker/process.py
  find: "restrictions=command.restrictions,"
  replace: ""
  cases:
  - integration/access/test_restricted_reads.py::test_callers_that_take_turns_each_see_their_own_rows_and_fields[plain]

- name: get-unfiltered
  about: "A get shows hidden documents."
  file: themis_server/gateway/entities/single.py
  find: "rows.visible(uuid, stored), served"
  replace: "stored, served"
  cases:
  - integration/access/test_restricted_reads.py::test_a_hidden_document_is_missing_before_any_precondition

- name: batch-get-unfiltered
  about: "A batch shows hidden documents."
  file: themis_server/gateway/entities/batch.py
  find: "if filters else ():"
  replace: "if False else ():"
  cases:
  - integration/access/test_restricted_reads.py::test_callers_that_take_turns_each_see_their_own_rows_and_fields[plain]

- name: listing-unfiltered
  about: "A listing or a count includes hidden documents."
  file: themis_server/gateway/reads/visible_rows.py
  find: "yield self._rows.visible_pairs(page.entities)"
  replace: "yield page.entities"
  cases:
  - integration/access/test_restricted_reads.py::test_callers_that_take_turns_each_see_their_own_rows_and_fields[plain]

- name: plan-shown-under-policy
  about: "A restricted caller gets plans and profiles."
  file: themis_server/coordinator/query_manager.py
  find: "if one.namespace == request.namespace and not"
  replace: "if False and not"
  cases:
  - integration/access/test_restricted_reads.py::test_plans_profiles_and_samples_are_refused

- name: counters-shown-under-policy
  about: "A response tells a restricted caller how much was read."
  file: themis_server/worker/api_models.py
  find: "if execution.run.wrap_store is not None:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_reads.py::test_a_response_does_not_tell_how_much_was_read

- name: advice-shown-under-policy
  about: "A restricted caller gets the advice on its slow statements, which goes by hidden data."
  file: themis_server/coordinator/monitoring/slow_statements.py
  find: "if query.query and not access.allows("
  replace: "if False and not access.allows("
  cases:
  - integration/access/test_restricted_reads.py::test_an_admin_learns_that_a_policy_lacks_its_index

- name: sql-table-file-for-restricted
  about: "A restricted caller gets the table file."
  file: themis_server/worker/tables/builder.py
  find: "(() if self._restriction is None else"
  replace: "(() if True else"
  cases:
  - integration/access/test_restricted_tables.py::test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error

- name: sql-table-file-with-hidden-data
  about: "The table file of a restriction is written without it."
  file: themis_server/worker/tables/builder.py
  find: "return pages if self._restriction is None else"
  replace: "return pages if True else"
  cases:
  - integration/access/test_restricted_tables.py::test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error

- name: sql-order-shows-hidden-write
  about: "A restricted caller gets a mask and a delta, whose order shows which rows were written."
  file: themis_server/worker/tables/builder.py
  find: "if not self.is_whole:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_tables.py::test_a_table_file_of_a_restriction_shows_no_hidden_write[False]

- name: sql-table-from-whole-store
  about: "Tables are written without the restriction."
  file: themis_server/worker/tables/builder.py
  find: "store if rules is None else"
  replace: "store if True else"
  cases:
  - integration/access/test_restricted_tables.py::test_callers_that_take_turns_each_get_their_own_table

- name: sql-cache-ignores-restriction
  about: "Callers share cached tables."
  file: themis_server/sql/tables/service.py
  find: "else rows.read_digest"
  replace: "else None"
  cases:
  - integration/access/test_restricted_tables.py::test_callers_that_take_turns_each_get_their_own_table

- name: sql-hidden-field-declared
  about: "A hidden field of the schema is a column."
  file: themis_server/sql/tables/descriptions.py
  find: "if one[0] not in hidden]"
  replace: "]"
  cases:
  - integration/access/test_restricted_tables.py::test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error

- name: sql-enters-any-namespace
  about: "A statement in a foreign namespace is not refused where it looks for tables."
  file: themis_server/sql/tables/service.py
  find: 'await gateway.access.require(scope.principal, "use", scope.namespace)'
  replace: "pass"
  cases:
  - integration/access/test_audit_namespaces.py::test_every_event_has_its_request_and_its_namespace[querySql]

- name: sql-names-of-unreadable
  about: "Collections that a caller may not read take part in the names of tables."
  file: themis_server/gateway/resolution/resolver.py
  find: "{name: one is None or bool(one.policies) for"
  replace: "{name: True for"
  cases:
  - integration/access/test_restricted_tables.py::test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error

- name: undo-of-another-tenant
  about: "An admin learns that a write of another tenant exists."
  file: themis_server/undo/service.py
  find: "if summary is None or (all([one.namespace != namespace for one in found]) and own.isdisjoint(numbers)):"
  replace: "if summary is None:"
  cases:
  - integration/access/test_undo.py::test_the_write_of_another_tenant_looks_like_none

- name: drop-of-an-earlier-tenant
  about: "The next tenant of a name reaches the drop of its earlier namesake."
  file: themis_server/gateway/history/drops.py
  find: 'self._access.allows(principal, "admin", ALL)'
  replace: 'True'
  cases:
  - unit/undo/test_undrop.py::test_no_later_tenant_reaches_the_drops_of_an_earlier_one

- name: undo-across-tenants
  about: "The admin of one namespace undoes a write that has also changed another."
  file: themis_server/undo/service.py
  find: 'await gateway.access.require(principal, "admin", ALL)'
  replace: "pass"
  cases:
  - integration/access/test_undo.py::test_a_write_in_two_namespaces_needs_an_admin_of_all

- name: copy-into-a-new-namespace
  about: "The admin of one namespace creates another, by a copy from the history."
  file: themis_server/undo/copies.py
  find: 'await self._gateway.access.require(principal, "admin", ALL)'
  replace: "pass"
  cases:
  - integration/access/test_undo.py::test_a_copy_into_a_new_namespace_needs_an_admin_of_all

- name: feed-from-a-time-restricted
  about: "A restricted caller reads the changes from before its grant."
  file: themis_server/gateway/feed/reader.py
  find: "if view.hides_writes and since not in (START, NOW):"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_feeds.py::test_a_restricted_feed_cannot_start_at_a_time

- name: undo-across-tenants-shown
  about: "The admin of one namespace sees the conflicts of an undo in another."
  file: themis_server/api/handlers/history_undo.py
  find: "if not is_own or JobAccess(self._gateway.access, call.principal).visible(job) != job:"
  replace: "if not is_own:"
  cases:
  - integration/access/test_undo.py::test_a_write_in_two_namespaces_needs_an_admin_of_all

- name: postgres-asks-no-password
  about: "The PostgreSQL port takes a client for the holder of a certificate that it lacks."
  file: themis_server/api/postgres/login.py
  find: "if principal.user != user or not access.is_valid(principal):"
  replace: "if False:"
  cases:
  - integration/postgres/test_logins.py::test_only_a_token_over_tls_gets_in

- name: postgres-takes-any-password
  about: "The PostgreSQL port accepts a password that is no valid token."
  file: themis_server/api/postgres/login.py
  find: "if self._access.is_valid(principal):"
  replace: "if True:"
  cases:
  - integration/postgres/test_logins.py::test_only_a_token_over_tls_gets_in

- name: postgres-enters-any-namespace
  about: "A client of the PostgreSQL port gets into a namespace in which it has no role."
  file: themis_server/api/postgres/login.py
  find: 'await self._access.require(login.principal, "use", namespace)'
  replace: "pass"
  cases:
  - integration/postgres/test_logins.py::test_a_token_gets_only_into_the_namespaces_that_it_may_read

- name: postgres-session-outlives-its-token
  about: "A session of the PostgreSQL port goes on without valid credentials."
  file: themis_server/api/postgres/login.py
  find: "if not self._access.is_valid(principal):"
  replace: "if False:"
  cases:
  - integration/postgres/test_logins.py::test_enforcing_access_ends_a_session_without_a_token

- name: postgres-session-outlives-its-grant
  about: "A session of the PostgreSQL port runs statements in a namespace that it has lost."
  file: themis_server/sql/sessions.py
  find: 'await access.require(principal, "use", namespace)'
  replace: "pass"
  cases:
  - integration/postgres/test_logins.py::test_a_revocation_stops_a_statement_a_cursor_and_the_next_statement[grant-3D000]

- name: typo-check-knows-hidden-attributes
  about: "The error for a misspelled attribute suggests a hidden one."
  file: themis_server/schema/outline.py
  find: "hidden = self.hidden if () in holders else frozenset()"
  replace: "hidden = frozenset()"
  cases:
  - unit/query/planner/test_attribute_check.py::test_a_hidden_attribute_cannot_be_told_from_one_that_the_schema_lacks

- name: explain-of-restricted-collection-answers
  about: "EXPLAIN answers a caller from whom rows of its collection are hidden."
  file: themis_server/api/handlers/query.py
  find: "if not (plan := msgspec.json.decode(body, type=_PlanText)).text:"
  replace: "if False:"
  cases:
  - integration/access/test_restricted_reads.py::test_plans_profiles_and_samples_are_refused
