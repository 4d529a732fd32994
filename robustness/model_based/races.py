"""Renames, swaps, truncates, drops, converts or restores a collection while a statement runs and numbers are drawn.

Each race has a namespace of its own, and sends its requests to different nodes.
"""

from __future__ import annotations

import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from http import HTTPStatus
from random import Random
from typing import Any, Final, Literal, get_args

from robustness.model_based.builder import AQL
from robustness.model_based.client import Request, Response, resend, send
from robustness.model_based.model import lifecycle as model
from robustness.model_based.model.lifecycle import LIVE, Change, State, Statement
from robustness.model_based.nodes import Nodes
from robustness.model_based.session import NO_SUCH_COLLECTION, WAIT_MAX_S, Mismatch, Session
from robustness.placement import PLACEMENTS
from tools.waiting import wait_for

Kind = Literal["swap", "rename", "truncate", "recreate", "conversion", "restore"]
KINDS: Final[tuple[Kind, ...]] = get_args(Kind)
_INITIAL: Final[State] = {LIVE: {"k0": 0, "k1": 10, "k2": 20}, "rebuilt": {"k0": 100, "k5": 150}, "archive": {}}
_POLL_S: Final = 0.05
_PARTS_ROWS: Final = 500
"""By how much a large statement exceeds a small transaction."""
_SLOW_RUNTIME_MS: Final = 30_000


class Race:
    """One change of the catalog, and the requests that run meanwhile. Whatever disagrees raises `Mismatch`."""

    def __init__(self, session: Session, nodes: Nodes, kind: Kind, random: Random, *, is_large: bool) -> None:
        self._session = session
        self._nodes = nodes
        self._kind = kind
        self._random = random
        self._is_large = is_large
        self._namespace = f"race{random.getrandbits(32)}"
        self._path = f"/namespaces/{self._namespace}"
        self._placement, self._other_placement = random.sample(PLACEMENTS, 2)
        self._may_create = kind not in (
            "swap",
            "recreate",
        )  # Otherwise an insert could take the name between two steps.
        self._statement: Statement = random.choice(model.SLOW_STATEMENTS)
        if is_large:
            self._statement = model.large_insert(session.database.writes_max + _PARTS_ROWS)
        self._in_batches = is_large and random.random() < 0.5
        self._numbers: list[int] = []

    def run(self) -> None:
        """Run the race and judge it."""
        position, is_over, node = self._prepare(), threading.Event(), self._session.node
        options = {"in_batches": self._in_batches} if self._is_large else {"max_runtime_ms": _SLOW_RUNTIME_MS}
        request = self._query(self._statement.text, options)
        with tempfile.TemporaryDirectory() as backups, ThreadPoolExecutor() as pool:
            self._draw(node)
            if self._kind == "restore":
                self._nodes.admin(node, "backup", "create", backups)
            drawing = [pool.submit(self._keep_drawing, node + offset, is_over) for offset in (1, 2)]
            try:
                running = pool.submit(self._execute, request, node + self._random.randrange(5))
                self._await_progress(running)
                self._session.counts["races with a running statement"] += not running.done()
                changes = self._change(backups)
                response = running.result()
            finally:
                is_over.set()
            for future in drawing:
                future.result()
        self._draw(node)
        self._judge(request, response, changes)
        self._judge_feed(position)
        self._call("DELETE", "?force=true")
        self._session.counts[f"race {self._kind}"] += 1

    def _prepare(self) -> str:
        """Fill the namespace; return a position in the feed of `LIVE` from before it had that name."""
        options = {"auto_create_collections": self._may_create}
        body = {"name": self._namespace, "placement": self._placement, "options": options}
        self._session.demand(Request("POST", "/namespaces", body), HTTPStatus.CREATED)
        for name in ("draft", "rebuilt", "archive"):
            self._create(name)
        position = str(self._call("GET", "/collections/draft/changes?since=now")["position"])
        self._rename("draft", LIVE)
        for name, documents in _INITIAL.items():
            for key, n in documents.items():
                self._call("PUT", f"/collections/{name}/entities/{key}", {"n": n})
        return position

    # The concurrent requests

    def _execute(self, request: Request, node: int) -> Response:
        """Send the statement, and again only while the answer says that it had no effect."""
        return resend(
            lambda: send(self._nodes.endpoint(node), request),
            lambda response: response.code == "namespace_converting",
            WAIT_MAX_S,
            _POLL_S,
        )

    def _await_progress(self, running: Future[Response]) -> None:
        def has_written() -> bool:
            return running.done() or self._call("GET", f"/collections/{LIVE}/count")["count"] > len(_INITIAL[LIVE])

        if self._in_batches:
            wait_for(has_written, "the first part of a statement", WAIT_MAX_S, _POLL_S / 5)
        else:
            time.sleep(self._random.uniform(0, 0.4))

    def _keep_drawing(self, node: int, is_over: threading.Event) -> None:
        while not is_over.wait(_POLL_S):
            self._draw(node)

    def _draw(self, node: int) -> None:
        request, highest = Request("POST", f"{self._path}/sequences/tickets/next"), max(self._numbers, default=0)
        number = self._session.demand(request, node=node).body["value"]
        self._numbers.append(number)
        if number <= highest or self._numbers.count(number) > 1:
            raise Mismatch(f"a sequence repeats a number in a {self._kind}", request, number, f"above {highest}")

    # The changes

    def _change(self, backups: str) -> list[Change]:
        steps: dict[Kind, Callable[[], list[Change]]] = {
            "rename": lambda: [self._rename(LIVE, "previous")],
            "swap": lambda: [self._rename(LIVE, "previous"), self._rename("rebuilt", LIVE)],
            "truncate": lambda: [self._truncate()],
            "recreate": lambda: [self._drop(), self._create(LIVE)],
            "conversion": self._convert,
            "restore": lambda: [self._restore(backups)],
        }
        return steps[self._kind]()

    def _create(self, name: str) -> Change:
        self._call("POST", "/collections", {"name": name, "model": "document"})
        return model.replaced({name: {}})

    def _drop(self) -> Change:
        self._call("DELETE", f"/collections/{LIVE}")
        return model.dropped

    def _rename(self, old: str, new: str) -> Change:
        self._call("POST", f"/collections/{old}/rename", {"name": new})
        return model.renamed(old, new)

    def _truncate(self) -> Change:
        self._call("POST", f"/collections/{LIVE}/truncate")
        return model.replaced({LIVE: {}})

    def _convert(self) -> list[Change]:
        self._call("PUT", "/placement", {"placement": self._other_placement})
        wait_for(lambda: self._call("GET", "/placement").get("state") == "done", "a conversion", WAIT_MAX_S)
        return []

    def _restore(self, backups: str) -> Change:
        is_whole = self._random.random() < 0.7
        part = ("--namespace", self._namespace) if is_whole else ("--collection", f"{self._namespace}/{LIVE}")
        self._nodes.admin(self._session.node, "backup", "restore", backups, *part, "--overwrite")
        return model.replaced(_INITIAL if is_whole else {LIVE: _INITIAL[LIVE]})

    # The verdict

    def _judge(self, request: Request, response: Response, changes: list[Change]) -> None:
        names = {one["name"] for one in self._call("GET", "/collections")["items"]} - {"_sequences"}
        found = {name: dict(self._rows(f"RETURN (FOR d IN {name} RETURN [d._key, d.n])")[0]) for name in names}
        allowed = list(model.serial_outcomes(_INITIAL, self._statement, changes, may_create=self._may_create))
        problem = response.body if response.code else {}
        if response.status == HTTPStatus.OK:
            is_allowed = (response.body["results"], found) in allowed
        elif (written := problem.get("writes_executed")) and self._kind == "conversion":
            is_prefix = _INITIAL[LIVE].items() <= found[LIVE].items() <= allowed[0][1][LIVE].items()
            is_allowed = self._in_batches and is_prefix and len(found[LIVE]) == len(_INITIAL[LIVE]) + written
        elif written:  # Its parts went with the collection, and no further one may reach the successor.
            is_allowed = self._in_batches and found == model.after(_INITIAL, changes)
        else:
            is_missing = response.code == "collection_not_found" or problem.get("error_num") == NO_SUCH_COLLECTION
            is_allowed = is_missing and (None, found) in allowed
        if not is_allowed:
            sizes = {name: len(documents) for name, documents in found.items()}
            raise Mismatch(
                f"no serial order with a {self._kind} gives this", request, [sizes, response.body, found], allowed
            )

    def _judge_feed(self, position: str) -> None:
        """A position follows its collection, and has expired for any other that gets the name."""
        if self._kind in ("rename", "swap"):
            self._call("GET", f"/collections/previous/changes?since={position}&wait_ms=0")
        if self._kind != "rename":
            request = Request("GET", f"{self._path}/collections/{LIVE}/changes?since={position}&wait_ms=0")
            self._session.demand(request, HTTPStatus.GONE)

    def _query(self, text: str, options: dict[str, Any]) -> Request:
        return Request("POST", AQL, {"query": text, "namespace": self._namespace, "options": options})

    def _rows(self, text: str) -> Any:
        return self._session.demand(self._query(text, {})).body["results"]

    def _call(self, method: str, path: str, body: Any = None) -> Any:
        successes = HTTPStatus.OK, HTTPStatus.CREATED, HTTPStatus.ACCEPTED
        return self._session.demand(Request(method, self._path + path, body), *successes).body
