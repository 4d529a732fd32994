"""Points of time series over all shards: appending them, and reading them back by the tags of their series.

Knows nothing of HTTP. Which points a shard has is in `statemachine.points`, how they are stored in `timeseries`.
"""
