"""`themis import` and `themis export`: files as people and programs save them, into a collection and out of it.

Data flows one way, and each module knows only those before it. `opening` finds a file and unpacks it, `encoding` makes
text of it. `delimited` and `workbook` make rows of cells; `layout` finds the names of the columns and where the table
ends, `looks` (with `numbers` and `dates`) says what a cell may be, `columns` what a whole column is, and `table` makes
documents. `json_values`, `extended_json`, `parquet`, `arangodump` and `typed_csv` have documents already. `keys` names
them, `destination` finds their collection, `storing` writes them in batches. The other way, `contents` and `series`
make rows of a collection, `definition` has the rest of it, and `writers` make files. `importing` and `exporting` are
the verbs.

Invariant: what can be read in two ways is never guessed. It is asked, or refused with the option that decides it.
Nothing here knows how the client works: it uses its public methods.
"""
