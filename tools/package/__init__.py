"""`./themis package`: builds the packages of all languages into `dist/`, with checksums.

Nothing is published. The server and SDK packages record their commit. Each package is built in a copy of its sources,
so the SDKs' own build output is left untouched.
"""
