"""Runs `themis_server.metadata` on a node.

service          the topology and catalog watches, registration and the placement controller
external_store   the metadata in etcd
rollback_guard   compares etcd with what the other nodes have seen
"""
