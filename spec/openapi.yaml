openapi: 3.1.0
# The contract of ThemisDB's HTTP API, written by hand. `python -m tools.codegen` reads it together with errors.yaml and
# writes the bundle served at /openapi.json, the models and operation tables of server and SDKs, and the reference pages.
# What the bundle adds to this file: every operation gets the parameters and response headers of x-themis-every-operation,
# and one response per status for the codes named in x-themis-errors (a name that starts with $ is a group of them).
info:
  title: ThemisDB
  version: 1.0.0
  summary: One database for relational rows, documents, graphs, vectors and time series.
  description: |
    An entity is a JSON object with a name: `urn:themis:{model}:{namespace}:{collection}:{uuid}`. Entities are spread over
    shards by a hash of their uuid, and each shard is replicated by Raft. Any node takes any request and forwards it at
    most once; an SDK that knows the topology asks the right node at once.

    **Versions.** Each entity has a version: an integer below 2^53 that grows with every write for as long as the URN
    exists, through deletion and re-creation, failover and moves between shards. On the wire it is the ETag.

    **Writes** are durable when they are answered. `Idempotency-Key` makes repeating one harmless; `If-Match` makes one
    conditional on the version that was read.

    **Reads** are `strong` unless asked otherwise: they see every write acknowledged before they began. `bounded` and
    `eventual` reads are answered by any replica, the nearest one too, and say in `Themis-Role` and `Themis-Lag-Ms` who
    answered and how far behind it may be.

    **Sessions.** `Themis-Session` of an answer says up to which version of which shard its caller has seen the data:
    `shard_001:347839217664000,shard_004:347839217668096`. A caller that sends it with its reads never sees an older state
    than before, its own writes included, whichever replica answers. To merge two tokens, take the greatest version of
    each shard; what is not named in one is taken from the other. A token is no secret, needs no clean-up, and is worth
    keeping only as long as the caller that reads by it.

    **HEAD** is answered wherever GET is, with the status and headers of the GET and no body.

    **Browsers** find the web console at `/console/`; its files are no operations. A write whose `Sec-Fetch-Site` is
    `cross-site` or `same-site` is refused, unless the node's `http.cors_origins` names its `Origin`.

    **Errors** are problem documents (RFC 9457, `application/problem+json`) with a stable `code`; docs/reference/errors.md
    says what each means and what to do. `Themis-Error` names the code, too.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:8080
    description: A node on this machine (`./themis demo` or `./themis serve`).
tags:
  - name: Entities
    description: Read and write one entity by its URN.
  - name: Batches
    description: |
      Read, write or delete many entities with one request. Items are independent of each other: each succeeds or fails on
      its own, and the answer has one item for each of the request, in the order asked. A batch is no transaction.
  - name: Catalogue
    description: |
      Namespaces hold collections, collections hold entities of one model. Both come into being with the first write into
      them, unless the namespace's option or the server's configuration says otherwise.
  - name: Queries
    description: |
      Ask over one node or many, in AQL; the manual has the language. Each query runs in a process of its own, so that one
      that runs away is ended and nobody else notices.
  - name: Saved queries
    description: Queries that people keep for later and for each other, with how they are shown.
  - name: Files
    description: |
      The rows of a query as a file to download, and a file into a collection, read as `themis import` reads it. An import lives
      on the node that created it, until it is deleted, nobody asks about it for half an hour, or that node stops; any node
      passes requests on to that one.
  - name: Vectors
    description: The nearest entities by their vectors.
  - name: Series
    description: |
      Points of series: what was measured when. A series is an entity of model timeseries, known by its tags; its points are no
      documents, and take a few bytes each.
  - name: Agents
    description: |
      What agents of other time series databases send and ask, in their own protocols.
  - name: Graphs
    description: |
      Edges are entities of model graph, with the ends in `_from` and `_to`: the URN of an entity, or `airports/JFK`. What can
      be asked of them in AQL can be asked in its most frequent forms without it. A named graph says which collections belong
      together.
  - name: Cluster
    description: Where shards are, what the server can do, and whether it is well.
  - name: Administration
    description: |
      What a dashboard needs, and what an operator does with nodes, shards and join tokens. Any node takes these requests.
      What another node should have said and did not is shown as missing, by the name of that node, never left out.
security: []

x-themis-every-operation:
  parameters:
    - $ref: '#/components/parameters/RequestId'
  response_headers:
    X-Request-Id:
      $ref: '#/components/headers/X-Request-Id'
    Themis-Topology-Epoch:
      $ref: '#/components/headers/Themis-Topology-Epoch'
    Cache-Control:
      $ref: '#/components/headers/Cache-Control'

x-themis-error-groups:
  # What any request may be answered before it reaches its operation, and while it is carried out.
  $every: [bad_request, invalid_parameter, invalid_header, method_not_allowed, request_timeout, uri_too_long, too_many_connections, headers_too_large, internal, shutting_down]
  $path: [route_not_found]
  $body: [invalid_json, invalid_body, json_too_deep, duplicate_key, body_too_large, unsupported_media_type, content_encoding_unsupported]
  $urn: [invalid_urn, collection_model_mismatch, namespace_not_found, collection_not_found, wrong_shard]
  $key: [invalid_name, collection_model_mismatch, namespace_not_found, collection_not_found, wrong_shard]
  $read: [not_ready, no_leader, node_unreachable]
  $replica_read: [lag_exceeded, session_not_reached]
  $write: [idempotency_key_reused, too_many_requests, not_ready, no_leader, node_unreachable, stale_epoch, metadata_unavailable, outcome_unknown, disk_full]
  $document: [document_not_object, reserved_attribute, integer_out_of_range, document_too_large, schema_violation, schema_changed]
  $catalogue_write: [metadata_conflict]
  $query: [query_syntax, query_invalid, query_unsupported, query_failed, query_limit, query_stopped, namespace_not_found, collection_not_found, too_many_requests]
  $import: [import_not_found, node_unreachable]
  $topology_write: [topology_conflict, too_many_requests, not_ready, no_leader, metadata_unavailable, metadata_outdated, node_unreachable, stale_epoch, outcome_unknown, disk_full]
  $item_read: [invalid_urn, entity_not_found, namespace_not_found, collection_not_found, collection_model_mismatch, wrong_shard, no_leader, node_unreachable, lag_exceeded, session_not_reached, batch_response_limit]
  $item_write: [invalid_urn, invalid_name, namespace_not_found, collection_not_found, collection_model_mismatch, precondition_failed, wrong_shard, too_many_requests, no_leader, node_unreachable, stale_epoch, metadata_unavailable, outcome_unknown, disk_full]

paths:
  /entity/{urn}:
    parameters:
      - $ref: '#/components/parameters/Urn'
    get:
      operationId: getEntity
      tags: [Entities]
      summary: Read an entity.
      description: |
        Answers the bare document, as it was stored; its version is the ETag. With `If-None-Match` an unchanged document
        is answered by 304 without a body. `Themis-Role` and `Themis-Lag-Ms` say who answered and how far behind it may be.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [get, get_entity]}
      x-themis-errors: [$every, $path, $urn, $read, $replica_read, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/IfMatchRead'
        - $ref: '#/components/parameters/IfNoneMatchRead'
      responses:
        '200':
          description: The document.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Document'}
              examples:
                airport: {$ref: '#/components/examples/Airport'}
        '304':
          description: The document still has one of the versions named in If-None-Match; there is no body.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
    head:
      operationId: headEntity
      tags: [Entities]
      summary: Ask whether an entity exists, and in which version.
      description: |
        The headers of getEntity without its body. An error has no body either (RFC 9110, section 9.3.2): its status and
        the code in `Themis-Error` say what happened.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [exists]}
      x-themis-errors: [$every, $path, $urn, $read, $replica_read, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/IfMatchRead'
        - $ref: '#/components/parameters/IfNoneMatchRead'
      responses:
        '200':
          description: The entity exists.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
        '304':
          description: The entity still has one of the versions named in If-None-Match.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
    put:
      operationId: putEntity
      tags: [Entities]
      summary: Create or replace an entity.
      description: |
        Stores the body as the document of this URN: 201 if there was none, 200 if one was replaced. `If-Match` makes it
        replace only the version that was read, `If-None-Match: *` makes it create only. The collection is made by the
        first write into it, with the model of the URN, unless that is switched off.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [put, insert]}
      x-themis-errors: [$every, $path, $body, $urn, invalid_name, $document, $write, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/EntityName'
        - $ref: '#/components/parameters/IfNoneMatchWrite'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The document, a JSON object.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Document'}
            examples:
              airport: {$ref: '#/components/examples/Airport'}
      responses:
        '200':
          description: The entity existed and was replaced.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                replaced: {$ref: '#/components/examples/WriteResult'}
        '201':
          description: The entity was created.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                created: {$ref: '#/components/examples/WriteResult'}
    patch:
      operationId: patchEntity
      tags: [Entities]
      summary: Change members of an entity.
      description: |
        Merges the body into the stored document (JSON Merge Patch, RFC 7396): a member with a value replaces, a member
        with null removes, objects are merged, arrays are replaced as a whole. The entity must exist. A merge patch cannot
        set a member to null; use putEntity for that. What it does not name stays byte for byte.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [patch]}
      x-themis-errors: [$every, $path, $body, $urn, $document, $write, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The merge patch, a JSON object.
        required: true
        content:
          application/merge-patch+json:
            schema: {$ref: '#/components/schemas/MergePatch'}
            examples:
              patch: {$ref: '#/components/examples/Patch'}
          application/json:
            schema: {$ref: '#/components/schemas/MergePatch'}
            examples:
              patch: {$ref: '#/components/examples/Patch'}
      responses:
        '200':
          description: The entity was changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                changed: {$ref: '#/components/examples/WriteResult'}
    delete:
      operationId: deleteEntity
      tags: [Entities]
      summary: Delete an entity.
      description: |
        The version answered is that of the deletion: an entity created again under this URN gets a greater one. Deleting
        what does not exist is 404 entity_not_found.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [delete]}
      x-themis-errors: [$every, $path, $urn, $write, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The entity was deleted.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                deleted: {$ref: '#/components/examples/WriteResult'}

  /batch/get:
    post:
      operationId: batchGet
      tags: [Batches]
      summary: Read many entities.
      description: |
        An item that cannot be read has an `error` instead of a `version` and a `doc`; the others are not affected. When the
        answer reaches its size limit, the items left have the error `batch_response_limit`: ask for them again.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [batch_get]}
      x-themis-errors: [$every, $body, not_ready, too_many_items]
      x-themis-item-errors: [$item_read]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: The URNs to read, up to 10,000.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchGetRequest'}
            examples:
              two:
                summary: One that exists and one that does not.
                value:
                  urns:
                    - urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                    - urn:themis:document:default:airports:5b9c2f7e-1a3d-5e8f-8c4b-7d6e5f4a3b21
      responses:
        '200':
          description: One item for each URN, in the order asked; each is an entity or an error.
          headers:
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchResponse'}
              examples:
                mixed:
                  summary: The second entity does not exist.
                  value:
                    items:
                      - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217664000
                        doc: {faa: JFK, name: John F Kennedy Intl, alt: 13}
                      - urn: urn:themis:document:default:airports:5b9c2f7e-1a3d-5e8f-8c4b-7d6e5f4a3b21
                        error:
                          code: entity_not_found
                          status: 404
                          title: Entity not found
                          detail: There is no entity with this URN.
                          retryable: false
  /batch/put:
    post:
      operationId: batchPut
      tags: [Batches]
      summary: Create or replace many entities.
      description: |
        Each item is what putEntity does, and durable when answered. `if_match` makes an item conditional: the version it
        must have, or 0 for "must not exist". One Idempotency-Key covers the whole batch. Two items with the same URN are
        carried out in their order.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [batch_put]}
      x-themis-errors: [$every, $body, $write, too_many_items]
      x-themis-item-errors: [$item_write, $document, json_too_deep]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The entities to write, up to 10,000 items and 8 MiB.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchPutRequest'}
            examples:
              two:
                summary: One written in any case, one only if it does not exist yet.
                value:
                  items:
                    - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                      doc: {faa: JFK, name: John F Kennedy Intl, alt: 13}
                    - urn: urn:themis:relational:default:airlines:9d1b6a52-4c7e-5f30-a2b8-6e5d4c3b2a19
                      doc: {carrier: UA, name: United Air Lines Inc.}
                      if_match: 0
      responses:
        '200':
          description: One item for each of the request, in its order; each is a version or an error.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchResponse'}
              examples:
                mixed:
                  summary: The second item's precondition did not hold.
                  value:
                    items:
                      - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217664000
                      - urn: urn:themis:relational:default:airlines:9d1b6a52-4c7e-5f30-a2b8-6e5d4c3b2a19
                        error:
                          code: precondition_failed
                          status: 412
                          title: Precondition failed
                          detail: The entity exists with version 347839217660001.
                          retryable: false
                          version: 347839217660001
  /batch/delete:
    post:
      operationId: batchDelete
      tags: [Batches]
      summary: Delete many entities.
      description: |
        Takes either `urns`, or `items` where single deletions are to be conditional; exactly one of both. An entity that
        does not exist is an item with the error entity_not_found.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [batch_delete]}
      x-themis-errors: [$every, $body, $write, too_many_items]
      x-themis-item-errors: [$item_write, entity_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The entities to delete, up to 10,000.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchDeleteRequest'}
            examples:
              urns:
                summary: Without conditions.
                value:
                  urns: [urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60]
              items:
                summary: Only if it still has the version that was read.
                value:
                  items:
                    - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                      if_match: 347839217664000
      responses:
        '200':
          description: One item for each of the request, in its order; each is the version of the deletion or an error.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchResponse'}
              examples:
                deleted:
                  value:
                    items:
                      - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217668096

  /namespaces:
    get:
      operationId: listNamespaces
      tags: [Catalogue]
      summary: List the namespaces.
      description: In the order of their names, page by page.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {name: list_namespaces, result: items}
      x-themis-errors: [$every, $read, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of namespaces. The last page has no cursor.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NamespaceList'}
              examples:
                one:
                  value:
                    items:
                      - name: default
                        options: {auto_create_collections: true}
                        created_at: '2026-11-23T08:15:30.125Z'
    post:
      operationId: createNamespace
      tags: [Catalogue]
      summary: Create a namespace.
      description: A name that is taken is 409 namespace_exists.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: create_namespace
      x-themis-errors: [$every, $body, $write, $catalogue_write, namespace_exists]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its name and what is not to be as by default.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamespaceCreate'}
            examples:
              strict:
                summary: A namespace whose collections must be created on purpose.
                value:
                  name: customer_a
                  options: {auto_create_collections: false}
      responses:
        '201':
          description: The namespace was created.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples:
                created: {$ref: '#/components/examples/Namespace'}
  /namespaces/{namespace}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
    get:
      operationId: getNamespace
      tags: [Catalogue]
      summary: Describe a namespace.
      description: Answers its options and when it was created.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_namespace
      x-themis-errors: [$every, $path, $read, namespace_not_found]
      responses:
        '200':
          description: The namespace.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples:
                namespace: {$ref: '#/components/examples/Namespace'}
    patch:
      operationId: alterNamespace
      tags: [Catalogue]
      summary: Change the options of a namespace.
      description: Options that the body does not name stay as they are.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: alter_namespace
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The options to change.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamespaceAlter'}
            examples:
              strict:
                summary: Switch creation by the first write off.
                value:
                  options: {auto_create_collections: false}
      responses:
        '200':
          description: The namespace as it is now.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples:
                altered: {$ref: '#/components/examples/Namespace'}
    delete:
      operationId: dropNamespace
      tags: [Catalogue]
      summary: Drop a namespace.
      description: |
        Without `force=true` only an empty namespace is dropped; with it, all its collections and their data go too.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: {name: drop_namespace, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, namespace_not_empty]
      parameters:
        - name: force
          in: query
          description: Whether to drop the collections of the namespace, and their data, with it.
          required: false
          schema: {type: boolean, default: false}
          example: true
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The namespace was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: customer_a}
  /namespaces/{namespace}/collections:
    parameters:
      - $ref: '#/components/parameters/Namespace'
    get:
      operationId: listCollections
      tags: [Catalogue]
      summary: List the collections of a namespace.
      description: In the order of their names, page by page.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_collections, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of collections. The last page has no cursor.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionList'}
              examples:
                one:
                  value:
                    items:
                      - name: airports
                        namespace: default
                        model: document
                        id: 7
                        options: {description: Airports of the USA., cache_max_age_s: 60, change_feed: false}
                        created_at: '2026-11-23T08:15:31.004Z'
    post:
      operationId: createCollection
      tags: [Catalogue]
      summary: Create a collection.
      description: |
        The model is fixed for the life of the collection, and its name is unique in the namespace across models: a taken
        name is 409 collection_exists, or collection_model_mismatch if the one there has another model.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_collection
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_exists, collection_model_mismatch]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its name, its model, and what is not to be as by default.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionCreate'}
            examples:
              airports:
                value:
                  name: airports
                  model: document
                  options: {description: Airports of the USA., cache_max_age_s: 60}
      responses:
        '201':
          description: The collection was created.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Collection'}
              examples:
                created: {$ref: '#/components/examples/Collection'}
  /namespaces/{namespace}/collections/{collection}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: getCollection
      tags: [Catalogue]
      summary: Describe a collection.
      description: Answers its model, its options and when it was created.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_collection
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found]
      responses:
        '200':
          description: The collection.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Collection'}
              examples:
                collection: {$ref: '#/components/examples/Collection'}
    patch:
      operationId: alterCollection
      tags: [Catalogue]
      summary: Change the options of a collection.
      description: Options that the body does not name stay as they are. The model cannot be changed.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: alter_collection
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The options to change.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionAlter'}
            examples:
              cache:
                summary: Let clients cache documents for a minute.
                value:
                  options: {cache_max_age_s: 60}
      responses:
        '200':
          description: The collection as it is now.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Collection'}
              examples:
                altered: {$ref: '#/components/examples/Collection'}
    delete:
      operationId: dropCollection
      tags: [Catalogue]
      summary: Drop a collection with its data.
      description: |
        When it is answered, no read finds an entity of the collection any more; the space is given back in the background.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_collection, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, collection_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The collection was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: airports}
  /namespaces/{namespace}/collections/{collection}/indexes:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: listIndexes
      tags: [Catalogue]
      summary: List the indexes of a collection.
      description: In the order in which they were made, each with how far it is built.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_indexes, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found]
      responses:
        '200':
          description: The indexes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/IndexList'}
              examples:
                indexes:
                  value:
                    items:
                      - {name: origin_dep_delay, type: persistent, fields: [origin, dep_delay], sparse: false, state: building, progress: 0.42, created_at: '2026-11-23T08:15:31.004Z'}
    post:
      operationId: createIndex
      tags: [Catalogue]
      summary: Create an index, by which queries find documents without reading all of them.
      description: |
        It is built in the background while reads and writes go on, and queries use it as soon as it is complete. If the same
        index is there already, that one is answered.

        The fields are names of attributes. A dot leads into an object, and `[*]` to each member of an array: by an index over
        `tags[*]` documents are found with `FILTER "new" IN doc.tags`. Of several fields the first have to be asked for values,
        and the one behind them may be asked for a range.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_index
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, index_exists, index_limit]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its fields, and what is not to be as by default.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/IndexCreate'}
            examples:
              delays:
                value: {fields: [origin, dep_delay]}
      responses:
        '202':
          description: The index is there and being built, or complete.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Index'}
              examples:
                created: {$ref: '#/components/examples/Index'}
  /namespaces/{namespace}/collections/{collection}/indexes/{index}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
      - $ref: '#/components/parameters/Index'
    get:
      operationId: getIndex
      tags: [Catalogue]
      summary: Describe an index.
      description: Answers its fields, and how far it is built.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_index
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, index_not_found]
      responses:
        '200':
          description: The index.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Index'}
              examples:
                index: {$ref: '#/components/examples/Index'}
    delete:
      operationId: dropIndex
      tags: [Catalogue]
      summary: Drop an index.
      description: Queries go on without it. Its space is given back in the background.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_index, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, collection_not_found, index_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The index was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: origin_dep_delay}
  /namespaces/{namespace}/collections/{collection}/indexes/{index}/verify:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
      - $ref: '#/components/parameters/Index'
    post:
      operationId: verifyIndex
      tags: [Catalogue]
      summary: Compare an index with the documents.
      description: |
        Every node reads the collection and the index from its own disks, and says what the index lacks or has too much. Reads and writes go
        on. It takes some seconds for a million documents: give the call enough time. An index that is not sound is dropped and made anew.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: verify_index
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, index_not_found]
      responses:
        '200':
          description: What was found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/IndexVerified'}
              examples:
                sound:
                  value:
                    sound: true
                    nodes: [{node_id: node-1, replicas: 8, documents: 336776, entries: 336776, lacking: 0, surplus: 0, urns: []}]
                    missing: []
  /namespaces/{namespace}/collections/{collection}/fields:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: sampleFields
      tags: [Catalogue]
      summary: Look into some documents for the fields that they have.
      description: |
        Documents of a collection need not be alike. This takes some from all over the collection, and answers which fields they have and of
        which types, the most frequent first. Members of objects have paths (`address.city`), and those of arrays a star (`tags[*]`).
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: sample_fields
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found]
      parameters:
        - name: sample
          in: query
          description: How many documents to look into, at most.
          required: false
          schema: {type: integer, format: int32, minimum: 1, maximum: 10000, default: 1000}
          example: 200
      responses:
        '200':
          description: The fields.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FieldSample'}
              examples:
                people:
                  value:
                    sampled: 1000
                    fields:
                      - {path: name, documents: 1000, types: {string: 1000}}
                      - {path: address.city, documents: 940, types: {string: 930, 'null': 10}}
                      - {path: 'tags[*]', documents: 310, types: {string: 310}}
  /namespaces/{namespace}/collections/{collection}/schema:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: getSchema
      tags: [Catalogue]
      summary: Describe the schema of a collection.
      description: Answers what documents have to be like, and whether those that were there before are so.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_schema
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, schema_not_found]
      responses:
        '200':
          description: The schema.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionSchema'}
              examples:
                schema: {$ref: '#/components/examples/CollectionSchema'}
    put:
      operationId: setSchema
      tags: [Catalogue]
      summary: Say what the documents of a collection have to be like.
      description: |
        When this is answered, every write is checked, whichever node takes it and whichever way it comes. What was there before
        stays, and is looked at in the background. A schema replaces the one before.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: set_schema
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_model_mismatch]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: What documents have to be like.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionSchemaChange'}
            examples:
              products:
                value:
                  schema: {type: object, required: [sku, price], properties: {sku: {type: string}, price: {type: number}}}
                  primary_key: [sku]
                  checks: {positive: NEW.price > 0}
                  generated: {created: now}
      responses:
        '200':
          description: Documents are checked from now on.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionSchema'}
              examples:
                schema: {$ref: '#/components/examples/CollectionSchema'}
    delete:
      operationId: dropSchema
      tags: [Catalogue]
      summary: Let the documents of a collection be as they like.
      description: Documents stay as they are.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_schema, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, collection_not_found, schema_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The schema was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: products}
  /namespaces/{namespace}/collections/{collection}/count:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: countCollection
      tags: [Catalogue]
      summary: Count the entities of a collection.
      description: Answers the sum and the count of each shard. The shards are asked at slightly different moments.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: count_collection
      x-themis-errors: [$every, $path, $read, $replica_read, namespace_not_found, collection_not_found]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
      responses:
        '200':
          description: How many there are.
          headers:
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionCount'}
              examples:
                airports:
                  value:
                    count: 1458
                    shards:
                      - {shard_id: shard_001, count: 720}
                      - {shard_id: shard_002, count: 738}
  /namespaces/{namespace}/collections/{collection}/entities:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    get:
      operationId: listEntities
      tags: [Catalogue]
      summary: List the entities of a collection.
      description: |
        In the order of their keys (the uuid, as text), the shards merged, page by page. A listing is no snapshot: an
        entity that is there from beginning to end is listed exactly once, one written or deleted meanwhile may be or not.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [iterate]}
      x-themis-errors: [$every, $path, $read, $replica_read, namespace_not_found, collection_not_found, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
        - name: include
          in: query
          description: |
            What each item carries beside its URN and version: `doc` is the document, `version` nothing more. `preview` is the document with its
            long values left out or shortened, for who looks through many.
          required: false
          schema: {type: string, enum: [doc, version, preview], default: doc}
          example: version
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
      responses:
        '200':
          description: A page of entities. The last page has no cursor.
          headers:
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EntityList'}
              examples:
                page:
                  summary: A page, and where the next one begins.
                  value:
                    items:
                      - urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217664000
                        doc: {faa: JFK, name: John F Kennedy Intl, alt: 13}
                    cursor: eyJrIjoiMGUzYTFjNGIifQ
    post:
      operationId: insertEntity
      tags: [Entities]
      summary: Create an entity under a new uuid.
      description: |
        Makes a uuid, stores the body under it and answers the URN. An SDK makes the uuid itself and uses putEntity, which
        saves a hop. A collection that does not exist is made with the model that `model` names.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $document, $write, collection_model_mismatch, namespace_not_found, collection_not_found, wrong_shard, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/ModelOfNew'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The document, a JSON object.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Document'}
            examples:
              airport: {$ref: '#/components/examples/Airport'}
      responses:
        '201':
          description: The entity was created.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                created: {$ref: '#/components/examples/WriteResult'}
  /namespaces/{namespace}/collections/{collection}/entities/{key}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
      - $ref: '#/components/parameters/Key'
    get:
      operationId: getByKey
      tags: [Entities]
      summary: Read an entity by its key.
      description: |
        What getEntity answers. The key is the name of the entity, or its uuid.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $key, $read, $replica_read, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/IfMatchRead'
        - $ref: '#/components/parameters/IfNoneMatchRead'
      responses:
        '200':
          description: The document.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Document'}
              examples:
                airport: {$ref: '#/components/examples/Airport'}
        '304':
          description: The document still has one of the versions named in If-None-Match; there is no body.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
    head:
      operationId: headByKey
      tags: [Entities]
      summary: Ask by its key whether an entity exists.
      description: |
        The headers of getByKey without its body.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $key, $read, $replica_read, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/IfMatchRead'
        - $ref: '#/components/parameters/IfNoneMatchRead'
      responses:
        '200':
          description: The entity exists.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
        '304':
          description: The entity still has one of the versions named in If-None-Match.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Themis-Name: {$ref: '#/components/headers/Themis-Name'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Lag-Ms: {$ref: '#/components/headers/Themis-Lag-Ms'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
    put:
      operationId: putByKey
      tags: [Entities]
      summary: Create or replace an entity under a key.
      description: |
        What putEntity does. A key that is a name stays with the entity. A collection that does not exist is made with the model
        that `model` names.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $key, $document, $write, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/ModelOfNew'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatchWrite'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The document, a JSON object.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Document'}
            examples:
              airport: {$ref: '#/components/examples/Airport'}
      responses:
        '200':
          description: The entity existed and was replaced.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                replaced: {$ref: '#/components/examples/WriteResult'}
        '201':
          description: The entity was created.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                created: {$ref: '#/components/examples/WriteResult'}
    patch:
      operationId: patchByKey
      tags: [Entities]
      summary: Change members of an entity by its key.
      description: |
        What patchEntity does.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $key, $document, $write, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The merge patch, a JSON object.
        required: true
        content:
          application/merge-patch+json:
            schema: {$ref: '#/components/schemas/MergePatch'}
            examples:
              patch: {$ref: '#/components/examples/Patch'}
          application/json:
            schema: {$ref: '#/components/schemas/MergePatch'}
            examples:
              patch: {$ref: '#/components/examples/Patch'}
      responses:
        '200':
          description: The entity was changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                changed: {$ref: '#/components/examples/WriteResult'}
    delete:
      operationId: deleteByKey
      tags: [Entities]
      summary: Delete an entity by its key.
      description: |
        What deleteEntity does.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $key, $write, entity_not_found, precondition_failed]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The entity was deleted.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                deleted: {$ref: '#/components/examples/WriteResult'}
  /namespaces/{namespace}/graphs:
    parameters:
      - $ref: '#/components/parameters/Namespace'
    get:
      operationId: listGraphs
      tags: [Graphs]
      summary: List the graphs of a namespace.
      description: In the order of their names, page by page.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_graphs, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of graphs. The last page has no cursor.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GraphList'}
              examples:
                one:
                  value:
                    items:
                      - name: network
                        namespace: default
                        edge_definitions: [{collection: routes, from: [airports], to: [airports]}]
                        orphan_collections: []
                        created_at: '2026-11-23T08:15:31.004Z'
    post:
      operationId: createGraph
      tags: [Graphs]
      summary: Create a graph.
      description: |
        Says which collections belong together, so that a query can name them as one: `GRAPH "network"`. Those that are missing
        are created, of edges with model graph, others with model document.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_graph
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, graph_exists, collection_model_mismatch]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its name and its collections.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GraphCreate'}
            examples:
              network:
                value:
                  name: network
                  edge_definitions: [{collection: routes, from: [airports], to: [airports]}]
      responses:
        '201':
          description: The graph was created.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Graph'}
              examples:
                created: {$ref: '#/components/examples/Graph'}
  /namespaces/{namespace}/queries:
    parameters:
      - $ref: '#/components/parameters/Namespace'
    get:
      operationId: listSavedQueries
      tags: [Saved queries]
      summary: List the saved queries of a namespace.
      description: In the order of their names.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_saved_queries, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of them.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SavedQueryList'}
              examples:
                one:
                  value:
                    items:
                      - {name: delays, title: Delay by hour, query: 'FOR f IN flights COLLECT h = f.hour AGGREGATE d = AVG(f.dep_delay) RETURN {h, d}', params: {}, view: chart, changed_at: '2026-11-23T08:15:31.004Z'}
  /namespaces/{namespace}/queries/{name}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/SavedQuery'
    put:
      operationId: saveQuery
      tags: [Saved queries]
      summary: Save a query for later, or change one.
      description: It is there for everybody who may read the namespace. Nothing checks or runs the text.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: save_query
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, saved_query_limit]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its text, and how it is shown.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryToSave'}
            examples:
              delays:
                value: {title: Delay by hour, query: 'FOR f IN flights COLLECT h = f.hour AGGREGATE d = AVG(f.dep_delay) RETURN {h, d}', view: chart}
      responses:
        '200':
          description: The query is saved.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SavedQuery'}
              examples:
                saved:
                  value: {name: delays, title: Delay by hour, query: 'FOR f IN flights COLLECT h = f.hour AGGREGATE d = AVG(f.dep_delay) RETURN {h, d}', params: {}, view: chart, changed_at: '2026-11-23T08:15:31.004Z'}
    delete:
      operationId: dropSavedQuery
      tags: [Saved queries]
      summary: Drop a saved query.
      description: Nothing else changes.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {name: drop_saved_query, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, saved_query_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: It was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: delays}
  /namespaces/{namespace}/graphs/{graph}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Graph'
    get:
      operationId: getGraph
      tags: [Graphs]
      summary: Describe a graph.
      description: Answers which collections it consists of.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_graph
      x-themis-errors: [$every, $path, $read, namespace_not_found, graph_not_found]
      responses:
        '200':
          description: The graph.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Graph'}
              examples:
                graph: {$ref: '#/components/examples/Graph'}
    delete:
      operationId: dropGraph
      tags: [Graphs]
      summary: Drop a graph.
      description: Its collections stay, with all that is in them.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_graph, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, graph_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The graph was dropped.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: network}
  /graph/traverse:
    post:
      operationId: graphTraverse
      tags: [Graphs]
      summary: Find what can be reached from an entity.
      description: |
        Follows edges from `start` and answers the entities that it meets, the nearest first, each once and without the start.
        Edges may lead to entities that do not exist; those are left out, and what lies behind them is found.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: graph_traverse, result: nodes}
      x-themis-errors: [$every, $path, $body, $read, invalid_urn, query_invalid, query_limit, query_stopped, namespace_not_found, collection_not_found, too_many_requests]
      requestBody:
        description: Where to begin, how far to go, and along which edges.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GraphTraversal'}
            examples:
              reachable:
                summary: Where one can get from New York with one stop.
                value: {start: airports/JFK, max_depth: 2, edge_type: flights, namespace: flights}
      responses:
        '200':
          description: What was found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GraphNodes'}
              examples:
                found:
                  value: {nodes: ['urn:themis:document:flights:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60']}
  /graph/paths:
    post:
      operationId: graphPaths
      tags: [Graphs]
      summary: Find paths between two entities.
      description: |
        Answers the shortest path from `start` to `target`, or the `k` shortest, the best first; no path meets an entity twice.
        With `weight` the best is the one whose edges have the least sum of that attribute. Paths through entities that do not
        exist are left out.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: graph_paths, result: paths}
      x-themis-errors: [$every, $path, $body, $read, invalid_urn, query_invalid, query_failed, query_limit, query_stopped, namespace_not_found, collection_not_found, too_many_requests]
      requestBody:
        description: Both ends, how many paths, and along which edges.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GraphPathSearch'}
            examples:
              shortest:
                summary: The two shortest ways by distance.
                value: {start: airports/JFK, target: airports/LAX, k: 2, weight: distance, edge_type: routes, namespace: flights}
      responses:
        '200':
          description: The paths, none if there is no way.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GraphPathList'}
              examples:
                one:
                  value:
                    paths:
                      - nodes: ['urn:themis:document:flights:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60', 'urn:themis:document:flights:airports:5198d141-e581-5341-b238-60bd1b009fb1']
                        edges: ['urn:themis:graph:flights:routes:7c9e6679-7425-40de-944b-e07fc1f90ae7']
                        weight: 2475
  /vector/search:
    post:
      operationId: vectorSearch
      tags: [Vectors]
      summary: Find the entities whose vectors are nearest to one.
      description: |
        Compares the vector in an attribute of each document with `embedding`, and answers the nearest that meet `filter`, as many as
        there are up to `k`. What was written before is found; entities without a vector of this length are not. Among very many vectors
        a few of the nearest may be missed: see `recall`. If there are documents, but none has a vector of this length in `attribute`, the
        answer is `invalid_body`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: vector_search, result: results}
      x-themis-errors: [$every, $path, $body, $read, integer_out_of_range, query_limit, query_stopped, namespace_not_found, collection_not_found, too_many_requests]
      requestBody:
        description: The vector, how many are wanted, and where to look.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/VectorSearch'}
            examples:
              nearest:
                value: {embedding: [0.1, 0.2, 0.3], k: 5, filter: {lang: de}, collection: articles}
      responses:
        '200':
          description: The nearest, the first one first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VectorMatches'}
              examples:
                found:
                  value:
                    results:
                      - uuid: f47ac10b-58cc-4372-a567-0e02b2c3d479
                        score: 0.95
                        urn: urn:themis:vector:default:articles:f47ac10b-58cc-4372-a567-0e02b2c3d479
                        doc: {_key: f47ac10b-58cc-4372-a567-0e02b2c3d479, lang: de, title: Vektoren}
  /timeseries/append:
    post:
      operationId: appendPoints
      tags: [Series]
      summary: Append points to time series.
      description: |
        Points come in columns: times, and for each field as many values. A series is made when its first points come, and so is the
        collection, where it may be. Times may come late and in any order. Of the same series and time the last value of each field
        counts, so repeating a request changes nothing. If it fails, some of its points may be written. Points older than the retention
        of the collection are an error; the others are written.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [append_points]}
      x-themis-errors: [$every, $path, $body, integer_out_of_range, unreadable_points, too_many_items, too_many_requests, namespace_not_found, collection_not_found, collection_model_mismatch, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      requestBody:
        description: Points of some series, up to 100,000 points and 8 MiB.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PointsToAppend'}
            examples:
              two:
                summary: Two points of one series.
                value:
                  namespace: metrics
                  collection: cpu
                  series: [{tags: {host: a}, time: [1767225600000, 1767225660000], values: {usage: [12.5, 13.1], cores: [8, 8]}}]
      responses:
        '200':
          description: All of them are written.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PointsAppended'}
              examples:
                two:
                  value: {points: 2}
  /timeseries/downsample:
    post:
      operationId: downsamplePoints
      tags: [Series]
      summary: Keep what points come to by windows of time, in another collection.
      description: |
        Appends one point for each series and window to `into`, which is made where it may be. Only whole windows are taken, so
        repeating it changes nothing but the windows that have got more points since. If it fails, some of the points may be written.
        A window that begins before the retention of `collection` does not replace what `into` has of it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {name: downsample_points, result: points}
      x-themis-errors: [$every, $path, $body, unreadable_points, query_limit, too_many_requests, namespace_not_found, collection_not_found, collection_model_mismatch, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      requestBody:
        description: Which points, which windows, and where they go.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PointsDownsampling'}
            examples:
              hours:
                summary: The average and the greatest of each hour.
                value: {namespace: metrics, collection: cpu, into: cpu_hourly, every: 1h, aggregates: [avg, max]}
      responses:
        '200':
          description: All of them are written.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PointsAppended'}
              examples:
                hours:
                  summary: One series had points in one hour.
                  value: {points: 1}
  /timeseries/query:
    post:
      operationId: queryPoints
      tags: [Series]
      summary: Read points of time series, or what they come to by windows of time.
      description: |
        Answers the points of all series that have `tags`, as they are, or with `aggregates` one point for each window of `every`. What
        was written before is found.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: query_points, result: series}
      x-themis-errors: [$every, $path, $body, $read, query_limit, namespace_not_found, collection_not_found, collection_model_mismatch, metadata_unavailable, too_many_requests]
      requestBody:
        description: Which series, which time, and what of it.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PointsQuery'}
            examples:
              averages:
                summary: Averages of five minutes.
                value: {namespace: metrics, collection: cpu, tags: {host: a}, from: '2026-01-01T00:00:00Z', every: 5m, aggregates: [avg]}
      responses:
        '200':
          description: The series that have points there.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PointsFound'}
              examples:
                averages:
                  value:
                    series: [{tags: {host: a}, time: [1767225600000], values: {usage_avg: [12.8], cores_avg: [8.0]}}]
  /api/v2/write:
    post:
      operationId: writeLines
      tags: [Agents]
      summary: Append points in InfluxDB's line protocol, version 2.
      description: |
        Takes what agents like Telegraf send to InfluxDB 2. A measurement is a collection of model timeseries, made by its first points
        where it may be; the tags of a line are those of its series. Lines that are wrong are left out and reported, the others are
        written. Errors have what happened in `message` and `error`, too, where such agents look for it.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      parameters:
        - name: bucket
          in: query
          description: The namespace. A retention policy behind a slash is taken and not used.
          schema: {type: string, default: default}
          example: metrics
        - name: org
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: themis
        - name: orgID
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: themis
        - name: consistency
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: any
        - name: precision
          in: query
          description: What the times in the lines count, since 1970. Empty is `ns`.
          schema: {type: string, enum: ['', n, ns, u, us, ms, s, m, h], default: ns}
          example: ms
      requestBody:
        description: Lines, as they are or compressed with gzip, with any Content-Type or none.
        required: true
        content:
          text/plain:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          application/x-www-form-urlencoded:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          application/octet-stream:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          '*/*':
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
      responses:
        '204':
          description: All points are written.
  /write:
    post:
      operationId: writeLinesV1
      tags: [Agents]
      summary: Append points in InfluxDB's line protocol, version 1.
      description: |
        As writeLines, for agents that speak to InfluxDB 1.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      parameters:
        - name: db
          in: query
          description: The namespace.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: default}
          example: metrics
        - name: rp
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: autogen
        - name: consistency
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: any
        - name: u
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: secret
        - name: precision
          in: query
          description: What the times in the lines count, since 1970. Empty is `ns`.
          schema: {type: string, enum: ['', n, ns, u, us, ms, s, m, h], default: ns}
          example: ms
      requestBody:
        description: Lines, as they are or compressed with gzip, with any Content-Type or none.
        required: true
        content:
          text/plain:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          application/x-www-form-urlencoded:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          application/octet-stream:
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
          '*/*':
            schema: {$ref: '#/components/schemas/Lines'}
            examples:
              cpu: {$ref: '#/components/examples/Lines'}
      responses:
        '204':
          description: All points are written.
  /ping:
    get:
      operationId: pingInfluxdb
      tags: [Agents]
      summary: Tell a client of InfluxDB that the node is there.
      description: |
        Answers as InfluxDB does, with `X-Influxdb-Version`: the release whose write API is served.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every]
      parameters:
        - name: verbose
          in: query
          description: Whether to answer with a body.
          schema: {type: boolean, default: false}
          example: true
        - name: wait_for_leader
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: 5s
        - name: u
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: secret
      responses:
        '200':
          description: The node is there; with `verbose`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InfluxdbVersion'}
              examples:
                version:
                  value: {version: 1.8.10}
        '204':
          description: The node is there.
  /health:
    get:
      operationId: getInfluxdbHealth
      tags: [Agents]
      summary: Answer the health check of a client of InfluxDB.
      description: Says that the node is there, like pingInfluxdb. Load balancers ask getReady.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The node is there.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InfluxdbHealth'}
              examples:
                pass:
                  value: {name: influxdb, status: pass, version: 1.8.10}
  /query:
    get:
      operationId: showInfluxdbDatabases
      tags: [Agents]
      summary: Answer InfluxQL's SHOW DATABASES.
      description: Lists the namespaces. Any other statement is refused.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-errors: [$every, $read]
      parameters:
        - name: q
          in: query
          description: The statement.
          schema: {type: string}
          example: SHOW DATABASES
        - name: db
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: metrics
        - name: rp
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: autogen
        - name: u
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: secret
        - name: epoch
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: ms
        - name: params
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: '{}'
        - name: pretty
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: 'true'
        - name: chunked
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: 'false'
      responses:
        '200':
          description: The result of the statement.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InfluxdbResults'}
              examples:
                result:
                  value: {results: [{statement_id: 0, series: [{name: databases, columns: [name], values: [[metrics]]}]}]}
    post:
      operationId: runInfluxdbStatement
      tags: [Agents]
      summary: Run InfluxQL's CREATE DATABASE or SHOW DATABASES.
      description: |
        `CREATE DATABASE name` creates the namespace unless it exists; agents send it when they start. Any other statement is refused.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, too_many_requests, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      parameters:
        - name: q
          in: query
          description: The statement.
          schema: {type: string}
          example: CREATE DATABASE metrics
        - name: db
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: metrics
        - name: rp
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: autogen
        - name: u
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: secret
        - name: epoch
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: ms
        - name: params
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: '{}'
        - name: pretty
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: 'true'
        - name: chunked
          in: query
          description: Taken and not used.
          schema: {type: string}
          example: 'false'
      requestBody:
        description: A form with the statement as `q`, if the URL has none.
        required: false
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: '#/components/schemas/InfluxdbForm'}
            examples:
              create:
                value: q=CREATE+DATABASE+metrics
          '*/*':
            schema: {$ref: '#/components/schemas/InfluxdbForm'}
            examples:
              create:
                value: q=CREATE+DATABASE+metrics
      responses:
        '200':
          description: The result of the statement.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InfluxdbResults'}
              examples:
                result:
                  value: {results: [{statement_id: 0}]}
  /api/v1/write:
    post:
      operationId: prometheusWrite
      tags: [Agents]
      summary: Take what Prometheus writes to remote storage.
      description: |
        Remote write 1.0, and 2.0 where the Content-Type has `proto=io.prometheus.write.v2.Request`. Each series has its labels as tags,
        with the name of the metric as `__name__`, and the field `value`. Metadata and exemplars are not kept. Native histograms are not
        kept either, and make the answer an error; the samples beside them are written. The headers
        `X-Prometheus-Remote-Write-Samples-Written`, `-Histograms-Written` and `-Exemplars-Written` say what was stored.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, collection_not_found, collection_model_mismatch, not_ready, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      parameters:
        - name: namespace
          in: query
          description: Where the collection is.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: default}
          example: metrics
        - name: collection
          in: query
          description: The collection of model timeseries that has the series.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: prometheus}
          example: prometheus
      requestBody:
        description: A WriteRequest, compressed with snappy.
        required: true
        content:
          application/x-protobuf:
            schema: {$ref: '#/components/schemas/PrometheusMessage'}
            examples:
              message: {$ref: '#/components/examples/PrometheusMessage'}
      responses:
        '204':
          description: All samples are written.
  /api/v1/read:
    post:
      operationId: prometheusRead
      tags: [Agents]
      summary: Answer what Prometheus reads from remote storage.
      description: |
        Remote read, with whole samples. Answers the series of a collection that all matchers fit.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $read, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, query_limit, namespace_not_found, collection_not_found, collection_model_mismatch, metadata_unavailable, too_many_requests]
      parameters:
        - name: namespace
          in: query
          description: Where the collection is.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: default}
          example: metrics
        - name: collection
          in: query
          description: The collection of model timeseries that has the series.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: prometheus}
          example: prometheus
      requestBody:
        description: A ReadRequest, compressed with snappy.
        required: true
        content:
          application/x-protobuf:
            schema: {$ref: '#/components/schemas/PrometheusMessage'}
            examples:
              message: {$ref: '#/components/examples/PrometheusMessage'}
      responses:
        '200':
          description: A ReadResponse, compressed with snappy.
          content:
            application/x-protobuf:
              schema:
                type: string
                description: A message in Protocol Buffers.
              examples:
                message: {$ref: '#/components/examples/PrometheusMessage'}
  /query/aql:
    post:
      operationId: queryAql
      tags: [Queries]
      summary: Ask, or change data, in AQL.
      description: |
        Answers the first rows and, where there are more, a cursor. Rows are computed as they are fetched, so the first ones
        come at once however many there are; with `options.full_count` or a change of data the whole query runs first. A
        collection is looked for in `namespace`, whatever its model. A query writes in parts of up to 1,000 documents,
        and a part is atomic in each shard; if it breaks off, the error says in `writes_executed` what was written.
        A write is conditional on the version of its document that the query has read; after a conflict the query is
        evaluated again. With an `Idempotency-Key`, a query that writes is carried out once, through whichever node it is
        repeated; the key belongs to the namespace, the text and the parameters, and not to the options.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [query, stream]}
      x-themis-errors: [$every, $path, $body, $query, $write, $catalogue_write, $replica_read, query_conflict, entity_not_found, document_not_object, reserved_attribute, integer_out_of_range, document_too_large, schema_violation, schema_changed, stale_epoch]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: The text, its parameters and its options.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryRequest'}
            examples:
              group:
                summary: How many flights of each carrier go to Los Angeles.
                value:
                  namespace: flights
                  query: FOR f IN flights FILTER f.dest == @to COLLECT c = f.carrier WITH COUNT INTO n SORT n DESC RETURN {c, n}
                  params: {to: LAX}
              collection:
                summary: A collection whose name is a parameter.
                value:
                  namespace: flights
                  query: FOR a IN @@where SORT a.alt DESC LIMIT 3 RETURN a.name
                  params: {'@where': airports}
      responses:
        '200':
          description: The first rows.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                all:
                  summary: All rows there are.
                  value:
                    query_id: node-1-7f3a9c01
                    results:
                      - {c: DL, n: 2501}
                      - {c: UA, n: 5823}
                    extra:
                      warnings: []
                      stats: {writes_executed: 0, writes_ignored: 0, documents_scanned: 336776, documents_looked_up: 0, execution_time_s: 0.41, memory_bytes_max: 9437184}
  /query/cursor/{cursor}:
    parameters:
      - $ref: '#/components/parameters/QueryCursor'
    post:
      operationId: queryNext
      tags: [Queries]
      summary: Fetch the next rows of a query.
      description: |
        Any node takes it, and passes it on to the one that runs the query. A cursor that nobody asks ends after
        `options.idle_ttl_s` seconds. Asked again for the same rows by `after`, it answers them once more, so a lost answer
        loses no row.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [stream]}
      x-themis-errors: [$every, $path, $body, $query, $read, $replica_read, cursor_not_found]
      requestBody:
        description: What the caller has.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryNext'}
            examples:
              next:
                summary: The next rows.
                value: {}
              after:
                summary: The rows after the first 1000, again if they were answered before.
                value: {after: 1000}
      responses:
        '200':
          description: The next rows; without a cursor these are the last.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                last:
                  value:
                    query_id: node-1-7f3a9c01
                    results: [EWR, JFK]
                    extra:
                      warnings: []
                      stats: {writes_executed: 0, writes_ignored: 0, documents_scanned: 1458, documents_looked_up: 0, execution_time_s: 0.02, memory_bytes_max: 0}
    delete:
      operationId: queryClose
      tags: [Queries]
      summary: Close a cursor.
      description: Ends the query and frees what it holds. Closing one that has ended already is no error.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [stream]}
      x-themis-errors: [$every, $path, $read]
      responses:
        '200':
          description: The cursor is closed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryStopped'}
              examples:
                closed: {value: {query_id: node-1-7f3a9c01, stopped: true}}
  /query/explain:
    post:
      operationId: queryExplain
      tags: [Queries]
      summary: Ask how a query would be carried out.
      description: |
        Answers the plan as a tree and as text for people, with the rules that made it. With `options.profile` the query is
        run (it must not change data) and each step says how many rows it gave and how long it took.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [explain]}
      x-themis-errors: [$every, $path, $body, $query, $read, $replica_read]
      requestBody:
        description: The query, as it would be run.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryRequest'}
            examples:
              plan:
                value: {namespace: flights, query: 'FOR f IN flights FILTER f.dest == "LAX" LIMIT 3 RETURN f.carrier'}
      responses:
        '200':
          description: The plan.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryPlan'}
              examples:
                plan:
                  summary: Three steps.
                  value:
                    text: |
                      FOR f IN flights          all of 336776 documents
                        FILTER f.dest == "LAX"  while reading
                        LIMIT 3
                        RETURN f.carrier
                    steps:
                      - {id: 1, depth: 0, operation: FOR, text: f IN flights, note: all of 336776 documents, rows_estimated: 336776}
                      - {id: 2, depth: 1, operation: FILTER, text: 'f.dest == "LAX"', note: while reading, rows_estimated: 33677}
                      - {id: 3, depth: 1, operation: LIMIT, text: '3', note: '', rows_estimated: 3}
                      - {id: 4, depth: 1, operation: RETURN, text: f.carrier, note: '', rows_estimated: 3}
                    rules: [read-only-used-fields]
                    collections: [{name: flights, access: read}]
                    warnings: []
  /query/running:
    get:
      operationId: queryRunning
      tags: [Queries]
      summary: List the queries that run now.
      description: Those of all nodes that answer; `missing` names the others.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: running_queries
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The queries, the oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryList'}
              examples:
                one:
                  value:
                    items:
                      - {query_id: node-1-7f3a9c01, node_id: node-1, namespace: flights, query: FOR f IN flights RETURN f, started_at: '2026-12-23T08:15:31.004Z', running_s: 2.1, state: running, rows: 4000}
                    missing: []
  /query/running/{query_id}:
    parameters:
      - $ref: '#/components/parameters/QueryId'
    delete:
      operationId: queryStop
      tags: [Queries]
      summary: Stop a query.
      description: |
        Whoever waits for it is answered query_stopped. `stopped` is false if there was no such query any more. A caller that
        gave its query an id of its own can stop it before it has answered.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: stop_query
      x-themis-errors: [$every, $path, not_ready, node_unreachable]
      responses:
        '200':
          description: It does not run any more.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryStopped'}
              examples:
                stopped: {value: {query_id: node-1-7f3a9c01, stopped: true}}
  /query/slow:
    get:
      operationId: querySlow
      tags: [Queries]
      summary: List the slowest queries of late.
      description: |
        Of each node that answers those that took longer than `query.slow_s`, the latest first; `missing` names the nodes that
        did not answer. Each is in the log of its node, too.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: slow_queries
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The queries.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryList'}
              examples:
                none: {value: {items: [], missing: []}}
  /query/language:
    get:
      operationId: queryLanguage
      tags: [Queries]
      summary: Ask for the words of the language.
      description: What an editor needs to highlight, complete and explain, as this server understands it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: query_language
      x-themis-errors: [$every]
      responses:
        '200':
          description: Keywords, operations and functions.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryLanguage'}
              examples:
                short:
                  summary: Cut short here.
                  value:
                    keywords: [AGGREGATE, ALL, AND]
                    operations:
                      - word: LIMIT
                        syntax: [LIMIT count, 'LIMIT offset, count']
                        summary: Leaves out the first rows and lets some pass.
                        examples: [{call: 'FOR n IN 1..9 LIMIT 2, 3 RETURN n', value: '[3, 4, 5]'}]
                    functions:
                      - {name: ABS, aliases: [], family: Numbers, parameters: [number], summary: Returns a number without its sign., examples: [{call: ABS(-5), value: '5'}]}

  /query/exports:
    post:
      operationId: createExport
      tags: [Files]
      summary: Get an address at which the rows of a query are a file.
      description: |
        The query begins at once, and what is wrong with it up to its first rows is answered here. One that writes is refused.
        The address is good for one download from the node that answered, which has to begin within a minute.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: create_export
      x-themis-errors: [$every, $path, $body, $query, $read, integer_out_of_range]
      requestBody:
        description: The query, and the format of the file.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ExportRequest'}
            examples:
              people:
                value: {query: 'FOR name IN @names RETURN {name}', params: {names: [Ann, Bob]}, format: csv, file_name: people.csv}
      responses:
        '201':
          description: Where the file is.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileExport'}
              examples:
                people:
                  value: {path: /query/exports/9e107d9d372bb6826bd81d3542a419d6, url: 'http://127.0.0.1:8080/query/exports/9e107d9d372bb6826bd81d3542a419d6', file_name: people.csv, query_id: node-1-7f3a9c01, expires_at: '2026-11-23T08:16:31.004Z'}
  /namespaces/{namespace}/collections/{collection}/exports:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Collection'
    post:
      operationId: exportCollection
      tags: [Files]
      summary: Get an address at which all of a collection is a file.
      description: |
        The file has the rows that `themis export --collection` writes: each document with its `_key`, and each point of a time
        series. They are read during the download. The address is good for one download from the node that answered, which has
        to begin within a minute.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, collection_not_found]
      requestBody:
        description: The format of the file.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionExportRequest'}
            examples:
              people:
                value: {format: csv}
      responses:
        '201':
          description: Where the file is, and what it does not keep.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionExport'}
              examples:
                people:
                  value: {path: /query/exports/9e107d9d372bb6826bd81d3542a419d6, url: 'http://127.0.0.1:8080/query/exports/9e107d9d372bb6826bd81d3542a419d6', file_name: people.csv, expires_at: '2026-11-23T08:16:31.004Z', notes: []}
  /query/exports/{ticket}:
    get:
      operationId: downloadExport
      tags: [Files]
      summary: Download the rows of a query or a collection, once.
      description: |
        Rows are computed as fast as they are taken, and sent in chunks, which needs HTTP/1.1. If the query fails on the way, the
        connection is broken off before the last chunk, and the node logs `export.failed`. The bytes of CSV begin when the last
        row has told which columns there are. HEAD does not use the address up.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every, $path, export_not_found]
      parameters:
        - name: ticket
          in: path
          description: The secret part of the address.
          required: true
          schema: {type: string, pattern: '^[0-9a-f]{32}$'}
          example: 9e107d9d372bb6826bd81d3542a419d6
      responses:
        '200':
          description: The file.
          headers:
            Content-Disposition:
              description: That it is to be saved, and under which name.
              required: true
              schema: {type: string}
              example: attachment; filename="people.csv"
          content:
            application/octet-stream:
              schema:
                type: string
                description: The rows, in the format that was asked for.
              examples:
                people:
                  value: |
                    name
                    Ann
                    Bob
  /imports:
    post:
      operationId: createImport
      tags: [Files]
      summary: Announce a file that is to be imported.
      description: |
        The answer says in which parts to send it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: create_import
      x-themis-errors: [$every, $path, $body, import_limit]
      requestBody:
        description: The file.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ImportToCreate'}
            examples:
              people:
                value: {file_name: people.csv, size: 25}
      responses:
        '201':
          description: The import, which waits for its parts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 0, state: receiving, questions: []}
  /imports/{import_id}:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    get:
      operationId: getImport
      tags: [Files]
      summary: Tell how far an import is.
      description: |
        With its preview, its questions or what became of its rows, as its state has them.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: get_import
      x-themis-errors: [$every, $path, $import]
      parameters:
        - name: max_wait_ms
          in: query
          description: While it is `reading` or `loading`, how many milliseconds to wait for the end of that before answering.
          schema: {type: integer, format: int32, minimum: 0, maximum: 20000, default: 0}
          example: 1000
      responses:
        '200':
          description: The import.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: unclear, questions: [{text: 'Column born: which day is 01/02/2024?', choices: [{meaning: '2024-02-01', option: dates, value: day-first}, {meaning: '2024-01-02', option: dates, value: month-first}]}]}
    delete:
      operationId: deleteImport
      tags: [Files]
      summary: Delete an import and its file.
      description: |
        What it does is cancelled. Rows that are stored stay.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: delete_import
      x-themis-errors: [$every, $path, $import]
      responses:
        '200':
          description: The import as it was at its end.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: cancelled, questions: []}
  /imports/{import_id}/parts:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    post:
      operationId: sendImportPart
      tags: [Files]
      summary: Send a part of the file of an import.
      description: |
        Parts may be sent in any order, at the same time, and again. Once all are there, the file does not change any more.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: send_import_part
      x-themis-errors: [$every, $path, $body, $import, import_conflict, import_limit]
      requestBody:
        description: The part.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ImportPart'}
            examples:
              people:
                value: {part: 0, data: bmFtZSxib3JuCkFubiwwMS8wMi8yMDI0Cg==}
      responses:
        '200':
          description: The import; `received` when no part is missing.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: received, questions: []}
  /imports/{import_id}/preview:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    post:
      operationId: previewImport
      tags: [Files]
      summary: Begin to find out what the file of an import becomes.
      description: |
        All of the file is read, and nothing is written. The import is `reading`, and then `previewed`, `unclear` or `failed`.
        A preview with other options takes the place of one that is under way.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: preview_import
      x-themis-errors: [$every, $path, $body, $import, import_conflict]
      requestBody:
        description: How the file is read.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ImportToPreview'}
            examples:
              people:
                value: {options: {dates: day-first}}
      responses:
        '202':
          description: The import.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: reading, questions: []}
  /imports/{import_id}/start:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    post:
      operationId: startImport
      tags: [Files]
      summary: Begin to store the rows of the file of an import.
      description: |
        The import is `loading`, and then `done`, `unclear` (nothing was written) or `failed`. It is no transaction. The same request
        again changes nothing while it is `loading` or `done`; after a failure it stores what is missing.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: start_import
      x-themis-errors: [$every, $path, $body, $import, import_conflict]
      requestBody:
        description: Where to, and how the file is read.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ImportToStart'}
            examples:
              people:
                value: {collection: people, options: {key: [name], dates: day-first}}
      responses:
        '202':
          description: The import.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: loading, questions: []}
  /imports/{import_id}/cancel:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    post:
      operationId: cancelImport
      tags: [Files]
      summary: Stop what an import does.
      description: |
        Rows that are stored stay, which may be a few thousand more than are counted. The file stays, too.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: cancel_import
      x-themis-errors: [$every, $path, $import]
      responses:
        '200':
          description: The import; `cancelled` if it was `reading` or `loading`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileImport'}
              examples:
                people:
                  value: {import_id: node-1-5d41402abc4b2a76b9719d911017c592, file_name: people.csv, size: 25, part_bytes: 524288, parts: 1, parts_received: 1, state: cancelled, questions: []}
  /imports/{import_id}/rejects:
    parameters:
      - $ref: '#/components/parameters/ImportId'
    get:
      operationId: listImportRejects
      tags: [Files]
      summary: List the rows that an import has not stored.
      description: |
        Those of its latest start or, after a preview, the faulty ones; the first 100,000, or 32 MiB of them.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {name: list_import_rejects, result: items}
      x-themis-errors: [$every, $path, $import, invalid_cursor]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of rows.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RejectList'}
              examples:
                people:
                  value: {items: [{row: 2, reason: another document is called Ann, record: '{"name":"Ann"}'}]}
  /topology:
    get:
      operationId: getTopology
      tags: [Cluster]
      summary: Read the topology, or wait for a newer one.
      description: |
        Nodes, shards and the token table, under an epoch that grows by one at every change. Leaders and the health of nodes
        move without a new epoch: they change the ETag alone. With `after_epoch` and `wait_ms` the request waits for an epoch
        greater than that, and is answered 304 if none came. Of two answers of the same epoch that name different leaders of
        a shard, the one with the greater `leader_term` is right. To find the shard of a
        uuid, hash its 36 lower-case characters by XXH64 (seed 0), and take the first token that is not below the hash,
        unsigned; past the last token the first one follows. spec/vectors/ has examples.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {by_hand: [topology]}
      x-themis-errors: [$every, $read]
      parameters:
        - name: after_epoch
          in: query
          description: Answer only a topology with a greater epoch than this.
          required: false
          schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
          example: 41
        - name: wait_ms
          in: query
          description: How long to wait for it, in milliseconds. 0 answers at once.
          required: false
          schema: {type: integer, format: int32, minimum: 0, maximum: 60000, default: 0}
          example: 30000
        - name: If-None-Match
          in: header
          description: An ETag of an earlier answer; 304 if the topology, leaders and health included, is still that one.
          required: false
          schema: {type: string, minLength: 1, maxLength: 8192}
          example: '"42-9f3c01d2"'
      responses:
        '200':
          description: The topology.
          headers:
            ETag: {$ref: '#/components/headers/TopologyETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Topology'}
              examples:
                three_nodes:
                  summary: Three nodes and a read replica; shards and the token table are cut short here.
                  value:
                    epoch: 57
                    nodes:
                      - {node_id: node-1, endpoint: 'https://node-1.example:8080', datacenter: dc1, rack: rack1, state: up, version: 0.2.0, health: healthy, kind: data}
                      - {node_id: node-2, endpoint: 'https://node-2.example:8080', datacenter: dc1, rack: rack2, state: leaving, version: 0.2.0, health: healthy, kind: data}
                      - {node_id: node-3, endpoint: 'https://node-3.example:8080', datacenter: dc1, rack: rack3, state: up, version: 0.2.0, health: down, kind: data}
                      - {node_id: reader-1, endpoint: 'https://reader-1.example:8080', datacenter: dc2, rack: rack1, state: up, version: 0.2.0, health: healthy, kind: read_replica}
                    shards:
                      - shard_id: shard_001
                        leader: node-2
                        leader_term: 6
                        replicas:
                          - {node_id: node-1, role: voter}
                          - {node_id: node-2, role: voter}
                          - {node_id: node-3, role: voter}
                          - {node_id: reader-1, role: learner}
                    tokens:
                      - [ffd1b1f9a3c2e507, shard_001]
                one_node:
                  summary: One node with two shards; the token table is cut short here.
                  value:
                    epoch: 42
                    nodes:
                      - node_id: node-1
                        endpoint: http://127.0.0.1:8080
                        datacenter: dc1
                        rack: rack1
                        state: up
                        version: 0.1.0
                    shards:
                      - shard_id: shard_001
                        leader: node-1
                        replicas: [{node_id: node-1, role: voter}]
                      - shard_id: shard_002
                        leader: null
                        replicas: [{node_id: node-1, role: voter}]
                    tokens:
                      - ['00d1b1f9a3c2e507', shard_002]
                      - ['8e41c09b2f6d7a31', shard_001]
        '304':
          description: No newer topology within the time given, or still the one named in If-None-Match; there is no body.
          headers:
            ETag: {$ref: '#/components/headers/TopologyETag'}
  /version:
    get:
      operationId: getVersion
      tags: [Cluster]
      summary: Ask what the server is and can do.
      description: |
        The version of the server, of this API, and the features it has. An SDK asks for a feature, never for a version.
        `consistency`: reads other than strong ones are answered by followers too; `sessions`: Themis-Session is answered
        and kept; `cluster`: the operations on nodes, shards and join tokens are there; `query`: so is AQL; `names`: entities may
        be called by names, which waits until all nodes of a cluster have been upgraded.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: version
      x-themis-errors: [$every]
      responses:
        '200':
          description: The versions and features.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VersionInfo'}
              examples:
                version:
                  value:
                    server: 0.2.0
                    api: '1.0'
                    features: [entity, batch, catalog, conditional, idempotency, listing, topology, consistency, sessions, cluster, query, names]
  /health/live:
    get:
      operationId: getLive
      tags: [Cluster]
      summary: Ask whether the process is alive.
      description: Answers as long as the event loop turns. Restart the process if it does not; do not ask it for readiness.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The process is alive.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
              examples:
                live:
                  value: {status: ok}
  /health/ready:
    get:
      operationId: getReady
      tags: [Cluster]
      summary: Ask whether the node takes requests.
      description: |
        503 not_ready while it replays its log or has no metadata yet, and 503 shutting_down while it drains. Meant for load
        balancers and for scripts that wait for a start.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-sdk: {by_hand: [health]}
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The node is ready.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
              examples:
                ready:
                  value: {status: ok}
  /metrics:
    get:
      operationId: getMetrics
      tags: [Cluster]
      summary: Read the metrics of this node for Prometheus.
      description: The text exposition format, version 0.0.4. Names begin with `themis_`, units are in the names.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: {by_hand: [metrics]}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The metrics.
          content:
            text/plain:
              schema:
                type: string
                description: Lines of the Prometheus text format.
              examples:
                lines:
                  value: |
                    # HELP themis_http_requests_total Requests by operation and status.
                    # TYPE themis_http_requests_total counter
                    themis_http_requests_total{operation="getEntity",status="200"} 1027
  /openapi.json:
    get:
      operationId: getOpenapi
      tags: [Cluster]
      summary: Read this document.
      description: The OpenAPI 3.1 description that this server was generated from, as one JSON document.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The OpenAPI document.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OpenapiDocument'}
              examples:
                start:
                  summary: Its beginning.
                  value:
                    openapi: 3.1.0
                    info: {title: ThemisDB, version: 1.0.0}
                    paths: {}

  /api/admin/topology:
    get:
      operationId: adminTopology
      tags: [Administration]
      summary: Read the shards as an operator sees them.
      description: |
        For each shard its primary, its replicas, its health, its share of the ring and how many keys it has. The answer is
        an object with the list in it, so that members can be added. Nodes that are down are named in `unreachable`; where
        nobody could count the keys of a shard, `key_count_known` is false.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_topology
      x-themis-errors: [$every, $read]
      responses:
        '200':
          description: The shards.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AdminTopology'}
              examples:
                one_shard:
                  value:
                    epoch: 42
                    shards:
                      - shard_id: shard_001
                        primary_endpoint: http://127.0.0.1:8080
                        replicas: [http://127.0.0.1:8080]
                        health: healthy
                        datacenter: dc1
                        token_ranges:
                          - {start: '00d1b1f9a3c2e508', end: 8e41c09b2f6d7a31}
                        key_count: 45721
  /api/admin/metrics:
    get:
      operationId: adminMetrics
      tags: [Administration]
      summary: Read the figures of this node for a dashboard.
      description: |
        The last minutes as short series, and totals since the start, of one node: the one that answers, or the one that
        `node_id` names, which is then asked. For monitoring use /metrics.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_metrics
      x-themis-errors: [$every, node_not_found, node_unreachable]
      parameters:
        - name: node_id
          in: query
          description: The node whose figures are wanted. Without it, the one that answers.
          required: false
          schema: {$ref: '#/components/schemas/NodeId'}
          example: node-2
        - name: span
          in: query
          description: Adds `history`, of so many minutes, hours or days (`15m`, `6h`, `7d`). No more than seven days are kept.
          required: false
          schema: {type: string, pattern: '^[1-9][0-9]{0,4}[mhd]$'}
          example: 6h
        - name: nodes
          in: query
          description: With `all`, `history` is that of all nodes; of 15 minutes, unless `span` says otherwise.
          required: false
          schema: {type: string, pattern: '^all$'}
          example: all
      responses:
        '200':
          description: The figures.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AdminMetrics'}
              examples:
                figures:
                  value:
                    node_id: node-1
                    timestamp_ms: 1795421730125
                    interval_ms: 5000
                    query_latency_p95:
                      - {timestamp: 1795421725000, value: 0.8}
                      - {timestamp: 1795421730000, value: 0.9}
                    throughput:
                      - {timestamp: 1795421725000, value: 5120.4}
                      - {timestamp: 1795421730000, value: 4980.2}
                    operations:
                      - {operation: getEntity, requests: 25601, errors: 3, p50_ms: 0.2, p95_ms: 0.8, p99_ms: 1.7}
                    storage: {block_cache_bytes: 12582912, sst_bytes: 73400320, memtable_bytes: 4194304}
                    raft: {groups: 9, fsyncs_total: 8123, entries_per_fsync_avg: 11.2}
                    process: {cpu_seconds_total: 61.5, rss_bytes: 104857600, uptime_s: 3600}
  /api/admin/history:
    get:
      operationId: adminHistory
      tags: [Administration]
      summary: Read what all nodes have done in the last minutes, hours or days.
      description: |
        For charts without Prometheus. Each node keeps its own figures, every 5 seconds for 15 minutes, every minute for 6 hours and every 10
        minutes for 7 days, also over a restart. The node that answers collects those of the others; who does not answer soon is in `missing`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_history
      x-themis-errors: [$every]
      parameters:
        - name: minutes
          in: query
          description: How far to look back. The rows are the finest that reach so far.
          required: false
          schema: {type: integer, format: int32, minimum: 1, maximum: 10080, default: 15}
          example: 360
      responses:
        '200':
          description: The figures.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AdminHistory'}
              examples:
                quiet:
                  value:
                    step_ms: 60000
                    nodes:
                      - node_id: node-1
                        timestamps: [1795421700000, 1795421760000]
                        figures: {requests_per_s: [5120.4, 4980.2], p99_ms: [1.7, null]}
                    missing: [node-3]
  /api/admin/status:
    get:
      operationId: adminStatus
      tags: [Administration]
      summary: Read how the cluster is.
      description: |
        One look at everything: how many nodes and shards there are and are well, whether the metadata can be changed, and in
        `findings` what an operator should look at, the gravest first. An empty list means that all is well.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_status
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The state of the cluster as the answering node knows it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterStatus'}
              examples:
                one_node_down:
                  summary: One of three nodes is down.
                  value:
                    cluster: themis
                    node_id: node-1
                    epoch: 57
                    replicas: 3
                    coordinator: node-2
                    nodes: {total: 3, healthy: 2, degraded: 0, down: 1}
                    shards: {total: 8, healthy: 0, degraded: 8, down: 0}
                    metadata:
                      store: embedded
                      available: true
                      leader: node-2
                      members:
                        - {node_id: node-1, role: voter}
                        - {node_id: node-2, role: voter}
                        - {node_id: node-3, role: voter}
                    unsettled: []
                    findings: [node node-3 is down, 8 shards have fewer replicas than they should]
                    unreachable: [{node_id: node-3, since: '2026-11-23T08:15:30.125Z'}]
  /api/admin/nodes:
    get:
      operationId: adminNodes
      tags: [Administration]
      summary: List the nodes.
      description: |
        Each node with its place, its health as the cluster sees it, how many replicas it holds and leads, and its disk. All
        nodes are asked at once; one that does not answer has `reachable: false` and keeps what it last reported.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_nodes
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The nodes, in the order of their ids.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterNodeList'}
              examples:
                two:
                  summary: One that is well, and one that is down.
                  value:
                    epoch: 57
                    items:
                      - node_id: node-1
                        endpoint: https://node-1.example:8080
                        peer: node-1.example:9080
                        datacenter: dc1
                        rack: rack1
                        kind: data
                        state: up
                        health: healthy
                        reasons: []
                        version: 0.2.0
                        reachable: true
                        replicas: {voters: 8, learners: 0, leaders: 3, lagging: 0}
                        disk: {free_bytes: 81604378624}
                      - node_id: node-3
                        endpoint: https://node-3.example:8080
                        peer: node-3.example:9080
                        datacenter: dc1
                        rack: rack3
                        kind: data
                        state: up
                        health: down
                        reasons: [its lease ended]
                        version: 0.2.0
                        reachable: false
                        unreachable_since: '2026-11-23T08:15:30.125Z'
                        replicas: {voters: 8, learners: 0, leaders: 0, lagging: 0}
  /api/admin/nodes/{node_id}:
    parameters:
      - $ref: '#/components/parameters/NodeId'
    get:
      operationId: adminNode
      tags: [Administration]
      summary: Describe a node.
      description: |
        What adminNodes says of the node, and what the node says of itself: its uptime, its connections to the others and
        each of its replicas. Of a node that does not answer, only the former.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_node
      x-themis-errors: [$every, $path, not_ready, node_not_found]
      responses:
        '200':
          description: The node.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterNodeDetail'}
              examples:
                node:
                  value:
                    epoch: 57
                    node:
                      node_id: node-1
                      endpoint: https://node-1.example:8080
                      peer: node-1.example:9080
                      datacenter: dc1
                      rack: rack1
                      kind: data
                      state: up
                      health: healthy
                      reasons: []
                      version: 0.2.0
                      reachable: true
                      replicas: {voters: 2, learners: 0, leaders: 1, lagging: 0}
                      disk: {free_bytes: 81604378624}
                    details:
                      uptime_s: 86400.5
                      groups:
                        - {shard_id: shard_001, role: voter, state: leader, term: 6, applied: 10452, commit: 10452, log_bytes: 1048576}
                        - {shard_id: shard_002, role: voter, state: follower, term: 4, applied: 9981, commit: 9981, log_bytes: 524288}
    delete:
      operationId: adminRemoveNode
      tags: [Administration]
      summary: Remove a node from the cluster.
      description: |
        The node is taken out of the topology and refused by all others from then on, for good: to come back, it must join
        anew with an empty data directory. Without `force=true` only a drained node is removed. With it, its replicas are
        given up and made anew elsewhere. Use it for a node that will never come back. A node that has the only voter of a
        shard is not removed even so. Repeating it answers node_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_remove_node
      x-themis-errors: [$every, $path, $topology_write, node_not_found, node_in_use]
      parameters:
        - name: force
          in: query
          description: Whether to remove the node although it still holds replicas.
          required: false
          schema: {type: boolean, default: false}
          example: true
      responses:
        '200':
          description: The node was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeRemoved'}
              examples:
                removed:
                  value: {removed: node-2, epoch: 58}
  /api/admin/nodes/{node_id}/drain:
    parameters:
      - $ref: '#/components/parameters/NodeId'
    post:
      operationId: adminDrainNode
      tags: [Administration]
      summary: Move everything off a node.
      description: |
        The node becomes `leaving`: it gives up its leaders, its replicas are made anew on other nodes, one at a time for each
        shard, and then taken from it. It serves meanwhile. The answer comes at once; the node is drained when `replicas` of
        adminNode are all 0. Repeating it does nothing more.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_drain_node
      x-themis-errors: [$every, $path, $topology_write, node_not_found, node_in_use]
      responses:
        '200':
          description: The node is leaving.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeChanged'}
              examples:
                leaving:
                  value: {node_id: node-2, state: leaving, epoch: 58}
  /api/admin/nodes/{node_id}/undrain:
    parameters:
      - $ref: '#/components/parameters/NodeId'
    post:
      operationId: adminUndrainNode
      tags: [Administration]
      summary: Let a node that is leaving stay.
      description: |
        The node is `up` again and keeps what it still has; what has moved away comes back as balance asks for it. Repeating
        it does nothing more.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_undrain_node
      x-themis-errors: [$every, $path, $topology_write, node_not_found]
      responses:
        '200':
          description: The node is up.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeChanged'}
              examples:
                up:
                  value: {node_id: node-2, state: up, epoch: 59}
  /api/admin/shards:
    get:
      operationId: adminShards
      tags: [Administration]
      summary: List the shards with their replicas.
      description: |
        Each shard with its leader, and each of its replicas with how far it is. Only a leader knows how far the others are:
        where none answered, `match` and `lag_entries` are missing, and the nodes that did not answer are named.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_shards
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The shards, in the order of their ids.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterShardList'}
              examples:
                one:
                  value:
                    epoch: 57
                    items:
                      - shard_id: shard_001
                        health: degraded
                        leader: node-1
                        leader_term: 6
                        commit: 10452
                        settled: true
                        replicas:
                          - {node_id: node-1, role: voter, wanted: voter, state: leader, match: 10452, lag_entries: 0, applied: 10452}
                          - {node_id: node-2, role: voter, wanted: voter, state: follower, match: 10450, lag_entries: 2, applied: 10449}
                          - {node_id: node-3, role: voter, wanted: voter, state: unreachable, match: 9120, lag_entries: 1332}
                    unreachable: [{node_id: node-3, since: '2026-11-23T08:15:30.125Z'}]
  /api/admin/shards/{shard_id}:
    parameters:
      - $ref: '#/components/parameters/ShardId'
    get:
      operationId: adminShard
      tags: [Administration]
      summary: Describe a shard.
      description: |
        What adminShards says of it; only the nodes that hold a replica are asked. After a change of replicas it is complete
        when `settled` is true.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_shard
      x-themis-errors: [$every, $path, not_ready, shard_not_found]
      responses:
        '200':
          description: The shard.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterShard'}
              examples:
                shard: {$ref: '#/components/examples/ClusterShard'}
  /api/admin/shards/{shard_id}/transfer-leader:
    parameters:
      - $ref: '#/components/parameters/ShardId'
    post:
      operationId: adminTransferLeader
      tags: [Administration]
      summary: Move the leader of a shard.
      description: |
        To the node that `target` names, or to the voter that is furthest if it is left out. The leader brings it up to date, then
        lets it be elected; writes wait for a moment, none fails. Answered when the new leader leads. If it leads already,
        nothing is done. The cluster balances leaders by itself and may move this one again.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_transfer_leader
      x-themis-errors: [$every, $path, $body, not_ready, shard_not_found, node_not_found, transfer_refused, no_leader, node_unreachable, stale_epoch, outcome_unknown]
      requestBody:
        description: To which node.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LeaderTransfer'}
            examples:
              named:
                summary: To a certain node.
                value: {target: node-1}
              any:
                summary: To whichever voter is furthest.
                value: {}
      responses:
        '200':
          description: The node leads.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeaderTransferred'}
              examples:
                moved:
                  value: {shard_id: shard_001, leader: node-1, leader_term: 7}
  /api/admin/shards/{shard_id}/replace-replica:
    parameters:
      - $ref: '#/components/parameters/ShardId'
    post:
      operationId: adminReplaceReplica
      tags: [Administration]
      summary: Move a replica of a shard to another node.
      description: |
        The topology names the new place at once; then the shard makes it real: a learner catches up on `target`, both
        change places in one step (joint consensus), and the replica on `source` is removed. Without `target` the cluster
        chooses the place. Complete when `settled` of adminShard is true. Where `target` has the
        replica already in place of `source`, nothing is done. Refused while the shard has no leader, unless `force` is true.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_replace_replica
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, node_not_found, placement_refused]
      requestBody:
        description: From which node, and to which.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReplicaReplacement'}
            examples:
              move:
                value: {source: node-3, target: node-4}
      responses:
        '200':
          description: The topology has the new place.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShardChanged'}
              examples:
                changed:
                  value:
                    shard_id: shard_001
                    epoch: 58
                    replicas:
                      - {node_id: node-1, role: voter}
                      - {node_id: node-2, role: voter}
                      - {node_id: node-4, role: voter}
  /api/admin/replicas:
    put:
      operationId: adminSetReplicas
      tags: [Administration]
      summary: Set how many replicas each shard shall have.
      description: |
        The cluster adds or removes replicas until each shard has so many that vote, as far as there are nodes. An odd number
        is best: four replicas survive no more losses than three. Answered at once; `unsettled` of adminStatus names the
        shards still on their way.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_set_replicas
      x-themis-errors: [$every, $body, $topology_write]
      requestBody:
        description: How many.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReplicasTarget'}
            examples:
              three:
                value: {replicas: 3}
      responses:
        '200':
          description: The number is set.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReplicasSet'}
              examples:
                set:
                  value: {replicas: 3, epoch: 58}
  /api/admin/join-tokens:
    get:
      operationId: adminJoinTokens
      tags: [Administration]
      summary: List the join tokens.
      description: Those that have neither expired nor been revoked, by the time they were made. The tokens themselves are not kept.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: {name: admin_join_tokens, result: items}
      x-themis-errors: [$every, not_ready, metadata_unavailable]
      responses:
        '200':
          description: The tokens.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JoinTokenList'}
              examples:
                one:
                  value:
                    items:
                      - token_id: 3f9a1c07
                        description: Rack 4, node-9 to node-12.
                        created_at: '2026-11-23T08:15:30.125Z'
                        expires_at: '2026-11-24T08:15:30.125Z'
    post:
      operationId: adminCreateJoinToken
      tags: [Administration]
      summary: Make a join token.
      description: |
        A node that shows it may join the cluster, until it expires or is revoked. The answer is the only time that the token
        is seen: the cluster keeps a hash of it. Hand it to `themis-server start --join`, by a file.
        Repeating it makes another one.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_create_join_token
      x-themis-errors: [$every, $body, $topology_write]
      requestBody:
        description: How long it is good, and what it is for.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/JoinTokenCreate'}
            examples:
              an_hour:
                value: {ttl_s: 3600, description: 'Rack 4, node-9 to node-12.'}
      responses:
        '201':
          description: The token.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JoinTokenCreated'}
              examples:
                created:
                  value:
                    token_id: 3f9a1c07
                    token: themis-join-5b1Yk9sV0mQeX2cTt8uJfH3wLr6aZdNpGoEiKxSvBn4
                    description: Rack 4, node-9 to node-12.
                    created_at: '2026-11-23T08:15:30.125Z'
                    expires_at: '2026-11-23T09:15:30.125Z'
  /api/admin/join-tokens/{token_id}:
    parameters:
      - $ref: '#/components/parameters/TokenId'
    delete:
      operationId: adminRevokeJoinToken
      tags: [Administration]
      summary: Revoke a join token.
      description: No node joins with it any more. Nodes that joined with it stay. Repeating it answers join_token_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: {name: admin_revoke_join_token, result: revoked}
      x-themis-errors: [$every, $path, $topology_write, join_token_not_found]
      responses:
        '200':
          description: The token was revoked.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JoinTokenRevoked'}
              examples:
                revoked:
                  value: {revoked: 3f9a1c07}

components:
  parameters:
    Urn:
      name: urn
      in: path
      description: |
        The URN of the entity, percent-encoded as one path segment (`urn%3Athemis%3A...`). Bare colons are understood too,
        but many URL libraries take a path that begins with `urn:` for an absolute URL. The scheme, `themis` and the uuid
        may have any case and are normalised to lower case; model, namespace and collection are case-sensitive.
      required: true
      schema: {$ref: '#/components/schemas/Urn'}
      example: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
    Namespace:
      name: namespace
      in: path
      description: The name of the namespace.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: default
    Collection:
      name: collection
      in: path
      description: The name of the collection.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: airports
    Index:
      name: index
      in: path
      description: The name of the index.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: origin_dep_delay
    Graph:
      name: graph
      in: path
      description: The name of the graph.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: network
    SavedQuery:
      name: name
      in: path
      description: The name of the saved query.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: delays
    Key:
      name: key
      in: path
      description: |
        The name of the entity, percent-encoded, or its uuid. A name is text of 1 to 254 bytes in UTF-8 (normalised to NFC) without `/` and control characters, neither `.` nor `..`; text of 34 to 38 hex digits and hyphens that is no uuid
        is refused, for it was meant to be one.
      required: true
      schema: {type: string, minLength: 1, maxLength: 254}
      example: EWR
    EntityName:
      name: name
      in: query
      description: |
        The name whose uuid the URN ends with; it stays with the entity. A name's uuid is UUID v5 (RFC 9562) in the namespace
        e58623f6-ef55-5617-8b3c-41fc1b746e35 of the JSON array that has the name as its one string, without blanks.
        spec/vectors has examples. Without it, an entity keeps the name that it has.
      required: false
      schema: {type: string, minLength: 1, maxLength: 254}
      example: EWR
    ModelOfNew:
      name: model
      in: query
      description: The model of the collection, if this makes it.
      required: false
      schema: {type: string, enum: [relational, document, graph, vector, timeseries], default: document}
      example: document
    Consistency:
      name: consistency
      in: query
      description: |
        How fresh the answer must be. `strong`: it reflects every write acknowledged before the request began. `bounded`:
        from any replica that can prove to be at most `max_lag_ms` behind. `eventual`: from any replica. A read with a
        `Themis-Session` also reflects what the session has seen, at each level.
      required: false
      schema: {type: string, enum: [strong, bounded, eventual], default: strong}
      example: strong
    MaxLagMs:
      name: max_lag_ms
      in: query
      description: |
        With `consistency=bounded`, how far behind the leader the answering replica may be, in milliseconds; without it,
        5000. 0 leaves the leader alone. Other levels have no use for it.
      required: false
      schema: {type: integer, format: int64, minimum: 0, maximum: 3600000}
      example: 500
    Session:
      name: Themis-Session
      in: header
      description: |
        What the caller has seen: `shard_id:version`, separated by commas, merged from the answers it had (the greatest
        version of each shard). The replica that answers has applied these versions, or the read waits a little, or goes to
        another replica. Send what you know of the shards that the request reaches, or all you know; shards that the
        request does not reach, or that the topology does not have any more, are ignored. The header may be repeated where
        one line would grow beyond the limit of a header. Writes ignore it.
      required: false
      schema:
        type: string
        minLength: 1
        maxLength: 8192
        pattern: '^[ \t]*[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15}[ \t]*(,[ \t]*[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15}[ \t]*)*$'
      example: shard_001:347839217664000,shard_004:347839217668096
    ImportId:
      name: import_id
      in: path
      description: The id of the import, as received.
      required: true
      schema: {type: string, minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9_][A-Za-z0-9._-]*$'}
      example: node-1-5d41402abc4b2a76b9719d911017c592
    QueryCursor:
      name: cursor
      in: path
      description: The cursor, as received. It is opaque.
      required: true
      schema: {type: string, minLength: 1, maxLength: 256, pattern: '^[A-Za-z0-9._-]+$'}
      example: node-1-7f3a9c01-2
    QueryId:
      name: query_id
      in: path
      description: The id of the query.
      required: true
      schema: {$ref: '#/components/schemas/QueryIdText'}
      example: node-1-7f3a9c01
    NodeId:
      name: node_id
      in: path
      description: The id of the node.
      required: true
      schema: {$ref: '#/components/schemas/NodeId'}
      example: node-2
    ShardId:
      name: shard_id
      in: path
      description: The id of the shard. `metadata` stands for the Raft group that keeps the metadata, where it is embedded.
      required: true
      schema: {$ref: '#/components/schemas/ShardId'}
      example: shard_001
    TokenId:
      name: token_id
      in: path
      description: The id of the join token, as listed; not the token itself, which is a secret.
      required: true
      schema: {$ref: '#/components/schemas/TokenId'}
      example: 3f9a1c07
    Limit:
      name: limit
      in: query
      description: How many items a page has at most. A page may have fewer; only a missing cursor says that it is the last.
      required: false
      schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 100}
      example: 2
    Cursor:
      name: cursor
      in: query
      description: The cursor of the page before, as received. It is opaque, and good for the same listing only.
      required: false
      schema: {type: string, minLength: 1, maxLength: 1024, pattern: '^[A-Za-z0-9_=-]+$'}
      example: eyJrIjoiMGUzYTFjNGIifQ
    IfMatch:
      name: If-Match
      in: header
      description: |
        Carry the write out only if the entity has one of these versions: quoted, separated by commas. `*` asks only that it
        exists. Otherwise the answer is 412 with the current version. A tag that could never match, since it is weak (`W/"..."`)
        or was changed on the way (`"5-gzip"`), is refused, so that nobody reads and tries again for ever.
      required: false
      schema:
        type: string
        minLength: 1
        maxLength: 8192
        pattern: '^[ \t]*(\*[ \t]*|(,[ \t]*)*"[1-9][0-9]{0,15}"[ \t]*(,[ \t]*("[1-9][0-9]{0,15}"[ \t]*)?)*)$'
      example: '"347839217664000"'
    IfMatchRead:
      name: If-Match
      in: header
      description: |
        Answer the document only if it has one of these versions: quoted, separated by commas. Otherwise the answer is 412 with
        the current version; tags that are weak or no version never match.
      required: false
      schema: {type: string, minLength: 1, maxLength: 8192}
      example: '"347839217664000"'
    IfNoneMatchWrite:
      name: If-None-Match
      in: header
      description: |
        `*`: carry the write out only if there is no entity yet. Nothing else is accepted on a write, and not both this
        and If-Match.
      required: false
      schema: {type: string, const: '*'}
      example: '*'
    IfNoneMatchRead:
      name: If-None-Match
      in: header
      description: |
        The versions you have: quoted, separated by commas, `W/` before one is ignored. If the entity still has one of them,
        or exists at all for `*`, the answer is 304 without a body. A tag that is no version (a proxy that compresses makes
        `"5-gzip"` of `"5"`) matches none.
      required: false
      schema: {type: string, minLength: 1, maxLength: 8192}
      example: '"347839217664000"'
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        A name for this write, unique to it: 1 to 255 visible ASCII characters, best a random UUID. A second request with the
        same key and the same content is not carried out again, but answered as the first one was, with
        `Idempotency-Replayed: true`; a failed condition too. The same key with other content is answered
        idempotency_key_reused, which is certain to be noticed only for an entity of the same shard and collection: never
        use a key for two things. Keys are kept for a day by default.
      required: false
      schema: {type: string, minLength: 1, maxLength: 255, pattern: '^[!-~]+$'}
      example: 5f2c1d0e-8f6b-4d0b-9a57-3a1e6f1c2b3d
    RequestId:
      name: X-Request-Id
      in: header
      description: |
        An id of the caller's for this request, to be found in logs and in the answer: 1 to 128 letters, digits, `.`, `_` and
        `-`. An id that is missing or of another form is replaced by one of the server's; it is never an error.
      required: false
      schema: {type: string}
      example: req-7f3a9c

  headers:
    ETag:
      description: The version of the entity, quoted.
      required: true
      schema: {type: string, pattern: '^"[1-9][0-9]{0,15}"$'}
      example: '"347839217664000"'
    TopologyETag:
      description: Changes with the epoch and with the leaders, which move without a new epoch. Opaque.
      required: true
      schema: {type: string, pattern: '^"[!#-~]{1,64}"$'}
      example: '"42-9f3c01d2"'
    Cache-Control:
      description: |
        How long a cache may keep the answer. Documents: `private, no-cache` (keep it, but ask each time), or
        `private, max-age=N` where the collection's option `cache_max_age_s` is N. Errors, and whatever else is of its moment:
        `no-store`.
      required: true
      schema: {type: string}
      example: private, no-cache
    Themis-Node:
      description: |
        The id of the node whose replica answered, which is not the one that was asked if the request was forwarded: if
        `Themis-Role` is leader, ask that node for this shard from now on. For an answer of several shards, the node that
        put it together.
      required: false
      schema: {type: string, minLength: 1, maxLength: 63}
      example: node-1
    Themis-Role:
      description: 'The role of the replica that answered: leader, follower or learner. For an answer of several shards, the weakest.'
      required: false
      schema: {type: string, enum: [leader, follower, learner]}
      example: leader
    Themis-Lag-Ms:
      description: |
        How far behind the leader the replica may be, in milliseconds; 0 from a leader. For several shards, the largest.
        Missing where it is not known, which only an eventual read allows.
      required: false
      schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
      example: 0
    Themis-Name:
      description: The name of the entity, percent-encoded UTF-8, if it has one.
      schema: {type: string}
      example: EWR
    Themis-Session:
      description: |
        Up to which version the answer has seen the shards that it touched: `shard_id:version`, separated by commas. On a
        write, the version that it gave. Keep the greatest version of each shard, and send it with your reads. An answer
        that touched more than 256 shards has none.
      required: false
      schema: {type: string, minLength: 1, maxLength: 32768, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15}(,[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15})*$'}
      example: shard_001:347839217664000
    Idempotency-Replayed:
      description: Present, and true, when the answer is that of an earlier request with the same Idempotency-Key.
      required: false
      schema: {type: string, const: 'true'}
      example: 'true'
    X-Request-Id:
      description: The id of this request, the caller's if it sent a valid one.
      required: true
      schema: {type: string, minLength: 1, maxLength: 128}
      example: req-7f3a9c
    Themis-Topology-Epoch:
      description: The epoch of the answering node's topology. If it is greater than yours, refresh.
      required: true
      schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
      example: 42
    Themis-Error:
      description: |
        The code of the problem, as in the body. It is all that an answer to HEAD says of an error beside its status, as
        that has no body (RFC 9110, section 9.3.2).
      required: true
      schema: {type: string, pattern: '^[a-z][a-z0-9_]{0,63}$'}
      example: no_leader
    Retry-After:
      description: After how many seconds to try again.
      required: false
      schema: {type: integer, format: int32, minimum: 0, maximum: 86400}
      example: 1
    Allow:
      description: The methods that the path has.
      required: false
      schema: {type: string}
      example: GET, HEAD, PUT, PATCH, DELETE

  examples:
    Airport:
      summary: An airport.
      value: {faa: JFK, name: John F Kennedy Intl, lat: 40.639751, lon: -73.778925, alt: 13, tz: America/New_York}
    Patch:
      summary: Replace one member and remove another.
      value: {alt: 14, tz: null}
    WriteResult:
      summary: What was written, and the version it has now.
      value:
        urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
        version: 347839217664000
    Lines:
      summary: A point of one series.
      value: cpu,host=a usage=0.64,cores=8i 1767225600000000000
    PrometheusMessage:
      summary: Bytes.
      value: (binary)
    Namespace:
      summary: A namespace.
      value:
        name: customer_a
        options: {auto_create_collections: false}
        created_at: '2026-11-23T08:15:30.125Z'
    Graph:
      summary: A graph.
      value:
        name: network
        namespace: default
        edge_definitions: [{collection: routes, from: [airports], to: [airports]}]
        orphan_collections: []
        created_at: '2026-11-23T08:15:31.004Z'
    Collection:
      summary: A collection.
      value:
        name: airports
        namespace: default
        model: document
        id: 7
        options: {description: Airports of the USA., cache_max_age_s: 60, change_feed: false}
        created_at: '2026-11-23T08:15:31.004Z'
    Index:
      summary: An index that is being built.
      value:
        name: origin_dep_delay
        type: persistent
        fields: [origin, dep_delay]
        sparse: false
        state: building
        progress: 0.42
        created_at: '2026-11-23T08:15:31.004Z'

    CollectionSchema:
      summary: A schema that some documents violate which were there before it.
      value:
        schema: {type: object, required: [sku, price], properties: {sku: {type: string}, price: {type: number}}}
        primary_key: [sku]
        checks: {positive: NEW.price > 0}
        generated: {created: now}
        state: violated
        violations: 1
        violating: ['urn:themis:relational:shop:products:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60']
        created_at: '2026-11-23T08:15:31.004Z'

    ClusterShard:
      summary: A shard, one of whose replicas is on a node that does not answer.
      value:
        shard_id: shard_001
        health: degraded
        leader: node-1
        leader_term: 6
        commit: 10452
        settled: true
        replicas:
          - {node_id: node-1, role: voter, wanted: voter, state: leader, match: 10452, lag_entries: 0, applied: 10452}
          - {node_id: node-2, role: voter, wanted: voter, state: follower, match: 10450, lag_entries: 2, applied: 10449}
          - {node_id: node-3, role: voter, wanted: voter, state: unreachable, match: 9120, lag_entries: 1332}

  schemas:
    Urn:
      type: string
      description: |
        The name of an entity: `urn:themis:{model}:{namespace}:{collection}:{uuid}` with a model of relational, document,
        graph, vector or timeseries, and a uuid (RFC 9562, 36 characters) that is not nil.
      minLength: 1
      maxLength: 256
      pattern: '^[Uu][Rr][Nn]:[Tt][Hh][Ee][Mm][Ii][Ss]:(relational|document|graph|vector|timeseries):[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}$'
    UrnText:
      type: string
      description: |
        A URN as the caller wrote it. Inside a batch a wrong one does not refuse the batch, but its item; it is echoed as sent.
    Name:
      type: string
      description: The name of a namespace or a collection. Case-sensitive.
      minLength: 1
      maxLength: 63
      pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$'
    NodeId:
      type: string
      description: The id of a node. Case-sensitive.
      minLength: 1
      maxLength: 63
      pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$'
    ShardId:
      type: string
      description: The id of a shard.
      minLength: 1
      maxLength: 63
      pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$'
    TokenId:
      type: string
      description: The id of a join token.
      minLength: 1
      maxLength: 63
      pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$'
    Version:
      type: integer
      format: int64
      description: The version of an entity, strictly increasing over the life of its URN.
      minimum: 1
      maximum: 9007199254740991
    Epoch:
      type: integer
      format: int64
      description: The epoch of a topology; it grows by one at every change.
      minimum: 0
      maximum: 9007199254740991
    Count:
      type: integer
      format: int64
      description: A number of things.
      minimum: 0
      maximum: 9007199254740991
    Token:
      type: string
      description: A place on the ring, an unsigned 64-bit number as 16 lower-case hex digits.
      pattern: '^[0-9a-f]{16}$'
    Model:
      type: string
      description: The data model of a collection.
      enum: [relational, document, graph, vector, timeseries]
    Document:
      type: object
      description: |
        A JSON object. Its members are the user's, except `_key`, `_id` and `_rev` at the top, which are reserved. Integers
        must fit 64 bits; nesting is limited to 64 levels. The bytes are kept as sent, white space aside.
      additionalProperties: {}
    MergePatch:
      type: object
      description: A JSON Merge Patch (RFC 7396). null removes a member.
      additionalProperties: {}
    OpenapiDocument:
      type: object
      description: An OpenAPI 3.1 document.
      additionalProperties: {}
    Figures:
      type: object
      description: Figures by name, the unit last in the name. Names may be added at any time.
      additionalProperties: {}

    WriteResult:
      type: object
      description: The outcome of a write.
      required: [urn, version]
      properties:
        urn:
          description: The URN, normalised.
          $ref: '#/components/schemas/Urn'
        version:
          description: The version that this write gave to the entity.
          $ref: '#/components/schemas/Version'

    BatchGetRequest:
      type: object
      description: What to read.
      additionalProperties: false
      required: [urns]
      properties:
        urns:
          type: array
          description: The entities to read. A URN may occur twice; it is then answered twice.
          maxItems: 10000
          items: {$ref: '#/components/schemas/UrnText'}
    BatchPutRequest:
      type: object
      description: What to write.
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          description: The entities to write.
          maxItems: 10000
          items: {$ref: '#/components/schemas/PutItem'}
    PutItem:
      type: object
      description: One entity to write.
      additionalProperties: false
      required: [urn, doc]
      properties:
        urn:
          description: Its URN.
          $ref: '#/components/schemas/UrnText'
        doc:
          description: Its document.
          $ref: '#/components/schemas/Document'
        name:
          description: The name whose uuid the URN ends with; it stays with the entity.
          $ref: '#/components/schemas/EntityNameText'
        if_match:
          description: The version that the entity must have; 0 if it must not exist.
          $ref: '#/components/schemas/ExpectedVersion'
    ExpectedVersion:
      type: integer
      format: int64
      description: A version, or 0 for "must not exist".
      minimum: 0
      maximum: 9007199254740991
    BatchDeleteRequest:
      type: object
      description: What to delete. Exactly one of `urns` and `items`.
      additionalProperties: false
      properties:
        urns:
          type: array
          description: The entities to delete whatever version they have.
          maxItems: 10000
          items: {$ref: '#/components/schemas/UrnText'}
        items:
          type: array
          description: The entities to delete, with conditions.
          maxItems: 10000
          items: {$ref: '#/components/schemas/DeleteItem'}
      oneOf:
        - required: [urns]
        - required: [items]
    DeleteItem:
      type: object
      description: One entity to delete.
      additionalProperties: false
      required: [urn]
      properties:
        urn:
          description: Its URN.
          $ref: '#/components/schemas/UrnText'
        if_match:
          description: The version that the entity must have. 0 ("must not exist") is accepted, but never deletes anything.
          $ref: '#/components/schemas/ExpectedVersion'
    BatchResponse:
      type: object
      description: The answer to a batch, one item for each of the request.
      required: [items]
      properties:
        items:
          type: array
          description: The outcomes, in the order asked.
          items: {$ref: '#/components/schemas/BatchItem'}
    BatchItem:
      type: object
      description: The outcome of one item; it has either `version` (and `doc`, if it was read) or `error`.
      required: [urn]
      properties:
        urn:
          description: The URN, normalised; as it was sent if it is not a URN.
          $ref: '#/components/schemas/UrnText'
        version:
          description: The version that was read or written.
          $ref: '#/components/schemas/Version'
        doc:
          description: The document that was read.
          $ref: '#/components/schemas/Document'
        name:
          description: The name of the entity that was read, if it has one.
          $ref: '#/components/schemas/EntityNameText'
        error:
          description: Why this item failed.
          $ref: '#/components/schemas/ItemError'
      oneOf:
        - required: [version]
        - required: [error]
    ItemError:
      type: object
      description: Why one item of a batch failed; the members have the meanings they have in a Problem.
      required: [code, status, title, detail, retryable]
      properties:
        code: {type: string, description: The stable code., pattern: '^[a-z][a-z0-9_]*$'}
        status: {type: integer, format: int32, description: The HTTP status this failure has on its own., minimum: 400, maximum: 599}
        title: {type: string, description: The short name of the code.}
        detail: {type: string, description: What happened this time.}
        retryable: {type: boolean, description: Whether the item may be sent again as it is.}
        version:
          type: [integer, 'null']
          format: int64
          description: With precondition_failed, the current version; null if there is no entity.
          minimum: 1
          maximum: 9007199254740991
        pointer: {type: string, description: 'Where in the document, as a JSON pointer (RFC 6901).'}
        position: {type: integer, format: int64, description: Where in the URN or in the JSON text., minimum: 0, maximum: 9007199254740991}
        limit: {type: integer, format: int64, description: The limit that was passed., minimum: 0, maximum: 9007199254740991}
        expected: {type: string, description: What was expected.}
        owner: {type: string, description: The endpoint of the owner of the key.}
        epoch: {description: The epoch of the topology that says so., $ref: '#/components/schemas/Epoch'}
        retry_after_s: {type: integer, format: int32, description: After how many seconds to try again., minimum: 0, maximum: 86400}
        lag_ms: {type: integer, format: int64, description: The least lag that a replica could prove in milliseconds., minimum: 0, maximum: 9007199254740991}
        revision: {type: integer, format: int64, description: Which revision of the catalogue has the schema in force., minimum: 0, maximum: 9007199254740991}
        violations:
          type: array
          description: Everything that is wrong with the document.
          items: {$ref: '#/components/schemas/Violation'}

    Namespace:
      type: object
      description: A namespace.
      required: [name, options, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        options: {description: Its options., $ref: '#/components/schemas/NamespaceOptions'}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
    NamespaceOptions:
      type: object
      description: The options of a namespace.
      required: [auto_create_collections]
      properties:
        auto_create_collections: {type: boolean, description: Whether the first write into an unknown collection creates it.}
    NamespaceOptionsChange:
      type: object
      description: The options to set; those not named stay as they are, or as by default in a new namespace.
      additionalProperties: false
      properties:
        auto_create_collections: {type: boolean, description: Whether the first write into an unknown collection creates it. At first as the server is configured.}
    NamespaceCreate:
      type: object
      description: A namespace to create.
      additionalProperties: false
      required: [name]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        options: {description: Its options., $ref: '#/components/schemas/NamespaceOptionsChange'}
    NamespaceAlter:
      type: object
      description: What to change of a namespace.
      additionalProperties: false
      required: [options]
      properties:
        options: {description: The options to change., $ref: '#/components/schemas/NamespaceOptionsChange'}
    NamespaceList:
      type: object
      description: A page of namespaces.
      required: [items]
      properties:
        items:
          type: array
          description: The namespaces, in the order of their names.
          items: {$ref: '#/components/schemas/Namespace'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}

    Collection:
      type: object
      description: A collection.
      required: [name, namespace, model, id, options, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        namespace: {description: The namespace it is in., $ref: '#/components/schemas/Name'}
        model: {description: 'Its model, fixed when it was created.', $ref: '#/components/schemas/Model'}
        id: {type: integer, format: int64, description: 'A number that no other collection of the cluster ever has, a dropped one included.', minimum: 1, maximum: 9007199254740991}
        options: {description: Its options., $ref: '#/components/schemas/CollectionOptions'}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
    CollectionOptions:
      type: object
      description: The options of a collection.
      required: [description, cache_max_age_s, change_feed]
      properties:
        description: {type: string, maxLength: 1000, description: What it is for.}
        cache_max_age_s: {type: integer, format: int32, minimum: 0, maximum: 86400, description: 'How many seconds a client may keep a document without asking; 0 means that it asks each time.'}
        change_feed: {type: boolean, description: Whether changes are recorded for the change feed.}
        points_retention_days: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'After how many days the points of its time series go. Without it, they stay.'}
    CollectionOptionsChange:
      type: object
      description: The options to set; those not named stay as they are, or as by default in a new collection.
      additionalProperties: false
      properties:
        description: {type: string, maxLength: 1000, description: What it is for. At first empty.}
        cache_max_age_s: {type: integer, format: int32, minimum: 0, maximum: 86400, description: How many seconds a client may keep a document without asking. At first 0.}
        change_feed: {type: boolean, description: Whether changes are recorded for the change feed. At first true.}
        points_retention_days: {type: integer, format: int32, minimum: 0, maximum: 100000, description: 'After how many days the points of its time series go, in UTC; 0 keeps them. At first 0.'}
    CollectionCreate:
      type: object
      description: A collection to create.
      additionalProperties: false
      required: [name, model]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        model: {description: Its model., $ref: '#/components/schemas/Model'}
        options: {description: Its options., $ref: '#/components/schemas/CollectionOptionsChange'}
    CollectionAlter:
      type: object
      description: What to change of a collection.
      additionalProperties: false
      required: [options]
      properties:
        options: {description: The options to change., $ref: '#/components/schemas/CollectionOptionsChange'}
    IndexCreate:
      type: object
      description: An index to create.
      additionalProperties: false
      required: [fields]
      properties:
        fields:
          type: array
          description: The attributes by which documents are to be found, the first one first.
          minItems: 1
          maxItems: 16
          items: {type: string, description: 'A name, a path of names with dots, or one with `[*]` behind an array.', minLength: 1, maxLength: 1024}
        name: {description: Its name. By default it is made of the fields., $ref: '#/components/schemas/Name'}
        type: {description: Its type. By default persistent., $ref: '#/components/schemas/IndexType'}
        sparse: {type: boolean, description: Whether documents are left out in which a field is null or missing. By default they are not.}
        unique:
          type: boolean
          description: |
            Whether no two documents may have the same values. Only false is accepted by now: such an index would need writes that are atomic
            over shards. Keys are unique; a value that must be, can be part of the key.
        expire_after_s:
          type: integer
          format: int64
          description: |
            For type `ttl`: how many seconds after the moment in its one field a document is deleted. The moment is a number of
            seconds since 1970, or a date as text (ISO 8601). By default 0.
          minimum: 0
          maximum: 3153600000
        stored:
          type: array
          description: Further attributes that the entries carry, so that a query which needs no others reads no documents.
          minItems: 1
          maxItems: 16
          items: {type: string, description: The name of an attribute at the top of the documents., minLength: 1, maxLength: 1024}
    IndexType:
      type: string
      description: |
        What an index is for. A `persistent` one finds values and ranges. By one of type `ttl` documents are deleted when their
        time has come; it finds values and ranges, too. One of type `geo` finds places: its field has GeoJSON or an array
        [longitude, latitude], or it has two fields, a latitude and a longitude.
      enum: [persistent, ttl, geo]
    Index:
      type: object
      description: An index.
      required: [name, type, fields, sparse, state, progress, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        type: {description: Its type., $ref: '#/components/schemas/IndexType'}
        fields:
          type: array
          description: The attributes by which it finds documents.
          items: {type: string, description: A name or a path.}
        sparse: {type: boolean, description: Whether documents are left out in which a field is null or missing.}
        expire_after_s: {type: integer, format: int64, minimum: 0, maximum: 3153600000, description: 'How many seconds after the moment in its field a document is deleted, for type ttl.'}
        stored:
          type: array
          description: Further attributes that its entries carry; missing if there are none.
          items: {type: string, description: A name.}
        state: {type: string, enum: [building, ready], description: 'ready: queries use it.'}
        progress: {type: number, minimum: 0, maximum: 1, description: Which part of the collection is in it.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
    IndexList:
      type: object
      description: The indexes of a collection.
      required: [items]
      properties:
        items:
          type: array
          description: The indexes, in the order of their making.
          items: {$ref: '#/components/schemas/Index'}
    SampledField:
      type: object
      description: A field that some documents have.
      required: [path, documents, types]
      properties:
        path: {type: string, description: Where it is in them.}
        documents: {description: How many of those looked into have it., $ref: '#/components/schemas/Count'}
        types:
          type: object
          description: 'How many have it with each type: `null`, `boolean`, `number`, `string`, `array`, `object`.'
          additionalProperties: {}
        names:
          type: array
          description: |
            The names of the members that lead to it, from the top; absent where its path goes into an array. A name may have a dot in it, so
            two fields may have the same path.
          items: {type: string, description: The name of a member.}
    FieldSample:
      type: object
      description: Which fields documents have.
      required: [sampled, fields]
      properties:
        sampled: {description: How many documents were looked into., $ref: '#/components/schemas/Count'}
        fields:
          type: array
          description: The fields, the most frequent first; 500 at most.
          items: {$ref: '#/components/schemas/SampledField'}
    IndexOnNode:
      type: object
      description: How an index compares with the documents in the replicas of one node.
      required: [node_id, replicas, documents, entries, lacking, surplus, urns]
      properties:
        node_id: {description: The node., $ref: '#/components/schemas/NodeId'}
        replicas: {description: Of how many shards it has replicas., $ref: '#/components/schemas/Count'}
        documents: {description: How many documents it has read., $ref: '#/components/schemas/Count'}
        entries: {description: How many entries the index has., $ref: '#/components/schemas/Count'}
        lacking: {description: How many entries should be there and are not., $ref: '#/components/schemas/Count'}
        surplus: {description: How many entries are there and should not be., $ref: '#/components/schemas/Count'}
        urns:
          type: array
          description: Some documents whose entries are wrong.
          items: {$ref: '#/components/schemas/UrnText'}
    IndexVerified:
      type: object
      description: Whether an index has what the documents say.
      required: [sound, nodes, missing]
      properties:
        sound: {type: boolean, description: Whether the index is right on all nodes that answered.}
        nodes:
          type: array
          description: What each of them has found.
          items: {$ref: '#/components/schemas/IndexOnNode'}
        missing:
          type: array
          description: Nodes that did not answer.
          items: {$ref: '#/components/schemas/NodeId'}
    CollectionSchemaChange:
      type: object
      description: What the documents of a collection have to be like.
      additionalProperties: false
      required: [schema]
      properties:
        schema:
          type: object
          description: |
            A JSON Schema (2020-12). It refers only to its own parts, by pointer, `$id` or `$anchor`. A `default` of an attribute is
            written where that is missing, at any depth. Patterns are those of ECMA-262; `format` asserts nothing by default.
          additionalProperties: {}
        primary_key:
          type: array
          description: The attributes that the key of a document is made of, so that none is there twice.
          maxItems: 16
          items: {type: string, minLength: 1, maxLength: 254, description: The name of an attribute that has texts or integers.}
        checks:
          type: object
          description: 'Conditions in AQL by their names, in which NEW is the document: `{"positive": "NEW.price > 0"}`.'
          additionalProperties: {}
        generated:
          type: object
          description: 'What is made for attributes that are missing: `now`, the moment as text, or `uuid`, a new uuid.'
          additionalProperties: {}
    CollectionSchema:
      type: object
      description: What the documents of a collection have to be like, and whether they are.
      required: [schema, primary_key, checks, generated, state, violations, violating, created_at]
      properties:
        schema: {type: object, description: The JSON Schema., additionalProperties: {}}
        primary_key:
          type: array
          description: The attributes that keys are made of.
          items: {type: string, description: The name of an attribute.}
        checks: {type: object, description: Conditions in AQL by their names., additionalProperties: {}}
        generated: {type: object, description: What is made for attributes that are missing., additionalProperties: {}}
        state:
          type: string
          enum: [beginning, checking, valid, violated]
          description: |
            `beginning`: some shards do not go by it yet. `checking`: new documents conform, and old ones are being looked at. `valid`:
            all documents conform. `violated`: some old ones do not.
        violations: {description: How many documents are known not to conform., $ref: '#/components/schemas/Count'}
        violating:
          type: array
          description: The first 100 of them.
          items: {$ref: '#/components/schemas/UrnText'}
        created_at: {type: string, format: date-time, description: When the schema was set (RFC 3339).}
    Violation:
      type: object
      description: One thing in a document that the schema of its collection does not allow.
      required: [column, pointer, rule, message]
      properties:
        column: {type: string, description: The attribute that is concerned; empty if it is the document as a whole.}
        pointer: {type: string, description: 'Where in the document, as a JSON pointer (RFC 6901).'}
        rule: {type: string, description: 'What is broken: a keyword of JSON Schema, the name of a check, or `primary_key`.'}
        message: {type: string, description: What is wrong. For people; do not parse it.}
    CollectionList:
      type: object
      description: A page of collections.
      required: [items]
      properties:
        items:
          type: array
          description: The collections, in the order of their names.
          items: {$ref: '#/components/schemas/Collection'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    CollectionCount:
      type: object
      description: How many entities a collection has.
      required: [count, shards]
      properties:
        count: {description: The sum., $ref: '#/components/schemas/Count'}
        shards:
          type: array
          description: The count of each shard, in the order of shard ids.
          items: {$ref: '#/components/schemas/ShardCount'}
    ShardCount:
      type: object
      description: How many entities of a collection a shard has.
      required: [shard_id, count]
      properties:
        shard_id: {type: string, description: The shard.}
        count: {description: How many., $ref: '#/components/schemas/Count'}
    Dropped:
      type: object
      description: What was dropped.
      required: [dropped]
      properties:
        dropped: {description: The name., $ref: '#/components/schemas/Name'}
    EntityList:
      type: object
      description: A page of entities.
      required: [items]
      properties:
        items:
          type: array
          description: The entities, in the order of their uuids.
          items: {$ref: '#/components/schemas/ListedEntity'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    ListedEntity:
      type: object
      description: An entity of a listing.
      required: [urn, version]
      properties:
        urn: {description: Its URN., $ref: '#/components/schemas/Urn'}
        version: {description: Its version., $ref: '#/components/schemas/Version'}
        name: {description: 'Its name, if it has one.', $ref: '#/components/schemas/EntityNameText'}
        doc: {description: 'Its document, unless the listing was asked for versions only.', $ref: '#/components/schemas/Document'}
        cut:
          type: object
          description: 'In a preview: the names of members that are not whole, with their sizes in bytes. Only texts are shortened, others are missing.'
          additionalProperties: {}

    QueryView:
      type: string
      description: How the rows of a query are best shown.
      enum: [table, json, chart, graph, map]
    QueryToSave:
      type: object
      description: A query to save.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, maxLength: 65536, description: Its text.}
        title: {type: string, minLength: 1, maxLength: 200, description: 'What people call it. Without it, its name.'}
        params: {type: object, description: The values that its parameters begin with., additionalProperties: {}}
        view: {description: 'How its rows are shown. Without it, as a table.', $ref: '#/components/schemas/QueryView'}
    SavedQuery:
      type: object
      description: A saved query.
      required: [name, title, query, params, view, changed_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        title: {type: string, description: What people call it.}
        query: {type: string, description: Its text.}
        params: {type: object, description: The values that its parameters begin with., additionalProperties: {}}
        view: {description: How its rows are shown., $ref: '#/components/schemas/QueryView'}
        changed_at: {type: string, format: date-time, description: When it was saved last.}
    SavedQueryList:
      type: object
      description: A page of saved queries.
      required: [items]
      properties:
        items:
          type: array
          description: The queries, in the order of their names.
          items: {$ref: '#/components/schemas/SavedQuery'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    ExportFormat:
      type: string
      description: One JSON array, a JSON value a line, or a table as `themis export` writes it.
      enum: [json, ndjson, csv]
    ExportRequest:
      type: object
      description: A query whose rows are wanted as a file.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, description: The text in AQL.}
        params: {type: object, description: The values of its parameters., additionalProperties: {}}
        namespace: {description: 'Where collections are looked for. Without it, `default`.', $ref: '#/components/schemas/Name'}
        format: {description: 'The format of the file. Without it, ndjson.', $ref: '#/components/schemas/ExportFormat'}
        file_name: {type: string, minLength: 1, maxLength: 255, description: 'What a browser calls the file. Without it, `export` and the format.'}
        separator: {type: string, minLength: 1, maxLength: 1, pattern: '^[,;|\t]$', description: 'What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a comma.'}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark in CSV. Without it, a point.'}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: How many bytes of memory the query may take.}
    FileExport:
      type: object
      description: Where the rows of a query can be downloaded, once.
      required: [path, url, file_name, query_id, expires_at]
      properties:
        path: {type: string, description: The address on the node that answered., x-themis-secret: true}
        url: {type: string, description: The same with the endpoint of that node before it., x-themis-secret: true}
        file_name: {type: string, description: What a browser calls the file.}
        query_id: {description: 'The id of the query, by which it is listed and stopped.', $ref: '#/components/schemas/QueryIdText'}
        expires_at: {type: string, format: date-time, description: Until when the download has to begin.}
    CollectionExportRequest:
      type: object
      description: How a collection is wanted as a file.
      additionalProperties: false
      properties:
        format: {description: 'The format of the file. Without it, ndjson.', $ref: '#/components/schemas/ExportFormat'}
        file_name: {type: string, minLength: 1, maxLength: 255, description: 'What a browser calls the file. Without it, the collection and the format.'}
        separator: {type: string, minLength: 1, maxLength: 1, pattern: '^[,;|\t]$', description: 'What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a comma.'}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark in CSV. Without it, a point.'}
    CollectionExport:
      type: object
      description: Where a collection can be downloaded, once.
      required: [path, url, file_name, expires_at, notes]
      properties:
        path: {type: string, description: The address on the node that answered., x-themis-secret: true}
        url: {type: string, description: The same with the endpoint of that node before it., x-themis-secret: true}
        file_name: {type: string, description: What a browser calls the file.}
        expires_at: {type: string, format: date-time, description: Until when the download has to begin.}
        notes: {type: array, items: {type: string, description: A sentence.}, description: What an import of the file does not bring back.}
    ImportToCreate:
      type: object
      description: A file that is to be imported.
      additionalProperties: false
      required: [file_name, size]
      properties:
        file_name: {type: string, minLength: 1, maxLength: 255, description: What the file is called.}
        size: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How many bytes it has. An empty file is refused.}
    ImportPart:
      type: object
      description: A part of a file.
      additionalProperties: false
      required: [part, data]
      properties:
        part: {type: integer, format: int32, minimum: 0, maximum: 2147483647, description: 'Which part it is, from 0.'}
        data: {type: string, minLength: 1, description: 'Its bytes in base64: as many as the import says, in the last part the rest.'}
    ImportFormat:
      type: string
      description: Whether a text is a table with separators, or JSON.
      enum: [csv, json]
    ImportDuplicates:
      type: string
      description: What becomes of a row whose key another document has. It is rejected, left out, takes its place, or is added to it.
      enum: [fail, skip, replace, merge]
    ImportSettings:
      type: object
      description: The options of `themis import`. How a file is written is found out where they do not say it.
      additionalProperties: false
      properties:
        key:
          type: array
          description: 'The columns that name each document. Without them its `_key` or `_id` does, else a uuid made from the row.'
          items: {type: string, description: A column.}
        edge_from: {type: string, minLength: 1, description: 'To make edges, the column with their beginnings; `airports/origin` says that it has keys of airports.'}
        edge_to: {type: string, minLength: 1, description: 'The column with the ends of edges, likewise. The two go together.'}
        on_duplicate: {description: 'What happens if another document has the key. Without it, the row is rejected.', $ref: '#/components/schemas/ImportDuplicates'}
        table: {type: boolean, description: 'Whether a new collection takes only rows with these columns, and of their types.'}
        model: {description: 'The model of a new collection. Without it, graph for edges, timeseries for points, relational for a table, else document.', $ref: '#/components/schemas/Model'}
        reject_faulty: {type: boolean, description: 'Whether rows that do not fit the table are rejected without a question.'}
        format: {description: 'What the file is, if neither name nor content tell.', $ref: '#/components/schemas/ImportFormat'}
        encoding: {type: string, minLength: 1, maxLength: 64, description: 'How its text is written, such as cp1250 or shift_jis.'}
        separator: {type: string, minLength: 1, maxLength: 8, description: 'What stands between cells; the word tab for a tab.'}
        header: {type: integer, format: int32, minimum: 0, maximum: 2147483647, description: 'The row with the names of the columns, from 1; 0 if there is none.'}
        last_row: {type: integer, format: int32, minimum: 1, maximum: 2147483647, description: The row below which all is left out.}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark, a point or a comma.'}
        dates: {type: string, pattern: '^(day|month|year)-first$', description: 'How 1/2/2024 is meant: `day-first`, `month-first` or `year-first`.'}
        types: {type: object, description: 'What columns are, by their names: text, number, fraction, boolean, date or json.', additionalProperties: {}}
        nulls:
          type: array
          description: What stands for no value, beside empty cells.
          items: {type: string, description: The text of a cell.}
        sheet: {type: string, minLength: 1, description: The sheet of a workbook.}
        records: {type: string, minLength: 1, description: The member of a JSON object that has the records.}
    ImportToPreview:
      type: object
      description: How a file is read for a preview.
      additionalProperties: false
      properties:
        options: {description: How it is read., $ref: '#/components/schemas/ImportSettings'}
    ImportToStart:
      type: object
      description: Where the rows of a file go, and how it is read.
      additionalProperties: false
      required: [collection]
      properties:
        collection: {description: Where to; it is made if there is none., $ref: '#/components/schemas/Name'}
        namespace: {description: 'Where that is. Without it, `default`.', $ref: '#/components/schemas/Name'}
        options: {description: How it is read and stored. Those of a preview are not remembered., $ref: '#/components/schemas/ImportSettings'}
    ImportState:
      type: string
      description: |
        Parts are missing (`receiving`), or all are there (`received`). The node works on a preview (`reading`) or stores rows
        (`loading`). The others say how that has ended.
      enum: [receiving, received, reading, previewed, unclear, loading, done, failed, cancelled]
    FileImport:
      type: object
      description: A file on its way into a collection.
      required: [import_id, file_name, size, part_bytes, parts, parts_received, state, questions]
      properties:
        import_id: {type: string, description: Its id.}
        file_name: {type: string, description: What the file is called.}
        size: {description: How many bytes it has., $ref: '#/components/schemas/Count'}
        part_bytes: {description: How many bytes each part but the last has., $ref: '#/components/schemas/Count'}
        parts: {description: How many parts there are., $ref: '#/components/schemas/Count'}
        parts_received: {description: How many of them are here., $ref: '#/components/schemas/Count'}
        state: {description: How far it is., $ref: '#/components/schemas/ImportState'}
        questions:
          type: array
          description: What has to be said if it is `unclear`. Answers may lead to further questions.
          items: {$ref: '#/components/schemas/ImportQuestion'}
        preview: {description: 'What the file becomes, when a preview has ended well.', $ref: '#/components/schemas/ImportPreview'}
        progress: {description: 'What became of the rows, from the first that were stored on.', $ref: '#/components/schemas/ImportProgress'}
        error: {type: string, description: Why it has `failed`. For people.}
    ImportQuestion:
      type: object
      description: Something in a file that can be read in several ways.
      required: [text, choices]
      properties:
        text: {type: string, description: What is unclear. For people.}
        choices:
          type: array
          description: The ways to read it.
          items: {$ref: '#/components/schemas/ImportChoice'}
    ImportChoice:
      type: object
      description: A way to read something, and the option that says so.
      required: [meaning, option, value]
      properties:
        meaning: {type: string, description: What comes of it. For people.}
        option: {type: string, description: 'The member of the options to set, such as `dates` or `last_row`.'}
        value: {description: 'What to set it to. For `types` an object and for `nulls` a list, to be added to what the option has.'}
    ImportPreview:
      type: object
      description: What a file becomes.
      required: [about, rows, columns, notes, faulty, faulty_rows]
      properties:
        about: {type: string, description: 'What the file is, such as its encoding and separator. For people.'}
        rows: {description: 'How many rows it has, faulty ones included.', $ref: '#/components/schemas/Count'}
        columns:
          type: array
          description: 'The members of its documents, 2,000 at most; of JSON, those of the first 1,000 records.'
          items: {$ref: '#/components/schemas/ImportColumn'}
        notes:
          type: array
          description: What is left out, and what was taken for granted.
          items: {type: string, description: A note. For people.}
        faulty: {description: 'How many rows will be rejected, whatever the collection holds.', $ref: '#/components/schemas/Count'}
        faulty_rows:
          type: array
          description: The first 20 of them.
          items: {$ref: '#/components/schemas/RejectedRow'}
    ImportColumn:
      type: object
      description: What a column becomes.
      required: [name, type, examples, notes]
      properties:
        name: {type: string, description: The name of the member.}
        type: {type: string, description: 'What it is, such as text, number or date. For people.'}
        examples:
          type: array
          description: Up to three of its values.
          items: {$ref: '#/components/schemas/ImportExample'}
        notes:
          type: array
          description: What is worth knowing of it.
          items: {type: string, description: A note. For people.}
    ImportExample:
      type: object
      description: A value of a column, cut to 200 characters.
      required: [written, stored]
      properties:
        written: {type: string, description: As the file has it.}
        stored: {type: string, description: 'As it is stored: a text as it is, anything else in JSON.'}
    ImportProgress:
      type: object
      description: What became of the rows of a file so far.
      required: [share, written, unchanged, skipped, rejected, rejected_rows, notes]
      properties:
        share: {type: number, minimum: 0, maximum: 1, description: How much of the file is done.}
        written: {description: How many rows were stored., $ref: '#/components/schemas/Count'}
        unchanged: {description: How many were there already., $ref: '#/components/schemas/Count'}
        skipped: {description: 'How many were left out, for their keys were taken.', $ref: '#/components/schemas/Count'}
        rejected: {description: How many were rejected., $ref: '#/components/schemas/Count'}
        rejected_rows:
          type: array
          description: The first 20 of those.
          items: {$ref: '#/components/schemas/RejectedRow'}
        notes:
          type: array
          description: What is left out, and what was taken for granted.
          items: {type: string, description: A note. For people.}
    RejectedRow:
      type: object
      description: A row that is not stored.
      required: [row, reason, record]
      properties:
        row: {description: 'Its number, as spreadsheets count.', $ref: '#/components/schemas/Count'}
        reason: {type: string, description: Why. For people.}
        record: {type: string, description: 'What it holds, in JSON, cut to 1,000 characters.'}
    RejectList:
      type: object
      description: A page of rows that are not stored.
      required: [items]
      properties:
        items:
          type: array
          description: The rows, in the order of the file.
          items: {$ref: '#/components/schemas/RejectedRow'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    GraphEdges:
      type: object
      description: A collection of edges in a graph.
      required: [collection, from, to]
      properties:
        collection: {description: Its name., $ref: '#/components/schemas/Name'}
        from:
          type: array
          description: The collections of the entities at which its edges begin.
          items: {$ref: '#/components/schemas/Name'}
        to:
          type: array
          description: The collections of the entities at which its edges end.
          items: {$ref: '#/components/schemas/Name'}
    Graph:
      type: object
      description: A graph.
      required: [name, namespace, edge_definitions, orphan_collections, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        namespace: {description: The namespace it is in., $ref: '#/components/schemas/Name'}
        edge_definitions:
          type: array
          description: Its collections of edges.
          items: {$ref: '#/components/schemas/GraphEdges'}
        orphan_collections:
          type: array
          description: Collections of entities that need not have edges.
          items: {$ref: '#/components/schemas/Name'}
        created_at: {type: string, format: date-time, description: When it was created.}
    GraphList:
      type: object
      description: A page of graphs.
      required: [items]
      properties:
        items:
          type: array
          description: The graphs, in the order of their names.
          items: {$ref: '#/components/schemas/Graph'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    EdgeDefinition:
      type: object
      description: A collection of edges for a graph, and what they lead from and to.
      additionalProperties: false
      required: [collection, from, to]
      properties:
        collection: {description: Its name., $ref: '#/components/schemas/Name'}
        from:
          type: array
          description: The collections of the entities at which its edges begin.
          items: {$ref: '#/components/schemas/Name'}
        to:
          type: array
          description: The collections of the entities at which its edges end.
          items: {$ref: '#/components/schemas/Name'}
    GraphCreate:
      type: object
      description: A graph to create.
      additionalProperties: false
      required: [name, edge_definitions]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        edge_definitions:
          type: array
          description: Its collections of edges.
          items: {$ref: '#/components/schemas/EdgeDefinition'}
        orphan_collections:
          type: array
          description: Collections of entities that need not have edges.
          items: {$ref: '#/components/schemas/Name'}
    EdgeDirection:
      type: string
      description: How edges are followed; outbound is from `_from` to `_to`.
      enum: [outbound, inbound, any]
    VectorSearch:
      type: object
      description: The vector to compare with, how many are wanted, and where to look.
      additionalProperties: false
      required: [embedding]
      properties:
        embedding:
          type: array
          description: The vector.
          minItems: 1
          maxItems: 16384
          items: {type: number, description: One of its numbers.}
        k: {type: integer, format: int32, minimum: 1, maximum: 10000, description: 'How many are answered at most. Without it, 10.'}
        filter:
          type: object
          description: |
            What the documents must have: values by names or paths (`address.city`), or objects of comparisons: `{"year": {"$gte": 2020}}`
            with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges match only values of the bound's type. `$and` and `$or`
            join arrays of filters, `$not` negates a filter or comparisons. At most 256 comparisons, nested 16 deep.
          additionalProperties: {}
        collection: {description: 'Where to look. Without it, in all collections of model vector.', $ref: '#/components/schemas/Name'}
        attribute: {type: string, minLength: 1, maxLength: 1024, description: 'The attribute that has the vectors. Without it, `embedding`.'}
        metric: {description: 'How two vectors are compared. Without it, cosine.', $ref: '#/components/schemas/VectorMetric'}
        recall:
          type: number
          exclusiveMinimum: 0
          maximum: 1
          description: |
            Which part of the nearest has to be found on average: with 1 all of them. Without it, 0.95. Up to some ten thousand vectors all
            are found in any case.
        text:
          type: string
          maxLength: 10000
          description: |
            Words to look for as well. The nearest and the best by BM25 are then merged by their ranks: the score is the sum of
            1 / (60 + rank) over both lists.
        text_attribute: {type: string, minLength: 1, maxLength: 1024, description: 'The attribute that has the texts. Without it, `text`.'}
        analyzer: {type: string, maxLength: 100, description: 'What makes words of texts, such as `text_de`. Without it, `text_en`.'}
        namespace: {description: 'Where the collection is. Without it, `default`.', $ref: '#/components/schemas/Name'}
    VectorMetric:
      type: string
      description: |
        How two vectors are compared, and the score: `cosine` is their cosine, `dot` the sum of their products, `l2` 1 / (1 + distance).
        A greater score is nearer in each.
      enum: [cosine, dot, l2]
    VectorMatch:
      type: object
      description: An entity that is near.
      required: [uuid, score, urn, doc]
      properties:
        uuid: {type: string, description: Its uuid.}
        score: {type: number, description: How near it is.}
        urn: {description: Its URN., $ref: '#/components/schemas/UrnText'}
        doc: {type: object, description: 'The document as AQL has it, without the vector.', additionalProperties: {}}
        key: {type: string, description: 'Its name, or its uuid if it has none. Nodes before release 0.4 leave it out.'}
    VectorMatches:
      type: object
      description: What a search has found.
      required: [results]
      properties:
        results:
          type: array
          description: The nearest first.
          items: {$ref: '#/components/schemas/VectorMatch'}
    Lines:
      type: string
      description: Lines of InfluxDB's line protocol.
    InfluxdbHealth:
      type: object
      description: What InfluxDB answers to a health check.
      required: [name, status, version]
      properties:
        name: {type: string, description: Always `influxdb`.}
        status: {type: string, description: Always `pass`.}
        version: {type: string, description: The release of InfluxDB whose write API is served.}
    InfluxdbForm:
      type: string
      description: A URL-encoded form with a statement of InfluxQL as `q`.
    InfluxdbResults:
      type: object
      description: What InfluxDB answers to a statement.
      required: [results]
      properties:
        results:
          type: array
          description: One result.
          items: {type: object, description: Its `statement_id` and any `series`., additionalProperties: {}}
    InfluxdbVersion:
      type: object
      description: What InfluxDB answers to a verbose ping.
      required: [version]
      properties:
        version: {type: string, description: The release of InfluxDB whose write API is served.}
    PrometheusMessage:
      type: string
      description: A message of Prometheus in Protocol Buffers.
    PointsToAppend:
      type: object
      description: Points of some series of a collection.
      additionalProperties: false
      required: [collection, series]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        series:
          type: array
          description: The series with their points.
          minItems: 1
          maxItems: 100000
          items: {$ref: '#/components/schemas/SeriesToAppend'}
        unit: {description: 'What a number stands for that is a time. Without it, ms.', $ref: '#/components/schemas/TimeUnit'}
        namespace: {description: 'Where the collection is. Without it, `default`.', $ref: '#/components/schemas/Name'}
    SeriesToAppend:
      type: object
      description: Points of one series, in columns.
      additionalProperties: false
      required: [time, values]
      properties:
        tags:
          type: object
          description: The texts by names that tell this series from others. Without them, the one that has none.
          additionalProperties: {}
        time:
          type: array
          description: When each point is.
          maxItems: 100000
          items: {description: 'A number of milliseconds since 1970 (or what `unit` says), or a text as ISO 8601 has it.'}
        values:
          type: object
          description: |
            For each field an array with its value at each of the times: numbers, texts or booleans, and null where there is none.
          additionalProperties: {}
        infinite_fields:
          type: array
          description: The fields in whose values the texts `Infinity` and `-Infinity` stand for those numbers.
          items: {type: string, description: The name of a field.}
    TimeUnit:
      type: string
      description: What a time that is a number counts, since 1970.
      enum: [s, ms, us, ns]
    PointsAppended:
      type: object
      description: What was appended.
      required: [points]
      properties:
        points: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How many points.}
    PointsQuery:
      type: object
      description: Which series, which time, and what of it.
      additionalProperties: false
      required: [collection]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        tags:
          type: object
          description: 'What the series must have: by the name of each tag a text, or an array of texts of which it is one. Without it, all.'
          additionalProperties: {}
        from: {description: 'The first time: a number, a text as ISO 8601 has it, or one like `-1h`, for an hour ago. Without it, from the first point on.'}
        to: {description: 'The time behind the last, likewise. Without it, up to the last point.'}
        fields:
          type: array
          description: The fields that are wanted. Without it, all.
          minItems: 1
          maxItems: 1000
          items: {type: string, description: A name.}
        every: {type: string, maxLength: 100, description: 'How long windows are: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Without it, one window for the whole time.'}
        aggregates:
          type: array
          description: |
            What is answered of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, `rate`, `increase`,
            `delta`, or a percentile like `p99`. The answer has `usage_avg` of `usage`. Without it, the points as they are.
          minItems: 1
          maxItems: 20
          items: {type: string, description: One of them.}
        fill: {description: 'What windows without points have: `null`, `previous`, `linear` or a number; `previous` and `linear` look beyond `from` and `to`. Without it, they are left out.'}
        by:
          type: array
          description: The tags by which series are taken together; an empty one makes one series of all. Without it, each stays alone.
          maxItems: 64
          items: {type: string, description: The name of a tag.}
        zone: {type: string, maxLength: 100, description: 'The time zone by whose clock windows begin, such as `Europe/Berlin`. Without it, UTC.'}
        unit: {description: 'What a number stands for that is a time, here and in the answer. Without it, ms.', $ref: '#/components/schemas/TimeUnit'}
        namespace: {description: 'Where the collection is. Without it, `default`.', $ref: '#/components/schemas/Name'}
    PointsDownsampling:
      type: object
      description: Which points, which windows, and where they go.
      additionalProperties: false
      required: [collection, into, every, aggregates]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        into: {description: 'Another one, in the same namespace.', $ref: '#/components/schemas/Name'}
        every: {type: string, maxLength: 100, description: 'How long windows are: `5m`, `1h`, `1d`.'}
        aggregates:
          type: array
          description: |
            What is kept of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, or a percentile like
            `p99`. `usage` becomes `usage_avg`.
          minItems: 1
          maxItems: 20
          items: {type: string, description: One of them.}
        from: {description: 'A time in the first window: milliseconds, a text as ISO 8601 has it, or one like `-1h`. Without it, from the first point on.'}
        to: {description: 'A time in the window behind the last, likewise. Without it, up to the last point.'}
        by:
          type: array
          description: The tags by which series are taken together. Without it, each stays alone.
          maxItems: 64
          items: {type: string, description: The name of a tag.}
        zone: {type: string, maxLength: 100, description: 'The time zone by whose clock windows begin. Without it, UTC.'}
        namespace: {description: 'Where the collections are. Without it, `default`.', $ref: '#/components/schemas/Name'}
    SeriesFound:
      type: object
      description: Points of one series, in columns.
      required: [tags, time, values]
      properties:
        tags: {type: object, description: The tags of the series., additionalProperties: {}}
        time:
          type: array
          description: When each point is, or its window begins; ascending.
          items: {type: integer, format: int64, minimum: -9007199254740991, maximum: 9007199254740991, description: 'A number of milliseconds since 1970, or of `unit` if that is `s` or `us`.'}
        values:
          type: object
          description: For each field an array with its value at each of the times, null where there is none.
          additionalProperties: {}
        time_ns:
          type: array
          description: |
            With the unit `ns`, the exact times. They are too large for the numbers of many JSON parsers, so they are texts, and `time`
            has milliseconds. The SDK for Python puts them into `time`, as integers.
          items: {type: string, description: 'Nanoseconds since 1970, in decimal digits.'}
        infinite_fields:
          type: array
          description: |
            The numeric fields that have infinite values, which JSON has no numbers for: in `values` they are the texts `Infinity` and
            `-Infinity`. The SDK for Python turns them into floats.
          items: {type: string, description: The name of a field.}
    PointsFound:
      type: object
      description: What was found.
      required: [series]
      properties:
        series:
          type: array
          description: The series that have points, each once.
          items: {$ref: '#/components/schemas/SeriesFound'}
    GraphTraversal:
      type: object
      description: Where to begin, how far to go, and along which edges.
      additionalProperties: false
      required: [start]
      properties:
        start: {type: string, minLength: 1, description: 'The entity to begin at: its URN, or its collection and key as in `airports/JFK`.'}
        max_depth: {type: integer, format: int32, minimum: 1, maximum: 1000000, description: 'How many edges away an entity may be. Without it, 3.'}
        edge_type: {description: 'The collection of the edges to follow. Without it, all collections of model graph in the namespace.', $ref: '#/components/schemas/Name'}
        min_depth: {type: integer, format: int32, minimum: 1, maximum: 1000000, description: 'How many edges away it must be. Without it, 1.'}
        direction: {description: 'How edges are followed. Without it, outbound.', $ref: '#/components/schemas/EdgeDirection'}
        limit: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'How many entities are answered at most. Without it, all; more than 100,000 are an error.'}
        ids: {type: boolean, description: 'Whether entities are answered by collection and key, as in `airports/JFK`, instead of by URN. Without it, false.'}
        namespace: {description: 'Where collections are looked for, unless `start` is a URN and names another. Without it, `default`.', $ref: '#/components/schemas/Name'}
    GraphNodes:
      type: object
      description: What a traversal has met.
      required: [nodes]
      properties:
        nodes:
          type: array
          description: The entities, the nearest first.
          items: {type: string, description: 'The URN of an entity, or with `ids` its collection and key.'}
    GraphPathSearch:
      type: object
      description: Two entities, and which paths between them are wanted.
      additionalProperties: false
      required: [start, target]
      properties:
        start: {type: string, minLength: 1, description: 'Where the paths begin: a URN, or a collection and a key as in `airports/JFK`.'}
        target: {type: string, minLength: 1, description: 'Where they end, likewise.'}
        k: {type: integer, format: int32, minimum: 1, maximum: 1000, description: 'How many paths are answered at most. Without it, 1.'}
        weight: {type: string, minLength: 1, description: 'The attribute of edges whose sum is to be least; an edge without it weighs 1. Without it, the fewest edges are best.'}
        edge_type: {description: 'The collection of the edges to follow. Without it, all collections of model graph in the namespace.', $ref: '#/components/schemas/Name'}
        direction: {description: 'How edges are followed. Without it, outbound.', $ref: '#/components/schemas/EdgeDirection'}
        namespace: {description: 'Where collections are looked for, unless `start` is a URN and names another. Without it, `default`.', $ref: '#/components/schemas/Name'}
    GraphPath:
      type: object
      description: A path from one entity to another.
      required: [nodes, edges, weight]
      properties:
        nodes:
          type: array
          description: The URNs of the entities, from the start to the target.
          items: {$ref: '#/components/schemas/UrnText'}
        edges:
          type: array
          description: The URNs of the edges between them.
          items: {$ref: '#/components/schemas/UrnText'}
        weight: {type: number, description: 'What its edges weigh together; without a `weight`, how many there are.'}
        node_ids:
          type: array
          description: The entities by collection and key, as in `airports/JFK`. Nodes before release 0.4 leave it out.
          items: {type: string, description: The `_id` of an entity.}
        edge_ids:
          type: array
          description: The edges by collection and key, likewise.
          items: {type: string, description: The `_id` of an edge.}
    GraphPathList:
      type: object
      description: Paths.
      required: [paths]
      properties:
        paths:
          type: array
          description: The paths, the best first.
          items: {$ref: '#/components/schemas/GraphPath'}
    QueryRequest:
      type: object
      description: A query.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, description: The text in AQL.}
        params:
          type: object
          description: The values of its parameters, `@name` under `name`; the name of a collection, `@@name`, under `@name`.
          additionalProperties: {}
        namespace: {description: 'Where collections are looked for. Without it, `default`.', $ref: '#/components/schemas/Name'}
        batch_size: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'How many rows an answer has at most. Without it, 1000.'}
        query_id: {description: 'An id for the query, so that it can be stopped before it answers. Without it, the server makes one.', $ref: '#/components/schemas/QueryIdText'}
        options: {description: How to carry it out., $ref: '#/components/schemas/QueryOptions'}
    QueryOptions:
      type: object
      description: How to carry out a query; what is not named is as the server is configured.
      additionalProperties: false
      properties:
        full_count: {type: boolean, description: Whether to say in `stats.full_count` how many rows there would be without the last LIMIT.}
        count: {type: boolean, description: 'Whether to say in `count` how many rows there are in all, which computes them all first.'}
        profile: {type: boolean, description: Whether to measure each step.}
        stream: {type: boolean, description: 'Whether rows are computed as they are fetched. Without it, they are.'}
        max_runtime_ms: {type: integer, format: int64, minimum: 1, maximum: 86400000, description: 'After how many milliseconds of work the query is ended.'}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: How many bytes of memory it may take.}
        fail_on_warning: {type: boolean, description: Whether a warning ends the query as an error.}
        max_warning_count: {type: integer, format: int32, minimum: 0, maximum: 1000, description: 'How many warnings are answered at most. Without it, 10.'}
        consistency: {description: 'How fresh what it reads must be, as for entities. Without it, strong.', $ref: '#/components/schemas/ReadLevel'}
        max_lag_ms: {type: integer, format: int64, minimum: 0, maximum: 3600000, description: 'With bounded consistency, how far behind a replica may be, in milliseconds. Without it, 5000.'}
        cache: {type: boolean, description: 'Whether what is in memory of earlier questions may be used: whole answers while nothing that they read has changed, and columns. Without it, it may.'}
        idle_ttl_s: {type: integer, format: int32, minimum: 1, maximum: 3600, description: 'After how many seconds a cursor that nobody asks ends. Without it, 60.'}
        optimizer: {description: Which rules the optimiser follows., $ref: '#/components/schemas/QueryOptimizer'}
    QueryOptimizer:
      type: object
      description: Which rules the optimiser follows. No rule ever changes a result.
      additionalProperties: false
      properties:
        rules:
          type: array
          description: '`-name` switches a rule off and `+name` on; `-all` and `+all` all of them. In the order given.'
          items: {type: string, description: A rule with its sign.}
    QueryNext:
      type: object
      description: Which rows of a query are wanted next.
      additionalProperties: false
      properties:
        after: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'How many rows the caller has. The last answer is repeated if that is where it began. Without it, the next rows.'}
        batch_size: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'How many rows an answer has at most. Without it, as before.'}
    QueryResult:
      type: object
      description: Rows of a query.
      required: [query_id, results, extra]
      properties:
        query_id: {description: The id of the query., $ref: '#/components/schemas/QueryIdText'}
        results:
          type: array
          description: The rows, each any JSON value.
          items: {description: A row.}
        cursor: {type: string, description: Where the next rows are fetched; missing with the last ones.}
        count: {description: 'How many rows there are in all, if that was asked.', $ref: '#/components/schemas/Count'}
        extra: {description: What is to be said beside the rows., $ref: '#/components/schemas/QueryExtra'}
    QueryExtra:
      type: object
      description: What is said of a query so far.
      required: [warnings, stats]
      properties:
        warnings:
          type: array
          description: The warnings, in the order in which they came.
          items: {$ref: '#/components/schemas/QueryWarning'}
        stats: {description: What it took., $ref: '#/components/schemas/QueryStats'}
        plan: {description: 'The plan, with what each step did, if that was asked.', $ref: '#/components/schemas/QueryPlan'}
    QueryWarning:
      type: object
      description: A value that could not be had; it is null in the rows.
      required: [code, message]
      properties:
        code: {type: integer, format: int32, description: 'Its number, as in the public table of AQL.', minimum: 1, maximum: 99999}
        message: {type: string, description: What happened. For people.}
    QueryStats:
      type: object
      description: What a query took.
      required: [writes_executed, writes_ignored, documents_scanned, documents_looked_up, execution_time_s, memory_bytes_max]
      properties:
        writes_executed: {description: How many documents it wrote., $ref: '#/components/schemas/Count'}
        writes_ignored: {description: How many it could not write and was told to ignore., $ref: '#/components/schemas/Count'}
        documents_scanned: {description: How many documents it read by going through collections., $ref: '#/components/schemas/Count'}
        documents_looked_up: {description: How many documents it read by their keys., $ref: '#/components/schemas/Count'}
        full_count: {description: 'How many rows there would be without the last LIMIT, if that was asked and there is one.', $ref: '#/components/schemas/Count'}
        execution_time_s: {type: number, description: 'How many seconds it has worked.', minimum: 0}
        memory_bytes_max: {description: How many bytes of memory it has taken at most beyond those of an idle worker., $ref: '#/components/schemas/Count'}
        from_cache: {type: boolean, description: Whether the rows were in memory.}
    QueryPlan:
      type: object
      description: How a query is carried out.
      required: [text, steps, rules, collections, warnings]
      properties:
        text: {type: string, description: 'The plan for people, a step a line.'}
        steps:
          type: array
          description: The steps in the order in which rows pass them; those of subqueries stand deeper, before the step that uses them.
          items: {$ref: '#/components/schemas/QueryStep'}
        rules:
          type: array
          description: The rules that changed the plan.
          items: {type: string, description: The name of a rule.}
        collections:
          type: array
          description: What is read and written.
          items: {$ref: '#/components/schemas/QueryCollection'}
        warnings:
          type: array
          description: Warnings that came while it was planned.
          items: {$ref: '#/components/schemas/QueryWarning'}
    QueryStep:
      type: object
      description: A step of a plan.
      required: [id, depth, operation, text, note]
      properties:
        id: {type: integer, format: int32, description: 'Its number, from 1.', minimum: 1, maximum: 100000}
        depth: {type: integer, format: int32, description: How deep it is nested., minimum: 0, maximum: 1000}
        operation: {type: string, description: 'What it does, in the words of AQL.'}
        text: {type: string, description: 'What it works with, as AQL.'}
        note: {type: string, description: How it is done; may be empty.}
        rows_estimated: {description: 'How many rows it is expected to give, if that can be told.', $ref: '#/components/schemas/Count'}
        rows: {description: 'How many rows it gave, if it was measured.', $ref: '#/components/schemas/Count'}
        time_s: {type: number, description: 'How many seconds it took, those of the steps below it included, if it was measured.', minimum: 0}
        full_scan: {type: boolean, description: 'True where it is planned to read a whole collection, by no key and no index; else absent.'}
    QueryCollection:
      type: object
      description: A collection that a query uses.
      required: [name, access]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        access: {type: string, enum: [read, write], description: What it does with it.}
    QueryList:
      type: object
      description: Queries of several nodes.
      required: [items, missing]
      properties:
        items:
          type: array
          description: The queries.
          items: {$ref: '#/components/schemas/QueryInfo'}
        missing:
          type: array
          description: The nodes that did not answer.
          items: {$ref: '#/components/schemas/NodeId'}
    QueryInfo:
      type: object
      description: A query that runs, or ran.
      required: [query_id, node_id, namespace, query, started_at, running_s, state, rows]
      properties:
        query_id: {description: Its id., $ref: '#/components/schemas/QueryIdText'}
        node_id: {description: The node that runs it., $ref: '#/components/schemas/NodeId'}
        namespace: {description: Its namespace., $ref: '#/components/schemas/Name'}
        query: {type: string, description: 'Its text, cut after 4,096 characters. Values of parameters are never shown.'}
        started_at: {type: string, format: date-time, description: When it began (RFC 3339).}
        running_s: {type: number, description: 'How many seconds ago that was, or how long it took.', minimum: 0}
        state: {type: string, enum: [waiting, running, idle, ended, failed, stopped], description: 'What it does: an idle one waits for somebody to fetch rows.'}
        rows: {description: How many rows it has answered., $ref: '#/components/schemas/Count'}
    QueryStopped:
      type: object
      description: A query that does not run any more.
      required: [query_id, stopped]
      properties:
        query_id: {description: Its id., $ref: '#/components/schemas/QueryIdText'}
        stopped: {type: boolean, description: Whether it ran until now.}
    QueryLanguage:
      type: object
      description: The words of AQL.
      required: [keywords, operations, functions]
      properties:
        keywords:
          type: array
          description: The reserved words, in upper case.
          items: {type: string, description: A word.}
        operations:
          type: array
          description: The operations, in the order in which one learns them.
          items: {$ref: '#/components/schemas/QueryOperation'}
        functions:
          type: array
          description: The functions, by name.
          items: {$ref: '#/components/schemas/QueryFunction'}
    QueryOperation:
      type: object
      description: An operation.
      required: [word, syntax, summary, examples]
      properties:
        word: {type: string, description: What it begins with.}
        syntax:
          type: array
          description: How it is written; there may be several ways.
          items: {type: string, description: A way.}
        summary: {type: string, description: What it does.}
        examples:
          type: array
          description: What queries with it give.
          items: {$ref: '#/components/schemas/QueryExample'}
    QueryFunction:
      type: object
      description: A function.
      required: [name, aliases, family, parameters, summary, examples]
      properties:
        name: {type: string, description: Its name.}
        aliases:
          type: array
          description: Its other names.
          items: {type: string, description: A name.}
        family: {type: string, description: What it is listed under.}
        parameters:
          type: array
          description: 'Its parameters; `name?` may be left out, `name...` stands for any number.'
          items: {type: string, description: A parameter.}
        summary: {type: string, description: What it does.}
        examples:
          type: array
          description: What it gives for what.
          items: {$ref: '#/components/schemas/QueryExample'}
    QueryExample:
      type: object
      description: An expression and its value, or a query and its rows.
      required: [call, value]
      properties:
        call: {type: string, description: An expression or a query.}
        value: {type: string, description: 'Its value, or an array of its rows.'}
    EntityNameText: {type: string, minLength: 1, maxLength: 254, description: A name of an entity.}
    ReadLevel: {type: string, enum: [strong, bounded, eventual], description: How fresh a read must be.}
    QueryIdText: {type: string, description: 'An id of a query: 1 to 128 letters, digits, `.`, `_` and `-`.', minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9._-]+$'}

    Topology:
      type: object
      description: Nodes, shards and the token table.
      required: [epoch, nodes, shards, tokens]
      properties:
        epoch: {description: Its epoch., $ref: '#/components/schemas/Epoch'}
        nodes:
          type: array
          description: The nodes, in the order of their ids.
          items: {$ref: '#/components/schemas/Node'}
        shards:
          type: array
          description: The shards, in the order of their ids.
          items: {$ref: '#/components/schemas/Shard'}
        cluster_id:
          description: Which database this is; nodes before 0.2 do not say.
          $ref: '#/components/schemas/ClusterId'
        tokens:
          type: array
          description: The token table, sorted by token as unsigned numbers (which is the order of the texts). No token occurs twice.
          items:
            type: array
            description: A token and the shard that owns the hashes from the token before up to this one.
            minItems: 2
            maxItems: 2
            prefixItems:
              - $ref: '#/components/schemas/Token'
              - {type: string, description: The shard id.}
            items: false
    Node:
      type: object
      description: A server process.
      required: [node_id, endpoint, datacenter, rack, state, version]
      properties:
        node_id: {type: string, description: Its id.}
        endpoint: {type: string, description: 'Where clients reach it: scheme, host and port.'}
        datacenter: {type: string, description: The datacenter it is in.}
        rack: {type: string, description: The rack it is in.}
        state: {type: string, description: 'What it is doing. leaving: its replicas move to other nodes.', enum: [joining, up, leaving, down]}
        version: {type: string, description: The version of its server.}
        health: {type: string, description: 'healthy; degraded: it serves, but something is wrong with it; down: nothing has been heard of it for longer than its lease.', enum: [healthy, degraded, down]}
        kind: {type: string, description: 'data: it holds replicas that vote; read_replica: it holds copies for bounded and eventual reads, and never leads.', enum: [data, read_replica]}
    Shard:
      type: object
      description: A Raft group.
      required: [shard_id, leader, replicas]
      properties:
        shard_id: {type: string, description: Its id.}
        leader: {type: [string, 'null'], description: 'The node that leads it, null while there is none.'}
        leader_term: {description: The Raft term in which that node leads; missing while there is no leader., $ref: '#/components/schemas/Count'}
        replicas:
          type: array
          description: The nodes that have a replica.
          items: {$ref: '#/components/schemas/Replica'}
    Replica:
      type: object
      description: A replica of a shard.
      required: [node_id, role]
      properties:
        node_id: {type: string, description: The node it is on.}
        role: {type: string, description: Whether it votes., enum: [voter, learner]}

    VersionInfo:
      type: object
      description: What the server is and can do.
      required: [server, api, features]
      properties:
        server: {type: string, description: The version of the server.}
        api: {type: string, description: 'The version of this API, major.minor.'}
        features:
          type: array
          description: The features it has, in no order that matters.
          items: {type: string, description: The name of a feature.}
    ClusterId:
      type: string
      description: |
        Drawn at random when a database is formed, and never changed. It tells one from another that happens to answer at the
        same address; it is no secret, and proves nothing.
      pattern: '^[0-9a-f]{1,64}$'
      examples: [9f3c52ab01d47e60]

    Health:
      type: object
      description: That all is well.
      required: [status]
      properties:
        status: {type: string, description: Always ok; anything else is a Problem., const: ok}
        cluster_id:
          description: Which database the node belongs to, once it knows; nodes before 0.2 do not say.
          $ref: '#/components/schemas/ClusterId'

    AdminTopology:
      type: object
      description: The shards as an operator sees them.
      required: [epoch, shards]
      properties:
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        shards:
          type: array
          description: The shards, in the order of their ids.
          items: {$ref: '#/components/schemas/AdminShard'}
        unreachable:
          type: array
          description: The nodes that are down; missing if none is.
          items: {$ref: '#/components/schemas/UnreachableNode'}
    AdminShard:
      type: object
      description: A shard as an operator sees it.
      required: [shard_id, primary_endpoint, replicas, health, datacenter, token_ranges, key_count]
      properties:
        shard_id: {type: string, description: Its id.}
        primary_endpoint: {type: [string, 'null'], description: 'The endpoint of its leader, null while there is none.'}
        replicas:
          type: array
          description: The endpoints of all its replicas, the leader's included.
          items: {type: string, description: An endpoint.}
        health: {type: string, description: 'healthy: all replicas are up; degraded: some are not; down: there is no leader.', enum: [healthy, degraded, down]}
        datacenter: {type: string, description: The datacenter of its leader.}
        token_ranges:
          type: array
          description: Which hashes it owns, as ranges that do not touch, sorted.
          items: {$ref: '#/components/schemas/TokenRange'}
        key_count: {description: 'How many entities it has; 0 also where that is not known, see key_count_known.', $ref: '#/components/schemas/Count'}
        key_count_known: {type: boolean, description: Whether key_count was learned; missing means yes.}
    TokenRange:
      type: object
      description: A range of hashes, both ends included. A range never wraps around.
      required: [start, end]
      properties:
        start: {description: The first hash., $ref: '#/components/schemas/Token'}
        end: {description: The last hash., $ref: '#/components/schemas/Token'}
    NodeHistory:
      type: object
      description: What a node has done.
      required: [node_id, timestamps, figures]
      properties:
        node_id: {description: The node., $ref: '#/components/schemas/NodeId'}
        timestamps:
          type: array
          description: When the time of each row ended, in milliseconds since 1970.
          items: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: A moment.}
        figures:
          type: object
          description: |
            For each figure an array with its value in each row, null where it is not known: `requests_per_s`, `errors_per_s`, `p50_ms`, `p95_ms`,
            `p99_ms`, `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`, `cpu_cores`, `rss_bytes`, `disk_free_bytes`,
            `event_loop_lag_p99_ms`, and `lag_entries`: the most entries by which a reachable follower of a shard that the node leads is behind
            (null if there is no such follower).
          additionalProperties: {}
    AdminHistory:
      type: object
      description: What all nodes have done in a span of time.
      required: [step_ms, nodes, missing]
      properties:
        step_ms: {type: integer, format: int32, minimum: 1, maximum: 600000, description: 'For how long a row stands, in milliseconds.'}
        nodes:
          type: array
          description: The nodes that answered.
          items: {$ref: '#/components/schemas/NodeHistory'}
        missing:
          type: array
          description: Nodes that did not answer.
          items: {$ref: '#/components/schemas/NodeId'}
    AdminMetrics:
      type: object
      description: Figures for a dashboard.
      required: [timestamp_ms, interval_ms, query_latency_p95, throughput, operations, storage, raft, process]
      properties:
        node_id: {type: string, description: The node whose figures they are.}
        timestamp_ms: {description: 'When they were taken, in milliseconds since 1970.', $ref: '#/components/schemas/Count'}
        interval_ms: {description: The distance of the points of a series in milliseconds., $ref: '#/components/schemas/Count'}
        query_latency_p95:
          type: array
          description: The 95th percentile of request latency in milliseconds, the oldest point first.
          items: {$ref: '#/components/schemas/Point'}
        throughput:
          type: array
          description: Requests per second, the oldest point first.
          items: {$ref: '#/components/schemas/Point'}
        operations:
          type: array
          description: Totals since the start, by operation, in the order of their names.
          items: {$ref: '#/components/schemas/OperationFigures'}
        storage: {description: Of the storage engine., $ref: '#/components/schemas/Figures'}
        raft: {description: Of the Raft groups on this node., $ref: '#/components/schemas/Figures'}
        process: {description: Of the process., $ref: '#/components/schemas/Figures'}
        history: {description: What `span` or `nodes` have asked for., $ref: '#/components/schemas/AdminHistory'}
    Point:
      type: object
      description: A point of a series.
      required: [timestamp, value]
      properties:
        timestamp: {description: Milliseconds since 1970., $ref: '#/components/schemas/Count'}
        value: {type: number, format: double, description: The value over the interval that ends there.}
    OperationFigures:
      type: object
      description: Figures of one operation.
      required: [operation, requests, errors, p50_ms, p95_ms, p99_ms]
      properties:
        operation: {type: string, description: The operationId.}
        requests: {description: Requests answered., $ref: '#/components/schemas/Count'}
        errors: {description: Answers with a status of 500 or more., $ref: '#/components/schemas/Count'}
        p50_ms: {type: number, format: double, description: The median latency in milliseconds.}
        p95_ms: {type: number, format: double, description: The 95th percentile in milliseconds.}
        p99_ms: {type: number, format: double, description: The 99th percentile in milliseconds.}

    UnreachableNode:
      type: object
      description: A node that was asked and did not answer.
      required: [node_id]
      properties:
        node_id: {type: string, description: Its id.}
        since: {type: string, format: date-time, description: Since when the answering node has not reached it (RFC 3339); missing if that is not known.}
    HealthCounts:
      type: object
      description: How many there are, by their health.
      required: [total, healthy, degraded, down]
      properties:
        total: {description: All of them., $ref: '#/components/schemas/Count'}
        healthy: {description: Those with which all is well., $ref: '#/components/schemas/Count'}
        degraded: {description: Those that serve although something is wrong., $ref: '#/components/schemas/Count'}
        down: {description: Those that do not serve., $ref: '#/components/schemas/Count'}
    MetadataStatus:
      type: object
      description: Where topology and catalogue are kept, and whether they can be changed.
      required: [store, available, leader, members]
      properties:
        store: {type: string, description: 'embedded: in a Raft group of the cluster; etcd: in an etcd cluster.', enum: [embedded, etcd]}
        available: {type: boolean, description: Whether it can be changed now.}
        why: {type: string, description: Why it cannot be changed; missing while it can.}
        leader: {type: [string, 'null'], description: 'Embedded: the node that leads its group, null while there is none. etcd: null.'}
        members:
          type: array
          description: The members of its group as the topology wants them; empty with etcd.
          items: {$ref: '#/components/schemas/Replica'}
    ClusterStatus:
      type: object
      description: The state of the cluster.
      required: [cluster, node_id, epoch, replicas, coordinator, nodes, shards, metadata, unsettled, findings]
      properties:
        cluster: {type: string, description: Its name.}
        node_id: {type: string, description: The node that answered.}
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        replicas: {type: integer, format: int32, description: How many voting replicas each shard shall have., minimum: 1, maximum: 9}
        coordinator: {type: [string, 'null'], description: 'The node that places replicas and balances leaders, null while there is none.'}
        nodes: {description: The nodes., $ref: '#/components/schemas/HealthCounts'}
        shards: {description: 'The shards. degraded: a replica is missing or down; down: there is no leader.', $ref: '#/components/schemas/HealthCounts'}
        metadata: {description: The metadata., $ref: '#/components/schemas/MetadataStatus'}
        unsettled:
          type: array
          description: The shards whose replicas are not yet where the topology wants them, and `metadata` if that is so of its group.
          items: {type: string, description: A shard id.}
        findings:
          type: array
          description: What an operator should look at, the gravest first. For people; do not parse it.
          items: {type: string, description: One sentence.}
        unreachable:
          type: array
          description: The nodes that the answering node does not reach; missing if it reaches all.
          items: {$ref: '#/components/schemas/UnreachableNode'}
    ReplicaCounts:
      type: object
      description: The replicas that a node holds.
      required: [voters, learners, leaders, lagging]
      properties:
        voters: {description: Those that vote., $ref: '#/components/schemas/Count'}
        learners: {description: Those that only follow., $ref: '#/components/schemas/Count'}
        leaders: {description: Those that lead., $ref: '#/components/schemas/Count'}
        lagging: {description: Those that are far behind their leader., $ref: '#/components/schemas/Count'}
    DiskStatus:
      type: object
      description: The disk of a node's data directory.
      required: [free_bytes]
      properties:
        free_bytes: {description: How much of it is free., $ref: '#/components/schemas/Count'}
    ClusterNode:
      type: object
      description: A node as an operator sees it.
      required: [node_id, endpoint, peer, datacenter, rack, kind, state, health, reasons, version, reachable, replicas]
      properties:
        node_id: {type: string, description: Its id.}
        endpoint: {type: string, description: 'Where clients reach it: scheme, host and port.'}
        peer: {type: string, description: 'Where the other nodes reach it: host and port; empty if it has no peer port.'}
        datacenter: {type: string, description: The datacenter it is in.}
        rack: {type: string, description: The rack it is in.}
        kind: {type: string, description: What it is for., enum: [data, read_replica]}
        state: {type: string, description: What it is doing., enum: [joining, up, leaving, down]}
        health: {type: string, description: 'As the cluster sees it, by its registration.', enum: [healthy, degraded, down]}
        reasons:
          type: array
          description: Why it is not healthy.
          items: {type: string, description: One reason.}
        version: {type: string, description: The version of its server.}
        reachable: {type: boolean, description: Whether it answered the node that was asked.}
        unreachable_since: {type: string, format: date-time, description: 'Since when it has not been reached (RFC 3339); missing if it is, or if that is not known.'}
        replicas: {description: The replicas that it holds., $ref: '#/components/schemas/ReplicaCounts'}
        disk: {description: Its disk; missing if it has never reported., $ref: '#/components/schemas/DiskStatus'}
    ClusterNodeList:
      type: object
      description: The nodes of the cluster.
      required: [epoch, items]
      properties:
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        items:
          type: array
          description: The nodes, in the order of their ids.
          items: {$ref: '#/components/schemas/ClusterNode'}
    NodeGroup:
      type: object
      description: A replica as the node that holds it sees it.
      required: [shard_id, role, state, term, applied, commit, log_bytes]
      properties:
        shard_id: {type: string, description: The shard; `metadata` for the group of the metadata.}
        role: {type: string, description: Whether it votes., enum: [voter, learner]}
        state: {type: string, description: Its state in Raft., enum: [leader, follower, candidate, learner]}
        term: {description: Its Raft term., $ref: '#/components/schemas/Count'}
        applied: {description: The index of the last entry it has applied., $ref: '#/components/schemas/Count'}
        commit: {description: The index of the last entry it knows to be committed., $ref: '#/components/schemas/Count'}
        log_bytes: {description: The size of its log., $ref: '#/components/schemas/Count'}
    NodeDetails:
      type: object
      description: What a node says of itself.
      required: [uptime_s, groups]
      properties:
        uptime_s: {type: number, format: double, description: How long it has been running.}
        groups:
          type: array
          description: Its replicas, in the order of shard ids.
          items: {$ref: '#/components/schemas/NodeGroup'}
    ClusterNodeDetail:
      type: object
      description: A node, and what it says of itself.
      required: [epoch, node]
      properties:
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        node: {description: The node., $ref: '#/components/schemas/ClusterNode'}
        details: {description: What it says of itself; missing if it did not answer., $ref: '#/components/schemas/NodeDetails'}
    NodeChanged:
      type: object
      description: A node whose state was changed.
      required: [node_id, state, epoch]
      properties:
        node_id: {type: string, description: Its id.}
        state: {type: string, description: Its state now., enum: [joining, up, leaving, down]}
        epoch: {description: The epoch of the topology that says so., $ref: '#/components/schemas/Epoch'}
    NodeRemoved:
      type: object
      description: A node that was removed.
      required: [removed, epoch]
      properties:
        removed: {type: string, description: Its id.}
        epoch: {description: The epoch of the topology without it., $ref: '#/components/schemas/Epoch'}

    ClusterShard:
      type: object
      description: A shard as an operator sees it.
      required: [shard_id, health, leader, replicas]
      properties:
        shard_id: {type: string, description: Its id.}
        health: {type: string, description: 'healthy: all replicas are there and answer; degraded: some do not; down: there is no leader.', enum: [healthy, degraded, down]}
        leader: {type: [string, 'null'], description: 'The node that leads it, null while there is none.'}
        leader_term: {description: The Raft term in which it leads; missing while there is no leader., $ref: '#/components/schemas/Count'}
        commit: {description: The index of the last committed entry; missing if the leader did not answer., $ref: '#/components/schemas/Count'}
        settled: {type: boolean, description: Whether its replicas are where the topology wants them; missing if the leader did not answer.}
        replicas:
          type: array
          description: Its replicas, those to come and those to go included, in the order of node ids.
          items: {$ref: '#/components/schemas/ReplicaStatus'}
    ReplicaStatus:
      type: object
      description: A replica of a shard, as its leader and its own node see it.
      required: [node_id, role, wanted, state]
      properties:
        node_id: {type: string, description: The node it is on.}
        role: {type: string, description: 'What it is now: voter, learner, or none if it is not a member of the Raft group (any more). As the topology has it where the leader did not answer.', enum: [voter, learner, none]}
        wanted: {type: string, description: 'What the topology wants it to be; none: it is to go.', enum: [voter, learner, none]}
        state: {type: string, description: 'Its state in Raft; absent: its node answered and has no such replica (yet); unreachable: its node did not answer.', enum: [leader, follower, candidate, learner, absent, unreachable]}
        match: {description: The index up to which the leader knows its log to be the same., $ref: '#/components/schemas/Count'}
        lag_entries: {description: How many entries of the leader's log it does not have yet., $ref: '#/components/schemas/Count'}
        applied: {description: The index of the last entry it has applied; missing if its node did not answer., $ref: '#/components/schemas/Count'}
    ClusterShardList:
      type: object
      description: The shards of the cluster.
      required: [epoch, items]
      properties:
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        items:
          type: array
          description: The shards, in the order of their ids.
          items: {$ref: '#/components/schemas/ClusterShard'}
        unreachable:
          type: array
          description: The nodes that did not answer; missing if all did.
          items: {$ref: '#/components/schemas/UnreachableNode'}
    LeaderTransfer:
      type: object
      description: Where a leader is to go.
      additionalProperties: false
      properties:
        target: {description: 'The node that is to lead. Without it, the voter that is furthest.', $ref: '#/components/schemas/NodeId'}
    LeaderTransferred:
      type: object
      description: Who leads now.
      required: [shard_id, leader, leader_term]
      properties:
        shard_id: {type: string, description: The shard.}
        leader: {type: string, description: The node that leads it.}
        leader_term: {description: The Raft term in which it leads., $ref: '#/components/schemas/Count'}
    ReplicaReplacement:
      type: object
      description: Which replica is to go where.
      additionalProperties: false
      required: [source]
      properties:
        source: {description: The node that holds the replica now., $ref: '#/components/schemas/NodeId'}
        target: {description: The node that is to hold it. Without it the cluster chooses., $ref: '#/components/schemas/NodeId'}
        force:
          type: boolean
          description: |
            Also where the shard has no leader, which could copy what `source` has; false without it. For a node that is
            destroyed: what only it has is lost when it is removed.
    ShardChanged:
      type: object
      description: A shard whose places were changed.
      required: [shard_id, epoch, replicas]
      properties:
        shard_id: {type: string, description: The shard.}
        epoch: {description: The epoch of the topology that says so., $ref: '#/components/schemas/Epoch'}
        replicas:
          type: array
          description: The places that the topology wants.
          items: {$ref: '#/components/schemas/Replica'}
    ReplicasTarget:
      type: object
      description: How many replicas are wanted.
      additionalProperties: false
      required: [replicas]
      properties:
        replicas: {type: integer, format: int32, description: How many voting replicas each shard shall have., minimum: 1, maximum: 9}
    ReplicasSet:
      type: object
      description: How many replicas are wanted now.
      required: [replicas, epoch]
      properties:
        replicas: {type: integer, format: int32, description: How many voting replicas each shard shall have., minimum: 1, maximum: 9}
        epoch: {description: The epoch of the topology that says so., $ref: '#/components/schemas/Epoch'}
    JoinTokenCreate:
      type: object
      description: A join token to make.
      additionalProperties: false
      properties:
        ttl_s: {type: integer, format: int32, description: 'For how many seconds it is good. Without it, a day.', minimum: 60, maximum: 2592000}
        description: {type: string, maxLength: 200, description: What it is for.}
    JoinToken:
      type: object
      description: A join token, without its secret.
      required: [token_id, description, created_at, expires_at]
      properties:
        token_id: {type: string, description: Its id.}
        description: {type: string, description: What it is for; may be empty.}
        created_at: {type: string, format: date-time, description: When it was made (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it ceases to be good (RFC 3339).}
    JoinTokenCreated:
      type: object
      description: A new join token, with its secret.
      required: [token_id, token, description, created_at, expires_at]
      properties:
        token_id: {type: string, description: Its id.}
        token: {type: string, x-themis-secret: true, description: The token itself. A secret; it is not shown again.}
        description: {type: string, description: What it is for; may be empty.}
        created_at: {type: string, format: date-time, description: When it was made (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it ceases to be good (RFC 3339).}
    JoinTokenList:
      type: object
      description: The join tokens that are good.
      required: [items]
      properties:
        items:
          type: array
          description: The tokens, in the order in which they were made.
          items: {$ref: '#/components/schemas/JoinToken'}
    JoinTokenRevoked:
      type: object
      description: A join token that was revoked.
      required: [revoked]
      properties:
        revoked: {type: string, description: Its id.}

    Problem:
      type: object
      description: Why a request failed (RFC 9457). Members beyond `request_id` are there where they apply.
      required: [type, title, status, detail, instance, code, retryable, request_id]
      properties:
        type: {type: string, format: uri, description: 'https://themisdb.dev/errors/ followed by the code.'}
        title: {type: string, description: The short name of the code.}
        status: {type: integer, format: int32, description: The HTTP status., minimum: 400, maximum: 599}
        detail: {type: string, description: What happened this time. For people; do not parse it.}
        instance: {type: string, description: The path of the request.}
        code: {type: string, description: 'The stable code, one of docs/reference/errors.md. New ones may come.', pattern: '^[a-z][a-z0-9_]*$'}
        retryable: {type: boolean, description: Whether the same request may be sent again as it is.}
        request_id: {type: string, description: The id under which the server logged the request.}
        parameter: {type: string, description: The parameter or header that is wrong.}
        pointer: {type: string, description: 'Where in the body, as a JSON pointer (RFC 6901).'}
        position: {type: integer, format: int64, description: 'Where in the URN (characters) or in the body (bytes), from 0.', minimum: 0, maximum: 9007199254740991}
        limit: {type: integer, format: int64, description: 'The limit that was passed; `detail` says of what.', minimum: 0, maximum: 9007199254740991}
        version:
          type: [integer, 'null']
          format: int64
          description: With precondition_failed, the current version; null if there is no entity.
          minimum: 1
          maximum: 9007199254740991
        owner: {type: [string, 'null'], description: 'With wrong_shard, the endpoint to ask; null while it is not known.'}
        epoch: {description: 'With wrong_shard and stale_epoch, the epoch of the topology that says so.', $ref: '#/components/schemas/Epoch'}
        retry_after_s: {type: integer, format: int32, description: 'After how many seconds to try again, as in Retry-After.', minimum: 0, maximum: 86400}
        allowed:
          type: array
          description: What would have been accepted instead.
          items: {type: string, description: 'A method, a media type or a value.'}
        expected: {type: string, description: What was expected there.}
        lag_ms: {type: integer, format: int64, description: 'With lag_exceeded, the least lag that a replica could prove, in milliseconds; missing if none could.', minimum: 0, maximum: 9007199254740991}
        revision: {type: integer, format: int64, description: 'With schema_changed, which revision of the catalogue has the schema in force.', minimum: 0, maximum: 9007199254740991}
        violations:
          type: array
          description: With schema_violation, everything that is wrong with the document.
          items: {$ref: '#/components/schemas/Violation'}
        key: {type: string, description: 'With schema_violation, if nothing is wrong but the key: the one that the document has by its primary key.'}
        error_num: {type: integer, format: int32, description: 'Of a query, the number of the error in the public table of AQL.', minimum: 1, maximum: 99999}
        line: {type: integer, format: int32, description: 'Where in the text of a query, from 1.', minimum: 1, maximum: 2147483647}
        column: {type: integer, format: int32, description: 'Where in that line, in characters, from 1.', minimum: 1, maximum: 2147483647}
        writes_executed: {description: 'How many documents a query had written before it broke off.', $ref: '#/components/schemas/Count'}
