"""The files of the console, and writes of pages, at a real node."""

from __future__ import annotations

import gzip
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from server.tests.process import Fleet, Node
from server.tests.rawhttp import Reply, exchange, request

SCRIPT = "index-Ab3x_9-Q.js"
POLICY = (
    "default-src 'none'; script-src 'self'; worker-src 'self'; connect-src 'self'; img-src 'self' data:; "
    "font-src 'self'; style-src 'self' 'unsafe-inline'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'"
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("console")) as fleet:
        yield fleet.start(settings={"http.console_dir": fleet.directory / "built"})
    fleet.check_logs()


@pytest.fixture(autouse=True)
def folder(node: Node) -> Path:
    built = Path(str(node.settings["http.console_dir"]))
    built.mkdir(exist_ok=True)
    for name in ("index.html", SCRIPT, "third-party-licenses.txt", "../beside.txt"):
        (built / f"{name}.gz").write_bytes(gzip.compress(name.encode()))
    (built / "sources.sha256").write_text("0" * 64)
    return built


def get(node: Node, path: str, method: str = "GET", **headers: str) -> Reply:
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    reply = exchange(node.port, request(method, path, headers=named))
    assert reply.header("content-security-policy") == POLICY
    assert reply.header("x-content-type-options") == "nosniff"
    assert reply.header("referrer-policy") == "no-referrer"
    return reply


def test_browsers_are_sent_to_the_console_and_programs_are_not(node: Node) -> None:
    for reply in (get(node, "/console"), get(node, "/", Accept="text/html,*/*;q=0.8")):
        assert (reply.status, reply.header("location")) == (302, "console/")
    assert exchange(node.port, request("GET", "/", headers={"Accept": "*/*"})).code == "route_not_found"


@pytest.mark.parametrize(
    ("accepted", "packed"),
    [("gzip, br", True), ("br, GZIP;q=0.5", True), ("*", True), ("", False), ("br", False), ("*, gzip; q=0", False)],
)
def test_a_file_is_packed_for_who_takes_that(node: Node, accepted: str, packed: bool) -> None:
    reply = get(node, f"/console/{SCRIPT}", Accept_Encoding=accepted)

    assert reply.header("content-encoding") == ("gzip" if packed else None)
    assert (gzip.decompress(reply.body) if packed else reply.body) == SCRIPT.encode()
    assert reply.header("content-type") == "text/javascript; charset=utf-8"


def test_only_names_with_a_hash_are_kept_unasked(node: Node) -> None:
    assert get(node, f"/console/{SCRIPT}").header("cache-control") == "public, max-age=31536000, immutable"
    assert get(node, "/console/").header("cache-control") == "no-cache"
    assert get(node, "/console/third-party-licenses.txt").header("cache-control") == "no-cache"


def test_a_new_build_is_served_at_once(node: Node, folder: Path) -> None:
    etag = str(get(node, "/console/").header("etag"))
    assert get(node, "/console/", If_None_Match=etag).status == 304

    (folder / "index.html.gz").write_bytes(gzip.compress(b"new"))

    assert get(node, "/console/?from=link", If_None_Match=etag).body == b"new"


@pytest.mark.parametrize("name", ["sources.sha256", "index.html.gz", "gone.js", "../beside.txt", "..%2Fbeside.txt"])
def test_nothing_else_is_served(node: Node, name: str) -> None:
    assert get(node, f"/console/{name}").code == "route_not_found"


def test_files_are_only_read(node: Node) -> None:
    assert get(node, "/console/", "DELETE").header("allow") == "GET, HEAD"


def test_a_node_without_the_folder_says_so(node: Node, folder: Path) -> None:
    shutil.rmtree(folder)

    reply = get(node, "/console/")

    assert reply.status == 404
    assert "http.console_dir" in reply.json()["detail"]


def test_pages_of_other_sites_do_not_write(node: Node) -> None:
    entity = "/entity/urn:themis:document:default:users:550e8400-e29b-41d4-a716-446655440000"

    def asked(method: str, site: str, body: bytes | None = None) -> Reply:
        return exchange(node.port, request(method, entity, body, {"Sec-Fetch-Site": site}))

    assert asked("PUT", "same-origin", b'{"n":1}').status == 201
    assert asked("PUT", "same-site", b'{"n":2}').code == "invalid_header"
    assert asked("DELETE", "cross-site").code == "invalid_header"
    assert asked("GET", "cross-site").json() == {"n": 1}
