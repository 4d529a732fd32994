"""Promotions in simulated time: a standby stops receiving one group while a job runs, and the primary is then lost.

The node is that of the jobs' contract test, with the catalog and the real loops of every kind of job. The standby is
a copy of its disks, in which one group is older than the others. The server's own plan is applied to that copy, and
the node starts again from it.

    python -m robustness.simulation.promotion --seeds 300 [--from K] [--job NAME]

    workloads.py   the jobs, and the clients that write meanwhile
    site.py        the node, its lagging standby, and the promotion
    run.py         one seed, and what must hold afterwards
"""
