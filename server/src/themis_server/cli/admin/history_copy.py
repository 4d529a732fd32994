"""`themis-admin history copy`: starts the job, and follows it."""

from __future__ import annotations

import argparse
import sys
import time
from datetime import datetime
from typing import Any, Final
from urllib.parse import quote

from themis_server.cli.admin.client import AdminError, Client, ResponseError, UnreachableError
from themis_server.cli.admin.history_targets import format_time, target_of
from themis_server.cli.admin.jobs import progress_of
from themis_server.cli.admin.output import printable, render
from themis_server.cli.admin.progress import progress
from themis_server.cli.output import print_text

_POLL_S: Final = 0.2
_UNAVAILABLE: Final = 503


def copy(client: Client, options: argparse.Namespace) -> int:
    """Copy an earlier state beside the live one."""
    parts = {"new_name": options.new_name, "collection": options.collection, "where": options.where}
    body = target_of(options) | {name: value for name, value in parts.items() if value is not None}
    begun = client.request("POST", f"/namespaces/{quote(options.namespace, safe='')}/history/copy", body)
    job = _follow(client, begun["job_id"])
    if job["state"] != "done":
        why = "; ".join([job.get("error", "as requested"), *job.get("notes", "").splitlines()])
        raise AdminError(printable(f"the copy ended as {job['state']}: {why}"))
    result = begun | {"new_name": options.new_name, "notes": job.get("notes", "").splitlines()}
    what = f"the {'namespace' if options.collection is None else 'collection'} {options.new_name}"
    lines = [f"Created {what}, as of {format_time(datetime.fromisoformat(begun['restore_point']))}."]
    lines += [printable(f"Note: {note}") for note in result["notes"]]
    return print_text(render(result, options.output, lambda _: "\n".join(lines)))


def _follow(client: Client, job_id: str) -> Any:
    try:
        with progress() as show:
            while True:
                try:
                    if "ended_at" in (job := client.get(f"/jobs/{job_id}")):
                        return job
                    show("; ".join(filter(None, [f"{job_id}: {job['state']}", progress_of(job), job.get("error")])))
                except (ResponseError, UnreachableError) as error:  # the job outlasts its node
                    if isinstance(error, ResponseError) and error.status != _UNAVAILABLE:
                        raise
                    show(f"{job_id}: {error.summary}")
                time.sleep(_POLL_S)
    except KeyboardInterrupt:
        print(f"The job goes on; `themis-admin jobs cancel {job_id}` stops it.", file=sys.stderr)
        raise
