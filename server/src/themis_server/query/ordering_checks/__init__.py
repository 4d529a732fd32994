"""Fails a write that happens only because a number is stored as a string: in AQL, `"5.00" > 100` is true.

The comparison itself cannot fail, because its row may never be written, or be written for another reason. So a check
precedes each write that depends on `<`, `<=`, `>`, `>=` or IN_RANGE. It tests one flag per row until the statement has
ordered a numeric string against a number. From then on it evaluates what has led to the write twice, ordering by type
and by value, and fails if the two differ. Checks are added before optimization, so every plan has the same ones.

    insertion    finds what each write depends on, and adds the checks
    evaluation   runs a check
    reads        tells whether a statement without writes fails at the comparison itself
"""
