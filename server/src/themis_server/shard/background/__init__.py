"""The background jobs that each shard's leader runs.

worklist                  the collections that a job has to look at
index_build, step_sizes   builds indexes in steps of a few milliseconds
schema_validation         activates schemas and validates existing documents
ttl, changefeed           deletes expired documents and old change events
log_retention             deletes expired change images
point_compaction          compacts and expires time series points
catalog_sync              registers new collections in the shards
rules, size_measurer      activates rules versions; measures collections that predate size tracking
"""
