"""The workload on PostgreSQL: tables with typed columns, and pgbench with prepared statements."""

from __future__ import annotations

import csv
from pathlib import Path
from typing import Final

from benchmarks.load.transfers import Tally
from benchmarks.peers.database import END
from benchmarks.peers.postgres import Server
from benchmarks.tpcc import conditions
from benchmarks.tpcc.data import PRIMARY_KEYS, SECONDARY_INDEXES, Scale, Tables, skew
from benchmarks.tpcc.transactions import Form

_LINES: Final = range(1, 16)
# The tables are small enough to tempt the planner into scans, which lock whole tables at SERIALIZABLE.
_SETTINGS: Final = (
    "enable_seqscan = off",
    "enable_hashjoin = off",
    "enable_mergejoin = off",
    "plan_cache_mode = force_generic_plan",
    "default_transaction_isolation = serializable",
    "jit = off",
    "deadlock_timeout = '50ms'",
)


class PostgresSystem:
    """One server under the workload."""

    name = "PostgreSQL"

    def __init__(self, server: Server, scratch: Path, scale: Scale, clients: int) -> None:
        self._server = server
        self._scratch = scratch
        self._scale = scale
        self._clients = clients

    def load(self, tables: Tables) -> None:
        """Create the tables, indexes and stored procedures."""
        execute = self._server.execute
        for name, rows in tables.items():
            file = self._scratch / f"{name}.csv"
            with file.open("w", newline="", encoding="utf-8") as stream:
                csv.writer(stream).writerows(row.values() for row in rows)
            columns = [f"{column} {'text' if isinstance(one, str) else 'bigint'}" for column, one in rows[0].items()]
            if PRIMARY_KEYS[name]:
                columns.append(f"PRIMARY KEY ({', '.join(PRIMARY_KEYS[name])})")
            execute(f"CREATE TABLE {name} ({', '.join(columns)})", f"\\copy {name} FROM '{file}' CSV")
        execute(*[f"CREATE INDEX ON {name} ({', '.join(fields)})" for name, fields in SECONDARY_INDEXES.items()])
        execute(Path(__file__).with_name("procedures.sql").read_text(encoding="utf-8"))
        execute("VACUUM ANALYZE", *[f"ALTER DATABASE postgres SET {setting}" for setting in _SETTINGS])

    def measure(self, form: Form, duration_s: float, seed: int) -> Tally:
        """Run the mix for one round."""
        return self._server.transactions(_script(form, self._scale), self._clients, duration_s, seed)

    def violations(self) -> list[str]:
        """Return the consistency conditions that do not hold."""
        with self._server.session(self._scratch / "psql.log") as session:
            tables = {name: session.ask(f"SELECT to_json(t) FROM {name} t;\n\\echo {END}\n") for name in PRIMARY_KEYS}
        return conditions.violations(tables, self._scale)


def _script(form: Form, scale: Scale) -> str:
    def nonuniform(count: int) -> str:
        return f"(random(0, {skew(count)}) | random(1, {count})) % {count} + 1"

    def array(variable: str) -> str:
        return f"trim_array(ARRAY[{', '.join(f':{variable}{line}::int' for line in _LINES)}], {len(_LINES)} - :n)"

    remote = f"(:w + random(0, {scale.warehouses - 2})) % {scale.warehouses} + 1"
    draws = {
        "i": nonuniform(scale.items),
        "q": "random(1, 10)",
        "s": f"case when random(1, 100) = 1 then {remote} else :w end",
    }
    template = Path(__file__).with_name("transactions.sql").read_text(encoding="utf-8")
    return template.format(
        is_stored=int(form is Form.ONE_REQUEST),
        warehouses=scale.warehouses,
        customer=nonuniform(scale.customers),
        name=nonuniform(scale.names),
        remote=remote,
        draw_lines="\n".join(f"\\set {variable}{line} {draw}" for line in _LINES for variable, draw in draws.items()),
        items=array("i"),
        quantities=array("q"),
        suppliers=array("s"),
    )
