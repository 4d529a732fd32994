"""The code generator: compiles a plan to one Python function, which is called for each execution.

compiler        assembles and compiles the program
blocks          steps -> nested loops
expressions     expressions -> Python expressions
comparisons     binary operators, with fast paths for common types
arrays          array expansions and matches
aggregation     the aggregates of a COLLECT
full_scans      whether a scan is read to its end, and may count equal rows
searches        vector and full-text searches
joins           hash joins and semi-join filters
graph           traversals and path searches
modifications   write operations
scripts         the statements of a script
bindings        the Python names that hold a variable
function        a builder for the source of a Python function
"""
