"""The definitions of collections and graphs, and the one mechanism that makes a namespace match them.

- `definitions` describes a namespace without its rows, and fetches that description.
- `planner` compares two descriptions and orders the `steps` between them. It does no I/O.
- `defects` finds what exists but does not hold.
- `staged_change` drives the server's job that changes everything or nothing, and `atomic` makes one of a plan.
- `changes` runs the steps themselves, for the definition of an export, and `validation` waits for index builds.
- `yaml_text` is the syntax of schema files, `file_format` their structure, and `keywords` finds typos in a JSON Schema.
- `json_values` looks into the values of a file.
- `alterations` completes a file that names only what it changes.
- `drops` names what a plan takes away, with `weakenings` for a JSON Schema, and `directives` reads a file's consent.
- `file_plan` checks a file with the server's help, and plans its changes. `command` is `themis schema`.

Invariant: a plan depends only on the present and the wanted state, so planning again completes an interrupted one.
"""
