"""Namespaces and collections: create, get, list, alter, rename; count and list entities."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

import msgspec

from themis_server._generated import models
from themis_server._generated.urn import UrnPrefix, uuid_from_bytes, uuid_to_bytes
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import consistency_of, in_transaction, multi_shard_headers
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.drops import DropHandlers
from themis_server.api.messages.codec import decode_body, decode_cursor, encode_cursor
from themis_server.api.messages.response import Response
from themis_server.api.parsers.foreign_keys import referrer_models
from themis_server.api.results.catalog import collection_model, page_by_name, run_idempotent, time_of
from themis_server.api.results.previews import preview
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, outcome_unknown
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.ddl.collection_changes import CollectionChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.gateway.reads.sampling import ANY_REPLICA, sample_fields_of
from themis_server.gateway.reads.scan import Page
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.metadata.catalog.catalog import Catalog, Collection, TransactionExtras
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.records import (
    CollectionOptions,
    CollectionRecord,
    Namespace,
    NamespaceOptions,
    NamespaceRecord,
)
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.storage import values
from themis_server.storage.placement import slot_text

_encode = msgspec.json.Encoder().encode
_create_namespace = msgspec.json.Decoder(models.NamespaceCreate)
_alter_namespace = msgspec.json.Decoder(models.NamespaceAlter)
_create_collection = msgspec.json.Decoder(models.CollectionCreate)
_alter_collection = msgspec.json.Decoder(models.CollectionAlter)
_rename_collection = msgspec.json.Decoder(models.CollectionRename)


class CatalogHandlers:
    """Serves the catalog."""

    def __init__(
        self,
        gateway: Gateway,
        changes: CatalogChanges,
        collections: CollectionChanges,
        clock: Clock,
        *,
        auto_create_collections: bool,
        strict_json: bool,
    ) -> None:
        self._catalog: Catalog = gateway.catalog_sync.catalog
        self._catalog_sync = gateway.catalog_sync
        self._gateway = gateway
        self._changes = changes
        self._collections = collections
        self._listing = gateway.scanner
        self._clock = clock
        self._strict_json = strict_json
        self._namespace_defaults = NamespaceOptions(auto_create_collections)

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            **DropHandlers(self._gateway, self._changes, self._collections).handlers(),
            "listNamespaces": self.list_namespaces,
            "createNamespace": self.create_namespace,
            "getNamespace": self.get_namespace,
            "alterNamespace": self.alter_namespace,
            "listCollections": self.list_collections,
            "createCollection": self.create_collection,
            "getCollection": self.get_collection,
            "alterCollection": self.alter_collection,
            "renameCollection": self.rename_collection,
            "countCollection": self.count_collection,
            "listEntities": self.list_entities,
            "sampleFields": self.sample_fields,
        }

    # Namespaces

    async def list_namespaces(self, call: Call) -> Response:
        """List the namespaces that the caller may read, by name."""
        await self._catalog_sync.confirm_all()
        allows = self._gateway.access.allows
        found = {name: one for name, one in self._catalog.namespaces.items() if allows(call.principal, "use", name)}
        return page_by_name(call, "namespaces", found, self._namespace)

    async def create_namespace(self, call: Call) -> Response:
        """Create a namespace."""
        call.query()
        raw = await call.body()
        body = decode_body(_create_namespace, raw, strict=self._strict_json)
        call.namespaces = (body.name,)
        options = self._namespace_options(self._namespace_defaults, body.options)

        async def create(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            slot = self._gateway.placement.new_slot(None if body.placement is msgspec.UNSET else body.placement)
            record = NamespaceRecord(options, self._clock.unix_ms(), slot=slot)
            outcome = (201, _encode(self._namespace(Namespace(body.name, record, 0))))
            await self._catalog.add_namespace(body.name, record, record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, raw, create)

    async def get_namespace(self, call: Call) -> Response:
        """Describe a namespace."""
        call.query()
        (name,) = call.path_values()
        namespace = await self._catalog_sync.look_up(lambda: self._catalog.namespace(name), name)
        return Response(200, _encode(self._namespace(namespace)))

    async def alter_namespace(self, call: Call) -> Response:
        """Change options of a namespace."""
        call.query()
        (name,) = call.path_values()
        raw = await call.body()
        body = decode_body(_alter_namespace, raw, strict=self._strict_json)

        async def alter(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            old = self._catalog.namespace(name)
            options = self._namespace_options(old.record.options, body.options)
            changed = old._replace(record=msgspec.structs.replace(old.record, options=options))
            outcome = (200, _encode(self._namespace(changed)))
            await self._catalog.alter_namespace(name, options, record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, raw, alter)

    def _namespace_options(self, old: NamespaceOptions, change: object) -> NamespaceOptions:
        options: NamespaceOptions = _merge_options(old, change)
        if options.managed != old.managed:  # an older node would ignore it, and lose it when it rewrites the record
            self._gateway.require(Feature.MANAGED_NAMESPACES)
        return options

    def _namespace(self, namespace: Namespace) -> models.Namespace:
        record, slot = namespace.record, namespace.record.slot
        return models.Namespace(
            name=namespace.name,
            options=models.NamespaceOptions(
                auto_create_collections=record.options.auto_create_collections,
                managed=None if record.options.managed is msgspec.UNSET else record.options.managed,
            ),
            created_at=time_of(record.created_ms),
            placement="hashed" if slot is None else "colocated",
            shard=None if slot is None else self._gateway.placement.shard_of(slot),
            placement_key=None if slot is None else slot_text(slot),
        )

    # Collections

    async def list_collections(self, call: Call) -> Response:
        """List a namespace's collections by name."""
        (namespace,) = call.path_values()
        await self._catalog_sync.confirm_all()
        self._catalog.namespace(namespace)
        collections = self._catalog.schema_changes.visible(self._catalog.collections.get(namespace, {}))
        sees = partial(self._gateway.access.sees, call.principal, namespace)
        seen = {name: one for name, one in collections.items() if sees(name)}
        return page_by_name(call, f"collections/{namespace}", seen, partial(self._describe, call.principal))

    async def create_collection(self, call: Call) -> Response:
        """Create a collection. A writer may create one that its first write would, as an import does."""
        call.query()
        (namespace,) = call.path_values()
        raw = await call.body()
        body = decode_body(_create_collection, raw, strict=self._strict_json)
        options = _merge_options(CollectionOptions(), body.options)

        def outcome_of(record: CollectionRecord) -> tuple[int, bytes]:
            return 201, _encode(collection_model(namespace, body.name, record))

        async def create(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            await self._gateway.resolver.require_namespace(call.principal, namespace)
            if options != CollectionOptions() or not self._catalog.creates_on_write(namespace, body.name):
                await self._gateway.access.require(call.principal, "admin", namespace)
            options.check(body.model)
            prefix = UrnPrefix(body.model, namespace, body.name)
            collection = await self._catalog.create_collection(
                prefix, options, self._clock.unix_ms(), lambda record: record_outcome(outcome_of(record))
            )
            return outcome_of(collection.record)

        response = await run_idempotent(self._changes, call, raw, create)
        if options.change_images:
            await self._activate_images(namespace, body.name)
        return response

    async def get_collection(self, call: Call) -> Response:
        """Describe a collection."""
        call.query()
        name, principal = QualifiedName(*call.path_values()), call.principal
        # A role that only writes may know the collection too.
        action = Action.READ if self._gateway.access.reads_whole(principal, *name) else Action.DESCRIBE
        try:
            handle = await self._gateway.resolve(name, action, principal=principal, enforces=True)
        except ThemisServerError as error:  # programs ask this before they create one
            raise (collection_not_found(*name) if error.code == ErrorCode.UNKNOWN_COLLECTION else error) from None
        return Response(200, _encode(self._describe(principal, handle.collection)))

    async def alter_collection(self, call: Call) -> Response:
        """Change options of a collection."""
        call.query()
        namespace, name = call.path_values()
        raw = await call.body()
        body = decode_body(_alter_collection, raw, strict=self._strict_json)

        async def alter(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            old = (
                await self._gateway.resolve(QualifiedName(namespace, name), Action.ALTER, principal=call.principal)
            ).collection
            options = _merge_options(old.record.options, body.options)
            options.check(old.record.model)
            changed = old._replace(record=msgspec.structs.replace(old.record, options=options))
            outcome = (200, _encode(self._describe(call.principal, changed)))
            await self._catalog.alter_collection(
                namespace, name, options, self._clock.unix_ms(), record_outcome(outcome)
            )
            if not options.change_images:
                await self._changes.remove_dropped(old.log_ids)
            return outcome

        response = await run_idempotent(self._changes, call, raw, alter)
        if _merge_options(CollectionOptions(), body.options).change_images:
            await self._activate_images(namespace, name)
        return response

    async def _activate_images(self, namespace: str, name: str) -> None:
        """Return once every write is recorded. A replayed request gets here too: the first may have failed here."""
        try:
            await self._catalog_sync.confirm_all()
            if (collection := self._catalog.collections.get(namespace, {}).get(name)) is not None:
                await self._gateway.change_logs.activate(collection.id)
        except ThemisServerError as error:
            raise outcome_unknown(
                f"change_images is set, but may not be in effect yet ({error.detail}); set it again"
            ) from None

    async def rename_collection(self, call: Call) -> Response:
        """Rename a collection. A replayed request finishes that too: the first may not have."""
        call.query()
        name, raw = QualifiedName(*call.path_values()), await call.body()
        new = decode_body(_rename_collection, raw, strict=self._strict_json).name

        async def rename(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            body = b""

            def extras(changed: Collection) -> TransactionExtras:
                nonlocal body
                body = _encode(collection_model(changed.namespace, changed.name, changed.record))
                return record_outcome((200, body))

            await self._collections.rename(name, new, call.principal, extras)
            return 200, body

        response = await run_idempotent(self._changes, call, raw, rename)
        await self._collections.finish(name._replace(collection=new), is_rename=new != name.collection)
        return response

    async def count_collection(self, call: Call) -> Response:
        """Count a collection, shard by shard."""

        async def read(consistency: Consistency) -> tuple[dict[str, int], Provenance]:
            return await self._listing.count(await self._resolve(call, consistency, enforces=True))

        requested = consistency_of(call, call.query())
        scanned = (
            [(await self._resolve(call, enforces=True)).collection.id] if requested.level == Level.SNAPSHOT else []
        )
        async with self._gateway.snapshots.for_reads(requested, scanned) as requested:
            counts, sources = await self._gateway.atomic_reads.read(requested, read)
        shards = [models.ShardCount(shard_id=shard_id, count=count) for shard_id, count in counts.items()]
        body = models.CollectionCount(count=sum(counts.values()), shards=shards)
        return Response(200, _encode(body), multi_shard_headers(sources))

    async def list_entities(self, call: Call) -> Response:
        """Page through a collection in key order."""
        query = call.query()
        cursor, limit = query.get("cursor"), query["limit"]
        assert isinstance(limit, int)

        async def read(handle: CollectionHandle) -> tuple[Collection, str, Page]:
            converted = handle.collection.record.converted
            scope = f"entities/{handle.collection.id if converted is None else converted.first_id}"
            after = None if cursor is None else _uuid_position(decode_cursor(str(cursor), scope))
            return handle.collection, scope, await self._listing.page(handle, after, limit)

        async def read_at(consistency: Consistency) -> tuple[tuple[Collection, str, Page], Provenance]:
            handle = await self._resolve(call, consistency, enforces=True)
            found = await self._listing.follow_drop(handle, read, lambda result: not result[2].entities)
            return found, found[2].provenance

        async with in_transaction(call, consistency_of(call, query), self._gateway.pinned_snapshots) as requested:
            (collection, scope, page), _ = await self._gateway.atomic_reads.read(requested, read_at)
        prefix = collection.prefix.text
        include = str(query["include"])
        items = [_listed_entity(prefix + uuid_from_bytes(uuid), stored, include) for uuid, stored in page.entities]
        next_cursor = None if page.next_after is None else encode_cursor(scope, uuid_from_bytes(page.next_after))
        return Response(
            200, _encode(models.EntityList(items=items, cursor=next_cursor)), multi_shard_headers(page.provenance)
        )

    async def sample_fields(self, call: Call) -> Response:
        """Infer a collection's fields from a sample of its documents."""
        count = call.query()["sample"]
        assert isinstance(count, int)
        documents, fields = await sample_fields_of(self._listing, await self._resolve(call, ANY_REPLICA), count)
        found = [
            models.SampledField(
                path=field.path,
                documents=field.documents,
                types=_map(field.types),
                times=field.times or None,
                names=field.names,
            )
            for field in fields
        ]
        return Response(200, _encode(models.FieldSample(sampled=documents, fields=found)))

    # Shared

    def _describe(self, principal: Principal, collection: Collection) -> models.Collection:
        model = collection_model(collection.namespace, collection.name, collection.record)
        access, keys = self._gateway.access, self._catalog.foreign_keys.by_parent.get(collection.id, ())
        if not access.allows(principal, "read_all", collection.namespace):
            # A pending delete names a document, and counts those of other collections.
            seen = [key for key in keys if self._sees_key(principal, key)]
            return msgspec.structs.replace(model, referenced_by=referrer_models(seen) or None)
        referrers = referrer_models(keys)
        progress, prefix = self._gateway.cascades.with_progress, collection.id.to_bytes(4)
        deletes = [
            models.PendingDelete(
                id=one.id, is_checking=not one.is_decided, delay=one.delay or None, documents=one.documents
            )
            for one in [progress(prefix + record.uuid, record) for record in collection.record.cascades]
        ]
        return msgspec.structs.replace(model, referenced_by=referrers or None, pending_deletes=deletes or None)

    def _sees_key(self, principal: Principal, key: ForeignKey) -> bool:
        if key.graph:
            context = self._gateway.context(principal=principal)
            return self._gateway.resolver.graph_collections(context, key.namespace, key.graph) is not None
        return self._gateway.access.sees(principal, key.namespace, key.child_name)

    async def _resolve(
        self, call: Call, consistency: Consistency = STRONG, *, enforces: bool = False
    ) -> CollectionHandle:
        return await self._gateway.resolve(
            QualifiedName(*call.path_values()), Action.READ, consistency, principal=call.principal, enforces=enforces
        )


def _listed_entity(urn: str, stored: bytes, include: str) -> models.ListedEntity:
    document = values.document_of(stored)
    shown: msgspec.Raw | msgspec.UnsetType = msgspec.Raw(document) if include == "doc" else msgspec.UNSET
    sizes: dict[str, int] = {}
    if include == "preview":
        members, sizes = preview(document)
        shown = _map(members)
    return models.ListedEntity(
        urn=urn,
        version=values.version_of(stored),
        name=values.name_of(stored) or None,
        doc=shown,
        cut=_map(sizes) if sizes else None,
    )


def _map(members: Mapping[str, Any]) -> msgspec.Raw:
    return msgspec.Raw(_encode(members))


def _uuid_position(text: str) -> bytes:
    try:
        return uuid_to_bytes(text)
    except ValueError:
        raise ThemisServerError(ErrorCode.INVALID_CURSOR, "the cursor cannot be used", parameter="cursor") from None


def _merge_options(options: Any, change: Any) -> Any:
    """Return `options` with the values that a request sets."""
    if isinstance(change, msgspec.UnsetType):
        return options
    given = {name: getattr(change, name) for name in change.__struct_fields__}
    return msgspec.structs.replace(
        options, **{name: value for name, value in given.items() if value is not msgspec.UNSET}
    )
