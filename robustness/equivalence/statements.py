"""Generates statements, each with its other spellings and with what the model expects of it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Any, Final

from robustness.equivalence.schemas import (
    ACCOUNTS,
    ARTICLES,
    AUDIT,
    HUB,
    JOURNAL,
    NESTED,
    PRODUCTS,
    SEARCHES,
    NumberedCollection,
)
from robustness.model_based.builder import Builder
from robustness.model_based.families import COMPOSED_FAMILIES, SMALL_FAMILIES, Family
from robustness.model_based.model.database import Database
from robustness.model_based.model.expressions import Expression
from robustness.model_based.model.values import Document
from robustness.model_based.oracle import Expectation, Rows


@dataclass(frozen=True)
class Statement:
    """A statement whose values are the bind parameters `@p0`, `@p1` and so on."""

    text: str
    params: Mapping[str, Any]
    expected: Expectation
    spellings: Mapping[str, str] = field(default_factory=dict)
    """Equivalent texts, by the name of their rewrite."""
    writes: Mapping[str, Document | None] = field(default_factory=dict)
    """What it leaves of some documents, by `_id`."""


Generator = Callable[[Database, Random], Statement]


class _ParameterBuilder(Builder):
    """Leaves it to the rewrites how values are passed."""

    def constant(self, draw: Callable[[Random], Any]) -> Expression:
        return self.parameter(draw(self.values))


def _model_query(family: Family, database: Database, random: Random) -> Statement:
    query = family.build(_ParameterBuilder(database, random.choice(family.collections), random, random))
    return Statement(query.body["query"], query.body["params"], query.expected())


class _Search:
    """The search for one document, which may not exist. The first has null values."""

    def __init__(self, collection: NumberedCollection, names: Sequence[str], random: Random) -> None:
        self.collection, self._names = collection.name, names
        self.number = random.choice((0, collection.size + 1, *random.sample(range(collection.size), 2)))
        self.exists, self.document = self.number < collection.size, collection.make(self.number)
        self.id = f"{collection.name}/{collection.key(self.number)}"
        whole = {**self.document, "_key": collection.key(self.number)}
        self.params = {f"p{at}": whole[name] for at, name in enumerate(names)} | {"p9": whole}
        self.can_nest = names[0] in self.document.get(NESTED, ())
        self.example = "{" + ", ".join([f"{name}: @p{at}" for at, name in enumerate(names)]) + "}"

    def condition(self, of: str) -> str:
        return " && ".join([f"{of}.{name} == @p{at}" for at, name in enumerate(self._names)])

    def loop(self, rest: str, writes: Mapping[str, Document | None]) -> Statement:
        """Return a loop over the match `d`, whose `rest` returns its number."""
        text, nested = [f"FOR d IN {self.collection} FILTER {self.condition(of)} {rest}" for of in ("d", f"d.{NESTED}")]
        spellings = {"nested attributes": nested} if self.can_nest else {}
        return Statement(text, self.params, Rows([[self.number] * self.exists]), spellings, writes)


def _lookup(search: _Search) -> Statement:
    return search.loop("RETURN d.n", {})


def _update(search: _Search) -> Statement:
    new = {**search.document, "seen": True} if search.exists else None
    return search.loop(f"UPDATE d WITH {{seen: true}} IN {search.collection} RETURN NEW.n", {search.id: new})


def _remove(search: _Search) -> Statement:
    return search.loop(f"REMOVE d IN {search.collection} RETURN OLD.n", {search.id: None})


def _upsert(search: _Search) -> Statement:
    def text(by: str) -> str:
        return f"UPSERT {by} INSERT @p9 UPDATE {{seen: true}} IN {search.collection} RETURN [OLD.n, NEW.n]"

    condition = f"FILTER {search.condition('CURRENT')}"
    spellings = {"filter": text(condition), "filter with inequality": text(f"{condition} && CURRENT.n != -1")}
    if search.can_nest:
        spellings["nested attributes"] = text(f"{{{NESTED}: {search.example}}}")
    rows = Rows([[[search.number if search.exists else None, search.number]]])
    new = {**search.document, "seen": True} if search.exists else search.document
    return Statement(text(search.example), search.params, rows, spellings, {search.id: new})


def _searching(build: Callable[[_Search], Statement], access: str, _: Database, random: Random) -> Statement:
    return build(_Search(*SEARCHES[access], random))


def _neighbor(_: Database, random: Random) -> Statement:
    """Whether some vertices are among the many neighbors of another."""
    direction, end = random.choice((("OUTBOUND", "_to"), ("INBOUND", "_from")))
    numbers = random.sample(range(1, ACCOUNTS.size), random.choice((1, 3)))
    ids = [f"{ACCOUNTS.name}/{ACCOUNTS.key(number)}" for number in numbers]
    operator, wanted = ("IN", ids) if ids[1:] else ("==", ids[0])
    text, on_vertex = [
        f"FOR v, e IN {direction} @p0 follows FILTER {one} {operator} @p1 RETURN v.n" for one in (f"e.{end}", "v._id")
    ]
    return Statement(text, {"p0": HUB, "p1": wanted}, Rows([numbers]), {"condition on the vertex": on_vertex})


def _either_unique_value(_: Database, random: Random) -> Statement:
    """An OR of two unique indexes, which finds none, one or two documents. The first has no phone."""
    owner, caller = [random.choice((0, 1, 2, ACCOUNTS.size + 1)) for _ in range(2)]
    text, swapped, nested = [
        f"FOR d IN {ACCOUNTS.name} FILTER {condition} RETURN d.n"
        for condition in (
            "d.mail == @p0 || d.phone == @p1",
            "d.phone == @p1 || d.mail == @p0",
            f"d.{NESTED}.mail == @p0 || d.{NESTED}.phone == @p1",
        )
    ]
    params = {"p0": ACCOUNTS.make(owner)["mail"], "p1": ACCOUNTS.make(caller)["phone"]}
    rows = Rows([[number for number in sorted({owner, caller}) if number < ACCOUNTS.size]])
    return Statement(text, params, rows, {"swapped operands": swapped, "nested attributes": nested})


def _indexed_word(_: Database, random: Random) -> Statement:
    """A search in a full-text index that was declared, and so is ready."""
    number = random.randrange(ARTICLES.size)
    text = f"FOR d IN {ARTICLES.name} SEARCH ANALYZER(d.text == @p0, 'text_en') RETURN d.n"
    return Statement(text, {"p0": f"w{number}"}, Rows([[number]]))


def _stored_revision(_: Database, random: Random) -> Statement:
    """A write that computes with the revision of a document that it only reads."""
    computed = "CONCAT(source._rev, SHA256(JSON_STRINGIFY(source)))"
    change = f"UPDATE 'k1' WITH {{n: IS_STRING({computed})}} IN {AUDIT.name}"
    follow_up = f"UPDATE 'k1' WITH {{n: NEW.n}} IN {JOURNAL.name}"
    text = f"LET source = DOCUMENT({PRODUCTS.name}, @p0) {change} {follow_up} RETURN NEW.n"
    key = PRODUCTS.key(random.randrange(PRODUCTS.size))
    return Statement(text, {"p0": key}, Rows([[True]]), writes={f"{AUDIT.name}/k1": {"n": True}})


def _audited_write(_: Database, random: Random) -> Statement:
    """A write whose new document, with its revision, is copied."""
    key = PRODUCTS.key(number := random.randrange(PRODUCTS.size))
    copy = f"INSERT {{_key: 'copy', after: NEW}} INTO {AUDIT.name} OPTIONS {{overwriteMode: 'replace'}}"
    text = f"UPDATE @p0 WITH {{seen: true}} IN {PRODUCTS.name} {copy} RETURN NEW.after.n"
    writes = {f"{PRODUCTS.name}/{key}": {**PRODUCTS.make(number), "seen": True}}
    return Statement(text, {"p0": key}, Rows([[number]]), writes=writes)


OWN_FAMILIES: Final[Mapping[str, Generator]] = {
    **{
        f"{name}_by_{access}": partial(_searching, build, access)
        for name, build in {"lookup": _lookup, "update": _update, "remove": _remove, "upsert": _upsert}.items()
        for access in SEARCHES
    },
    "either_unique_value": _either_unique_value,
    "neighbor": _neighbor,
    "indexed_word": _indexed_word,
    "stored_revision": _stored_revision,
    "audited_write": _audited_write,
}
MODEL_FAMILIES: Final[Mapping[str, Generator]] = {
    name: partial(_model_query, family)
    for name, family in {**SMALL_FAMILIES, **COMPOSED_FAMILIES}.items()
    if name not in ("batch_get", "vector_search")  # these are not AQL
}
FAMILIES: Final = {**OWN_FAMILIES, **MODEL_FAMILIES}
