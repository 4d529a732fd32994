"""The one account of a cluster's health, which the console and `themis-admin status` show as it is. Pure.

    finding    a problem with its severity and remedy
    replicas   findings about quorums, nodes and the placement of replicas
    symptoms   findings that a node makes about itself: its backups, its audit log and its metrics
    report     the state and the summary, and which losses the cluster survives

It needs no quorum: only the local topology, and what the nodes answer now.
"""
