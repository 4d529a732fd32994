"""The audit log. Each node keeps four hash chains of JSON lines outside Raft, so a flood of one kind evicts no other.

records    an event as a line, and its hash
files      all file I/O
chain      appends to one chain, rotates its files, and recovers after a crash or a full disk
reading    searches and verifies the files of one chain
recorder   queues the events of a node, and writes them off the event loop
cluster    merges the logs of all nodes

Invariant: whatever a chain loses, by dropping, rotation or a torn line, it says so in a notice.
"""
