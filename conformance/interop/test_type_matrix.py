"""Through `connect`, each SDK reads, filters, sorts and rewrites what each has written of spec/values/vectors.json.

Each type has a collection of documents `{v, note}`: one for every vector, SDK, and typed or untyped handle. The
expected results come from the vectors, and the stored text is read over plain HTTP. `_python` defines the operations,
which `type_matrix.mjs` and `TypeMatrix.java` repeat.
"""

from __future__ import annotations

import json
import operator
import re
from collections.abc import Callable, Iterator
from dataclasses import make_dataclass, replace
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from functools import partial
from itertools import product
from typing import Any
from urllib.request import urlopen
from uuid import UUID

import pytest

import themis
from tools import tree

Peers = dict[str, Callable[..., Any]]

_VECTORS = json.loads((tree.ROOT / "spec" / "values" / "vectors.json").read_text())
_SDKS = ("python", "javascript", "java")
_TYPES: dict[str, tuple[type, Callable[[str], Any]]] = {
    "instant": (datetime, datetime.fromisoformat),
    "local_datetime": (datetime, datetime.fromisoformat),
    "local_time": (time, time.fromisoformat),
    "date": (date, date.fromisoformat),
    "duration": (timedelta, lambda nanoseconds: timedelta(microseconds=int(nanoseconds) // 1000)),
    "decimal": (Decimal, Decimal),
    "integer": (int, int),
    "uuid": (UUID, UUID),
    "bytes": (bytes, bytes.fromhex),
}
_ROWS = {
    kind: make_dataclass("Row", [("_key", str), ("v", native), ("note", str)]) for kind, (native, _) in _TYPES.items()
}

pytestmark = [pytest.mark.medium, pytest.mark.parametrize("sdk", _SDKS)]
_BOTH_HANDLES = pytest.mark.parametrize("typed", [True, False], ids=["typed", "untyped"])


def _python(db: themis.Database, op: str, kind: str, typed: bool, **request: str) -> Any:
    rows: Any = db.collection(kind, _ROWS[kind]) if typed else db.collection(kind)
    field: Any = getattr if typed else operator.getitem
    value = _TYPES[kind][1](request["value"]) if "value" in request else None
    match op:
        case "write":
            return rows.insert((_ROWS[kind] if typed else dict)(_key=request["key"], v=value, note="")).key
        case "holds":
            return rows.get(request["key"]).v == value
        case "copy":
            changed = (replace if typed else dict)(rows.get(request["key"]), note="changed")
            copies: Any = db.collection("copies", _ROWS[kind]) if typed else db.collection("copies")
            return copies.put(request["target"], changed).key
        case "filter":
            found = rows.find({"v": {request["operator"]: value}})
        case "same":
            found = rows.find({"v": field(rows.get(request["key"]), "v")})
        case "sort":
            found = rows.find({}, sort="v")
        case "bind":
            return list(db.query(request["query"], {"v": value}))
    return [field(row, "_key") for row in found]


def _constructible(sdk: str, kind: str) -> dict[int, str]:
    """The values by their rank, without the nanoseconds that Python's classes lack."""
    values = dict(enumerate(vector["value"] for vector in _VECTORS[kind]["values"]))
    if sdk != "python":
        return values
    if kind == "duration":
        return {rank: value for rank, value in values.items() if int(value) % 1000 == 0}
    return {rank: value for rank, value in values.items() if not re.search(r":\d\d\.\d{7}", value)}


def _stored(url: str, collection: str, key: str) -> str:
    """The JSON text of a document's value."""
    with urlopen(f"{url}/namespaces/default/collections/{collection}/entities/{key}", timeout=60) as response:
        (text,) = re.findall(r'"v":([^,}]*)', response.read().decode())
    return str(text)


def _keys(ranks: dict[str, int], compare: Callable[[int, int], bool], bound: int) -> list[str]:
    return sorted(key for key, rank in ranks.items() if compare(rank, bound))


@pytest.fixture(scope="module")
def peers(url: str, processes: Peers) -> Iterator[Peers]:
    with themis.connect(url) as db:
        yield {"python": partial(_python, db), **processes}


@pytest.fixture(scope="module", params=_VECTORS)
def kind(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def ranks(peers: Peers, kind: str) -> dict[str, int]:
    """Writes the documents, and gives the position of each key's value among the vectors."""
    return {
        peers[sdk]("write", kind=kind, typed=typed, key=f"{sdk}-{typed}-{rank}", value=value): rank
        for sdk, typed in product(_SDKS, (True, False))
        for rank, value in _constructible(sdk, kind).items()
    }


@_BOTH_HANDLES
def test_writes_store_the_vectors(url: str, kind: str, ranks: dict[str, int], sdk: str, typed: bool) -> None:
    for rank in _constructible(sdk, kind):
        expected = _VECTORS[kind]["values"][rank]["json"]
        if (sdk, kind) == ("javascript", "decimal"):
            expected = re.sub(r"\.?0+$", "", expected)  # decimal.js has no trailing zeros
        assert _stored(url, kind, f"{sdk}-{typed}-{rank}") == expected


def test_typed_reads_give_the_values(peers: Peers, kind: str, ranks: dict[str, int], sdk: str) -> None:
    for key, rank in ranks.items():
        assert peers[sdk]("holds", kind=kind, typed=True, key=key, value=_VECTORS[kind]["values"][rank]["value"]), key


@_BOTH_HANDLES
def test_equality_finds_every_writer(peers: Peers, kind: str, ranks: dict[str, int], sdk: str, typed: bool) -> None:
    ask = partial(peers[sdk], kind=kind, typed=typed)
    for rank, value in _constructible(sdk, kind).items():
        assert sorted(ask("filter", operator="$eq", value=value)) == _keys(ranks, operator.eq, rank)
    for rank, key in {rank: key for key, rank in ranks.items()}.items():
        assert sorted(ask("same", key=key)) == _keys(ranks, operator.eq, rank)


def test_bind_parameters_find_every_writer(peers: Peers, kind: str, ranks: dict[str, int], sdk: str) -> None:
    query = f"FOR d IN `{kind}` FILTER d.v == @v RETURN d._key"
    for rank, value in _constructible(sdk, kind).items():
        found = peers[sdk]("bind", kind=kind, typed=False, query=query, value=value)
        assert sorted(found) == _keys(ranks, operator.eq, rank)


@_BOTH_HANDLES
def test_ranges_and_sorts_follow_the_order(
    peers: Peers, kind: str, ranks: dict[str, int], sdk: str, typed: bool
) -> None:
    ask = partial(peers[sdk], kind=kind, typed=typed)
    if kind == "bytes":
        with pytest.raises((RuntimeError, themis.ThemisError), match="order"):
            ask("filter", operator="$lt", value="ff")
        return
    for rank, value in _constructible(sdk, kind).items():
        assert sorted(ask("filter", operator="$lt", value=value)) == _keys(ranks, operator.lt, rank)
        assert sorted(ask("filter", operator="$gte", value=value)) == _keys(ranks, operator.ge, rank)
    assert [ranks[key] for key in ask("sort")] == sorted(ranks.values())


@_BOTH_HANDLES
def test_rewrites_keep_the_values(
    url: str, peers: Peers, kind: str, ranks: dict[str, int], sdk: str, typed: bool
) -> None:
    # Writers that stored the same text need only one rewrite.
    originals = {_stored(url, kind, key): key for key in ranks}
    ask = partial(peers[sdk], "copy", kind=kind, typed=typed)
    copies = [ask(key=key, target=f"{kind}-{sdk}-{typed}-{key}") for key in originals.values()]
    for original, key in zip(originals, copies, strict=True):
        rewritten = _stored(url, "copies", key)
        # A float or decimal.js keeps the value but not its spelling, as in 19.90 or 0.000001.
        keeps_scale = sdk == "java" or (sdk == "python" and typed)
        if (kind == "duration" and not typed) or (kind == "decimal" and not keeps_scale):
            assert Decimal(rewritten) == Decimal(original)
        else:
            assert rewritten == original
