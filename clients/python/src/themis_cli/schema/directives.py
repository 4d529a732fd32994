"""The comment lines by which a file consents to something, such as `# themis: allow-drop PATH`.

They change only whether a file may run, so they can be added to a migration that has run.
"""

from __future__ import annotations

import re
from typing import Final

__all__ = ["ALLOW_DROP", "NO_TRANSACTION", "VALID_CHECKSUM", "arguments_of", "is_atomic", "without_directives"]

ALLOW_DROP: Final = "allow-drop"
NO_TRANSACTION: Final = "no-transaction"
VALID_CHECKSUM: Final = "valid-checksum"
_DIRECTIVE: Final = re.compile(
    rf"^_*(?:#|//)_*themis:_*(?:({NO_TRANSACTION})|({ALLOW_DROP}|{VALID_CHECKSUM})_+(\S.*?))_*$\n?".replace(
        "_", r"[^\S\n]"
    ),
    re.MULTILINE,
)


def arguments_of(directive: str, text: str) -> set[str]:
    """Return the arguments with which a file has a directive."""
    return {argument for _, name, argument in _DIRECTIVE.findall(text) if name == directive}


def is_atomic(text: str) -> bool:
    """Whether a file must be applied entirely or not at all."""
    return not any(found[1] for found in _DIRECTIVE.finditer(text))


def without_directives(text: str) -> str:
    """Return a file as it was before its directives were added."""
    return _DIRECTIVE.sub("", text)
