"""This node's part of the snapshots of all shards, which `gateway.snapshots` coordinates.

views            holds writes, captures storage views, and serves their reads
intents          the write intents in such a view
restore_points   the brief rounds of restore points, and the stored points
"""
