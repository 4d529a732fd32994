"""Checks downsampling rules, and stores them in the catalog."""

from __future__ import annotations

from datetime import UTC
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.series.downsampling import window_size_of
from themis_server.gateway.series.executor import SeriesRequest
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras
from themis_server.metadata.catalog.keys import collection_key
from themis_server.metadata.catalog.records import CollectionOptions, DownsamplingRule
from themis_server.metadata.stores.protocol import FREES_SPACE, Put
from themis_server.timeseries import aggregates
from themis_server.timeseries.grids import Calendar, InvalidWindow, Step, nominal_length, window_end
from themis_server.timeseries.rows import DAY_NS, SERIES_MODEL

_NS_PER_S: Final = 10**9
_DEFAULT_INTERVAL_S: Final = (60, 3600)


def request_of(namespace: str, rule: DownsamplingRule) -> SeriesRequest:
    """Return the query for all windows of a rule."""
    return SeriesRequest(
        namespace=namespace,
        collection=rule.source,
        tags={},
        every=rule.every,
        aggregates=rule.aggregates,
        by=rule.by,
        zone=rule.zone,
        requires_numbers=False,  # a run may find nothing new but strings
    )


def default_interval_s(every: Step) -> int:
    """Return the seconds between the runs of a rule that names none."""
    least, most = _DEFAULT_INTERVAL_S
    return min(max(nominal_length(every) // _NS_PER_S, least), most)


def sources_of(catalog: Catalog, namespace: str, into: str, rule: DownsamplingRule) -> list[Collection]:
    """Return the source of a rule, its source's source and so on; raises if one is missing or is the target."""
    chain = [catalog.resolve(UrnPrefix(SERIES_MODEL, namespace, rule.source))]
    while chain[-1].name != into:
        earlier = chain[-1].record.downsampling
        source = None if earlier is None else catalog.collections[namespace].get(earlier.source)
        if source is None or source in chain:
            return chain
        chain.append(source)
    detail = f"{rule.source!r} is itself downsampled from {into!r}; choose another target"
    raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/into")


def retention_problem(source: Collection, rule: DownsamplingRule, every: Step) -> str:
    """Return why points may expire before the run that follows the end of their window; empty if they cannot."""
    days, length = source.record.options.points_retention_days, nominal_length(every)
    if isinstance(every, int):
        follows_days = DAY_NS % length == 0 or length % DAY_NS == 0
    else:
        follows_days = isinstance(every, Calendar) and every.zone is UTC
    # Counted from the start of the UTC day in which a window starts, whose points stay for days + 1.
    needed = (max(length, DAY_NS) if follows_days else length + DAY_NS) + rule.interval_s * _NS_PER_S
    if not days or needed <= (days + 1) * DAY_NS:
        return ""
    return (
        f"{source.name!r} keeps points for {days} days, too few to complete windows of {rule.every}; raise its "
        f"points_retention_days to {(needed - 1) // DAY_NS}, or downsample to shorter windows and make these of those"
    )


async def prepare(catalog: Catalog, namespace: str, into: str, rule: DownsamplingRule) -> Collection:
    """Check a new rule, and create its target if that is missing; return the target as `store` is to leave it."""
    every = window_size_of(request_of(namespace, rule), into)
    try:
        window_end(every, rule.created_ms * 1_000_000)
        for name in rule.aggregates:
            aggregates.check(name)
    except InvalidWindow as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(error), pointer="") from None
    if problem := retention_problem(sources_of(catalog, namespace, into, rule)[0], rule, every):
        raise ThemisServerError(ErrorCode.INVALID_BODY, problem, pointer="/every")
    prefix = UrnPrefix(SERIES_MODEL, namespace, into)
    if into not in catalog.collections[namespace]:
        try:
            await catalog.create_collection(prefix, CollectionOptions(), rule.created_ms)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_EXISTS:
                raise
    target = catalog.resolve(prefix)
    if (old := target.record.downsampling) is not None:
        rule = replace(rule, created_ms=old.created_ms, recovery=old.recovery)
        if rule != replace(old, interval_s=rule.interval_s):
            raise ThemisServerError(
                ErrorCode.DOWNSAMPLING_RULE_EXISTS,
                f"{into!r} already gets windows of {old.every} from {old.source!r} by a different rule; choose another "
                "target, or drop that rule first",
            )
    return target._replace(record=replace(target.record, downsampling=rule))


async def drop(catalog: Catalog, namespace: str, into: str, extras: TransactionExtras) -> None:
    """Drop the rule that writes to a collection, or raise downsampling_rule_not_found."""
    catalog.namespace(namespace)
    target = catalog.collections.get(namespace, {}).get(into)
    if target is None or target.record.downsampling is None:
        detail = f"no downsampling rule writes to {into!r} in namespace {namespace!r}; name the target of the rule"
        raise ThemisServerError(ErrorCode.DOWNSAMPLING_RULE_NOT_FOUND, detail)
    key, record = collection_key(target), replace(target.record, downsampling=None)
    await catalog.commit({key: target.revision}, [Put(key, msgspec.json.encode(record)), FREES_SPACE], extras)


async def start_over(catalog: Catalog, plan_id: str) -> None:
    """Make every rule recompute its windows after a recovery, whose shards resume from different moments."""
    for target in list(catalog.by_id.values()):
        if (rule := target.record.downsampling) is not None and rule.recovery != plan_id:
            key, record = collection_key(target), replace(target.record, downsampling=replace(rule, recovery=plan_id))
            await catalog.commit(
                {key: target.revision}, [Put(key, msgspec.json.encode(record))], NO_EXTRAS, is_upkeep=True
            )


async def store(catalog: Catalog, target: Collection, extras: TransactionExtras) -> None:
    """Store the record of a target, unless it or one of its sources has changed meanwhile."""
    assert target.record.downsampling is not None
    sources = sources_of(catalog, target.namespace, target.name, target.record.downsampling)
    compares = {collection_key(one): one.revision for one in (target, *sources)}
    await catalog.commit(compares, [Put(collection_key(target), msgspec.json.encode(target.record))], extras)
