"""`themis shell`: runs AQL from a prompt, a file or a pipe.

`command` is the entry point and selects the mode: `interactive` or `batch`. Both split their input with `statements`,
run each query through a `cursor`, and output its rows: `layout` and `documents` fit them to the terminal, `writers`
produce JSON and CSV. `dot_commands` implements `.help` (with `manual`) and the other dot commands. `prompt` is the
prompt_toolkit prompt, with `completion` and `history`; `plain` is the fallback without that library. `summary`
formats a query's statistics, and `session` holds the state between queries.

Invariant: the shell uses only the client's public methods.
"""
