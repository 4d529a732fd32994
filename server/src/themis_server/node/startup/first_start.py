"""Secures a new cluster before its client port opens, and keeps an unprotected one off the network.

A port that `Http.requires_login` opens only after `FirstStart.secure` has returned. The node's stage is saved before
the cluster is created, so a start that is killed halfway is completed by the next one.
"""

from __future__ import annotations

import asyncio
import shlex
from datetime import UTC, datetime
from typing import Final

from tenacity import (
    AsyncRetrying,
    retry_if_exception_type,
    wait_fixed,
)

from themis_server.api.edge import Edge
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.node.startup.admin_reset import AdminReset
from themis_server.node.wiring.services import client_tls
from themis_server.observability.log import get_logger
from themis_server.polling import stop_after
from themis_server.security import default_tls
from themis_server.security.admin_files import AdminFiles, password_command
from themis_server.security.client_port import client_port_warnings
from themis_server.security.data_keys import DataKeys
from themis_server.security.pem import TlsFilesError
from themis_server.security.secret_files import SecretFileError, read_password

_STAGE: Final = "first-start"
_PENDING: Final = b"pending"
"""The node is new, and has never served a client."""
_SERVED: Final = b"served"
_SECURED: Final = b"secured"
"""It has served the network in the mode enforced, so any other mode is an admin's choice."""

_METADATA_WAIT_S: Final = 60.0
_RETRY_S: Final = 0.2
_RENEWAL_CHECK_S: Final = 86_400.0

_INSTRUCTIONS: Final = """
ThemisDB is ready at {endpoint}, with TLS and access control.

1. On this machine, read the one-time password of the user admin:

    {read_password}

2. On any machine, connect and log in. You will be asked to choose a new password.

{connect}
    export THEMIS_TOKEN=$(themis-admin login admin)

themis-admin, themis and the SDKs read these variables.
If clients reach this node at another URL (a container, NAT, a DNS name), set http.advertise to it.

"""
_CONNECT: Final = "    export THEMIS_ENDPOINT={endpoint}"
_TRUST: Final = ' THEMIS_CA="$PWD/themis-ca.pem"\n    themis-admin trust {fingerprint}'

_log = get_logger(__name__)


class FirstStart:
    """The checks between opening a node's directory and opening its client port."""

    def __init__(self, config: Config, local: LocalCache, keys: DataKeys | None, *, is_new: bool) -> None:
        """Call this before a new node creates or joins its cluster; raises `StartRefusedError`."""
        self._config = config
        self._local = local
        if is_new and (config.http.requires_login or config.cluster.contacts or config.cluster.admin_password_file):
            local.save(_STAGE, _PENDING)
        self._password = _first_password(config) if local.load(_STAGE) == _PENDING else None
        prepare_certificate(config, keys)
        if default_tls.authority_file(config) is not None:  # `check_tls_files` saw only configured files
            for warning in client_port_warnings(config.http, keys):
                _log.warning("config.warning", warning=warning)

    async def secure(self, catalog: Catalog, admin: AdminReset, *, is_alone: bool) -> None:
        """Make it safe to open the client port.

        Raises:
            StartRefusedError: the port would expose a cluster that nobody has chosen to leave open.
        """
        http, stage = self._config.http, self._local.load(_STAGE)
        is_unprotected = http.requires_login and catalog.access.mode != "enforced"
        try:
            if is_unprotected or stage == _PENDING:
                await _catch_up(catalog)  # a copy that lags behind would say open
            if self._password is not None and is_alone and catalog.access.mode != "enforced":
                await admin.set_first_password(self._password)
            if is_unprotected and catalog.access.mode != "enforced":
                if stage == _PENDING and is_alone:
                    await admin.reset(enforce=True)
                await admin.serve_request()
        except (ThemisServerError, OSError) as error:
            raise StartRefusedError(f"access control cannot be set up: {error}") from error
        if http.requires_login and catalog.access.mode != "enforced":
            if stage != _SECURED:
                raise StartRefusedError(_refusal(self._config, catalog.access.mode))
            _log.warning("access.open", why="whoever reaches this node has full access: themis-admin access enforce")
        if stage == _PENDING or (http.requires_login and stage != _SECURED):
            self._local.save(_STAGE, _SECURED if http.requires_login else _SERVED)


def _first_password(config: Config) -> str | None:
    file = config.cluster.admin_password_file
    try:
        return read_password(file) if file else None
    except SecretFileError as error:
        raise StartRefusedError(f"cluster.admin_password_file: {error}") from error


def check_exposure(config: Config, local: LocalCache, mode: str) -> None:
    """Raise the `StartRefusedError` that `FirstStart.secure` would raise on a single node with this access mode."""
    is_unprotected = config.http.requires_login and mode != "enforced"
    will_enforce = AdminFiles(config.node.data_path).reset_and_enforce.exists()
    if is_unprotected and not will_enforce and local.load(_STAGE) not in (_PENDING, _SECURED):
        raise StartRefusedError(_refusal(config, mode))


def _refusal(config: Config, mode: str) -> str:
    data = shlex.quote(str(config.node.data_path))
    return (
        f"http.host: {config.http.host} is not a loopback address, and this cluster's access mode is {mode}: "
        "whoever reaches the port would have full access. Do one of these, and start the node again:\n"
        f"  require a login from all clients:  themis-server reset-admin --enforce --data {data}\n"
        "  require client certificates:       set http.tls_cert, http.tls_key and http.tls_client_ca\n"
        "  serve it openly on purpose:        set http.allow_open = true"
    )


async def _catch_up(catalog: Catalog) -> None:
    await AsyncRetrying(
        retry=retry_if_exception_type(ThemisServerError),
        wait=wait_fixed(_RETRY_S),
        stop=stop_after(_METADATA_WAIT_S),
        reraise=True,
    )(catalog.confirm_access)


def prepare_certificate(config: Config, keys: DataKeys | None) -> None:
    """Create or renew the generated certificate; raises `StartRefusedError` unless it and its CA can be served."""
    _ensure_certificate(config, keys)
    if default_tls.authority_file(config) is not None:
        client_tls(config.http, keys)


def _ensure_certificate(config: Config, keys: DataKeys | None) -> bool:
    """Create or renew the generated certificate, and return whether it is new; raises `StartRefusedError`."""
    try:
        is_new = default_tls.ensure_certificate(config, datetime.now(UTC), keys)
    except TlsFilesError as error:
        raise StartRefusedError(str(error)) from error
    if is_new:
        _log.info("certificate.generated", file=config.http.tls_cert)
    return is_new


async def renew_certificate(config: Config, keys: DataKeys | None, edge: Edge) -> None:
    """Renew the generated certificate before it expires, until canceled."""
    while True:
        await asyncio.sleep(_RENEWAL_CHECK_S)
        is_new = await asyncio.to_thread(_ensure_certificate, config, keys)
        if is_new and (tls := client_tls(config.http, keys)) is not None:
            edge.renew_tls(tls)


def instructions(config: Config, endpoint: str) -> str:
    """Return how to log in for the first time; empty once that has happened. It holds no secret."""
    password_file = AdminFiles(config.node.data_path).password
    if not config.http.requires_login or not password_file.exists():
        return ""
    connect = _CONNECT.format(endpoint=shlex.quote(endpoint))
    if (authority := default_tls.authority_file(config)) is not None:
        connect += _TRUST.format(fingerprint=default_tls.fingerprint(default_tls.read_authority(authority)))
    command = password_command(config, is_encrypted=config.encryption.enabled)
    return _INSTRUCTIONS.format(endpoint=endpoint, read_password=command, connect=connect)
