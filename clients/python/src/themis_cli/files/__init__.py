"""File import and export: the implementation of `themis import` and `themis export`.

Import is a pipeline in which each module depends only on earlier ones:

- `source` opens and decompresses a file, `encoding` decodes it, and `formats` selects a reader.
- `delimited` and `workbook` (with `spreadsheetml`) produce rows of cells. `layout` detects the header and the footer,
  `cells` (with `numbers` and `dates`) classifies each cell, `columns` infers column types, and `table` builds
  documents. `declared_types` takes types from a schema, and `common_types` from the other files of a command.
  `stored_types` recovers those of a file that was imported before. `shortcuts` parses a whole column at once.
- `json_values`, `extended_json`, `parquet` (with `arrow`), `arangodump` and `typed_csv` read formats that are already
  typed. `timestamps` gives the times of any format the encoding of the SDKs.
- `keys` assigns keys, `destination` finds or creates the collection, and `loading` and `batch_writer` write batches.
  `constraints` tells whether their order matters, and `deferred_rows` holds the rows that precede their parents.
  A large file for a new collection takes another way: `staged_import` creates it, and `pieces` loads sorted runs.
- `file_load` and `file_import` run these steps for the command line. `databases` feeds its rows into `pieces`.

For export, `collection_rows` and `series` read a collection as rows, `definition` captures its schema and indexes, and
`writers` write the files.

Invariant: ambiguous input is never guessed at. The user is prompted, or the file is rejected with the option that
resolves the ambiguity. Only `pieces` calls an operation for which the client has no method.
"""
