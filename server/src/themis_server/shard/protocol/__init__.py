"""The interface and messages of shard RPC. Nodes of adjacent releases exchange them.

host            the interface, which `shard.local` and `shard.remote` implement
wire            reads and writes, and the rules of the format
scatter_wire    probes
snapshot_wire   the steps of a snapshot
"""
