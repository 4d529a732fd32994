"""Reports how much of a node's disk is encrypted, and rotates its keys.

inventory  walks a data directory, and classifies each file by its header
status     turns an inventory into a node's report
cluster    asks all nodes

Invariant: a file counts as encrypted only if its header proves it. No key material leaves the node.
"""
