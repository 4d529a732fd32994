"""What the resharding commands accept and print."""

from __future__ import annotations

import argparse

import pytest

from themis_server.cli.admin import main, resharding


class Responses:
    def __init__(self, by_path):
        self.get = by_path.__getitem__


@pytest.mark.parametrize(("text", "rate"), [("100MB/s", 10**8), ("1.5KiB/s", 1536), ("2g", 2 * 10**9), ("0", 0)])
def test_rates_have_decimal_or_binary_units(text, rate):
    assert resharding.parse_rate(text) == rate


@pytest.mark.parametrize("text", ["", "-1", "fast", "100Mb/s", "0.1B/s", "5MB/h", "9999999TB/s"])
def test_a_rate_that_is_unclear_or_in_bits_is_refused(text):
    with pytest.raises(argparse.ArgumentTypeError):
        resharding.parse_rate(text)


@pytest.mark.parametrize("line", ["pause --dry-run", "cancel --mode=fast", "rollback --by=load", "throttle"])
def test_a_flag_that_an_action_cannot_honor_is_refused_before_any_request(line, capsys, monkeypatch):
    monkeypatch.setattr("themis_server.cli.admin.parser.Client", lambda *_: None)
    assert main(["rebalance", *line.split()]) == 1
    assert f"rebalance {line.split()[0]} " in capsys.readouterr().err


def test_the_progress_of_a_move_is_one_line(capsys):
    sizes = {"copied_bytes": 11_800_000_000, "total_bytes": 26_000_000_000, "eta_s": 900}
    move = {"source": "shard_001", "target": "shard_009", "state": "running", "share": 0.1, **sizes}
    client = Responses({"/api/admin/rebalance": {"state": "running", "status": "", "moves": [move]}})
    assert resharding.rebalance_status(client, argparse.Namespace(watch=False, output="table")) == 0
    assert "Shard 001 → 009: 45% complete (12GB / 26GB), ETA: 15 minutes\n" in capsys.readouterr().out


@pytest.mark.parametrize(("start", "problem"), [(11, "a has no owner"), (9, "9 has two owners")])
def test_a_gap_or_an_overlap_in_the_token_table_fails_the_verification(start, problem, capsys):
    ranges = [{"start": "0", "end": "9"}, {"start": f"{start:x}", "end": "f" * 16}]
    client = Responses({"/api/admin/topology": {"shards": [{"shard_id": "shard_001", "token_ranges": ranges}]}})
    client.request = lambda *_: {"shard_id": "shard_001", "problems": []}
    assert resharding.verify_shards(client, argparse.Namespace(output="json", shards=[], checksums=False)) == 1
    assert problem in capsys.readouterr().out


def test_watching_prints_only_the_lines_that_change(capsys, monkeypatch):
    def rebalance(state, *moves):
        sizes = {"copied_bytes": 0, "total_bytes": 100}
        steps = [
            {"source": "1", "target": str(n), "state": each, "share": 0.1, **sizes} for n, each in enumerate(moves)
        ]
        return {"rebalance_id": 0, "state": state, "status": state, "moves": steps, **sizes}

    responses = iter([rebalance("running", "done", "pending"), rebalance("done", "done", "done")])
    monkeypatch.setattr(resharding, "_POLL_S", 0)
    client = argparse.Namespace(get=lambda path: next(responses))
    assert resharding.rebalance_status(client, argparse.Namespace(watch=True, output="table")) == 0
    assert capsys.readouterr().out.splitlines()[4:] == ["done", "Shard 1 → 1: done (100B, 10.0% of all keys)"]
