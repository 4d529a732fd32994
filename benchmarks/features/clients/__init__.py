"""The programs that execute calls. Each takes a server's URL, and repeats three exchanges on its standard streams:

    {"namespace": ..., "calls": [...]}    it parses them
    run                                   it makes the calls; only this is timed
    report                                it prints {"answers": [...]} or {"error": ...}

It ends each of its three responses with the line `benchmarks.peers.database.END`.
"""
