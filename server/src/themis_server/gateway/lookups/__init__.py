"""Index lookups that go only to the shards that their values select, and a query's rounds of probes.

routed_reads    the entry point of the next three
claim_reads     lookups in a unique index
copy_reads      lookups in a global index
union_reads     several values of either, as of one moment
probe_session   sends a round of probes
"""
