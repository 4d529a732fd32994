"""Mutation testing: bugs injected into the replication code to verify that the simulation detects them.

This shows that the invariants can fail. `faults.yaml` lists functions of the server, a piece
of the source of each and what replaces it; `planting.py` puts a fault into the running process, and the tests demand
that a bounded number of seeds finds it, after the unmodified code has passed the same seeds.

    python -m robustness.simulation.mutants            which fault was caught by what, after how many seeds
"""
