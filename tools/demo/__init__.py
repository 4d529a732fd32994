"""`./themis demo`: starts a node, loads a year of flights and suggests what to try next.

`dataset` reads the CSV files, `entities` converts rows to entities, `node` runs the server process, `load` writes the
entities through the SDK, `queries`, `multi_model` and `saved` hold the sample queries, `report` prints the results, and
`address` tells `./themis shell` where the node listens.

Invariant: an entity's URN and document depend only on its row, so loading is idempotent. The demo uses only the
server's command line and themis-python.
"""

NAMESPACE = "flights"
