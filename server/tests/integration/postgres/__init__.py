"""The PostgreSQL protocol, with real clients."""
