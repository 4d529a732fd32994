"""Index endpoints: create, check, list, get, drop and verify."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Final, NoReturn

import msgspec

from themis_server._generated import models
from themis_server._generated.urn import uuid_from_bytes
from themis_server.api.calls.call import Call
from themis_server.api.calls.problems import item_error
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.index_definition import (
    IndexDefinition,
    apparent_expressions,
    definition_of,
    global_index_name,
)
from themis_server.api.messages.codec import check_count, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import run_idempotent, time_of
from themis_server.clock import Clock
from themis_server.coordinator.endpoints.search_index_status import SearchIndexStatus
from themis_server.coordinator.workers.index_verifier import IndexVerifier
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway import features
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.sampling import sample_fields_of
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.global_indexes.verifier import verify_copies
from themis_server.gateway.transactions.read_set import ABSENT
from themis_server.gateway.transactions.unique.claims import IndexClaims
from themis_server.gateway.transactions.unique.verifier import verify_claims
from themis_server.indexes.fulltext.analyzers import TEXT_ANALYZERS
from themis_server.indexes.secondary.entries import FIELDS_MAX, InvalidField, parse_field, parse_path
from themis_server.maintenance.index_builds import IndexBuildResumer
from themis_server.metadata.catalog.catalog import Collection, TransactionExtras
from themis_server.metadata.catalog.records import FULLTEXT, GEO, PERSISTENT, VECTOR, CopyState, IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.metadata.ddl.foreign_key_changes import check_index_drop
from themis_server.query.indexing.paths import equated_constants, named_paths
from themis_server.security.rights import Principal
from themis_server.shard.background.ttl import TTL

_encode: Final = msgspec.json.Encoder().encode
_create: Final = msgspec.json.Decoder(models.IndexCreate)
_SAMPLED_DOCUMENTS: Final = 100
_GEO_FIELDS_MAX: Final = 2
_UNCHECKED_PROGRESS: Final = 0.99
_ANALYZER: Final = "text_en"


class IndexHandlers:
    """Serves indexes."""

    def __init__(
        self,
        gateway: Gateway,
        changes: CatalogChanges,
        verifier: IndexVerifier,
        builds: IndexBuildResumer,
        search_status: SearchIndexStatus,
        clock: Clock,
        *,
        strict_json: bool,
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._verifier = verifier
        self._builds = builds
        self._search_status = search_status
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listIndexes": self.list_indexes,
            "createIndex": self.create_index,
            "checkIndex": self.check_index,
            "getIndex": self.get_index,
            "dropIndex": self.drop_index,
            "verifyIndex": self.verify_index,
        }

    async def list_indexes(self, call: Call) -> Response:
        """List the indexes of a collection."""
        call.query()
        handle = await self._gateway.resolve(
            QualifiedName(*call.path_values()), Action.DESCRIBE, principal=call.principal, enforces=True
        )
        declared = [one for one in indexes.indexes_of(self._catalog, handle.collection) if not one.is_implicit]
        found = await self._describe(handle, declared)
        return Response(200, _encode(models.IndexList(items=found)))

    async def _describe(self, handle: CollectionHandle, records: Sequence[IndexRecord]) -> list[models.Index]:
        entries = await self._gateway.scanner.index_progress(handle)
        searches = await self._search_status.of(handle.collection.id, records)
        described = []
        for index in records:
            if (status := searches.get(index.number)) is not None:
                model = _search_index_model(index, *status)
            else:
                model = _index_model(index, await self._builds.progress(handle, index, entries.get(index.number, 0.0)))
            is_paused = model.state == "building" and self._builds.is_paused(handle.collection.id, index.number)
            if handle.restriction is not None:
                model = _without_data(model)
            described.append(msgspec.structs.replace(model, paused=is_paused or None))
        return described

    async def create_index(self, call: Call) -> Response:
        """Create an index, or return an identical one that exists."""
        call.query()
        namespace, name = call.path_values()
        raw = await call.body()
        body = decode_body(_create, raw, strict=self._strict_json)
        expressions = apparent_expressions(body)
        if expressions:
            handle = await self._indexed(QualifiedName(namespace, name), call.principal)
            expressions -= await self._known_paths(handle, body)
        requested = self._record_of(body, expressions)

        async def create(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            handle = await self._indexed(QualifiedName(namespace, name), call.principal)
            collection = handle.collection
            indexes.require_supported(requested, collection.record.model)
            named = requested
            if requested.is_global and body.name is msgspec.UNSET:
                siblings = indexes.indexes_of(self._catalog, collection)
                named = msgspec.structs.replace(requested, name=global_index_name(requested.name, siblings))
            existing = indexes.find_identical(self._catalog, collection, named)

            def extras(index: IndexRecord) -> TransactionExtras:
                return record_outcome((202, _encode(_index_model(index, 0.0))))

            if existing is None:
                paths = named_paths(named.index, is_search=named.is_search)
                if (unknown := await self._gateway.schemas.unknown_attribute(collection, None, paths)) is not None:
                    raise ThemisServerError(ErrorCode.INVALID_BODY, str(unknown), pointer="/fields")
                if problem := await self._gateway.schemas.unknown_value(collection, equated_constants(named.index)):
                    raise ThemisServerError(ErrorCode.INVALID_BODY, problem, pointer="/where")
                async with self._gateway.storage_quotas.admit_indexes(namespace, [indexes.NewIndex(collection, named)]):
                    created = await indexes.create(self._catalog, collection, named, extras)
            elif existing.violation is None:
                return 202, _encode(*await self._describe(handle, [existing]))
            else:
                created = await indexes.rebuild(self._catalog, collection, existing, existing.recovery, extras)
                await self._changes.remove_dropped(existing.hidden_ids)
            return 202, _encode(_index_model(created, 0.0))

        return await run_idempotent(self._changes, call, raw, create)

    async def _indexed(self, name: QualifiedName, principal: Principal) -> CollectionHandle:
        """The SDKs create a collection that is not found for its first index."""
        try:
            return await self._gateway.resolve(name, Action.ALTER, principal=principal)
        except ThemisServerError as error:
            if error.code == ErrorCode.COLLECTION_NOT_FOUND:
                self._gateway.resolver.refuse_unknown(principal, name)
            raise

    async def check_index(self, call: Call) -> Response:
        """Describe the index that a definition would create."""
        call.query()
        name = QualifiedName(*call.path_values())
        body = decode_body(_create, await call.body(), strict=self._strict_json)
        return Response(200, _encode(_index_model(await self.parse(name, body, call.principal), 0.0)))

    async def parse(self, name: QualifiedName, body: models.IndexCreate, principal: Principal) -> IndexRecord:
        """Return the index that a definition would give a collection, which may be missing; raises invalid_body."""
        if expressions := apparent_expressions(body):
            try:
                handle = await self._gateway.resolve(name, Action.READ, principal=principal)
                expressions -= await self._known_paths(handle, body)
            except ThemisServerError as error:
                if error.code not in ABSENT:
                    raise
        return self._record_of(body, expressions)

    async def _known_paths(self, handle: CollectionHandle, body: models.IndexCreate) -> set[str]:
        """Return paths that are in use. Releases before 0.5 took any field for a path, even `length(cm)`."""
        _, sampled = await sample_fields_of(self._gateway.scanner, handle, _SAMPLED_DOCUMENTS)
        paths = {field.path for field in sampled}
        name = body.name or IndexDefinition(tuple(body.fields), "", ()).default_name
        for index in indexes.indexes_of(self._catalog, handle.collection):
            if index.name == name and index.failure is None and body.where is msgspec.UNSET:
                paths.update(index.fields)
        return paths

    def _record_of(self, body: models.IndexCreate, expressions: set[str]) -> IndexRecord:
        """Validate a request; raises invalid_body."""
        kind = PERSISTENT if body.type is msgspec.UNSET else body.type
        definition = definition_of(body, kind, expressions)
        fields = definition.fields
        is_unique = body.unique is True
        if is_unique and kind != PERSISTENT:
            detail = f"an index of type {kind} cannot be unique; create a unique index of type persistent beside it"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/unique")
        expires = kind == TTL
        _check_expiry(fields, body.expire_after_s, expires=expires)
        if kind == GEO and (len(fields) > _GEO_FIELDS_MAX or _has_star(fields)):
            raise ThemisServerError(
                ErrorCode.INVALID_BODY,
                "an index of type geo needs one field with a geometry, or two: a latitude and a longitude",
                pointer="/fields",
            )
        dimensions, analyzer = _search_options(body, kind)
        stored = () if body.stored is msgspec.UNSET else _validate_stored(body.stored, kind)
        if is_global := body.scope == "global":
            _check_global(kind, fields)
        record = IndexRecord(
            number=0,
            name=definition.default_name if body.name is msgspec.UNSET else body.name,
            type=kind,
            fields=fields,
            sparse=expires or body.sparse is True,
            created_ms=self._clock.unix_ms(),
            expire_after_s=0 if body.expire_after_s is msgspec.UNSET else body.expire_after_s,
            stored=stored,
            uniqueness=Uniqueness.RELEASING if is_unique else None,
            dimensions=dimensions,
            analyzer=analyzer,
            is_global=is_global,
            where=definition.where,
            inputs=definition.inputs,
            is_checked=not dimensions,
        )
        checks_days = features.is_enabled(features.Feature.CHECKED_DAYS, self._gateway.routing.topology.current)
        return indexes.with_checked_days(record) if checks_days else record

    async def get_index(self, call: Call) -> Response:
        """Describe an index."""
        call.query()
        namespace, name, index = call.path_values()
        handle = await self._gateway.resolve(
            QualifiedName(namespace, name), Action.DESCRIBE, principal=call.principal, enforces=True
        )
        collection = handle.collection
        found = indexes.get_index(self._catalog, collection, index)
        return Response(200, _encode(*await self._describe(handle, [found])))

    async def drop_index(self, call: Call) -> Response:
        """Drop an index."""
        call.query()
        namespace, name, index = call.path_values()

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            outcome = (200, _encode(models.Dropped(dropped=index)))
            handle = await self._gateway.resolve(QualifiedName(namespace, name), Action.ALTER, principal=call.principal)
            collection = handle.collection
            unused = check_index_drop(self._catalog, collection, indexes.get_index(self._catalog, collection, index))
            await self._changes.remove_dropped(
                await indexes.drop(self._catalog, collection, index, record_outcome(outcome).joined(unused))
            )
            return outcome

        return await run_idempotent(self._changes, call, b"", drop)

    async def verify_index(self, call: Call) -> Response:
        """Compare an index with the documents on all nodes."""
        call.query()
        namespace, name, text = call.path_values()
        handle = await self._gateway.resolve(QualifiedName(namespace, name), Action.DESCRIBE, principal=call.principal)
        collection = handle.collection
        index = indexes.get_index(self._catalog, collection, text)
        if index.is_search:
            detail = f"an index of type {index.type} has no entries to verify; drop and create it to have it rebuilt"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="index")
        reports = await call.cancel_on_disconnect(self._verifier.verify(collection.id, index.number))
        claims = await call.cancel_on_disconnect(self._verify_claims(collection, index))
        copies = await call.cancel_on_disconnect(self._verify_copies(collection, index))
        nodes = [
            models.IndexOnNode(
                node_id=node_id,
                replicas=found.replicas,
                documents=found.documents,
                entries=found.entries,
                lacking=found.missing,
                surplus=found.surplus,
                urns=[f"{collection.prefix.text}{uuid_from_bytes(uuid)}" for uuid in found.uuids],
            )
            for node_id, found in reports.items()
            if found is not None
        ]
        return Response(
            200,
            _encode(
                models.IndexVerified(
                    sound=not any(
                        part.lacking or part.surplus for part in [*nodes, claims, copies] if part is not None
                    ),
                    claims=claims,
                    copies=copies,
                    nodes=nodes,
                    missing=[node_id for node_id, found in reports.items() if found is None],
                )
            ),
        )

    async def _verify_claims(self, collection: Collection, index: IndexRecord) -> models.IndexClaims | None:
        if index.uniqueness != Uniqueness.HOLDS:
            return None
        async with self._gateway.snapshots.open([collection.id, *collection.hidden_ids]) as snapshot:
            found = await verify_claims(snapshot, IndexClaims(collection, index))
        urns = [f"{collection.prefix.text}{uuid_from_bytes(uuid)}" for uuid in found.uuids]
        return models.IndexClaims(values=found.values, lacking=found.lacking, surplus=found.surplus, urns=urns)

    async def _verify_copies(self, collection: Collection, index: IndexRecord) -> models.IndexCopies | None:
        if index.copy_state != CopyState.READY:
            return None
        async with self._gateway.snapshots.open([collection.id, *collection.hidden_ids]) as snapshot:
            found = await verify_copies(snapshot, collection, index)
        # A copy is found only through its entry in the local index of the copies.
        entries = list(filter(None, (await self._verifier.verify(index.copies, index.number)).values()))
        return models.IndexCopies(
            documents=found.documents,
            lacking=found.lacking + sum([node.missing for node in entries]),
            surplus=found.surplus + sum([node.surplus for node in entries]),
            urns=[f"{collection.prefix.text}{uuid_from_bytes(uuid)}" for uuid in found.uuids],
        )


def _check_global(kind: str, fields: Sequence[str]) -> None:
    if kind != PERSISTENT:
        detail = f"an index of type {kind} cannot be global; use scope local, or type persistent"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/scope")
    if _has_star(fields):
        detail = "a global index cannot have a field with [*]; use scope local, or store the elements as documents"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/scope")


def _validate_stored(names: Sequence[str], kind: str) -> tuple[str, ...]:
    """Validate the attributes to store in index entries; raises invalid_body."""
    check_count(names, "/stored", FIELDS_MAX)
    if kind == GEO:
        raise ThemisServerError(ErrorCode.INVALID_BODY, "an index of type geo stores no values", pointer="/stored")
    for at, name in enumerate(names):
        with suppress(InvalidField):
            if parse_path(name).names == (name,):
                continue
        detail = "stored must list top-level attributes: no paths, and not _key, _id or _rev"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/stored/{at}")
    return tuple(dict.fromkeys(names))


def _check_expiry(fields: Sequence[str], after_s: int | msgspec.UnsetType, *, expires: bool) -> None:
    if expires and (len(fields) > 1 or _has_star(fields)):
        raise ThemisServerError(
            ErrorCode.INVALID_BODY, "an index of type ttl needs exactly one field, a timestamp", pointer="/fields"
        )
    if not expires and after_s is not msgspec.UNSET:
        raise ThemisServerError(
            ErrorCode.INVALID_BODY, "expire_after_s applies only to an index of type ttl", pointer="/expire_after_s"
        )


def _has_star(fields: Sequence[str]) -> bool:
    return any(parse_field(field).each for field in fields)


def _without_data(model: models.Index) -> models.Index:
    """Leave out what counts or quotes documents."""
    withheld = forbidden("the reason may quote hidden documents, so ask an admin for it")
    error = None if model.error is None else item_error(withheld, with_key=False)
    return msgspec.structs.replace(model, progress=float(model.state == "ready"), error=error, duplicates=None)


def _search_index_model(index: IndexRecord, fraction: float, problem: str) -> models.Index:
    if not problem:
        return _index_model(index, fraction if index.is_checked else min(fraction, _UNCHECKED_PROGRESS))
    error = item_error(ThemisServerError(ErrorCode.INTERNAL, f"cannot build the index: {problem}"), with_key=False)
    return msgspec.structs.replace(_index_model(index, fraction), state="failed", error=error)


def _index_model(index: IndexRecord, fraction: float) -> models.Index:
    described = models.Index(
        name=index.name,
        type=index.type,  # type: ignore[arg-type]
        fields=index.index.labels,
        expressions=any([parse_field(field).expression for field in index.fields]) or None,
        where=index.where or None,
        sparse=index.sparse,
        unique=index.uniqueness is not None,
        scope="global" if index.is_global else "local",
        stored=list(index.stored) or None,
        state="ready" if fraction == 1 else "building",
        progress=round(fraction, 4) if fraction < 1 else 1.0,
        expire_after_s=index.expire_after_s if index.type == TTL else None,
        dimensions=index.dimensions or None,
        analyzer=index.analyzer or None,
        created_at=time_of(index.created_ms),
    )
    if (failure := index.failure or index.violation) is None:
        return described
    error = item_error(ThemisServerError(ErrorCode(failure.code), failure.detail, **failure.fields), with_key=False)
    duplicates = [models.Duplicate(values=one.values, keys=one.keys) for one in failure.duplicates]
    return msgspec.structs.replace(described, state="failed", error=error, duplicates=duplicates)


def _search_options(body: models.IndexCreate, kind: str) -> tuple[int, str]:
    """Return the dimensions and the analyzer of an index with valid field paths; raises invalid_body."""
    if body.dimensions is not msgspec.UNSET and kind != VECTOR:
        _refuse("dimensions applies only to an index of type vector", "/dimensions")
    if body.analyzer is not msgspec.UNSET and kind != FULLTEXT:
        _refuse("analyzer applies only to an index of type fulltext", "/analyzer")
    if kind not in (VECTOR, FULLTEXT):
        return 0, ""
    if body.sparse is True:
        _refuse(f"an index of type {kind} cannot be sparse; omit the option", "/sparse")
    if body.stored is not msgspec.UNSET:
        _refuse(f"an index of type {kind} stores no values; omit the option", "/stored")
    for at, field in enumerate(body.fields):
        if parse_path(field).names != (field,):
            _refuse(f"an index of type {kind} needs top-level attributes, not the path {field}", f"/fields/{at}")
    if kind == FULLTEXT:
        analyzer = _ANALYZER if body.analyzer is msgspec.UNSET else body.analyzer
        if analyzer not in TEXT_ANALYZERS:
            _refuse(f"{analyzer!r} is not a text analyzer: use one of {', '.join(TEXT_ANALYZERS)}", "/analyzer")
        return 0, analyzer
    if len(body.fields) > 1:
        _refuse("an index of type vector needs exactly one field; create one index for each", "/fields")
    if body.dimensions is msgspec.UNSET:
        _refuse("an index of type vector needs dimensions: the number of elements of each vector", "/dimensions")
    return body.dimensions, ""


def _refuse(detail: str, pointer: str) -> NoReturn:
    raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
