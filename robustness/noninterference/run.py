"""Plays random cases under random roles in the three namespaces."""

from __future__ import annotations

import contextlib
import itertools
import re
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from random import Random
from typing import Final

import httpx

from robustness.checkers import logs
from robustness.cluster import Cluster
from robustness.model_based.coverage import Coverage
from robustness.model_based.nodes import Nodes
from robustness.noninterference import judge
from robustness.noninterference.client import Answer, Case, operations, urn
from robustness.noninterference.data import UNNAMED, State, random_states, visible_state, with_other_hidden_fields
from robustness.noninterference.feeds import FOLLOWED, Follower
from robustness.noninterference.policies import ATTRIBUTES, USER, Roles
from robustness.noninterference.queries import Pick
from robustness.noninterference.reads import READS, status_of
from robustness.noninterference.worlds import COLLECTIONS, World
from robustness.noninterference.writes import WRITES, Draft
from robustness.placement import Placement
from robustness.undo import Undo
from tools import ports, tree
from tools.cluster import forming
from tools.cluster.state import ClusterError

FAMILIES: Final = (*READS, *WRITES)
_TIMEOUT_S: Final = 120.0
_SHARDS: Final = 6
_SETTINGS: Final = {"query.runtime_max_s": "120", "query.slow_s": "0.005"}
"""Timing is not under test, and the list of slow queries should have entries to hide."""
_WARMED: Final = re.compile(r"(?!http_(detached|export|saved|points|import|cursor|refused|definitions|activity)).*")
"""The families that other callers play first, to fill the caches."""
_NOT_SWEPT: Final = ("logOut",)
_numbers: Final = itertools.count()


@dataclass
class Report:
    """The result of a seed."""

    seed: int
    roles: Roles
    findings: list[str] = field(default_factory=list)
    statuses: Counter[tuple[str, int]] = field(default_factory=Counter)
    """How often each operation answered with each status in A."""
    changes: int = 0
    """The documents that the caller changed in A."""

    def unexercised(self) -> set[str]:
        """Return the operations that have neither succeeded nor been refused as forbidden."""
        telling = (HTTPStatus.FORBIDDEN, *range(HTTPStatus.OK, HTTPStatus.BAD_REQUEST))
        return operations().keys() - {operation for operation, status in self.statuses if status in telling}

    def __str__(self) -> str:
        roles = [f"  {name}: {role['collections']}" for name, role in self.roles.definitions().items()]
        counts = f"{self.statuses.total()} requests compared, {self.changes} documents changed"
        return "\n".join([*self.findings, f"seed {self.seed}: {counts}, {len(self.findings)} findings", *roles])


class Trial:
    """The three namespaces of one seed."""

    def __init__(self, nodes: Sequence[httpx.Client], root: Mapping[str, str], postgres: str, seed: int) -> None:
        self._seed, self._random = seed, Random(seed)
        self._roles = Roles(self._random)
        number = next(_numbers)
        self._a, self._b, self._twin = [World(nodes, f"w{number:03}_{side}x", root, postgres) for side in "abt"]
        self._followers = {(side, name): Follower(name) for side in (self._a, self._b) for name in FOLLOWED}
        self.report = Report(seed, self._roles)

    def fill(self, size: int, placement: Placement) -> None:
        """Create the namespaces, with about `size` documents in each collection."""
        first, second = random_states(self._random, self._roles, size)
        self._a.create(placement, first, UNNAMED)
        self._b.create(placement, second)
        self._twin.create(placement, visible_state(self._roles, first))
        self._a.grant(self._roles)
        self._b.grant(self._roles)
        self._twin.grant_writer()

    def play(self, families: Sequence[str], rounds: int) -> None:
        """Play each family once in each round, in random order."""
        for number in range(rounds):
            for name in Random(f"{self._seed} {number}").sample(families, len(families)):
                pick = Pick(Random(f"{self._seed} {number} {name}"))
                self._note(name, self._write(name, pick) if name in WRITES else self._read(name, pick))
            self._change_hidden_data()
            self._note("feed", self._follow())

    def sweep(self) -> None:
        """Send every operation that no case has used. Most are for admins, and must be refused."""
        used = {operation for operation, _ in self.report.statuses}
        self._a.caller, self._b.caller = self._a.holder, self._b.holder
        for name, operation in operations().items():
            if name not in used and name not in _NOT_SWEPT:
                known = {"collection": "notes", "urn": urn("notes", "k1"), "graph": "net", "index": "by_salary"}
                at = {part: known.get(part, "a" * 32) for part in re.findall(r"{(\w+)}", operation.path)}
                at.pop("namespace", None)
                body: object = {} if operation.has_body else None
                findings: list[str] = []
                self._pair(status_of(name, body, **at), 0, findings)
                self._note(name, findings)
        for world in (self._a, self._b):
            self._note("sweep", map(str, judge.changes(world.state, world.read())))

    def _note(self, family: str, findings: Iterable[str]) -> None:
        self.report.findings += [f"{family}: {finding}" for finding in findings]

    def _answers(self, case: Case, world: World, node: int) -> list[Answer]:
        case.play(send := world.client(node))
        return send.answers

    def _pair(self, case: Case, node: int, findings: list[str]) -> list[Answer]:
        """Play a case in A and B; return the answers of A."""
        first, second = [self._answers(case, world, node) for world in (self._a, self._b)]
        self.report.statuses.update([(answer.operation, answer.status) for answer in first])
        findings += judge.leaks(self._roles, self._a.state, first)
        findings += judge.leaks(self._roles, self._b.state, second)
        findings += judge.differences(case, first, second, is_twin=False)
        return first

    def _read(self, name: str, pick: Pick) -> list[str]:
        case, node = READS[name](pick), pick.random.randrange(60)
        findings: list[str] = []
        if _WARMED.fullmatch(name):
            case.play(self._a.client(node, pick.choice(self._a.others)))
        ours = self._pair(case, node, findings)
        if case.is_refused and self._hides("notes"):
            findings += [f"not refused: {one.request}" for one in ours if one.status != HTTPStatus.FORBIDDEN]
        if case.has_twin:
            findings += judge.differences(case, ours, self._answers(case, self._twin, node), is_twin=True)
        return findings

    def _write(self, name: str, pick: Pick) -> list[str]:
        roles, node = self._roles, pick.random.randrange(60)
        before = {world: world.state for world in (self._a, self._b)}
        draft = Draft(pick, self._twin.state, roles.ever_hidden)
        case = draft.done(WRITES[name](draft))
        findings: list[str] = []
        ours = self._pair(case, node, findings)
        request = "\n    ".join([answer.request for answer in ours])
        for world, state in before.items():
            findings += [f"{one}\n    {request}" for one in judge.trespasses(roles, state, world.read())]
        changed = list(judge.changes(before[self._a], self._a.state))
        self.report.changes += len(changed)
        has_moved = any(
            old and new and roles.admitting(at, old) != roles.admitting(at, new) for at, _, old, new in changed
        )
        seen = visible_state(roles, self._a.state)
        findings += [
            f"A and B differ: {one}\n    {request}" for one in judge.changes(seen, visible_state(roles, self._b.state))
        ]
        if case.has_twin and not has_moved:
            findings += [f"{one}\n    {request}" for one in self._write_in_twin(case, ours, before[self._a], node)]
        findings += self._follow()
        if has_moved or findings:
            for world, state in before.items():
                world.store(state)
            self._note("feed", self._follow())
        self._twin.store(visible_state(roles, self._a.state))
        return findings

    def _write_in_twin(self, case: Case, ours: Sequence[Answer], stored: State, node: int) -> Iterator[str]:
        before, theirs = self._twin.state, self._answers(case, self._twin, node)
        after = self._twin.read()
        if not judge.is_forbidden(ours):
            yield from judge.differences(case, ours, theirs, is_twin=True)
            for change in judge.changes(visible_state(self._roles, self._a.state), after):
                yield f"A and the twin differ: {change}"
        elif self._may_not_be_refused(
            case, theirs, stored, [one for one in judge.changes(before, after) if not judge.is_cascade(one, after)]
        ):
            yield f"refused, although the roles allow it: {[answer.raw[:400] for answer in ours]}"

    def _may_not_be_refused(
        self, case: Case, theirs: Sequence[Answer], stored: State, changes: Sequence[judge.Change]
    ) -> bool:
        """Whether the twin's changes show that a write is allowed. Rows that it rewrote unchanged could not."""
        collection, named = case.supplies
        written = [int(count) for count in re.findall(rb'"writes_executed":(\d+)', theirs[0].raw)]
        is_plain = written == [len(changes)] or (not written and theirs[0].operation.endswith(("ByKey", "Entity")))
        if not changes or not is_plain or named & self._roles.ever_hidden(collection):
            return False
        for name, key, old, new in changes:
            whole = None if old is None else stored[name][key]
            hidden = {field: value for field, value in (whole or {}).items() if field not in (old or {})}
            if not self._roles.permits(name, whole, None if new is None else new | hidden):
                return False
        return True

    def _hides(self, collection: str) -> bool:
        rules = [rules[collection] for rules in self._roles.policies.values() if collection in rules]
        return all(policy.where or policy.hide for policy in rules)

    def _change_hidden_data(self) -> None:
        """Rewrite hidden fields and rows of A alone."""
        state = {name: dict(documents) for name, documents in self._a.state.items()}
        for name in COLLECTIONS:
            for key in self._random.sample(sorted(state[name]), min(6, len(state[name]))):
                if self._roles.admitting(name, document := state[name][key]):
                    state[name][key] = with_other_hidden_fields(self._random, self._roles, name, document)
                else:
                    state[name][key] = document | {"rank": self._random.randrange(99)}
        self._a.store(state)

    def _follow(self) -> Iterator[str]:
        for name in FOLLOWED:
            read = []
            for world in (self._a, self._b):
                follower, send = self._followers[world, name], world.client(self._random.randrange(60))
                read.append(follower.catch_up(send))
                yield from judge.leaks(self._roles, world.state, send.answers)
                seen = {name: visible_state(self._roles, world.state)[name]}
                for change in itertools.islice(judge.changes(seen, {name: follower.copy}), 1):
                    yield f"the feed's copy differs: {change}; {send.answers[-1].raw[:400]!r}"
            self.report.statuses.update([(answer.operation, answer.status) for answer in send.answers])
            if read[0] != read[1]:
                yield f"the feeds of {name} differ in {sorted(set(read[0] or ()) ^ set(read[1] or ()))[:2]}"


class Tester:
    """Some nodes, on which it enforces access."""

    def __init__(self, nodes: Sequence[httpx.Client], postgres_port: int) -> None:
        self._nodes = nodes
        anybody = World(nodes, "", {})
        anybody.admin("POST", "/access/users", {"name": "root"})
        anybody.admin("PUT", "/access/users/root/grants/admin?namespace=*")
        self._root = {"Authorization": f"Bearer {anybody.admin('POST', '/access/tokens', {'user': 'root'})['token']}"}
        anybody.admin("POST", "/access/users", {"name": USER})
        anybody.admin("PUT", f"/access/users/{USER}/attributes", {"attributes": ATTRIBUTES})
        token = anybody.admin("POST", "/access/tokens", {"user": USER})["token"]
        self._postgres = f"host={nodes[0].base_url.host} port={postgres_port} user={USER} password={token}"
        anybody.admin("PUT", "/access/mode", {"mode": "enforced"})

    def run(
        self,
        seed: int,
        families: Sequence[str] = FAMILIES,
        rounds: int = 1,
        size: int = 40,
        placement: Placement = "hashed",
    ) -> Report:
        """Draw roles and documents, play the families, and then send every other operation."""
        trial = Trial(self._nodes, self._root, self._postgres, seed)
        trial.fill(size, placement)
        trial.play(families, rounds)
        if families is FAMILIES:
            trial.sweep()
        return trial.report


@contextlib.contextmanager
def started(count: int = 1, *, low_thresholds: bool = False) -> Iterator[Tester]:
    """Form a cluster; raises `ClusterError`, also if a node logs an error."""
    tree.CACHE.mkdir(exist_ok=True)
    with (
        tempfile.TemporaryDirectory(prefix="noninterference-", dir=tree.CACHE) as name,
        contextlib.ExitStack() as stack,
    ):
        coverage, server = Coverage(Path(name), count), tree.VENV / "bin" / "themis-server"
        if low_thresholds:
            server = coverage.instrumented_server(None, low_thresholds=True)
        plan = forming.Plan(
            directory=Path(name) / "cluster",
            nodes=count,
            base_port=ports.block(),
            postgres_port=ports.single(),
            shards=_SHARDS,
            settings=_SETTINGS,
            program=str(server),
        )
        nodes = Nodes(
            Cluster(forming.form(plan, lambda _: None), stack.enter_context(Undo()), disposable=True), coverage
        )
        tester = Tester(
            [stack.enter_context(httpx.Client(base_url=one.endpoint, timeout=_TIMEOUT_S)) for one in nodes.all],
            plan.postgres_port,
        )
        yield tester
        if errors := logs.check(nodes.logs(), ()).problems:
            raise ClusterError("\n".join(["the nodes have logged errors:", *errors]))
