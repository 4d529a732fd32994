"""`python -m benchmarks.drivers`: prints the client's CPU-ms per MB of JSON, for each language and operation."""

from __future__ import annotations

import argparse
import contextlib
import statistics
import sys
import tempfile
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Final

from benchmarks import clusters, report, rounds, servers
from benchmarks.drivers import documents
from benchmarks.figures import number, paired_ratio
from benchmarks.peers import mongodb
from benchmarks.peers.database import Client, client
from benchmarks.peers.peer import install
from tools import previous, sdks, tree

_HERE: Final = Path(__file__).parent
_LANGUAGES: Final = ("python", "javascript")
_NODE_DRIVER: Final = "mongodb@6.20.0"
_MB: Final = 1_000_000

Command = list[str]


def main(arguments: Sequence[str]) -> int:
    """Print a table for each language."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.drivers", description="Compare the SDKs' CPU time.")
    parser.add_argument("--language", choices=_LANGUAGES, help="default: both")
    parser.add_argument("--documents", type=int, default=10_000, metavar="N", help="orders; default: 10000")
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="default: 5")
    parser.add_argument("--nodes", type=int, default=1, metavar="N", help="of ThemisDB; default: 1")
    options = parser.parse_args(arguments)
    release = previous.known()
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="drivers-", dir=tree.CACHE)))
        previous.unpack(release, folder / "released")
        documents.write(folder, options.documents)
        ours = stack.enter_context(clusters.running(folder / "themisdb", options.nodes))
        theirs = stack.enter_context(mongodb.running(tree.CACHE / "bench" / "programs", folder))
        urls = [ours.nodes[0].endpoint] * 2 + [f"mongodb://{servers.HOST}:{theirs.port}"]
        for language in [options.language] if options.language else _LANGUAGES:
            programs = _python(folder) if language == "python" else _javascript(folder)
            clients = {
                f"{language}{at}": stack.enter_context(
                    client([*program, url, str(folder)], folder / f"{language}{at}.log")
                )
                for at, (program, url) in enumerate(zip(programs, urls, strict=True))
            }
            head = (f"{language}, CPU-ms per MB", "now", release.version, "MongoDB", "now / MongoDB", "range")
            print(report.table(head, list(_compare(clients, folder, options.rounds))), end="\n\n", flush=True)
    return 0


def _python(folder: Path) -> list[Command]:
    program = [sys.executable, str(_HERE / "client.py")]
    return [program, ["env", f"PYTHONPATH={folder / 'released/clients/python/src'}", *program], program]


def _javascript(folder: Path) -> list[Command]:
    install(["npm", "install", "--ignore-scripts", "--no-audit", "--prefix", str(folder), _NODE_DRIVER], folder)
    modules = [
        sdks.bundle_javascript(tree.ROOT, folder / "now.mjs"),
        sdks.bundle_javascript(folder / "released", folder / "released.mjs"),
        folder / "node_modules/mongodb/lib/index.js",
    ]
    return [["node", str(_HERE / "client.mjs"), module.as_uri()] for module in modules]


def _compare(clients: dict[str, Client], folder: Path, count: int) -> Iterator[tuple[str, ...]]:
    def measure(name: str, _duration_s: float, _round: int) -> dict[str, float]:
        return {
            f"{operation}, {data}": cpu_ms * _MB / (folder / f"{data}.json").stat().st_size
            for operation, data, cpu_ms in clients[name].ask(f"{name}\n")
        }

    taken = rounds.alternate(rounds.Effort(count, 0, 0), [partial(measure, name) for name in clients])
    for row in taken[0][0]:
        now, released, peer = ([one[row] for one in samples] for samples in taken)
        ratios = [ours / theirs for ours, theirs in zip(now, peer, strict=True)]
        figures = *map(statistics.median, (now, released, peer)), paired_ratio(now, peer)
        yield row, *map(number, figures), f"{number(min(ratios))} to {number(max(ratios))}"


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
