"""Global indexes: a hidden copy of each document (`query.indexing.copies`), written in the document's transaction.

Invariants: a copy agrees with its document; once an index is ready, every document has its copy.

    constraint    keeps the copies in step with every write
    verifier      compares the copies with the documents
"""
