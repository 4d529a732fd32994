"""From what a query says to how it is carried out: names and parameters resolved, steps in order, rules applied.

steps        the steps of a plan, and what stands in their expressions
parameters   the values that came with the query, checked
scopes       which variables are visible where
resolving    names in expressions -> variables, collections, functions
building     operations -> steps
rules/       the optimiser: each rule can be switched off, and none changes a result
"""
