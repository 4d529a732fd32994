"""Configuration reload on SIGHUP: applies renewed certificates and the log level.

All other settings keep their startup values; changed ones are logged as requiring a restart.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from operator import attrgetter
from typing import Final

from themis_server.api.edge import Edge
from themis_server.config import Config, ConfigError
from themis_server.config.settings import SETTINGS
from themis_server.errors import StartRefusedError
from themis_server.node.membership.peer_port import PeerPort
from themis_server.node.wiring.services import client_tls
from themis_server.observability.log import get_logger, set_level
from themis_server.security.data_keys import DataKeys

_RELOADABLE: Final = frozenset({"log.level"}) | {
    f"{port}.{file}"
    for port, files in (("http", ("tls_cert", "tls_key", "tls_client_ca")), ("peer", ("tls_cert", "tls_key", "tls_ca")))
    for file in files
}
_log = get_logger(__name__)


def reload_config(
    started: Config, read: Callable[[], Config], edge: Edge | None, port: PeerPort | None, keys: DataKeys | None
) -> None:
    """Apply the reloadable settings; values that would fail at startup are rejected and the old ones stay.

    Open connections keep their certificates.

    Args:
        started: The configuration that the node was started with.
        read: Reads the configuration again; raises `ConfigError`.
        edge: The client port; None while it is not open.
        port: The peer port, if there is one.
        keys: Decrypt a generated certificate.
    """
    try:
        config = read()
        _check_protection(started, config)
    except ConfigError as error:
        _log.error("config.refused", why=str(error))
        config = started
    else:
        set_level(config.log.level)
        need_restart = [name for name in _changed(started, config) if name not in _RELOADABLE]
        if need_restart:
            _log.warning("config.waits", settings=need_restart, why="these settings take effect at the next start")
    renewed = []
    for name, renew in (("http", partial(_renew_http, edge, keys)), ("peer", partial(_renew_peer, port))):
        try:
            if renew(config):
                renewed.append(name)
        except StartRefusedError as error:
            _log.error("certificates.refused", port=name, why=str(error))
    _log.info("node.reloaded", certificates=renewed)


def _check_protection(started: Config, config: Config) -> None:
    """Refuse to drop client certificates: only a start checks that something else protects the port."""
    if started.http.tls_client_ca and not config.http.tls_client_ca and not started.http.loopback:
        raise ConfigError([f"http.tls_client_ca: protects {started.http.host}; restart the node to remove it"])


def _renew_http(edge: Edge | None, keys: DataKeys | None, config: Config) -> bool:
    return edge is not None and (tls := client_tls(config.http, keys)) is not None and edge.renew_tls(tls)


def _renew_peer(port: PeerPort | None, config: Config) -> bool:
    return port is not None and port.renew_tls(config)


def _changed(before: Config, now: Config) -> Iterator[str]:
    """Yield the names of the settings that differ."""
    for name in SETTINGS:
        if attrgetter(name)(before) != attrgetter(name)(now):
            yield name
