"""The planner: turns a syntax tree into a logical plan, resolving names and bind parameters.

builder           operations -> steps
scripts           the statements of a script -> one plan
steps             the step and expression nodes of a plan
resolver          names -> variables, collections and functions
scopes            variable visibility
parameters        bind parameter validation
options           OPTIONS clauses
modifications     INSERT, UPDATE, REPLACE, REMOVE and UPSERT
graphs            traversals and path searches
attribute_check   refuses the attributes that a closed schema rules out
operand_check     refuses comparisons with values that a schema rules out
search_clause     SEARCH -> FILTER
reference_equality  compares keys, IDs, edge endpoints and foreign keys in canonical form, with the next three
lineage           where values come from, and which comparisons convert them
function_lineage  the lineage of function results
conversions       the calls that convert references
implicit_casts    casts what is compared with an attribute that has an SQL type
time_casts        casts what is compared with a date function or the time of a point
null_distances    sorts null distances last
analysis          properties of steps and expressions: variables, purity
effects           what has effects or can fail, which restricts the optimizer
constants         the values that planning needs, such as a LIMIT
write_analysis    what a plan writes, and how it can be retried
revisions         whether it computes with an uncommitted _rev
revision_taint    where a value may hold one
document_paths    the expressions that select a part of a document
projection        which parts of each document a plan uses
vector_searches   the approximate vector searches in a plan
inline_checks     what makes a plan safe for the event loop
"""
