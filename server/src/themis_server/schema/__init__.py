"""Tables: what the rows of a collection have to be like, which of their values are their key, and what fills gaps.

Its one job: judge and complete one document by the schema of its collection. Must not know: AQL, where rows lie.
"""
