"""`themis-admin jobs`: lists long-running work, and pauses, resumes, cancels or waits for it."""

from __future__ import annotations

import argparse
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, Final, TypeAlias
from urllib.parse import quote

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import AdminError, Client, ResponseError
from themis_server.cli.admin.output import Column, format_duration, printable, render, table
from themis_server.cli.admin.quotas import format_size
from themis_server.cli.admin.waiting import poll
from themis_server.cli.output import print_text
from themis_server.jobs.record import counted

_Job: TypeAlias = Mapping[str, Any]

_FINISHED_SHOWN: Final = 3
"""Of each kind and outcome, since a schedule alone finishes a job every ten seconds."""
_UNAVAILABLE: Final = 503


def progress_of(job: _Job) -> str:
    """Describe how far a job is."""
    done, total, unit = job["done"], job.get("total"), job.get("unit")
    amount = "" if unit is None else format_size(done) if unit == "bytes" else counted(done, unit)
    share = f"{min(100 * done // total, 100)} %" if total else ""
    return ", ".join(filter(None, [share, amount, None if "ended_at" in job else job.get("phase")]))


def status_of(job: _Job) -> str:
    """Describe a job's state, progress and last error in one line."""
    return printable("; ".join(filter(None, [job["state"], progress_of(job), job.get("error")])))


_COLUMNS: Final = (
    Column("ID", lambda job: job["job_id"]),
    Column("KIND", lambda job: job["kind"]),
    Column("TENANT", lambda job: job.get("namespace")),
    Column("STATE", lambda job: job["state"]),
    Column("PROGRESS", progress_of),
    Column("ETA", lambda job: format_duration(job["eta_s"]) if "eta_s" in job else None),
    Column("NODE", lambda job: job.get("node_id"), wide=True),
    Column("USER", lambda job: job.get("user"), wide=True),
    Column("STARTED", lambda job: job["started_at"], wide=True),
    Column("ADVANCED", lambda job: job["advanced_at"], wide=True),
    Column("COLLECTION", lambda job: job.get("collection"), wide=True),
    Column("DESCRIPTION", lambda job: job.get("description"), wide=True),
    Column("LAST ERROR", lambda job: job.get("error")),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommand."""
    command = add_api_command(commands, "jobs", "list, pause, resume, cancel or wait for jobs", run)
    command.add_argument(
        "action",
        nargs="?",
        default="list",
        choices=("list", "show", "pause", "resume", "cancel", "wait"),
        help="what to do with one job; wait exits with 1 unless it succeeds (default: list the jobs)",
    )
    command.add_argument("job", metavar="ID", nargs="?", help="job id")
    command.add_argument("--all", action="store_true", help="put all finished jobs in the table, not only the last")
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=math.inf, help="timeout of wait (default: none)"
    )
    command.set_defaults(wait=True, usage_error=command.error)


def run(client: Client, options: argparse.Namespace) -> int:
    """List the jobs, or act on one."""
    if options.action != "wait" and options.timeout != math.inf:
        options.usage_error("--timeout is only for wait")
    if not options.timeout >= 0:
        options.usage_error(f"--timeout must be 0 or more seconds, got {options.timeout:g}")
    if options.action == "list":
        if options.job:
            options.usage_error("list takes no ID; use show for one job")
        listing = client.get("/jobs")
        return print_text(render(listing, options.output, partial(_overview, listing["items"], options.all)))
    if not options.job or options.all:
        options.usage_error(f"{options.action} takes the ID of one job, as `themis-admin jobs` lists it")
    path = f"/jobs/{quote(options.job, safe='')}"
    if options.action == "wait":
        poll(options, partial(_pending, client, path))
    job = client.get(path) if options.action in ("show", "wait") else client.request("POST", f"{path}/{options.action}")
    failed = print_text(render(job, options.output, lambda _: _describe(job)))
    if options.action == "wait" and job["state"] != "done":
        raise AdminError(f"the job ended as {job['state']}")
    return failed


def _pending(client: Client, path: str) -> str:
    try:
        job = client.get(path)
    except ResponseError as error:
        if error.status != _UNAVAILABLE:
            raise
        return str(error)  # a job outlasts an election
    return "" if "ended_at" in job else status_of(job)


def _overview(jobs: Sequence[_Job], shows_all: bool, wide: bool) -> str:
    shown, counts = [job for job in jobs if "ended_at" not in job], Counter[tuple[str, str]]()
    for job in jobs:
        counts[job["kind"], job["state"]] += 1
        if "ended_at" in job and (shows_all or counts[job["kind"], job["state"]] <= _FINISHED_SHOWN):
            shown.append(job)
    hidden = len(jobs) - len(shown)
    return table(shown, _COLUMNS, wide=wide) + (f"\n\n--all shows {hidden:,} more that finished." if hidden else "")


def _describe(job: _Job) -> str:
    fields = [(column.header, column.cell(job)) for column in _COLUMNS]
    fields += [("NOTE", note) for note in job.get("notes", "").splitlines()]
    return "\n".join([printable(f"{name:<13}{value}") for name, value in fields if value])
