"""Builds the web console from `admin-ui/` into the files that a node serves.

Invariant: a built folder names the digest of the sources it was made of, so that a machine without Node can tell
whether the committed one is current. It needs only the standard library, and must not know what the pages do.
"""
