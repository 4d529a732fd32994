"""The demo's output: what was loaded and what to try next."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from urllib.parse import urlsplit

from tools import tree
from tools.demo import NAMESPACE
from tools.demo.load import LoadResult
from tools.progress import seconds

UNNAMED = (
    "The airports in this directory have uuids and no names, so airports/JFK finds nothing here.\nFor named "
    "airports, use a new directory: ./themis demo --data DIR"
)


def counts(results: Sequence[LoadResult]) -> str:
    """Format each collection's entity count and load rate."""
    lines = [f"  {'collection':<10} {'model':<11} {'on the server':>13} {'new':>9} {'time':>9} {'rate':>12}"]
    for result in results:
        rate = f"{result.new / result.took_s:,.0f}/s" if result.new else ""
        took = seconds(result.took_s) if result.new else ""
        name, model = result.table.collection, result.table.model
        lines.append(f"  {name:<10} {model:<11} {result.count:>13,} {result.new:>9,} {took:>9} {rate:>12}")
    new, took_s = sum(result.new for result in results), sum(result.took_s for result in results)
    total = sum(result.count for result in results)
    rate = f"{new / took_s:,.0f}/s" if new else ""
    lines.append(f"  {'all':<10} {'':<11} {total:>13,} {new:>9,} {seconds(took_s):>9} {rate:>12}")
    return "\n".join(lines)


def unknown_airports(unknown: Counter[str]) -> str:
    """Describe the edges whose destination is not a known airport."""
    named = ", ".join(f"{code} ({count:,} flights)" for code, count in sorted(unknown.items()))
    return (
        f"{len(unknown)} destinations are not among the airports: {named}.\n"
        "Their flights are kept: an edge may point to an entity that does not exist."
    )


def console(endpoints: Sequence[str]) -> str:
    """Return the link that opens the console on the flights."""
    return f"{endpoints[0]}/console/#/query/{NAMESPACE}"


def next_steps(endpoints: Sequence[str], data: Path, sql_port: int) -> str:
    """Return ready-to-run commands to try in another terminal; `sql_port` is 0 if it is closed."""
    first = endpoints[0]
    alone = len(endpoints) == 1
    what = "The node runs" if alone else f"{len(endpoints)} nodes run as a cluster, the first"
    psql = f"""
  with psql, or another client of PostgreSQL
    psql -h {urlsplit(first).hostname} -p {sql_port} {NAMESPACE} -c 'SELECT origin, count(*) FROM flights GROUP BY 1'"""
    faults = f"""
  kill a node, check the status, and restart it
    ./themis cluster kill 2 --data {data}
    ./themis cluster status --data {data}
    ./themis cluster start 2 --data {data}"""
    return f"""\
Console: {console(endpoints)}

{what} at {first}, with the data in {data}.
In another terminal:

  with curl
    curl {first}/namespaces/{NAMESPACE}/collections{psql if sql_port else ""}
  with {tree.PYTHON.relative_to(tree.ROOT)}
    >>> import themis
    >>> db = themis.connect("{first}/{NAMESPACE}")
    >>> db.query("FOR a IN airports FILTER a.faa == @code RETURN a.name", {{"code": "JFK"}}){"" if alone else faults}

Ctrl-C stops {"the node" if alone else "all nodes"}. The data stays: the next ./themis demo finds it loaded.
To run your own queries:

  ./themis shell
"""
