"""Describes an AQL statement for the history. Erasing a document leaves the description, so it must hold no data."""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from themis_server.metadata.catalog.collection import MIGRATIONS
from themis_server.query.parser.normalized_text import normalize
from themis_server.query.parser.shapes import CHARACTERS_MAX, Shape, split_literals

DESCRIPTION_MAX: Final = 200
_LEXED_MAX: Final = 4000
"""The event loop lexes so many characters, apart from the literals."""
_ELLIPSIS: Final = "..."
_MIGRATION: Final = f"INSERT @migration_record INTO `{MIGRATIONS}`;\n"
"""What `themis migrate` puts before the statements of a file."""


@lru_cache(256)
def describe(text: str) -> str:
    """Return the start of a statement or script, in printable ASCII, without its values and comments."""
    statements = text.removeprefix(_MIGRATION)
    prefix = "migration: " if len(statements) < len(text) else ""
    return _describe(prefix, split_literals(statements[:CHARACTERS_MAX])[0], len(statements) > CHARACTERS_MAX)


@lru_cache(256)
def _describe(prefix: str, shape: Shape, is_cut: bool) -> str:
    """Statements that differ only in their literals are lexed once."""
    text = "''".join(shape)
    shown = prefix + normalize(text[:_LEXED_MAX], hides_quoted=True)[0]
    if is_cut or len(text) > _LEXED_MAX or len(shown) > DESCRIPTION_MAX:
        return shown[: DESCRIPTION_MAX - len(_ELLIPSIS)] + _ELLIPSIS
    return shown
