"""Containers for what may not fit in a query's memory, and sorting. They use `query.spill`, and know no plans.

row_buffer    the input of a blocking operator
rows          sorting and subquery caching
sorted_runs   external merge sort of packed rows
records       a list that spills
compact       vectors, a hash table and adjacency lists that take a few bytes per entry
"""
