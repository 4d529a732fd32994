"""Robustness tests that are too long or too random for the regular test suite.

    fuzz/          bytes that no client would send
    simulation/    the replicated core on a simulated clock, network and disk
    chaos.py       `python -m robustness.chaos`: real processes under load while things break

In a chaos run, workloads/ send and record requests (history.py), faults/ inject faults into a cluster (cluster.py,
network.py, proxy/) and revert them (undo.py), checkers/ verify the history, suites/ pair workloads with their
checkers, rounds.py runs a suite under a fault, and report.py and chart.py present the results.
"""
