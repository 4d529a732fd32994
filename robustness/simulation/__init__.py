"""Deterministic simulation: the real replication code of several nodes on a seeded clock, network and disk.

It runs a cluster through rare fault sequences many thousands of times and reports which invariant was violated.
Invariant: a run is a function of its seed and the code; nothing here depends on the machine's clock, its random source
or hash order. It uses no sockets, threads, real event loop or HTTP.

    python -m robustness.simulation --seeds 2000 [--from K] [--jobs 2]      many seeds
    python -m robustness.simulation --from K --seeds 1 --trace              one seed, with everything that happened

    plan.py        the parameters of a seed: nodes, latencies and enabled faults
    world.py       the queue of events, and the order in which things happen
    clocks.py      a node's two clocks: one that drifts, one that jumps
    disk.py        an engine that loses what was not synced, at any write
    network.py     messages that are late, lost, duplicated, or held up by a partition
    node.py        a machine: disks, clocks, power
    process.py     one incarnation of a node: the real driver, groups, machines, logs and transfers
    loop.py        an asyncio loop in simulated time, for the code of a node's main loop
    rpc.py, transfers.py, agent.py, serving.py
                   calls between nodes; snapshots; what a node does for the topology; what it answers
    clients.py     clients that write, read, retry and record acknowledgments
    faults.py      what goes wrong, and when
    moving.py      the operator who moves hash ranges, and what must be left in the end
    movers.py      the real movers, and their faults
    gateway.py     the real gateway, and the faults of coordinators
    bank.py, ledger.py
                   clients that run transactions; what their history must satisfy
    recovering.py  restore points, and a shop whose writes are undone and reverted
    operators.py   nodes that join, replicas that move, and the required final state
    model.py       a reference model of the state machine
    invariants.py  what must hold after every step, and at the end
    trace.py       what happened, one line each
    run.py         one seed, or many on several processes
    promotion/     jobs on one node, whose lagging standby is promoted
    mutants/       faults planted in the server, each of which a few seeds must catch

After "Testing Distributed Systems w/ Deterministic Simulation" (FoundationDB) and TigerBeetle's VOPR; swarm testing
(each seed enables a part of the faults) after Groce et al., ISSTA 2012.
"""
