"""The logs and metrics of a node.

Both are designed to be cheap: a metric is a plain number with a single writer, and a log call below the configured
level costs one comparison. Invariants: no secret is logged or exported, and a failed measurement never fails a request.
This package imports only `errors`; components pass in functions that read their statistics.

    metrics                           counters, gauges, histograms and their registry
    exposition                        the Prometheus text format
    definitions, cluster_definitions  the name and help of every metric; the reference page is generated from them
    instruments, cluster              the metric objects that the code updates
    history, sampling                 seven days of key metrics for the console
    monitors, looplag, process, rocksdb   the collectors
    log, logformat, logwriter, redaction  structured logging
    confidential                      what the log of an encrypted node leaves out
"""
