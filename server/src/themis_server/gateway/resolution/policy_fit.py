"""Which policies a collection can carry. Roles name collections, so this is checked when set and at every use."""

from __future__ import annotations

from collections.abc import Iterable

from themis_server.metadata.catalog.collection import Collection
from themis_server.security.restrictions import Policy
from themis_server.timeseries.rows import SERIES_MODEL


def misfit(collection: Collection, policies: Iterable[Policy]) -> str | None:
    """Return why some policies cannot be enforced on a collection; None if they can."""
    key = () if collection.schema is None else collection.schema.record.primary_key
    for policy in policies:
        if collection.record.model == SERIES_MODEL and (policy.where or policy.check or policy.hide):
            return f"{collection.name} is a time series, so its policy can have only `allow`"
        for name in policy.hide:
            if name in key:
                return f"{name} is part of the primary key of {collection.name}, so it cannot be hidden"
    return None
