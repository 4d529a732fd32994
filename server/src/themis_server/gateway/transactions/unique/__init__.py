"""Unique indexes: a hidden claim entity for each value, written in the transaction of the document that has it.

Invariants: a claim names a document that has its value; once an index is ready, every value has its claim.

    claims        the values of a document, their claims, and the error for a duplicate
    aliases       other spellings of a value that holds a foreign key
    constraint    keeps the claims in step with every write
    verifier      compares the claims with the documents
"""
