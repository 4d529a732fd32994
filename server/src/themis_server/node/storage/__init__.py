"""Opens a node's data directory. It starts no network service.

stores                the databases, the entity cache and the disk monitor
encryption            unlocks an encrypted data directory, or converts a plaintext one
local_values          what the node stores only for itself
lost_state            lets a member start without its state database
rollback_checkpoint   a copy of a single node's data from before an upgrade
descriptors           the file descriptor budget
"""
