"""Bulk workers: low-priority processes that produce sorted runs and SST files. They run no queries.

tasks           the interface through which a node runs a task
pool, process   the workers, and their main loop
pinned_view     has one read a view that the node has pinned; `view_host` is its side
"""
