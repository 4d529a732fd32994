"""`./themis release`: builds the packages, checks them against the rules of their registries, and uploads nothing.

Invariant: checks read the built files and the changelogs, and ask no registry. What only the project's owner can supply
is reported as still needed, never as passed.
"""
