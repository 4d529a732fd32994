"""Vector indexes: a memory-mapped matrix, its IVF partitioning, and top-k ranking."""
