"""Secondary indexes: ordered entries in RocksDB, written atomically with their documents."""
