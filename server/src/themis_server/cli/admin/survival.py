"""The lines of `themis-admin status` that say which losses of racks and datacenters the cluster survives."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

_NAMED_MAX = 5


def survival_lines(domains: Sequence[Mapping[str, Any]]) -> list[str]:
    """Describe the `failure_domains` of a status. A sole datacenter is left out."""
    datacenters = {domain["datacenter"]: domain for domain in domains if "rack" not in domain}
    has_several = len(datacenters) > 1
    racks = {
        f"{domain['datacenter']}/{domain['rack']}" if has_several else domain["rack"]: domain
        for domain in domains
        if "rack" in domain
    }
    return _lines("rack", racks) + (_lines("datacenter", datacenters) if has_several else [])


def _lines(level: str, domains: Mapping[str, Mapping[str, Any]]) -> list[str]:
    survived = [name for name, domain in domains.items() if not domain["groups_lost"]]
    if survived and len(survived) == len(domains):
        return [f"survives  the loss of any one {level} of {len(domains)}"]
    lines = [f"survives  the loss of {level} {' or '.join(survived)}"] if survived else []
    for name, domain in domains.items():
        if count := domain["groups_lost"]:
            more = f" and {count - _NAMED_MAX} more" if count > _NAMED_MAX else ""
            lines.append(f"at risk   the loss of {level} {name} stops {', '.join(domain['groups'][:_NAMED_MAX])}{more}")
    return lines
