"""The ways in which a cluster can hold the application's data."""

from __future__ import annotations

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Final, Literal, NamedTuple

from benchmarks.application import data
from benchmarks.application.data import Sizes
from benchmarks.load.rows import store
from themis import ThemisClient

_TENANTS: Final = 12
_TENANT: Final = Sizes(900)
"""About 1,800 documents."""
_UNIQUE: Final = frozenset({"email", "phone", "handle", "token"})
_LOOKUP_FIELDS: Final = frozenset({"user", "author", "topic", "_from", "_to"})
_BUILDS_MAX: Final = 8
_BUILD_TIMEOUT_S: Final = 600


class Layout(NamedTuple):
    """Namespaces that each hold a copy of the data."""

    name: str
    namespaces: Sequence[str]
    sizes: Sizes
    placement: Literal["hashed", "colocated"] = "hashed"
    global_fields: frozenset[str] = frozenset()
    """The indexes that begin with one of these are global."""


def layouts(sizes: Sizes) -> tuple[Layout, Layout, Layout]:
    """Return a hashed namespace, the same with global indexes, and small colocated tenants."""
    return (
        Layout("hashed", ["hashed"], sizes),
        Layout("global indexes", ["indexed"], sizes, global_fields=_LOOKUP_FIELDS),
        Layout("colocated", [f"tenant{number}" for number in range(_TENANTS)], _TENANT, "colocated"),
    )


def load(client: ThemisClient, port: int, layout: Layout, scratch: Path) -> None:
    """Create a layout's namespaces, documents and indexes."""
    tables = data.write_files(scratch, layout.sizes)
    with ThreadPoolExecutor(_BUILDS_MAX) as threads:
        builds = []
        for namespace in layout.namespaces:
            client.create_namespace(namespace, placement=layout.placement, auto_create_collections=True)
            for rows in tables:
                store(port, data.urns(rows.name, namespace), rows)
            builds += [threads.submit(_build_index, client, layout, namespace, *index) for index in data.indexes()]
        for build in builds:
            build.result()


def _build_index(client: ThemisClient, layout: Layout, namespace: str, collection: str, fields: Sequence[str]) -> None:
    client.create_index(
        collection,
        list(fields),
        unique=fields[0] in _UNIQUE,
        scope="global" if fields[0] in layout.global_fields else "local",
        wait=True,
        namespace=namespace,
        timeout=_BUILD_TIMEOUT_S,
    )
