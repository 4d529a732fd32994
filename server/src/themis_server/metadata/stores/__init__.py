"""The transactional key-value store that holds the metadata. It does not interpret its keys.

protocol           revisions, transactions, watches and leases, as in etcd
embedded, leases   the store in Raft group 0, and the expiry of its leases
limits             the size of a transaction
local_cache        a copy on the node's own disk
high_water_mark    tells that an etcd lacks changes that the node has seen
"""
