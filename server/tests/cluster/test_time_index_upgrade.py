"""Times that release 0.7 has indexed as text are found by time, while its indexes are rebuilt and afterwards."""

from datetime import timedelta
from pathlib import Path

import pytest

import themis
from server.tests.cluster.harness import Cluster, until
from server.tests.unit.query.test_times import BOUNDS, MOMENTS, OPERATORS, events, moment_of, spellings
from tools import previous

pytestmark = [pytest.mark.full, pytest.mark.usefixtures("plaintext_nodes", "sdk_accepts_old_servers")]

_INDEXES = {
    "at": (["at"], {}),
    "kind": (["kind", "at"], {}),
    "spread": (["copy"], {"scope": "global"}),
    "first": (["first"], {"unique": True, "sparse": True}),
    "age": (['DATE_DIFF("2026-02-01", copy, "months")'], {}),
    "late": (["n"], {"where": 'at > "2026-03-01T00:00:00.0000001Z"'}),
}


def _check(db, model):
    def check(condition, holds, value):
        found = db.query(f"FOR e IN events FILTER {condition} RETURN e.n", {"v": value})
        assert sorted(found) == [one["n"] for one in model if holds(moment_of(one["at"]))], (condition, value)

    for bound in BOUNDS:
        for sign, holds in OPERATORS.items():
            check(f"e.at {sign} @v", lambda at, holds=holds, bound=bound: holds(at, bound), bound)
        check("e.copy == @v", bound.__eq__, spellings(bound)[1])
        found = db.query("FOR e IN events FILTER e.first == @v RETURN e.at", {"v": bound})
        assert list(map(moment_of, found)) == [bound]
    check("e.at >= DATE_TIMESTAMP(@v)", BOUNDS[0].__le__, "2026-03-01")
    check('DATE_DIFF("2026-02-01", e.copy, "months") == @v', BOUNDS[0].__le__, 1)
    check('e.at > "2026-03-01T00:00:00.0000001Z" && e.n >= @v', BOUNDS[0].__lt__, 0)
    odd = sorted([one for one in model if one["kind"]], key=lambda one: (moment_of(one["at"]), one["n"]), reverse=True)
    latest = db.query("FOR e IN events FILTER e.kind == 1 SORT e.at DESC, e.n DESC LIMIT 20 RETURN e.n")
    assert latest == [one["n"] for one in odd[:20]]


@pytest.mark.timeout(600)
def test_times_are_found_by_time_during_and_after_the_upgrade(tmp_path: Path) -> None:
    model, program = events(), str(previous.prepare("0.7").program)
    for one in model:
        one["copy"] = spellings(moment_of(one["at"]))[one["n"] % 5]
    firsts = {moment_of(one["at"]): one["n"] for one in model}.values()
    with (
        Cluster.formed(tmp_path / "cluster", nodes=1, shards=3, program=program) as cluster,
        themis.connect([node.endpoint for node in cluster.nodes], timeout=120) as db,
    ):
        stored, twins = db.collection("events"), db.collection("twins")
        stored.put_many([one | {"first": one["at"] if one["n"] in firsts else None} for one in model])
        for name, (fields, options) in _INDEXES.items():
            stored.create_index(fields, name=name, **options)
        twins.put_many([{"at": text} for text in spellings(BOUNDS[0])[:3]])
        twins.create_index(["at"], unique=True)
        earlier, (node,) = db.admin.list_jobs(), cluster.nodes
        cluster.stop(node)
        cluster.install(node)
        cluster.start(node)
        cluster.whole()

        late = MOMENTS[-1] + timedelta(hours=1)
        model.append({"n": len(model), "kind": 1, "at": spellings(late)[1]})
        stored.put("late", model[-1] | {"copy": late})
        _check(db, model)

        def is_upgraded() -> bool:
            jobs = [job for job in db.admin.list_jobs() if job.kind == "index_build" and job not in earlier]
            return sum(job.state != "running" for job in jobs) == len(_INDEXES) + 1

        until(is_upgraded, "the upgrade of the indexes", 300)

        _check(db, model)
        assert all(db.admin.verify_index("events", name).sound for name in _INDEXES)
        found = db.query("FOR e IN events FILTER e.at == @v RETURN e", {"v": BOUNDS[1]})
        assert found.stats.documents_looked_up + found.stats.documents_scanned == len(found)
        with pytest.raises(themis.UniqueViolation):
            stored.put("twin", {"first": "2026-03-01T03:00:00.0005+03"})
        assert len(db.query("FOR t IN twins FILTER t.at == @v RETURN 1", {"v": "2026-03-01"})) == 3
