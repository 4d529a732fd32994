"""Collection resolution: the one place where a name becomes a collection that may be read or written.

resolver              resolves and authorizes
catalog_lease         keeps a node that has missed a rename from serving strong reads by the old name
pending_fences        makes a truncate or a rename atomic on all nodes
namespace_placement   the slots and shards of colocated namespaces
"""
