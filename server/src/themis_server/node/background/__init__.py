"""Periodic upkeep that no request waits for.

maintenance       runs the jobs of the shards that this node leads
catalog_cleanup   cleans up the catalog for the whole cluster
clock_keeper      keeps the clock of expiry and retention across restarts
erasures          removes erased documents from stored rows and derived files
cache_keeper      pins, warms and saves the entity cache
space_reclaimer   gives the space of deleted data back to the file system
"""
