"""Runs one seed: which workload, before which proposal its group stops arriving, and when the primary is lost."""

from __future__ import annotations

import asyncio
import logging
import random
import traceback
from collections.abc import Awaitable, Callable
from functools import cache, partial
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from robustness.simulation.invariants import Violation, require
from robustness.simulation.promotion.site import Site
from robustness.simulation.promotion.workloads import LEDGER, WORKLOADS, Clients
from server.tests.unit.jobs.world import in_simulated_time
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.statemachine.commands.moves import Phase

T = TypeVar("T")
_Contents: TypeAlias = dict[str, tuple[int, dict[str, Any]]]
"""The id and the documents of each collection."""

_LAGS_S: Final = (0.1, 0.3, 1.0, 4.0, 4.0, 8.0)
"""From the cut to the loss of the primary."""
_POLL_S: Final = 0.05
_POLLS_MAX: Final = 1200
_VIOLATIONS: Final = (ErrorCode.SCHEMA_VIOLATION, ErrorCode.FOREIGN_KEY_VIOLATION)

logging.getLogger("themis_server").addHandler(logging.NullHandler())


class Outcome(NamedTuple):
    """How a run ended; `broken` is the invariant that did not hold, if any."""

    seed: int
    about: str
    broken: str = ""
    detail: str = ""


class _Undisturbed(NamedTuple):
    """A run in which the standby misses nothing."""

    proposals: int
    before: _Contents
    after: _Contents


def run(seed: int, workload: str = "") -> Outcome:
    """Run a seed, with its own workload unless one is named."""
    luck, names = random.Random(seed), list(WORKLOADS)
    workload = workload or names[seed % len(names)]
    expected = _undisturbed(workload)
    cut, lag_s = luck.randrange(expected.proposals), luck.choice(_LAGS_S)
    about = f"{workload}, lagging from proposal {cut} of {expected.proposals} for {lag_s} s"
    try:
        _simulate(workload, cut, partial(_promote, expected, lag_s))
    except Violation as violation:
        return Outcome(seed, about, violation.invariant, violation.detail)
    except Exception:
        return Outcome(seed, about, "no step fails", traceback.format_exc())
    return Outcome(seed, about)


@cache
def _undisturbed(workload: str) -> _Undisturbed:
    async def finish(site: Site, before: _Contents, _: Clients) -> _Undisturbed:
        await _come_to_rest(site)
        return _Undisturbed(int(site.proposals), before, await _contents(site))

    return _simulate(workload, None, finish)


def _simulate(workload: str, cut: int | None, body: Callable[[Site, _Contents, Clients], Awaitable[T]]) -> T:
    scenario, clients, before = WORKLOADS[workload](), Clients(), _Contents()

    async def main(site: Site) -> T:
        async def note_contents() -> None:
            before.update(await _contents(site))

        site.on_armed = note_contents
        site.gateway.transaction_service.driver.random.seed(0)
        await site.db.collection(LEDGER)
        await scenario.begin(site)
        await site.arm()
        site.run_loops()
        requests = [scenario.write(site, clients)] if hasattr(scenario, "write") else []
        requests += [scenario.act(site)] if hasattr(scenario, "act") else []
        site.requests = asyncio.gather(*requests, return_exceptions=cut is not None)
        return await body(site, before, clients)

    random.seed(0)
    result: T = in_simulated_time(scenario, partial(Site, cut=cut), main)
    return result


async def _promote(expected: _Undisturbed, lag_s: float, site: Site, _: _Contents, clients: Clients) -> None:
    for _poll in range(_POLLS_MAX // 4):
        if site.lagging:
            break
        await asyncio.sleep(_POLL_S)
    await asyncio.sleep(lag_s)
    await site.promote()
    site.requests = asyncio.gather()
    await _come_to_rest(site)
    try:
        found = await _contents(site)
    except ThemisServerError as error:
        raise Violation("every collection is readable", error.detail) from None
    kept = {name for name, at_s in clients.acknowledged_s.items() if at_s < site.cut_s}
    require(kept <= found[LEDGER][1].keys(), "no older write is lost", sorted(kept - found[LEDGER][1].keys()))
    _check_contents(expected.before, expected.after, found)
    for name, (_id, documents) in found.items():
        await _check_writable(site, name, documents)


async def _come_to_rest(site: Site) -> None:
    def unfinished() -> list[object]:
        replicas = site.replicas.by_shard.values()
        return [
            *([] if site.requests.done() else ["a request"]),
            *[job for job in site.jobs.all_cached() if job.is_active],
            *[move for move in site.topology.current.moves if move.is_active],
            *[(one.group, one.view.move_phase) for one in replicas if one.view.move_phase != Phase.IDLE],
            *[intent for one in replicas for intent in one.view.intents],
            *([site.recovery.report] if site.recovery.report.is_checking else []),
        ]

    streak = 0
    for _ in range(_POLLS_MAX):
        streak = 0 if unfinished() else streak + 1
        if streak * _POLL_S >= 2:
            await site.requests
            return
        await asyncio.sleep(_POLL_S)
    raise Violation("all work ends", str(unfinished()))


async def _contents(site: Site) -> _Contents:
    await site.catalog.confirm_all()
    collections = site.catalog.collections.get("app", {}).values()
    visible = [one for one in collections if one.record.model == "document" and not one.record.staged_for]
    return {one.name: (one.id, await site.db.rows(one.name)) for one in visible if one.name != SEQUENCES}


def _check_contents(before: _Contents, after: _Contents, found: _Contents) -> None:
    """What the workload replaces is whole in one edition; elsewhere each document is as before or as after it."""
    nothing = 0, dict[str, Any]()
    for name in (before.keys() | after.keys() | found.keys()) - {LEDGER}:
        (old_id, old), (new_id, new), (_, documents) = [one.get(name, nothing) for one in (before, after, found)]
        if old_id != new_id:
            is_renamed = new_id in [number for number, _ in before.values()]  # it was dropped in a step of its own
            editions = [old, new, *([{}] if is_renamed and name not in found else [])]
            require(documents in editions, "a replaced collection is whole", f"{name} has {documents}")
        wrong = [key for key in old | documents if documents.get(key) not in (old.get(key), new.get(key))]
        require(old_id != new_id or not wrong, "no older write is lost", f"{name}: {wrong}")


async def _check_writable(site: Site, name: str, documents: dict[str, Any]) -> None:
    """A constraint may refuse a write, but no shard may wait for a catalog that is lost."""
    for key, document in (documents or {"probe": {}}).items():
        try:
            async with asyncio.timeout(30):
                await site.db.put(f"{name}/{key}", **document)
        except ThemisServerError as error:
            require(error.code in _VIOLATIONS, "every collection is writable", f"{name}/{key}: {error.detail}")
        except TimeoutError:
            raise Violation("every collection is writable", f"{name}/{key} waits") from None
