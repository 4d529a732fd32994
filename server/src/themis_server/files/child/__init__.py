"""The child process that runs the code of `themis import` and `themis export` on behalf of a node.

It only adapts between the HTTP API's models and `themis_cli.files`, and decides nothing about how a file is read.
Of the server it uses only `messages`, `rejects` and the ciphers; the node never imports it.
"""
