"""Collection resolution: the one place where a name becomes a collection that may be read or written.

Every resolution checks the principal of its context, so all that takes a `CollectionHandle` is authorized.
A principal whose roles restrict the collection is refused, unless the resolving code says that it `enforces` that.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from enum import StrEnum, auto
from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import parse_prefix
from themis_server.clock import Clock
from themis_server.errors import (
    ErrorCode,
    ThemisServerError,
    collection_not_found,
    forbidden,
    namespace_converted,
    namespace_converting,
    snapshot_lost,
)
from themis_server.gateway.catalog_sync import STALE_CATALOG_ERRORS, CatalogSync
from themis_server.gateway.request.access import AccessControl, AccessEvent, unsupported_under_restriction
from themis_server.gateway.request.bindings import Bindings, collection_replaced
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.catalog_lease import CatalogLease
from themis_server.gateway.resolution.policy_fit import misfit
from themis_server.metadata.catalog import schema_changes
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKeys
from themis_server.schema.outline import suggestion
from themis_server.security.restrictions import Restriction
from themis_server.security.rights import ALL, SYSTEM, Principal
from themis_server.security.roles import NamespacePrivilege
from themis_server.shard.consistency.read_guard import Level, is_strong


class Action(StrEnum):
    """What the caller is going to do with a collection."""

    READ = auto()
    WRITE = auto()
    CREATE_OR_WRITE = auto()
    """A write that creates a missing collection, if the namespace allows it. Needs a URN prefix, for the model."""
    DESCRIBE = auto()
    """Reading the definition (schema, indexes), which must include every acknowledged change."""
    ALTER = auto()


_IN_ALL: Final[dict[Action, NamespacePrivilege]] = {
    Action.READ: "read_all",
    Action.DESCRIBE: "read_all",
    Action.WRITE: "write_all",
    Action.CREATE_OR_WRITE: "write_all",
    Action.ALTER: "admin",
}
"""The privilege that allows an action in every collection. Without it, the policies of custom roles decide."""
_WRITES: Final = frozenset([Action.WRITE, Action.CREATE_OR_WRITE, Action.ALTER])


class QualifiedName(NamedTuple):
    """The name of a collection of any model."""

    namespace: str
    collection: str


CollectionName = str | QualifiedName
"""A qualified name, or a normalized URN up to its uuid, which also fixes the model."""


class CollectionHandle(msgspec.Struct, frozen=True, gc=False):
    """A collection, resolved for one action of one request."""

    context: RequestContext
    name: CollectionName
    action: Action
    collection: Collection
    catalog_revision: int = 0
    """The collection is as of this catalog revision, or a later one."""
    restriction: Restriction | None = None
    """What narrows the action. For a read it has only the policies that read, and for a write all."""
    enforces: bool = False
    """Whether its holder applies `restriction`."""

    def bind(self) -> None:
        """Keep the rest of a batch in this collection, to which it has written."""
        if (bindings := self.context.bindings) is not None and not bindings.is_statement:
            name = parse_prefix(self.name) if isinstance(self.name, str) else self.name
            bindings.ids[name.namespace, name.collection] = self.collection.id


class Resolution(msgspec.Struct, frozen=True):
    """The collections of one namespace that a statement has resolved for reading. It grants nothing."""

    namespace: str
    ids: dict[tuple[str, str], int]
    """As in `Bindings`."""
    generation: int
    """That of the catalog."""
    min_version: float
    """That of the context."""


class Resolver:
    """Resolves names in this node's catalog, which may lag, and checks with the metadata store before it fails."""

    def __init__(
        self,
        catalog_sync: CatalogSync,
        access: AccessControl,
        clock: Clock,
        complete_fence: Callable[[Collection], Awaitable[None]],
        lease: CatalogLease,
    ) -> None:
        self._lease = lease
        self._complete_fence = complete_fence
        self._access = access
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._clock = clock

    @property
    def may_be_stale(self) -> bool:
        """Whether another node can have changed the catalog without this one knowing yet."""
        return not self._catalog_sync.is_current

    @property
    def revision(self) -> int:
        """The revision of this node's catalog."""
        return self._catalog.revision

    @property
    def foreign_keys(self) -> ForeignKeys:
        """The foreign keys in this node's catalog."""
        return self._catalog.foreign_keys

    def resolve_cached(
        self, context: RequestContext, name: CollectionName, action: Action, *, enforces: bool = False
    ) -> CollectionHandle | None:
        """Resolve without waiting; None if this node's catalog does not have the name, or `resolve` may refuse."""
        if isinstance(name, str):
            collection = self._catalog.by_prefix.get(name)
        else:
            collection = self._catalog.collections.get(name.namespace, {}).get(name.collection)
        if collection is None:
            return None
        restriction = None
        if not self._access.holds(context.principal, _IN_ALL[action], collection.namespace):
            if not self._admits(context.principal, action, collection.namespace, collection.name):
                return None
            restriction = self._restriction(context.principal, action, collection.namespace, collection.name)
            if restriction is not None and (not enforces or misfit(collection, restriction.policies)):
                return None
        if collection.record.pending_fence is not None:
            return None
        if not self._lease.covers(collection.id) and _needs_lease(context, action):
            return None
        record = collection.record
        may_refuse = self._catalog.converting or record.converted or record.staged_for or context.consistency.snapshot
        if may_refuse and self._refusal(context, action, collection):
            return None
        bindings = context.bindings
        if bindings is not None and not bindings.accepts((collection.namespace, collection.name), collection.id):
            return None
        if context.usage is not None:
            context.usage.add(collection.namespace, collection.name, is_write=action in _WRITES)
        return CollectionHandle(context, name, action, collection, self._catalog.revision, restriction, enforces)

    def _admits(self, principal: Principal, action: Action, namespace: str, name: str) -> bool:
        """Whether a role allows an action on at least a part of a collection."""
        rights = self._access.records.rights(principal)
        if action is Action.DESCRIBE:
            if rights.sees(namespace, name):
                return True
        elif action is not Action.ALTER:
            restriction = rights.restriction(namespace, name, writes=action in _WRITES)
            if restriction is None or restriction.policies:
                return True
        return self._access.admits(principal, _IN_ALL[action], namespace)

    def _restriction(self, principal: Principal, action: Action, namespace: str, name: str) -> Restriction | None:
        return self._access.restriction(principal, namespace, name, writes=action in _WRITES)

    def _check(self, principal: Principal, action: Action, namespace: str, name: str) -> None:
        """Raise unless `_admits`. The error does not depend on whether the collection exists."""
        if self._admits(principal, action, namespace, name):
            return
        rights, privilege = self._access.records.rights(principal), _IN_ALL[action]
        if namespace not in rights.custom or action is Action.ALTER:
            error = self._access.refusal(principal, privilege, namespace)
        elif rights.sees(namespace, name):
            verb = "write" if action in _WRITES else "read"
            error = forbidden(f"no role of the caller may {verb} {name!r}; ask an admin for a grant")
        else:
            error = self._unknown(principal, action, namespace, name) or collection_not_found(namespace, name)
        raise self._access.refuse(principal, privilege, namespace, error)

    async def _require(self, principal: Principal, action: Action, namespace: str, name: str) -> None:
        """Like `_check`, but a role or a grant that another node has just acknowledged counts."""
        if not self._admits(principal, action, namespace, name):
            await self._access.catch_up()
            self._check(principal, action, namespace, name)

    def _enforceable(
        self, principal: Principal, action: Action, name: QualifiedName, collection: Collection, *, enforces: bool
    ) -> Restriction | None:
        """Return the restriction of a handle; raises if the action is not allowed now, or could evade it."""
        if self._access.allows(principal, _IN_ALL[action], name.namespace):
            return None
        self._check(principal, action, *name)
        if (restriction := self._restriction(principal, action, *name)) is None:
            return None
        if (problem := misfit(collection, restriction.policies)) is not None:
            error = forbidden(f"a role of the caller cannot be enforced: {problem}; ask an admin to change the role")
        elif not enforces:
            error = unsupported_under_restriction(name.collection)
        else:
            return restriction
        raise self._access.refuse(principal, _IN_ALL[action], name.namespace, error)

    def repeat(self, context: RequestContext, earlier: Resolution, *, enforces: bool = False) -> bool:
        """Do for a statement what `resolve_cached` would for each name; return whether the results are the same."""
        if earlier.generation != self._catalog.generation:
            return False
        assert context.bindings is not None
        bound = context.bindings.ids
        if (
            not earlier.ids
            or (bound and bound != earlier.ids)
            or context.usage is not None
            or context.consistency.snapshot is not None
            or context.min_version < earlier.min_version
            or not self._lease.covers_all()
            or not self._access.holds(context.principal, "read_all", earlier.namespace)
        ):
            return self._resolves_each(context, earlier, enforces)
        bound.update(earlier.ids)
        return True

    def _resolves_each(self, context: RequestContext, earlier: Resolution, enforces: bool) -> bool:
        names = [QualifiedName(*name) for name in earlier.ids]
        return all(self.resolve_cached(context, name, Action.READ, enforces=enforces) for name in names)

    async def resolve(
        self, context: RequestContext, name: CollectionName, action: Action, *, enforces: bool = False
    ) -> CollectionHandle:
        """Resolve a name.

        Raises:
            ThemisServerError: forbidden, namespace_not_found (also for another tenant's), collection_not_found,
                unknown_collection, collection_model_mismatch; or the metadata store is unavailable and this node does
                not know the name. Or what `replaced_error` returns, if the name is bound to a collection that lost it.
        """
        if action is Action.DESCRIBE:
            await self._catalog_sync.confirm_all()
        handle = self.resolve_cached(context, name, action, enforces=enforces)
        if handle is not None:
            return handle
        parsed = parse_prefix(name) if isinstance(name, str) else name
        await self._require(context.principal, action, parsed.namespace, parsed.collection)
        if action is Action.CREATE_OR_WRITE:
            await self.require_namespace(context.principal, parsed.namespace)
        if parsed.namespace in self._catalog.converting:  # it may have ended
            await self._catalog_sync.confirm(parsed.namespace)
        revision = self._catalog.revision
        bindings, qualified = context.bindings, QualifiedName(parsed.namespace, parsed.collection)
        bound = None if bindings is None else await self._bound(bindings, qualified, action)
        collection = bound or await self._named(context.principal, name, qualified, action)
        if not self._lease.covers(collection.id) and _needs_lease(context, action):
            await self._lease.renew_for(collection)
            if not self.is_current(collection):
                return await self.resolve(context, name, action, enforces=enforces)
        restriction = self._enforceable(context.principal, action, qualified, collection, enforces=enforces)
        if (refusal := self._refusal(context, action, collection)) is not None:
            raise refusal
        if collection.record.pending_fence is not None and action is not Action.DESCRIBE:
            await self._complete_fence(collection)
            return await self.resolve(context, name, action, enforces=enforces)
        if bindings is not None and not bindings.accepts(qualified, collection.id) and bindings.is_statement:
            raise collection_replaced(qualified.collection)
        if context.usage is not None:
            context.usage.add(collection.namespace, collection.name, is_write=action in _WRITES)
        return CollectionHandle(context, name, action, collection, revision, restriction, enforces)

    async def resolve_read(self, context: RequestContext, name: QualifiedName) -> CollectionHandle:
        """Resolve a collection for a read that gives the caller no document, so that one who only writes it may too."""
        action = Action.READ
        if (reads := self._access.restriction(context.principal, *name)) is not None and not reads.policies:
            writes = self._access.restriction(context.principal, *name, writes=True)
            action = Action.WRITE if writes is not None and writes.policies else action
        return await self.resolve(context, name, action, enforces=True)

    async def _named(
        self, principal: Principal, name: CollectionName, qualified: QualifiedName, action: Action
    ) -> Collection:
        try:
            try:
                return await self._look_up(principal, name, action)
            except ThemisServerError as error:
                if error.code not in STALE_CATALOG_ERRORS or not self.may_be_stale:
                    raise
                await self._catalog_sync.confirm(*qualified)
                return await self._look_up(principal, name, action)
        except ThemisServerError as error:
            if error.code == ErrorCode.COLLECTION_NOT_FOUND and (
                unknown := self._unknown(principal, action, *qualified)
            ):
                raise unknown from None
            raise

    def refuse_unknown(self, principal: Principal, name: QualifiedName) -> None:
        """Raise unknown_collection if a collection that was not found may not pass for an empty one, or be created."""
        if (error := self._unknown(principal, Action.READ, *name)) is not None:
            raise error

    def _unknown(self, principal: Principal, action: Action, namespace: str, name: str) -> ThemisServerError | None:
        """Return the error for the data of a collection that a managed namespace lacks; None in any other case."""
        is_for_data = action not in (Action.DESCRIBE, Action.ALTER) and principal != SYSTEM
        if not (is_for_data and self._catalog.must_be_declared(namespace, name)):
            return None
        seen = [one for one in self._names(namespace) if self._access.sees(principal, namespace, one)]
        remedy = suggestion(name, seen) or "declare it in a schema file first, or create it"
        detail = f"there is no collection {name!r} in the managed namespace {namespace!r}; {remedy}"
        return ThemisServerError(ErrorCode.UNKNOWN_COLLECTION, detail, collection=name)

    async def _bound(self, bindings: Bindings, name: QualifiedName, action: Action) -> Collection | None:
        """Return the collection that a name is bound to; None if the catalog decides."""
        if (number := bindings.ids.get(name)) is None:
            return None
        known = self._catalog.by_id.get(number)
        if known is None or known.record.staged_for:  # this node may lag, or have seen half of a rename
            await self._catalog_sync.confirm_all()
        if (collection := self._catalog.by_id.get(number)) is None:
            if bindings.is_statement:
                raise self.replaced_error(name, number)
            return None
        if collection.name != name.collection and action in _WRITES and not bindings.writes_in_parts:
            raise collection_replaced(name.collection)
        return collection

    def replaced_error(self, name: QualifiedName, dropped_id: int) -> ThemisServerError:
        """Return the error for a statement whose collection id the catalog no longer has."""
        if (current := self._catalog.collections.get(name.namespace, {}).get(name.collection)) is None:
            return collection_not_found(*name)
        if (converted := current.record.converted) is not None and dropped_id in dict(converted.former):
            return namespace_converted(name.namespace)
        return collection_replaced(name.collection)

    def _refusal(self, context: RequestContext, action: Action, collection: Collection) -> ThemisServerError | None:
        """Return why a conversion, a schema change or the age of a snapshot forbids an action, if it does."""
        if (snapshot := context.consistency.snapshot) is not None and snapshot.catalog_revision is not None:
            dropped_at = self._catalog.dropped_at.get((collection.namespace, collection.name)) or 0
            if dropped_at > snapshot.catalog_revision:
                return snapshot_lost(f"{collection.name} has been truncated, restored, or dropped and created again")
            if (self._catalog.schema_changes.published_at.get(collection.id) or 0) > snapshot.catalog_revision:
                return snapshot_lost(f"{collection.name} was still being loaded when the snapshot was taken")
        if action in _WRITES and collection.namespace in self._catalog.converting:
            return namespace_converting(collection.namespace)
        if action in _WRITES and collection.id in self._catalog.schema_changes.sealed:
            return schema_changes.conflict(f"{collection.name} takes no more writes, because its loading has ended")
        if (converted := collection.record.converted) is not None and converted.min_version > context.min_version:
            return namespace_converted(collection.namespace)
        return None

    def graph_collections(
        self, context: RequestContext, namespace: str, name: str
    ) -> tuple[tuple[str, ...], tuple[str, ...]] | None:
        """Return the edge and the vertex collections of a graph; None if the caller can see no such graph."""
        try:
            record = self._catalog.graphs.get(namespace, name).record
        except ThemisServerError:
            return None
        if not self._access.sees(context.principal, namespace, *record.edge_collections, *record.vertex_collections):
            return None
        return record.edge_collections, record.vertex_collections

    async def require_creatable(self, context: RequestContext, prefix: str) -> None:
        """Raise as `resolve` does for a caller who may not create a collection."""
        parsed = parse_prefix(prefix)
        await self._require(context.principal, Action.CREATE_OR_WRITE, parsed.namespace, parsed.collection)
        if not self._access.allows(context.principal, "write_all", parsed.namespace):
            raise collection_not_found(parsed.namespace, parsed.collection)
        await self.require_namespace(context.principal, parsed.namespace)

    async def require_namespace(self, principal: Principal, namespace: str) -> None:
        """Raise namespace_not_found if creating a collection would create its namespace, and the principal may not."""
        if namespace not in self._catalog.namespaces and not self._access.admits(principal, "admin", ALL):
            await self._catalog_sync.look_up(lambda: self._catalog.namespace(namespace), namespace)

    async def resolve_all(
        self, context: RequestContext, namespace: str, action: Action, *, enforces: bool = False
    ) -> list[CollectionHandle]:
        """Resolve every collection of a namespace on which the caller may act, sorted by name; raises as `resolve`."""
        await self._catalog_sync.confirm_all()
        self._access.check(context.principal, "use", namespace)
        self._catalog.namespace(namespace)
        admitted = [name for name in self._names(namespace) if self._admits(context.principal, action, namespace, name)]
        names = [QualifiedName(namespace, name) for name in admitted]
        context = msgspec.structs.replace(context, usage=None, bindings=None)  # to list them is not to read them
        return [await self.resolve(context, name, action, enforces=enforces) for name in names]

    def readability(self, principal: Principal, namespace: str) -> dict[str, bool]:
        """Return the sorted names in this node's catalog, and whether a principal may read each. It reports nothing."""
        found = {name: self._restriction(principal, Action.READ, namespace, name) for name in self._names(namespace)}
        return {name: one is None or bool(one.policies) for name, one in found.items()}

    def _names(self, namespace: str) -> list[str]:
        return sorted(self._catalog.schema_changes.visible(self._catalog.collections.get(namespace, {})))

    async def refresh(self, handle: CollectionHandle) -> CollectionHandle:
        """Resolve the name of a handle again."""
        return await self.resolve(handle.context, handle.name, handle.action, enforces=handle.enforces)

    async def replacement(self, handle: CollectionHandle) -> CollectionHandle | None:
        """Return what has the name of a collection that a shard reports as dropped; None if the catalog still has it.

        Raises:
            ThemisServerError: no collection has the name now, or the metadata store is unavailable.
        """
        dropped = handle.collection
        if self.is_current(dropped):
            await self._catalog_sync.confirm(dropped.namespace, dropped.name)
        return None if self.is_current(dropped) else await self.refresh(handle)

    async def await_revision(self, revision: int) -> None:
        """Wait until this node's catalog includes a revision."""
        await self._catalog.wait_for_revision(revision)

    async def await_current(self) -> None:
        """Wait until this node's catalog includes every acknowledged change."""
        await self._catalog_sync.confirm_all()

    def owners(self, ids: Sequence[int]) -> list[Collection]:
        """Return the collections that have one of some ids, or a change log with one, sorted by name."""
        found = [one for one in self._catalog.by_id.values() if not {one.id, *one.log_ids}.isdisjoint(ids)]
        return sorted(found, key=lambda one: one.name)

    def former_ids(self, collection: Collection) -> list[int]:
        """Return the ids that a collection had before conversions, as long as they may scope idempotency keys."""
        if (converted := collection.record.converted) is None:
            return []
        holds, now_ms = self._catalog.may_have_keys, self._clock.unix_ms()
        return [number for number, until_ms in converted.former if holds(collection.revision, until_ms, now_ms)]

    def is_retained(self, collection_id: int) -> bool:
        """Whether a drop retains a collection, or a change log. No shard reports those as dropped."""
        return collection_id in self._catalog.drops.by_stored_id

    def is_current(self, collection: Collection) -> bool:
        """Whether a collection still has its name in this node's catalog."""
        current = self._catalog.by_prefix.get(collection.prefix.text)
        return current is not None and current.id == collection.id

    async def _look_up(self, principal: Principal, name: CollectionName, action: Action) -> Collection:
        if not isinstance(name, str):
            return self._catalog.collection(*name)
        prefix = parse_prefix(name)
        if action is not Action.CREATE_OR_WRITE or not self._access.allows(principal, "write_all", prefix.namespace):
            return self._catalog.resolve(prefix)
        now_ms = self._clock.unix_ms()
        collection = await self._catalog.ensure(prefix, now_ms)
        if collection.record.created_ms == now_ms:  # rather than by a concurrent write
            event = AccessEvent("administration", principal.user, principal.token_id, namespace=collection.namespace)
            event = event._replace(acting=principal.acting)
            self._access.report(event._replace(operation="createCollection", target=name))
        return collection


def _needs_lease(context: RequestContext, action: Action) -> bool:
    return action is Action.READ and (is_strong(context.consistency) or context.consistency.level == Level.SNAPSHOT)
