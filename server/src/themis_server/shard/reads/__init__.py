"""The reads of a replica beyond lookups by key.

scatter                    serves the index probes of queries, with `probe_reader`
feed                       reads of the change feed
change_logs                reads of change logs, up to their watermark
points, new_points         time series points; those gained since a version
index_sizes, point_sizes   measure indexes and points for quotas
long_scans                 keeps scans over many tombstones off the event loop
"""
