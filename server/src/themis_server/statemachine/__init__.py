"""The replicated state machines: apply committed Raft log entries to the ordered key-value store.

`data` is the state machine of a data shard, `meta` that of the cluster metadata, and `command` defines the log entries
and their results.

Invariant: the same entries produce the same state on every replica, byte for byte. Nothing here reads a clock, a random
source, a file, a socket or the node's configuration; anything that varies is carried in the entry. The package knows
nothing about clients, the transport or other replicas.
"""
