"""Developer tooling: the programs behind `./themis COMMAND`.

Invariant: everything `./themis` needs before `.venv` exists (this package's top-level modules, `runner.suite` and
`demo.preflight`) imports only the standard library. A verb that needs installed packages is a separate program
(`python -m tools.demo`), run with the virtual environment's interpreter after `bootstrap` has created it.

The tools use only the public interfaces of the server and the clients.
"""
