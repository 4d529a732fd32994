"""Enforces foreign keys and the integrity of graphs, which `metadata.catalog.foreign_keys` defines.

Invariant: a new reference commits only under a shared lock on its parent, and a parent's children are looked up only
under an exclusive one. So no write leaves an orphan. See docs/internals/transactions.md.

    constraint    what a transaction must check, delete and change
    sequential    the effect of a transaction's steps in order
    violations    the errors
    children      finds the children of parents by index, in all shards
    committed_children  loads them for a replay, under locks or as validated reads
    validation    fences out gateways with an older catalog, and validates existing documents
"""
