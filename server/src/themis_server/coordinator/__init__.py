"""Queries of clients: admitted, given a worker, their rows handed out, ended.

Its one job: decide what runs, how long, and who hears of it. Invariants: a query ends once, for a reason that whoever
waits is told; rows that were answered and got lost can be had again; values of parameters are neither shown nor logged.
Must not know: HTTP, what a query means.

    asked         a query as it was asked, and what bounds it
    query         one query: its worker, its time, its rows
    turns         how many work at once, and who waits
    data          what a query reads and writes, carried out as reads and writes of clients are
    here          which shards it may read from the files of this node by itself
    columns       the files of columns, vectors and words that workers have made, and what was written since
    lasting       these files from one run to the next, by `notes` beside them and the `positions` of their shards
    changes       its writes
    remembered    answers in memory, while nothing that they came from has changed
    parts         what of it runs next to the data, in other nodes too
    failures      what it ended in, as an error for the caller
    queries       all queries of this node
    over          those that have ended: a last answer may have got lost
    slow, seen    those that took long; what is shown of a query
    figures       metrics
    everywhere    the queries of all nodes: a cursor leads to the node that has it
"""
