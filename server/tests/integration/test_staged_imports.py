"""A staged import has the result of an ordinary one, without its writes."""

import json
import re

import httpx
import pytest

from server.tests.process import Fleet
from server.tests.uploads import ended, sent
from themis import ApiError, ThemisClient
from themis_server.cli.admin import main

pytestmark = pytest.mark.usefixtures("backup_key")

_ODD = [
    '{"id": "k1", "other": true}',
    '{"id": "a/b"}',
    '{"no": "key"}',
    '{"id": "e\\u0301", "_from": "v/e\\u0301", "_to": "v/a", "exact": 1.10000000000000000001}',
    '{"id": "é"}',
    '{"id": "0E3A1C4B-6D1F-5C8E-9B57-2F4D8A1B7C60"}',
    '{"id": "huge", "n": 123456789012345678901234567890}',
    '{"id": "deep", "n": ' + "[" * 70 + "]" * 70 + "}",
    json.dumps({"id": "long", "text": "x" * (1 << 20)}),
]
_ROWS = [json.dumps({"id": f"k{n}", "text": f"{n:0200}"}) for n in range(3000)]
LINES = "\n".join([*_ROWS, _ROWS[0], *_ODD]).encode()
TABLE = "\n".join(["id,text", *[f"{n},t{n:0200}" for n in range(3000)], "1,again"]).encode()


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("staged")) as fleet:
        yield fleet.start(settings={"shards.count": 2})
        fleet.check_logs()


def _batches(node):
    metrics = httpx.get(f"{node.endpoint}/metrics").text
    return sum(map(float, re.findall(r'requests_total\{operation="batchPut".* (\S+)', metrics)))


def _contents(db, name):
    return db.query(f"FOR d IN {name} SORT d._key RETURN UNSET(d, '_id', '_rev')")


@pytest.mark.parametrize(
    ("content", "file", "options"),
    [
        pytest.param(LINES, "a.ndjson", {}, id="lines", marks=pytest.mark.slow),
        pytest.param(LINES, "b.ndjson", {"on_duplicate": "replace"}, id="replacing", marks=pytest.mark.full),
        pytest.param(TABLE, "c.csv", {"table": True}, id="table", marks=pytest.mark.slow),
    ],
)
def test_it_stores_and_rejects_the_same_rows(node, tmp_path, content, file, options):
    def load(name, **more):
        before, status = _batches(node), ended(db, db.start_import(upload, name, key=["id"], **options, **more))
        assert status.state == "done", status.error
        return _batches(node) - before, status.progress, _contents(db, name)

    where = [str(tmp_path), "--endpoint", node.endpoint]
    with ThemisClient([node.endpoint], namespace=file[0]) as db:
        upload = sent(db, content, file)
        usual_batches, *expected = load("usual")
        assert main(["backup", "create", *where]) == 0

        batches, *found = load("staged", staged=True)

        assert found == expected
        assert batches <= usual_batches - 3
        assert [one.name for one in db.list_collections()] == ["staged", "usual"]
        with pytest.raises(ApiError, match="'usual' exists"):
            db.start_import(upload, "usual", staged=True)
        assert main(["backup", "create", *where, "--incremental"]) == 0
        assert main(["backup", "restore", *where, "--collection", f"{file[0]}/staged", "--as", "copy"]) == 0
        assert _contents(db, "copy") == expected[1]
