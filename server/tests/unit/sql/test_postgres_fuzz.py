"""Whatever a client of the PostgreSQL protocol sends, it gets well-formed messages, and nothing else is raised."""

import asyncio
import random
import struct
import time
from collections import Counter
from contextlib import nullcontext, suppress
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from themis_server.api.postgres import messages, settings
from themis_server.api.postgres.connection import Connection, Stream
from themis_server.api.postgres.errors import PostgresError
from themis_server.api.postgres.login import Logins, Peer
from themis_server.api.postgres.portals import Queries
from themis_server.config import Http
from themis_server.security.rights import NOBODY
from themis_server.sql.engine.postgres.compiler.context import NESTING_MAX, Environment
from themis_server.sql.engine.postgres.compiler.statement import compile_select
from themis_server.sql.engine.postgres.compiler.syntax import CHAIN_MAX, parse
from themis_server.sql.engine.postgres.parameters import value_of
from themis_server.sql.engine.postgres.values import Refused
from themis_server.sql.messages import Batch, Column, ColumnDescription, PostgresParameter, TableDescription
from themis_server.sql.postgres.tokens import tokens_of
from themis_server.sql.postgres.types import TYPES
from tools import tree
from tools.matrices import seeds

pytestmark = pytest.mark.medium

STATEMENTS = [
    "SELECT $1",
    "SELECT 1",
    "BEGIN",
    "COMMIT",
    "ROLLBACK",
    "SAVEPOINT a",
    "ROLLBACK TO a",
    "RELEASE a",
    "DECLARE a CURSOR WITH HOLD FOR FROM t",
    "FETCH 2 a",
    "MOVE ALL IN a",
    "CLOSE a",
    "SET LOCAL TIME ZONE 'x'",
    "SET statement_timeout TO 5",
    "SHOW ALL",
    "SHOW jit",
    "RESET ALL",
    "DISCARD ALL",
    "DEALLOCATE a",
    "BEGIN ISOLATION LEVEL READ COMMITTED, READ ONLY",
    "BEGIN ISOLATION LEVEL REPEATABLE READ",
    "COMMIT AND CHAIN",
    "FETCH ABSOLUTE 2 a",
    "FETCH FORWARD 0 a",
    "SELECT set_config ( 'search_path' , $1 , false ) , current_setting ( 'jit' )",
    "COPY ( SELECT 1 ) TO STDOUT ( FORMAT csv , HEADER , FORCE_QUOTE ( a ) , DELIMITER E'\\t' )",
    "COPY BINARY t ( a ) TO STDOUT",
    "",
]
CORPUS = tree.ROOT / "server/tests/integration/postgres/statements/answered.sql"
OPERANDS = ["NULL", "$1", "$2", "''", "0", "1e400", "*", "(1, 2)", "s", "blank", "lines", "tags", "ARRAY[]", "count(*)"]
COLUMNS = {
    "VARCHAR": "_key name team boss seller",
    "BIGINT": "age n",
    "DECIMAL(9,2)": "rate amount",
    "DATE": "hiredOn",
    "TIMESTAMPTZ_NS": "at",
    '"NULL"': "blank",
    "JSON": "mixed",
    "VARCHAR[]": "tags",
    'STRUCT("city" VARCHAR, "zip" "NULL", "more" JSON)': "address",
    'STRUCT("sku" VARCHAR, "price" DECIMAL(18,2))[]': "lines",
}
OF_TABLES = {
    "staff": "name team boss age rate hiredOn",
    "sales": "n seller team amount at",
    "carts": "mixed tags address lines",
}
ENVIRONMENT = Environment(
    tuple(
        TableDescription(
            table,
            "document",
            tuple(
                ColumnDescription(name, kind)
                for kind, names in COLUMNS.items()
                for name in names.split()
                if name in ("_key", "blank", *own.split())
            ),
        )
        for table, own in OF_TABLES.items()
    )
)
WORDS = [
    ";",
    "'",
    '"',
    "$$",
    "$0",
    "$1",
    "$99999",
    "/*",
    "*/",
    "--",
    "E'\\",
    "(",
    ")",
    "::",
    ".",
    ",",
    "-",
    "1.5",
    "é",
    "²",
    "regclass",
    "cast",
    "as",
    "pg_catalog",
    "information_schema",
    "tables",
    "pg_class",
    "version",
    "current_user",
    "operator",
    "collate",
    "default",
    "any",
    "'{1,'",
    "'{a}'",
    "[",
    "~",
    "indoption",
    "name",
    "from",
]


class Rows:
    """Stands for a statement with three rows."""

    def __init__(self, execute):
        self.execute, self.rows = execute, 0

    async def first(self):
        return await self.fetch(self.execute.rows_max)

    async def fetch(self, rows_max):
        count = min(rows_max, 3 - self.rows)
        self.rows += count
        oids = (25,) * len(self.execute.postgres.parameters)
        return Batch((Column("a", "VARCHAR"),), messages.text_row("x") * count, count, self.rows == 3, oids)

    def close(self):
        self.rows = None  # a later fetch fails the test


def text_of(rng):
    words = rng.choice(STATEMENTS).split()
    while rng.random() < 0.2:
        at = rng.randint(0, len(words))
        words[at : at + rng.randint(0, 1)] = [rng.choice(WORDS)]
    return " ".join(words)


def damaged(rng, data):
    at = rng.randint(0, len(data))
    return data[:at] + rng.choice([b"", b"\0", b"\xff" * 4, rng.randbytes(2)]) + data[at + rng.randint(0, 4) :]


def message_of(rng):
    name, other = [messages.strings(rng.choice(["", "", "a"])) for _ in range(2)]
    values = rng.choice([b"\0\0", b"\0\1\0\0\0\1x"])
    kind, body = rng.choice(
        [
            (b"Q", messages.strings("; ".join([text_of(rng) for _ in range(rng.randint(0, 3))]))),
            (b"P", name + messages.strings(text_of(rng)) + b"\0\0"),
            (b"B", name + other + b"\0\0" + values + rng.choice([b"\0\0", b"\0\1\0\1", b"\0\2\0\1\0\0"])),
            (b"E", name + struct.pack(">i", rng.randint(-1, 2))),
            (rng.choice([b"D", b"C"]), rng.choice([b"S", b"P"]) + name),
            (rng.choice([b"S", b"S", b"S", b"H"]), b""),
        ]
    )
    return messages.message(kind, damaged(rng, body) if rng.random() < 0.1 else body)


async def replies_to(data):
    """Return the type of each message that a connection sends."""
    reader, sent = asyncio.StreamReader(), bytearray()
    reader.feed_data(data)
    reader.feed_eof()
    transport = SimpleNamespace(is_closing=lambda: False, get_write_buffer_size=lambda: 0)
    stream = Stream(reader, SimpleNamespace(write=sent.extend, transport=transport), 60)

    async def prepare(execute, **_):
        return Rows(execute)

    async def begin(*_):
        return SimpleNamespace(in_use=nullcontext, close=lambda: None)

    clock = SimpleNamespace(unix_ms=lambda: 1)
    queries = Queries(SimpleNamespace(namespace="a", prepare=prepare, begin=begin, clock=clock), 1, print)
    with suppress(EOFError, PostgresError):
        await Connection(stream, queries, "ann", 1000, lambda: None).serve({})
    body, kinds = messages.Body(bytes(sent) + b"."), b""
    while (kind := body.take(1)) != b".":
        kinds += kind
        body.take(body.number(4) - 4)
    body.end()
    return kinds


@pytest.mark.parametrize("seed", seeds(1))
async def test_any_messages_are_answered_and_a_sync_always_is(seed):
    rng, seen = random.Random(seed), set()
    for _ in range(100):
        data = b"".join([message_of(rng) for _ in range(40)])
        kinds = await replies_to(data + messages.message(b"S") + messages.message(b"Q", b"ROLLBACK\0"))
        assert kinds.translate(None, b"SN").endswith(b"ZCZ")
        seen.update(kinds + await replies_to(damaged(rng, data)))
    assert seen >= set(b"123CDEHINSTZcdnt")


@pytest.mark.parametrize("seed", seeds(1))
def test_any_startup_parameter_or_text_is_read_or_refused(seed):
    rng = random.Random(seed)
    startup = messages.strings("user", "a", "options", "-c a=b --c-d=e\\ f", "")
    values = [
        b'{1,"a\\"",NULL}',
        b"1e9999",
        b"\\x0",
        b"2024-01-01 +01",
        struct.pack(">6I", 1, 0, 1700, 1, 1, 8) + bytes(8),
    ]
    for _ in range(2000):
        with suppress(PostgresError):
            settings.of_startup(messages.decode_startup(damaged(rng, startup)))
        value = damaged(rng, rng.choice([*values, rng.randbytes(rng.choice([4, 8, 16]))]))
        with suppress(Refused):
            assert "\0" not in value_of(PostgresParameter(0, value, rng.random() < 0.5), rng.choice(list(TYPES)), 1).sql


def mutated(rng, statements):
    """Return a valid statement with a few tokens from others."""
    tokens = [one.text for one in tokens_of(rng.choice(statements))]
    for _ in range(rng.randint(1, 2)):
        others, at = [one.text for one in tokens_of(rng.choice(statements))], rng.randrange(len(tokens))
        start = rng.randrange(len(others))
        new = rng.choice([others[start : start + rng.choice([1, 1, 3])], [rng.choice(OPERANDS)], [rng.choice(WORDS)]])
        tokens[at : at + rng.choice([0, 1, 1, 1, 2])] = new
    return " ".join(tokens)


@pytest.mark.parametrize("seed", seeds(1))
def test_any_statement_is_compiled_or_refused(seed):
    rng, states = random.Random(seed), Counter()
    statements = [line for line in CORPUS.read_text().splitlines() if not line.startswith("--")]
    for _ in range(3000):
        try:
            compile_select(parse(mutated(rng, statements)), ENVIRONMENT)
            states["00000"] += 1
        except Refused as error:
            states[error.sqlstate] += 1
    assert states["00000"] > 30
    assert len(states) > 10


@pytest.mark.parametrize(
    "text",
    [
        "SELECT " + " + ".join(["1"] * 200_000),  # the parser itself would overflow its stack
        "SELECT " + "mod(" * 30 + "1" + ("+1" * 19_000 + ", 1)") * 30,
        "SELECT 1" + " IS NULL" * 100_000,
        " UNION ".join(["SELECT 1, 2"] * 100_000),
        "SELECT 1 FROM staff" + " CROSS JOIN staff" * 100_000,
        "SELECT " + " + ".join(["1"] * (CHAIN_MAX + 20)),
        "SELECT " + "(" * 100_000,
        "SELECT " + "NOT " * 9000 + "true",
        "SELECT " + "abs(" * NESTING_MAX + "1" + ")" * NESTING_MAX,
        "SELECT " + "(" * 40 + "true" + " BETWEEN false AND true)" * 40,  # each level doubles
        "SELECT 1 FROM staff GROUP BY " + ", ".join(["CUBE (age, name)"] * 40),
    ],
    ids=len,
)
def test_a_statement_past_a_limit_is_refused_quickly(text):
    started = time.process_time()
    with pytest.raises(Refused) as raised:
        compile_select(parse(text), ENVIRONMENT)
    assert raised.value.sqlstate == "54001"
    assert time.process_time() - started < 3


async def test_beyond_loopback_no_password_is_asked_without_tls():
    access = SimpleNamespace(is_enforced=True, is_valid=lambda _: False)
    authenticator = SimpleNamespace(of_certificate=AsyncMock(return_value=NOBODY))
    logins, ask = Logins(Http(host="db.example.org", allow_open=True), access, authenticator, bool), AsyncMock()
    with pytest.raises(PostgresError, match="only over TLS"):
        await logins.identify(Peer(None, "", has_tls=False, certificate=None), "ann", ask)
    ask.assert_not_called()
