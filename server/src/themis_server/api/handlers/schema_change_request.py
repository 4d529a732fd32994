"""Parses the request of a schema change, with the rules of the operations that set one definition.

The definitions are decoded one by one, so that a lenient change can leave out whichever is refused.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec import UNSET, Raw, UnsetType
from msgspec.structs import replace

from themis_server._generated import models
from themis_server.api.calls.call import SMALL_BODY_BYTES_MAX
from themis_server.api.handlers.graph import graph_record
from themis_server.api.handlers.index_definition import global_index_name
from themis_server.api.handlers.indexes import IndexHandlers
from themis_server.api.handlers.schemas import SchemaHandlers, with_kept_constraints
from themis_server.api.messages.codec import check_at_most, decode_body
from themis_server.api.parsers.foreign_keys import FOREIGN_KEYS_MAX
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schema_changes import ConstraintKind
from themis_server.metadata.catalog.schemas import CHECKS_MAX, SchemaRecord
from themis_server.schema_changes.request import (
    Omissions,
    Request,
    WantedCollection,
    WantedGraph,
    located,
    require_few_collections,
)
from themis_server.security.rights import Principal

_DEFINITIONS_MAX: Final = 1000
"""Of each kind in one collection, before the refused ones are left out."""
_LISTED_MAX: Final = 10_000
_NAME_CHARS_MAX: Final = 100
_PARTS_MAX: Final = {"generated": CHECKS_MAX, "checks": CHECKS_MAX, "foreign_keys": FOREIGN_KEYS_MAX}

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


class _Part(NamedTuple):
    """A generator, check or foreign key of a schema."""

    kind: ConstraintKind
    name: str
    key: str
    value: Raw


_encode: Final = msgspec.json.encode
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
        for member in "collections", "graphs", "drop_graphs":
            check_at_most(getattr(body, member), f"/{member}", _LISTED_MAX)
        require_few_collections(sum([not one.drop for one in body.collections]))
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
                graph = decode_body(_graph, _small(definition), strict=False)
                graphs.append(WantedGraph(graph.name, pointer, graph_record(graph, self._clock.unix_ms())))
            await asyncio.sleep(0)
        _require_distinct([*[one.name for one in graphs], *body.drop_graphs], "/graphs")
        return Request(collections, graphs, body.drop_graphs, body.label, body.lenient, omissions.found)

    async def _parse_indexes(
        self, name: QualifiedName, collection: _Collection, pointer: str, principal: Principal, omissions: Omissions
    ) -> dict[str, IndexRecord]:
        check_at_most(collection.indexes or (), f"{pointer}/indexes", _DEFINITIONS_MAX)
        parsed: dict[str, IndexRecord] = {}
        for at, raw in enumerate(collection.indexes or ()):
            with omissions.optional(own := f"{pointer}/indexes/{at}", name.collection, "index", _name_in(raw)):
                body = decode_body(_index, _small(raw), strict=False)
                index = await self._indexes.parse(name, body, principal)
                if index.is_global and body.name is UNSET:
                    index = replace(index, name=global_index_name(index.name, list(parsed.values())))
                parsed[own] = index
            await asyncio.sleep(0)
        return parsed

    async def _parse_schema(self, namespace: str, wanted: WantedCollection, raw: bytes, _: Omissions) -> SchemaRecord:
        with located(f"{wanted.pointer}/schema", f"the schema of {wanted.name}"):
            return await self._schemas.parse(namespace, raw)

    async def _parse_reduced(
        self, namespace: str, wanted: WantedCollection, raw: bytes, omissions: Omissions
    ) -> SchemaRecord:
        """Leave out those parts of a refused schema that are refused. Its primary key stays."""
        pointer = f"{wanted.pointer}/schema"
        if (record := await self._try_schema(namespace, raw)) is not None:
            return record
        with located(pointer, f"the schema of {wanted.name}"):
            parts = decode_body(_parts, raw, strict=False)
            for name in _PARTS_MAX:
                check_at_most(getattr(parts, name), f"/{name}", _DEFINITIONS_MAX)
        bare = kept = _SchemaParts(Raw(b"{}"), parts.primary_key, parts.primary_key_index)
        await self._parse_schema(namespace, wanted, _encode(bare), omissions)
        with omissions.optional(pointer, wanted.name, "schema", ""):
            await self._schemas.parse(namespace, _encode(shaped := replace(bare, schema=parts.schema)))
            kept = shaped

        async def accepted(base: _SchemaParts, member: str, given: Iterable[_Part], *, is_alone: bool) -> list[_Part]:
            """Return the parts that can be added to `base`: each alone, or with the earlier ones."""
            found: list[_Part] = []
            for part in given:
                with omissions.optional(pointer, wanted.name, part.kind, part.name):
                    if len(found) == _PARTS_MAX[member]:
                        detail = f"a schema has at most {len(found)} members in {member}; remove or combine some"
                        raise ThemisServerError(ErrorCode.INVALID_BODY, detail)
                    tried = [part] if is_alone else [*found, part]
                    await self._schemas.parse(namespace, _encode(_with_parts(base, member, tried)))
                    found.append(part)
                await asyncio.sleep(0)
            return found

        # Parts are tried alone, so that each costs no more than its size. Only checks never conflict with others.
        valid = {name: await accepted(bare, name, _parts_of(parts, name), is_alone=True) for name in _PARTS_MAX}
        for member in "generated", "foreign_keys":
            together = _encode(_with_parts(kept, member, valid[member]))
            if valid[member] and await self._try_schema(namespace, together) is None:
                valid[member] = await accepted(kept, member, valid[member], is_alone=False)
            kept = _with_parts(kept, member, valid[member])
        return await self._parse_schema(
            namespace, wanted, _encode(_with_parts(kept, "checks", valid["checks"])), omissions
        )

    async def _try_schema(self, namespace: str, raw: bytes) -> SchemaRecord | None:
        parsed = None
        with Omissions(is_lenient=True).optional("", "", "schema", ""):
            parsed = await self._schemas.parse(namespace, raw)
        return parsed  # noqa: RET504 - the block suppresses a refusal


def _parts_of(parts: _SchemaParts, member: str) -> Iterator[_Part]:
    if member == "foreign_keys":
        return (_Part("foreign_key", _name_in(key), "", key) for key in parts.foreign_keys)
    if member == "checks":
        return (_Part("check", name, name, check) for name, check in parts.checks.items())
    return (_Part("schema", f"generator {name}", name, generator) for name, generator in parts.generated.items())


def _with_parts(base: _SchemaParts, member: str, parts: Sequence[_Part]) -> _SchemaParts:
    if member == "foreign_keys":
        return replace(base, foreign_keys=[part.value for part in parts])
    return replace(base, **{member: {part.key: part.value for part in parts}})


def _small(definition: Raw) -> bytes:
    """Return a definition, which may be as large as the operation that sets it alone allows."""
    if len(definition) > SMALL_BODY_BYTES_MAX:
        detail = f"it has {len(definition):,} bytes, and the limit is {SMALL_BODY_BYTES_MAX:,}; shorten it"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail)
    return bytes(definition)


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


def _require_distinct(names: Iterable[str], pointer: str) -> None:
    for name, count in Counter(names).items():
        if count > 1:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"{name!r} is listed twice", pointer=pointer)
