"""The data of the tasks, in the database and in dictionaries. It is just large enough for every derived file."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from random import Random
from threading import Event
from typing import Any, Final
from uuid import NAMESPACE_URL, uuid5

from themis import ThemisClient

Document = dict[str, Any]

ARTICLES: Final = 2000
AIRPORTS: Final = 1500
ROUTES: Final = 10_500
HOSTS: Final = 4
DEVICES: Final = 300
HOUR_MS: Final = 3_600_000
DAY_MS: Final = 24 * HOUR_MS
WORDS: Final = ("fox", "dog", "cat", "salt", "milk", "wind", "fish", "rock", "moon", "frog", "gold", "wolf", "guitar")
"""Each is its own stem. The later ones are rare."""
_EDGES: Final = ("routes", "grants")


def _text(random: Random, most: int) -> str:
    words = random.choices(WORDS, [0.65**rank for rank in range(len(WORDS))], k=random.randint(1, most))
    return " ".join(words + ["pad"] * random.randrange(4 * most))


def _article(random: Random, number: int) -> Document:
    embedding = [round(random.gauss(0, 1), 4) for _ in range(8)]
    return {
        "n": number,
        "title": _text(random, 3),
        "body": _text(random, 12),
        "year": random.randrange(2010, 2030),
        "brand": f"b{random.randrange(7)}",
        "tags": random.sample("uvwxyz", random.randrange(3)),
        "comments": [{"text": _text(random, 2)} for _ in range(random.randrange(3))],
        "meta": {"owner": random.randrange(100), "summary": _text(random, 4)},
        "embedding": embedding,
        "kind": "plain" if number % 400 else "plain plain",
        "side": "east" if embedding[0] > 1 else "west",
    }


def _route(random: Random) -> Document:
    ends = [f"airports/p{int(AIRPORTS * random.random() ** 2)}" for _ in range(2)]
    if ends[0] == ends[1]:
        return _route(random)
    return {"_from": ends[0], "_to": ends[1], "airline": random.randrange(4), "km": random.randrange(100, 9000)}


class Data:
    """Writes to the database, and remembers what that must now hold."""

    def __init__(self, db: ThemisClient) -> None:
        self._db = db
        self._random = Random(1)
        self._touches = count()
        self.documents: dict[str, dict[str, Document]] = {}
        self.points: dict[str, dict[int, Document]] = {f"h{host}": {} for host in range(HOSTS)}
        """By host and time."""

    def put(self, name: str, documents: dict[str, Document]) -> None:
        """Store documents or edges."""
        if name in _EDGES and name not in self.documents:
            self._db.create_collection(name, model="graph")
        self._db.collection(name).put_many(documents)
        self.documents.setdefault(name, {}).update(documents)

    def add_articles(self, total: int) -> None:
        """Add articles until there are so many."""
        numbers = range(len(self.documents.get("articles", ())), total)
        self.put("articles", {f"a{n}": _article(self._random, n) for n in numbers})

    def load_articles(self) -> None:
        """Store articles and notes, and a graph of who may read which articles."""
        self.add_articles(ARTICLES)
        self._db.create_index("articles", ["title", "body"], type="fulltext", analyzer="text_en", wait=True)
        self._db.create_index("articles", ["embedding"], type="vector", dimensions=8, wait=True)
        self.put("notes", {f"n{n}": {"body": _text(self._random, 12)} for n in range(1100)})
        keys = [str(uuid5(NAMESPACE_URL, str(n))) if n % 2 else f"{n:03x}-label" for n in range(1100)]
        self.put("labels", {key: {"kind": "plain", "rank": n % 5 or None} for n, key in enumerate(keys)})
        self.put("users", {"ann": {}, "staff": {}})
        grants = [("users/ann", "users/staff")]
        grants += [("users/staff" if n % 9 else "users/ann", f"articles/a{7 * n}") for n in range(1, 280)]
        self.put("grants", {f"g{n}": {"_from": one, "_to": other} for n, (one, other) in enumerate(grants)})

    def load_routes(self) -> None:
        """Store a network with hubs, parallel edges and airports without routes."""
        self.put("airports", {f"p{n}": {"n": n, "country": n % 40} for n in range(AIRPORTS)})
        self.put("routes", {f"r{n}": _route(self._random) for n in range(ROUTES)})
        for end in ("_from", "_to"):
            self._db.create_index("routes", [end], wait=True)

    def load_points(self) -> None:
        """Store three days of a few hosts, and one point of many devices."""
        for host in self.points:
            self._append(host, range(0, 3 * DAY_MS, HOUR_MS // 6))
        numbers = list(range(DEVICES))
        devices = {"time": numbers, "device": [f"d{n}" for n in numbers], "volts": numbers}
        self._db.append_points("meters", devices, tags=["device"])

    def _append(self, host: str, times: range) -> None:
        points = {time: {"usage": self._random.randrange(400) / 4, "sent": time // 500} for time in times}
        self._db.append_points("cpu", [{"time": time, **one} for time, one in points.items()], tags={"host": host})
        self.points[host].update(points)

    def change(self) -> None:
        """Replace, add and delete some of everything, so that every derived file is out of date."""
        random = self._random
        self.put("articles", {f"a{n}": _article(random, n) for n in random.sample(range(ARTICLES + 200), 150)})
        self.put("routes", {f"r{n}": _route(random) for n in random.sample(range(ROUTES + 1000), 300)})
        for name in ("articles", "routes"):
            keys = random.sample(list(self.documents[name])[20:], 50)
            self._db.query("FOR key IN @keys REMOVE key IN @@name", {"keys": keys, "@name": name})
            for key in keys:
                del self.documents[name][key]
        self._append("h1", range(HOUR_MS // 12, 3 * DAY_MS + HOUR_MS, 5 * HOUR_MS // 12))

    def touch(self) -> None:
        """Write to each collection without changing the result of a task. No cached result is valid afterwards."""
        number = next(self._touches)
        for name, documents in self.documents.items():
            key = list(documents)[number % len(documents)]
            self._db.collection(name).put(key, {**documents[key], "touched": number})
        if points := self.points["h0"]:
            time = list(points)[number % len(points)]
            self._db.append_points("cpu", [{"time": time, **points[time]}], tags={"host": "h0"})

    @contextlib.contextmanager
    def being_touched(self) -> Iterator[None]:
        """Keep writing in another thread."""
        is_done = Event()

        def write() -> None:
            self.touch()
            while not is_done.wait(0.1):
                self.touch()

        with ThreadPoolExecutor(1) as pool:
            writing = pool.submit(write)
            try:
                yield
            finally:
                is_done.set()
            writing.result()
