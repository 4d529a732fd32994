"""`python -m tools.conformance`: the program behind `./themis conformance`, run after the SDKs are built.

Starts a node that enforces access control and a cluster, then runs `themis-conformance` on the SDKs (against its
scripted cluster, the node, and the cluster, whose nodes it kills and pauses) and on the node itself. Prints the result
matrix and a summary line for each.
Reports are written to `.cache/test/conformance-NAME.xml`, `.md` and `.json`.
"""

from __future__ import annotations

import argparse
import os
import shlex
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from themis import ThemisClient
from tools import bootstrap, features, matrices, scratch_cluster, scratch_node, tree
from tools.cluster.state import ClusterError
from tools.sdks import SDKS, SERVER

_ADAPTERS = tree.CONFORMANCE / "adapters"
_CLUSTER_SUITE = "scenarios/live-cluster/"
_FULL_RUN_ONLY = "scenarios/concurrency-cluster/"
# With two processors, CompletableFuture bypasses the common pool.
_JVM = (*bootstrap.BRIEF_JVM, "-XX:ActiveProcessorCount=8")
_RUNNER = str(tree.VENV / "bin" / "themis-conformance")


def main(arguments: Sequence[str] | None = None) -> int:
    """Test the selected targets. Return 0 if no case failed."""
    parser = _parser()
    options = parser.parse_args(arguments)
    if options.quick and SERVER in (options.sdk or ()):
        parser.error(f"--quick starts no real node, but --sdk {SERVER} needs one")
    names: list[str] = options.sdk or [*SDKS]
    # Only complete runs write the reports that the feature table is compared with.
    partial = options.quick or options.filter is not None
    report = (tree.CACHE / "conformance" if partial else tree.REPORTS) / f"conformance-{_title(options.sdk)}"
    sample = sampled_suites(names[0]) if options.sample and matrices.is_sampled() else []
    if sample:
        report = report.with_name(report.name + features.SAMPLE_SUFFIX)
    try:
        command = [_RUNNER, "run", "--known-failing", str(tree.CONFORMANCE / "known-failing")]
        for name in names:
            command += [] if name == SERVER else ["--adapter", f"{name}={shlex.join(adapter(name))}"]
        # An SDK run does not test the server, which has its own part.
        command += ["--adapters-only"] if options.sdk and SERVER not in names else []
        command += [] if options.filter is None else ["--filter", options.filter]
        command += [word for suite in sample for word in ("--filter", suite)]
        command += [] if options.jobs is None else ["--jobs", str(options.jobs)]
        if options.quick:
            return _run([*command, "--no-server"], report)
        with scratch_node.running("conformance") as url:
            command += ["--server", url]
            if SERVER in names and len(names) == 1:  # the server cases use a single node
                return _run(command, report)
            token = _enforce(url)
            if sample and _CLUSTER_SUITE not in sample:
                return _run(command, report, token)
            with scratch_cluster.running("conformance") as directory:
                act = [str(tree.PYTHON), "-m", "tools.cluster", "act", "--data", str(directory)]
                return _run([*command, "--cluster", shlex.join(act)], report, token)
    except (ClusterError, TimeoutError) as error:
        print(error, file=sys.stderr)
        return 1


def sampled_suites(sdk: str) -> list[str]:
    """Return the filters for an SDK's share of the suites: in a sample, each suite tests one SDK."""
    every = [f"{suite.layer}/{suite.name}/" for suite in features.suites(tree.CONFORMANCE / "cases")]
    every.remove(_FULL_RUN_ONLY)
    return every[(SDKS.index(sdk) + matrices.ROTATION) % len(SDKS) :: len(SDKS)]


def adapter(sdk: str) -> list[str]:
    """Return the command that starts an SDK's built adapter."""
    folder = _ADAPTERS / sdk
    return {
        "python": [str(tree.PYTHON), str(folder / "adapter.py")],
        "javascript": ["node", str(folder / "adapter.mjs")],
        "java": ["java", *_JVM, "-jar", str(folder / "target" / "adapter.jar")],
    }[sdk]


def _enforce(url: str) -> str:
    """Make a node enforce access control, which the cases on logins need; returns the token of its admin."""
    with ThemisClient(url) as client:
        client.create_user("judge")
        client.grant_role("judge", "admin", namespace="*")
        token = client.create_token(user="judge").token
        client.set_access_mode("enforced")
    return token


def _run(command: list[str], report: Path, token: str = "") -> int:
    """Run the suite, print its matrix and totals, and return its exit status."""
    for kind, ending in (("junit", "xml"), ("matrix", "md"), ("json", "json")):
        command += [f"--{kind}", f"{report}.{ending}"]
    report.parent.mkdir(parents=True, exist_ok=True)
    matrix = Path(f"{report}.md")
    matrix.unlink(missing_ok=True)
    environment = os.environ | {"THEMIS_TOKEN": token}
    done = subprocess.run(command, cwd=tree.ROOT, env=environment, stdout=subprocess.PIPE, text=True, check=False)
    if matrix.exists():
        print(matrix.read_text(encoding="utf-8"))
    print(done.stdout, end="", flush=True)
    return done.returncode


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="./themis conformance", description="Run the conformance suite on the SDKs and the server."
    )
    parser.add_argument("--sdk", action="append", choices=(*SDKS, SERVER), help="what to test (default: all)")
    parser.add_argument("--filter", help="only cases whose names contain this text")
    parser.add_argument("--jobs", type=int, help="number of parallel cases")
    parser.add_argument("--quick", action="store_true", help="do not start a real node")
    parser.add_argument("--sample", action="store_true", help=argparse.SUPPRESS)  # for tox.ini, with one SDK
    return parser


def _title(chosen: Sequence[str] | None) -> str:
    return "-".join(chosen) if chosen else "all"


if __name__ == "__main__":
    sys.exit(main())
