"""Names in SQL, which ignores the case of ASCII letters even within quotes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from itertools import count
from typing import Final

FILE_PREFIX: Final = "themis://"
"""Before the name of a file, in the query of a table."""


def identifier(name: str) -> str:
    """Quote a name for SQL."""
    return '"' + name.replace('"', '""') + '"'


def literal(text: str) -> str:
    """Quote a string for SQL."""
    return "'" + text.replace("'", "''") + "'"


def folded(name: str) -> bytes:
    """Return what is equal for names that SQL cannot tell apart."""
    return name.encode().lower()


def distinct_names(*ranks: Sequence[str]) -> list[str]:
    """Return a name that SQL can tell from the others for each one of some lists, in their order.

    A name stays if no other in its own or an earlier list is like it. Otherwise it gets a number, so that a statement
    that uses it fails, and does not read the wrong one.
    """
    taken = {folded(name) for rank in ranks for name in rank}
    seen, found = Counter[bytes](), []
    for rank in ranks:
        seen.update(map(folded, rank))
        for name in rank:
            if seen[folded(name)] == 1 and name and "\0" not in name:
                found.append(name)
                continue
            numbered = (f"{name}_{number}".replace("\0", "_") for number in count(1))
            found.append(next(one for one in numbered if folded(one) not in taken))
            taken.add(folded(found[-1]))
    return found
