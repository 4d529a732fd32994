"""The code generator: compiles a plan to one Python function, which is called for each execution.

A plan is a tree, so generating it is recursive. For steps and for expressions alike, one module chooses the generator
of a node, and the generators call back through an abstract class below them. Imports go down this list.

compiler        assembles and compiles the program
blocks          steps -> nested loops
  aggregation     the aggregates of a COLLECT
  filters         conditions, and when their comparisons may fail
  graph           traversals and path searches
  joins           hash joins and semi-join filters
  modifications   write operations
  read_ahead      the copies of steps that batch their probes
  searches        vector and full-text searches
  index_scans     scans of secondary and geo indexes
  full_scans      whether a scan is read to its end, and may count equal rows
  loop_filters    the conditions by which a lazy loop source may skip elements
loops           the open loops of a block, and its live variables
expressions     expressions -> Python expressions
  arrays          array expansions and matches
  comparisons     binary operators, with fast paths for common types
  lookups         the values and bounds of an index range
  scripts         the statements of a script
program         the names, constants and functions of the program
bindings        the Python names that hold a variable
function        a builder for the source of a Python function
"""
