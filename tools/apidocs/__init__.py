"""Builds the API references of the three SDKs into one site and checks that they are complete.

MkDocs (mkdocstrings) renders themis-python; typedoc and javadoc write their pages alongside. There is one module per
language, which lists its public names, finds the undocumented ones and builds its pages. Invariant: names are collected
by the language's own tool (griffe, typedoc, a doclet) from the same sources as the pages.
"""
