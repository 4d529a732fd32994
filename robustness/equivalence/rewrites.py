"""Rewrites a statement in ways that must not matter: how it gets its values, what encloses it, and how it is sent."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from random import Random
from typing import Any, Final, NamedTuple

from robustness.equivalence.schemas import AUDIT, JOURNAL
from robustness.equivalence.statements import Statement
from robustness.model_based.builder import AQL
from robustness.model_based.client import Request
from robustness.model_based.model.expressions import literal

SCRIPT: Final = "script"
"""The statement by itself, which makes a read-only script of one that only reads."""
WRITING_SCRIPT: Final = "script that has written"
TRANSACTION: Final = "transaction"
WRITTEN_SHARDS: Final = 1
"""What the first statement of a `WRITING_SCRIPT` needs: equal keys are in one shard."""
_EARLIER_WRITE: Final = (
    f"UPDATE 'k0' WITH {{n: RAND()}} IN {JOURNAL.name} UPDATE 'k0' WITH {{after: NEW}} IN {AUDIT.name}"
)
_PARAMETER: Final = re.compile(r"@(p\d+)")
_COMBINATIONS: Final = 2


class Form(NamedTuple):
    """A statement after some rewrites."""

    rewrites: tuple[str, ...]
    text: str
    params: Mapping[str, Any]

    def request(self, number: int) -> Request:
        """Return a request that runs it. A transaction is not committed.

        Its number keeps it out of the result cache. The option `cache` would also disable the row masks of searches.
        """
        body = {"query": self.text, "params": self.params, "options": {"max_warning_count": 10 + number % 900}}
        if TRANSACTION in self.rewrites:
            return Request("POST", "/transactions/query", {"statement": body})
        return Request("POST", "/transactions/script" if {SCRIPT, WRITING_SCRIPT} & {*self.rewrites} else AQL, body)


def _literals(text: str, params: Mapping[str, Any]) -> str:
    return _PARAMETER.sub(lambda found: literal(params[found[1]]).text, text)


def _variables(text: str, params: Mapping[str, Any]) -> str:
    return "".join([f"LET {name} = @{name} " for name in params]) + _past_collect(_PARAMETER.sub(r"\1", text))


def _row_values(text: str, params: Mapping[str, Any]) -> str:
    row = ", ".join([f"{name}: @{name}" for name in params])
    return f"FOR given IN [{{{row}}}] " + _past_collect(_PARAMETER.sub(r"given.\1", text))


def _past_collect(text: str) -> str:
    """A COLLECT hides the earlier variables of its own query, but not those of an outer one."""
    return f"FOR collected IN ({text}) RETURN collected" if "COLLECT" in text else text


_VALUES: Final[Mapping[str, Callable[[str, Mapping[str, Any]], str]]] = {
    "literals": _literals,
    "variables": _variables,
    "values of a row": _row_values,
}
_ENCLOSURES: Final = {
    "LET": "LET results = ({}) FOR result IN results RETURN result",
    "subquery": "FOR result IN ({}) RETURN result",
    "union": "FOR result IN UNION(({}), []) RETURN result",
    "loop of one row": "FOR once IN [1] {}",
}
_REQUESTS: Final = (SCRIPT, WRITING_SCRIPT, TRANSACTION)


def rewritten(statement: Statement, *rewrites: str) -> Form:
    """Apply rewrites in order."""
    text = statement.text
    for name in rewrites:
        if name in _VALUES:
            text = _VALUES[name](text, _used(text, statement.params))
        elif name in _ENCLOSURES:
            text = _ENCLOSURES[name].format(text)
        elif name == WRITING_SCRIPT:
            text = f"{_EARLIER_WRITE}; {text}"
        elif name not in _REQUESTS:
            text = statement.spellings[name]
    return Form(rewrites, text, _used(text, statement.params))


def forms_of(statement: Statement, random: Random) -> Iterator[Form]:
    """Yield the result of each rewrite, and of some random combinations."""
    kinds = [list(kind) for kind in (statement.spellings, _VALUES, _ENCLOSURES, _REQUESTS) if kind]
    yield from [rewritten(statement, name) for kind in kinds for name in kind]
    for _ in range(_COMBINATIONS):
        chosen = sorted(random.sample(kinds, random.randint(2, len(kinds))), key=kinds.index)
        yield rewritten(statement, *map(random.choice, chosen))


def _used(text: str, params: Mapping[str, Any]) -> dict[str, Any]:
    return {name: params[name] for name in _PARAMETER.findall(text)}
