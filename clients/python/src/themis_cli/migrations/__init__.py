"""`themis migrate`: runs numbered schema and AQL files once each.

`directory` reads the files, `history` records them in the database, `lease` admits one run at a time, `aql_runner` runs
an AQL file, and `drift` compares the namespace with the applied files. `runner` puts these together, for `command` and
for programs: `migrate` is public.

Invariant: no AQL statement runs twice unless the user asks for it. That does not depend on the lease or on clocks. A
file either commits together with its record, or claims each statement by a conditional write of that record.
"""

from themis_cli.migrations.runner import migrate
from themis_cli.schema.errors import SchemaError

__all__ = ["SchemaError", "migrate"]
