"""JSON filters in the style of MongoDB, such as `{"age": {"$gte": 18}}`.

Invariant: a condition has one meaning, in which arrays compare as a whole. MongoDB's meaning is a rewrite of it.

    conditions          the syntax tree
    parser              builds it from JSON
    system_attributes   rewrites the operands for `_key`, `_id` and `_rev`
    elements            rewrites it to match the elements of arrays
    negated_ranges      restates it for the check of a write
    pulls               the paths in the condition of a `pull`
    aql                 translates it to AQL
    matcher             evaluates it without a query
"""
