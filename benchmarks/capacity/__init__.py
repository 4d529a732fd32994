"""The parts of the scenarios `capacity` and `growth`, which operate on one large collection beside a steady client.

Invariant: every document follows from its number, so that any amount can be generated and verified in constant memory.
"""
