"""Index structures and their formats, one package for each kind. Must not know: queries, shards, requests."""
