"""Runs a cluster of real nodes on this machine, for `./themis cluster`, tests and benchmarks.

    state.py     the state file of a cluster: which nodes, where, which processes
    process.py   one process: spawned, found again, signalled, waited for; also of nodes outside a cluster
    etcd.py      the etcd beside a cluster that keeps its metadata there
    forming.py   certificates, the first node, the others joining it, until every shard has all its replicas
    running.py   a formed cluster: its leaders, the waits for balance, and nodes that are killed and started
    report.py    the table of `status`
    acting.py    single cluster actions with JSON output, for other programs

Invariant: a process is only signalled while it is the one that was started (its pid and its start time agree).
"""
