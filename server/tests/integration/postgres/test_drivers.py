"""node-postgres, pgx, ADBC, connectorx and postgres_fdw, as their users use them.

Each test installs its driver from a lock: requirements/drivers.lock, or those in drivers/.
"""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from importlib import import_module
from pathlib import Path

import httpx
import psycopg
import pytest

import themis
from server.tests.access_client import Caller
from tools import bootstrap, tree

pytestmark = [pytest.mark.slow, pytest.mark.core, pytest.mark.timeout(600)]

DRIVERS = Path(__file__).with_name("drivers")
QUERY = "SELECT n, total, placed, paid, customer FROM orders"
ORDERS = [(n, n + Decimal("0.5"), date(2024, 1, n), n > 3, "ann") for n in range(1, 6)]


def run(*command: str | Path, cwd: Path) -> str:
    environment = bootstrap.environment() | {"GOTOOLCHAIN": "local"}
    done = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def python_drivers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    folder, lock = tmp_path_factory.mktemp("drivers"), tree.REQUIREMENTS / "drivers.lock"
    run("uv", "pip", "install", "--target", folder, "--require-hashes", "--no-deps", "-r", lock, cwd=folder)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        yield


@pytest.mark.skipif(shutil.which("npm") is None, reason="npm is not installed: ./themis doctor")
def test_node_postgres(served, tmp_path):
    shutil.copytree(DRIVERS / "node", tmp_path, dirs_exist_ok=True)
    run("npm", "ci", "--prefer-offline", "--ignore-scripts", cwd=tmp_path)
    assert json.loads(run("node", "read.mjs", served.url, cwd=tmp_path)) == {
        "row": [{"n": "4", "total": "4.50", "placed": "2024-01-04", "paid": True}],
        "array": [{"n": 1}, {"n": 3}],
        "prepared": ["4", "1"],
        "error": ["42703", "8"],
        "pages": [[[1], [2], [3]], [[4], [5]]],
        "copy": "name\nAnn\n",
    }


@pytest.mark.skipif(shutil.which("go") is None, reason="Go is not installed: ./themis doctor")
@pytest.mark.usefixtures("vacant")
def test_pgx(served):
    order = {"N": 4, "Total": 4.5, "Placed": "2024-01-04T00:00:00Z", "Paid": True}
    modes = ("cache statement", "cache describe", "describe exec", "exec", "simple protocol")
    assert json.loads(run("go", "run", ".", served.url, cwd=DRIVERS / "go")) == {
        **{mode: [order] for mode in modes},
        **{f"{mode} without rows": [] for mode in modes},
        "batch": [2, 3],
        "copy": "ann\tAnn\n",
        "error": "25006",
    }


@pytest.mark.usefixtures("python_drivers")
def test_adbc(served):
    with import_module("adbc_driver_postgresql.dbapi").connect(served.url) as connection, connection.cursor() as cursor:
        cursor.execute(f"{QUERY} ORDER BY n")
        assert [(n, Decimal(total), *rest) for n, total, *rest in cursor.fetchall()] == ORDERS  # it has no decimals
        cursor.execute("SELECT n FROM orders WHERE customer = $1 AND n > $2", ("ann", 4))
        assert cursor.fetch_arrow_table().to_pydict() == {"n": [5]}
        cursor.execute("SELECT n FROM orders WHERE n < 0")
        assert cursor.fetchall() == []
        assert str(connection.adbc_get_table_schema("orders").field("placed").type) == "date32[day]"
        (catalog,) = connection.adbc_get_objects(db_schema_filter="public").read_all().to_pylist()
        (schema,) = catalog["catalog_db_schemas"]
        keys = {
            table["table_name"]: sorted([one["constraint_type"] for one in table["table_constraints"]])
            for table in schema["db_schema_tables"]
        }
        assert keys == {"customers": ["PRIMARY KEY"], "orders": ["FOREIGN KEY", "PRIMARY KEY"]}


@pytest.mark.usefixtures("python_drivers")
@pytest.mark.filterwarnings("ignore:make_block is deprecated")  # its own use of pandas
@pytest.mark.parametrize(
    "options",
    [{"protocol": "binary"}, {"protocol": "csv"}, {"protocol": "cursor"}, {"partition_on": "n", "partition_num": 2}],
    ids=["binary", "csv", "cursor", "partitions"],
)
def test_connectorx(served, options):
    read_sql = import_module("connectorx").read_sql
    table = read_sql(served.url, QUERY, return_type="arrow", **options)
    assert sorted([tuple(row.values()) for row in table.to_pylist()]) == ORDERS
    assert sorted(read_sql(served.url, QUERY, **options)["total"]) == [1.5, 2.5, 3.5, 4.5, 5.5]


def test_postgres_fdw(served, reference):
    with (
        psycopg.connect(reference.info.dsn) as local,
        themis.connect(f"{served.endpoint}/ledger") as db,
        httpx.Client(base_url=served.endpoint, timeout=60) as http,
    ):
        for name in ("debits", "credits"):
            db.collection(name).put("k", {"n": 1})
        # PostgreSQL may run as another user of the machine, who needs a token.
        token = Caller(http).new_user("reader store", "reader ledger").token
        local.execute("CREATE EXTENSION postgres_fdw")
        for name in ("store", "ledger"):
            options = f"host '127.0.0.1', port '{served.port}', dbname '{name}', fetch_size '2'"
            local.execute(
                f"CREATE SERVER {name} FOREIGN DATA WRAPPER postgres_fdw OPTIONS ({options});"
                f"CREATE USER MAPPING FOR CURRENT_USER SERVER {name} OPTIONS (password '{token}');"
                f"CREATE SCHEMA {name}; IMPORT FOREIGN SCHEMA public FROM SERVER {name} INTO {name}"
            )
        local.execute("SET search_path = store, ledger")
        assert local.execute(f"{QUERY} ORDER BY n").fetchall() == ORDERS
        # These send a condition, a join with an aggregate, and a parameter for each row.
        assert local.execute("SELECT n FROM orders WHERE placed > '2024-01-02' AND total < 4").fetchall() == [(3,)]
        joined = "SELECT name, sum(total) FROM orders JOIN customers c ON c._key = customer GROUP BY name"
        assert local.execute(joined).fetchall() == [("Ann", Decimal("17.50"))]
        each = "SELECT (SELECT paid FROM orders WHERE n = wanted) FROM generate_series(3, 4) AS wanted"
        assert local.execute(each).fetchall() == [(False,), (True,)]

        assert local.execute("SELECT n FROM debits").fetchall() == [(1,)]
        db.collection("credits").put("k", {"n": 2})
        assert local.execute("SELECT n FROM credits").fetchall() == [(1,)]
        local.rollback()
