"""The lease that admits one run of migrations at a time.

Its holder keeps rewriting one document. Another run takes over once it has seen the same version for the holder's whole
duration, so the clocks of the two need not agree.
"""

from __future__ import annotations

import os
import secrets
import socket
import threading
import time
from contextlib import suppress
from typing import Any, Final, Self

from themis import Entity, NamespaceNotFound, PreconditionFailed, ThemisClient, ThemisError
from themis_cli.schema.definitions import MIGRATIONS
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.steps import create_namespace
from themis_cli.schema.validation import Report
from themis_cli.waiting import wait_while

__all__ = ["LEASE_KEY", "Lease"]

LEASE_KEY: Final = "lease"
_RENEWALS_PER_DURATION: Final = 5


class Lease:
    """A context manager that waits for the lease, and renews it in a thread."""

    def __init__(self, client: ThemisClient, duration_s: float, report: Report) -> None:
        self._client = client
        self._duration_s = duration_s
        self._report = report
        self._id = secrets.token_hex(16)
        self._renewing = threading.Lock()
        self._ended = threading.Event()
        self._heartbeat = threading.Thread(target=self._keep, name="themis-lease", daemon=True)

    def __enter__(self) -> Self:
        try:
            self._client.get_namespace(self._client.namespace)
        except NamespaceNotFound:
            create_namespace().run(self._client)
        self._client.create_collection(MIGRATIONS, "document", exist_ok=True)
        while not self._write(self._wait_until_free()):
            pass  # another run was faster
        self._heartbeat.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._heartbeat.join()
        try:
            if (version := self._own_version()) is not None:
                self._client.delete("document", MIGRATIONS, LEASE_KEY, if_match=version)
        except ThemisError as error:
            self._report(f"The lease was not released, and expires in {self._duration_s:g} s: {reason_of(error)}")

    def renew(self) -> None:
        """Extend the lease. Raises SchemaError if another run has taken it."""
        with self._renewing:
            version = self._own_version()
            if version is None or not self._write(version):
                raise SchemaError(
                    f"this run was silent for {self._duration_s:g} s, and another has taken over; run the command again"
                )

    def _keep(self) -> None:
        while not self._ended.wait(self._duration_s / _RENEWALS_PER_DURATION):
            with suppress(ThemisError):  # the run itself renews before each step, and reports a lasting failure
                self.renew()

    def _wait_until_free(self) -> int | None:
        """Return the version of an expired lease, or None once there is no lease."""
        version: int | None = None
        since = 0.0

        def is_held() -> bool:
            nonlocal version, since
            if (held := self._read()) is None:
                version = None
                return False
            if version is None:
                self._report(f"Waiting for the migrations that {held.doc['holder']} is running.")
            if held.version != version:
                version, since = held.version, time.monotonic()
                return True
            return bool(time.monotonic() - since < held.doc["duration_s"])

        wait_while(is_held)
        return version

    def _read(self) -> Entity[dict[str, Any]] | None:
        return self._client.get_entity("document", MIGRATIONS, LEASE_KEY)

    def _own_version(self) -> int | None:
        held = self._read()
        return held.version if held is not None and held.doc["id"] == self._id else None

    def _write(self, version: int | None) -> bool:
        holder = f"process {os.getpid()} on {socket.gethostname()}"
        lease = {"id": self._id, "holder": holder, "duration_s": self._duration_s, "renewed_at": time.time()}
        try:
            self._client.put(
                "document",
                MIGRATIONS,
                LEASE_KEY,
                lease,
                if_match=version,
                if_none_match="*" if version is None else None,
            )
        except PreconditionFailed:
            return False
        return True
