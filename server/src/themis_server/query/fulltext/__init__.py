"""The meaning of a full-text search.

Invariant: an index and a scan evaluate the same clauses, and so give the same rows and scores.

    clauses           a full-text condition as an index query, and for one document
    clause_decoding   those clauses as generated code passes them
    search_box        parses the text of MATCH_TEXT
    scores            the relevance of one document
"""
