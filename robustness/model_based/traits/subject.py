"""A namespace with some traits, and its model. Whatever disagrees raises `Mismatch`."""

from __future__ import annotations

import itertools
import re
import time
from collections.abc import Callable, Iterable, Mapping, Set
from copy import copy
from dataclasses import dataclass
from http import HTTPStatus
from random import Random
from typing import Any, Final, Literal, NamedTuple

from robustness.model_based.builder import AQL
from robustness.model_based.client import IDEMPOTENCY_KEY, Request, Response
from robustness.model_based.model.database import Database, content
from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.history import Change
from robustness.model_based.model.values import Document
from robustness.model_based.session import WAIT_MAX_S, Mismatch, Session
from robustness.model_based.traits import definitions
from robustness.model_based.traits.definitions import DEFAULTS, GENERATORS, ITEMS
from robustness.model_based.traits.pairs import Trait
from robustness.placement import Placement
from themis.names import uuid_of_name
from tools.waiting import wait_for

Repetition = Literal["replayed", "refused", "applied"]
"""What becomes of a request that is sent again under its idempotency key."""

POLL_S: Final = 0.25
_UNAVAILABLE: Final = ("disk_full", "import_limit", "history_unavailable")
_GENERATED: Final = "(generated)"
"""Stands in the model for a value that the node chooses, until it has been read."""
_SHAPES: Final = {"token": r"[0-9a-f-]{36}", "serial": r"\d+", "created": r"\d{4}-\d\d-\d\dT[\d:.]{12}Z"}
_CLOCK_SKEW_S: Final = 5.0
_CUT: Final = 60


class Refused(Exception):
    """A request was refused, as it may be when the disk is short."""


class Write(NamedTuple):
    """A request, and the function that returns its edits in the model's present state, without cascades."""

    request: Request
    edits: Callable[[], Edits]


@dataclass
class Written:
    """A write that has succeeded."""

    write: Write
    response: Response
    changes: dict[str, Change]
    repetitions: Set[Repetition] = frozenset({"replayed"})
    """Those that the model allows."""

    @property
    def id(self) -> str:
        """Its id in the history."""
        return self.response.write_id or str(self.response.body["extra"]["stats"]["write_id"])


class Snapshot(NamedTuple):
    """A state of the model, and by key the bytes that the nodes returned for `items`."""

    database: Database
    stored: Mapping[str, bytes]


class Subject:
    """The model calls the collection with the traits `items`; on the nodes its name is `self.items`."""

    def __init__(self, session: Session, namespace: str, traits: Set[Trait], random: Random) -> None:
        self.session = session
        self.namespace = namespace
        self.items = ITEMS
        self.traits = traits
        self.random = random
        self.database = Database({})
        self.defaults = DEFAULTS if "defaults" in traits else {}
        self.written: list[Written] = []
        """In the present scenario."""
        self.numbers = itertools.count(1)
        """For values that differ from all earlier ones."""
        self.await_space: Callable[[], None] | None = None
        """Set on a short disk."""
        self.doubted_until_s = 0.0
        """Without the history, nodes cannot tell a write before this time from one that was taken back."""
        definitions.constrain(self.database, traits)

    def create(self, placement: Placement) -> None:
        """Create the namespace with its definitions."""
        self.call("POST", "/namespaces", {"name": self.namespace, "placement": placement})
        self.change_schema(definitions.schema_change(self.traits))
        if "hidden-fields" in self.traits:
            self.call("PUT", "roles/clerk", definitions.role())

    def beside(self, database: Database, lost: Set[Trait], namespace: str = "", items: str = ITEMS) -> Subject:
        """Return a copy that an action has made of a state, without some traits."""
        other = copy(self)
        other.namespace, other.items, other.traits = namespace or self.namespace, items, self.traits - lost
        other.database, other.written = database.copy(), []
        definitions.constrain(other.database, other.traits)
        return other

    # Requests

    def request(self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None) -> Request:
        """Return a request; a relative path is below the namespace."""
        below = f"/namespaces/{self.namespace}" + "/" * path[:1].isalpha()
        target = path if path.startswith("/") else below + path
        return Request(method, target, body, headers or {})

    def query(self, text: str, headers: Mapping[str, str] | None = None, **params: Any) -> Request:
        """Return the request of a statement."""
        return Request("POST", AQL, {"query": text, "namespace": self.namespace, "params": params}, headers or {})

    def name(self, collection: str) -> str:
        """Return what the nodes call a collection of the model."""
        return self.items if collection == ITEMS else collection

    def path(self, identifier: str) -> str:
        """Return the relative path of a document."""
        collection, _, key = identifier.partition("/")
        return f"collections/{self.name(collection)}/entities/{key}"

    def urn(self, identifier: str) -> str:
        """Return the URN of a document."""
        collection, _, key = identifier.partition("/")
        model = "graph" if collection == "links" else "document"
        return f"urn:themis:{model}:{self.namespace}:{self.name(collection)}:{uuid_of_name(key)}"

    def send(self, request: Request) -> Response:
        """Send a request to any node, until its answer is definite. Raises `Refused`."""
        response = self.session.retry(request, self.session.requests, final="disk_full")
        if response.code in _UNAVAILABLE:
            raise Refused(f"{request.method} {request.path}: {response.code}: {response.body['detail']}")
        if response.is_transient:
            raise Mismatch("it keeps failing", request, response.body, "a definite answer")
        return response

    def demand(self, request: Request) -> Response:
        """Send a request that must succeed."""
        response = self.send(request)
        if response.code:
            raise Mismatch(f"the status is {response.status}", request, response.body, "success")
        return response

    def call(self, method: str, path: str, body: Any = None) -> Any:
        """Return the body of a request that must succeed."""
        return self.demand(self.request(method, path, body)).body

    def rows(self, request: Request) -> list[Any]:
        """Return all rows of a query."""
        page = self.demand(request).body
        rows = list(page["results"])
        while page.get("cursor"):
            page = self.demand(Request("POST", f"/query/cursor/{page['cursor']}", {}, request.headers)).body
            rows += page["results"]
        return rows

    def outcome(self, path: str, ends: Iterable[str] = ("done", "failed", "canceled")) -> Any:
        """Wait until something is in one of its final states, and return its description.

        On a short disk a job may wait for space. Raises `Refused` if the history that it needs is gone by then.
        """

        def is_stalled(found: Document) -> bool:
            return self.await_space is not None and "disk" in found.get("error", "")

        found = self._poll(path, lambda found: found["state"] in ends or is_stalled(found))
        if self.await_space is not None and found["state"] not in ends:
            self.await_space()
            found = self._poll(path, lambda found: found["state"] in ends)
        if self.await_space is not None and re.search("disk|history", found.get("error", "")):
            raise Refused(f"{path}: {found['error']}")
        return found

    def _poll(self, path: str, has_ended: Callable[[Document], bool]) -> Document:
        found: Document = {}

        def probe() -> bool:
            nonlocal found
            found = self.call("GET", path)
            return has_ended(found)

        wait_for(probe, f"the end of {path}", WAIT_MAX_S, POLL_S, details=lambda: str(found))
        return found

    def finish(self, path: str) -> Any:
        """Wait for a job that must succeed, and return its description."""
        found = self.outcome(path)
        expect("a job has failed", self.request("GET", path), found, found | {"state": "done"})
        return found

    def change_schema(self, change: Document) -> None:
        """Make a schema change."""
        self.finish(f"schema-changes/{self.call('POST', 'schema-changes', change)['change_id']}")

    # Writes

    def completed(self, identifier: str, document: Document) -> Document:
        """Return new input with its defaults and generated values."""
        if not identifier.startswith(f"{ITEMS}/"):
            return document
        return {
            **self.defaults,
            **dict.fromkeys(GENERATORS if "generated" in self.traits else (), _GENERATED),
            **document,
        }

    def write(self, write: Write) -> Written:
        """Send a write that the model accepts."""
        if "idempotency-keys" in self.traits:
            headers = {**write.request.headers, IDEMPOTENCY_KEY: f"{self.namespace}-{next(self.numbers)}"}
            write = write._replace(request=write.request._replace(headers=headers))
        sent_s, response = time.monotonic(), self.demand(write.request)
        if has_error(response):
            raise Mismatch("an item has failed", write.request, response.body, "success")
        self.written.append(Written(write, response, self.commit(write.edits())))
        if self.await_space is not None and sent_s < self.doubted_until_s:
            self.written[-1].repetitions = {"replayed", "refused"}
        return self.written[-1]

    def refuse(self, write: Write) -> None:
        """Send a write that a constraint of the model refuses."""
        (code,) = {violation.code for violation in Draft(self.database).violations(write.edits())}
        response = self.send(write.request)
        expect("a constraint does not hold", write.request, response.code or response.body, code)

    def commit(self, edits: Edits) -> dict[str, Change]:
        """Make in the model the edits that the nodes have made, with their cascades. Return the changes."""
        draft, old = Draft(self.database), Draft(self.database.copy())
        if violations := draft.commit(edits):
            raise Mismatch("a constraint does not hold", self.request("GET", ""), [*edits], [*violations])
        for identifier, document in draft.edits.items():
            self.apply({identifier: document and self._with_generated(identifier, document)})
        return {one: Change(old.get(one), Draft(self.database).get(one)) for one in draft.edits}

    def apply(self, edits: Edits) -> None:
        """Change the model, whatever its constraints say."""
        for identifier, document in edits.items():
            collection, _, key = identifier.partition("/")
            self.database.apply(collection, {key: document})

    def _with_generated(self, identifier: str, document: Document) -> Document:
        names = [name for name in GENERATORS if document.get(name) == _GENERATED]
        if not names:
            return document
        request = self.request("GET", self.path(identifier))
        found = self.demand(request).body
        for name in names:
            taken = [] if name == "created" else [one.get(name) for one in self.database.documents(ITEMS).values()]
            if not re.fullmatch(_SHAPES[name], str(found.get(name))) or found[name] in taken:
                raise Mismatch(f"{name} is no new value", request, found.get(name), f"none of {taken}")
        return document | {name: found[name] for name in names}

    # Comparisons

    def documents(self, collection: str = ITEMS) -> dict[str, Document]:
        """Return the model's documents by key, as they are stored."""
        return {key: content(document) for key, document in self.database.documents(collection).items()}

    def compare(self) -> None:
        """Compare every document with the model."""
        for collection in definitions.collections(self.traits):
            request = self.query(f"FOR d IN {self.name(collection)} RETURN d")
            expect_documents(request, self.rows(request), self.documents(collection))

    def snapshot(self) -> Snapshot:
        """Return the present state."""
        return Snapshot(self.database.copy(), {key: self._stored(key) for key in self.documents()})

    def go_back(self, snapshot: Snapshot) -> None:
        """Follow a revert or a restore."""
        self.database, self.doubted_until_s = snapshot.database.copy(), time.monotonic() + _CLOCK_SKEW_S

    def compare_bytes(self, snapshot: Snapshot) -> None:
        """Each item that has its value of a snapshot must have the same bytes. They were sent in several spellings."""
        for key, document in self.documents().items():
            if (
                snapshot.database.stored(ITEMS, key) == document
                and (found := self._stored(key)) != snapshot.stored[key]
            ):
                request = self.request("GET", self.path(f"{ITEMS}/{key}"))
                raise Mismatch("the bytes are not the old ones", request, found.decode(), snapshot.stored[key].decode())

    def _stored(self, key: str) -> bytes:
        return self.demand(self.request("GET", self.path(f"{ITEMS}/{key}"))).raw


def has_error(response: Response) -> bool:
    """Whether a write has failed, or an item of it."""
    return bool(response.code) or any("error" in item for item in (response.body or {}).get("items", ()))


def expect(problem: str, request: Request, found: Any, expected: Any) -> None:
    """Raise `Mismatch` unless two values are equal."""
    if found != expected:
        raise Mismatch(problem, request, found, expected)


def expect_documents(request: Request, rows: Iterable[Document], expected: Mapping[str, Document]) -> None:
    """Raise `Mismatch`, with the attributes that differ, unless a query has returned some documents."""
    ordered = sorted(rows, key=lambda row: row["_key"])
    expect("the keys differ", request, [row["_key"] for row in ordered], sorted(expected))
    for row in ordered:
        sides = content(row), expected[row["_key"]]
        if names := [name for name in sides[0] | sides[1] if sides[0].get(name, ...) != sides[1].get(name, ...)]:
            found, wanted = ({name: str(side[name])[:_CUT] for name in names if name in side} for side in sides)
            raise Mismatch(f"{row['_key']} differs", request, found, wanted)


def expect_missing(subject: Subject, path: str) -> None:
    """Raise `Mismatch` if something exists."""
    request = subject.request("GET", path)
    expect("it exists", request, subject.send(request).status, HTTPStatus.NOT_FOUND)
