"""A worker's requests about column files. Each docstring ends with the type of the reply."""

from __future__ import annotations

from typing import Final

import msgspec


class WatchCollections(msgspec.Struct, array_like=True, frozen=True, tag=110):
    """Track writes to those that are large, so that a later snapshot can build their column files: no value."""

    number: int
    collections: list[int]
    table_names: list[tuple[str, ...]] = []
    """For each, the names of its table file, if it is for those."""


class ReportScan(msgspec.Struct, array_like=True, frozen=True, tag=20):
    """Report a full scan of some attributes of a large collection: no value."""

    number: int
    collection: int
    names: tuple[str, ...]
    is_search: bool = False
    """Whether it is instead a search that may need them, in a collection of any size."""


class FindColumns(msgspec.Struct, array_like=True, frozen=True, tag=21):
    """Find a column file with some attributes of a collection: `DerivedFileInfo | None`."""

    number: int
    collection: int
    names: tuple[str, ...]
    reads_all: bool = False
    """Whether the query reads the whole collection before it returns a row; or for a search, takes as long without."""
    is_search: bool = False
    """Whether they are for the row mask or the facets of a search."""


ALL_ATTRIBUTES: Final = ("[*]",)
"""The names of a table file, which no path has. It is a column file for SQL, in another format.

That of a restriction has its `read_digest` as a second name, and only what is visible under it.
"""


class FindTableFile(msgspec.Struct, array_like=True, frozen=True, tag=172):
    """Find the table file of a collection in some shards, or have it replaced: `DerivedFileInfo | None`."""

    number: int
    collection: int
    names: tuple[str, ...]
    shards: list[int]
    is_outdated: bool = False


class DerivedFileInfo(msgspec.Struct, array_like=True, frozen=True):
    """A column file and the keys written since it was built; or, with `build_attributes`, a file to build.

    A build may start from the file `base_path`; `changed` then holds the keys written since that one.
    """

    path: str
    changed: list[bytes] = []
    build_attributes: tuple[str, ...] = ()
    base_path: str = ""
    values_max: int = 0
    """The build gives up on an attribute with more distinct values."""
    is_eager: bool = False
    """Whether the build takes the place of a scan, at about the same cost."""


NOT_WRITTEN: Final = -1
"""The reported size of a file that could not be written, as on a full disk."""


class ReportColumnsBuilt(msgspec.Struct, array_like=True, frozen=True, tag=22):
    """Report a built column file; size 0 if the attributes `names` have too many distinct values: no value."""

    number: int
    path: str
    names: tuple[str, ...]
    rows: int = 0
    size: int = 0


ColumnRequest = WatchCollections | ReportScan | FindColumns | FindTableFile | ReportColumnsBuilt
