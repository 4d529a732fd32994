"""What a statement and a concurrent change of its collection may leave behind: the result of some serial order."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from copy import deepcopy
from typing import Any, Final, NamedTuple

State = dict[str, dict[str, int]]
"""By collection and key, the attribute `n` of each document."""
Change = Callable[[State], None]
"""One atomic change of the catalog."""

LIVE: Final = "live"
_PAUSE: Final = "LET n = d.n + TO_NUMBER(SLEEP(d._key == 'k0' ? 0.8 : 0))"


class Statement(NamedTuple):
    """A statement on `LIVE`, and the function that applies it and returns its rows."""

    text: str
    apply: Callable[[State], list[Any]]
    creates: bool = False
    """Whether it creates a missing collection, where the namespace allows that."""


def _increment(state: State) -> list[Any]:
    state[LIVE] = {key: n + 1 for key, n in state[LIVE].items()}
    return []


def _archive(state: State) -> list[Any]:
    state["archive"], state[LIVE] = state["archive"] | state[LIVE], {}
    return []


def _append(state: State) -> list[Any]:
    state[LIVE] |= {f"{key}+": n for key, n in state[LIVE].items()}
    return []


SLOW_STATEMENTS: Final = (
    Statement(f"FOR d IN live {_PAUSE} UPDATE d WITH {{n: n + 1}} IN live", _increment),
    Statement(f"FOR d IN live {_PAUSE} INSERT {{_key: d._key, n}} INTO archive REMOVE d IN live", _archive),
    Statement(f"FOR d IN live {_PAUSE} INSERT {{_key: CONCAT(d._key, '+'), n}} INTO live", _append),
    Statement(
        f"FOR d IN live {_PAUSE} SORT n RETURN [n, COLLECTION_COUNT(n >= 0 ? 'live' : '')]",
        lambda state: [[n, len(state[LIVE])] for n in sorted(state[LIVE].values())],
    ),
)


def large_insert(count: int) -> Statement:
    """Return a statement that inserts the given number of documents."""

    def apply(state: State) -> list[Any]:
        state.setdefault(LIVE, {}).update({f"new{n}": n for n in range(count)})
        return []

    return Statement(f"FOR n IN 0..{count - 1} INSERT {{_key: CONCAT('new', n), n}} INTO live", apply, creates=True)


def renamed(old: str, new: str) -> Change:
    """Return a rename."""
    return lambda state: state.update({new: state.pop(old)})


def replaced(collections: State) -> Change:
    """Return a creation, a truncate or a restore."""
    return lambda state: state.update(deepcopy(collections))


def dropped(state: State) -> None:
    """Drop `LIVE`."""
    del state[LIVE]


def serial_outcomes(
    initial: State, statement: Statement, changes: Sequence[Change], *, may_create: bool
) -> Iterator[tuple[list[Any] | None, State]]:
    """Yield the rows and the final state for each place of the statement; no rows if it finds no collection."""
    for place in range(len(changes) + 1):
        state = after(initial, changes[:place])
        rows = statement.apply(state) if LIVE in state or (may_create and statement.creates) else None
        yield rows, after(state, changes[place:])


def after(initial: State, changes: Sequence[Change]) -> State:
    """Return a state after some changes."""
    state = deepcopy(initial)
    for change in changes:
        change(state)
    return state
