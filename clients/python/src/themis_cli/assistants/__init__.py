"""`themis mcp`: a Model Context Protocol (MCP) server that lets AI assistants query the database.

`backend` runs the requests, `truncation` limits the size of results, `tools` defines the tools, `server` checks
their arguments, and `command` is the entry point. Only `tools` and `server` depend on the protocol.

Invariant: without `--write` nothing is modified. The query plan decides that, not the query text. Stored data reaches
the assistant only as JSON, so that user content cannot pose as a message from the server.
"""
