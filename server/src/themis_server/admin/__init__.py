"""Cluster administration: nodes, shards, leaders, replicas and join tokens, as operators see and change them.

Must not know: HTTP, queries.
"""
