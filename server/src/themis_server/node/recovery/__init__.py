"""Disaster recovery on the data directory of a stopped node. `metadata.recovery.quorum_loss` makes the decisions.

quorum_loss   surveys the replicas, and applies a recovery plan
writeback     writes the cached metadata to a restored etcd
"""
