"""Gives the user `admin` a one-time password: in a new cluster, and when a file in the data directory asks for it."""

from __future__ import annotations

import asyncio
import secrets
from pathlib import Path
from typing import Final

from themis_server.admin.users import Users
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.observability.log import get_logger
from themis_server.security.admin_files import ADMIN, AdminFiles
from themis_server.security.data_keys import DataKeys
from themis_server.security.private_files import write_private

_PASSWORD_BYTES: Final = 16
_POLL_S: Final = 0.5
_RETRY_S: Final = 3.0
_log = get_logger(__name__)
_failures = _log.limited(burst=1, interval_s=10.0)


class AdminReset:
    """Keeps the files of `AdminFiles` and the user `admin` in step. Event loop only."""

    def __init__(self, data_path: Path, keys: DataKeys | None, users: Users, catalog: Catalog) -> None:
        self._files = AdminFiles(data_path)
        self._keys = keys
        self._users = users
        self._catalog = catalog

    async def reset(self, *, enforce: bool) -> None:
        """Set a new one-time password; raises `ThemisServerError` or `OSError`."""
        password = secrets.token_hex(_PASSWORD_BYTES)
        # The file comes first: after a crash, no password may be in force that nobody can read.
        await asyncio.to_thread(write_private, self._files.password, f"{password}\n".encode(), self._keys)
        await self._users.reset_admin(password, enforce=enforce)
        _log.info("access.admin.reset", file=str(self._files.password), mode=self._catalog.access.mode)

    async def set_first_password(self, password: str) -> None:
        """Enforce access control with a password that the operator chose; raises `ThemisServerError`."""
        await self._users.reset_admin(password, enforce=True, is_one_time=False)
        _log.info("access.admin.created", mode=self._catalog.access.mode)

    async def serve_request(self) -> None:
        """Reset the password if that was requested; raises as `reset`, and the request then stays."""
        for request in (self._files.reset_and_enforce, self._files.reset):
            if request.exists():
                await self.reset(enforce=request == self._files.reset_and_enforce)
                request.unlink(missing_ok=True)

    async def run(self) -> None:
        """Serve requests, and delete the password's file once it has been replaced, until canceled."""
        while True:
            try:
                await self.serve_request()
                if self._files.password.exists() and not self._awaits_login():
                    await self._catalog.confirm_access()  # after a restart, this node's copy may lag
                    if not self._awaits_login():
                        self._files.password.unlink(missing_ok=True)
            except (ThemisServerError, OSError) as error:
                _failures.warning("access.admin.reset.waits", why=str(error))
                await asyncio.sleep(_RETRY_S)
            await asyncio.sleep(_POLL_S)

    def _awaits_login(self) -> bool:
        admin = self._catalog.access.users.get(ADMIN)
        return admin is not None and admin.must_change_password
