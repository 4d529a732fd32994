"""What documents contribute to secondary indexes. It is part of the query engine because indexes can have AQL in them.

Replicas store the results, so they must depend on nothing but the document, and never change within an index.

    expressions         the subset of AQL that an index may use, and its canonical text
    evaluation          evaluates that subset
    legacy              the results of release 0.7, for the indexes that it has built
    extractor           the entries of a document
    copies              its copy in a global index
    claims              whether it holds a value of a unique index
    constraint_values   what unique indexes and foreign keys see of it
"""
