"""Feature gates: writes that are allowed only once every node runs a release that understands them.

During a rolling upgrade an older replica would ignore the new part of a write and diverge; see
docs/internals/versions.md.
"""

from __future__ import annotations

from enum import Enum
from typing import Final

from themis_server.errors import not_ready
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import Topology

_UPGRADE_S: Final = 60
"""Retry-After during an upgrade: long enough that clients fail instead of waiting."""


class Feature(Enum):
    """A gated feature: its description and this release, as in `SCRIPTS = "scripts", "0.9"`.

    Features of earlier releases need no gate: see `node.membership.upgrade_gate`.
    """

    STATEMENTS = "the statements of writes in the history", "0.9"
    MANAGED_NAMESPACES = "managed namespaces", "0.9"
    RETAINED_DROPS = "retained drops", "0.9"
    RICH_CHECKS = "checks with OLD or array operators", "0.9"
    NESTED_TYPES = "SQL types below the top level of a schema", "0.9"
    SIGNED_POSITIONS = "signed positions of change feeds", "0.9"
    CHECKED_DAYS = "indexes that take 31 February for no date", "0.9"


def is_enabled(feature: Feature, topology: Topology) -> bool:
    """Whether a feature can be used."""
    return releases.at_least(topology.release, feature.value[1])


def require(feature: Feature, topology: Topology) -> None:
    """Make sure that a feature can be used.

    Raises:
        ThemisServerError: not_ready, which names the nodes that have to be upgraded first.
    """
    if is_enabled(feature, topology):
        return
    what, release = feature.value
    older = [
        f"{node.node_id} runs {node.version}" for node in topology.nodes if not releases.at_least(node.version, release)
    ]
    why = ", ".join(older) if older else "the upgrade is not finalized yet; see `themis-admin status`"
    raise not_ready(
        f"{what} can be used when all nodes have release {release}: {why}", retry_after_s=_UPGRADE_S if older else 1
    )
