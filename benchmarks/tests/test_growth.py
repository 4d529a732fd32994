"""The growth scenario notices lost writes, wrong index entries and logged errors."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.capacity import ledger, mails
from benchmarks.capacity.ledger import Ledger
from benchmarks.capacity.steady_client import WrongReadError
from benchmarks.scenarios import growth
from themis import ThemisClient
from themis.placement import TokenTable

COUNT = 1500


@pytest.fixture
def db(tmp_path: Path) -> Iterator[ThemisClient]:
    with servers.themis(tmp_path / "node") as node, ThemisClient([f"http://{servers.HOST}:{node.port}"]) as client:
        table = TokenTable.from_wire(json.loads(servers.ask(node.port, "GET", "/topology")[1])["tokens"])
        ledger.load(client, COUNT, lambda: table)
        yield client


@pytest.mark.medium
def test_what_differs_from_the_acknowledged_writes_is_noticed(db: ThemisClient) -> None:
    known, stored = Ledger(COUNT), db.collection(mails.NAME)
    for turn in range(40):
        known.write(db, turn)
        known.read(db)
    known.verify(db)
    known.verify_indexes(db)

    written = next(iter(db.query("FOR m IN mails FILTER HAS(m, 'turn') RETURN UNSET(m, '_key', '_id', '_rev')")))
    key = ledger.key(written["n"])
    for planted, check, message in [
        (written | {"turn": -1}, known.verify, f"mail {written['n']} by the key"),
        (written | {"kind": None}, known.verify_indexes, f"entries of kind {written['kind']}"),
        (written | {"n": None}, known.verify_indexes, "entries from number"),
    ]:
        stored.put(key, planted)
        with pytest.raises(WrongReadError, match=message):
            check(db)
    stored.delete(key)
    with pytest.raises(WrongReadError, match="the count"):
        known.verify(db)


def test_each_kind_of_logged_error_fails_the_run_once(tmp_path: Path) -> None:
    trial = growth._Trial(Bench(rounds.QUICK, tmp_path, tmp_path, 0, 0), None)
    events = [("error", "node.dismissed"), ("warning", "request.slow"), *[("error", "apply.failed")] * 2]
    trial.folder.mkdir()
    lines = [json.dumps({"level": level, "event": event}) for level, event in events]
    (trial.folder / "node-2.log").write_text("\n".join(lines))

    trial.read_logs()
    trial.read_logs()

    assert trial.failures == ["node-2 logged {'level': 'error', 'event': 'apply.failed'}"]
