"""Selects which cases run, on which subject and how often."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase

from themis_conformance.adapter import Hello
from themis_conformance.live.plain import PLAIN_FEATURES
from themis_conformance.model import Case, LiveCase, ProtocolCase, ScenarioCase, VectorCase

__all__ = ["Job", "filtered", "jobs_for_adapter", "jobs_for_server"]


@dataclass(frozen=True)
class Job:
    """One execution of a case. `skipped` holds the reason if it is skipped."""

    case: Case
    mode: str = ""
    live: bool = False
    skipped: str = ""

    @property
    def is_disruptive(self) -> bool:
        """Whether the job injects faults into a real cluster and must therefore run alone."""
        return isinstance(self.case, ScenarioCase) and self.case.on == "cluster"

    @property
    def is_heavy(self) -> bool:
        """Whether the job starts so many calls that they could time out if it shared the CPU with others."""
        return isinstance(self.case, ScenarioCase) and any(
            step.kind == "start" and isinstance(step.repeat, int) and step.repeat > 100 for step in self.case.steps
        )

    @property
    def case_id(self) -> str:
        """The case name, with the suffix @live for a scenario on a real server."""
        return f"{self.case.case_id}@live" if self.live and isinstance(self.case, ScenarioCase) else self.case.case_id


def filtered(cases: Iterable[Case], filters: list[str]) -> list[Case]:
    """Return the cases that match any filter: a substring, or a pattern with * and ?."""
    if not filters:
        return list(cases)
    return [case for case in cases if any(_named(case.case_id, text) for text in filters)]


def _named(case_id: str, text: str) -> bool:
    # Names contain brackets (put[empty]), so match them literally.
    return fnmatchcase(case_id, text.replace("[", "[[]")) if set(text) & set("*?") else text in case_id


def jobs_for_adapter(
    cases: Iterable[Case], hello: Hello, mode: str | None, *, live: bool, cluster_nodes: int = 0, enforcing: bool = True
) -> list[Job]:
    """Return an adapter's jobs: each case in each of its modes, vectors once.

    `cluster_nodes`: the size of the cluster given by `--cluster`, or 0.
    `enforcing`: whether the real server enforces access control.
    """
    jobs: list[Job] = []
    for case in cases:
        if isinstance(case, ProtocolCase | LiveCase) and case.side == "server":
            continue
        if isinstance(case, LiveCase) and not live:
            jobs.append(Job(case, skipped="there is no real server"))
            continue
        if isinstance(case, LiveCase) and "logins" in case.requires.features and not enforcing:
            jobs.append(Job(case, skipped="the server does not enforce access control"))
            continue
        if isinstance(case, ScenarioCase) and case.on == "cluster":
            if not cluster_nodes:
                continue
            if cluster_nodes < case.server.get("nodes", 1):
                jobs.append(Job(case, live=True, skipped=f"the cluster has {cluster_nodes} nodes"))
                continue
        missing = sorted(case.requires.features - hello.features)
        modes = [one for one in hello.modes if mode in (None, one)]
        fitting = [one for one in modes if not case.requires.modes or one in case.requires.modes]
        if missing:
            jobs.append(Job(case, skipped=f"the adapter lacks {', '.join(missing)}"))
        elif isinstance(case, VectorCase):
            jobs.append(Job(case))
        elif not fitting:
            # Omit a case that --mode excludes; report it as skipped if the SDK lacks its modes.
            if not set(case.requires.modes) & set(hello.modes):
                jobs.append(Job(case, skipped=f"the SDK has no mode {' or '.join(case.requires.modes)}"))
        else:
            jobs += [Job(case, one, place) for one in fitting for place in _places(case, live=live)]
    return jobs


def _places(case: Case, *, live: bool) -> list[bool]:
    """Return one flag per execution: True for the real server, False for the scripted cluster."""
    if isinstance(case, LiveCase):
        return [True]
    on = case.on if isinstance(case, ScenarioCase) else "scripted"
    if on == "cluster":
        return [True]
    places = [] if on == "live" else [False]
    return [*places, True] if live and on != "scripted" else places


def jobs_for_server(cases: Iterable[Case]) -> list[Job]:
    """Return a server's jobs: all cases that are not SDK-only and can run over plain HTTP."""
    return [
        Job(case)
        for case in cases
        if isinstance(case, ProtocolCase | LiveCase)
        and case.side != "client"
        and (isinstance(case, ProtocolCase) or case.requires.features <= PLAIN_FEATURES)
    ]
