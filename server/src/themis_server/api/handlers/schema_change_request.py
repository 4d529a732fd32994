"""Parses the request of a schema change, with the rules of the operations that set one definition.

The definitions are decoded one by one, so that a lenient change can leave out whichever is refused.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Annotated, Any, Final

import msgspec
from msgspec import UNSET, Raw, UnsetType

from themis_server._generated import models
from themis_server.api.codec import check_count, decode_body
from themis_server.api.handlers.graph import graph_record
from themis_server.api.handlers.index_definition import global_index_name
from themis_server.api.handlers.indexes import IndexHandlers
from themis_server.api.handlers.schemas import SchemaHandlers, with_kept_constraints
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schema_changes import ConstraintKind
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.schema_changes.request import Omissions, Request, WantedCollection, WantedGraph, located
from themis_server.security.rights import Principal

_DEFINITIONS_MAX: Final = 1000
"""Of each kind in one collection, before the refused ones are left out."""
_LISTED_MAX: Final = 10_000
_NAME_CHARS_MAX: Final = 100

_Name = Annotated[str, msgspec.Meta(pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]


class _Collection(msgspec.Struct, forbid_unknown_fields=True):
    name: _Name
    model: models.Model | None = None
    options: models.CollectionOptionsChange | None = None
    schema: Raw | UnsetType = UNSET
    drop_schema: bool = False
    indexes: list[Raw] | None = None
    drop: bool = False
    load: bool = False
    replace: bool = False

    @property
    def has_schema(self) -> bool:
        return self.schema is not UNSET and bytes(self.schema) != b"null"

    @property
    def keeps_constraints(self) -> bool:
        """A whole definition, as from a schema file, keeps none."""
        is_whole = self.model is not None and self.options is not None and self.indexes is not None
        return self.has_schema and not (self.load or is_whole)


class _Body(msgspec.Struct, forbid_unknown_fields=True):
    collections: list[_Collection] = []
    graphs: list[Raw] = []
    drop_graphs: list[_Name] = []
    label: Annotated[str, msgspec.Meta(max_length=1000)] = ""
    lenient: bool = False


class _SchemaParts(msgspec.Struct, forbid_unknown_fields=True, omit_defaults=True):
    schema: Raw
    primary_key: list[Raw] = []
    primary_key_index: bool | UnsetType = UNSET
    generated: dict[str, Raw] = {}
    checks: dict[str, Raw] = {}
    foreign_keys: list[Raw] = []


_body: Final = msgspec.json.Decoder(_Body)
_parts: Final = msgspec.json.Decoder(_SchemaParts)
_index: Final = msgspec.json.Decoder(models.IndexCreate)
_graph: Final = msgspec.json.Decoder(models.GraphCreate)


class RequestParser:
    """Its methods raise invalid_body, with a pointer into the request."""

    def __init__(self, indexes: IndexHandlers, schemas: SchemaHandlers, clock: Clock, *, strict_json: bool) -> None:
        self._indexes = indexes
        self._schemas = schemas
        self._clock = clock
        self._strict_json = strict_json

    async def parse(self, namespace: str, raw: bytes, principal: Principal) -> Request:
        """Return a request."""
        body = decode_body(_body, raw, strict=self._strict_json)
        for pointer, listed in ("/collections", body.collections), ("/graphs", body.graphs):
            _require_at_most(listed, pointer, _LISTED_MAX)
        _require_distinct([one.name for one in body.collections], "/collections")
        omissions, collections, graphs = Omissions(is_lenient=body.lenient), [], []
        current = (
            await self._schemas.current(namespace) if any(one.keeps_constraints for one in body.collections) else {}
        )
        for at, one in enumerate(body.collections):
            wanted = _wanted(one, pointer := f"/collections/{at}")
            if one.indexes is not None:
                name = QualifiedName(namespace, one.name)
                wanted = wanted._replace(indexes=await self._parse_indexes(name, one, pointer, principal, omissions))
            if one.schema is not UNSET and one.has_schema:
                if one.keeps_constraints:
                    wanted = wanted._replace(amended=current.get(one.name, SchemaRecord()))
                schema = with_kept_constraints(bytes(one.schema), wanted.amended)
                parse = self._parse_reduced if body.lenient else self._parse_schema
                wanted = wanted._replace(schema=await parse(namespace, wanted, schema, omissions))
            collections.append(wanted)
            await asyncio.sleep(0)
        for at, definition in enumerate(body.graphs):
            with omissions.optional(pointer := f"/graphs/{at}", "", "graph", _name_in(definition)):
                graph = decode_body(_graph, bytes(definition), strict=False)
                graphs.append(WantedGraph(graph.name, pointer, graph_record(graph, self._clock.unix_ms())))
        _require_distinct([*[one.name for one in graphs], *body.drop_graphs], "/graphs")
        return Request(collections, graphs, body.drop_graphs, body.label, body.lenient, omissions.found)

    async def _parse_indexes(
        self, name: QualifiedName, collection: _Collection, pointer: str, principal: Principal, omissions: Omissions
    ) -> dict[str, IndexRecord]:
        _require_at_most(collection.indexes or (), f"{pointer}/indexes", _DEFINITIONS_MAX)
        parsed: dict[str, IndexRecord] = {}
        for at, raw in enumerate(collection.indexes or ()):
            with omissions.optional(own := f"{pointer}/indexes/{at}", name.collection, "index", _name_in(raw)):
                body = decode_body(_index, bytes(raw), strict=False)
                index = await self._indexes.parse(name, body, principal)
                if index.is_global and body.name is UNSET:
                    index = msgspec.structs.replace(index, name=global_index_name(index.name, list(parsed.values())))
                parsed[own] = index
        return parsed

    async def _parse_schema(self, namespace: str, wanted: WantedCollection, raw: bytes, _: Omissions) -> SchemaRecord:
        with located(f"{wanted.pointer}/schema", f"the schema of {wanted.name}"):
            return await self._schemas.parse(namespace, raw)

    async def _parse_reduced(
        self, namespace: str, wanted: WantedCollection, raw: bytes, omissions: Omissions
    ) -> SchemaRecord:
        """Add the parts of a refused schema to its primary key one by one, and keep those that are accepted."""
        pointer = f"{wanted.pointer}/schema"
        whole = Omissions(is_lenient=True)
        with whole.optional(pointer, wanted.name, "schema", ""):
            record = await self._schemas.parse(namespace, raw)
        if not whole.found:
            return record
        with located(pointer, f"the schema of {wanted.name}"):
            parts = decode_body(_parts, raw, strict=False)
            for name in ("generated", "checks", "foreign_keys"):
                _require_at_most(getattr(parts, name), f"/{name}", _DEFINITIONS_MAX)
        kept = _SchemaParts(Raw(b"{}"), parts.primary_key, parts.primary_key_index)
        record = await self._parse_schema(namespace, wanted, msgspec.json.encode(kept), omissions)
        for kind, name, member, value in _parts_of(parts):
            with omissions.optional(pointer, wanted.name, kind, name):
                known = getattr(kept, member)
                joined = value if member == "schema" else known + value if member == "foreign_keys" else known | value
                extended = msgspec.structs.replace(kept, **{member: joined})
                record, kept = await self._schemas.parse(namespace, msgspec.json.encode(extended)), extended
            await asyncio.sleep(0)
        return record


def _parts_of(parts: _SchemaParts) -> Iterator[tuple[ConstraintKind, str, str, Any]]:
    """Yield the kind and name of each optional part, with the member that it extends, and by what."""
    yield "schema", "", "schema", parts.schema
    for name, generator in parts.generated.items():
        yield "schema", f"generator {name}", "generated", {name: generator}
    for name, check in parts.checks.items():
        yield "check", name, "checks", {name: check}
    for key in parts.foreign_keys:
        yield "foreign_key", _name_in(key), "foreign_keys", [key]


def _wanted(body: _Collection, pointer: str) -> WantedCollection:
    defines = body.has_schema or body.drop_schema or body.load or body.options is not None or body.indexes is not None
    for is_wrong, detail in (
        (
            body.drop and defines,
            "a collection that is dropped takes no definitions; to replace it, set load and replace",
        ),
        (body.drop_schema and body.has_schema, "drop_schema excludes schema; leave out one of them"),
        (body.replace and not body.load, "replace needs load; set both, or neither"),
    ):
        if is_wrong:
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
    options = {} if body.options is None else msgspec.to_builtins(body.options)
    schema = SchemaRecord() if body.drop_schema else None
    return WantedCollection(body.name, pointer, body.model, options, schema, None, body.drop, body.load, body.replace)


def _name_in(definition: Raw) -> str:
    """Return the name in a definition that may be invalid; without one, its fields."""
    parsed = msgspec.json.decode(definition)
    name = parsed.get("name") or parsed.get("fields") if isinstance(parsed, dict) else None
    return (f"on {', '.join(map(str, name))}" if isinstance(name, list) else str(name or ""))[:_NAME_CHARS_MAX]


def _require_at_most(items: Sequence[object], pointer: str, most: int) -> None:
    if items:
        check_count(items, pointer, most)


def _require_distinct(names: Iterable[str], pointer: str) -> None:
    for name, count in Counter(names).items():
        if count > 1:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"{name!r} is listed twice", pointer=pointer)
