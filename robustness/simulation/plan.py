"""The parameters of a run, drawn from its seed before it starts.

Every seed draws a size, a speed of network and disk, and a part of the faults (swarm testing): runs in which everything
goes wrong at once find less than runs in which a few things go wrong a lot.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from random import Random

TICK_MS = 50
"""Length of a Raft tick on a node's own clock, milliseconds: the server's default."""

FAULTS = (
    "crash",
    "crash_in_write",
    "crash_in_install",
    "burst",
    "crash_all",
    "kill",
    "pause",
    "isolate",
    "split",
    "one_way",
    "bridge",
    "loss",
    "delay",
    "duplicates",
    "slow_disk",
    "wall_clock",
    "transfer",
    "reset",
    "idle_compaction",
    "replace_replica",
    "reshape",
    "join",
    "join",
    "remove",
)
"""Every kind of fault but `RAFT_LOST`, `AMBUSH` and `MINORITY`; `faults.py` says what each does."""

RAFT_LOST = "raft_lost"
"""A node's Raft messages are lost while its other messages arrive. It is enabled independently of other faults.

So the others elect a leader while the old one can still ask them whether it leads.
"""
_RAFT_LOST_SHARE = 0.25

AMBUSH = "ambush"
"""A leader is isolated during a membership change (`ambush.py`). It is enabled independently, if members change."""
_AMBUSH_SHARE = 0.5

MINORITY = "minority"
"""Two of five voters miss an election together: drawn in all runs that have five voters and queries."""
DEPOSE = "depose"
"""The same as the only fault of a run, since other faults mostly prevent the election."""
_DEPOSE_SHARE = 0.03

_MOVES_SHARE = 0.6
"""Of the runs with transactions."""
_HISTORY_MOVES_SHARE = 0.75
MOVE_FAULTS = ("rivals", "slow_movers", "lost_steps", "late_steps", "cancels", "locked_cutovers")
"""Drawn in the runs with moves; `movers.py` says what each does."""
_MOVE_FAULT_SHARE = 0.5

RUN_FAULTS = ("crash_in_ingest", "damaged_runs", "full_disks")
"""Drawn in the runs that ingest sorted runs; `ingesting.py` says what each does."""
_RUN_FAULT_SHARE = 0.6
_SORTED_RUNS_SHARE = 0.3
"""Of the runs with one shard."""

PLACEMENTS = ("hashed", "prefix", "colocated")

_INDEXES_SHARE = 0.3
_QUERIES_SHARE = 0.5

TRANSACTION_FAULTS = ("dying", "stalling", "lost_answers", "late_commands", "early_expiry", "skew")
"""Drawn in the runs with several shards, which have transactions; `gateway.py` says what each does."""
_TRANSACTION_FAULT_SHARE = 0.55
_RANGE_READS_SHARE = 0.4
_THIRD_SHARD_SHARE = 0.3
_TRANSACTIONS_BY_US = 1_500_000
"""Transactions are refused until all nodes are upgraded, so that happens early."""

_PROVEN_EVERY_S = (0.03, 0.1, 0.3, 0.3)
"""The server's interval, and longer ones. Simulated clients read rarely, so barriers would be half of all events."""

MAX_LAG_MS = (0, 50, 200, 1000)
"""What bounded reads ask for."""


@dataclass
class NetworkConditions:
    """How the network behaves at the moment. Times in microseconds, the rest probabilities."""

    latency_us: int
    jitter_us: int
    loss: float = 0.0
    duplicates: float = 0.0
    stragglers: float = 0.01
    straggle_us: int = 30_000


@dataclass(frozen=True)
class Plan:
    """The settings of one run."""

    seed: int
    nodes: int
    """How many there may be; those beyond `voters` join later."""
    voters: int
    """How many of the nodes are members of every group at the start."""
    shards: int
    clients: int
    keys: int
    """The number of keys per shard; it is small, so that clients conflict."""
    fault_us: int
    """The duration of the fault phase."""
    heal_us: int
    """The time that the cluster then has to recover: the liveness bound."""
    think_us: int
    """How long a client waits between operations, on average."""
    client_timeout_us: int
    fault_gap_us: int
    """How long it is from one fault to the next, on average."""
    weather: NetworkConditions
    sync_us: int
    """How long a sync takes."""
    drift: float
    """How far monotonic clocks may be off: 0.02 is 2 %."""
    compact_entries: int
    """How many entries a log holds before it is compacted."""
    retain_bytes: int
    """How much log is kept for replicas that lag; beyond it they are sent a snapshot."""
    chunk_bytes: int
    """Bytes of a snapshot sent at once."""
    proven_every_s: float
    """The interval between the barriers that bound a replica's lag, while it serves reads that may lag."""
    indexes: bool
    """Whether indexes are made and built."""
    upgrade_us: int
    """When the rolling upgrade completes; 0 if the cluster starts on the newest release."""
    faults: tuple[str, ...] = field(default=())
    accounts: int = 0
    """How many accounts of the bank each shard has; 0: there are no transactions."""
    lease_ms: int = 1000
    """Of a transaction. Recovery and the delays of faults scale with it, so a short one gives more races per second."""
    transaction_faults: tuple[str, ...] = ()
    moves: bool = False
    """Whether hash ranges move between shards."""
    move_faults: tuple[str, ...] = ()
    placement: str = "hashed"
    """The rule that places the accounts: one of `PLACEMENTS`."""
    queries: bool = False
    """Whether nodes read all their replicas strongly, as queries do."""
    range_reads: bool = False
    """Whether the bank's transactions validate what they have read as ranges, instead of by preconditions."""
    sorted_runs: bool = False
    run_faults: tuple[str, ...] = ()
    history: bool = False
    """Whether nodes take restore points, and writes are undone (`recovering.py`)."""
    drops: bool = False
    """With `history`: whether drops are undone instead (`dropping.py`)."""

    @property
    def traits(self) -> set[str]:
        """The kinds of faults, and the workloads that the run has."""
        workloads = [
            name
            for name, has in (
                ("transactions", self.accounts),
                ("moves", self.moves),
                ("queries", self.queries),
                ("sorted_runs", self.sorted_runs),
                ("range_reads", self.range_reads),
            )
            if has
        ]
        return {*self.faults, *self.transaction_faults, *self.move_faults, *workloads}


def draw(
    seed: int,
    *,
    transactions: bool = True,
    moves: bool = True,
    range_reads: bool = True,
    placement: str = "",
    sorted_runs: bool | None = None,
    history: bool = False,
) -> Plan:
    """Return the plan of a seed. It may have `transactions` if it has several shards, and `moves` if it has those.

    With a `placement` it has both, on five nodes. With `sorted_runs` it has neither; None leaves that to the seed.
    With `history` it has transactions, leader changes and clock jumps, and mostly moves.
    """
    random = Random(f"plan {seed}")
    nodes = random.choice((3, 3, 3, 4, 5, 5, 7))
    voters = min(nodes, random.choice((3, 3, 3, 5)))
    faults = tuple(kind for kind in FAULTS if random.random() < random_share(random))
    if "reshape" in faults:
        # Shrinking a group to two voters and then destroying one loses its quorum in any database.
        faults = tuple(kind for kind in faults if kind != "remove")
    if Random(f"raft lost {seed}").random() < _RAFT_LOST_SHARE:
        faults = (*faults, RAFT_LOST, RAFT_LOST)
    if "reshape" in faults and Random(f"ambush {seed}").random() < _AMBUSH_SHARE:
        faults = (*faults, AMBUSH, AMBUSH)
    queries = Random(f"queries {seed}").random() < _QUERIES_SHARE
    if queries and voters == 5:
        faults = (*faults, MINORITY, MINORITY)
    upgrade = Random(f"upgrade {seed}")
    plan = Plan(
        seed=seed,
        nodes=nodes,
        voters=voters,
        shards=random.choice((1, 1, 2)),
        clients=random.randint(2, 4),
        keys=random.randint(2, 5),
        fault_us=random.randint(4_000_000, 9_000_000),
        heal_us=8_000_000,
        think_us=random.choice((30_000, 60_000, 120_000)),
        client_timeout_us=random.choice((300_000, 800_000, 2_000_000)),
        fault_gap_us=random.choice((150_000, 400_000, 900_000)),
        weather=NetworkConditions(
            latency_us=random.choice((100, 500, 2_000)),
            jitter_us=random.choice((100, 1_000, 8_000)),
        ),
        sync_us=random.choice((50, 500, 3_000)),
        drift=random.choice((0.0, 0.001, 0.05)),
        compact_entries=random.choice((5, 20, 100)),
        retain_bytes=random.choice((0, 0, 500, 1 << 20)),
        chunk_bytes=random.choice((100, 1_000, 100_000)),
        proven_every_s=Random(f"proofs {seed}").choice(_PROVEN_EVERY_S),
        indexes=Random(f"indexes {seed}").random() < _INDEXES_SHARE,
        queries=queries,
        upgrade_us=upgrade.choice((0, upgrade.randint(1_000_000, 4_000_000))),
        faults=faults or ("crash", "isolate"),
    )
    if Random(f"depose {seed}").random() < _DEPOSE_SHARE:
        plan = replace(plan, nodes=5, voters=5, queries=False, faults=(DEPOSE,), fault_gap_us=2_000_000)
    if history:
        faults = (*plan.faults, "wall_clock", "kill", "transfer")
        plan = replace(plan, shards=2, indexes=False, upgrade_us=0, faults=faults, fault_gap_us=900_000)
        plan = _with_transactions(plan, range_reads)
        return replace(_with_moves(plan, _HISTORY_MOVES_SHARE) if moves else plan, history=True, drops=seed % 4 == 3)
    if placement:
        plan = replace(plan, nodes=5, voters=5, shards=2, placement=placement)
        return _with_moves(_with_transactions(plan, range_reads), share=1.0)
    luck = Random(f"sorted runs {seed}")
    is_drawn = luck.random() < _SORTED_RUNS_SHARE and plan.shards == 1
    if is_drawn if sorted_runs is None else sorted_runs:
        run_faults = tuple(kind for kind in RUN_FAULTS if luck.random() < _RUN_FAULT_SHARE)
        return replace(plan, sorted_runs=True, run_faults=run_faults)
    if not transactions or plan.shards == 1:
        return plan
    plan = _with_transactions(plan, range_reads)
    return _with_moves(plan) if moves else plan


def _with_transactions(plan: Plan, range_reads: bool) -> Plan:
    random = Random(f"transactions {plan.seed}")
    return replace(
        plan,
        shards=plan.shards + (random.random() < _THIRD_SHARD_SHARE),
        fault_gap_us=max(plan.fault_gap_us, random.choice((0, 900_000))),  # else few transactions get far
        accounts=random.choice((1, 1, 2)),
        lease_ms=random.choice((60, 60, 100, 100, 300, 1000)),
        upgrade_us=min(plan.upgrade_us, _TRANSACTIONS_BY_US),
        transaction_faults=tuple(kind for kind in TRANSACTION_FAULTS if random.random() < _TRANSACTION_FAULT_SHARE),
        range_reads=range_reads and random.random() < _RANGE_READS_SHARE,
    )


def _with_moves(plan: Plan, share: float = _MOVES_SHARE) -> Plan:
    random = Random(f"moves {plan.seed}")
    if random.random() >= share:
        return plan
    faults = tuple(kind for kind in MOVE_FAULTS if random.random() < _MOVE_FAULT_SHARE)
    run_faults = tuple(kind for kind in RUN_FAULTS if random.random() < _MOVE_FAULT_SHARE)
    # A move by sorted runs has many steps, so few would finish in the usual time.
    return replace(plan, moves=True, move_faults=faults, run_faults=run_faults, fault_us=2 * plan.fault_us)


def random_share(random: Random) -> float:
    """Return the share of fault kinds that a seed enables; a draw for each kind, so that some runs have nearly none."""
    return random.choice((0.15, 0.4, 0.4, 0.7))
