"""What runs in a child process: `themis import` and `themis export`, with a node in the place of a terminal.

Its one job: translate between the API's terms and those of `themis.files`. Invariant: it decides nothing about how a
file is read. Must not know: anything of the node but `messages` and `rejects`. The node never imports it.
"""
