"""Performs one call: options, routing, sessions and the retry loop, and the two drivers that do its I/O."""
