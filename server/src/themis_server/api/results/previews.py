"""Shortens documents for browsing: long strings are truncated and other large values omitted."""

from __future__ import annotations

from typing import Any, Final

import msgspec

_TEXT_MAX: Final = 200
_VALUE_BYTES_MAX: Final = 300
_MEMBERS_MAX: Final = 500

_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_text: Final = msgspec.json.Decoder(str).decode


def preview(document: bytes) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the shortened document, and the original sizes of the truncated or omitted members."""
    shown: dict[str, Any] = {}
    cut: dict[str, int] = {}
    for name, raw in _members(document).items():
        size = len(bytes(raw))
        if len(shown) == _MEMBERS_MAX:
            cut[name] = size
        elif size <= _VALUE_BYTES_MAX:
            shown[name] = raw
        else:
            cut[name] = size
            if bytes(raw).startswith(b'"'):
                shown[name] = _text(raw)[:_TEXT_MAX]
    return shown, cut
