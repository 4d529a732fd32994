"""The benchmark scenarios, one per module: each is a function from a `Bench` to its metrics.

Invariant: a scenario is repeatable and leaves no process or file behind.
"""
