"""Bulk loads of rows that are known to be valid. They skip validation and constraints.

bulk_loader   writes rows by commands
run_loader    loads entities as sorted runs, which the worker task `entity_runs` makes
"""
