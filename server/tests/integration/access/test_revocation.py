"""What a revocation ends and what it leaves alone, and where secrets must not appear."""

from __future__ import annotations

import base64
import io
import os
import random
import signal
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import httpx
import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import PASSWORD, Tenants
from server.tests.integration.backup_cases import BYTES
from server.tests.process import Node
from server.tests.rawhttp import RawConnection, exchange, request
from themis_server.backup.stream import Failure, read_frames
from tools.waiting import wait_for

_ALL = "FOR d IN docs RETURN d"


def _revoke(tenants: Tenants, caller: Caller, role: str, namespace: str) -> None:
    tenants.root.ok("DELETE", f"/access/users/{caller.name}/grants/{role}?namespace={namespace}")


def _running(caller: Caller) -> list[str]:
    return [one["query_id"] for one in caller.ok("GET", "/query/running")["items"]]


def _uploaded(caller: Caller) -> str:
    path = "/imports/" + caller.ok("POST", "/imports", {"file_name": "a.csv", "size": 4})["import_id"]
    caller.ok("POST", f"{path}/parts", {"part": 0, "data": base64.b64encode(b"a\n1\n").decode()})
    return str(path)


def test_losing_a_namespace_ends_only_the_work_that_has_read_it(tenants: Tenants) -> None:
    ann = tenants.root.new_user("reader shop", "reader rival")
    # No other test runs these texts: a repeated query runs inline, and its download then needs every namespace.
    texts = {"stays": "FOR kept IN docs RETURN kept", "ends": f"FOR d IN docs RETURN DOCUMENT('{urn('rival')}')"}
    cursors = {name: ann.query(text, batch_size=1, query_id=name).json()["cursor"] for name, text in texts.items()}
    downloads = {
        name: ann.ok("POST", "/query/exports", {"query": text, "namespace": "shop"})["path"]
        for name, text in texts.items()
    }
    inline = {"query": f"RETURN DOCUMENT('{urn('rival')}')", "namespace": "shop"}
    downloads["inline"] = [ann.ok("POST", "/query/exports", inline)["path"] for _ in range(3)][-1]
    _revoke(tenants, ann, "reader", "rival")
    wait_for(lambda: _running(ann) == ["stays"], "one query to be stopped", 5)
    assert [outcome(ann("POST", f"/query/cursor/{one}", {})) for one in cursors.values()] == [200, "forbidden"]
    assert [outcome(tenants["nobody"]("GET", one)) for one in downloads.values()] == [200, *["export_not_found"] * 2]


def test_a_detached_query_shows_data_only_to_its_user_while_that_may_read_it(tenants: Tenants) -> None:
    ann, root = tenants.root.new_user("reader shop", "reader rival"), tenants.root
    body = {"namespace": "shop", "query": f"RETURN [DOCUMENT('{urn('rival')}'), 1 / 0]"}
    path = "/query/detached/" + ann.ok("POST", "/query/detached", body)["query_id"]
    wait_for(lambda: ann.ok("GET", path)["warnings"], "its end")
    assert [outcome(one("GET", f"{path}/rows")) for one in (ann, root)] == [200, "query_not_found"]
    _revoke(tenants, ann, "reader", "rival")
    assert outcome(ann("GET", f"{path}/rows")) == "forbidden"
    assert [one.ok("GET", path)["warnings"] for one in (ann, root)] == [[], []]


def test_an_export_is_known_only_to_its_user_while_that_may_read_it(tenants: Tenants) -> None:
    ann = tenants.root.new_user("reader shop", "reader rival")
    path = "/exports/" + ann.ok("POST", "/namespaces/shop/collections/docs/exports", {})["export_id"]
    assert [outcome(one("GET", path)) for one in (ann, tenants["reader"])] == [200, "export_not_found"]
    _revoke(tenants, ann, "reader", "shop")
    assert outcome(ann("GET", path)) == "export_not_found"


def test_a_query_that_reads_no_collection_ends_with_its_token(tenants: Tenants) -> None:
    ann = tenants.root.new_user("reader shop")
    ann.query("FOR i IN 1..9 RETURN i", batch_size=1, query_id="idle").raise_for_status()
    tenants.root.ok("DELETE", f"/access/tokens/{ann.token_id}")
    wait_for(lambda: "idle" not in _running(tenants.root), "the query to be stopped", 5)


def test_an_expired_token_ends_its_downloads(tenants: Tenants) -> None:
    tenants["reader"].query(_ALL).raise_for_status()  # starts a worker
    brief = tenants.root.new_token(tenants["reader"].name, ttl_s=2)
    download = brief.ok("POST", "/namespaces/shop/collections/docs/exports", {})["path"]
    wait_for(lambda: outcome(brief("GET", "/version")) == "unauthenticated", "the token to expire", every_s=0.1)
    assert outcome(tenants["nobody"]("GET", download)) == "export_not_found"


def test_a_revocation_ends_the_long_poll_of_the_topology(tenants: Tenants) -> None:
    ann = tenants.root.new_user()
    epoch = ann.ok("GET", "/topology")["epoch"]
    with RawConnection(tenants.port) as connection:
        # Pipelined, so that the poll has begun when the first response is here.
        poll = request("GET", f"/topology?after_epoch={epoch}&wait_ms=5000", None, ann.headers)
        connection.send(request("GET", "/version", None, ann.headers) + poll)
        connection.reply()
        tenants.root.ok("DELETE", f"/access/users/{ann.name}")
        assert connection.reply().code == "unauthenticated"


def test_an_import_is_checked_again_at_each_request(tenants: Tenants) -> None:
    ann = tenants.root.new_user("writer shop", "writer rival")
    path = _uploaded(ann)
    ann.ok("POST", f"{path}/start", {"namespace": "shop", "collection": "imported"})
    _revoke(tenants, ann, "writer", "shop")
    assert outcome(ann("GET", f"{path}/rejects")) == "import_not_found"


def test_a_revocation_ends_the_long_poll_of_an_import(node: Node, tenants: Tenants) -> None:
    ann = tenants.root.new_user("writer shop")
    path, others = _uploaded(ann), set(_family(node.pid))

    def pause_child() -> bool:
        """Return whether the import's child stands, or has ended before it could be stopped."""
        for pid in set(_family(node.pid)) - others:
            with suppress(OSError):
                if b"files.child" in Path(f"/proc/{pid}/cmdline").read_bytes():
                    os.kill(pid, signal.SIGSTOP)
                    return True
        return bool(ann.ok("GET", path)["state"] != "reading")

    ann.ok("POST", f"{path}/preview", {})
    wait_for(pause_child, "the child")
    is_waiting = ann.ok("GET", path)["state"] == "reading"
    with RawConnection(tenants.port) as connection:
        poll = request("GET", f"{path}?max_wait_ms=5000", None, ann.headers)
        connection.send(request("GET", "/version", None, ann.headers) + poll)
        connection.reply()
        tenants.root.ok("DELETE", f"/access/tokens/{ann.token_id}")
        code = connection.reply().code
    tenants.root.new_token(ann.name).ok("DELETE", path)
    if not is_waiting:
        pytest.skip("the preview ended before its child was stopped")
    assert code == "unauthenticated"


@pytest.fixture
def bulk(tenants: Tenants) -> Iterator[None]:
    """More data, even compressed, than the buffers of a connection hold."""
    noise = random.Random(0)
    for number in range(24):
        tenants.root.ok(
            "PUT", f"/entity/{urn('bulk', number)}", {"a": base64.b64encode(noise.randbytes(700_000)).decode()}
        )
    yield
    tenants.root.ok("DELETE", "/namespaces/bulk?force=true")


@pytest.mark.usefixtures("bulk")
def test_a_revocation_cuts_off_a_download_and_a_backup(tenants: Tenants) -> None:
    ann, http = tenants.root.new_user("admin *"), tenants.root.http
    download = ann.ok("POST", "/query/exports", {"query": _ALL, "namespace": "bulk", "format": "csv"})["path"]
    with (
        http.stream("GET", download) as rows,
        http.stream("POST", "/api/admin/backups?encrypted=true", headers=ann.headers | BYTES, content=b"") as backup,
    ):
        pieces = rows.iter_raw()
        next(pieces)  # CSV begins after the query has ended
        tenants.root.ok("DELETE", f"/access/users/{ann.name}")
        with pytest.raises(httpx.RemoteProtocolError):
            list(pieces)
        *_, last = read_frames(io.BytesIO(backup.read()).read)
    assert isinstance(last, Failure)


def test_no_error_log_process_or_file_has_a_secret(node: Node, tenants: Tenants) -> None:
    root, nobody = tenants.root, tenants["nobody"]
    ann = root.new_user("writer shop", password=PASSWORD)
    session = nobody.ok("POST", "/access/login", {"user": ann.name, "password": PASSWORD})["token"]
    secrets = [secret.encode() for secret in (PASSWORD, ann.token[-30:], session[-30:], root.token[-30:])]
    errors = [
        response.content
        for response in (
            root("DELETE", f"/access/tokens/{ann.token}"),
            root("DELETE", f"/access/users/{ann.token}"),
            root("GET", f"/access/tokens?user={ann.token}"),
            nobody("POST", "/access/login", {"user": PASSWORD, "password": PASSWORD}),
            nobody("POST", "/access/login", {"user": ann.name, "password": [PASSWORD]}),
            nobody("POST", "/access/login", f'{{"password": "{PASSWORD}'.encode(), Content_Type="application/json"),
            nobody("POST", f"/write?db=shop&u={ann.name}&p={ann.token}", b"cpu v=1"),
            nobody("GET", "/version", Authorization=f"Digest {ann.token}"),
            root("GET", "/access/refusals"),
        )
    ]
    errors.append(exchange(tenants.port, request("GET", "/version", None, {"Authorization ": session})).body)
    upload = _uploaded(ann)

    def processes_with_import() -> dict[str, bytes]:
        """A preview starts its child after the response, and the child soon ends."""
        if ann.ok("GET", upload)["state"] != "reading":
            ann.ok("POST", f"{upload}/preview", {})
        found = _contents(Path(f"/proc/{pid}/{part}") for pid in _family(node.pid) for part in ("cmdline", "environ"))
        return found if any(b"files.child" in data for data in found.values()) else {}

    places = {f"error {number}": error for number, error in enumerate(errors)}
    places |= wait_for(processes_with_import, "the child of an import")
    places |= _contents([node.log, *node.data.rglob("*")])
    assert [name for name, data in places.items() if any(secret in data for secret in secrets)] == []


def _contents(paths: Iterable[Path]) -> dict[str, bytes]:
    contents = {}
    for path in paths:
        with suppress(OSError):  # folders, and what has gone meanwhile
            contents[str(path)] = path.read_bytes()
    return contents


def _family(pid: int) -> list[int]:
    try:
        children = [
            child for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()
        ]
    except OSError:
        return []
    return [pid, *[member for child in children for member in _family(int(child))]]


def test_a_flood_of_logins_is_limited_and_stalls_no_other_request(node: Node, tenants: Tenants) -> None:
    def guess(number: int) -> int | str:
        with httpx.Client(base_url=node.endpoint, timeout=60, verify=False) as http:
            return outcome(Caller(http)("POST", "/access/login", {"user": f"guess{number}", "password": PASSWORD}))

    with ThreadPoolExecutor(24) as pool:
        guesses = [pool.submit(guess, number) for number in range(24)]
        wait_for(lambda: any(one.done() and one.result() == "too_many_requests" for one in guesses), "a refusal")
        tenants["writer"].ok("PUT", f"/entity/{urn('shop', 77)}", {})
        assert not all(one.done() for one in guesses), "the write waited for the logins"
    assert {one.result() for one in guesses} == {"login_failed", "too_many_requests"}
