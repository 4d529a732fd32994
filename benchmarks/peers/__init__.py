"""The systems ThemisDB is compared with, one module each: how it is found, started, loaded and queried.

Invariant: a peer listens only on the loopback interface, keeps its data in the scenario's scratch directory and stops
with the scenario. A peer that is not installed is reported as missing, with installation instructions.
"""
