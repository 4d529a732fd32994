"""`themis-admin history copy`: starts the job, and follows it."""

from __future__ import annotations

import argparse
from datetime import datetime
from typing import Any
from urllib.parse import quote

from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.history_targets import format_time, target_of
from themis_server.cli.admin.job_following import follow
from themis_server.cli.admin.output import printable, render
from themis_server.cli.output import print_text


def copy(client: Client, options: argparse.Namespace) -> int:
    """Copy an earlier state beside the live one."""
    parts = {"new_name": options.new_name, "collection": options.collection, "where": options.where}
    body = target_of(options) | {name: value for name, value in parts.items() if value is not None}
    begun = client.request("POST", f"/namespaces/{quote(options.namespace, safe='')}/history/copy", body)
    job = follow(client, begun["job_id"], lambda: _finished_job(client, begun["job_id"]))
    if job["state"] != "done":
        why = "; ".join([job.get("error", "as requested"), *job.get("notes", "").splitlines()])
        raise AdminError(printable(f"the copy ended as {job['state']}: {why}"))
    result = begun | {"new_name": options.new_name, "notes": job.get("notes", "").splitlines()}
    what = f"the {'namespace' if options.collection is None else 'collection'} {options.new_name}"
    lines = [f"Created {what}, as of {format_time(datetime.fromisoformat(begun['restore_point']))}."]
    lines += [printable(f"Note: {note}") for note in result["notes"]]
    return print_text(render(result, options.output, lambda _: "\n".join(lines)))


def _finished_job(client: Client, job_id: str) -> Any:
    job = client.get(f"/jobs/{job_id}")
    return job if "ended_at" in job else None
