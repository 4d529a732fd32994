"""Runs the parts of the test suite and totals their results.

What a part does is written in tox.ini, so that `tox -e NAME` does the same; this program runs them in parallel
(`scheduling.py`), and reports times and totals.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import IO, NamedTuple

from tools import bootstrap, matrices, sdks, steps, tree
from tools.calibration import calibration_s
from tools.machine import Need
from tools.progress import seconds
from tools.runner import changes, layout, programs, record, reports
from tools.runner.programs import Program
from tools.runner.record import Entry, Outcome, Record
from tools.runner.scheduling import Part, Timing, overlapped
from tools.sdks import Sdk

# Linux shares a core among sessions first, and `nice` counts only within one.
_LOW_PRIORITY = ("sh", "-c", 'echo 10 2>/dev/null >/proc/self/autogroup; exec nice -n 10 "$@"', "sh")
_NO_TEST_FAILED = "it failed outside of a test; see its output above"
_BRIEF_CHARACTERS = 240
_SLOWEST_SHOWN = 10
_SEEDS = 1000
_SAMPLED_SEEDS = 24
_CALIBRATION_STEPS = 10_000_000
_BOTH: tuple[Sdk, ...] = ("javascript", "java")
_TOOLS: tuple[Program, ...] = ("promtool", "strace", "wrk")
_CHECKS, _PACKAGES = "TEST_CHECKS", "TEST_PACKAGES"
"""tox.ini passes these variables to a part's programs, which then run or build only what they name."""
_SUBJECT_OF_ALL = r"requirements/|tools/(runner/|sdks\.py)|conftest\.py|tox\.ini"
_UNCHANGED_ONE_OF = 8
"""A part with an unchanged subject still runs whole once in so many rotations, because the server changes under it."""

# In the order in which they start. Long parts come early, so that none runs alone at the end.
PARTS = (
    Part(
        layout.QUICK,
        "the first tier: quick unit tests, a node, a failover, simulator seeds, the SDKs' smoke cases",
        programs=_TOOLS,
        timing=Timing.STRICT,  # it uses all cores, and builds the SDKs whose toolchains are installed
    ),
    Part("failover", "timed recovery from a leader crash and a full disk", timing=Timing.STRICT),
    Part("lint", "format, lint, layers, tree rules: Python and Rust", timing=Timing.NONE),
    Part("types", "mypy --strict, and pyright for the SDK", timing=Timing.NONE),
    Part("gen-check", "generated code is up to date with spec/", timing=Timing.NONE),
    Part(
        "sdk-java",
        "themis-java: lint, format, javadoc, tests, its package",
        ("java",),
        rebuilds=True,
        subject="clients/java/|spec/",
    ),
    Part(
        "sdk-javascript",
        "themis-js: lint, types, tests, its package",
        ("javascript",),
        rebuilds=True,
        subject="clients/javascript/|spec/",
        small_sample={_CHECKS: "live"},
    ),
    Part(
        "cluster",
        "real nodes in clusters: joining, snapshots, upgrades, etcd, faults, all SDKs' samples",
        _BOTH,  # their samples write while a leader is killed
        programs=("etcd", "faketime", "ip", "nft", "strace"),
        saturates=True,
    ),
    Part("unit", "unit tests", programs=_TOOLS),
    Part("integration", "real server processes: HTTP, SDK, crashes, fuzzing, the demo", programs=(*_TOOLS, "psql")),
    Part("console-browser", "the web console in headless Chromium against real clusters", programs=("chromium",)),
    Part("mutants", "mutation tests: the conformance suite detects faults in the SDKs and the server", _BOTH),
    Part("conformance-java", "the conformance suite on themis-java", ("java",)),
    Part("conformance-python", "the conformance suite on themis-python"),
    Part("conformance-javascript", "the conformance suite on themis-js", ("javascript",)),
    Part("conformance", "the conformance runner's tests, the Go adapter, and the suite on the server"),
    Part("integrations", "the LangChain and LlamaIndex connectors, with the frameworks' tests on a real node"),
    Part("simulation", "the simulator's own tests and mutation tests"),
    Part("interop", "each SDK writes typed values, and the others read them; their methods match", _BOTH),
    Part("samples", "every sample program runs, in all languages", _BOTH, subject="clients/"),
    Part("browser", "themis-js in headless Chromium against a real node", ("javascript",), ("chromium",)),
    Part(
        "console",
        "the web console: lint, types, unit tests, size budget, reproducible build",
        timing=Timing.NONE,
        subject="admin-ui/|clients/javascript/src/|spec/|tools/console/|server/src/themis_server/console/",
        small_sample={_CHECKS: "unit"},
    ),
    Part("simulation-seeds", "seeded clusters on simulated clocks, networks and disks", timing=Timing.NONE),
    Part(
        "package",
        "the release packages: built, installed and run in empty environments",
        _BOTH,
        timing=Timing.NONE,
        subject=r"clients/|integrations/|tools/(package/|release/|rocks\.py)|docs/tutorial\.md|LICENSE|package\.json"
        r"|server/([^/]*$|native/|rocks/|src/themis_server/(cli|files)/)",
        small_sample={
            _PACKAGES: "server python",
            _CHECKS: "tools/package/tests/test_packages.py::test_themis_python_writes_reads_and_asks",
        },
    ),
    # It compiles the generated code of these SDKs.
    Part(
        "spec",
        "the API description, its vectors, its compatibility",
        _BOTH,
        subject=r"spec/|tools/(codegen|spec|specdiff|vectors)/|tools/tests/(small_api|test_(codegen|spec|vectors))"
        r"|.*generated/|robustness/upgrade/",
    ),
    Part("docs", "the documentation builds without warnings, covers the public API, and its examples run", _BOTH),
)


def needs(names: Sequence[str]) -> set[Need]:
    """Return the parts' prerequisites other than Python and Rust."""
    return sdks.needs(sdk for part in PARTS if part.name in names for sdk in part.sdks)


def reduced(parts: Sequence[Part], changed: Collection[str], rotation: int) -> list[Part]:
    """Reduce each part whose subject has not changed to its small sample, or leave it out, unless it is its turn."""
    turns = [part.name for part in PARTS if part.subject]
    kept = []
    for part in parts:
        if (
            not part.subject
            or any(re.match(f"{part.subject}|{_SUBJECT_OF_ALL}", file) for file in changed)
            or turns.index(part.name) == rotation % _UNCHANGED_ONE_OF
        ):
            kept.append(part)
        elif part.small_sample:
            kept.append(replace(part, variables=part.small_sample))
    return kept


_running: set[subprocess.Popen[bytes]] = set()
"""The parts running in separate sessions, which do not receive Ctrl-C."""
_interrupted = threading.Event()


@dataclass(frozen=True, slots=True)
class Result:
    """The result of one part."""

    name: str
    passed: int
    failed: int
    skipped: int
    took_s: float
    cpu_s: float = 0.0

    @property
    def verdict(self) -> str:
        """`ok` or `FAILED`."""
        return "FAILED" if self.failed else "ok"


class Invocation(NamedTuple):
    """How the parts are run: the arguments for their programs, whether they run every test, and where results go."""

    passed_on: Sequence[str] = ()
    full: bool = False
    record: Record | None = None
    skips_quick: bool = False
    """Whether `unit` leaves out the tests of the first tier."""

    def environment(self) -> dict[str, str]:
        """Return the variables of a part. The caller's own may resize a sample, but not reduce a full run."""
        rotation = {matrices.ROTATION_VARIABLE: str(matrices.ROTATION), "TEST_FIRST_SEED": str(matrices.SEED)}
        common = {**bootstrap.environment(), **rotation, _CHECKS: "", _PACKAGES: ""}
        common.pop(layout.SKIP_QUICK_VARIABLE, None)
        if self.skips_quick:
            common[layout.SKIP_QUICK_VARIABLE] = "1"
        if self.full:
            return {**common, matrices.VARIABLE: "1", "TEST_SEEDS": str(_SEEDS)}
        return {matrices.VARIABLE: str(matrices.ONE_OF), "TEST_SEEDS": str(_SAMPLED_SEEDS), **common}


class ProcessExit(NamedTuple):
    """The exit status of a part, and the CPU time of all processes that it waited for."""

    status: int
    cpu_s: float = 0.0


def run_suite(
    names: Sequence[str],
    passed_on: Sequence[str],
    *,
    full: bool = False,
    carry_over: bool = False,
    skip_quick: bool = False,
    follows_changes: bool = False,
) -> int:
    """Run the named parts, show a table in the suite's own order and the sums.

    Args:
        names: Which parts.
        passed_on: Arguments for the parts' programs.
        full: Whether to run every test instead of the sample. Such a run resumes from its record.
        carry_over: Whether a full run also leaves out what passed on other revisions of the tree.
        skip_quick: Whether the first tier has run already.
        follows_changes: Whether to reduce the parts whose subject has not changed.

    Returns:
        0 if everything passed, else 1.
    """
    chosen = [part.unsampled() if full else part for part in PARTS if part.name in names]
    if follows_changes:
        changed = changes.changed_files(tree.ROOT)
        whole, chosen = chosen, reduced(chosen, changed, matrices.ROTATION)
        print(f"{len(changed)} files differ from {changes.BASELINE_FILE}.")
        if unchanged := [part.name for part in whole if part not in chosen]:
            print(f"Reduced or left out, because what they test has not changed: {', '.join(unchanged)}.")
    # Arguments may select or alter tests, so the results would say nothing about a whole part.
    results = Record.of_tree(carry_over=carry_over) if full and not passed_on else None
    return _run_parts(chosen, Invocation(passed_on, full, results, skip_quick or layout.QUICK in names))


def save_record(*, carry_over: bool = False) -> int:
    """Write the record's extract into the tree. Return 1, and keep the earlier extract, if there are no results."""
    results = Record.of_tree(carry_over=carry_over)
    if not any(results.entries()):
        print("This tree has no results. Run --full first, or save earlier ones with --carry-over.")
        return 1
    results.save(tree.ROOT / record.SAVED_FILE)
    print(f"{results.summary([part.name for part in PARTS])}\nSaved {record.SAVED_FILE}. Commit it only for a release.")
    return 0


def _run_parts(chosen: Sequence[Part], invocation: Invocation) -> int:
    begun_s = time.monotonic() - steps.usage.took_s  # the build came first
    _interrupted.clear()
    programs.install(program for part in chosen for program in part.programs)
    try:
        run = _run if len(chosen) == 1 else _run_captured
        results = list(overlapped(chosen, lambda part: run(part, invocation)))
    except BaseException:
        _interrupted.set()
        for process in list(_running):
            os.killpg(process.pid, signal.SIGTERM)
        raise
    results.sort(key=lambda result: [part.name for part in chosen].index(result.name))
    failures = {
        result.name: reports.failures(reports_of(result.name, tree.REPORTS)) or [_NO_TEST_FAILED]
        for result in results
        if result.failed
    }
    for name, why in failures.items():
        print("\n".join([f"\nFailures in {name}:", *why]))
    _print_times(results, time.monotonic() - begun_s)
    print(f"{matrices.ROTATION_VARIABLE}={matrices.ROTATION} repeats this run's sample and seeds on a changed tree.")
    if not invocation.full:
        is_quick = [part.name for part in chosen] == [layout.QUICK]
        scope = "This was the first tier; --ci runs what CI runs" if is_quick else "Costly tests were sampled"
        print(f"{scope}; --full runs every test.")
    elif invocation.record:
        print(invocation.record.summary([part.name for part in PARTS]))
    # Again in brief, since only the end of a long log may be kept.
    for name, why in failures.items():
        for failure in why:
            print(f"FAILED {name}: {' '.join(failure.split())}"[:_BRIEF_CHARACTERS])
    print(closing_line(results), flush=True)
    return 1 if any(result.failed for result in results) else 0


def _print_times(results: Sequence[Result], took_s: float) -> None:
    written = [path for result in results for path in reports_of(result.name, tree.REPORTS)]
    if slowest := reports.slowest(written, _SLOWEST_SHOWN):
        print("\nThe slowest tests:")
        print("\n".join(f"{seconds(test_s):>12}  {name}"[:_BRIEF_CHARACTERS] for test_s, name in slowest))
    cpu_s = steps.usage.cpu_s + sum(result.cpu_s for result in results)
    print(f"\n{table(results, steps.usage)}")
    print(f"Finished in {seconds(took_s)}, with {seconds(cpu_s)} of CPU time.")
    if len(results) > len(PARTS) / 2:
        print(f"The calibration loop takes {calibration_s(_CALIBRATION_STEPS):.2f} s on this host.")


def table(results: Sequence[Result], build: steps.Usage) -> str:
    """Format the results as a table, with the time of the build in its first row."""
    wide = max(len("build"), *(len(r.name) for r in results))
    lines = [f"{'part':<{wide}} {'':<7} {'passed':>7} {'failed':>7} {'skipped':>8} {'time':>12} {'CPU':>12}"]
    lines.append(f"{'build':<{wide + 33}} {seconds(build.took_s):>12} {seconds(build.cpu_s):>12}")
    lines += [
        f"{r.name:<{wide}} {r.verdict:<7} {r.passed:>7} {r.failed:>7} {r.skipped:>8} {seconds(r.took_s):>12} "
        f"{seconds(r.cpu_s):>12}"
        for r in results
    ]
    return "\n".join(lines)


def closing_line(results: Sequence[Result]) -> str:
    """Return the machine-readable summary line."""
    passed, failed, skipped = (sum(getattr(r, field) for r in results) for field in ("passed", "failed", "skipped"))
    return f"{passed} passed, {failed} failed, {skipped} skipped"


def reports_of(name: str, folder: Path) -> list[Path]:
    """Name the JUnit reports that a part wrote: `NAME.xml`, `NAME-*.xml`, but not those of a part `NAME-...`."""
    longer = tuple(part.name for part in PARTS if part.name.startswith(f"{name}-"))
    found = (*folder.glob(f"{name}.xml"), *folder.glob(f"{name}-*.xml"))
    return sorted(path for path in found if not any(_belongs(path.stem, other) for other in longer))


def _belongs(stem: str, name: str) -> bool:
    return stem == name or stem.startswith(f"{name}-")


def read_reports(name: str, folder: Path) -> tuple[int, int, int]:
    """Add up the JUnit reports that a part wrote.

    Returns:
        How many tests passed, failed (or ended in an error) and were skipped.
    """
    return reports.count(reports_of(name, folder))


def judge(name: str, counts: tuple[int, int, int], *, status: int, took_s: float, cpu_s: float = 0.0) -> Result:
    """Build a part's result from its test counts and its exit status, which takes precedence."""
    passed, failed, skipped = counts
    if status and not failed:
        failed = 1  # it failed outside of a test, or has none: the part itself counts as one
    elif not status and not passed and not skipped:
        passed = 1
    return Result(name, passed, failed, skipped, took_s, cpu_s)


def _run(part: Part, invocation: Invocation) -> Result:
    print(f"\n=== {part.name}: {part.about}", flush=True)
    result = _recorded(part, invocation, None)
    print(f"=== {part.name}: {result.verdict} in {seconds(result.took_s)}", flush=True)
    return result


def _run_captured(part: Part, invocation: Invocation) -> Result:
    """Run a part beside others, and print its output when it has ended."""
    print(f"--- {part.name} has started", flush=True)
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        result = _recorded(part, invocation, output)
        output.seek(0)
        verdict = f"=== {part.name}: {result.verdict} in {seconds(result.took_s)}"
        print(f"\n=== {part.name}: {part.about}\n{output.read()}{verdict}", flush=True)
    return result


def _recorded(part: Part, invocation: Invocation, output: IO[str] | None) -> Result:
    """Run what the record lacks of a part, and add the result to it."""
    results = invocation.record
    if results is None:
        return _measured(part, invocation, output)
    if done := results.passed_parts().get(part.name):
        print(f"It has already passed with the inputs {done.revision}.", file=output, flush=True)
        return Result(part.name, done.passed, 0, done.skipped, 0.0)
    resumed = results.passed_tests(part.name, tree.ROOT, time.time()).values()
    result = _measured(part, invocation, output, len(resumed))
    # A part that relies on tests of another revision has not passed on this one.
    revision = results.revision_of(part.name)
    earlier = next((test.revision for test in resumed if test.revision != revision), "")
    outcome: Outcome = "failed" if result.failed else "passed"
    if not result.failed and (missing := programs.find_missing(part.programs)):
        outcome = "skipped"
        print(f"The record does not count this run. Install {', '.join(missing)}, and repeat it.", file=output)
    failures = reports.failed_names(reports_of(part.name, tree.REPORTS)) or ["outside of a test"] * result.failed
    entry = Entry(f"{earlier}..{revision}" if earlier else revision, part.name, outcome, result.took_s)
    results.append(replace(entry, passed=result.passed, skipped=result.skipped, failures=failures))
    return result


def _measured(part: Part, invocation: Invocation, output: IO[str] | None, resumed: int = 0) -> Result:
    tree.REPORTS.mkdir(parents=True, exist_ok=True)
    for stale in reports_of(part.name, tree.REPORTS):
        stale.unlink()
    begun = time.monotonic()
    status, cpu_s = _execute(part, invocation, output)
    _raise_if_interrupted()
    passed, failed, skipped = read_reports(part.name, tree.REPORTS)
    return judge(
        part.name, (passed + resumed, failed, skipped), status=status, took_s=time.monotonic() - begun, cpu_s=cpu_s
    )


def _raise_if_interrupted() -> None:
    """End a part's thread without a result: a part that Ctrl-C has stopped has not failed."""
    if _interrupted.is_set():
        raise KeyboardInterrupt


def _execute(part: Part, invocation: Invocation, output: IO[str] | None = None) -> ProcessExit:
    """Build what a part needs and run it. What cannot be built fails this part alone.

    With `output` it runs beside others, and all it prints goes there.
    """
    try:
        sdks.ensure(part.sdks)
    except bootstrap.BootstrapError as error:
        print(error, file=output, flush=True)
        return ProcessExit(1)
    _raise_if_interrupted()
    tox = [str(tree.VENV / "bin" / "tox"), "run", "-q", "-e", part.name, "-c", str(tree.ROOT / "tox.ini")]
    command = [*tox, *(("--", *invocation.passed_on) if invocation.passed_on else ())]
    recording = {record.VARIABLE: invocation.record.variable(part.name)} if invocation.record else {}
    is_captured = output is not None
    with subprocess.Popen(
        [*(_LOW_PRIORITY if is_captured and part.timing is Timing.NONE else ()), *command],
        cwd=tree.ROOT,
        env={**invocation.environment(), **part.variables, **recording},
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=output,
        start_new_session=is_captured,
    ) as process:
        if is_captured:
            _running.add(process)
        try:
            _, status, usage = os.wait4(process.pid, 0)
        finally:
            _running.discard(process)
        process.returncode = os.waitstatus_to_exitcode(status)
        return ProcessExit(process.returncode, usage.ru_utime + usage.ru_stime)
