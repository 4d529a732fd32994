"""Counts what a warm request costs a real node. Unlike times, counts repeat on a loaded host.

probe       runs inside the node, and counts
nodes       starts nodes under the probe, and reads it
workloads   the requests and their data
counting    warms a request up, and removes background work from its counts
limits      the budgets in `budgets.toml`, and how counts are compared with them
"""
