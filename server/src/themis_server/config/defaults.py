"""The setting `defaults`, which selects what a release recommends in place of the released defaults.

Those cannot change, because existing programs rely on them. A data directory records the value that it was created
with, so that a supervisor can select it for new nodes without changing those that it upgrades.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Final, NamedTuple

from themis_server.config.sections import Config
from themis_server.config.settings import SETTINGS, Setting, Value

RELEASED: Final = "0.6"
RECOMMENDED: Final = "0.7"
INITIAL_VARIABLE: Final = "THEMIS_INITIAL_DEFAULTS"
DEFAULTS: Final = Setting(
    section="",
    key="defaults",
    kind="string",
    default=RELEASED,
    choices=(RELEASED, RECOMMENDED),
    description=f'"{RECOMMENDED}" selects what this release recommends for all settings that you do not set. Give all '
    "nodes the same value. If it is not set, a data directory keeps the value that it was created with.",
)


class Recommendation(NamedTuple):
    """A recommended value, and what a cluster lacks without it: nothing, if it only goes with another one."""

    value: Value
    benefit: str = ""


RECOMMENDATIONS: Final = {
    "limits.waiting_requests_max": Recommendation(128, "overload protection"),
    "cluster.auto_finalize": Recommendation(False, "rollback of a complete upgrade"),
    "catalog.primary_key_index": Recommendation(True, "ranges and order on primary keys"),
    "memory.kill_workers_at": Recommendation(0.9, "protection from a container's memory limit"),
    "cluster.auto_split": Recommendation(True, "automatic splitting and balancing of shards"),
    "shards.count": Recommendation(1),
    # One shard must hold what eight did.
    "idempotency.records_max": Recommendation(80_000_000),
    "idempotency.generated_records_max": Recommendation(800_000),
    "raft.log_retain_shards": Recommendation(8),
}
"""All that `defaults = "0.7"` changes. Once that release is out, a further change needs a new value of `defaults`."""


def lacking(config: Config) -> tuple[str, ...]:
    """Return the settings that would change if `config` selected the recommended defaults."""
    if config.defaults != RELEASED:
        return ()
    settings = [SETTINGS[name] for name in RECOMMENDATIONS]
    return tuple([one.name for one in settings if getattr(getattr(config, one.section), one.key) == one.default])


def inherited(config: Config, env: Mapping[str, str]) -> tuple[str, str] | None:
    """Return the value of `defaults` and its origin for a node whose configuration has none."""
    identity = config.node.data_path / "node.json"
    try:
        recorded = json.loads(identity.read_bytes()).get("defaults")
    except FileNotFoundError:
        # A node that joins may replace one of a cluster that has the released defaults.
        initial = None if config.cluster.contacts else env.get(INITIAL_VARIABLE)
        return (initial, INITIAL_VARIABLE) if initial else None
    except (OSError, ValueError, AttributeError, RecursionError):
        return None  # opening the directory reports it
    return (str(recorded), str(identity)) if recorded else None
