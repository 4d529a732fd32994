"""Time series: ingest protocols, storage formats and windowed aggregation.

Pure functions over arrays and bytes; nothing here knows about requests or shards.
"""
