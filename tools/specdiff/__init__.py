"""Compares two versions of the API and rejects changes that would break clients of the older one.

    python -m tools.specdiff            the previous release, from its archive, with spec/openapi.yaml
    python -m tools.specdiff OLD NEW    two documents: openapi.yaml with its errors.yaml beside it, or openapi.json

The rules depend on the direction: a request must stay acceptable (nothing narrower, nothing newly required), an
answer must stay understandable (nothing missing, nothing wider). Members and values of an enumeration added to an
answer, new error codes and new operations are allowed: SDKs are written to ignore or pass on what they do not know.

Invariant: it compares only documents, independently of any SDK or server.
"""
