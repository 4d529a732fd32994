"""Adds, removes and rebalances shards; `metadata.rebalance` has the decisions, and `maintenance.moves` moves the data.

operations  the operators' requests
status      the progress of a rebalance
runner      the elected controller's loop, which carries it out
records     reads and changes the stored rebalance together with the topology
"""
