"""Describes the public signatures of the SDKs, commands and settings, and compares them with those of each release.

One program for each language prints a tree of `comparison.Symbol` as JSON. These programs also run on the sources of a
release, so they import nothing else from this tree.
"""
