"""How a worker reads: directly from the node's RocksDB files where it can, otherwise through the node.

snapshot                      the shards in those files; `query_view` decides when a query uses them
secondary_indexes             index scans in a snapshot; `index_verification` checks an index against the documents
columns                       column files, merged with the writes since they were built; `open_files` keeps them mapped
remote_scan, routed_lookups   scans, and lookups in unique and global indexes, through the node
statistics                    planner statistics
read_progress                 tells the node how far a query has read
shared_memory                 the decrypted copies of an encrypted node's derived files
"""
