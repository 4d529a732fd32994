"""Which values a declared vector index admits: those that a search can find, and null."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_vector: Final = msgspec.json.Decoder(list[float] | None).decode
_SHOWN_CHARS: Final = 40


class VectorAttribute(NamedTuple):
    """The top-level attribute of a declared vector index."""

    index_name: str
    name: str
    dimensions: int

    def problem(self, document: bytes) -> str | None:
        """Return why no search would find the value in a document or a merge patch; None if it is fine or absent."""
        if (text := _members(document).get(self.name)) is None:
            return None
        try:
            vector = _vector(text)
        except msgspec.ValidationError:
            shown = bytes(text).decode()
            return f"is {shown[:_SHOWN_CHARS]}{'…' if shown[_SHOWN_CHARS:] else ''}, not an array of numbers"
        if vector is None or len(vector) == self.dimensions:
            return None
        return f"has {len(vector)} number{'' if len(vector) == 1 else 's'}"
