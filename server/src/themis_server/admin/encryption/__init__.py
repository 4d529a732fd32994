"""Reports how much of a node's disk is encrypted, and rotates its keys.

inventory    walks a data directory, and classifies each file by its header
status       turns an inventory into a node's report
rotation     changes a node's keys, and retires old data keys
rewriting    puts files under the newest data key
checkpoints  keeps the keyrings of rollback checkpoints current
cluster      asks all nodes
admission    keeps new plaintext nodes out of an encrypted cluster

Invariant: a file counts as encrypted only if its header proves it, and a data key leaves the keyring only when no
header names it. No key material leaves the node.
"""
