"""Files are sent to a real node, which reads them. How they are read is tested with the reader, in themis-python."""

from __future__ import annotations

import gzip
import io
import os
import signal
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from server.tests.conformance import SpecClient
from server.tests.integration.certificates import Authority
from server.tests.process import Fleet, Node
from server.tests.uploads import ended, sent
from themis import ApiError, ForeignKeyDefinition, NotFound, ThemisClient, TlsOptions
from themis_cli.files.writers import WRITERS, WriteOptions
from tools.waiting import wait_for

PEOPLE = "Staff\n\nzip;name;born;price\n01067;Jürgen;31.12.1990;1.234,50\n10115;Ann;01.02.1991;7\n80331;;15.07.2001;2\n"
ENDLESS = gzip.compress(b'{"n":1}\n' * 100_000) * 1000


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("imports")) as fleet:
        yield fleet.start()
    fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient(node.endpoint) as client:
        yield client


def is_reader(pid: int) -> bool:
    with suppress(OSError):  # it has ended
        return b"themis_server.files.child" in Path(f"/proc/{pid}/cmdline").read_bytes()
    return False


def readers(node: Node) -> list[int]:
    found = []
    for pid in filter(is_reader, (int(path.name) for path in Path("/proc").glob("[0-9]*"))):
        with suppress(OSError):
            if f"PPid:\t{node.pid}\n" in Path(f"/proc/{pid}/status").read_text():
                found.append(pid)
    return found


def test_a_preview_shows_all_digits_of_a_number(db: ThemisClient) -> None:
    digits = "0.12345678901234567890123"
    preview = ended(db, db.preview_import(sent(db, f"name,share\na,{digits}\n".encode()))).preview

    assert preview.columns[1].examples[0].stored == digits


def test_a_file_becomes_what_its_preview_says(node: Node, db: ThemisClient) -> None:
    file = sent(db, PEOPLE.encode("cp1252"))

    preview = ended(db, db.preview_import(file, key=["Name"])).preview

    SpecClient(node.port).call("getImport", import_id=file, expect=200)
    assert preview is not None
    assert (preview.about, preview.rows, preview.faulty) == ("Windows-1252, separated by semicolons", 3, 1)
    assert [column.type for column in preview.columns] == ["text", "text", "date", "number"]
    assert (preview.columns[3].examples[0].written, preview.columns[3].examples[0].stored) == ("1.234,50", "1234.5")
    assert [row.row for row in preview.faulty_rows] == [6]
    assert "Left out: row 1" in preview.notes[0]
    assert "the option encoding" in preview.notes[1]

    done = ended(db, db.start_import(file, "people", key=["Name"], table=True))

    SpecClient(node.port).call("getImport", import_id=file, expect=200)
    assert done.progress is not None
    assert (done.state, done.progress.written, done.progress.rejected_rows) == ("done", 2, preview.faulty_rows)
    stored = db.get("relational", "people", "Jürgen")
    assert stored == {"zip": "01067", "name": "Jürgen", "born": "1990-12-31", "price": 1234.5}
    assert db.get_schema("people").primary_key == ["name"]
    assert db.start_import(file, "people", key=["Name"], table=True) == done


def test_choices_say_which_options_settle_a_question(db: ThemisClient) -> None:
    rows = ["id,born,share,land", "1,01/02/2024,5%,NA", "2,03/04/2024,6%,DE,more", "3,05/06/2024,7%,FR"]
    file = sent(db, "\n".join(rows).encode())
    options: dict[str, Any] = {}

    for _ in range(2):
        unclear = ended(db, db.start_import(file, "asked", **options))
        assert unclear.state == "unclear"
        options |= {question.choices[0].option: question.choices[0].value for question in unclear.questions}

    assert options == {"reject_faulty": True, "dates": "day-first", "types": {"share": "number"}, "nulls": ["NA"]}
    with pytest.raises(NotFound):
        db.get_collection("asked")
    assert ended(db, db.start_import(file, "asked", key=["id"], **options)).state == "done"
    assert db.get("document", "asked", "1") == {"id": 1, "born": "2024-02-01", "share": 5}


@pytest.mark.parametrize("form", ["xlsx", "parquet"])
def test_files_that_need_a_library_become_edges(db: ThemisClient, form: str) -> None:
    content = io.BytesIO()
    WRITERS[form]([{"origin": "JFK", "dest": "LAX", "miles": 2475}], content, WriteOptions())
    file = sent(db, content.getvalue(), f"routes.{form}")

    done = ended(db, db.start_import(file, form, edge_from="airports/origin", edge_to="airports/dest"))

    assert (done.error, db.get_collection(form).model) == (None, "graph")
    assert db.query(f"FOR e IN {form} RETURN [e._from, e._to, e.miles]") == [["airports/JFK", "airports/LAX", 2475]]


def test_an_exported_chain_is_imported_children_first_with_its_required_null(db: ThemisClient) -> None:
    db.create_collection("chain", "document")
    db.set_schema("chain", {"required": ["up"]}, foreign_keys=[ForeignKeyDefinition(fields=["up"], references="chain")])
    content = io.BytesIO()
    WRITERS["csv"]([{"_key": str(n), "up": n - 1 or None} for n in range(1100, 0, -1)], content, WriteOptions())

    done = ended(db, db.start_import(sent(db, content.getvalue()), "chain"))

    assert (done.state, db.count_collection("chain").count) == ("done", 1100)
    assert db.get("document", "chain", "1") == {"up": None}


def test_an_import_that_stores_nothing_fails(db: ThemisClient) -> None:
    failed = ended(db, db.start_import(sent(db, b'{"_key": "a/b"}', "a.json"), "nothing"))

    assert (failed.state, failed.error) == ("failed", "Nothing was stored: all rows were rejected.")
    assert [row.row for row in db.list_import_rejects(failed.import_id)] == [1]


def test_rejected_rows_of_a_file_in_several_parts_are_listed_and_can_be_stored_after_all(db: ThemisClient) -> None:
    file = sent(db, ("id,n,text\n" + "".join(f"{n % 1500},{n},{'x' * 400}\n" for n in range(3000))).encode())

    assert ended(db, db.start_import(file, "twice", key=["id"])).parts == 3
    assert [one.row for one in db.list_import_rejects(file)] == list(range(1502, 3002))

    ended(db, db.start_import(file, "twice", key=["id"], on_duplicate="replace"))
    assert db.list_import_rejects(file) == []
    assert db.query("FOR t IN twice SORT t.n RETURN t.n") == list(range(1500, 3000))


def test_a_damaged_file_fails_with_the_cause(db: ThemisClient) -> None:
    failed = ended(db, db.preview_import(sent(db, gzip.compress(PEOPLE.encode())[:-20], "../a.csv.gz")))

    assert failed.state == "failed"
    assert str(failed.error).startswith("../a.csv.gz is damaged or truncated")


def test_an_import_is_cancelled_and_deleted(node: Node, db: ThemisClient) -> None:
    file = sent(db, ENDLESS)
    db.preview_import(file)
    db.start_import(file, "endless", encoding="utf-8")  # it takes the place of the preview
    wait_for(lambda: db.get_import(file, max_wait_ms=50).progress, "the first rows", 60)
    with pytest.raises(ApiError, match="is loading rows"):
        db.preview_import(file)

    cancelled = db.cancel_import(file)

    assert (cancelled.state, readers(node)) == ("cancelled", [])
    assert cancelled.progress is not None
    assert 0 < cancelled.progress.written <= db.count_collection("endless").count
    assert (node.data / "spool" / file).exists()
    db.delete_import(file)
    assert not (node.data / "spool" / file).exists()


def test_a_reader_that_dies_fails_its_import_and_none_outlives_its_node(fleet: Fleet) -> None:
    node = fleet.start()
    with ThemisClient(node.endpoint) as db:
        file = sent(db, ENDLESS)
        begun = db.preview_import(file)
        os.kill(wait_for(lambda: readers(node), "a reader")[0], signal.SIGKILL)
        assert ended(db, begun).state == "failed"
        db.preview_import(file)
        (reader,) = wait_for(lambda: readers(node), "a reader")

        node.restart()

        wait_for(lambda: not is_reader(reader), "the reader to end")
        assert not (node.data / "spool").exists()
        with pytest.raises(NotFound):
            db.get_import(file)
        db.preview_import(sent(db, ENDLESS))
    assert node.stop() == 0
    assert not list((node.data / "spool").iterdir())


def test_a_node_that_wants_certificates_imports_within_its_limits(fleet: Fleet, tmp_path: Path) -> None:
    authority = Authority(tmp_path, "authority")
    (certificate, key), (mine, my_key) = authority.issue("server"), authority.issue("client")
    settings = {"http.tls_cert": certificate, "http.tls_key": key, "http.tls_client_ca": authority.certificate}
    node = fleet.start(settings={**settings, "files.imports_max": 1, "files.memory_bytes_max": 128 << 20})
    tls = TlsOptions(ca_file=str(authority.certificate), cert_file=str(mine), key_file=str(my_key))
    with ThemisClient(f"https://127.0.0.1:{node.port}", "app", tls=tls) as db:
        file = sent(db, b'{"_key": "a", "n": 9223372036854775807}')
        with pytest.raises(ApiError, match="imports_max"):
            db.create_import("more.csv", 1)
        assert ended(db, db.start_import(file, "safe")).error is None
        assert db.get("document", "safe", "a") == {"n": 2**63 - 1}

        greedy = sent(db, gzip.compress(b'{"a":[' + b"{}," * 5_000_000 + b"{}]}"))  # the one that is done makes room
        assert "files.memory_bytes_max" in str(ended(db, db.preview_import(greedy)).error)


def test_imports_are_limited_in_time_and_age(fleet: Fleet) -> None:
    node = fleet.start(settings={"files.import_idle_s": 2, "files.runtime_max_s": 0.01})
    with ThemisClient(node.endpoint) as db:
        file = sent(db, PEOPLE.encode())
        assert "files.runtime_max_s" in str(ended(db, db.preview_import(file)).error)
        wait_for(lambda: not (node.data / "spool" / file).exists(), "the file to be removed", every_s=0.1)
        with pytest.raises(NotFound):
            db.get_import(file)


@pytest.mark.slow
@pytest.mark.parametrize("form", WRITERS)
def test_the_export_of_an_empty_collection_is_imported_on_request(form: str, db: ThemisClient) -> None:
    WRITERS[form](iter(()), out := io.BytesIO(), WriteOptions())
    file = sent(db, out.getvalue(), f"nothing.{form}", allow_empty=True)

    done = ended(db, db.start_import(file, f"nothing_{form}"))

    assert (done.state, done.error, list(db.collection(f"nothing_{form}").find())) == ("done", None, [])
