"""Decides which hash ranges move between which shards, and when. Pure; `admin.rebalance` does the I/O.

planner    from the weights of the shards to a few moves
tenants    the same with colocated namespaces, which cannot be divided
dedication moves of one tenant, and shards that are reserved for one
policy     when the cluster starts a rebalance by itself
job        the stored record of a rebalance, and the operators' changes to it
scheduler  the next step of a rebalance: start a move, record its end, or finish
"""
