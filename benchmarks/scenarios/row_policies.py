"""Requests under an indexed tenant policy, compared with those of a writer that filters by tenant itself.

PostgreSQL gets the same get, page and write with row security and without. The previous release gets the writer's.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import accumulate
from pathlib import Path
from random import Random
from string import ascii_lowercase
from typing import Any, Final, NamedTuple
from uuid import UUID

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import requests
from benchmarks.load.rows import store
from benchmarks.load.wrk import Load
from benchmarks.peers import postgres
from benchmarks.peers.peer import Contender
from benchmarks.servers import RunningServer, ServerError
from tools import previous
from tools.waiting import wait_for

TARGETS: Final = {"get": 1.2, "page of 20": 1.2, "search": 1.5, "write": 1.6}
_DOCUMENTS: Final = 20_000
_TENANTS: Final = 100
_REQUESTS: Final = 2000
_WORDS: Final = ["".join(Random(n).choices(ascii_lowercase, k=4 + n % 6)) for n in range(3000)]
_ZIPF: Final = list(accumulate([1 / rank for rank in range(1, len(_WORDS) + 1)]))
_URNS: Final = "urn:themis:document:kb:articles:"
_POLICY: Final = {"allow": ["read", "insert", "update"], "where": "doc.tenant == @auth.tenant"}
_PAGE: Final = "FOR a IN articles FILTER {}a.created >= @since SORT a.created LIMIT 20 RETURN a"
_OWN: Final = f"(:i / {_TENANTS} * {_TENANTS})"
"""A row of the tenant t0."""
_SQL: Final = {
    "get": f"SELECT doc FROM articles WHERE id = {_OWN}",
    "page of 20": "SELECT doc FROM articles WHERE {}created >= :i / 2 ORDER BY created LIMIT 20",
    "write": f"UPDATE articles SET doc = doc || jsonb_build_object('seen', :i::int) WHERE id = {_OWN}",
}
_ROW_SECURITY: Final = (
    "CREATE TABLE articles (id int PRIMARY KEY, doc jsonb NOT NULL,"
    " tenant text GENERATED ALWAYS AS (doc->>'tenant') STORED, created int GENERATED ALWAYS AS (id) STORED);"
    "CREATE INDEX ON articles (tenant, created);"
    "CREATE ROLE member LOGIN; ALTER ROLE member SET app.tenant = 't0'; GRANT SELECT, UPDATE ON articles TO member;"
    "ALTER TABLE articles ENABLE ROW LEVEL SECURITY;"
    "CREATE POLICY own ON articles USING (tenant = current_setting('app.tenant'))"
)


class _Request(NamedTuple):
    method: str
    path: str
    body: Any
    token: str


def run(bench: Bench) -> list[Figure]:
    """Measure each request on all sides in turn; raises `PeerMissingError`."""
    bench.say(f"storing {_DOCUMENTS:,} documents of {_TENANTS} tenants in two releases and in PostgreSQL")
    documents, release = [_document(n, Random(n)) for n in range(_DOCUMENTS)], previous.prepare()
    with (
        servers.themis(bench.scratch / "node", query__result_cache_bytes_max="0") as node,
        servers.themis(bench.scratch / "previous", release.program, query__result_cache_bytes_max="0") as older,
        postgres.started(bench.scratch) as peer,
    ):
        for server in (node, older):
            _fill(server.port, documents)
        _fill_peer(peer, documents, bench.scratch / "articles.tsv")
        members = _members(node.port)
        sides = [(node, members), (node, [_enforce(node.port)]), (older, [_enforce(older.port)])]
        process.wait_until_quiet(node.pid, older.pid, peer.pid, timeout_s=60)
        figures: list[Figure] = []
        for name in TARGETS:
            bench.say(name)
            made = [[_request(name, n, tokens) for n in range(_REQUESTS)] for _, tokens in sides]
            _check_same(name, node.port, made[0][:20], made[1][:20])
            contenders = [
                _contender(server, some, bench.scratch / f"{at}.requests")
                for at, ((server, _), some) in enumerate(zip(sides, made, strict=True))
            ]
            taken = rounds.alternate(bench.effort, [*contenders, *_peer_contenders(peer, name)])
            figures += _figures(name, release.version, taken)
    return figures


def _figures(name: str, version: str, per_cpu_s: Sequence[Sequence[float]]) -> Iterator[Figure]:
    labels = "restricted", "unrestricted", version, "PostgreSQL, row security", "PostgreSQL"
    restricted, plain, older, *peer = [
        Series(label, "CPU-µs", tuple([1e6 / one for one in taken]))
        for label, taken in zip(labels, per_cpu_s, strict=False)
    ]

    def ratio(title: str, ours: Series, theirs: Series, target: Threshold | None = None) -> Figure:
        value = paired_ratio(ours.rounds, theirs.rounds)
        return Figure(f"{name}, {title}", value, "× CPU time", target, (ours, theirs))

    yield ratio("restricted relative to unrestricted", restricted, plain, Threshold(TARGETS[name], at_least=False))
    if peer:
        yield ratio("PostgreSQL with row security relative to without", peer[0], peer[1])
    yield ratio("unrestricted, relative to the previous release", plain, older)


def _document(n: int, random: Random) -> dict[str, Any]:
    title, body = [" ".join(random.choices(_WORDS, cum_weights=_ZIPF, k=count)) for count in (5, 55)]
    return {"tenant": f"t{n % _TENANTS}", "created": n, "title": title, "body": body}


def _request(name: str, seed: int, tokens: Sequence[str]) -> _Request:
    """With one token for each tenant, the request leaves the tenant to the policy."""
    random = Random(f"{name} {seed}")
    n = random.randrange(_DOCUMENTS)
    token, path = tokens[n % len(tokens)], f"/entity/{_URNS}{UUID(int=n + 1)}"
    own = {"tenant": f"t{n % _TENANTS}"} if len(tokens) == 1 else {}
    if name == "get":
        return _Request("GET", path, None, token)
    if name == "write":
        return _Request("PUT", path, _document(n, random), token)
    if name == "search":
        text = " ".join(random.choices(_WORDS[:300], k=2))
        body = {"namespace": "kb", "collection": "articles", "query": text} | ({"filter": own} if own else {})
        return _Request("POST", "/documents/search", body, token)
    text = _PAGE.format("a.tenant == @tenant AND " if own else "")
    query = {"namespace": "kb", "query": text, "params": {"since": n // 2, **own}}
    return _Request("POST", "/query/aql", query, token)


def _check_same(name: str, port: int, restricted: Sequence[_Request], plain: Sequence[_Request]) -> None:
    """A server is not faster for finding less. Scores differ: the writer's count all tenants."""
    member = {"search": "total", "page of 20": "results"}.get(name)
    for pair in zip(restricted, plain, strict=True) if name != "write" else ():
        ours, theirs = [_send(port, *one) for one in pair]
        if (ours[member] != theirs[member]) if member else ours != theirs:
            raise ServerError(f"{name}: the policy and the filter give different answers")


def _contender(server: RunningServer, made: Sequence[_Request], file: Path) -> Contender:
    written = [
        requests.get(path, authorization=f"Bearer {token}")
        if body is None
        else requests.send(method, path, json.dumps(body).encode(), authorization=f"Bearer {token}")
        for method, path, body, token in made
    ]
    measure = rounds.contender(server, Load(requests.write_file(file, written), postgres.CONNECTIONS))
    return lambda duration_s, seed: measure(duration_s, seed).requests_per_cpu_s


def _peer_contenders(peer: postgres.Server, name: str) -> list[Contender]:
    if name not in _SQL:
        return []
    member = replace(peer, connect=[*peer.connect[:-2], "member", peer.connect[-1]])
    sides = (member, ""), (peer, "tenant = 't0' AND ")
    return [server.contender(_SQL[name].format(own), _DOCUMENTS) for server, own in sides]


def _send(port: int, method: str, path: str, body: Any = None, token: str = "") -> Any:
    raw = None if body is None else json.dumps(body).encode()
    status, response = servers.ask(port, method, path, raw, authorization=token and f"Bearer {token}")
    if status >= 300:
        raise ServerError(f"{method} {path} returned {status}: {response!r}")
    return json.loads(response or b"null")


def _fill(port: int, documents: Sequence[dict[str, Any]]) -> None:
    store(port, _URNS, [(str(UUID(int=n + 1)), json.dumps(one).encode()) for n, one in enumerate(documents)])
    indexes = partial(_send, port, path="/namespaces/kb/collections/articles/indexes")
    indexes("POST", body={"fields": ["tenant", "created"]})
    indexes("POST", body={"fields": ["title", "body"], "type": "fulltext"})
    wait_for(lambda: all([one["state"] == "ready" for one in indexes("GET")["items"]]), "the indexes", timeout_s=120)


def _fill_peer(peer: postgres.Server, documents: Sequence[dict[str, Any]], file: Path) -> None:
    file.write_text("".join([f"{n}\t{json.dumps(one)}\n" for n, one in enumerate(documents)]), encoding="utf-8")
    peer.execute(_ROW_SECURITY, f"\\copy articles (id, doc) FROM '{file}'", "VACUUM ANALYZE")


def _user(port: int, name: str, role: str, namespace: str = "kb") -> str:
    """Create a user with a role, and return its token."""
    _send(port, "POST", "/access/users", {"name": name})
    _send(port, "PUT", f"/access/users/{name}/grants/{role}?namespace={namespace}", {})
    return str(_send(port, "POST", "/access/tokens", {"user": name})["token"])


def _members(port: int) -> list[str]:
    """Return the token of a member of each tenant."""
    _send(port, "PUT", "/namespaces/kb/roles/member", {"collections": {"articles": _POLICY}})
    tokens = [_user(port, f"member{tenant}", "member") for tenant in range(_TENANTS)]
    for tenant in range(_TENANTS):
        _send(port, "PUT", f"/access/users/member{tenant}/attributes", {"attributes": {"tenant": f"t{tenant}"}})
    return tokens


def _enforce(port: int) -> str:
    """Switch a node to the mode enforced, and return the token of a writer."""
    _user(port, "root", "admin", "*")
    token = _user(port, "backend", "writer")
    _send(port, "PUT", "/access/mode", {"mode": "enforced"})
    return token
