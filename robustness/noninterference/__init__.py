"""Tests that hidden data does not influence a restricted caller: `python -m robustness.noninterference --seed N`.

Three namespaces get the same requests. A and B differ only in what the caller's roles hide, and must answer alike.
The twin never held the hidden data, and its caller is unrestricted.

    policies.py   random roles, and what they admit; it shares no code with the server
    data.py       the collections, and the documents of the three namespaces
    client.py     sends requests, and records the answers without what may vary
    queries.py    random AQL; reads.py and writes.py make cases of it and of the other operations
    worlds.py     fills the namespaces, and changes them as their admin
    run.py        plays the cases, and judges the answers and the stored documents
"""
