"""Verifies the data of a shard while it serves requests.

scan      checks the rows of one replica, and hashes them
replicas  a node's part: it captures views of its replicas, and scans them on request
verifier  has all replicas captured at one log position, and compares their results
"""
