"""The rows of queries as files, downloaded from a real node."""

from __future__ import annotations

import io
import json
from collections.abc import Iterator
from typing import Any

import httpx
import pytest

from server.tests.conformance import SpecClient
from server.tests.process import Fleet, Node
from server.tests.rawhttp import RawConnection, exchange, request
from server.tests.uploads import ended, sent
from themis import NotFound, QueryError, ThemisClient, TooManyRequests
from themis._generated.models import ExportFormat
from themis_cli.files.writers import WRITERS, WriteOptions
from tools.waiting import wait_for

ENDLESS = "FOR i IN 1..1000000000 RETURN {i, text: REPEAT('x', 1000)}"
FORMATS = pytest.mark.parametrize("form", ["json", "ndjson", "csv"])


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("exports")) as fleet:
        yield fleet.start()
    fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient(node.endpoint) as client:
        yield client


@FORMATS
@pytest.mark.parametrize("count", [0, 12_000])
def test_a_file_is_what_themis_export_writes(db: ThemisClient, form: ExportFormat, count: int) -> None:
    rows: list[Any] = [{"n": number} for number in range(count)]
    if rows:  # columns that only the last page has
        rows += [{"big": 2**63 - 1, "formula": "=1+1", "text": 'Zoë;\n"', "list": [1, None], "price": 1.5}, 7]
    expected = io.BytesIO()
    WRITERS["jsonl" if form == "ndjson" else form](rows, expected, WriteOptions(";", ",", "utf-8-sig"))

    export = db.create_export("FOR r IN @rows RETURN r", params={"rows": rows}, format=form, separator=";", decimal=",")

    assert httpx.get(export.url, timeout=60).content == expected.getvalue()


def test_a_sql_result_is_exported_whole_with_its_digits_and_without_formulas(db: ThemisClient) -> None:
    db.collection("prices").put_many({"tea": {"name": "=1+1"}})
    columns = "range AS n, 12345678901234567890.10 + range AS price, (1::HUGEINT << 100) AS big, name"
    text = f"SELECT {columns} FROM prices, range($count) ORDER BY n"

    export = db.create_export(text, params={"count": 12_000}, language="sql", format="csv")

    lines = httpx.get(export.url, timeout=60).content.decode("utf-8-sig").splitlines()
    assert lines == ["n,price,big,name", *[f"{n},{12345678901234567890 + n}.10,{2**100},'=1+1" for n in range(12_000)]]
    with pytest.raises(QueryError):
        db.create_export("DELETE FROM prices", language="sql")


def test_the_warnings_of_a_late_batch_reach_whoever_fetches_the_rows(node: Node, db: ThemisClient) -> None:
    text = "FOR n IN 1..12000 RETURN {half: 1 / (n - 11000), ok: WARN(n > 1, REPEAT('é', 2000))}"
    db.save_query("halves", text)
    saved = f"{node.endpoint}/namespaces/default/queries/halves/rows"
    export = db.create_export(text)

    httpx.get(export.url, timeout=60).raise_for_status()
    of_export = httpx.get(f"{node.endpoint}/exports/{export.export_id}", timeout=60).json()["warnings"]
    of_json = httpx.get(f"{saved}.json", timeout=60).json()["warnings"]
    header = httpx.get(f"{saved}.csv", timeout=60).headers["Themis-Warnings"]

    assert of_export == of_json
    for warnings in (of_json, json.loads(header)):
        assert [one["message"][:16] for one in warnings] == ["é" * 16, "division by zero"]
    assert len(header) < 4000


@pytest.mark.parametrize("form", ["csv", "json"])
def test_a_collection_comes_back_with_its_points(node: Node, db: ThemisClient, form: str) -> None:
    name, times = f"ticks-{form}", range(1_772_323_200_000_000_001, 1_772_323_200_000_005_001)
    db.append_points(name, {"time": times, "price": [1.25] * len(times)}, tags={"pair": "007"}, unit="ns")

    export = (
        SpecClient(node.port).call("exportCollection", {"format": form}, namespace="default", collection=name).json()
    )
    file = sent(db, httpx.get(export["url"], timeout=60).content, export["file_name"])

    assert (export["notes"], ended(db, db.start_import(file, f"{name}-copy")).state) == ([], "done")
    (series,) = db.query_points(f"{name}-copy", unit="ns")
    assert (series.tags, series.time, set(series.values["price"])) == ({"pair": "007"}, list(times), {1.25})


def test_the_export_of_a_collection_says_what_it_lacks_and_breaks_off_if_that_is_gone(
    node: Node, db: ThemisClient
) -> None:
    db.create_collection("invoices", "relational")
    db.set_schema("invoices", {}, primary_key=["number"])

    export = SpecClient(node.port).call("exportCollection", {}, namespace="default", collection="invoices").json()
    db.drop_collection("invoices")

    model, schema = export["notes"]
    assert "relational" in model
    assert "schema" in schema
    with pytest.raises(httpx.RemoteProtocolError, match="incomplete chunked read"):
        httpx.get(export["url"], timeout=60)


def test_a_document_that_was_sent_in_several_lines_is_one_line(node: Node, db: ThemisClient) -> None:
    put = request("PUT", "/namespaces/default/collections/pretty/entities/a", b'{\n"a": [1,\n2]\n}')
    db.create_collection("pretty", "document")
    assert exchange(node.port, put).status == 201

    (line,) = httpx.get(db.create_export("FOR d IN pretty RETURN d").url).content.splitlines()

    assert json.loads(line)["a"] == [1, 2]


def test_an_address_is_good_for_one_download(node: Node, db: ThemisClient) -> None:
    export = db.create_export("RETURN 1", file_name='Zoë "1"\r\n.json')
    assert exchange(node.port, f"GET {export.path} HTTP/1.0\r\n\r\n".encode()).code == "bad_request"

    with RawConnection(node.port) as connection:
        connection.send(b"".join(request(method, export.path) for method in ("HEAD", "GET", "GET")))
        head, first, second = connection.reply(head=True), connection.reply(), connection.reply()

    assert (head.status, first.body, second.code) == (200, b"1\n", "export_not_found")
    names = "filename=\"Zo_ _1___.json\"; filename*=UTF-8''Zo%C3%AB%20%221%22__.json"
    assert first.header("content-disposition") == f"attachment; {names}"


@pytest.mark.parametrize(
    "query", ["INSERT {} INTO kept", "LET unused = (INSERT {} INTO kept) RETURN 1", "FOR k IN kept REMOVE k IN kept"]
)
def test_a_query_that_writes_is_refused(db: ThemisClient, query: str) -> None:
    db.put("document", "kept", "one", {})
    with pytest.raises(QueryError, match="writes to kept"):
        db.create_export(query)
    assert db.count_collection("kept").count == 1


def test_a_query_that_would_make_a_collection_is_refused(db: ThemisClient) -> None:
    with pytest.raises(QueryError, match="writes to fresh"):
        db.create_export("INSERT {} INTO fresh")
    with pytest.raises(NotFound):
        db.get_collection("fresh")


@FORMATS
def test_a_failure_on_the_way_breaks_the_download_off(node: Node, db: ThemisClient, form: ExportFormat) -> None:
    export = db.create_export("FOR i IN 1..20000 RETURN i < 19000 ? i : FAIL('late')", format=form)

    with pytest.raises(httpx.RemoteProtocolError, match="incomplete chunked read"):
        httpx.get(export.url, timeout=60)

    def reasons() -> list[str]:
        failed = [event for event in node.events() if event["event"] == "export.failed"]
        return [event["why"] for event in failed if event["query_id"] == export.query_id]

    why = "query_failed" if "encryption.key_file" in node.settings else "late"
    assert why in wait_for(reasons, "the log to say why")[0]
    status = SpecClient(node.port).call("getExport", export_id=export.export_id, expect=200).json()
    assert status["state"] == "failed"
    assert "late" in status["error"]


def test_a_canceled_export_leaves_no_file_and_no_query(node: Node, db: ThemisClient) -> None:
    client, waiting, running = SpecClient(node.port), db.create_export(ENDLESS), db.create_export(ENDLESS)

    assert client.call("cancelExport", export_id=waiting.export_id).json()["state"] == "canceled"
    assert httpx.get(waiting.url).status_code == 404
    with httpx.stream("GET", running.url, timeout=60) as download:
        pieces = download.iter_bytes()
        next(pieces)
        assert client.call("getExport", export_id=running.export_id).json()["state"] == "running"
        assert client.call("cancelExport", export_id=running.export_id).json()["state"] == "canceled"
        with pytest.raises(httpx.RemoteProtocolError, match="incomplete chunked read"):
            list(pieces)
    wait_for(lambda: not client.call("queryRunning").json()["items"], "the end of the queries")


@pytest.mark.parametrize("count", [0, 12_000])
def test_the_rows_of_a_detached_query_are_exported_without_another_run(node: Node, count: int) -> None:
    client = SpecClient(node.port)
    query = f"FOR n IN 0..{count} FILTER n > 0 RETURN {{n, random: RAND()}}"
    at = {"query_id": client.call("startQuery", {"query": query}).json()["query_id"]}
    wait_for(lambda: client.call("getDetachedQuery", at=at).json()["state"] == "succeeded", "its end")

    exports = [client.call("exportDetachedQuery", {"format": "json"}, at=at, expect=201).json() for _ in range(2)]
    first, second = [httpx.get(export["url"], timeout=60) for export in exports]

    assert [row["n"] for row in first.json()] == list(range(1, count + 1))
    assert first.content == second.content
    status = client.call("getExport", export_id=exports[0]["export_id"]).json()
    assert (status["state"], status["bytes_sent"]) == ("succeeded", len(first.content))


def test_rows_are_computed_no_faster_than_they_are_taken(db: ThemisClient) -> None:
    export = db.create_export(ENDLESS)
    counts: list[int] = []

    def stands_still() -> bool:
        counts.extend(query.rows for query in db.running_queries().items if query.query_id == export.query_id)
        return counts[-10:].count(counts[-1]) == 10

    with httpx.stream("GET", export.url):
        wait_for(stands_still, "the query to wait for its reader", every_s=0.03)

    assert counts[-1] < 100_000  # what the buffers of two sockets may hold


@pytest.mark.parametrize("form", ["ndjson", "csv"])
def test_the_query_ends_when_its_reader_goes_away(db: ThemisClient, form: ExportFormat) -> None:
    with httpx.stream("GET", db.create_export(ENDLESS, format=form).url):
        assert db.running_queries().items
    wait_for(lambda: not db.running_queries().items, "the query to end")


def test_exports_are_limited_in_number_and_age(fleet: Fleet) -> None:
    node = fleet.start(settings={"files.exports_max": 1, "files.export_wait_s": 2})
    with ThemisClient(node.endpoint, max_retries=0) as db, httpx.Client() as browser:
        with pytest.raises(QueryError):
            db.create_export("RETURN")
        forgotten = db.create_export(ENDLESS)
        wait_for(lambda: not db.running_queries().items, "the query to end", every_s=0.1)
        assert browser.get(forgotten.url).status_code == 404

        with browser.stream("GET", db.create_export(ENDLESS).url), pytest.raises(TooManyRequests, match="exports_max"):
            db.create_export("RETURN 1")
