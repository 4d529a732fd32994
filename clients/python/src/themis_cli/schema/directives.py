"""The comment lines by which a file consents to something, such as `# themis: allow-drop PATH`.

They change only whether a file may run, so they can be added to a migration that has run.
"""

from __future__ import annotations

import re
from typing import Final

__all__ = ["ALLOW_DROP", "NO_TRANSACTION", "allowed_drops", "is_atomic", "without_directives"]

ALLOW_DROP: Final = "themis: allow-drop"
NO_TRANSACTION: Final = "themis: no-transaction"
_DIRECTIVE: Final = re.compile(
    r"^_*(?:#|//)_*themis:_*(?:no-transaction|allow-drop_+(\S.*?))_*$\n?".replace("_", r"[^\S\n]"), re.MULTILINE
)


def allowed_drops(text: str) -> set[str]:
    """Return the paths of the drops that a file consents to."""
    return set(_DIRECTIVE.findall(text)) - {""}


def is_atomic(text: str) -> bool:
    """Whether a file must be applied entirely or not at all."""
    return "" not in _DIRECTIVE.findall(text)


def without_directives(text: str) -> str:
    """Return a file as it was before its directives were added."""
    return _DIRECTIVE.sub("", text)
