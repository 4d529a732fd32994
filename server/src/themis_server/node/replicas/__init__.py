"""Runs the node's Raft replicas, and connects the Raft thread with the event loop.

replication                    the Raft driver thread, snapshots, and delivery of committed results
manager                        adds and removes local replicas to match the topology
leaders                        the known leader of each group
local_host, request_limits     what serves shard requests, and its limits
repair                         the scrub, and the repair of damaged data
driver_observer, group_stats   measurements on the Raft thread
"""
