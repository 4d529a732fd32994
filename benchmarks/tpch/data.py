"""TPC-H's data at a hundredth of its size, made by `tpchgen-cli`: as CSV for DuckDB, as documents for others."""

from __future__ import annotations

import csv
import subprocess
import sysconfig
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Final, Literal
from uuid import UUID, uuid5

import msgspec

from benchmarks.load.rows import Rows
from benchmarks.servers import ServerError

SCALE: Final = 0.01
NAMESPACE: Final = "tpch"

Kind = Literal["integer", "decimal(15, 2)", "text", "date"]
"""A type, as PostgreSQL and DuckDB call it."""

_INTEGER: Final = "integer"
_DECIMAL: Final = "decimal(15, 2)"
_TEXT: Final = "text"
_DATE: Final = "date"

TABLES: Final[dict[str, dict[str, Kind]]] = {
    "region": {"r_regionkey": _INTEGER, "r_name": _TEXT, "r_comment": _TEXT},
    "nation": {"n_nationkey": _INTEGER, "n_name": _TEXT, "n_regionkey": _INTEGER, "n_comment": _TEXT},
    "supplier": {
        "s_suppkey": _INTEGER,
        "s_name": _TEXT,
        "s_address": _TEXT,
        "s_nationkey": _INTEGER,
        "s_phone": _TEXT,
        "s_acctbal": _DECIMAL,
        "s_comment": _TEXT,
    },
    "customer": {
        "c_custkey": _INTEGER,
        "c_name": _TEXT,
        "c_address": _TEXT,
        "c_nationkey": _INTEGER,
        "c_phone": _TEXT,
        "c_acctbal": _DECIMAL,
        "c_mktsegment": _TEXT,
        "c_comment": _TEXT,
    },
    "part": {
        "p_partkey": _INTEGER,
        "p_name": _TEXT,
        "p_mfgr": _TEXT,
        "p_brand": _TEXT,
        "p_type": _TEXT,
        "p_size": _INTEGER,
        "p_container": _TEXT,
        "p_retailprice": _DECIMAL,
        "p_comment": _TEXT,
    },
    "partsupp": {
        "ps_partkey": _INTEGER,
        "ps_suppkey": _INTEGER,
        "ps_availqty": _INTEGER,
        "ps_supplycost": _DECIMAL,
        "ps_comment": _TEXT,
    },
    "orders": {
        "o_orderkey": _INTEGER,
        "o_custkey": _INTEGER,
        "o_orderstatus": _TEXT,
        "o_totalprice": _DECIMAL,
        "o_orderdate": _DATE,
        "o_orderpriority": _TEXT,
        "o_clerk": _TEXT,
        "o_shippriority": _INTEGER,
        "o_comment": _TEXT,
    },
    "lineitem": {
        "l_orderkey": _INTEGER,
        "l_partkey": _INTEGER,
        "l_suppkey": _INTEGER,
        "l_linenumber": _INTEGER,
        "l_quantity": _DECIMAL,
        "l_extendedprice": _DECIMAL,
        "l_discount": _DECIMAL,
        "l_tax": _DECIMAL,
        "l_returnflag": _TEXT,
        "l_linestatus": _TEXT,
        "l_shipdate": _DATE,
        "l_commitdate": _DATE,
        "l_receiptdate": _DATE,
        "l_shipinstruct": _TEXT,
        "l_shipmode": _TEXT,
        "l_comment": _TEXT,
    },
}
"""The columns of each table, in the order of its files."""

_UUIDS: Final = UUID("8a1e0b5c-2d5d-4c0e-9f0e-6a4e3f1c7b21")
_READERS: Final[dict[str, Callable[[str], Any]]] = {_INTEGER: int, _DECIMAL: float, _TEXT: str, _DATE: str}


def generate(folder: Path, scale: float = SCALE) -> None:
    """Make a CSV file for each table; raises `ServerError` if that fails."""
    program = Path(sysconfig.get_path("scripts")) / "tpchgen-cli"
    command = [str(program), "csv", "--scale-factor", str(scale), "--output-dir", str(folder)]
    try:
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    except FileNotFoundError as error:
        raise ServerError("tpchgen-cli is not installed; ./themis bench installs it") from error
    if done.returncode:
        raise ServerError(f"tpchgen-cli failed: {done.stderr.strip()[-500:]}")


def documents(folder: Path, table: str) -> Iterator[dict[str, Any]]:
    """Yield the rows of a table as documents: decimals are numbers, dates are texts of ISO 8601."""
    readers = [(name, _READERS[kind]) for name, kind in TABLES[table].items()]
    with (folder / f"{table}.csv").open(newline="", encoding="utf-8") as lines:
        rows = csv.reader(lines)
        next(rows)
        for row in rows:
            yield {name: read(text) for (name, read), text in zip(readers, row, strict=True)}


def write(folder: Path) -> list[Rows]:
    """Write the documents of all tables into files for databases, the smallest first."""
    written = []
    for table in TABLES:
        rows = Rows(table, f"urn:themis:document:{NAMESPACE}:{table}:", folder / f"{table}.rows")
        with rows.file.open("wb") as lines:
            for number, document in enumerate(documents(folder, table)):
                uuid = str(uuid5(_UUIDS, f"{table}/{number}"))
                lines.write(b"%b\t%b\n" % (uuid.encode(), msgspec.json.encode(document)))
        written.append(rows)
    return written
