"""Time series across shards: appending points, querying them by tags and time, and downsampling.

Must not know: HTTP. A shard's points are in `statemachine.contents.points`, their encoding in `timeseries`.
"""
