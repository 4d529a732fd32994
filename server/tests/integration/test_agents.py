"""InfluxDB's own client writes to a node; what it wrote is found by the node's own operations."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime
from gzip import compress
from typing import Any

import cramjam
import httpx
import pytest
from influxdb_client import HealthService, InfluxDBClient, Point, WriteOptions, WritePrecision
from influxdb_client.client.write_api import SYNCHRONOUS
from influxdb_client.rest import ApiException

from server.tests.conformance import SpecClient
from server.tests.process import Fleet, Node
from server.tests.unit.timeseries.test_prometheus import MESSAGES, one, sent, sent_v2

PROTOBUF = "application/x-protobuf"
VERSION_2 = f"{PROTOBUF};proto=io.prometheus.write.v2.Request"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("agents")) as fleet:
        yield fleet.start()
        fleet.check_logs()


def _client(node: Node, *, gzip: bool = False) -> InfluxDBClient:
    return InfluxDBClient(url=f"http://127.0.0.1:{node.port}", token="any", org="any", enable_gzip=gzip)


def _found(node: Node, collection: str) -> list[dict[str, Any]]:
    question = {"namespace": "metrics", "collection": collection}
    found: list[dict[str, Any]] = SpecClient(node.port).call("queryPoints", question, expect=200).json()["series"]
    return found


@pytest.mark.parametrize("gzip", [False, True])
def test_points_come_as_the_client_has_them(node: Node, gzip: bool) -> None:
    measurement = f"room{gzip:d}"
    time = datetime(2026, 1, 1, tzinfo=UTC)
    point = Point(measurement).tag("place", "my kitchen, left=right").time(time)
    point = point.field("t", 21.5).field("note", 'a "b"\nc').field("on", True).field("n", 3)
    with _client(node, gzip=gzip) as client:
        client.write_api(write_options=SYNCHRONOUS).write("metrics", record=point)
    assert _found(node, measurement) == [
        {
            "tags": {"place": "my kitchen, left=right"},
            "time": [1767225600000],
            "values": {"t": [21.5], "note": ['a "b"\nc'], "on": [True], "n": [3]},
        }
    ]


def test_the_client_is_told_of_lines_that_are_wrong_and_the_others_are_written(node: Node) -> None:
    lines = "mixed t=1 1\nmixed t=x 2\nmixed t=3 3"
    with _client(node) as client, pytest.raises(ApiException) as raised:
        client.write_api(write_options=SYNCHRONOUS).write("metrics", record=lines, write_precision=WritePrecision.S)
    assert raised.value.status == 400
    assert "unable to parse 'mixed t=x 2': invalid value 'x' (line 2) dropped=1" in raised.value.message
    assert _found(node, "mixed") == [{"tags": {}, "time": [1000, 3000], "values": {"t": [1.0, 3.0]}}]


def test_many_points_in_batches(node: Node) -> None:
    with _client(node, gzip=True) as client, client.write_api(write_options=WriteOptions(batch_size=500)) as batches:
        for number in range(2000):
            point = Point("many").tag("host", str(number % 7)).field("v", number).time(number, WritePrecision.MS)
            batches.write("metrics", record=point)
    found = _found(node, "many")
    assert sorted(value for series in found for value in series["values"]["v"]) == list(range(2000))


def _post(node: Node, target: str, body: bytes, headers: dict[str, str] | None = None) -> httpx.Response:
    return httpx.post(f"http://127.0.0.1:{node.port}{target}", content=body, headers=headers)


def _prometheus(node: Node, path: str, collection: str, message: bytes, media_type: str = PROTOBUF) -> httpx.Response:
    headers = {"Content-Type": media_type, "Content-Encoding": "snappy"}
    body = bytes(cramjam.snappy.compress_raw(message))
    return _post(node, f"/api/v1/{path}?namespace=metrics&collection={collection}", body, headers)


def _written(answer: httpx.Response) -> list[int]:
    counts = [
        answer.headers[f"X-Prometheus-Remote-Write-{what}-Written"] for what in ("Samples", "Histograms", "Exemplars")
    ]
    return [answer.status_code, *map(int, counts)]


def test_the_client_finds_the_node(node: Node) -> None:
    with _client(node) as client:
        assert (client.ping(), client.version()) == (True, "1.8.10")


def test_lines_are_taken_however_clients_send_them(node: Node) -> None:
    members = compress(b"sent v=5 5\n") + compress(b"sent v=6 6\n")
    answers = [
        _post(node, "/write?db=metrics&precision=&rp=", b"sent v=1 1000000"),
        _post(node, "/write?db=metrics&precision=ms", b"sent v=2 2", {"Content-Type": "", "Content-Encoding": ""}),
        _post(node, "/write?db=metrics&precision=ms", b"sent v=3 3", {"Content-Type": "application/json"}),
        _post(node, "/api/v2/write?bucket=metrics/autogen&precision=ms", "sent v=4 4\r\n".encode("utf-8-sig")),
        _post(node, "/api/v2/write?bucket=metrics&precision=ms", members, {"Content-Encoding": "gzip"}),
    ]
    assert [answer.status_code for answer in answers] == [204] * 5
    assert _found(node, "sent") == [{"tags": {}, "time": [1, 2, 3, 4, 5, 6], "values": {"v": [1, 2, 3, 4, 5, 6]}}]


@pytest.mark.parametrize("path", ["/write?db=metrics", "/api/v2/write?bucket=metrics"])
@pytest.mark.parametrize("media_type", [{}, {"Content-Type": "text/plain"}, {"Content-Type": "application/json"}])
def test_pages_of_other_origins_write_no_lines(node: Node, path: str, media_type: dict[str, str]) -> None:
    for page in ({"Origin": "http://other.example"}, {"Origin": "null"}, {"Sec-Fetch-Site": "cross-site"}):
        assert _post(node, path, b"forged v=1", page | media_type).json()["code"] == "invalid_header"
    SpecClient(node.port).call("queryPoints", {"namespace": "metrics", "collection": "forged"}, expect=404)
    assert _post(node, path, b"own v=1", {"Origin": f"http://127.0.0.1:{node.port}"} | media_type).status_code == 204


def test_remote_write_says_what_it_has_stored(node: Node) -> None:
    series = {"labels_refs": [1, 2], "samples": [{"timestamp": 1, "value": 2.5}], "exemplars": [{}]}
    stored = _prometheus(node, "write", "remote", sent_v2(["", "job", "a"], series), VERSION_2)
    in_part = _prometheus(node, "write", "remote", sent_v2(["", "job", "b"], series | {"histograms": [{}]}), VERSION_2)
    first_version = _prometheus(node, "write", "remote", sent(one({"job": "c"}, []) | {"histograms": [{}, {}]}))

    assert [_written(answer) for answer in (stored, in_part, first_version)] == [
        [204, 1, 0, 0],
        [400, 1, 0, 0],
        [400, 0, 0, 0],
    ]
    assert "2 native histograms were dropped" in first_version.json()["detail"]
    assert [series["tags"] for series in _found(node, "remote")] == [{"job": "a"}, {"job": "b"}]
    metrics = httpx.get(f"http://127.0.0.1:{node.port}/metrics").text
    assert 'themis_points_dropped_total{reason="histogram"} 3' in metrics
    assert _prometheus(node, "write", "remote", b"", f"{PROTOBUF};proto=io.prometheus.write.v3.X").status_code == 415


def test_agents_are_told_of_points_beyond_the_retention(node: Node) -> None:
    late = 4 * 10**12
    assert _post(node, "/write?db=metrics", b"other v=1").status_code == 204
    collection = {"name": "brief", "model": "timeseries", "options": {"points_retention_days": 1}}
    SpecClient(node.port).call("createCollection", collection, namespace="metrics", expect=201)

    lines = _post(node, "/write?db=metrics&precision=ms", b"brief value=1 1\nbrief value=2 %d" % late)
    samples = _prometheus(node, "write", "brief", sent(one({"job": "a"}, [(1, 1.0), (late, 2.0)])))

    assert lines.json()["error"].startswith("partial write: points beyond retention policy")
    assert (lines.status_code, lines.json()["error"].split()[-1]) == (400, "dropped=1")
    assert _written(samples) == [400, 1, 0, 0]
    assert [series["time"] for series in _found(node, "brief")] == [[late], [late]]


def test_remote_read_takes_the_texts_of_a_document_for_labels(node: Node) -> None:
    _prometheus(node, "write", "patched", sent(one({"job": "a"}, [(1, 1.0)])))
    entity = f"http://127.0.0.1:{node.port}/namespaces/metrics/collections/patched/entities/job=a"
    assert httpx.patch(entity, json={"cores": [8]}).status_code == 200
    query = {"end_timestamp_ms": 9, "matchers": [{"type": 2, "name": "cores", "value": ".*"}]}

    answer = _prometheus(node, "read", "patched", MESSAGES["ReadRequest"](queries=[query]).SerializeToString())

    (result,) = MESSAGES["ReadResponse"].FromString(bytes(cramjam.snappy.decompress_raw(answer.content))).results
    assert [(label.name, label.value) for label in result.timeseries[0].labels] == [("job", "a")]


def test_a_remote_read_has_a_limited_number_of_queries(node: Node) -> None:
    _prometheus(node, "write", "many", sent(one({"job": "a"}, [(1, 1.0)])))
    bodies = [MESSAGES["ReadRequest"](queries=[{"end_timestamp_ms": 9}] * count) for count in (100, 101)]
    assert [_prometheus(node, "read", "many", body.SerializeToString()).status_code for body in bodies] == [200, 400]


def test_a_client_checks_the_health_and_creates_its_database(node: Node) -> None:
    with _client(node) as client:
        assert HealthService(client.api_client).get_health().status == "pass"
    spec = SpecClient(node.port)
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    for _ in range(2):
        spec.call("runInfluxdbStatement", b"q=CREATE+DATABASE+%22tele-graf%22", headers=form, expect=200)
    (result,) = spec.call("showInfluxdbDatabases", query="q=SHOW+DATABASES", expect=200).json()["results"]
    assert ["tele-graf"] in result["series"][0]["values"]
