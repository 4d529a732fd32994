"""A put, a get, a batch, a query and an error, through the client of openapi-python-client: `FILE URL`."""

import json
import sys

from themis_db_client import Client
from themis_db_client.api.batches import batch_get
from themis_db_client.api.entities import get_by_key, put_by_key
from themis_db_client.api.queries import query_aql
from themis_db_client.models import BatchGetRequest, Document, Problem, PutByKeyIfNoneMatch, QueryRequest

alice = ("default", "people", "alice")
with Client(sys.argv[1]) as client:
    create = {"body": Document.from_dict({"name": "Alice", "age": 31}), "if_none_match": PutByKeyIfNoneMatch("*")}
    written = put_by_key.sync(*alice, client=client, **create)
    read = get_by_key.sync_detailed(*alice, client=client)
    (item,) = batch_get.sync(client=client, body=BatchGetRequest(urns=[written.urn])).items
    query = {"query": "FOR p IN people FILTER p.age > @age RETURN p.name", "params": {"age": 30}}
    rows = query_aql.sync(client=client, body=QueryRequest.from_dict(query))
    refused = put_by_key.sync_detailed(*alice, client=client, **create)

assert read.headers["ETag"] == f'"{written.version}"'
assert (item.version, item.doc) == (written.version, read.parsed)
print(read.parsed.to_dict())
print(rows.results)
print(int(refused.status_code), Problem.from_dict(json.loads(refused.content)).code)
