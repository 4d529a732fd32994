"""The logs and metrics of a node.

Both are designed to be cheap: a request changes only plain numbers, and a log call below the configured level costs
one comparison. Invariants: no secret is logged or exported, and a failed measurement never fails a request.
This package imports only `errors`; components pass in functions that read their statistics.

    metrics                           makes prometheus_client's objects from definitions, and collects them
    histogram                         histograms that the node reads back, and their quantiles
    definitions, cluster_definitions  the name and help of every metric; the reference page is generated from them
    instruments, cluster              the metric objects that the code updates
    history, sampling                 seven days of key metrics for the console
    monitors, looplag, process, rocksdb   the collectors
    log, logformat, logwriter, redaction  structured logging
    confidential                      what the log of an encrypted node leaves out
"""
