"""Tab completion of keywords, functions, collections, variables and attributes sampled from documents."""

from __future__ import annotations

import math
import re
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from themis import ThemisClient, ThemisError
from themis.hooks import logger
from themis_cli.shell.dot_commands import COMMANDS
from themis_cli.shell.manual import signature
from themis_cli.shell.session import Session
from themis_cli.shell.statements import Token, tokenize
from themis_cli.shell.writers import is_object

__all__ = ["CompletionSource", "Suggestion"]

_T = TypeVar("_T")
_Candidate: TypeAlias = tuple[str, str]
"""A completion candidate and its description."""

_FETCH_TIMEOUT_S: Final = 2
_CACHE_TTL_S: Final = 15.0
"""How long metadata from the server is cached."""
_SAMPLE: Final = "FOR d IN @@collection LIMIT 20 RETURN d"
_PREFIX_MIN: Final = 2
_PLAIN_NAME: Final = re.compile(r"[A-Za-z_]\w*", re.ASCII)
# Keywords that are followed by a collection name.
_BEFORE_COLLECTIONS: Final = frozenset(("IN", "INTO"))
_DECLARING_KEYWORDS: Final = frozenset(("FOR", "LET", "COLLECT", "INTO"))
_TYPES: Final = {
    "dict": "object",
    "list": "array",
    "str": "string",
    "bool": "bool",
    "int": "number",
    "float": "number",
}


class Suggestion(NamedTuple):
    """A completion for the text before the cursor.

    Attributes:
        text: The text to insert.
        replaces: The number of characters before the cursor that it replaces.
        description: A short description.
    """

    text: str
    replaces: int
    description: str = ""


class CompletionSource:
    """Suggests completions from cached server metadata, fetched with a short timeout. Called from any thread.

    Attributes:
        keywords: The reserved words in upper case; empty until `load_keywords` has run.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self.keywords: frozenset[str] = frozenset()
        self._cache: dict[tuple[str, ...], tuple[float, Any]] = {}

    def load_keywords(self) -> None:
        """Fetch the language's keywords from the server."""
        self.keywords = frozenset(word for word, _ in self._keywords())

    def suggest(self, before: str) -> Iterator[Suggestion]:
        """Yield the completions for the text before the cursor."""
        found = list(tokenize(before))
        if not found or found[-1].is_open or found[-1].kind == "comment":
            return
        prefix = found.pop().text if found[-1].kind == "word" else ""
        terms = [token.text for token in found if token.kind not in ("space", "comment")]
        if terms == ["."]:
            yield from _matching(f".{prefix}", [(name, command.description) for name, command in COMMANDS.items()])
        elif terms == [".", "help"]:
            yield from _matching(prefix, [*self._keywords(), *self._functions()])
        elif terms == [".", "namespace"]:
            yield from _matching(prefix, self._namespaces())
        elif path := _path(found):
            yield from _matching(prefix, self._attributes(terms, path))
        elif terms and terms[-1].upper() in _BEFORE_COLLECTIONS:
            yield from _matching(prefix, [*self._collections(), *_variables(terms)])
        elif len(prefix) >= _PREFIX_MIN:
            calls = [(f"{name}(", description) for name, description in self._functions()]
            yield from _matching(prefix, [*_variables(terms), *self._keywords(), *calls])

    # Server metadata

    def _keywords(self) -> list[_Candidate]:
        return self._cached(("keywords",), lambda _: [(word, "") for word in self._session.language().keywords])

    def _functions(self) -> list[_Candidate]:
        return self._cached(
            ("functions",),
            lambda _: [
                (name, f"{signature(function)}  {function.summary}")
                for function in self._session.language().functions
                for name in (function.name, *function.aliases)
            ],
        )

    def _namespaces(self) -> list[_Candidate]:
        return self._cached(("namespaces",), lambda client: [(item.name, "") for item in client.list_namespaces()])

    def _collections(self) -> list[_Candidate]:
        namespace = self._session.client.namespace
        return self._cached(
            ("collections", namespace),
            lambda client: [(_name(item.name), item.model) for item in client.list_collections()],
        )

    def _attributes(self, terms: Sequence[str], path: Sequence[str]) -> list[_Candidate]:
        """Return the attributes under a path, sampled from the collection that its variable iterates over."""
        collection = _collection_of(path[0], terms)
        if not collection:
            return []
        sample = self._cached(
            ("sample", self._session.client.namespace, collection),
            lambda client: list(client.query(_SAMPLE, {"@collection": collection})),
        )
        found: dict[str, str] = {}
        for document in sample:
            value = document
            for name in path[1:]:
                value = value.get(name) if is_object(value) else None
            if is_object(value):
                for name, member in value.items():
                    kind = _TYPES.get(type(member).__name__)
                    found[_name(name)] = kind or found.get(_name(name), "")
        return list(found.items())

    def _cached(self, key: tuple[str, ...], fetch: Callable[[ThemisClient], list[_T]]) -> list[_T]:
        """Fetch from the server, or return the cached result while it is fresh."""
        fetched_at, cached = self._cache.get(key, (-math.inf, []))
        result: list[_T] = cached
        if time.monotonic() - fetched_at > _CACHE_TTL_S:
            try:
                result = fetch(self._session.client.with_options(timeout=_FETCH_TIMEOUT_S))
            except ThemisError as error:
                # Completion is best effort; running the query reports the error.
                logger.debug("no suggestions: %s", error)
                result = []
            self._cache[key] = time.monotonic(), result
        return result


def _matching(prefix: str, words: Iterable[_Candidate]) -> Iterator[Suggestion]:
    wanted = prefix.lower()
    for word, description in words:
        if word.lower().startswith(wanted):
            yield Suggestion(word, len(prefix), description)


def _name(name: str) -> str:
    return name if _PLAIN_NAME.fullmatch(name) else f"`{name}`"


def _path(found: Sequence[Token]) -> list[str]:
    """Return the names before the last dot: `a.b.` gives a, b. Empty if there is no dot."""
    path: list[str] = []
    index = len(found) - 1
    while index > 0 and found[index].text == "." and found[index - 1].kind == "word":
        path.insert(0, found[index - 1].text)
        index -= 2
    return path


def _variables(terms: Sequence[str]) -> list[_Candidate]:
    declared = [
        name
        for before, name in pairwise(terms)
        if before.upper() in _DECLARING_KEYWORDS and _PLAIN_NAME.fullmatch(name)
    ]
    return [(name, "variable") for name in dict.fromkeys(declared)]


def _collection_of(variable: str, terms: Sequence[str]) -> str:
    """Return the collection that a variable iterates over: `FOR variable IN collection`."""
    for index in range(len(terms) - 4, -1, -1):
        first, name, between, collection = terms[index : index + 4]
        if (first.upper(), name, between.upper()) == ("FOR", variable, "IN"):
            return collection.strip("`´")
    return ""
