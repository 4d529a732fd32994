"""JSON filters in the style of MongoDB, such as `{"age": {"$gte": 18}}`.

Invariant: a condition has one meaning, in which arrays compare as a whole. MongoDB's meaning is a rewrite of it.

    conditions    the syntax tree
    parser        builds it from JSON
    elements      rewrites it to match the elements of arrays
    aql           translates it to AQL
    matcher       evaluates it without a query
"""
