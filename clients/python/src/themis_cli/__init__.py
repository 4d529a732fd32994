"""The `themis` command. It is installed with the SDK, which never imports it. Only `migrations` has a public API.

`main` dispatches to the subcommands: `shell`, `schema`, `migrations`, `assistants` and the modules named `*_command`.
Import and export are built on `files`, and the copy of a whole database on `databases`. All share the connection
`flags` and the output of `terminal`.

Invariant: a subcommand is imported only when it runs, and a large library only when it is needed.
"""
