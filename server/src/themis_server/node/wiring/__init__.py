"""Builds the services of a node from its components. It connects them, and has no logic of theirs.

components                   what the node has started before
services                     the gateway, query services and HTTP handlers; it calls the next four
access, governance           access control; quotas and the audit log
admission, shard_jobs        the pacing of background work; the jobs that the leaders of shards run
conversion, schema_changes   the jobs that change namespaces and definitions
resharding, key_management   changes of shards; key rotation
storage_jobs                 the jobs that look after the node's own storage
site                         what a cluster with a standby site needs
"""
