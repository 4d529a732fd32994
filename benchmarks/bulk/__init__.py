"""Counts the Python calls that a real node spends on each document of a bulk operation.

probe        runs inside the node, and counts
meters       reads the calls, or the CPU time, of nodes
operations   the operations and their limits
"""
