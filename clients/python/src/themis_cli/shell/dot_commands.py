"""The shell's dot commands, such as `.help` and `.explain`."""

from __future__ import annotations

from collections.abc import Callable
from difflib import get_close_matches
from typing import Any, Final, NamedTuple, TypeAlias

from themis import Forbidden, ThemisClient
from themis_cli.shell import manual
from themis_cli.shell.cursor import WAIT_S, interruptible
from themis_cli.shell.session import Session, parse_parameter
from themis_cli.shell.statements import is_sql
from themis_cli.terminal.errors import UsageError
from themis_cli.terminal.table import format_table

__all__ = ["COMMANDS", "CommandOutput", "Quit", "execute_command"]

CommandOutput: TypeAlias = str | list[Any]
"""Text, or rows to display like a query result."""

_TEXT_SHOWN: Final = 200


class Quit(Exception):
    """Raised by `.quit` to leave the shell."""


class Command(NamedTuple):
    """A dot command: its argument syntax, description and handler."""

    arguments: str
    description: str
    run: Callable[[Session, str], CommandOutput]


def execute_command(session: Session, line: str) -> CommandOutput:
    """Execute a dot command.

    Raises:
        Quit: The command was `.quit`.
        UsageError: The command is unknown or its argument is invalid.
        QueryInterrupted: Ctrl-C stopped the command's query.
        ThemisError: The request failed.
    """
    name, *rest = line.split(maxsplit=1)
    command = COMMANDS.get(name)
    if command is None:
        near = get_close_matches(name, COMMANDS, 1)
        raise UsageError(
            f"Unknown command {name}" + (f"; did you mean {near[0]}?" if near else "; .help lists the commands.")
        )
    return command.run(session, rest[0].strip() if rest else "")


def _help(session: Session, word: str) -> CommandOutput:
    if word.startswith(".") and word in COMMANDS:
        return f"{word} {COMMANDS[word].arguments}".rstrip() + f"\n  {COMMANDS[word].description}"
    if word:
        return manual.describe(word, session.language())
    rows = [(f"{name} {command.arguments}".rstrip(), command.description) for name, command in COMMANDS.items()]
    return "\n".join([*format_table(("command", "description"), rows, 80), "", _KEYS])


def _explain(session: Session, text: str) -> CommandOutput:
    return _plan(session, text, profile=False)


def _profile(session: Session, text: str) -> CommandOutput:
    if session.transaction.is_open:
        raise UsageError(".profile would run the query outside the transaction; end that first, or use .explain.")
    return _plan(session, text, profile=True)


def _plan(session: Session, text: str, *, profile: bool) -> CommandOutput:
    query = text or session.latest
    if not query:
        raise UsageError("No query given. Example: .explain RETURN 1")
    _require_aql(query, ".profile" if profile else ".explain")
    session.latest = query
    with interruptible(session.client) as client:
        return str(client.with_options(profile=profile).explain(query, session.params_of(query)))


def _require_aql(query: str, command: str) -> None:
    if is_sql(query):
        raise UsageError(f"{command} is only for AQL, and this statement is SQL.")


def _collections(session: Session, _: str) -> CommandOutput:
    client = session.client
    return [
        {
            "collection": collection.name,
            "model": collection.model,
            "entities": _count(client, collection.name),
        }
        for collection in client.list_collections()
    ]


def _count(client: ThemisClient, collection: str) -> int | None:
    try:
        return client.count_collection(collection).count
    except Forbidden:  # a custom role may only write it
        return None


def _indexes(session: Session, collection: str) -> CommandOutput:
    client = session.client
    return [
        {
            "collection": name,
            "index": index.name,
            "type": f"{index.type}, unique" if index.unique else index.type,
            "fields": ", ".join(index.fields) + (f" where {index.where}" if index.where else ""),
            "scope": index.scope or "local",
            "state": index.state,
        }
        for name in ([collection] if collection else [found.name for found in client.list_collections()])
        for index in client.list_indexes(name)
    ]


def _namespace(session: Session, name: str) -> CommandOutput:
    if name and session.transaction.is_open:
        raise UsageError("A transaction stays in its namespace; end it with COMMIT or ROLLBACK first.")
    found = {namespace.name: namespace for namespace in session.client.list_namespaces()}
    if not name:
        return [
            {
                "namespace": item.name,
                "in use": item.name == session.client.namespace,
                "placement": item.placement or "hashed",
                "shard": item.shard,
            }
            for item in found.values()
        ]
    session.client = session.client.with_options(namespace=name)
    return "" if name in found else f"Namespace {name} does not exist yet; the first write creates it."


def _params(session: Session, text: str) -> CommandOutput:
    if not text:
        return [{"parameter": f"@{name}", "value": value} for name, value in session.params.items()]
    if text.endswith("="):
        session.params.pop(text.rstrip("= ").removeprefix("@").removeprefix("$"), None)
        return ""
    try:
        name, value = parse_parameter(text)
    except ValueError as error:
        raise UsageError(f"Cannot set the parameter: {error}") from None
    session.params[name] = value
    return ""


def _running(session: Session, _: str) -> CommandOutput:
    listed = session.client.running_queries()
    return [
        {
            "id": query.query_id,
            "state": query.state,
            "seconds": round(query.running_s, 1),
            "rows": query.rows,
            "namespace": query.namespace,
            "query": " ".join(query.query.split())[:_TEXT_SHOWN],
        }
        for query in listed.items
    ]


def _detach(session: Session, text: str) -> CommandOutput:
    if session.transaction.is_open:
        raise UsageError(".detach would run the query outside the transaction; end that first.")
    if not (query := text.removesuffix(";")):
        raise UsageError("Usage: .detach QUERY")
    _require_aql(query, ".detach")
    query_id = session.client.start_query(query, params=session.params_of(query)).query_id
    return f"Started {query_id}; use .status, .result or .stop with this ID."


def _status(session: Session, query_id: str) -> CommandOutput:
    client = session.client
    return [
        {
            "id": query.query_id,
            "state": query.state,
            "seconds": round(query.running_s, 1),
            "read": query.documents_read,
            "written": query.writes_executed,
            "rows": query.rows,
            "message": query.error.detail if query.error else "; ".join(one.message for one in query.warnings),
            "query": " ".join(query.query.split())[:_TEXT_SHOWN],
        }
        for query in ([client.query_status(query_id)] if query_id else client.detached_queries().items)
    ]


def _result(session: Session, query_id: str) -> CommandOutput:
    if not query_id:
        raise UsageError("Usage: .result ID (.status lists the IDs)")
    return session.client.query_rows(query_id, timeout=WAIT_S)


def _stop(session: Session, query_id: str) -> CommandOutput:
    if not query_id:
        raise UsageError("Usage: .stop ID (.running lists the IDs)")
    stopped = session.client.stop_query(query_id).stopped
    return "Stopped." if stopped else "No running query has this ID."


def _format(name: str) -> Callable[[Session, str], CommandOutput]:
    def run(session: Session, _: str) -> CommandOutput:
        session.format = name
        return ""

    return run


def _quit(_session: Session, _: str) -> CommandOutput:
    raise Quit


_KEYS: Final = """\
Enter runs a query once it is complete. A write query could still get a RETURN,
so end it with an empty line or a ; (which end any query). Ctrl-C stops a query.
BEGIN or BEGIN READ ONLY starts a transaction; COMMIT or ROLLBACK ends it.
BEGIN SCRIPT collects statements, which COMMIT sends as one transaction in one request.
A SELECT runs as read-only SQL, with parameters as $NAME; end it with a ;."""

COMMANDS: Final = {
    ".help": Command("[WORD]", "show help on an AQL keyword or function, or search functions", _help),
    ".explain": Command("[QUERY]", "show the execution plan of a query (default: the last one)", _explain),
    ".profile": Command("[QUERY]", "run a read-only query and show the cost of each step", _profile),
    ".collections": Command("", "list the collections of the namespace", _collections),
    ".indexes": Command("[COLLECTION]", "list the indexes of the namespace, or of a collection", _indexes),
    ".namespace": Command("[NAME]", "list the namespaces, or switch to one", _namespace),
    ".params": Command("[NAME=JSON]", "list the bind parameters, or set @NAME", _params),
    ".json": Command("", "show rows as JSON", _format("json")),
    ".table": Command("", "show rows as a table", _format("table")),
    ".running": Command("", "list the running queries", _running),
    ".detach": Command("QUERY", "start a query that goes on without the shell", _detach),
    ".status": Command("[ID]", "show the progress of the detached queries, or of one", _status),
    ".result": Command("ID", "show the rows of a detached query", _result),
    ".stop": Command("ID", "stop a query", _stop),
    ".quit": Command("", "exit the shell (or press Ctrl-D)", _quit),
}
"""The commands by name."""
