"""Adds, removes and rebalances shards; `metadata.rebalance` has the decisions, and `maintenance.moves` moves the data.

operations  the operators' requests
status      the progress of a rebalance
resumer     the job that carries it out
automatic   starts those that the policy calls for
monitor     reports the metrics
records     reads and changes the stored rebalance together with the topology
"""
