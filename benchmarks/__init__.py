"""ThemisDB's benchmarks: `./themis bench`, or `python -m benchmarks`.

Each scenario runs against a real server process, is compared within the same run, and writes its metrics and the
machine's specifications to results/. Invariant: a metric with a target is a ratio, or a rate per CPU-second of the
*server's* processes, measured in several rounds that alternate with its baseline; the load generator's CPU is never
counted. The benchmarks use only the server's command line, HTTP and the SDK.
"""
