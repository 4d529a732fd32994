"""Watches a running node, reports on it, and acts if it is unfit.

health, watchdog                   give up leadership on a bad disk or a blocked event loop
memory_guard                       kills a worker before the container runs out of memory
reporter                           the periodic report to the cluster
gauges, cluster_gauges             the polled metrics of the node and its cluster
job_metrics, transaction_metrics   those of jobs and transactions
shard_sizes                        the sizes of the shards that the node leads
history_file                       keeps the history of the metrics across restarts
symptoms                           adds what the node finds about itself to its status
"""
