"""The workload for transactions: clients of a bank whose accounts are in all shards, in a collection of their own.

    transfer    reads some accounts and writes them, on condition that none has changed
    guarded     reads the first and the last account and writes one, on the same condition: this invites write skew
    blind       patches some accounts without reading them, so that no precondition hides a second commit
    audit       reads and checks every account
    plain       a write outside any transaction
    scan        lists the accounts of all shards, in runs with moves

With `Plan.range_reads` the first two and the audit read all accounts, as a scan would, and their writes have no
precondition: only the digests and range locks protect them. Some make a reservation first.

Requests go to any node's gateway. One with an idempotency key is sent again when its outcome is unknown, often while
the first is still running, and sometimes after it was answered. `ledger.py` judges the history.
"""

from __future__ import annotations

import itertools
from collections.abc import Awaitable, Callable, Generator, Mapping
from functools import partial
from random import Random
from typing import TYPE_CHECKING, Any, Final, NamedTuple, TypeVar

import msgspec
import orjson

from robustness.simulation.gateway import SimulatedGateway, running_gateways
from robustness.simulation.invariants import require
from robustness.simulation.ledger import AccountState, BankOperation, Ledger, Report
from robustness.simulation.model import hash_of
from robustness.simulation.moving import keys_of_shards
from robustness.simulation.serving import ACCOUNTS
from robustness.simulation.statements import Statements
from themis_server._generated.placement import TokenTable
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.documents.commands import rules_too_old
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.session import EPOCH, for_table
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.reservations import LeaseTerms
from themis_server.gateway.transactions.service import Options, is_conflict
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.gateway.writes.path import Applied
from themis_server.indexes.secondary.range_reads import DIGEST_MASK, Measure, RangeRead, version_digest
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import CollectionOptions, CollectionRecord
from themis_server.metadata.topology.model import shard_id
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.statemachine.commands.command import SUCCEEDED, MutateResult, Outcome, Status, Write, WriteOp
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.placement import placement_key

if TYPE_CHECKING:
    from robustness.simulation.world import World

T = TypeVar("T")
_Work = Callable[[SimulatedGateway], Awaitable[Any]]
_Script = Generator[_Work | None, Any, T]
"""Yields a request and receives its result or error; yields None to think."""

_CLIENTS: Final = 3
_KINDS: Final = (*["transfer"] * 2, "guarded", *["blind"] * 5, *["plain"] * 3, "audit")
_OPERATIONS_MAX: Final = 16
"""Per client. It bounds the cost of runs in which little goes wrong."""
_ROUND_US: Final = 100_000
"""Clients start their operations together, so that they conflict."""
_SKEW_ROUNDS: Final = 0.25
"""The share of rounds in which all clients start a guarded write."""
_STATEMENTS_EVERY: Final = 3
"""One in so many runs has the readers of `statements.py`."""
_ATTEMPTS_MAX: Final = 4
_HOUR_US: Final = 3_600_000_000


class Account(NamedTuple):
    """An account, and the shard that has it at first."""

    group: int
    uuid: bytes
    collection: int
    key: bytes
    """Its placement key, derived without the server's function."""


def _account(placement: str, table: TokenTable, group: int, uuid: bytes) -> Account:
    """Return an account of a shard. Unless it is hashed, its uuid says nothing about the shard."""
    if placement == "hashed":
        return Account(group, uuid, ACCOUNTS, uuid)
    candidates = (
        Account(group, n.to_bytes(4) + b"\xff" + uuid[5:], 1 << 30 | ACCOUNTS, n.to_bytes(4) + bytes(12))
        if placement == "prefix"
        else Account(group, b"\xff" + uuid[1:], 1 << 31 | n << 17, bytes.fromhex("c010ca7e") + n.to_bytes(12))
        for n in itertools.count(1)
    )
    return next(one for one in candidates if table.shard_for_hash(hash_of(one.key)) == shard_id(group))


class _Answer(NamedTuple):
    outcomes: list[Outcome]
    session: dict[str, int]


class Bank:
    """The accounts, their clients and their history."""

    def __init__(self, world: World, random: Random, table: TokenTable) -> None:
        self._world = world
        self._random = random
        plan = world.plan
        found = keys_of_shards(table, plan.shards, plan.keys + plan.accounts)
        self.accounts = [
            _account(plan.placement, table, group, uuid)
            for group, uuids in found.items()
            for uuid in uuids[plan.keys :]
        ]
        self.collections = sorted({account.collection for account in self.accounts})
        self.ledger = Ledger(range(len(self.accounts)))
        self.commits = 0
        """How many transactions were acknowledged."""
        self._clients: list[BankClient] = []
        self.statements = Statements(world, self.accounts, Random(f"{plan.seed} statements"), _ROUND_US)

    def begin(self) -> None:
        """Start the clients."""
        if "skew" in self._world.plan.transaction_faults:
            for node in self._world.nodes.values():
                node.clock.set_wall(self._random.choice((-_HOUR_US, 0, _HOUR_US)))
        self._clients = [BankClient(self._world, number, Random(self._random.random())) for number in range(_CLIENTS)]
        for client in self._clients:
            client.resume(None)
        if self._world.plan.seed % _STATEMENTS_EVERY == 0:
            self.statements.begin()

    def entry_applied(self, group: int, overlay: Overlay) -> None:
        """Record the accounts of a shard, after the first replica has applied an entry."""
        model = self._world.checks.chronicles[group].model
        if model is None:
            return
        for number, account in enumerate(self.accounts):
            if model.has(account.key) if model.handovers else account.group == group:
                stored = overlay.get(keys.entity_prefix(group, account.collection) + account.uuid)
                self.ledger.applied(number, AccountState.of(stored))

    def is_at_rest(self) -> bool:
        """Whether the clients have finished and no intent is left."""
        return all(client.has_finished for client in self._clients) and not self._intents()

    def check(self) -> None:
        """Check the end of a run."""
        require(not self._intents(), "no intent is left", self._intents)
        require(self.is_at_rest(), "transactions commit again", "the last audit does not commit")
        self.ledger.check()

    def _intents(self) -> list[str]:
        return [
            f"n{node.id} g{group} version {int.from_bytes(key[-8:])}"
            for node in self._world.nodes.values()
            if node.process is not None
            for group in node.process.driver.groups
            for key, _ in node.state.scan(*keys.intents_range(group))
        ]


class BankClient:
    """Runs one operation at a time. The first client also audits the bank once the faults are over."""

    def __init__(self, world: World, number: int, random: Random) -> None:
        self._world = world
        self._bank = world.bank
        self._number = number
        self._random = random
        self._count = 0
        self._requests = 0
        """Identifies the request that is waited for; answers to earlier ones are dropped."""
        self._script = self._run()
        self.has_finished = False

    def resume(self, result: object) -> None:
        """Continue the script with the result of its last step."""
        world = self._world
        self._requests += 1
        try:
            work = self._script.send(result)
        except StopIteration:
            self.has_finished = True
            return
        if work is None:
            pause_us = _ROUND_US - world.now_us % _ROUND_US + self._random.randrange(4) * world.network.latency_us()
            world.after(pause_us, self.resume, None)
            return
        world.after(world.network.latency_us(), self._arrive, self._requests, work)
        timeout_us = _ROUND_US + self._random.choice((1000, 4000)) * world.plan.lease_ms
        world.after(timeout_us, self._answered, self._requests, outcome_unknown("no answer"))

    def _arrive(self, request: int, work: _Work) -> None:
        def answer(result: object) -> None:
            self._world.after(self._world.network.latency_us(), self._answered, request, result)

        gateways = running_gateways(self._world)
        if gateways:
            self._random.choice(gateways).serve(work, answer)
        else:
            answer(ThemisServerError(ErrorCode.NODE_UNREACHABLE, "the connection was refused"))

    def _answered(self, request: int, result: object) -> None:
        if request == self._requests:
            self._world.note(0, "bank answer", f"client {self._number}", result)
            self.resume(result)

    def _run(self) -> _Script[None]:
        for _ in range(_OPERATIONS_MAX):
            if self._world.faults.over:
                break
            shared = Random(f"{self._world.plan.seed} round {self._world.now_us // _ROUND_US}")
            yield from self._operate("guarded" if shared.random() < _SKEW_ROUNDS else self._random.choice(_KINDS))
            if self._world.plan.moves:
                yield from self._scan()
            yield None
        while self._number == 0 and not (self._world.faults.over and (yield from self._operate("audit"))):
            yield None

    def _operate(self, kind: str) -> _Script[bool]:
        """Run one operation; return whether it succeeded."""
        random, count = self._random, len(self._bank.accounts)
        size = {"audit": count, "plain": 1, "guarded": 2}.get(kind) or random.randint(2, min(3, count))
        accounts = random.sample((0, count - 1) if kind == "guarded" else range(count), size)
        is_missing = not all(self._bank.ledger.current[account].version for account in accounts)
        if kind in ("blind", "plain") and is_missing and random.random() < 0.8:
            kind = "transfer"  # it creates the accounts, whereas a patch would fail
        reads: dict[int, AccountState] = {}
        scanned = range(count) if self._world.plan.range_reads else accounts
        for account in scanned if kind in ("transfer", "guarded", "audit") else ():
            if (state := (yield from self._read_strongly(account))) is None:
                return False
            reads[account] = state
        if kind == "guarded":
            yield None  # commit at the same time as the others of this round
        written = accounts[: {"audit": 0, "guarded": 1}.get(kind, size)]
        amounts = [random.randint(1, 9) for _ in written[1:]]
        operation = self._begin(kind)
        operation.reads, operation.amounts = reads, dict(zip(written, [-sum(amounts), *amounts], strict=False))
        accounts = written if self._world.plan.range_reads else accounts
        answer = yield from self._submit(operation, accounts, is_plain=kind == "plain")
        if answer is not None and written:
            yield from self._read_back(operation, random.choice(written), answer.session)
        return answer is not None

    def _begin(self, kind: str) -> BankOperation:
        self._count += 1
        operation = BankOperation(f"{kind}-{self._number}.{self._count}", self._world.now_us)
        self._bank.ledger.operations.append(operation)
        self._world.note(0, "bank", operation.id)
        return operation

    def _read(self, account: int, consistency: Consistency) -> _Script[AccountState | None]:
        _, uuid, collection, _ = self._bank.accounts[account]
        found = yield lambda gateway: gateway.shards.read_one(
            _owner(gateway, collection, uuid),
            collection.to_bytes(4) + uuid,
            for_table(consistency, gateway.shards.routing.topology.table_epoch),
        )
        if isinstance(found, ThemisServerError):
            return None
        state = AccountState.of(found.stored)
        self._bank.ledger.read(account, state)
        return state

    def _read_strongly(self, account: int) -> _Script[AccountState | None]:
        operation = self._begin("read")
        if (state := (yield from self._read(account, STRONG))) is not None:
            operation.reads, operation.report, operation.end_us = {account: state}, Report.SUCCEEDED, self._world.now_us
        return state

    def _scan(self) -> _Script[None]:
        """List the accounts. To the ledger that is a strong read of each, so none may be missing or stale."""
        operations = [self._begin("scan") for _ in self._bank.accounts]
        pairs = yield partial(_list, collections=self._bank.collections)
        if isinstance(pairs, ThemisServerError):
            return
        found = dict(pairs)
        require(len(found) == len(pairs), "a scan returns the shard's own rows", "an account is listed twice")
        for number, (account, operation) in enumerate(zip(self._bank.accounts, operations, strict=True)):
            state = AccountState.of(found.get(account.uuid))
            self._bank.ledger.read(number, state)
            operation.reads, operation.report, operation.end_us = {number: state}, Report.SUCCEEDED, self._world.now_us

    def _read_back(self, operation: BankOperation, account: int, session: dict[str, int]) -> _Script[None]:
        """Read a write that was just acknowledged, which may still be an intent, and maybe another account."""
        if self._random.random() < 0.6:
            yield from self._read_strongly(account)
            yield from self._read_strongly(self._random.randrange(len(self._bank.accounts)))
        elif (state := (yield from self._read(account, Consistency(Level.EVENTUAL, session=session)))) is not None:
            require(operation.id in state.writers, "a session sees its transaction", f"{operation.id}: {state}")

    def _submit(self, operation: BankOperation, accounts: list[int], *, is_plain: bool) -> _Script[_Answer | None]:
        """Send the writes of an operation and record what is reported; return the answer if it succeeded."""
        random = self._random
        key = operation.id if random.random() < 0.6 else None
        writes = [(self._bank.accounts[account].collection, self._write(operation, account)) for account in accounts]
        lease_ms, locks_first = self._world.plan.lease_ms, random.random() < 0.2
        work: _Work = partial(_transact, writes=writes, key=key, lease_ms=lease_ms, locks_first=locks_first)
        if self._world.plan.range_reads and operation.reads:
            versions = {self._bank.accounts[account]: state.version for account, state in operation.reads.items()}
            unconditional = [(collection, msgspec.structs.replace(write, expect=None)) for collection, write in writes]
            key = key if writes else None
            work = partial(
                _transact_on_ranges,
                versions=versions,
                writes=unconditional,
                key=key,
                lease_ms=lease_ms,
                reserves=locks_first,
            )
        if is_plain:
            work = partial(_write_plainly, collection=writes[0][0], write=writes[0][1], key=key)
        answer: _Answer | None = None
        is_in_doubt = False
        for _ in range(_ATTEMPTS_MAX):
            result = yield work
            if isinstance(result, ThemisServerError):
                is_in_doubt |= result.code == ErrorCode.OUTCOME_UNKNOWN
                if is_in_doubt and key is None:
                    break
                yield None
                continue
            if answer is None:
                answer, operation.end_us = result, self._world.now_us
            require(
                result.outcomes == answer.outcomes,
                "a repeated request gets the same answer",
                f"{operation.id}: {answer.outcomes}, then {result.outcomes}",
            )
            if key is None or random.random() < 0.8:
                break
        if answer is None or not all(outcome.status in SUCCEEDED for outcome in answer.outcomes):
            operation.report = Report.UNKNOWN if answer is None and is_in_doubt else Report.FAILED
            return None
        operation.report = Report.SUCCEEDED
        operation.versions = {account: one.version for account, one in zip(accounts, answer.outcomes, strict=True)}
        self._bank.commits += not is_plain
        return answer

    def _write(self, operation: BankOperation, account: int) -> Write:
        uuid, read = self._bank.accounts[account].uuid, operation.reads.get(account)
        collection = self._bank.accounts[account].collection
        if read is None:
            return Write(WriteOp.PATCH, collection, uuid, orjson.dumps({operation.id: operation.amounts[account]}))
        if account not in operation.amounts:
            return Write(WriteOp.CHECK, collection, uuid, b"", (read.version,))
        document = orjson.dumps({**dict(read.postings), operation.id: operation.amounts[account]})
        return Write(WriteOp.PUT, collection, uuid, document, (read.version,))


def _handle(context: RequestContext, number: int) -> CollectionHandle:
    record = CollectionRecord(number, "document", CollectionOptions(), 0)
    collection = Collection("bank", f"accounts{number}", record, 0, number, "")
    return CollectionHandle(context, collection.prefix.text, Action.WRITE, collection)


async def _transact(
    gateway: SimulatedGateway,
    *,
    writes: list[tuple[int, Write]],
    key: str | None,
    lease_ms: int,
    locks_first: bool,
) -> _Answer:
    service, context = gateway.server.transaction_service, gateway.server.context()
    items = [Item.bound(_handle(context, collection), write) for collection, write in writes]
    provenance = Provenance(gateway.shards.routing.me)
    _, anchor = min([(item.write.op == WriteOp.CHECK, item.placement) for item in items])
    begun = service.begin(context, anchor, lease_ms)
    if locks_first:
        try:
            await begun.lock([item.entity_key for item in items])
        except (Retry, ThemisServerError):
            await service.driver.release(begun.coordinator)
            begun = service.begin(context, anchor, lease_ms)
    outcomes = []
    for result in (await service.run(context, items, Options(key), provenance, begun)).results:
        assert isinstance(result, Applied), "the accounts have no schema and no constraint"
        outcomes.append(result.outcome)
    return _answer(gateway, outcomes, provenance.session)


async def _transact_on_ranges(
    gateway: SimulatedGateway,
    *,
    versions: Mapping[Account, int],
    writes: list[tuple[int, Write]],
    key: str | None,
    lease_ms: int,
    reserves: bool,
) -> _Answer:
    server, context, provenance = gateway.server, gateway.server.context(), Provenance(gateway.shards.routing.me)
    reads = ReadSet(server.resolver, context)
    for number in sorted({account.collection for account in versions}):
        digests = [version_digest(at, one.uuid) for one, at in versions.items() if at and one.collection == number]
        reads.collections[number] = _handle(context, number).collection
        reads.ranges[number, RangeRead(Measure.DOCUMENTS, sum(digests) & DIGEST_MASK, len(digests))] = None
    items = [Item.bound(_handle(context, collection), write) for collection, write in writes]
    begun = server.transaction_service.begin(context, min([one.placement for one in items] or [reads.anchor]), lease_ms)
    token = await server.reservations.reserve(context, reads, (), 2, LeaseTerms(lease_ms)) if reserves else None
    options = Options(key, reads=reads, reservation=b"" if token is None else token.id)
    try:
        results = (await server.transaction_service.run(context, items, options, provenance, begun)).results
    except ThemisServerError as error:
        if not is_conflict(error):
            raise
        results = [error]
    if token is not None:
        server.reservations.release(token)
    outcomes = [one.outcome if isinstance(one, Applied) else Outcome(Status.PRECONDITION_FAILED, 0) for one in results]
    return _answer(gateway, outcomes, provenance.session)


def _answer(gateway: SimulatedGateway, outcomes: list[Outcome], session: dict[str, int]) -> _Answer:
    """Add the token table's epoch to the session, as the HTTP layer does in every response."""
    return _Answer(outcomes, {**session, EPOCH: gateway.shards.routing.topology.table_epoch})


def _owner(gateway: SimulatedGateway, collection: int, uuid: bytes) -> str:
    return gateway.shards.routing.topology.shard_map.owner(placement_key(collection, uuid))


async def _list(gateway: SimulatedGateway, *, collections: list[int]) -> list[tuple[bytes, bytes]]:
    wanted = [
        PageRequest(place, number, None, 100, 1 << 20)
        for number in collections
        for place in gateway.shards.routing.placements(collections=[number])
    ]
    return [pair for page, _ in await gateway.shards.pages(wanted, STRONG) for pair in page.pairs]


async def _write_plainly(gateway: SimulatedGateway, *, collection: int, write: Write, key: str | None) -> _Answer:
    commands = gateway.server.writes.commands
    label = commands.label(WriteTag.new(""), [collection])
    command = commands.command((Write(write.op, collection, write.uuid, write.document),), key, label=label)
    owner = _owner(gateway, collection, write.uuid)
    result, _ = await gateway.shards.mutate(owner, command)
    assert isinstance(result, MutateResult), "no key is used for two requests"
    if result.outcomes[0].status == Status.RULES_TOO_OLD:
        raise rules_too_old()
    return _answer(gateway, list(result.outcomes), {owner: result.version})
