openapi: 3.1.0
# The contract of ThemisDB's HTTP API, written by hand. `python -m tools.codegen` reads it together with errors.yaml and
# writes the bundle served at /openapi.json, the models and operation tables of server and SDKs, and the reference pages.
# What the bundle adds to this file: every operation gets the parameters and response headers of x-themis-every-operation,
# and one response per status for the codes named in x-themis-errors (a name that starts with $ is a group of them) and for
# those that follow from x-themis-access.
info:
  title: ThemisDB
  version: 1.0.0
  summary: One database for relational rows, documents, graphs, vectors and time series.
  description: |
    An entity is a JSON object identified by a URN: `urn:themis:{model}:{namespace}:{collection}:{uuid}`. Entities are
    sharded by a hash of their uuid, and each shard is replicated by Raft. Any node accepts any request and forwards it at
    most once; an SDK that knows the topology goes to the right node directly.

    **Versions.** Each entity has a version: an integer below 2^53 that increases with every write to its URN, across
    deletion and re-creation, failover and moves between shards. It is sent as the ETag.

    **Writes** are durable when they are acknowledged. `Idempotency-Key` makes a write safe to retry; `If-Match` makes it
    conditional on the version that was read.

    **Reads** are `strong` by default: they see every write acknowledged before they began. Any replica can serve `bounded`
    and `eventual` reads; `Themis-Role` and `Themis-Lag-Ms` report its role and maximum staleness.

    **Sessions.** A response's `Themis-Session` holds the version that the caller has seen of each shard:
    `shard_001:347839217664000,shard_004:347839217668096`. Sending it with reads gives read-your-writes and monotonic reads
    on any replica. To merge two tokens, take every shard in either, with its greatest version. A token is not secret, needs
    no cleanup, and need not outlive its caller.

    **Placement.** All entities of a colocated namespace are in the shard of its placement key, which a response reports in
    `Themis-Placement`. A client hashes that key instead of the entity's UUID, and sends it back in the same header. Without
    it, a request for one entity gets no `Themis-Role: leader`, and is read strongly unless its session names the shard.

    **Access.** A cluster in the mode `enforced` needs `Authorization: Bearer TOKEN` or the client certificate of a user.
    So does a node on loopback in any mode, except from its own user and root.
    InfluxDB's clients may send the token as `Token` or as the password of `Basic`. `x-themis-access` names the role that an
    operation needs. A namespace in which the caller has no role looks absent. A node that requires a login, and whose
    certificate is from its cluster's CA, serves that CA to anybody as the file `/ca.pem`.

    **Null.** An optional member of a request body that is `null` counts as absent. It is refused where it could mean a reset:
    in the options of a namespace, in changes to those of a collection, and in a replica move.

    **HEAD** is supported wherever GET is, with the same status and headers and no body.

    **Browsers** find the web console at `/console/`; its files are not API operations. A write whose `Sec-Fetch-Site` is
    `cross-site` or `same-site` is rejected, unless the node's `http.cors_origins` lists its `Origin`.

    **Errors** are problem documents (RFC 9457, `application/problem+json`) with a stable `code`, which is also in
    `Themis-Error`; docs/reference/errors.md gives the cause and remedy of each.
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
      Read, write or delete many entities in one request. A batch is not a transaction: each item succeeds or fails
      independently, and the response has one item per request item, in order.
  - name: Documents
    description: Find, search, count, update and delete documents without writing AQL, and draw numbers from sequences.
  - name: Transactions
    description: |
      Write entities of any collections and shards atomically. Transactions are optimistic: a client reads with ordinary
      strong reads, and then sends its writes with the versions that it read. They are strictly serializable.
  - name: Catalogue
    description: |
      Namespaces hold collections, and collections hold entities of one model. The first write creates both, unless a
      namespace option or the server's configuration disables that.
  - name: Changes
    description: |
      Follow the writes to a collection. Delivery is at least once, and in order for each entity. An overwritten put
      is skipped once the history has lost it; deletes are never skipped. Any node continues from any position.
  - name: Queries
    description: |
      Run AQL queries on one node or many; the manual describes the language. Each query runs in its own process, so a
      runaway query can be terminated without affecting others.
  - name: Saved queries
    description: Queries stored for reuse and sharing, with their preferred view.
  - name: Files
    description: |
      Export query results as a file, and import files as `themis import` does. An import lives on the node that created it
      until it is deleted, is idle for half an hour, or that node stops; other nodes forward requests to it.
  - name: Vectors
    description: Nearest-neighbor search over vectors.
  - name: Series
    description: |
      Time-series points. A series is an entity of model timeseries, identified by its tags; its points are not documents,
      and take a few bytes each.
  - name: Agents
    description: |
      The InfluxDB and Prometheus protocols.
  - name: Graphs
    description: |
      Edges are entities of model graph whose `_from` and `_to` hold a URN or an id such as `airports/JFK`. These operations
      run common graph searches without AQL. A named graph groups related collections.
  - name: History
    description: The recent writes of a namespace, with what they replaced. Its admins can take them back.
  - name: Jobs
    description: Long-running work, such as index builds, imports, backups and rebalances. A tenant sees only its own.
  - name: Access
    description: Users, their roles in namespaces, their tokens, whether the cluster enforces them, quotas, and the audit log.
  - name: Cluster
    description: Topology, server features and health checks.
  - name: Administration
    description: |
      Dashboard data, and management of nodes, shards and join tokens. Any node accepts these requests. Nodes that do not
      respond are listed by name, never silently omitted.
security: []

x-themis-every-operation:
  parameters:
    - $ref: '#/components/parameters/RequestId'
    - $ref: '#/components/parameters/ActAs'
  response_headers:
    X-Request-Id:
      $ref: '#/components/headers/X-Request-Id'
    Themis-Topology-Epoch:
      $ref: '#/components/headers/Themis-Topology-Epoch'
    Themis-Placement:
      $ref: '#/components/headers/Themis-Placement'
    Themis-Multiplex:
      $ref: '#/components/headers/Themis-Multiplex'
    Cache-Control:
      $ref: '#/components/headers/Cache-Control'

x-themis-error-groups:
  # What any request may be answered before it reaches its operation, and while it is carried out.
  $every: [bad_request, invalid_parameter, invalid_header, method_not_allowed, request_timeout, uri_too_long, too_many_connections, headers_too_large, internal, shutting_down]
  $path: [route_not_found]
  $body: [invalid_json, invalid_body, json_too_deep, duplicate_key, body_too_large, unsupported_media_type, content_encoding_unsupported]
  $urn: [invalid_urn, collection_model_mismatch, namespace_not_found, collection_not_found, unknown_collection, wrong_shard]
  $key: [invalid_name, collection_model_mismatch, namespace_not_found, collection_not_found, unknown_collection, wrong_shard]
  $read: [namespace_converting, not_ready, data_damaged, no_leader, node_unreachable, lock_timeout]
  $replica_read: [lag_exceeded, session_not_reached]
  $snapshot_read: [snapshot_lost, too_many_requests]
  $write: [namespace_converting, schema_change_conflict, idempotency_key_reused, too_many_requests, not_ready, data_damaged, no_leader, node_unreachable, lock_timeout, stale_epoch, metadata_unavailable, outcome_unknown, disk_full]
  $document: [document_not_object, reserved_attribute, integer_out_of_range, document_too_large, foreign_key_violation, schema_violation, schema_changed, unique_violation]
  $catalogue_write: [metadata_conflict, schema_change_conflict]
  $query: [query_syntax, query_invalid, query_unsupported, query_failed, query_limit, query_stopped, namespace_not_found, collection_not_found, unknown_collection, too_many_requests, snapshot_lost]
  $import: [import_not_found, node_unreachable]
  $job_read: [not_ready, data_damaged, no_leader, node_unreachable, metadata_unavailable]
  $restore: [namespace_converting, invalid_body, body_too_large, unsupported_media_type, content_encoding_unsupported, restore_conflict, job_conflict, metadata_conflict, schema_change_conflict, too_many_requests, not_ready, data_damaged, no_leader, node_unreachable, stale_epoch, metadata_unavailable, outcome_unknown, disk_full]
  $access_write: [metadata_conflict, too_many_requests, not_ready, no_leader, metadata_unavailable, metadata_outdated, node_unreachable, outcome_unknown, disk_full]
  $topology_write: [topology_conflict, too_many_requests, not_ready, no_leader, metadata_unavailable, metadata_outdated, node_unreachable, stale_epoch, outcome_unknown, disk_full]
  $item_read: [namespace_converting, invalid_urn, entity_not_found, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, wrong_shard, data_damaged, no_leader, node_unreachable, lock_timeout, lag_exceeded, session_not_reached, batch_response_limit]
  $item_write: [namespace_converting, schema_change_conflict, invalid_urn, invalid_name, forbidden, foreign_key_violation, transaction_too_large, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, precondition_failed, wrong_shard, too_many_requests, data_damaged, no_leader, node_unreachable, lock_timeout, stale_epoch, metadata_unavailable, outcome_unknown, disk_full, quota_exceeded, write_undone]

paths:
  /entity/{urn}:
    parameters:
      - $ref: '#/components/parameters/UrnInPath'
    get:
      operationId: getEntity
      tags: [Entities]
      summary: Read an entity.
      description: |
        Returns the document as stored, with its version as the ETag. With `If-None-Match`, an unchanged document returns
        304 without a body. `Themis-Role` and `Themis-Lag-Ms` report the serving replica's role and maximum staleness.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [get, get_entity]}
      x-themis-errors: [$every, $path, $urn, $read, $replica_read, entity_not_found, precondition_failed, rate_limited]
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
      summary: Check whether an entity exists, and get its version.
      description: |
        The headers of getEntity without its body. Errors have no body either (RFC 9110, section 9.3.2): use the status and
        the code in `Themis-Error`.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [exists]}
      x-themis-errors: [$every, $path, $urn, $read, $replica_read, entity_not_found, precondition_failed, rate_limited]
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
        Stores the body as the document of this URN: 201 if created, 200 if replaced. `If-Match` replaces only the version
        that was read; `If-None-Match: *` only creates. The first write creates the collection with the URN's model, unless
        that is disabled.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [put, insert]}
      x-themis-errors: [$every, $path, $body, $urn, invalid_name, $document, $write, precondition_failed, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/EntityName'
        - $ref: '#/components/parameters/IfNoneMatchWrite'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriterSchemaHeader'
        - $ref: '#/components/parameters/ReturnDocument'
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
        Merges the body into the stored document (JSON Merge Patch, RFC 7396): values replace members, null removes them,
        objects are merged and arrays are replaced whole. The entity must exist. A merge patch cannot set a member to null;
        use putEntity for that. Other members are preserved byte for byte.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [patch]}
      x-themis-errors: [$every, $path, $body, $urn, $document, $write, entity_not_found, precondition_failed, rate_limited, quota_exceeded, write_undone]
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
        Returns the version of the deletion; an entity re-created under this URN gets a greater one. A missing entity is 404
        entity_not_found.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [delete]}
      x-themis-errors: [$every, $path, $urn, $write, entity_not_found, precondition_failed, foreign_key_violation, transaction_too_large, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The entity was deleted.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                deleted: {$ref: '#/components/examples/WriteResult'}

  /multiplex:
    post:
      operationId: multiplex
      tags: [Entities]
      summary: Send several requests for single entities at once.
      description: |
        The SDKs use it for concurrent calls. Each part is authorized, charged to quotas, audited and answered like a
        request of its own. The parts run concurrently and in no order, and each response is sent as soon as it is ready.
        After a status of 400 to 499, no part was carried out.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-errors: [$every, $body, not_ready, too_many_requests]
      requestBody:
        description: The requests.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MultiplexRequest'}
            examples:
              read:
                summary: One read.
                value:
                  requests:
                    - method: GET
                      target: /entity/urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
      responses:
        '200':
          description: One frame for each part, in the order in which they end.
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
                description: |
                  A frame begins with a line of four numbers: the index of the part, the status of its response, and the
                  bytes of its headers and of its body. Then follow the headers, separated by CRLF, and the body.
              examples:
                read:
                  value: "0 200 9 2\nETag: \"7\"{}"
  /batch/get:
    post:
      operationId: batchGet
      tags: [Batches]
      summary: Read many entities.
      description: |
        An item that cannot be read has an `error` instead of a `version` and a `doc`; the others are not affected. When the
        response reaches its size limit, the remaining items have the error `batch_response_limit`: request them again.
        A strong request sees only whole transactions; several do if they share a read-only transaction.
      x-themis-routing: urn
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [batch_get]}
      x-themis-errors: [$every, $body, not_ready, too_many_items, $snapshot_read, rate_limited]
      x-themis-item-errors: [$item_read]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Transaction'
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
          description: One entity or error per URN, in request order.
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
        Each item behaves like putEntity and is durable when acknowledged. `if_match` makes an item conditional on a
        version, or with 0 on "must not exist". One Idempotency-Key covers the whole batch. Items with the same URN, and
        items that a unique index or foreign key relates, are applied in order.
      x-themis-routing: urn
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [batch_put]}
      x-themis-errors: [$every, $body, $write, too_many_items, rate_limited]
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
          description: One version or error per item, in request order.
          headers:
            Themis-Ordered: {$ref: '#/components/headers/Themis-Ordered'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
        Takes exactly one of `urns` and, for conditional deletes, `items`. A missing entity fails its item with
        entity_not_found.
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
          description: One deletion version or error per item, in request order.
          headers:
            Themis-Ordered: {$ref: '#/components/headers/Themis-Ordered'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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

  /documents/read:
    post:
      operationId: readDocuments
      tags: [Documents]
      summary: Find or count the documents that match a filter.
      description: |
        The rows of `find` are documents with `_key`, `_id` and `_rev`. With `limit` they are one page, and `next` continues
        after it on any node, at any time. Without `limit` they are all matches, and may have a `cursor` like any query.
        `find_one` has at most one row. The only row of `count` is the number. A missing collection has no matches.
        `translate` reads nothing: its only row has the `query` and `params` of an AQL loop over the matches `d`, without a `RETURN`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [find, find_one]}
      x-themis-errors: [$every, $path, $body, $read, $replica_read, $snapshot_read, namespace_not_found, invalid_cursor, integer_out_of_range, query_limit, query_stopped, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: What to read.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DocumentRead'}
            examples:
              adults:
                value: {op: find, collection: users, filter: {age: {$gte: 18}}, sort: [-created], limit: 20}
      responses:
        '200':
          description: The documents, or their number.
          headers:
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                page:
                  value:
                    query_id: node-1-7f3a9c01
                    results: [{_key: ida, _id: users/ida, _rev: '347839217660001', age: 36, created: '2026-05-04'}]
                    extra:
                      warnings: []
                      stats: {writes_executed: 0, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 1, execution_time_s: 0.001, memory_bytes_max: 0}

  /documents/search:
    post:
      operationId: search
      tags: [Documents]
      summary: Search a collection for what a user typed.
      description: |
        Returns one page of the best matches, their total, and optionally facets and highlights. It tolerates typos, and
        completes the last word. With `vector`, the ranking by text and the ranking by similarity are fused. The search
        runs as one AQL statement, which the response includes.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: search
      x-themis-errors: [$every, $path, $body, $read, $replica_read, $snapshot_read, namespace_not_found, collection_not_found, unknown_collection, integer_out_of_range, query_failed, query_limit, query_stopped, too_many_requests, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: What to search for, and where.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SearchRequest'}
            examples:
              headphones:
                value: {collection: products, query: wireles headph, fields: {title: 3, body: 1}, facets: [brand], highlight: true}
      responses:
        '200':
          description: The page of hits, best first.
          headers:
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SearchResponse'}
              examples:
                found:
                  value:
                    hits:
                      - document: {_key: h1, _id: products/h1, _rev: '347839217660001', title: Wireless headphones, brand: Acme}
                        score: 4.2
                        highlights: {title: ['<mark>Wireless</mark> <mark>headphones</mark>'], body: []}
                    total: 1
                    facets: {brand: [{value: Acme, count: 1}]}
                    facets_omitted: {brand: 0}
                    aql: 'LET hits = (FOR d IN @@collection SEARCH MATCH_TEXT([d.@field0, d.@field1], @query, @options) ...'
                    bind_vars: {'@collection': products, query: wireles headph}
                    warnings: []
                    stats: {writes_executed: 0, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 1, execution_time_s: 0.002, memory_bytes_max: 0}

  /documents/write:
    post:
      operationId: writeDocuments
      tags: [Documents]
      summary: Update documents by key, or update or delete those that match a filter.
      description: |
        `update` is atomic, and its only row is the new document. The only row of `update_where` and `delete_where` is the
        number of documents; like a query, each is one transaction of up to 1,000,000 documents and 512 MiB.
        `update_many` applies its `items` in order, all or none, and its only row is their number.
        With an `Idempotency-Key`, a retry returns the first result.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [update, update_where, delete_where]}
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, invalid_name, namespace_not_found, collection_not_found, unknown_collection, entity_not_found, precondition_failed, integer_out_of_range, document_too_large, foreign_key_violation, schema_violation, schema_changed, unique_violation, transaction_too_large, query_failed, query_conflict, query_limit, query_stopped, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: What to write.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DocumentWrite'}
            examples:
              login:
                value: {op: update, collection: users, key: ida, changes: {inc: {logins: 1}}}
      responses:
        '200':
          description: The write is committed and durable.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                updated:
                  value:
                    query_id: node-1-7f3a9c01
                    results: [{_key: ida, _id: users/ida, _rev: '347839217664000', logins: 8}]
                    extra:
                      warnings: []
                      stats: {writes_executed: 1, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 1, execution_time_s: 0.001, memory_bytes_max: 0}

  /namespaces/{namespace}/sequences/{sequence}/next:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - name: sequence
        in: path
        required: true
        description: The name of the sequence.
        schema: {$ref: '#/components/schemas/Name'}
        example: invoice
    post:
      operationId: nextValue
      tags: [Documents]
      summary: Return the next number of a sequence.
      description: |
        A sequence starts at 1 on first use. Each number is returned once, and is greater than all that were returned before
        the call. A transaction that aborts does not give its numbers back.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {name: next_value, result: value}
      x-themis-errors: [$every, $path, $write, $catalogue_write, invalid_name, namespace_not_found, collection_not_found, unknown_collection, query_failed, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: collection
          in: query
          description: |
            The number is for an insert into this collection, whose schema must generate an attribute from the sequence.
            The caller then needs the privilege `insert` on it instead of `use_sequences`.
          required: false
          schema: {$ref: '#/components/schemas/Name'}
          example: invoices
      responses:
        '200':
          description: The number is durably taken.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SequenceValue'}
              examples:
                first:
                  value: {value: 1}

  /transactions:
    post:
      operationId: commitTransaction
      tags: [Transactions]
      summary: Apply all of some writes, or none.
      description: |
        The writes are applied only if every `if_match` holds; otherwise the error is transaction_conflict. Each URN may
        occur once, unless `mode` is `sequential` or `auto`.
        Deleting a missing entity without `if_match` succeeds; patching one fails with entity_not_found. An
        invalid operation fails the whole request, and `pointer` names it. A transaction that writes also creates the
        missing collections in which it only checks or deletes, in order to lock those keys.

        With an Idempotency-Key, a retry returns the first outcome. After a conflict, read again and use a new key.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: transaction
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [run_transaction]}
      x-themis-errors: [$every, $body, $write, $document, invalid_urn, invalid_name, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, entity_not_found, transaction_conflict, transaction_too_large, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Up to 10,000 writes with 8 MiB of documents, and 10,000 checks.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransactionRequest'}
            examples:
              order:
                summary: A new order and its stock, provided that the customer has not changed.
                value:
                  operations:
                    - op: put
                      urn: urn:themis:document:default:orders:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                      doc: {item: lamp, quantity: 1}
                      if_match: 0
                    - op: patch
                      urn: urn:themis:document:default:stock:9d1b6a52-4c7e-5f30-a2b8-6e5d4c3b2a19
                      doc: {left: 4}
                      if_match: 347839217660001
                    - op: check
                      urn: urn:themis:document:default:customers:550e8400-e29b-41d4-a716-446655440000
                      if_match: 347839217650000
      responses:
        '200':
          description: The transaction is committed and durable.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TransactionResponse'}
              examples:
                committed:
                  value:
                    items:
                      - urn: urn:themis:document:default:orders:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217664000
                      - urn: urn:themis:document:default:stock:9d1b6a52-4c7e-5f30-a2b8-6e5d4c3b2a19
                        version: 347839217668096
                      - urn: urn:themis:document:default:customers:550e8400-e29b-41d4-a716-446655440000
                        version: 347839217650000

  /transactions/query:
    post:
      operationId: queryInTransaction
      tags: [Transactions]
      summary: Run an AQL statement in a transaction.
      description: |
        The statement sees the writes in `operations`, and writes nothing itself. Add the response's `transaction.writes`
        to the transaction's operations, and send its `transaction.reads` with the commit. The error of a statement that
        fails may have `reads` too. In a read-only transaction the statement reads the snapshot of `token`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: transaction
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [run_transaction]}
      x-themis-errors: [$every, $body, $query, $read, stale_epoch, metadata_unavailable, document_not_object, reserved_attribute, integer_out_of_range, document_too_large, schema_violation, invalid_urn, invalid_name, collection_model_mismatch, invalid_cursor, precondition_failed, query_conflict, entity_not_found, transaction_conflict, transaction_too_large, write_set_unknown, rate_limited, schema_change_conflict]
      requestBody:
        description: The statement, and the transaction so far.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransactionQuery'}
            examples:
              booking:
                summary: The first statement of a transaction.
                value:
                  statement:
                    query: 'INSERT {court: @court} INTO bookings'
                    params: {court: 3}
      responses:
        '200':
          description: The first rows, and what the statement adds to the transaction.
          headers:
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                inserted:
                  value:
                    query_id: node-1-7f3a9c01
                    results: []
                    extra:
                      warnings: []
                      stats: {writes_executed: 1, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 0, execution_time_s: 0.001, memory_bytes_max: 0}
                    transaction:
                      read_count: 0
                      writes:
                        - op: put
                          urn: urn:themis:document:default:bookings:550e8400-e29b-41d4-a716-446655440000
                          doc: {court: 3}

  /transactions/script:
    post:
      operationId: runScript
      tags: [Transactions]
      summary: Run several AQL statements as one transaction.
      description: |
        `query` has up to 1,000 statements, separated by semicolons, which share the bind parameters. They run in order as one
        strictly serializable transaction, which the server repeats after a conflict. Each sees the writes of the earlier ones.
        A statement is a query, an `ASSERT(condition, message)`, or only LETs, whose variables later statements can use. Only
        the last one may return rows. If any fails, nothing is written.

        `options.atomic` and `options.consistency` do not apply: a script always has the strongest of both. With an
        Idempotency-Key, a script that writes is executed once, and a retry returns the first outcome.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [run_script]}
      x-themis-errors: [$every, $path, $body, $query, $write, $catalogue_write, $read, query_conflict, entity_not_found, document_not_object, reserved_attribute, integer_out_of_range, document_too_large, schema_violation, foreign_key_violation, transaction_too_large, schema_changed, unique_violation, stale_epoch, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The script, its bind parameters and its options.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryRequest'}
            examples:
              order:
                summary: An order and its lines.
                value:
                  query: >-
                    ASSERT(LENGTH(@items) > 0, "the order is empty");
                    LET id = FIRST(INSERT {customer: @customer} INTO orders RETURN NEW._key);
                    FOR item IN @items INSERT {order_id: id, item} INTO order_lines;
                    RETURN id
                  params: {customer: ada, items: [lamp, desk]}
      responses:
        '200':
          description: The transaction is committed and durable. The first rows of its last statement.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                ordered:
                  value:
                    query_id: node-1-7f3a9c01
                    results: [550e8400-e29b-41d4-a716-446655440000]
                    extra:
                      warnings: []
                      stats: {writes_executed: 3, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 0, execution_time_s: 0.001, memory_bytes_max: 0}

  /transactions/begin:
    post:
      operationId: beginTransaction
      tags: [Transactions]
      summary: Begin a read-only transaction, or one that keeps conflicting.
      description: |
        Other transactions need no begin. With `read_only`, the token names a snapshot, which any node can read until it
        has been idle for 45 s. With `retry`, the request waits its turn and reserves what the last attempt used: other
        writers then wait for the commit or rollback, as long as the client renews the reservation. Only a writer of a
        namespace reserves its data.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: transaction
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [run_transaction]}
      x-themis-errors: [$every, $body, $read, $snapshot_read, metadata_unavailable, invalid_urn, transaction_too_large, rate_limited]
      requestBody:
        description: Either `read_only` or `retry`.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransactionBegin'}
            examples:
              report:
                summary: A read-only transaction.
                value: {read_only: true}
      responses:
        '200':
          description: The transaction has begun.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TransactionHandle'}
              examples:
                begun:
                  value: {token: k6FzxBAAAQIDBAUGBwgJCgsMDQ4P}

  /transactions/renew:
    post:
      operationId: renewTransaction
      tags: [Transactions]
      summary: Renew the lease of a transaction's reservation.
      description: A reservation that has ended stays so, which is no error. The commit validates its reads either way.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [run_transaction]}
      x-themis-errors: [$every, $body, not_ready]
      requestBody:
        description: The transaction.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransactionRenewal'}
            examples:
              reserved:
                value: {token: k6FyxBAAAAAAAAAAAAAAAAAAAAAAkA==}
      responses:
        '204':
          description: What the transaction still holds is renewed.

  /transactions/rollback:
    post:
      operationId: rollbackTransaction
      tags: [Transactions]
      summary: Release the snapshot or the reservation of a transaction.
      description: Both also expire by themselves. A transaction without a token needs no rollback.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [run_transaction]}
      x-themis-errors: [$every, $body, not_ready]
      requestBody:
        description: The transaction.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransactionRollback'}
            examples:
              begun:
                value: {token: k6FzxBAAAQIDBAUGBwgJCgsMDQ4P}
      responses:
        '204':
          description: The transaction holds nothing.

  /namespaces:
    get:
      operationId: listNamespaces
      tags: [Catalogue]
      summary: List the namespaces.
      description: Paginated, ordered by name.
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
      x-themis-errors: [$every, $body, $write, $catalogue_write, namespace_exists, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its name and any non-default options.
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
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: getNamespace
      tags: [Catalogue]
      summary: Describe a namespace.
      description: Returns its options and creation time.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_namespace
      x-themis-errors: [$every, $path, $read, namespace_not_found, rate_limited]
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
      description: Options omitted from the body are unchanged.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: alter_namespace
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, rate_limited]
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
          description: The updated namespace.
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
        Without `force=true` only an empty namespace is dropped; with it, all its collections and their data are dropped
        too. While the history retains it, undoWrite brings it back, without its API tokens.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: {name: drop_namespace, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, history_unavailable, write_undone, namespace_not_found, namespace_not_empty, required_by_constraint]
      parameters:
        - name: force
          in: query
          description: Whether to drop the collections of the namespace, and their data, with it.
          required: false
          schema: {type: boolean, default: false}
          example: true
        - $ref: '#/components/parameters/Purge'
        - $ref: '#/components/parameters/Undoable'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The namespace was dropped.
          headers:
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: customer_a}
  /namespaces/{namespace}/placement:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: getPlacement
      tags: [Catalogue]
      summary: Show the placement of a namespace, and the progress of its conversion.
      description: |
        `state` is that of the current or last conversion, and `idle` if there has been none.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: get_placement
      x-themis-errors: [$every, $path, namespace_not_found, not_ready, no_leader, node_unreachable, metadata_unavailable]
      responses:
        '200':
          description: The placement.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PlacementStatus'}
              examples:
                typical: {$ref: '#/components/examples/PlacementStatus'}
    put:
      operationId: setPlacement
      tags: [Catalogue]
      summary: Convert a namespace to another placement.
      description: |
        Starts to copy the namespace, unless it has that placement or is being converted to it. The conversion survives
        restarts. Reads go on; writes and definition changes fail with `namespace_converting` until it ends. Entities
        get new versions, and change feed positions expire.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: set_placement
      x-themis-errors: [$every, $path, $body, $access_write, namespace_not_found, conversion_conflict]
      requestBody:
        description: The new placement.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PlacementSetting'}
            examples:
              typical:
                value: {placement: colocated}
      responses:
        '200':
          description: The placement; `state` is `idle` or `done` if there was nothing to do.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PlacementStatus'}
              examples:
                typical: {$ref: '#/components/examples/PlacementStatus'}
  /namespaces/{namespace}/placement/cancel:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: cancelConversion
      tags: [Catalogue]
      summary: Cancel the conversion of a namespace.
      description: |
        Discards the copy, and lets writes go on. It is refused once the conversion is `publishing`, and does nothing
        if none is running.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: cancel_conversion
      x-themis-errors: [$every, $path, $access_write, namespace_not_found, conversion_conflict]
      responses:
        '200':
          description: The placement.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PlacementStatus'}
              examples:
                typical: {$ref: '#/components/examples/PlacementStatus'}
  /namespaces/{namespace}/collections:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listCollections
      tags: [Catalogue]
      summary: List the collections of a namespace.
      description: Paginated, ordered by name.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_collections, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor, rate_limited]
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
        The model is fixed for the life of the collection. Its name is unique in the namespace across models: an existing
        name is 409 collection_exists, or collection_model_mismatch if that collection has another model.
        A `writer` may create a collection that its first write would create: one with default options.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_collection
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_exists, collection_model_mismatch, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its name, its model and any non-default options.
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: getCollection
      tags: [Catalogue]
      summary: Describe a collection.
      description: Returns its model, options and creation time.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_collection
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, rate_limited]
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
      description: Options omitted from the body are unchanged. The model cannot be changed.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: alter_collection
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, rate_limited]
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
          description: The updated collection.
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
        After the response no read finds the collection's entities. While the history retains it, undoWrite brings it back. A collection that
        another one refers to, or that is part of a graph with integrity, cannot be dropped.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_collection, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, history_unavailable, write_undone, namespace_not_found, collection_not_found, required_by_constraint]
      parameters:
        - $ref: '#/components/parameters/Purge'
        - $ref: '#/components/parameters/Undoable'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The collection was dropped.
          headers:
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                dropped:
                  value: {dropped: airports}
  /namespaces/{namespace}/collections/{collection}/load:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: loadEntities
      tags: [Batches]
      summary: Load new entities into a staging collection as sorted files.
      description: |
        Only for a staging collection of a schema change that is `loading`. It is much cheaper than batchPut, but leaves out
        invalid items, repeated keys, and all items of a shard that gets less than 64 KiB, is moving or has one of their
        keys. Write those with batchPut before the next request; after an error, write all of them.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: namespace}
      x-themis-errors: [$every, $path, $body, namespace_not_found, collection_not_found, namespace_converting, schema_change_conflict, too_many_requests, not_ready, no_leader, node_unreachable, metadata_unavailable, disk_full, rate_limited]
      requestBody:
        description: The entities, up to 8 MiB.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LoadRequest'}
            examples:
              one:
                value: {items: [{key: JFK, doc: {name: John F Kennedy Intl}}]}
      responses:
        '200':
          description: All other items are durable.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LoadResult'}
              examples:
                one:
                  value: {remaining: [0]}
  /namespaces/{namespace}/collections/{collection}/truncate:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: truncateCollection
      tags: [Catalogue]
      summary: Remove all entities of a collection.
      description: |
        Atomic, and its duration does not depend on the collection's size. Options, indexes and schema stay; the collection
        gets a new id, and positions in its change feed expire. It is refused while another collection refers to its
        documents by a foreign key or a graph with integrity. While the history retains them, undoWrite brings them back.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: truncate_collection
      x-themis-errors: [$every, $path, $write, $catalogue_write, history_unavailable, write_undone, namespace_not_found, collection_not_found, required_by_constraint, restore_conflict, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/Purge'
        - $ref: '#/components/parameters/Undoable'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The empty collection.
          headers:
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Collection'}
              examples:
                truncated: {$ref: '#/components/examples/Collection'}
  /namespaces/{namespace}/collections/{collection}/rename:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: renameCollection
      tags: [Catalogue]
      summary: Rename a collection.
      description: |
        No data is copied. Keys, versions, options, indexes and schema stay, and foreign keys and graph definitions follow.
        Ids and URNs contain the name, so it is refused while edges refer to the collection's documents. Existing handles
        keep the old name, which is free for a new collection.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: rename_collection
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_exists, required_by_constraint, restore_conflict, rate_limited]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The new name.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionRename'}
            examples:
              airfields:
                value: {name: airfields}
      responses:
        '200':
          description: The collection under its new name.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Collection'}
              examples:
                renamed: {$ref: '#/components/examples/Collection'}
  /namespaces/{namespace}/collections/{collection}/indexes:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: listIndexes
      tags: [Catalogue]
      summary: List the indexes of a collection.
      description: In creation order, with their build progress.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_indexes, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, rate_limited]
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
      summary: Create an index.
      description: |
        The index is built online, and queries use it once it is complete. If an identical index exists, it is returned.
        A unique index guarantees uniqueness once it is `ready`. Over duplicates it becomes `failed`; create it again after
        removing them.

        The fields are attribute paths. A dot descends into an object and `[*]` expands an array: an index on `tags[*]`
        serves `FILTER "new" IN doc.tags`. A compound index serves equality predicates on its leading fields, and a range on
        the next.

        A field may also be a deterministic AQL expression in which names are attributes: `LOWER(email)` serves
        `FILTER LOWER(doc.email) == @x`. With `where`, the index serves the queries whose filters imply that condition.

        An index of type `vector` or `fulltext` is on top-level attributes. Every node builds it for its replicas, and a search
        waits for that. Without such an index, the first search builds one. With a `vector` index, writes refuse any value
        but null and an array of its `dimensions`. If existing documents have one, the index becomes `failed`, and its `error`
        names them.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_index
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, unknown_collection, index_exists, index_limit, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its fields and any non-default options.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/IndexCreate'}
            examples:
              delays:
                value: {fields: [origin, dep_delay]}
      responses:
        '202':
          description: The index exists, and is being built or complete.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Index'}
              examples:
                created: {$ref: '#/components/examples/Index'}
  /namespaces/{namespace}/collections/{collection}/indexes/{index}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
      - $ref: '#/components/parameters/IndexInPath'
    get:
      operationId: getIndex
      tags: [Catalogue]
      summary: Describe an index.
      description: Returns its fields and build progress.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_index
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, index_not_found, rate_limited]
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
      description: Queries continue without it. Its disk space is reclaimed in the background.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_index, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, collection_not_found, index_not_found, required_by_constraint]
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
      - $ref: '#/components/parameters/IndexInPath'
    post:
      operationId: verifyIndex
      tags: [Catalogue]
      summary: Verify an index against the documents.
      description: |
        Every node compares its local collection and index, and reports missing and surplus entries. Reads and writes
        continue. It takes some seconds per million documents, so allow enough time. Drop and recreate an index that is not
        sound. Not for the types `vector` and `fulltext`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: verify_index
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, index_not_found, rate_limited]
      responses:
        '200':
          description: The verification result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/IndexVerified'}
              examples:
                sound:
                  value:
                    sound: true
                    nodes: [{node_id: node-1, replicas: 8, documents: 336776, entries: 336776, lacking: 0, surplus: 0, urns: []}]
                    missing: []
  /namespaces/{namespace}/collections/{collection}/delete-preview:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: previewDelete
      tags: [Catalogue]
      summary: Count the documents that a delete would reach through foreign keys.
      description: It writes nothing, and follows at most 20,000 references. Writes can change the counts at any time.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, collection_not_found, unknown_collection, rate_limited]
      requestBody:
        description: The documents to delete.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DeletePreviewRequest'}
            examples:
              one:
                value: {keys: [JFK]}
      responses:
        '200':
          description: What would happen to other documents.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeletePreview'}
              examples:
                flights:
                  value: {effects: [{collection: flights, on_delete: cascade, documents: 1205}], is_complete: true}
  /namespaces/{namespace}/collections/{collection}/fields:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: sampleFields
      tags: [Catalogue]
      summary: Sample documents to discover their fields.
      description: |
        Samples documents from across the collection and returns their fields and types, most frequent first. Object members
        have paths (`address.city`), and array elements a star (`tags[*]`).
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: sample_fields
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, unknown_collection, rate_limited]
      parameters:
        - name: sample
          in: query
          description: The maximum number of documents to sample.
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: getSchema
      tags: [Catalogue]
      summary: Describe the schema of a collection.
      description: Returns the schema, and whether existing documents conform to it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_schema
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, schema_not_found, rate_limited]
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
      summary: Set the schema of a collection.
      description: |
        After the response, every write is validated, on every node and route. Existing documents are kept and validated in
        the background. The JSON Schema is replaced. Of `primary_key`, `checks`, `generated` and `foreign_keys`, those that are
        omitted stay as they are, the others are replaced, and an empty value removes them.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: set_schema
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_model_mismatch, index_limit, required_by_constraint, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The schema and constraints.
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
          description: Writes are now validated.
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
      summary: Drop the schema of a collection.
      description: Documents stay as they are.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_schema, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, collection_not_found, schema_not_found, required_by_constraint]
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
  /namespaces/{namespace}/collections/{collection}/check/schema:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: checkSchema
      tags: [Catalogue]
      summary: Validate a schema without setting it.
      description: |
        Compiles the schema and its checks. It looks at neither documents nor the parents of foreign keys.
        Nothing is changed, and the collection need not exist. `themis schema` checks its files with this.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, rate_limited]
      requestBody:
        description: The definition.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CollectionSchemaChange'}
            examples:
              typical:
                value: {schema: {required: [sku]}, checks: {positive: NEW.price > 0}}
      responses:
        '200':
          description: The definition is valid.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionSchema'}
              examples:
                typical: {$ref: '#/components/examples/CollectionSchema'}
  /namespaces/{namespace}/collections/{collection}/check/index:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: checkIndex
      tags: [Catalogue]
      summary: Validate an index without creating it.
      description: |
        Returns the index as it would be created, with its defaults and the canonical form of its expressions.
        Nothing is changed, and the collection need not exist. `themis schema` checks its files with this.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, rate_limited]
      requestBody:
        description: The definition.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/IndexCreate'}
            examples:
              typical:
                value: {fields: [city]}
      responses:
        '200':
          description: The definition is valid.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Index'}
              examples:
                typical: {$ref: '#/components/examples/Index'}
  /namespaces/{namespace}/collections/{collection}/size:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: getCollectionSize
      tags: [Catalogue]
      summary: Measure a collection.
      description: Counts its documents, points and indexes as a quota does, once however many replicas they have.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, rate_limited]
      responses:
        '200':
          description: Its size.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionSize'}
              examples:
                typical:
                  value: {stored_bytes: 48213, complete: true}
  /namespaces/{namespace}/collections/{collection}/count:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: countCollection
      tags: [Catalogue]
      summary: Count the entities of a collection.
      description: Returns the total and the count per shard. Shards are read at slightly different moments.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: count_collection
      x-themis-errors: [$every, $path, $read, $replica_read, namespace_not_found, collection_not_found, unknown_collection, $snapshot_read, query_limit, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
      responses:
        '200':
          description: The counts.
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: listEntities
      tags: [Catalogue]
      summary: List the entities of a collection.
      description: |
        Paginated, in uuid order across all shards. A strong page has only whole transactions. Pages are separate reads, unless
        they share a read-only transaction: an entity that exists throughout is listed exactly once, and one written or deleted
        meanwhile may or may not be.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [iterate]}
      x-themis-errors: [$every, $path, $read, $replica_read, $snapshot_read, namespace_not_found, collection_not_found, unknown_collection, invalid_cursor, query_limit, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
        - name: include
          in: query
          description: |
            What each item includes besides its URN and version: the document (`doc`), nothing (`version`), or the document
            with long values omitted or truncated (`preview`).
          required: false
          schema: {type: string, enum: [doc, version, preview], default: doc}
          example: version
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/MaxLagMs'
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Transaction'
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
        Generates a uuid, stores the body under it and returns the URN. SDKs generate the uuid themselves and use putEntity,
        which saves a hop. A missing collection is created with `model`.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $document, $write, collection_model_mismatch, namespace_not_found, collection_not_found, unknown_collection, wrong_shard, precondition_failed, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/ModelOfNew'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriterSchemaHeader'
        - $ref: '#/components/parameters/ReturnDocument'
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
      - $ref: '#/components/parameters/Key'
    get:
      operationId: getByKey
      tags: [Entities]
      summary: Read an entity by its key.
      description: |
        Like getEntity. The key is the entity's name or uuid.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $key, $read, $replica_read, entity_not_found, precondition_failed, rate_limited]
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
      summary: Check by key whether an entity exists.
      description: |
        The headers of getByKey without its body.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $key, $read, $replica_read, entity_not_found, precondition_failed, rate_limited]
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
        Like putEntity. A key that is a name is stored with the entity. A missing collection is created with `model`.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $key, $document, $write, precondition_failed, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/ModelOfNew'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatchWrite'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriterSchemaHeader'
        - $ref: '#/components/parameters/ReturnDocument'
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
        Like patchEntity.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $body, $key, $document, $write, entity_not_found, precondition_failed, rate_limited, quota_exceeded, write_undone]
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
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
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
        Like deleteEntity.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, $key, $write, entity_not_found, precondition_failed, foreign_key_violation, transaction_too_large, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The entity was deleted.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
            Themis-Write-Id: {$ref: '#/components/headers/Themis-Write-Id'}
            Themis-Undoable: {$ref: '#/components/headers/Themis-Undoable'}
            Themis-Node: {$ref: '#/components/headers/Themis-Node'}
            Themis-Role: {$ref: '#/components/headers/Themis-Role'}
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WriteResult'}
              examples:
                deleted: {$ref: '#/components/examples/WriteResult'}
  /namespaces/{namespace}/collections/{collection}/changes:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: readChanges
      tags: [Changes]
      summary: Read the next changes to a collection.
      description: |
        A long poll: pass the `position` of each response as `since` of the next request. `since=now` and `since=start` are
        answered at once, with a position and no changes.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [changes]}
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, unknown_collection, invalid_position, position_expired, change_feed_unavailable, too_many_requests, metadata_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/ChangesSince'
        - $ref: '#/components/parameters/ChangeTypes'
        - $ref: '#/components/parameters/KeyPrefix'
        - $ref: '#/components/parameters/ChangeFilter'
        - $ref: '#/components/parameters/ChangeArrayMatching'
        - $ref: '#/components/parameters/ChangesWith'
        - $ref: '#/components/parameters/ChangesLimit'
        - $ref: '#/components/parameters/ChangesWait'
      responses:
        '200':
          description: The changes, and where to continue.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangeBatch'}
              examples:
                put:
                  value:
                    changes:
                      - type: put
                        key: EWR
                        urn: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
                        version: 347839217664000
                        document: {name: Newark Liberty Intl}
                        position: AZTOxJjhfwfPAAABm1X0xACRkgHPAAE8W5JgAABkLm2x
                    position: AZTOxJjhfwfPAAABm1X0xACRkgHPAAE8W5JgAABkLm2x
                    caught_up: true
    post:
      operationId: pollChanges
      tags: [Changes]
      summary: Read the next changes after a position of any length.
      description: |
        Like readChanges, with the position in the body: it has about 30 characters per shard, and proxies limit URLs.
        Beyond 200 shards the `position` of a change may begin with a dot. It is then a suffix: append it to the whole
        position of the previous change. The positions of the first change and of the batch are always whole.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [changes]}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, collection_not_found, unknown_collection, invalid_position, position_expired, change_feed_unavailable, too_many_requests, metadata_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/ChangeTypes'
        - $ref: '#/components/parameters/KeyPrefix'
        - $ref: '#/components/parameters/ChangeFilter'
        - $ref: '#/components/parameters/ChangeArrayMatching'
        - $ref: '#/components/parameters/ChangesWith'
        - $ref: '#/components/parameters/ChangesLimit'
        - $ref: '#/components/parameters/ChangesWait'
      requestBody:
        description: Where to begin.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChangesRequest'}
            examples:
              now:
                value: {since: now}
      responses:
        '200':
          description: The changes, and where to continue.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangeBatch'}
              examples:
                now:
                  value: {changes: [], position: AZTOxJjhfwfPAAABm1X0xACRkgHPAAE8W5JgAABkLm2x, caught_up: true}
  /namespaces/{namespace}/collections/{collection}/changes/stream:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    get:
      operationId: streamChanges
      tags: [Changes]
      summary: Follow the changes to a collection as server-sent events.
      description: |
        Each change is a message whose `data` is a `ChangeRecord` and whose `id` is its position. A `heartbeat` event carries
        the position while nothing changes. A `problem` event, whose `data` is a problem document, ends the stream; reconnect
        if it is `retryable`. A client that stops reading is disconnected. Needs HTTP/1.1.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $read, namespace_not_found, collection_not_found, unknown_collection, invalid_position, position_expired, change_feed_unavailable, too_many_requests, metadata_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/ChangesSince'
        - $ref: '#/components/parameters/ChangeTypes'
        - $ref: '#/components/parameters/KeyPrefix'
        - $ref: '#/components/parameters/ChangeFilter'
        - $ref: '#/components/parameters/ChangeArrayMatching'
        - $ref: '#/components/parameters/ChangesWith'
        - name: heartbeat_ms
          in: query
          description: After how many milliseconds without a change a heartbeat is sent.
          required: false
          schema: {type: integer, format: int32, minimum: 100, maximum: 20000, default: 5000}
          example: 1000
        - name: Last-Event-ID
          in: header
          description: The position to resume from, as `EventSource` sends it when it reconnects. Overrides `since`.
          required: false
          schema: {type: string}
          example: start
      responses:
        '200':
          description: The stream.
          headers:
            X-Accel-Buffering:
              description: Tells nginx to pass each event on at once.
              required: true
              schema: {type: string}
              example: 'no'
          content:
            text/event-stream:
              schema:
                type: string
                description: Server-sent events.
              examples:
                heartbeat:
                  value: |
                    event: heartbeat
                    id: AZTOxJjhfwfPAAABm1X0xACRkgHPAAE8W5JgAABkLm2x
                    data: {"position":"AZTOxJjhfwfPAAABm1X0xACRkgHPAAE8W5JgAABkLm2x"}
  /namespaces/{namespace}/schema-changes:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listSchemaChanges
      tags: [Catalogue]
      summary: List the schema changes of a namespace.
      description: The unfinished ones and the last few that have ended, in the order of their ids.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_schema_changes, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor, metadata_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of changes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SchemaChangeList'}
              examples:
                one:
                  value:
                    items:
                      - {change_id: schema_change-5d41402abc4b, label: '', state: done, staging: [], violations: []}
    post:
      operationId: startSchemaChange
      tags: [Catalogue]
      summary: Change many collections and graphs, all or nothing.
      description: |
        A job builds the new indexes and validates the documents beside the live definitions, and then publishes everything
        at once. Meanwhile writes must satisfy both definitions, and other changes of these collections are refused. If the
        job fails or is canceled, nothing has changed.

        With a collection to `load`, the change waits in the state `loading` for commitSchemaChange. It fails after
        an hour without writes. A change has room for about 500 collections, and is `transaction_too_large` beyond that.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: start_schema_change
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_exists, collection_model_mismatch, required_by_constraint, index_limit, integer_out_of_range, transaction_too_large, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The wanted definitions.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SchemaChangeRequest'}
            examples:
              typical:
                value: {collections: [{name: invoices, model: relational, schema: {schema: {required: [number]}}, indexes: [{fields: [number], unique: true}]}]}
      responses:
        '202':
          description: The change has begun.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SchemaChange'}
              examples:
                typical: {$ref: '#/components/examples/SchemaChange'}

  /namespaces/{namespace}/schema-changes/{change_id}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/SchemaChangeId'
    get:
      operationId: getSchemaChange
      tags: [Catalogue]
      summary: Get the state or the outcome of a schema change.
      description: Its id is also that of its job, by which it can be watched and canceled.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_schema_change
      x-themis-errors: [$every, $path, $read, namespace_not_found, job_not_found, metadata_unavailable, rate_limited]
      parameters:
        - name: max_wait_ms
          in: query
          description: How many milliseconds to wait for its end.
          required: false
          schema: {type: integer, format: int32, minimum: 0, maximum: 20000, default: 0}
          example: 100
      responses:
        '200':
          description: The change.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SchemaChange'}
              examples:
                typical: {$ref: '#/components/examples/SchemaChange'}

  /namespaces/{namespace}/schema-changes/{change_id}/commit:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/SchemaChangeId'
    post:
      operationId: commitSchemaChange
      tags: [Catalogue]
      summary: End the loading of a schema change.
      description: |
        The staging collections become read-only, and the job goes on. The request replaces that of startSchemaChange, and
        must `load` the same collections.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: commit_schema_change
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_exists, collection_model_mismatch, required_by_constraint, index_limit, integer_out_of_range, transaction_too_large, rate_limited, quota_exceeded, job_not_found]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The final definitions.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SchemaChangeRequest'}
            examples:
              typical:
                value: {collections: [{name: invoices, model: relational, load: true, replace: true}]}
      responses:
        '202':
          description: The change goes on.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SchemaChange'}
              examples:
                typical: {$ref: '#/components/examples/SchemaChange'}

  /namespaces/{namespace}/history:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listWrites
      tags: [History]
      summary: List the recent writes of a namespace.
      description: Each statement, transaction or request is one write, with its cascades. The newest comes first. The records of migrations are left out, unless `collection` is `_migrations`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: list_writes
      x-themis-errors: [$every, $path, $read, metadata_unavailable, namespace_not_found, collection_not_found, invalid_cursor, rate_limited]
      parameters:
        - name: collection
          in: query
          description: Only the writes to this collection.
          required: false
          schema: {$ref: '#/components/schemas/Name'}
          example: orders
        - name: min_documents
          in: query
          description: Only the writes that have changed at least so many documents in the namespace, or in that collection.
          required: false
          schema: {type: integer, format: int32, minimum: 1, maximum: 2147483647, default: 1}
          example: 100
        - name: since
          in: query
          description: Only writes at or after this time (RFC 3339).
          required: false
          schema: {type: string, minLength: 1, maxLength: 64}
          example: '2026-11-23T08:00:00Z'
        - name: until
          in: query
          description: Only writes before this time (RFC 3339).
          required: false
          schema: {type: string, minLength: 1, maxLength: 64}
          example: '2026-11-24T08:00:00Z'
        - name: limit
          in: query
          description: The maximum number of writes in the page.
          required: false
          schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 100}
          example: 20
        - name: page
          in: query
          description: The previous page's `next_page`, as received. Repeat the filters with it.
          required: false
          schema: {type: string, minLength: 1, maxLength: 1024, pattern: '^[A-Za-z0-9_=-]+$'}
          example: 01593c7d2e50000003
      responses:
        '200':
          description: A page of writes, which may be short or empty. The last has no `next_page`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WritePage'}
              examples:
                typical:
                  value:
                    items:
                      - write_id: 7f3a9c01d2e4b856
                        time: '2026-11-23T08:15:30.125Z'
                        user: ann
                        statement: 'FOR o IN orders FILTER o.status == ? UPDATE o WITH {status: ?} IN orders'
                        collections: [{collection: orders, inserted: 0, updated: 1205, deleted: 0}]
                        complete: true
                    complete_since: '2026-11-23T02:10:00Z'
  /namespaces/{namespace}/history/erase:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: eraseHistory
      tags: [History]
      summary: Erase the earlier revisions of a document from the history.
      description: No undo, revert, copy or feed brings them back. The document itself stays, so delete it first. In a dropped collection that the history retains, it is deleted.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: erase_history
      x-themis-errors: [$every, $path, $body, $read, metadata_unavailable, outcome_unknown, invalid_name, namespace_not_found, collection_not_found, rate_limited]
      requestBody:
        description: The document.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EraseRequest'}
            examples:
              customer:
                value: {collection: customers, key: ann}
      responses:
        '200':
          description: The history has nothing of it any more.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Erasure'}
              examples:
                erased:
                  value: {found: true}
  /namespaces/{namespace}/history/purge:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: purgeDrop
      tags: [History]
      summary: Free the space of what a drop or a truncate has left in the history.
      description: No undo or revert brings it back. Under a backup schedule, its data stays until a backup has it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: purge_drop
      x-themis-errors: [$every, $path, $body, $read, metadata_unavailable, metadata_conflict, outcome_unknown, namespace_not_found, history_unavailable, rate_limited]
      requestBody:
        description: The drop.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PurgeRequest'}
            examples:
              one:
                value: {write_id: 7f3a9c01d2e4b856}
      responses:
        '200':
          description: The history retains nothing of it any more.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Erasure'}
              examples:
                purged:
                  value: {found: true}
  /namespaces/{namespace}/history/undo:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: undoWrite
      tags: [History]
      summary: Take back one statement or transaction, and keep later edits.
      description: |
        Starts a job, which getUndo waits for. It sets back each attribute, at any depth, that the write and its cascades have
        changed, in one transaction, and never cascades itself. If there are conflicts, it fails and writes nothing.
        What an earlier undo of the same write has set back is left alone.
        The undo of a drop or a truncate brings its collections back, with their definitions.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: undo_write
      x-themis-errors: [$every, $path, $body, $read, metadata_unavailable, outcome_unknown, disk_full, idempotency_key_reused, namespace_not_found, history_unavailable, quota_exceeded, transaction_too_large, rate_limited]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: What to take back.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/UndoRequest'}
            examples:
              preview:
                value: {write_id: 7f3a9c01d2e4b856, dry_run: true}
      responses:
        '200':
          description: The preview, or the job that has begun.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Undo'}
              examples:
                preview: {$ref: '#/components/examples/UndoPreview'}
  /namespaces/{namespace}/history/revert:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: revertWrites
      tags: [History]
      summary: Set a namespace, some collections or some rows back to an earlier time.
      description: |
        Starts a job like that of undoWrite, for all writes between the last restore point before the target and this
        request. Writes after the request are kept. Definitions stay as they are, but dropped and truncated collections come back.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: revert_writes
      x-themis-errors: [$every, $path, $body, $read, metadata_unavailable, outcome_unknown, disk_full, idempotency_key_reused, namespace_not_found, collection_not_found, history_unavailable, quota_exceeded, transaction_too_large, rate_limited]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: What to take back.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RevertRequest'}
            examples:
              preview:
                value: {to: '2026-12-23T13:02:10Z', collections: [orders], where: 'doc.tenant == "acme"', dry_run: true}
      responses:
        '200':
          description: The preview, or the job that has begun.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Undo'}
              examples:
                preview: {$ref: '#/components/examples/UndoPreview'}
  /namespaces/{namespace}/history/copy:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: copyFromHistory
      tags: [History]
      summary: Copy a collection or a namespace as it was at an earlier time, beside the live data.
      description: |
        Starts a job, which getJob follows. The copy has the documents of the last restore point before the target, under
        today's definitions, and gets its name only when it is complete. A new namespace needs an admin of all namespaces.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: copy_from_history
      x-themis-errors: [$every, $path, $body, $read, metadata_unavailable, outcome_unknown, disk_full, idempotency_key_reused, namespace_not_found, collection_not_found, namespace_exists, collection_exists, quota_exceeded, history_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: What to copy.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HistoryCopyRequest'}
            examples:
              collection:
                value: {new_name: orders_before, collection: orders, before: 7f3a9c01d2e4b856}
      responses:
        '200':
          description: The job has begun.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HistoryCopy'}
              examples:
                begun:
                  value: {job_id: copy-5d41402abc4b, restore_point: '2026-12-23T13:02:09.412Z', notes: []}
  /namespaces/{namespace}/history/undos/{job_id}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/JobId'
    get:
      operationId: getUndo
      tags: [History]
      summary: Get the state or the outcome of an undo or a revert.
      description: getJob has its progress, and cancelJob stops it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: get_undo
      x-themis-errors: [$every, $path, $job_read, namespace_not_found, job_not_found, rate_limited]
      parameters:
        - name: max_wait_ms
          in: query
          description: How many milliseconds to wait for its end.
          required: false
          schema: {type: integer, format: int32, minimum: 0, maximum: 20000, default: 0}
          example: 100
      responses:
        '200':
          description: The undo or revert.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Undo'}
              examples:
                done:
                  value:
                    state: done
                    job_id: undo-5d41402abc4b
                    write_id: 0b6e51c2a97d3f48
                    collections: [{collection: orders, inserted: 0, updated: 1205, deleted: 0}]
                    conflict_count: 0
                    conflicts: []
                    samples: []
                    undone_by: []
                    notes: []
  /namespaces/{namespace}/graphs:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listGraphs
      tags: [Graphs]
      summary: List the graphs of a namespace.
      description: Paginated, ordered by name.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_graphs, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor, rate_limited]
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
        Groups collections under one name for queries: `GRAPH "network"`. Missing edge collections are created with model
        graph, and others with model document.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_graph
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, graph_exists, collection_model_mismatch, collection_not_found, index_limit, rate_limited, quota_exceeded]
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
      - $ref: '#/components/parameters/NamespaceInPath'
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
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of saved queries.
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
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/SavedQueryInPath'
    put:
      operationId: saveQuery
      tags: [Saved queries]
      summary: Create or replace a saved query.
      description: It is visible to all readers of the namespace. A custom role with `save_queries` saves queries that only their owner runs. The query is neither validated nor run.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: save_query
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, saved_query_limit, precondition_failed, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: Its text and preferred view.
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
  /namespaces/{namespace}/queries/{name}/rows.json:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/SavedQueryInPath'
    get:
      operationId: getSavedQueryJson
      tags: [Saved queries]
      summary: Run a saved query, and return all its rows as JSON.
      description: |
        A query parameter `@NAME=VALUE` replaces the saved value of a bind parameter, and must have its type; strings take no
        quotes. A query that writes is refused. So is a result of more than 100,000 rows or 16 MiB.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $query, $read, saved_query_not_found, rate_limited]
      parameters:
        - $ref: '#/components/parameters/QueryToken'
      responses:
        '200':
          description: The rows.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SavedQueryRows'}
              examples:
                delays:
                  value: {results: [{h: 6, d: 1.5}], warnings: []}
  /namespaces/{namespace}/queries/{name}/rows.csv:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/SavedQueryInPath'
    get:
      operationId: getSavedQueryCsv
      tags: [Saved queries]
      summary: Run a saved query, and return all its rows as CSV.
      description: |
        Like getSavedQueryJson. The columns are the attributes of the rows, up to 1,000. A string that a spreadsheet would take
        for a formula gets a leading apostrophe.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $query, $read, saved_query_not_found, rate_limited]
      parameters:
        - $ref: '#/components/parameters/QueryToken'
      responses:
        '200':
          description: The rows.
          headers:
            Themis-Warnings: {$ref: '#/components/headers/Themis-Warnings'}
          content:
            text/csv:
              schema: {type: string, description: 'A header and the rows, in UTF-8.'}
              examples:
                delays:
                  value: |
                    h,d
                    6,1.5
  /namespaces/{namespace}/graphs/{graph}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/GraphInPath'
    get:
      operationId: getGraph
      tags: [Graphs]
      summary: Describe a graph.
      description: Returns its collections and, if it has integrity, whether its existing edges are valid.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_graph
      x-themis-errors: [$every, $path, $read, namespace_not_found, graph_not_found, rate_limited]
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
      description: Its collections and their data are kept.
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
      summary: Find the entities reachable from an entity.
      description: |
        Follows edges from `start` and returns each entity reached once, nearest first, excluding the start. Missing
        entities are omitted, but the traversal continues through them.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: graph_traverse, result: nodes}
      x-themis-errors: [$every, $path, $body, $read, invalid_urn, query_invalid, query_limit, query_stopped, namespace_not_found, collection_not_found, unknown_collection, too_many_requests, rate_limited]
      requestBody:
        description: The start, depth and edges to follow.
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
          description: The verification result.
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
        Returns the shortest path from `start` to `target`, or the `k` shortest, best first; no path visits an entity twice.
        With `weight`, paths are ranked by the sum of that edge attribute. Paths through missing entities are omitted.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: graph_paths, result: paths}
      x-themis-errors: [$every, $path, $body, $read, invalid_urn, query_invalid, query_failed, query_limit, query_stopped, namespace_not_found, collection_not_found, unknown_collection, too_many_requests, rate_limited]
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
          description: The paths; empty if there is none.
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
      summary: Find the nearest neighbors of a vector.
      description: |
        Returns up to `k` documents that match `filter` and whose vectors are nearest to `embedding`. The search sees every
        earlier write, and skips entities without a vector of this dimension. In large collections it is approximate: see
        `recall`. If documents exist but none has a vector of this dimension in `attribute`, it fails with `invalid_body`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: vector_search, result: results}
      x-themis-errors: [$every, $path, $body, $read, integer_out_of_range, query_limit, query_stopped, namespace_not_found, collection_not_found, unknown_collection, too_many_requests, rate_limited]
      requestBody:
        description: The query vector, the number of results and the search scope.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/VectorSearch'}
            examples:
              nearest:
                value: {embedding: [0.1, 0.2, 0.3], k: 5, filter: {lang: de}, collection: articles}
      responses:
        '200':
          description: The matches, nearest first.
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
        Points are sent as columns: times, and one value per time for each field. The first points create the series, and
        the collection if automatic creation is enabled. Points may arrive late and out of order. The last write per series,
        time and field wins, so the request is idempotent. After a failure, some points may have been written. Points older
        than the collection's retention are an error; the others are written.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {by_hand: [append_points]}
      x-themis-errors: [$every, $path, $body, integer_out_of_range, unreadable_points, too_many_items, too_many_requests, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full, rate_limited, quota_exceeded, namespace_converting, schema_change_conflict]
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
          description: All points were written.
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
      summary: Downsample points into another collection.
      description: |
        Appends one point per series and window to `into`, which is created if automatic creation is enabled. Only whole
        windows are computed, so repeating the request changes only windows that have gained points. After a failure, some
        points may have been written. A window that starts before the retention of `collection` does not overwrite a value
        in `into`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: {name: downsample_points, result: points}
      x-themis-errors: [$every, $path, $body, unreadable_points, query_limit, too_many_requests, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full, rate_limited, quota_exceeded, namespace_converting, schema_change_conflict]
      requestBody:
        description: The source, the windows and the target.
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
          description: All points were written.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PointsAppended'}
              examples:
                hours:
                  summary: One series had points in one hour.
                  value: {points: 1}
  /namespaces/{namespace}/downsampling:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listDownsamplingRules
      tags: [Series]
      summary: List the downsampling rules of a namespace.
      description: In the order of their targets, each with its last run, its lag and its last error.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_downsampling_rules, result: items}
      x-themis-errors: [$every, $path, $read, namespace_not_found, invalid_cursor, metadata_unavailable, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of rules.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DownsamplingRuleList'}
              examples:
                one:
                  value:
                    items:
                      - {collection: cpu, into: cpu_hourly, every: 1h, aggregates: [avg, max], zone: UTC, interval_s: 3600, job_id: downsampling-5d41402abc4b, created_at: '2026-11-23T08:15:31.004Z', last_run_at: '2026-11-23T09:15:31.120Z', lag_s: 42}
    post:
      operationId: createDownsamplingRule
      tags: [Series]
      summary: Keep a collection up to date with aggregates of another.
      description: |
        A job downsamples the existing points at once. Every `interval_s` it then recomputes the windows that have gained
        points, however late. A window that starts before the retention of `collection` does not overwrite a value in `into`.

        `into` is created if it is missing, and can have one rule. Repeating the request changes only `interval_s`.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: create_downsampling_rule
      x-themis-errors: [$every, $path, $body, $write, $catalogue_write, namespace_not_found, collection_not_found, collection_model_mismatch, downsampling_rule_exists, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The source, the windows, the target and the schedule.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DownsamplingRuleToCreate'}
            examples:
              hours:
                summary: The average and the greatest of each hour.
                value: {collection: cpu, into: cpu_hourly, every: 1h, aggregates: [avg, max]}
      responses:
        '200':
          description: The rule exists.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DownsamplingRule'}
              examples:
                hours:
                  value: {collection: cpu, into: cpu_hourly, every: 1h, aggregates: [avg, max], zone: UTC, interval_s: 3600, job_id: downsampling-5d41402abc4b, created_at: '2026-11-23T08:15:31.004Z'}
  /namespaces/{namespace}/downsampling/{into}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/DownsamplingTarget'
    delete:
      operationId: dropDownsamplingRule
      tags: [Series]
      summary: Drop a downsampling rule.
      description: Both collections keep their points.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: drop_downsampling_rule, result: dropped}
      x-themis-errors: [$every, $path, $write, $catalogue_write, namespace_not_found, downsampling_rule_not_found]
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
                  value: {dropped: cpu_hourly}
  /timeseries/query:
    post:
      operationId: queryPoints
      tags: [Series]
      summary: Read raw or aggregated time-series points.
      description: |
        Returns the points of all series that match `tags`, raw or with `aggregates` per window of `every`. The query sees
        every earlier write.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: query_points, result: series}
      x-themis-errors: [$every, $path, $body, $read, query_limit, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, metadata_unavailable, too_many_requests, rate_limited]
      requestBody:
        description: The series, time range and aggregates.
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
          description: The series with points in the range.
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
        Accepts what agents such as Telegraf send to InfluxDB 2. A measurement is a collection of model timeseries, created
        on first write if automatic creation is enabled; a line's tags identify its series. Invalid lines are dropped and
        reported, and the others are written. Errors also carry their detail in `message` and `error`, where such agents
        expect it.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full, rate_limited, quota_exceeded, namespace_converting, schema_change_conflict]
      parameters:
        - name: bucket
          in: query
          description: The namespace. A retention policy after a slash is ignored.
          schema: {type: string, default: default}
          example: metrics
        - name: org
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: themis
        - name: orgID
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: themis
        - name: consistency
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: any
        - name: precision
          in: query
          description: The unit of the lines' Unix timestamps. Empty means `ns`.
          schema: {type: string, enum: ['', n, ns, u, us, ms, s, m, h], default: ns}
          example: ms
      requestBody:
        description: Lines, plain or gzip-compressed, with any Content-Type or none.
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
            schema: {type: string, format: binary}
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
        Like writeLines, for InfluxDB 1 agents.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full, rate_limited, quota_exceeded, namespace_converting, schema_change_conflict]
      parameters:
        - name: db
          in: query
          description: The namespace.
          schema: {type: string, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$', default: default}
          example: metrics
        - name: rp
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: autogen
        - name: consistency
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: any
        - name: u
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: A token, for a request without other credentials. Prefer Basic authentication, since proxies log URLs.
          schema: {type: string}
          example: secret
        - name: precision
          in: query
          description: The unit of the lines' Unix timestamps. Empty means `ns`.
          schema: {type: string, enum: ['', n, ns, u, us, ms, s, m, h], default: ns}
          example: ms
      requestBody:
        description: Lines, plain or gzip-compressed, with any Content-Type or none.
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
            schema: {type: string, format: binary}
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
      summary: Respond to an InfluxDB client's ping.
      description: |
        Responds like InfluxDB, with `X-Influxdb-Version`: the release whose write API is served.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every]
      parameters:
        - name: verbose
          in: query
          description: Whether to return a body.
          schema: {type: boolean, default: false}
          example: true
        - name: wait_for_leader
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: 5s
        - name: u
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: A token, for a request without other credentials. Prefer Basic authentication, since proxies log URLs.
          schema: {type: string}
          example: secret
      responses:
        '200':
          description: The node is up; with `verbose`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InfluxdbVersion'}
              examples:
                version:
                  value: {version: 1.8.10}
        '204':
          description: The node is up.
  /health:
    get:
      operationId: getInfluxdbHealth
      tags: [Agents]
      summary: Respond to an InfluxDB client's health check.
      description: Reports that the node is up, like pingInfluxdb. Load balancers should use getReady.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The node is up.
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
      summary: Run InfluxQL's SHOW DATABASES.
      description: Lists the namespaces. Any other statement is rejected.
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
          description: Accepted and ignored.
          schema: {type: string}
          example: metrics
        - name: rp
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: autogen
        - name: u
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: A token, for a request without other credentials. Prefer Basic authentication, since proxies log URLs.
          schema: {type: string}
          example: secret
        - name: epoch
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: ms
        - name: params
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: '{}'
        - name: pretty
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: 'true'
        - name: chunked
          in: query
          description: Accepted and ignored.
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
        `CREATE DATABASE name` creates the namespace unless it exists; agents send it at startup. Any other statement is
        rejected.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, too_many_requests, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full]
      parameters:
        - name: q
          in: query
          description: The statement.
          schema: {type: string}
          example: CREATE DATABASE metrics
        - name: db
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: metrics
        - name: rp
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: autogen
        - name: u
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: telegraf
        - name: p
          in: query
          description: A token, for a request without other credentials. Prefer Basic authentication, since proxies log URLs.
          schema: {type: string}
          example: secret
        - name: epoch
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: ms
        - name: params
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: '{}'
        - name: pretty
          in: query
          description: Accepted and ignored.
          schema: {type: string}
          example: 'true'
        - name: chunked
          in: query
          description: Accepted and ignored.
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
      summary: Accept a Prometheus remote write.
      description: |
        Remote write 1.0, or 2.0 if the Content-Type has `proto=io.prometheus.write.v2.Request`. Labels become tags, the
        metric name `__name__`, and the sample the field `value`. Metadata and exemplars are discarded. Native histograms
        are dropped and cause an error response; the other samples are written. The headers
        `X-Prometheus-Remote-Write-Samples-Written`, `-Histograms-Written` and `-Exemplars-Written` report what was stored.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $path, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, too_many_requests, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, not_ready, data_damaged, no_leader, node_unreachable, metadata_conflict, metadata_unavailable, outcome_unknown, disk_full, rate_limited, quota_exceeded, namespace_converting, schema_change_conflict]
      parameters:
        - name: namespace
          in: query
          description: The collection's namespace.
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
          application/octet-stream:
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
      summary: Serve a Prometheus remote read.
      description: |
        Remote read with raw samples. Returns the collection's series that satisfy all matchers.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: entity
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $read, body_too_large, unsupported_media_type, content_encoding_unsupported, unreadable_points, query_limit, namespace_not_found, collection_not_found, unknown_collection, collection_model_mismatch, metadata_unavailable, too_many_requests, rate_limited]
      parameters:
        - name: namespace
          in: query
          description: The collection's namespace.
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
          application/octet-stream:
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
                format: binary
                description: A message in Protocol Buffers.
              examples:
                message: {$ref: '#/components/examples/PrometheusMessage'}
  /query/aql:
    post:
      operationId: queryAql
      tags: [Queries]
      summary: Run an AQL query.
      description: |
        Returns the first rows, and a cursor if there are more. Rows are computed lazily, so the first arrive at once; with
        `options.full_count` or writes, the whole query runs first. Collections of any model are resolved in `namespace`. A
        query is one transaction of up to 1,000,000 documents and 512 MiB, and a larger one is refused. With `options.in_batches`,
        one whose writes are independent has no limit; after a failure, the error's `writes_executed` then counts the documents written. A write is conditional on the document version that the query read,
        and a conflict re-evaluates the query. With an `Idempotency-Key`, a writing query is executed once, whichever node
        receives a retry; the key is bound to the namespace, text and parameters, but not the options.
        The path `/api/query/aql` is an alias.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [query, stream]}
      x-themis-errors: [$every, $path, $body, $query, $write, $catalogue_write, $replica_read, query_conflict, entity_not_found, document_not_object, reserved_attribute, integer_out_of_range, document_too_large, schema_violation, foreign_key_violation, transaction_too_large, schema_changed, unique_violation, stale_epoch, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: The query, its bind parameters and its options.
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
  /query/sql:
    post:
      operationId: querySql
      tags: [Queries]
      summary: Run a read-only SQL statement.
      description: |
        Runs one `SELECT` in DuckDB's dialect, in which each collection of `namespace` is a table. Returns the first rows as
        objects, and a cursor for `queryNext` if there are more. A statement that writes fails with query_unsupported, and so does
        any on a node without the extra `themis-server[sql]`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [sql]}
      x-themis-errors: [$every, $path, $body, $query, $read, $replica_read, rate_limited]
      parameters:
        - $ref: '#/components/parameters/Session'
      requestBody:
        description: The statement, its parameters and its options.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SqlRequest'}
            examples:
              group:
                summary: How many flights of each carrier go to Los Angeles.
                value:
                  namespace: flights
                  query: SELECT carrier, count(*) AS n FROM flights WHERE dest = $1 GROUP BY carrier ORDER BY n DESC
                  params: [LAX]
      responses:
        '200':
          description: The first rows.
          headers:
            Themis-Session: {$ref: '#/components/headers/Themis-Session'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryResult'}
              examples:
                all:
                  summary: All rows there are.
                  value:
                    query_id: node-1-7f3a9c01
                    columns: [{name: carrier, type: VARCHAR}, {name: n, type: BIGINT}]
                    results:
                      - {carrier: UA, n: 5823}
                      - {carrier: DL, n: 2501}
                    extra:
                      warnings: []
                      stats: {writes_executed: 0, writes_ignored: 0, documents_scanned: 0, documents_looked_up: 0, execution_time_s: 0.02, memory_bytes_max: 9437184}
  /query/settle:
    post:
      operationId: settleQuery
      tags: [Queries]
      summary: Learn what a query has written, after its response was lost.
      description: |
        Send the namespace, text, parameters and `Idempotency-Key` of the `queryAql` request. Unlike a retry, this never
        runs the query. If it has not committed, it is aborted: neither it nor a retry under its key will ever write.
        Ask within the lifetime of the key, which is a day by default.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: query
      x-themis-access: {role: writer, scope: namespace}
      x-themis-errors: [$every, $body, $write, query_limit, integer_out_of_range, namespace_not_found, rate_limited, quota_exceeded]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The query, as it was sent. Its options do not matter.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueryRequest'}
            examples:
              remove:
                value: {namespace: mail, query: FOR m IN mails REMOVE m IN mails}
      responses:
        '200':
          description: Its outcome.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SettledQuery'}
              examples:
                committed:
                  value: {state: committed, writes_executed: 8000, writes_cascaded: 0}
  /query/cursor/{cursor}:
    parameters:
      - $ref: '#/components/parameters/QueryCursor'
    post:
      operationId: queryNext
      tags: [Queries]
      summary: Fetch the next rows of a query.
      description: |
        Any node accepts this and forwards it to the node that runs the query. An idle cursor expires after
        `options.idle_ttl_s` seconds. Repeating a request with the same `after` returns the same rows, so a lost response
        loses no row.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [stream]}
      x-themis-errors: [$every, $path, $body, $query, $read, $replica_read, cursor_not_found]
      requestBody:
        description: The caller's position.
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
      description: Cancels the query and frees its resources. Closing a finished cursor is not an error.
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
      summary: Explain a query.
      description: |
        Returns the plan as a tree and as text, with the optimizer rules applied. With `options.profile` the query, which
        must be read-only, is run, and each step reports its rows and time.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {by_hand: [explain]}
      x-themis-errors: [$every, $path, $body, $query, $read, $replica_read, rate_limited]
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
                    rules: [read-used-attributes]
                    collections: [{name: flights, access: read}]
                    warnings: []
  /query/running:
    get:
      operationId: queryRunning
      tags: [Queries]
      summary: List the running queries.
      description: Covers all responding nodes; `missing` lists the others.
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
        The query's caller gets query_stopped. `stopped` is false if the query was not running. A caller that supplied its
        own query id can stop the query before its first response.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: stop_query
      x-themis-errors: [$every, $path, not_ready, node_unreachable]
      responses:
        '200':
          description: The query is no longer running.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueryStopped'}
              examples:
                stopped: {value: {query_id: node-1-7f3a9c01, stopped: true}}
  /query/detached:
    post:
      operationId: startQuery
      tags: [Queries]
      summary: Start a query that runs detached from its connection.
      description: Any node reports its status, returns its rows and stops it, by its id. Errors of the query itself appear in its status.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: start_query
      x-themis-errors: [$every, $body, $write, query_limit, integer_out_of_range, namespace_not_found, rate_limited, quota_exceeded, write_undone]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The query, its bind parameters and its options.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DetachedQueryRequest'}
            examples:
              remove:
                value: {namespace: mail, query: FOR m IN mails REMOVE m IN mails}
      responses:
        '202':
          description: The query has started.
          headers:
            Idempotency-Replayed: {$ref: '#/components/headers/Idempotency-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DetachedQuery'}
              examples:
                one:
                  value: {query_id: detached-7f3a9c01, node_id: node-1, namespace: mail, query: FOR m IN mails REMOVE m IN mails, started_at: '2026-12-23T08:15:31.004Z', running_s: 42.1, state: running, documents_read: 800000, writes_executed: 120000, rows: 0, warnings: []}
    get:
      operationId: listDetachedQueries
      tags: [Queries]
      summary: List the running and recently finished detached queries.
      description: A query stays listed for an hour after its end, also if its node restarts. `missing` lists the nodes that did not respond.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: detached_queries
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The queries, the oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DetachedQueryList'}
              examples:
                one:
                  value: {items: [{query_id: detached-7f3a9c01, node_id: node-1, namespace: mail, query: FOR m IN mails REMOVE m IN mails, started_at: '2026-12-23T08:15:31.004Z', running_s: 42.1, state: running, documents_read: 800000, writes_executed: 120000, rows: 0, warnings: []}], missing: []}
  /query/detached/{query_id}:
    parameters:
      - $ref: '#/components/parameters/QueryId'
    get:
      operationId: getDetachedQuery
      tags: [Queries]
      summary: Get the progress or the outcome of a detached query.
      description: The outcome is replicated, so it outlasts the node that ran the query.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: query_status
      x-themis-errors: [$every, $path, not_ready, node_unreachable, query_not_found]
      responses:
        '200':
          description: Its status.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DetachedQuery'}
              examples:
                one:
                  value: {query_id: detached-7f3a9c01, node_id: node-1, namespace: mail, query: FOR m IN mails REMOVE m IN mails, started_at: '2026-12-23T08:15:31.004Z', running_s: 42.1, state: running, documents_read: 800000, writes_executed: 120000, rows: 0, warnings: []}
  /query/detached/{query_id}/rows:
    parameters:
      - $ref: '#/components/parameters/QueryId'
    get:
      operationId: listDetachedQueryRows
      tags: [Queries]
      summary: Get the rows of a detached query that has succeeded.
      description: Only for the user who started it. Its node keeps them for up to an hour.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: query_rows, result: items}
      x-themis-errors: [$every, $path, not_ready, node_unreachable, invalid_cursor, query_not_found, query_rows_unavailable]
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: A page of rows.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DetachedQueryRows'}
              examples:
                one:
                  value: {items: [1, 2]}
  /query/slow:
    get:
      operationId: querySlow
      tags: [Queries]
      summary: List recent slow queries.
      description: |
        Queries that took longer than `query.slow_s`, latest first, from all responding nodes; `missing` lists the others.
        Each is also in its node's log. `statements` groups them by normalized statement, and suggests indexes.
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
      summary: Describe the query language.
      description: The data that an editor needs for highlighting, completion and help, for this server's version of AQL.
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
      summary: Create a download URL for a query's rows.
      description: |
        The query starts at once, and errors before its first rows are returned here. Queries that write are rejected. The
        URL is valid for one download from the responding node, which must start within a minute.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: query
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: create_export
      x-themis-errors: [$every, $path, $body, $query, $read, integer_out_of_range, rate_limited]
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
          description: The download URL.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileExport'}
              examples:
                people:
                  value: {path: /query/exports/9e107d9d372bb6826bd81d3542a419d6, url: 'http://127.0.0.1:8080/query/exports/9e107d9d372bb6826bd81d3542a419d6', file_name: people.csv, query_id: node-1-7f3a9c01, expires_at: '2026-11-23T08:16:31.004Z'}
  /namespaces/{namespace}/collections/{collection}/exports:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CollectionInPath'
    post:
      operationId: exportCollection
      tags: [Files]
      summary: Create a download URL for a whole collection.
      description: |
        The file has the rows that `themis export --collection` writes: each document with its `_key`, and each time-series
        point. They are read during the download. The URL is valid for one download from the responding node, which must
        start within a minute.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, $read, namespace_not_found, collection_not_found, unknown_collection, rate_limited]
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
          description: The download URL, and what the file does not preserve.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CollectionExport'}
              examples:
                people:
                  value: {path: /query/exports/9e107d9d372bb6826bd81d3542a419d6, url: 'http://127.0.0.1:8080/query/exports/9e107d9d372bb6826bd81d3542a419d6', file_name: people.csv, expires_at: '2026-11-23T08:16:31.004Z', notes: []}
  /query/detached/{query_id}/exports:
    parameters:
      - $ref: '#/components/parameters/QueryId'
    post:
      operationId: exportDetachedQuery
      tags: [Files]
      summary: Create a download URL for the rows of a detached query that has succeeded.
      description: Only for the user who started it. The query is not run again. The URL is like that of `createExport`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, not_ready, node_unreachable, too_many_requests, query_not_found, query_rows_unavailable]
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
          description: The download URL.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FileExport'}
              examples:
                people:
                  value: {path: /query/exports/9e107d9d372bb6826bd81d3542a419d6, url: 'http://127.0.0.1:8080/query/exports/9e107d9d372bb6826bd81d3542a419d6', file_name: export.csv, query_id: detached-7f3a9c01, expires_at: '2026-11-23T08:16:31.004Z'}
  /exports/{export_id}:
    parameters:
      - name: export_id
        in: path
        description: The id of the export, as received with its URL.
        required: true
        schema: {type: string, minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9_][A-Za-z0-9._-]*$'}
        example: export-5d41402abc4b2a76
    get:
      operationId: getExport
      tags: [Files]
      summary: Get the progress of a download, or why it failed.
      description: Only for the user who created the export, on the node that did. The node remembers its last 1,000 finished exports.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, export_not_found]
      responses:
        '200':
          description: Its status.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ExportStatus'}
              examples:
                failed:
                  value: {export_id: export-5d41402abc4b2a76, state: failed, bytes_sent: 1048576, error: 'the query failed: division by zero'}
    delete:
      operationId: cancelExport
      tags: [Files]
      summary: Cancel an export.
      description: Its URL ends, and a download that is under way is aborted. A finished export stays as it is.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, export_not_found]
      responses:
        '200':
          description: Its status.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ExportStatus'}
              examples:
                failed:
                  value: {export_id: export-5d41402abc4b2a76, state: failed, bytes_sent: 1048576, error: 'the query failed: division by zero'}
  /query/exports/{ticket}:
    get:
      operationId: downloadExport
      tags: [Files]
      summary: Download the rows of a query or a collection, once.
      description: |
        Rows are streamed with chunked encoding, which needs HTTP/1.1. If the query fails, the connection is aborted before
        the last chunk, and `getExport` says why. CSV output starts only after the last row, when all columns are
        known. HEAD does not consume the URL.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-errors: [$every, $path, export_not_found]
      parameters:
        - name: ticket
          in: path
          description: The secret part of the URL.
          required: true
          schema: {type: string, pattern: '^[0-9a-f]{32}$'}
          example: 9e107d9d372bb6826bd81d3542a419d6
      responses:
        '200':
          description: The file.
          headers:
            Content-Disposition:
              description: Marks the response as an attachment, with its file name.
              required: true
              schema: {type: string}
              example: attachment; filename="people.csv"
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
                description: The rows, in the requested format.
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
      summary: Create a file import.
      description: |
        The response gives the size and number of the parts to upload.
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
      summary: Get the status of an import.
      description: |
        Includes its preview, questions or progress, depending on its state.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: get_import
      x-themis-errors: [$every, $path, $import]
      parameters:
        - name: max_wait_ms
          in: query
          description: How many milliseconds to wait for a `reading` or `loading` import to finish.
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
        Cancels any work in progress. Stored rows are kept.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: delete_import
      x-themis-errors: [$every, $path, $import]
      responses:
        '200':
          description: The import's final state.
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
      summary: Upload a part of an import's file.
      description: |
        Parts may be sent in any order, concurrently and repeatedly. Once complete, the file is immutable.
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
      summary: Start previewing an import.
      description: |
        Reads the whole file and writes nothing. The import is `reading`, then `previewed`, `unclear` or `failed`. A preview
        with different options replaces one in progress.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: preview_import
      x-themis-errors: [$every, $path, $body, $import, import_conflict]
      requestBody:
        description: The parsing options.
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
      summary: Start loading the rows of an import.
      description: |
        The import is `loading`, then `done`, `unclear` (nothing was written) or `failed`. It is not a transaction.
        Repeating the request has no effect while it is `loading` or `done`; after a failure it stores the missing rows.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: writer, scope: namespace}
      x-themis-sdk: start_import
      x-themis-errors: [$every, namespace_not_found, $path, $body, $import, import_conflict, rate_limited]
      requestBody:
        description: The target collection and parsing options.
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
      summary: Cancel an import's work in progress.
      description: |
        The file and the stored rows are kept; there may be a few thousand more rows than were counted.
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
      summary: List the rejected rows of an import.
      description: |
        The rows rejected by the latest load, or found invalid by a preview; at most 100,000 rows or 32 MiB.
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
  /jobs:
    get:
      operationId: listJobs
      tags: [Jobs]
      summary: List the unfinished and the recently finished jobs.
      description: Only those that the caller may see. An operator sees all, without what may quote data.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: {name: list_jobs, result: items}
      x-themis-errors: [$every, $job_read]
      responses:
        '200':
          description: The jobs, the newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JobList'}
              examples:
                typical: {value: {items: [{job_id: index_build-5d41402abc4b, kind: index_build, description: the index by_email, namespace: shop, collection: users, node_id: node-1, state: running, done: 120000, total: 800000, unit: documents, eta_s: 95, started_at: '2026-12-23T08:15:31.004Z', advanced_at: '2026-12-23T08:15:48.120Z', actions: [pause, cancel]}]}}
  /jobs/{job_id}:
    parameters:
      - $ref: '#/components/parameters/JobId'
    get:
      operationId: getJob
      tags: [Jobs]
      summary: Get the progress or the outcome of a job.
      description: The progress of a job on another node is about two seconds old.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: get_job
      x-themis-errors: [$every, $path, $job_read, job_not_found]
      responses:
        '200':
          description: The job.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Job'}
              examples:
                typical: {$ref: '#/components/examples/Job'}
  /jobs/{job_id}/pause:
    parameters:
      - $ref: '#/components/parameters/JobId'
    post:
      operationId: pauseJob
      tags: [Jobs]
      summary: Pause a job.
      description: It stops after its current step. It may need more than the role reader; see `actions`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: pause_job
      x-themis-errors: [$every, $path, $access_write, topology_conflict, job_not_found, job_conflict]
      responses:
        '200':
          description: The job.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Job'}
              examples:
                typical: {$ref: '#/components/examples/Job'}
  /jobs/{job_id}/resume:
    parameters:
      - $ref: '#/components/parameters/JobId'
    post:
      operationId: resumeJob
      tags: [Jobs]
      summary: Resume a paused job.
      description: A running job is left as it is. It may need more than the role reader; see `actions`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: resume_job
      x-themis-errors: [$every, $path, $access_write, topology_conflict, job_not_found, job_conflict]
      responses:
        '200':
          description: The job.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Job'}
              examples:
                typical: {$ref: '#/components/examples/Job'}
  /jobs/{job_id}/cancel:
    parameters:
      - $ref: '#/components/parameters/JobId'
    post:
      operationId: cancelJob
      tags: [Jobs]
      summary: Cancel a job.
      description: It is `canceling` until it has cleaned up. Canceling the first build of an index drops the index. It may need more than the role reader; see `actions`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-sdk: cancel_job
      x-themis-errors: [$every, $path, $access_write, topology_conflict, job_not_found, job_conflict]
      responses:
        '200':
          description: The job.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Job'}
              examples:
                typical: {$ref: '#/components/examples/Job'}
  /topology:
    get:
      operationId: getTopology
      tags: [Cluster]
      summary: Read the topology, or wait for a newer one.
      description: |
        Returns nodes, shards and the token table, with an epoch that increments on every change. Leader and health changes
        alter only the ETag. With `after_epoch` and `wait_ms` the request long-polls for a greater epoch, and returns 304 if
        none arrives. If two responses with the same epoch name different leaders for a shard, the greater `leader_term`
        wins. To find a uuid's shard, hash its 36 lower-case characters with XXH64 (seed 0) and take the first token greater
        than or equal to the hash, unsigned, wrapping around after the last. spec/vectors/ has examples.

        With `Accept: application/json; token-table=ID`, `tokens` is empty and `token_table` takes its place. ID is the
        `token_table.id` that the client has, or `none`; the table is sent only if it differs.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {by_hand: [topology]}
      x-themis-errors: [$every, $read]
      parameters:
        - name: after_epoch
          in: query
          description: Return only a topology with a greater epoch.
          required: false
          schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
          example: 41
        - name: wait_ms
          in: query
          description: How long to wait for it, in milliseconds. 0 returns at once.
          required: false
          schema: {type: integer, format: int32, minimum: 0, maximum: 60000, default: 0}
          example: 30000
        - name: If-None-Match
          in: header
          description: An ETag from an earlier response; 304 if the topology, including leaders and health, is unchanged.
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
      summary: Get the server's version and features.
      description: |
        Returns the server version, API version and features. SDKs should test for features, never for versions.
        `consistency`: followers serve bounded and eventual reads; `sessions`: Themis-Session is supported; `cluster`: node,
        shard and join token operations; `query`: AQL; `names`: named keys, enabled once all nodes of a cluster are
        upgraded.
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
      summary: Check whether the process is alive.
      description: Succeeds while the event loop runs. Restart the process if it fails; do not use it as a readiness check.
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
      summary: Check whether the node accepts requests.
      description: |
        503 not_ready while it replays its log or has no metadata yet, and 503 shutting_down while it drains. Meant for load
        balancers and for scripts that wait for a start.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-sdk: {by_hand: [health]}
      x-themis-errors: [$every, not_ready]
      parameters:
        - name: caught_up
          in: query
          description: |
            Also require that the node has rejoined its cluster and caught up since it started; for rolling restarts. After the
            first success this stays true, also if the cluster loses its quorum.
          schema: {type: boolean, default: false}
          example: true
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
      summary: List the shards for administration.
      description: |
        Returns each shard's primary, replicas, health, token ranges and key count. The list is wrapped in an object so that
        members can be added. `unreachable` lists the nodes that are down; `key_count_known` is false if a shard's keys
        could not be counted.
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
      summary: Get a node's metrics for a dashboard.
      description: |
        Returns short series for the last minutes and totals since startup, for the responding node or the one in `node_id`.
        For monitoring use /metrics.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_metrics
      x-themis-errors: [$every, node_not_found, node_unreachable]
      parameters:
        - name: node_id
          in: query
          description: 'The node to report on. Default: the responding node.'
          required: false
          schema: {$ref: '#/components/schemas/NodeId'}
          example: node-2
        - name: span
          in: query
          description: Adds `history` for this many minutes, hours or days (`15m`, `6h`, `7d`). At most seven days are retained.
          required: false
          schema: {type: string, pattern: '^[1-9][0-9]{0,4}[mhd]$'}
          example: 6h
        - name: nodes
          in: query
          description: With `all`, `history` covers all nodes, for `span` or else 15 minutes.
          required: false
          schema: {type: string, pattern: '^all$'}
          example: all
      responses:
        '200':
          description: The metrics.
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
      summary: Get the metrics history of all nodes.
      description: |
        For charts without Prometheus. Each node retains its own metrics across restarts: every 5 seconds for 15 minutes,
        every minute for 6 hours and every 10 minutes for 7 days. The responding node collects the others'; `missing` lists
        those that do not respond in time.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_history
      x-themis-errors: [$every]
      parameters:
        - name: minutes
          in: query
          description: How far to look back. The finest resolution that covers the span is used.
          required: false
          schema: {type: integer, format: int32, minimum: 1, maximum: 10080, default: 15}
          example: 360
      responses:
        '200':
          description: The metrics.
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
      summary: Get the cluster status.
      description: |
        A summary of node and shard health and metadata availability. `findings` lists problems, most severe first, and is
        empty if there are none.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_status
      x-themis-errors: [$every, not_ready]
      responses:
        '200':
          description: The cluster status, as seen by the responding node.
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
                    health:
                      state: degraded
                      summary: Degraded, but serving. node-1 gets no answer from node-3. One more loss can stop it.
                      checked_at: '2026-11-23T08:16:02.500Z'
                      findings:
                        - {severity: at_risk, problem: node node-3 is down, remedy: start it, since: '2026-11-23T08:15:30.125Z'}
                      losses:
                        - {survived: true, description: the loss of rack c}
                    findings: [node node-3 is down; start it]
                    unreachable: [{node_id: node-3, since: '2026-11-23T08:15:30.125Z'}]
  /api/admin/nodes:
    get:
      operationId: adminNodes
      tags: [Administration]
      summary: List the nodes.
      description: |
        Returns each node's location, health, replica and leader counts, and disk. All nodes are queried concurrently; one
        that does not respond has `reachable: false` and its last reported values.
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
      - $ref: '#/components/parameters/NodeIdInPath'
    get:
      operationId: adminNode
      tags: [Administration]
      summary: Describe a node.
      description: |
        Returns the node's adminNodes entry and, if it responds, its own report: uptime, peer connections and replicas.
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
        Removes the node from the topology permanently: the others reject it, and it can rejoin only with an empty data
        directory. Without `force=true` the node must be drained. With it, its replicas are abandoned and rebuilt elsewhere;
        use that for a permanently lost node. A node with a shard's only voter is never removed. Repeating the request
        returns node_not_found.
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
      - $ref: '#/components/parameters/NodeIdInPath'
    post:
      operationId: adminDrainNode
      tags: [Administration]
      summary: Drain a node.
      description: |
        The node becomes `leaving`: it transfers its leaderships, and its replicas are rebuilt on other nodes, one at a time
        per shard, and then removed. It keeps serving meanwhile. The request is idempotent and returns at once; the node is
        drained when all `replicas` counts of adminNode are 0.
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
      - $ref: '#/components/parameters/NodeIdInPath'
    post:
      operationId: adminUndrainNode
      tags: [Administration]
      summary: Cancel the draining of a node.
      description: |
        The node is `up` again and keeps its remaining replicas; rebalancing may move others back. The request is
        idempotent.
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
        Returns each shard's leader and the progress of its replicas. Only the leader knows that progress: if it does not
        respond, `match` and `lag_entries` are missing. Unresponsive nodes are listed.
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
    post:
      operationId: adminAddShards
      tags: [Administration]
      summary: Add shards.
      description: |
        The new shards get the next unused numbers and own no keys until a rebalance (adminRebalance). With `node_id` or
        `datacenter` they are pinned, as in adminPlaceShard. A cluster has at most 2,048 shards.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, $topology_write, node_not_found, placement_refused]
      requestBody:
        description: How many shards, and where.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ShardsAdd'}
            examples:
              typical:
                value: {count: 8}
      responses:
        '200':
          description: The topology has the shards.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShardsPlaced'}
              examples:
                typical:
                  value: {epoch: 58, items: [{shard_id: shard_009, node_id: node-2, pinned: true, created: true}]}
  /api/admin/shards/{shard_id}:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    get:
      operationId: adminShard
      tags: [Administration]
      summary: Describe a shard.
      description: |
        Returns the shard's adminShards entry, querying only the nodes with a replica. A replica change is complete when
        `settled` is true.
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
    put:
      operationId: adminPlaceShard
      tags: [Administration]
      summary: Add a shard, or pin it to a node.
      description: |
        Adds the shard, without keys, unless it exists. With `node_id`, or a `datacenter` to choose a node from, the shard is
        pinned: that node gets a voter and leads the shard while it is healthy, and balancing moves neither. Draining or
        replacing the node ends the pin, and so does this request without a node or datacenter.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, node_not_found, placement_refused]
      requestBody:
        description: Where the shard belongs.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ShardPlacement'}
            examples:
              typical:
                value: {node_id: node-2, datacenter: dc1}
      responses:
        '200':
          description: The topology has the shard.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShardsPlaced'}
              examples:
                typical:
                  value: {epoch: 58, items: [{shard_id: shard_009, node_id: node-2, pinned: true, created: true}]}
  /api/admin/shards/{shard_id}/transfer-leader:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminTransferLeader
      tags: [Administration]
      summary: Transfer the leadership of a shard.
      description: |
        Transfers it to `target`, or by default to the most current voter. The leader brings that node up to date and
        triggers its election; writes pause briefly and none fails. Returns once the target leads, at once if it already
        does. Automatic balancing may move the leader again.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_transfer_leader
      x-themis-errors: [$every, $path, $body, not_ready, shard_not_found, node_not_found, transfer_refused, data_damaged, no_leader, node_unreachable, stale_epoch, outcome_unknown]
      requestBody:
        description: The target node.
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
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminReplaceReplica
      tags: [Administration]
      summary: Move a replica of a shard to another node.
      description: |
        The topology records the new placement at once, and the shard then applies it: a learner catches up on `target`, the
        two swap roles in one step (joint consensus), and the replica on `source` is removed. Without `target` the cluster
        chooses a node. The move is complete when `settled` of adminShard is true. It has no effect if `target` has already
        replaced `source`, and is rejected for a leaderless shard unless `force` is true.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_replace_replica
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, node_not_found, placement_refused]
      requestBody:
        description: The source and target nodes.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReplicaReplacement'}
            examples:
              move:
                value: {source: node-3, target: node-4}
      responses:
        '200':
          description: The topology has the new placement.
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
  /api/admin/shards/{shard_id}/split:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminSplitShard
      tags: [Administration]
      summary: Split a shard.
      description: |
        Adds a shard, and starts a rebalance that moves half of this shard's hash ranges to it.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, placement_refused, rebalance_conflict]
      requestBody:
        description: The pace, or a dry run.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RebalanceOptions'}
            examples:
              typical:
                value: {mode: fast}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/shards/{shard_id}/merge:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminMergeShard
      tags: [Administration]
      summary: Merge a shard into another.
      description: |
        Starts a rebalance that moves all hash ranges of this shard to `target`, and then removes this shard.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, placement_refused, rebalance_conflict]
      requestBody:
        description: The shard that remains, and the pace.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ShardMerge'}
            examples:
              typical:
                value: {target: shard_002}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/shards/{shard_id}/remove:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminRemoveShard
      tags: [Administration]
      summary: Remove a shard.
      description: |
        Starts a rebalance that spreads the shard's hash ranges over the others; a shard without keys is removed at once. A
        removed shard is no longer listed. Its replicas are deleted when its change events have expired.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, $topology_write, shard_not_found, placement_refused, rebalance_conflict]
      requestBody:
        description: The pace, or a dry run.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RebalanceOptions'}
            examples:
              typical:
                value: {mode: fast}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/shards/{shard_id}/verify:
    parameters:
      - $ref: '#/components/parameters/ShardIdInPath'
    post:
      operationId: adminVerifyShard
      tags: [Administration]
      summary: Verify the data of a shard.
      description: |
        Checks that the shard's stored hash ranges are those of the token table, that it holds no row of another shard, and
        that its statistics match its entities. With `checksums`, all replicas are scanned at one log position and compared;
        the leader's node holds writes for the moment that takes to agree on. The scan is paced. While the response has a
        `cursor`, send it back within a minute, to any node.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, not_ready, shard_not_found, invalid_cursor, data_damaged, no_leader, node_unreachable, metadata_unavailable, snapshot_lost, too_many_requests]
      requestBody:
        description: What to check, or the verification to continue.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ShardVerify'}
            examples:
              typical:
                value: {checksums: true}
      responses:
        '200':
          description: The result, or the progress.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShardVerification'}
              examples:
                intact:
                  value:
                    shard_id: shard_001
                    position: 10452
                    moving: false
                    replicas: [{node_id: node-1, entities: 1200, scanned_bytes: 480000, checksum: 5f1d0c3a9b7e2468}]
                    problems: []
  /api/admin/namespaces/{namespace}/move:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    post:
      operationId: adminMoveNamespace
      tags: [Administration]
      summary: Move a colocated namespace to another shard, or to one of its own.
      description: |
        Starts a rebalance with at most one move; reads and writes go on. A dedicated shard gets no other namespace and
        no hashed data, and rebalances leave it alone. `dedicated: false` alone ends that, and moves nothing.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $path, $body, $topology_write, namespace_not_found, shard_not_found, placement_refused, rebalance_conflict]
      requestBody:
        description: The destination, and the pace.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamespaceMove'}
            examples:
              typical:
                value: {dedicated: true}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/rebalance:
    get:
      operationId: adminRebalanceStatus
      tags: [Administration]
      summary: Describe the current or last rebalance.
      description: |
        Returns its plan and the progress of each move. `state` is `idle` if the cluster has never had one.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, not_ready, data_damaged, no_leader, metadata_unavailable]
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
    post:
      operationId: adminRebalance
      tags: [Administration]
      summary: Rebalance the shards.
      description: |
        Plans moves of hash ranges that even out the shards, and starts them; a cluster whose shards are all within 10 % of the
        mean needs none. Returns at once. The rebalance survives restarts, and only one runs at a time.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, $topology_write, placement_refused, rebalance_conflict]
      requestBody:
        description: What to even out, and the pace.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RebalanceRequest'}
            examples:
              typical:
                value: {mode: gradual, max_bytes_per_s: 100000000}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
    patch:
      operationId: adminSetRebalancePace
      tags: [Administration]
      summary: Change the pace of the rebalance.
      description: |
        Applies to the moves in progress too. What is omitted stays as it is.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, $topology_write, rebalance_conflict]
      requestBody:
        description: The new pace.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RebalancePace'}
            examples:
              typical:
                value: {max_bytes_per_s: 20000000}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/rebalance/pause:
    post:
      operationId: adminPauseRebalance
      tags: [Administration]
      summary: Pause the rebalance.
      description: |
        Copying stops and no move starts. A move that has already handed over its ranges finishes.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $topology_write, rebalance_conflict]
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/rebalance/resume:
    post:
      operationId: adminResumeRebalance
      tags: [Administration]
      summary: Resume the rebalance.
      description: |
        Continues a paused rebalance, or retries the unfinished moves of a failed one.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $topology_write, rebalance_conflict]
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/rebalance/cancel:
    post:
      operationId: adminCancelRebalance
      tags: [Administration]
      summary: Cancel the rebalance.
      description: |
        Finished moves stay. The state is `canceling` until the moves in progress have deleted their copies.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $topology_write, rebalance_conflict]
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/rebalance/rollback:
    post:
      operationId: adminRollBackRebalance
      tags: [Administration]
      summary: Roll back the last rebalance.
      description: |
        Starts a rebalance that reverses the finished moves of the last one, which must have ended. A shard that it removed
        comes back, unless its replicas have been deleted. Added shards remain, without keys.
      x-themis-routing: leader
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, $topology_write, placement_refused, rebalance_conflict]
      requestBody:
        description: The pace, or a dry run.
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RebalanceOptions'}
            examples:
              typical:
                value: {mode: fast}
      responses:
        '200':
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rebalance'}
              examples:
                typical: {$ref: '#/components/examples/Rebalance'}
  /api/admin/replicas:
    put:
      operationId: adminSetReplicas
      tags: [Administration]
      summary: Set the replication factor.
      description: |
        The cluster adds or removes replicas until each shard has this many voters, limited by the number of nodes. Prefer
        odd numbers: four replicas tolerate no more failures than three. Returns at once; `unsettled` of adminStatus lists
        the shards still changing.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_set_replicas
      x-themis-errors: [$every, $body, $topology_write]
      requestBody:
        description: The replication factor.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReplicasTarget'}
            examples:
              three:
                value: {replicas: 3}
      responses:
        '200':
          description: The replication factor was set.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReplicasSet'}
              examples:
                set:
                  value: {replicas: 3, epoch: 58}
  /api/admin/primary:
    put:
      operationId: adminSetPrimary
      tags: [Administration]
      summary: Choose the primary datacenter.
      description: |
        Only the nodes of this datacenter hold voters, and the data nodes of every other one form a standby site, with non-voting
        copies of all shards. Naming a standby site switches to it without losing a write. Returns at once; adminStatus has a
        finding until the voters have moved. Fails with `placement_refused` if the metadata is in etcd,
        or the datacenter has no data node or one that is down.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, $topology_write, placement_refused]
      requestBody:
        description: The datacenter.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PrimaryTarget'}
            examples:
              east:
                value: {datacenter: east}
      responses:
        '200':
          description: The primary was set.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PrimarySet'}
              examples:
                set:
                  value: {datacenter: east, epoch: 58}
  /api/admin/upgrade/finalize:
    post:
      operationId: adminFinalizeUpgrade
      tags: [Administration]
      summary: Finalize an upgrade.
      description: |
        Enables the features of the release that all nodes run. Afterwards no node can return to the previous release. It is
        needed unless `cluster.auto_finalize` is on, and fails with `not_ready` while a node runs an older release.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $topology_write]
      responses:
        '200':
          description: The upgrade is finalized, or was already.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UpgradeFinalized'}
              examples:
                finalized:
                  value: {release: '0.7', epoch: 58}
  /api/admin/encryption:
    get:
      operationId: adminEncryptionStatus
      tags: [Administration]
      summary: Report how much of each node's disk is encrypted.
      description: |
        Each node walks its data directory and reads the header of every file. A file that it does not know counts as
        plaintext. Every node is listed, also one that does not respond.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every]
      responses:
        '200':
          description: The coverage and the keys of each node.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EncryptionStatus'}
              examples:
                rotating:
                  value:
                    complete: false
                    warnings: ['The coverage of node-2 is unknown.']
                    items:
                      - node_id: node-1
                        state: encrypted
                        coverage:
                          percent: 100
                          total_bytes: 73400320
                          encrypted_bytes: 73400320
                          plaintext_file_count: 0
                          plaintext_files: []
                          readable_files: [{path: node.json, size_bytes: 152, reason: 'the identity and format of the node'}]
                        keys:
                          master_key_since: '2026-11-23T08:00:00Z'
                          has_recovery_key: true
                          is_recovering: false
                          data_keys:
                            - {number: 1, created_at: '2026-11-23T08:00:00Z', files: 3, size_bytes: 20971520}
                            - {number: 2, created_at: '2026-12-23T08:00:00Z', files: 21, size_bytes: 52428800}
                          rotation: {percent: 71.4, remaining_files: 3, remaining_bytes: 20971520, activity: 'rewriting files'}
                      - {node_id: node-2, state: unreachable, problem: 'the node node-2 cannot be reached: connection refused'}
  /api/admin/encryption/rotate:
    post:
      operationId: adminRotateKey
      tags: [Administration]
      summary: Rotate the master key or the data key of one node or all.
      description: |
        For `master`, a node rewraps its keyring with the last key in its `encryption.key_file`, or in the output of its
        `encryption.key_command`. No key is sent. For `data`, a node creates a key and rewrites its files in the background,
        which adminEncryptionStatus shows. Each node succeeds or fails independently, so check `complete`.
      x-themis-routing: any
      x-themis-idempotent: false
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, $body, node_not_found]
      requestBody:
        description: Which key, and where.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/KeyRotationRequest'}
            examples:
              everywhere:
                value: {kind: data}
      responses:
        '200':
          description: The outcome on each node.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyRotationResult'}
              examples:
                partly:
                  value:
                    complete: false
                    items:
                      - {node_id: node-1, outcome: rotated, detail: 'data key 2 encrypts new files; the others are being rewritten'}
                      - {node_id: node-2, outcome: failed, detail: 'the node node-2 cannot be reached: connection refused'}
  /api/admin/backups:
    get:
      operationId: adminBackupSchedule
      tags: [Administration]
      summary: Describe the backup schedule.
      description: Lists the last scheduled backups. `themis-admin backup list` shows what a destination has now.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, not_ready, data_damaged, no_leader, metadata_unavailable]
      responses:
        '200':
          description: The schedule.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupSchedule'}
              examples:
                one:
                  value:
                    interval_s: 60
                    items:
                      - {backup_id: 20261223T130000.125Z-1a2b3c4d, began_at: '2026-12-23T13:00:00.102Z', full: true, size_bytes: 48213}
    post:
      operationId: adminBackUp
      tags: [Administration]
      summary: Stream a backup.
      description: |
        For `themis-admin backup create`, which stores the files. Reads one snapshot of all shards. A failure after the
        response has begun is reported in its last frame.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: cluster}
      x-themis-errors: [$every, invalid_body, body_too_large, unsupported_media_type, content_encoding_unsupported, not_ready, backup_key_required]
      parameters:
        - name: encrypted
          in: query
          description: |
            Declares that the caller encrypts the files before it stores them. A node with a master key or a backup key
            requires that. The response itself is protected only by TLS.
          schema: {type: boolean, default: false}
          example: true
      requestBody:
        description: The shard positions and collections of the previous backup; empty for a full backup.
        required: true
        content:
          application/octet-stream:
            schema: {$ref: '#/components/schemas/BackupData'}
            examples:
              data: {$ref: '#/components/examples/BackupData'}
      responses:
        '200':
          description: The files of the backup in frames, and last its manifest.
          content:
            application/octet-stream:
              schema: {$ref: '#/components/schemas/BackupData'}
              examples:
                data: {$ref: '#/components/examples/BackupData'}
  /api/admin/backups/request:
    post:
      operationId: adminRequestBackup
      tags: [Administration]
      summary: Take the next scheduled backup now.
      description: |
        A node writes it to its `backup.destination`, beginning within seconds, or after the backup that is under way.
        The caller receives no data.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-errors: [$every, not_ready, data_damaged, no_leader, metadata_unavailable, outcome_unknown, backup_not_configured]
      responses:
        '202':
          description: The schedule, which will list the backup.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupSchedule'}
              examples:
                first:
                  value: {interval_s: 86400, items: []}
  /api/admin/restores:
    post:
      operationId: adminRestore
      tags: [Administration]
      summary: Begin, resume or finish a restore.
      description: |
        For `themis-admin backup restore`, which repeats it until the state is `done`. Creates a staging collection for each
        collection of the plan. Once all have their chunks and their indexes are ready, gives them their names, and adds the
        plan's users and grants. The bodies of a restore may have 8 MiB even if batches may not.
        While its job is paused, every request but a `first` gets job_conflict.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: cluster}
      x-themis-errors: [$every, $restore, quota_exceeded]
      parameters:
        - name: overwrite
          in: query
          description: Whether to replace collections, graphs and saved queries of the same names.
          schema: {type: boolean, default: false}
          example: true
        - name: first
          in: query
          description: |
            Whether this is the first request of a command. With `overwrite`, collections that an interrupted command has
            already given their names are then loaded again, since they may have changed.
          schema: {type: boolean, default: false}
          example: true
      requestBody:
        description: The plan, with the definitions to restore.
        required: true
        content:
          application/octet-stream:
            schema: {$ref: '#/components/schemas/BackupData'}
            examples:
              data: {$ref: '#/components/examples/BackupData'}
      responses:
        '200':
          description: How far the restore is.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RestoreStatus'}
              examples:
                loading:
                  value: {restore_id: 5d41402abc4b2a76, state: loading, chunks: [12, 0], indexed: 0, notes: []}
  /api/admin/restores/{restore_id}/chunks:
    parameters:
      - name: restore_id
        in: path
        description: The id of the restore.
        required: true
        schema: {$ref: '#/components/schemas/Name'}
        example: 5d41402abc4b2a76
    post:
      operationId: adminRestoreChunk
      tags: [Administration]
      summary: Load a chunk of a restore.
      description: >-
        The chunks of a collection must come in order. One that was loaded before is ignored. A node collects those of a
        large collection and loads them together; if it has lost some, it ignores later ones, and the status of the
        restore says where to go on.
      x-themis-routing: all
      x-themis-idempotent: true
      x-themis-body-limit: batch
      x-themis-access: {role: admin, scope: cluster}
      x-themis-errors: [$every, $path, $restore, quota_exceeded]
      parameters:
        - name: position
          in: query
          description: The position of the collection in the plan.
          schema: {type: integer, format: int32, minimum: 0, maximum: 2147483647, default: 0}
          example: 1
        - name: number
          in: query
          description: How many chunks of the collection precede this one.
          schema: {type: integer, format: int32, minimum: 0, maximum: 2147483647, default: 0}
          example: 12
      requestBody:
        description: The file of the chunk.
        required: true
        content:
          application/octet-stream:
            schema: {$ref: '#/components/schemas/BackupData'}
            examples:
              data: {$ref: '#/components/examples/BackupData'}
      responses:
        '204':
          description: The chunk is loaded.
  /access/login:
    get:
      operationId: getLoginMethods
      tags: [Access]
      summary: Describe how one can log in.
      description: |
        For a login page. Passwords always work; `oidc` is present if the node has an `oidc.client_id`.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-sdk: get_login_methods
      x-themis-errors: [$every]
      responses:
        '200':
          description: The access mode, and the provider.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LoginMethods'}
              examples:
                typical:
                  value: {mode: open}
    post:
      operationId: logIn
      tags: [Access]
      summary: Log in with a password.
      description: |
        Returns a session: a token that lasts 12 hours, and ends earlier with a logout or a new password. Wrong passwords are
        limited per client address. A one-time password, such as that of a new cluster's `admin`, needs `new_password`.
        An SDK client does not adopt the session: to use one, create the client with a user and a password.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-sdk: log_in
      x-themis-errors: [$every, $body, $access_write, login_failed, password_change_required]
      requestBody:
        description: The user and the password.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Login'}
            examples:
              typical:
                value: {user: ann, password: correct horse battery}
      responses:
        '201':
          description: The session.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessTokenCreated'}
              examples:
                typical:
                  value:
                    token_id: 9c1f04d27be8a653
                    token: themis-session-5b1Yk9sV0mQeX2cTt8uJfH3wLr6aZdNpGoEiKxSvBn4
                    user: ann
                    kind: session
                    description: ''
                    read_only: false
                    created_at: '2026-11-23T08:15:30.125Z'
                    expires_at: '2026-11-23T20:15:30.125Z'
  /access/login/oidc:
    post:
      operationId: logInWithOidc
      tags: [Access]
      summary: Complete a login at the OIDC provider.
      description: |
        Exchanges an authorization code (PKCE with S256) for the provider's ID token, which then serves as a bearer token until it
        expires. A code works once. The caller must have checked the `state` that came with it.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: public}
      x-themis-sdk: log_in_with_oidc
      x-themis-errors: [$every, $body, too_many_requests, login_failed, oidc_unavailable]
      requestBody:
        description: The code, and what it was asked for with.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OidcLogin'}
            examples:
              typical:
                value:
                  code: SplxlOBeZQQYbYS6WxSbIA
                  code_verifier: dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk
                  redirect_uri: https://db.example.org:8080/console/
      responses:
        '200':
          description: The token.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OidcToken'}
              examples:
                typical:
                  value: {token: eyJhbGciOiJSUzI1NiJ9.e30.c2lnbmF0dXJl, user: 'oidc:ann', expires_at: '2026-11-23T09:15:30.125Z'}
  /access/logout:
    post:
      operationId: logOut
      tags: [Access]
      summary: End the session of this request.
      description: |
        Without a session, also with an API token, it returns token_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {name: log_out, result: revoked}
      x-themis-errors: [$every, $access_write, token_not_found]
      responses:
        '200':
          description: The session has ended.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessTokenRevoked'}
              examples:
                typical:
                  value: {revoked: 9c1f04d27be8a653}
  /access/caller:
    get:
      operationId: whoAmI
      tags: [Access]
      summary: Describe the caller and its rights.
      description: |
        Unless the mode is `enforced`, it also answers without credentials, and every request is allowed whatever the grants.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: who_am_i
      x-themis-errors: [$every]
      responses:
        '200':
          description: The caller.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Caller'}
              examples:
                typical:
                  value: {mode: enforced, user: ann, grants: [{user: ann, role: reader, namespace: shop}]}
  /access/users:
    get:
      operationId: listUsers
      tags: [Access]
      summary: List the users.
      description: |
        Lists all users by name, with their grants.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: {name: list_users, result: items}
      x-themis-errors: [$every, not_ready, metadata_unavailable]
      responses:
        '200':
          description: The users.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserList'}
              examples:
                typical:
                  value:
                    items:
                      - {name: ann, has_password: true, grants: [{user: ann, role: reader, namespace: shop}], created_at: '2026-11-23T08:15:30.125Z'}
    post:
      operationId: createUser
      tags: [Access]
      summary: Create a user.
      description: |
        A new user has no grants. One without a password uses API tokens or a client certificate.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: create_user
      x-themis-errors: [$every, $body, $access_write, user_exists, access_limit]
      requestBody:
        description: The name and the password.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/UserCreate'}
            examples:
              typical:
                value: {name: ann, password: correct horse battery}
      responses:
        '201':
          description: The user.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/User'}
              examples:
                typical:
                  value: {name: ann, has_password: true, grants: [], created_at: '2026-11-23T08:15:30.125Z'}
  /access/users/{user}:
    parameters:
      - $ref: '#/components/parameters/UserInPath'
    delete:
      operationId: removeUser
      tags: [Access]
      summary: Remove a user.
      description: |
        Its sessions, tokens and running queries end. Repeating the request returns user_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: {name: remove_user, result: dropped}
      x-themis-errors: [$every, $path, $access_write, user_not_found, admin_required]
      responses:
        '200':
          description: The user was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserRemoved'}
              examples:
                typical:
                  value: {dropped: ann}
  /access/users/{user}/password:
    parameters:
      - $ref: '#/components/parameters/UserInPath'
    put:
      operationId: setPassword
      tags: [Access]
      summary: Set the password of a user.
      description: |
        An admin of all namespaces sets any password; other users set their own, and give the current one. All sessions of the
        user end. API tokens stay valid.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: set_password
      x-themis-errors: [$every, $path, $body, $access_write, forbidden, user_not_found]
      requestBody:
        description: The new password.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PasswordChange'}
            examples:
              typical:
                value: {password: staple of the stable}
      responses:
        '200':
          description: The user.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/User'}
              examples:
                typical:
                  value: {name: ann, has_password: true, grants: [{user: ann, role: reader, namespace: shop}], created_at: '2026-11-23T08:15:30.125Z'}
  /access/users/{user}/attributes:
    parameters:
      - $ref: '#/components/parameters/UserInPath'
    put:
      operationId: setUserAttributes
      tags: [Access]
      summary: Replace the attributes of a user.
      description: |
        The policies of custom roles read them as `@auth.NAME`. A change takes effect as a revocation does.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: set_user_attributes
      x-themis-errors: [$every, $path, $body, $access_write, user_not_found]
      requestBody:
        description: All of its attributes.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/UserAttributesChange'}
            examples:
              typical:
                value: {attributes: {region: emea}}
      responses:
        '200':
          description: The user.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/User'}
              examples:
                typical:
                  value: {name: ann, has_password: true, grants: [], attributes: {region: emea}, created_at: '2026-11-23T08:15:30.125Z'}
  /namespaces/{namespace}/roles:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: listRoles
      tags: [Access]
      summary: List the custom roles of a namespace.
      description: |
        In the order of their names.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: list_roles, result: items}
      x-themis-errors: [$every, $path, not_ready, metadata_unavailable, namespace_not_found, rate_limited]
      responses:
        '200':
          description: The roles.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CustomRoleList'}
              examples:
                typical:
                  value: {items: [{name: support, namespace: shop, allow: [save_queries], collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}, warnings: []}]}
  /namespaces/{namespace}/roles/{role}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CustomRoleInPath'
    get:
      operationId: getRole
      tags: [Access]
      summary: Show a custom role.
      description: |
        Its warnings describe the collections as they are now.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: get_role
      x-themis-errors: [$every, $path, not_ready, metadata_unavailable, namespace_not_found, role_not_found, rate_limited]
      responses:
        '200':
          description: The role.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CustomRole'}
              examples:
                typical:
                  value: {name: support, namespace: shop, allow: [save_queries], collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}, warnings: []}
    put:
      operationId: setRole
      tags: [Access]
      summary: Create or replace a custom role.
      description: |
        Its holders find only the collections that it names, which need not exist yet. A change keeps the role's grants, and
        ends the queries, cursors, downloads and feeds of its holders. An invalid or too costly condition is refused, with its position.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: set_role
      x-themis-errors: [$every, $path, $body, $access_write, namespace_not_found, access_limit, rate_limited]
      parameters:
        - name: check_attributes
          in: query
          description: Whether to refuse misspelled attributes. Turn it off to hide one before a schema change adds it.
          schema: {type: boolean, default: true}
          example: true
      requestBody:
        description: What it allows.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RoleDefinition'}
            examples:
              typical:
                value: {allow: [save_queries], collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}}
      responses:
        '200':
          description: The role.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CustomRole'}
              examples:
                typical:
                  value: {name: support, namespace: shop, allow: [save_queries], collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}, warnings: []}
    delete:
      operationId: removeRole
      tags: [Access]
      summary: Remove a custom role.
      description: |
        Its grants are revoked, so a later role of this name has none. Repeating the request returns role_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: remove_role, result: dropped}
      x-themis-errors: [$every, $path, $access_write, namespace_not_found, role_not_found]
      responses:
        '200':
          description: The role was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                typical:
                  value: {dropped: support}
  /namespaces/{namespace}/roles/{role}/check:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/CustomRoleInPath'
    post:
      operationId: checkRole
      tags: [Access]
      summary: Validate a custom role without setting it.
      description: |
        The namespace and the collections need not exist. Its only warnings are of attributes that a collection seems not to have.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: reader, scope: namespace}
      x-themis-errors: [$every, $path, $body, namespace_not_found, rate_limited]
      requestBody:
        description: What it would allow.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RoleDefinition'}
            examples:
              typical:
                value: {collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}}
      responses:
        '200':
          description: The role as it would be stored.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CustomRole'}
              examples:
                typical:
                  value: {name: support, namespace: shop, allow: [], collections: {customers: {allow: [read], where: doc.region == @auth.region, hide: [email]}}, warnings: []}
  /namespaces/{namespace}/access/{user}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
      - $ref: '#/components/parameters/UserInPath'
    get:
      operationId: explainAccess
      tags: [Access]
      summary: Tell what a user may do in a namespace, and why.
      description: |
        It describes the user's grants, whatever the access mode. The scope of a token can narrow them.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: explain_access
      x-themis-errors: [$every, $path, not_ready, metadata_unavailable, namespace_not_found, user_not_found, rate_limited]
      responses:
        '200':
          description: Its rights.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessExplanation'}
              examples:
                typical:
                  value: {user: ann, namespace: shop, mode: enforced, grants: [{user: ann, role: support, namespace: shop}], privileges: [{privilege: save_queries, roles: [support]}], attributes: {region: emea}, rules: [{collection: customers, role: support, allow: [read], where: doc.region == @auth.region, hide: [email], problems: []}], absent: [invoices]}
  /access/grants:
    get:
      operationId: listGrants
      tags: [Access]
      summary: List the grants.
      description: |
        Lists the grants in the namespaces of which the caller is an admin, by user.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: list_grants, result: items}
      x-themis-errors: [$every, not_ready, metadata_unavailable]
      responses:
        '200':
          description: The grants.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GrantList'}
              examples:
                typical:
                  value: {items: [{user: ann, role: reader, namespace: shop}]}
  /access/users/{user}/grants/{role}:
    parameters:
      - $ref: '#/components/parameters/UserInPath'
      - $ref: '#/components/parameters/Role'
    put:
      operationId: grantRole
      tags: [Access]
      summary: Give a user a role.
      description: |
        The caller must be an admin of the namespace; for `*` and for the role operator, of all. Grants add up. They name a
        namespace that need not exist, and end with its drop. A custom role must exist, and is held only in its own namespace.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: grant_role, result: items}
      x-themis-errors: [$every, $path, $access_write, namespace_not_found, user_not_found, role_not_found, access_limit]
      parameters:
        - $ref: '#/components/parameters/GrantNamespace'
        - $ref: '#/components/parameters/GrantActAs'
      responses:
        '200':
          description: The user's grants in the namespaces of which the caller is an admin.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GrantList'}
              examples:
                typical:
                  value: {items: [{user: ann, role: reader, namespace: shop}]}
    delete:
      operationId: revokeRole
      tags: [Access]
      summary: Take a role from a user.
      description: |
        Removes exactly this grant; the user's others stay. Repeating the request returns grant_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: {name: revoke_role, result: items}
      x-themis-errors: [$every, $path, $access_write, namespace_not_found, user_not_found, grant_not_found, admin_required]
      parameters:
        - $ref: '#/components/parameters/GrantNamespace'
        - $ref: '#/components/parameters/GrantActAs'
      responses:
        '200':
          description: The user's grants in the namespaces of which the caller is an admin.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GrantList'}
              examples:
                typical:
                  value: {items: []}
  /access/tokens:
    get:
      operationId: listTokens
      tags: [Access]
      summary: List sessions and API tokens.
      description: |
        An admin of all namespaces sees everybody's; other users see their own.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {name: list_tokens, result: items}
      x-themis-errors: [$every, not_ready, metadata_unavailable, forbidden, user_not_found]
      parameters:
        - name: user
          in: query
          description: Only the tokens of this user.
          schema: {$ref: '#/components/schemas/UserName'}
          example: ann
      responses:
        '200':
          description: The valid tokens.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessTokenList'}
              examples:
                typical:
                  value:
                    items:
                      - token_id: 9c1f04d27be8a653
                        user: ann
                        kind: api
                        description: ''
                        read_only: false
                        created_at: '2026-11-23T08:15:30.125Z'
                        expires_at: '2027-02-21T08:15:30.125Z'
    post:
      operationId: createToken
      tags: [Access]
      summary: Create an API token.
      description: |
        An admin of all namespaces creates tokens for anybody. Other users create their own, but not with a token that has a
        scope or expires sooner. The secret is returned only once. Repeating the request creates another token.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: create_token
      x-themis-errors: [$every, $body, $access_write, forbidden, user_not_found, namespace_not_found, saved_query_not_found, access_limit]
      requestBody:
        description: Its user, lifetime and scope.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AccessTokenCreate'}
            examples:
              typical:
                value: {user: ann}
      responses:
        '201':
          description: The token.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessTokenCreated'}
              examples:
                typical:
                  value:
                    token_id: 9c1f04d27be8a653
                    token: themis-token-5b1Yk9sV0mQeX2cTt8uJfH3wLr6aZdNpGoEiKxSvBn4
                    user: ann
                    kind: api
                    description: ''
                    read_only: false
                    created_at: '2026-11-23T08:15:30.125Z'
                    expires_at: '2027-02-21T08:15:30.125Z'
  /access/tokens/{token_id}:
    parameters:
      - $ref: '#/components/parameters/AccessTokenIdInPath'
    delete:
      operationId: revokeToken
      tags: [Access]
      summary: Revoke a session or an API token.
      description: |
        An admin of all namespaces revokes any; other users revoke their own. Repeating the request returns token_not_found.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {name: revoke_token, result: revoked}
      x-themis-errors: [$every, $path, $access_write, token_not_found, admin_required]
      responses:
        '200':
          description: The token was revoked.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessTokenRevoked'}
              examples:
                typical:
                  value: {revoked: 9c1f04d27be8a653}
  /access/mode:
    put:
      operationId: setAccessMode
      tags: [Access]
      summary: Set the access mode of the cluster.
      description: |
        `enforced` is refused unless an admin of all namespaces has a password, a token or a client certificate.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: {name: set_access_mode, result: mode}
      x-themis-errors: [$every, $body, $access_write, admin_required]
      requestBody:
        description: The mode.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AccessSetting'}
            examples:
              typical:
                value: {mode: open}
      responses:
        '200':
          description: The new mode.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessState'}
              examples:
                typical:
                  value: {mode: open}
  /access/refusals:
    get:
      operationId: listRefusals
      tags: [Access]
      summary: List what was refused, or would have been.
      description: |
        In the mode `observe` this shows whom `enforced` would lock out. Each node counts in memory, since its start.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: list_refusals
      x-themis-errors: [$every]
      responses:
        '200':
          description: The refusals.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessRefusalList'}
              examples:
                typical:
                  value:
                    items:
                      - {user: ann, role: writer, operation: putEntity, address: 10.0.0.7, count: 12, last_at: '2026-11-23T08:15:30.125Z'}
                    missing: []
  /access/quotas:
    get:
      operationId: listQuotas
      tags: [Access]
      summary: List the quotas, with their usage.
      description: |
        Lists the namespaces that have a quota, by name: all for an operator, otherwise those that the caller may read.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: {name: list_quotas, result: items}
      x-themis-errors: [$every, not_ready, metadata_unavailable]
      responses:
        '200':
          description: The quotas.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QuotaList'}
              examples:
                typical:
                  value:
                    items:
                      - namespace: shop
                        limits: {stored_bytes: 10737418240, requests_per_s: 500}
                        usage: {stored_bytes: 73400320, collections: 4, requests_per_s: 12, concurrent_queries: 1}
                        missing: []
  /access/quotas/{namespace}:
    parameters:
      - $ref: '#/components/parameters/NamespaceInPath'
    get:
      operationId: getQuota
      tags: [Access]
      summary: Show the quota and the usage of a namespace.
      description: |
        For operators, and for users who may read the whole namespace. Without a quota, `limits` is empty.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: any_user}
      x-themis-sdk: get_quota
      x-themis-errors: [$every, $path, forbidden, namespace_not_found, not_ready, metadata_unavailable]
      responses:
        '200':
          description: The quota.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Quota'}
              examples:
                typical:
                  value:
                    namespace: shop
                    limits: {stored_bytes: 10737418240, requests_per_s: 500}
                    usage: {stored_bytes: 73400320, collections: 4, requests_per_s: 12, concurrent_queries: 1}
                    missing: []
    put:
      operationId: setQuota
      tags: [Access]
      summary: Set the quota of a namespace.
      description: |
        A limit that is left out stays as it is. A limit below the usage deletes nothing.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: set_quota
      x-themis-errors: [$every, $path, $body, $access_write, namespace_not_found]
      requestBody:
        description: The limits.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuotaSetting'}
            examples:
              typical:
                value: {stored_bytes: 10737418240, requests_per_s: 500}
      responses:
        '200':
          description: The quota.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Quota'}
              examples:
                typical:
                  value:
                    namespace: shop
                    limits: {stored_bytes: 10737418240, requests_per_s: 500}
                    usage: {stored_bytes: 73400320, collections: 4, requests_per_s: 12, concurrent_queries: 1}
                    missing: []
    delete:
      operationId: clearQuota
      tags: [Access]
      summary: Remove the quota of a namespace.
      description: |
        It also succeeds if the namespace has none.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: {name: clear_quota, result: dropped}
      x-themis-errors: [$every, $path, $access_write, namespace_not_found]
      responses:
        '200':
          description: The namespace has no quota.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Dropped'}
              examples:
                typical:
                  value: {dropped: shop}
  /access/audit:
    get:
      operationId: listAuditEvents
      tags: [Access]
      summary: Read the audit log.
      description: |
        Merges the logs of all nodes, the latest event first. An admin of a namespace gets only the events of that namespace.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: namespace}
      x-themis-sdk: list_audit_events
      x-themis-errors: [$every, invalid_cursor, namespace_not_found, not_ready]
      parameters:
        - name: namespace
          in: query
          description: Only the events of this namespace.
          required: false
          schema: {$ref: '#/components/schemas/Name'}
          example: shop
        - name: user
          in: query
          description: Only the events of this user.
          required: false
          schema: {type: string, minLength: 1, maxLength: 255}
          example: ann
        - name: kind
          in: query
          description: Only events of this AuditKind.
          required: false
          schema: {type: string, minLength: 1, maxLength: 63}
          example: administration
        - name: operation
          in: query
          description: Only the events of the operation with this id, or else of those whose ids contain all these words, in any case.
          required: false
          schema: {type: string, minLength: 1, maxLength: 63}
          example: dropCollection
        - name: since
          in: query
          description: Only events at or after this time (RFC 3339).
          required: false
          schema: {type: string, minLength: 1, maxLength: 64}
          example: '2026-11-23T08:00:00Z'
        - name: until
          in: query
          description: Only events before this time (RFC 3339).
          required: false
          schema: {type: string, minLength: 1, maxLength: 64}
          example: '2026-11-24T08:00:00Z'
        - name: collection
          in: query
          description: Only the events that name a collection of this name.
          required: false
          schema: {$ref: '#/components/schemas/Name'}
          example: orders
        - $ref: '#/components/parameters/Limit'
        - name: page
          in: query
          description: The previous page's `next_page`, as received. Repeat the filters with it.
          required: false
          schema: {type: string, minLength: 1, maxLength: 6000, pattern: '^[A-Za-z0-9_=-]+$'}
          example: gaZub2RlLTGUAQIDBA
      responses:
        '200':
          description: A page of events. The last has no `next_page`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AuditPage'}
              examples:
                typical:
                  value:
                    items:
                      - time: '2026-11-23T08:15:30.125Z'
                        node_id: node-1
                        log: administration
                        sequence: 17
                        kind: administration
                        user: ann
                        address: 10.0.0.7
                        operation: createCollection
                        namespace: shop
                        target: /namespaces/shop/collections
                        status: 201
                        details: {name: orders, model: document}
                    missing: []
                    warnings: []
  /access/audit/verification:
    get:
      operationId: verifyAuditLog
      tags: [Access]
      summary: Verify the hash chains of the audit log.
      description: |
        Each node reads all its audit files. Whoever can write them can also compute a new chain, so keep the heads
        elsewhere, and pass them in later.
      x-themis-routing: any
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: admin, scope: cluster}
      x-themis-sdk: verify_audit_log
      x-themis-errors: [$every, not_ready]
      parameters:
        - name: heads
          in: query
          description: Heads of an earlier verification that the chains must still contain, separated by commas.
          required: false
          schema: {type: string, minLength: 1, maxLength: 6000}
          example: 'node-1:administration:17:5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e'
      responses:
        '200':
          description: The result for each chain.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AuditVerification'}
              examples:
                typical:
                  value:
                    intact: true
                    items:
                      - {node_id: node-1, log: administration, events: 17, head: 'node-1:administration:17:5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e5b1e', problems: [], notes: []}
                    missing: []
  /api/admin/join-tokens:
    get:
      operationId: adminJoinTokens
      tags: [Administration]
      summary: List the join tokens.
      description: Lists the valid tokens by creation time. Their secrets are not stored.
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
      summary: Create a join token.
      description: |
        Nodes can join with the token until it expires or is revoked. It is returned only once: the cluster stores its hash.
        Pass it to `themis-server start --join` in a file. Repeating the request creates another token.
      x-themis-routing: leader
      x-themis-idempotent: true
      x-themis-body-limit: small
      x-themis-access: {role: operator, scope: cluster}
      x-themis-sdk: admin_create_join_token
      x-themis-errors: [$every, $body, $topology_write]
      requestBody:
        description: Its lifetime and description.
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
      - $ref: '#/components/parameters/TokenIdInPath'
    delete:
      operationId: adminRevokeJoinToken
      tags: [Administration]
      summary: Revoke a join token.
      description: No further node can join with it; existing members are unaffected. Repeating the request returns join_token_not_found.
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
    UrnInPath:
      name: urn
      in: path
      description: |
        The URN of the entity, percent-encoded as one path segment (`urn%3Athemis%3A...`). Bare colons are understood too,
        but many URL libraries take a path that begins with `urn:` for an absolute URL. The scheme, `themis` and the uuid
        may have any case and are normalized to lower case; model, namespace and collection are case-sensitive.
      required: true
      schema: {$ref: '#/components/schemas/Urn'}
      example: urn:themis:document:default:airports:0e3a1c4b-6d1f-5c8e-9b57-2f4d8a1b7c60
    NamespaceInPath:
      name: namespace
      in: path
      description: The name of the namespace.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: default
    CollectionInPath:
      name: collection
      in: path
      description: The name of the collection.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: airports
    IndexInPath:
      name: index
      in: path
      description: The name of the index.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: origin_dep_delay
    GraphInPath:
      name: graph
      in: path
      description: The name of the graph.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: network
    QueryToken:
      name: token
      in: query
      description: A token that was created for this saved query. Prefer the header Authorization, since proxies log URLs.
      schema: {type: string}
      example: secret
    DownsamplingTarget:
      name: into
      in: path
      description: The collection that the rule writes to.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: cpu_hourly
    SavedQueryInPath:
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
        The entity's percent-encoded name, or its uuid. A name has 1 to 254 bytes of UTF-8 (normalized to NFC), has no `/`
        or control characters, and is neither `.` nor `..`. A string of 34 to 38 hex digits and hyphens that is not a uuid
        is rejected as a mistyped one.
      required: true
      schema: {type: string, minLength: 1, maxLength: 254}
      example: EWR
    EntityName:
      name: name
      in: query
      description: |
        The name that maps to the URN's uuid; it is stored with the entity. A name's uuid is the UUID v5 (RFC 9562), in the
        namespace e58623f6-ef55-5617-8b3c-41fc1b746e35, of a JSON array holding only the name, without whitespace.
        spec/vectors has examples. If omitted, the entity keeps its name.
      required: false
      schema: {type: string, minLength: 1, maxLength: 254}
      example: EWR
    ModelOfNew:
      name: model
      in: query
      description: The model of the collection, if this request creates it.
      required: false
      schema: {type: string, enum: [relational, document, graph, vector, timeseries], default: document}
      example: document
    Consistency:
      name: consistency
      in: query
      description: |
        The read consistency level. `strong`: reflects every write acknowledged before the request began. `bounded`: from
        any replica that is provably at most `max_lag_ms` behind. `eventual`: from any replica. `snapshot`: like `strong`, and
        all shards are read in one state; listEntities rejects it, since each page is a separate request. At every level, a
        read with `Themis-Session` also reflects what the session has seen.
      required: false
      schema: {type: string, enum: [strong, bounded, eventual, snapshot], default: strong}
      example: strong
    MaxLagMs:
      name: max_lag_ms
      in: query
      description: |
        With `consistency=bounded`, the maximum lag of the serving replica in milliseconds (default 5000). With 0 only the
        leader qualifies. Other levels do not use it.
      required: false
      schema: {type: integer, format: int64, minimum: 0, maximum: 3600000}
      example: 500
    Transaction:
      name: Themis-Transaction
      in: header
      description: The token of a read-only transaction, whose snapshot is read whatever `consistency` says.
      required: false
      schema: {type: string}
      example: k6FzxBAAAQIDBAUGBwgJCgsMDQ4P
    Session:
      name: Themis-Session
      in: header
      description: |
        The caller's session: comma-separated `shard_id:version` pairs, with the greatest version per shard from earlier
        responses. The read waits briefly or moves to another replica until these versions are applied. Send the relevant
        shards or all; shards that the request does not touch, or that no longer exist, are ignored. The header may be
        repeated to stay within the header size limit. Always include the entries `_epoch` and `_floor`, if you have them.
        Writes ignore it.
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
    JobId:
      name: job_id
      in: path
      description: The id of the job.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: index_build-5d41402abc4b
    SchemaChangeId:
      name: change_id
      in: path
      description: The id of the schema change.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: schema_change-5d41402abc4b
    QueryId:
      name: query_id
      in: path
      description: The id of the query.
      required: true
      schema: {$ref: '#/components/schemas/QueryIdText'}
      example: node-1-7f3a9c01
    NodeIdInPath:
      name: node_id
      in: path
      description: The id of the node.
      required: true
      schema: {$ref: '#/components/schemas/NodeId'}
      example: node-2
    ShardIdInPath:
      name: shard_id
      in: path
      description: The id of the shard. `metadata` is the Raft group of embedded metadata.
      required: true
      schema: {$ref: '#/components/schemas/ShardId'}
      example: shard_001
    UserInPath:
      name: user
      in: path
      description: The name of the user.
      required: true
      schema: {$ref: '#/components/schemas/UserName'}
      example: ann
    Role:
      name: role
      in: path
      description: An `AccessRole`, or a custom role of the namespace.
      required: true
      schema: {type: string, minLength: 1, maxLength: 63}
      example: reader
    CustomRoleInPath:
      name: role
      in: path
      description: The name of the custom role.
      required: true
      schema: {$ref: '#/components/schemas/Name'}
      example: support
    GrantActAs:
      name: act_as
      in: query
      description: Whether the grant only lets the user act in the role, a custom one, for end users, and gives it no rights of its own.
      schema: {type: boolean}
      example: false
    GrantNamespace:
      name: namespace
      in: query
      description: The namespace, or `*` for all. Required, except for the role operator.
      schema: {$ref: '#/components/schemas/NamespaceOrAll'}
      example: shop
    AccessTokenIdInPath:
      name: token_id
      in: path
      description: The id of the token, as listed; not the token itself, which is a secret.
      required: true
      schema: {$ref: '#/components/schemas/AccessTokenId'}
      example: 9c1f04d27be8a653
    TokenIdInPath:
      name: token_id
      in: path
      description: The id of the join token, as listed; not the token itself, which is a secret.
      required: true
      schema: {$ref: '#/components/schemas/TokenId'}
      example: 3f9a1c07
    Limit:
      name: limit
      in: query
      description: The maximum number of items per page. A page may have fewer; only a missing cursor marks the last page.
      required: false
      schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 100}
      example: 2
    ChangesSince:
      name: since
      in: query
      description: |
        Where to begin: `start` (every existing document as a put, then the changes), `now`, a position from this feed, or a time
        (RFC 3339, with its offset) within the history. A time may also deliver the changes of about a second before it.
        From a time, only an admin gets the values that were deleted or overwritten since.
      required: false
      schema: {type: string, minLength: 1, default: now}
      example: start
    ChangesWith:
      name: with
      in: query
      description: |
        Further collections of the namespace, separated by commas. Their changes are delivered in one order. All need the
        option `change_images`, and a feed has at most 64.
      required: false
      schema: {type: string, pattern: '^[^,]+(,[^,]+)*$'}
      example: airports
    ChangesLimit:
      name: limit
      in: query
      description: The maximum number of changes. A response may have fewer, or none, although `caught_up` is false.
      required: false
      schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 500}
      example: 100
    ChangesWait:
      name: wait_ms
      in: query
      description: How many milliseconds to wait for a change if there is none.
      required: false
      schema: {type: integer, format: int32, minimum: 0, maximum: 20000, default: 0}
      example: 100
    ChangeTypes:
      name: types
      in: query
      description: 'The types of change to deliver, separated by commas: `put`, `delete`, `leave`. Default: all.'
      required: false
      schema: {type: string, minLength: 1, maxLength: 64}
      example: put,delete
    KeyPrefix:
      name: key_prefix
      in: query
      description: Deliver only changes whose key begins with this.
      required: false
      schema: {type: string, maxLength: 254}
      example: E
    ChangeArrayMatching:
      name: array_matching
      in: query
      description: How the filter matches arrays; by default it matches their `elements`. `checked` is a synonym of that.
      required: false
      schema: {type: string, enum: [elements, whole, checked]}
      example: elements
    ChangeFilter:
      name: filter
      in: query
      description: |
        A condition on the document as JSON, like the `filter` of a vector search. An update whose document does not meet it
        is delivered as `leave`, whether or not the previous document did. Deletes are delivered regardless.
        A `leave` or `delete` is delivered only if the previous document met it, or is unknown.
      required: false
      schema: {type: string, minLength: 1}
      example: '{"alt":{"$lt":100}}'
    Cursor:
      name: cursor
      in: query
      description: The previous page's cursor, as received. It is opaque, and valid only for the same listing.
      required: false
      schema: {type: string, minLength: 1, maxLength: 1024, pattern: '^[A-Za-z0-9_=-]+$'}
      example: eyJrIjoiMGUzYTFjNGIifQ
    IfMatch:
      name: If-Match
      in: header
      description: |
        Apply the write only if the entity has one of these quoted, comma-separated versions; `*` requires only that it
        exists. Otherwise the response is 412 with the current version. A tag that can never match, because it is weak
        (`W/"..."`) or was altered in transit (`"5-gzip"`), is rejected to prevent endless retry loops.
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
        Return the document only if it has one of these quoted, comma-separated versions. Otherwise the response is 412 with
        the current version. Weak tags and non-versions never match.
      required: false
      schema: {type: string, minLength: 1, maxLength: 8192}
      example: '"347839217664000"'
    IfNoneMatchWrite:
      name: If-None-Match
      in: header
      description: |
        `*`: apply the write only if the entity does not exist. Writes accept no other value, and not together with
        If-Match.
      required: false
      schema: {type: string, enum: ['*']}
      example: '*'
    IfNoneMatchRead:
      name: If-None-Match
      in: header
      description: |
        The quoted, comma-separated versions that you have; a `W/` prefix is ignored. If the entity has one of them, or
        exists for `*`, the response is 304 without a body. A tag that is not a version (a compressing proxy turns `"5"`
        into `"5-gzip"`) never matches.
      required: false
      schema: {type: string, minLength: 1, maxLength: 8192}
      example: '"347839217664000"'
    WriterSchemaHeader:
      name: Themis-Writer-Schema
      in: header
      description: A WriterSchema, as JSON in ASCII. It may be longer than `limits.header_bytes_max`; a proxy must allow that too.
      required: false
      schema: {type: string, minLength: 2, maxLength: 65536}
      example: '{"properties":{"faa":{},"name":{},"alt":{"default":0}}}'
    ReturnDocument:
      name: return_document
      in: query
      description: Whether the response has the stored `document`.
      required: false
      schema: {type: boolean, default: false}
      example: false
    Purge:
      name: purge
      in: query
      description: Whether to free the space now, so that no undo brings it back. A drop also does that for what is dropped already.
      required: false
      schema: {type: boolean, default: false}
      example: false
    Undoable:
      name: undoable
      in: query
      description: Whether to change nothing, and fail with `history_unavailable`, if the history cannot retain it.
      required: false
      schema: {type: boolean, default: false}
      example: false
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        A unique key for this write: 1 to 255 visible ASCII characters, preferably a random UUID. A retry with the same key
        and content is not executed again; it gets the first response, including a failed condition, with
        `Idempotency-Replayed: true`. The same key with other content fails with idempotency_key_reused, but detection is
        guaranteed only within one shard and collection, so never reuse a key. Keys are retained for a day by default;
        a namespace that has too many gets quota_exceeded for new ones. A key that is needed only for the retries of one
        call should be `7e315db0` and 24 random lowercase hex digits: it is never refused, but newer ones may evict it.
      required: false
      schema: {type: string, minLength: 1, maxLength: 255, pattern: '^[!-~]+$'}
      example: 5f2c1d0e-8f6b-4d0b-9a57-3a1e6f1c2b3d
    ActAs:
      name: Themis-Act-As
      in: header
      description: |
        Replaces the caller's rights by those of an end user, in every access mode. It is a JSON object in ASCII, of at most 8,000 bytes:
        `namespace`, `roles`, `user`, and optionally `attributes`. The caller needs a grant of each role with `act_as`, or is an admin of the
        namespace. With `view_as` in place of `user`, an admin only reads, and the request is audited; without `roles` that names a user of
        the cluster, whose grants and attributes apply. The path may then begin with `/acting`, which makes the request fail
        if a proxy drops the header. Downloads, and the operations under `/access` except `whoAmI`, refuse the header.
      required: false
      schema: {type: string}
      example: '{"namespace": "default", "roles": ["reader"], "user": "ann", "attributes": {"tenant": "acme"}}'
    RequestId:
      name: X-Request-Id
      in: header
      description: |
        A caller-chosen request id, which is logged and echoed: 1 to 128 letters, digits, `.`, `_` and `-`. The server
        replaces a missing or invalid id without an error.
      required: false
      schema: {type: string}
      example: req-7f3a9c

  headers:
    WWW-Authenticate:
      description: The authentication scheme.
      required: true
      schema: {type: string}
      example: Bearer
    ETag:
      description: The version of the entity, quoted.
      required: true
      schema: {type: string, pattern: '^"[1-9][0-9]{0,15}"$'}
      example: '"347839217664000"'
    TopologyETag:
      description: An opaque tag that changes with the epoch and with leader changes, which do not increment the epoch.
      required: true
      schema: {type: string, pattern: '^"[!#-~]{1,64}"$'}
      example: '"42-9f3c01d2"'
    Cache-Control:
      description: |
        The caching policy. Documents: `private, no-cache` (always revalidate), or `private, max-age=N` if the collection's
        `cache_max_age_s` is N. Errors and other transient responses: `no-store`.
      required: true
      schema: {type: string}
      example: private, no-cache
    Themis-Node:
      description: |
        The id of the node whose replica served the request, which differs from the receiving node if it was forwarded. If
        `Themis-Role` is leader, send this shard's requests there from now on. For a multi-shard response, the node that
        assembled it.
      required: false
      schema: {type: string, minLength: 1, maxLength: 63}
      example: node-1
    Themis-Role:
      description: 'The role of the serving replica: leader, follower or learner. For a multi-shard response, the weakest.'
      required: false
      schema: {type: string, enum: [leader, follower, learner]}
      example: leader
    Themis-Lag-Ms:
      description: |
        The replica's maximum lag behind the leader in milliseconds; 0 from a leader, and the largest for several shards.
        Missing if unknown, which only an eventual read allows.
      required: false
      schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
      example: 0
    Themis-Name:
      description: The name of the entity, percent-encoded UTF-8, if it has one.
      schema: {type: string}
      example: EWR
    Themis-Session:
      description: |
        The versions of the shards that the response touched, as comma-separated `shard_id:version` pairs; for a write, the
        version written. Keep the greatest version per shard and send it with your reads. Once ranges have moved, the entry
        `_epoch` has the epoch of the token table. Of more than 256 shards only the 64 newest are listed, and `_floor` has the
        greatest version of the others. Keep both like a shard's. A floor comes with `_epoch:9007199254740991`, which makes
        every read strong unless the token also has the floor and a second `_epoch` entry with the real epoch, or 1.
      required: false
      schema: {type: string, minLength: 1, maxLength: 32768, pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15}(,[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,15})*$'}
      example: shard_001:347839217664000
    Themis-Ordered:
      description: |
        Present and true if unique indexes or foreign keys make the order of such writes matter, among the collections
        of the items that succeeded. The requests of a load must then be sent one at a time.
      required: false
      schema: {type: string, const: 'true'}
      example: 'true'
    Themis-Write-Id:
      description: The id of this write in the history. Retries with the same Idempotency-Key get the same id.
      required: false
      schema: {type: string, pattern: '^[0-9a-f]{16}$'}
      example: 7f3a9c01d2e4b856
    Themis-Undoable:
      description: Present and false if the write has given up its history, because a disk is short.
      required: false
      schema: {type: string, const: 'false'}
      example: 'false'
    Idempotency-Replayed:
      description: Present and true if the response replays an earlier request with the same Idempotency-Key.
      required: false
      schema: {type: string, const: 'true'}
      example: 'true'
    Themis-Warnings:
      description: The warnings of the query, if it has any, as a JSON array of QueryWarning in ASCII. Long messages are cut short.
      required: false
      schema: {type: string}
      example: '[{"code":1562,"message":"division by zero"}]'
    X-Request-Id:
      description: The id of this request, the caller's if it sent a valid one.
      required: true
      schema: {type: string, minLength: 1, maxLength: 128}
      example: req-7f3a9c
    Themis-Topology-Epoch:
      description: The epoch of the responding node's topology. If it is greater than yours, refresh.
      required: true
      schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}
      example: 42
    Themis-Multiplex:
      description: How many requests this node takes in one `POST /multiplex`. Without it, the SDKs send each call alone.
      required: false
      schema: {type: integer, format: int32, minimum: 1}
      example: 64
    Themis-Placement:
      description: |
        `namespace=key` for each namespace of the request (at most 16) whose placement differs from the request's header of
        this name. The key is a UUID, or `hashed`, which a request need not send.
      required: false
      schema: {type: string}
      example: acme=c010ca7e-0000-0000-0000-000000000a2f
    Themis-Error:
      description: |
        The error code, as in the body. For HEAD, which has no body (RFC 9110, section 9.3.2), it is the only detail besides
        the status.
      required: true
      schema: {type: string, pattern: '^[a-z][a-z0-9_]{0,63}$'}
      example: no_leader
    Retry-After:
      description: The number of seconds to wait before retrying.
      required: false
      schema: {type: integer, format: int32, minimum: 0, maximum: 86400}
      example: 1
    Allow:
      description: The methods that the path supports.
      required: false
      schema: {type: string}
      example: GET, HEAD, PUT, PATCH, DELETE

  examples:
    SchemaChange:
      value:
        change_id: schema_change-5d41402abc4b
        label: ''
        state: failed
        staging: []
        violations: [{collection: invoices, kind: check, name: positive, detail: 2 documents violate it, count: 2, keys: ['17', '23']}]
        error: 'the check positive of invoices: 2 documents violate it, such as 17, 23; nothing was changed'
    Job:
      value: {job_id: index_build-5d41402abc4b, kind: index_build, description: the index by_email, namespace: shop, collection: users, node_id: node-1, state: running, done: 120000, total: 800000, unit: documents, eta_s: 95, started_at: '2026-12-23T08:15:31.004Z', advanced_at: '2026-12-23T08:15:48.120Z', actions: [pause, cancel]}
    UndoPreview:
      summary: A dry run with one conflict.
      value:
        state: preview
        collections: [{collection: orders, inserted: 0, updated: 1204, deleted: 0}]
        conflict_count: 1
        conflicts: [{collection: orders, key: '17', kind: changed, detail: a later write has changed price}]
        samples: [{collection: orders, key: '4', before: {price: 0, note: gift}, after: {price: 25, note: gift}}]
        undone_by: []
        notes: []
    PlacementStatus:
      summary: A conversion under way.
      value: {namespace: shop, placement: hashed, dedicated: false, state: copying, copied_entities: 4000, total_entities: 9500, target: colocated}
    Rebalance:
      summary: A rebalance with one move.
      value:
        state: running
        status: rebalancing, 0 of 1 moves done
        rebalance_id: 3
        kind: rebalance
        by: size
        mode: gradual
        max_bytes_per_s: 100000000
        started_at: '2026-11-23T08:15:30.125Z'
        copied_bytes: 12000000000
        total_bytes: 26000000000
        eta_s: 900
        moves:
          - {source: shard_001, target: shard_009, state: running, phase: copying, share: 0.0139, copied_bytes: 12000000000, total_bytes: 26000000000, eta_s: 900}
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
    BackupData:
      summary: Bytes.
      value: (binary)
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
        violating_documents:
          - {collection: products, key: TEA-1, violations: [{column: price, pointer: /price, rule: positive, message: 'check failed: NEW.price > 0'}]}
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
        A URN as the caller sent it. In a batch, an invalid one fails only its item, and is echoed as sent.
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
      description: 'A position on the ring: an unsigned 64-bit number as 16 lower-case hex digits.'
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
    WriterSchema:
      type: object
      description: |
        What the writer's type declares: a JSON Schema of the stored form, up to 64 KiB. Only `properties`, `required`,
        `default`, `items`, `additionalProperties`, `anyOf`, `$ref` (to `#` or `#/$defs/NAME`) and the formats `double` and
        `float` count. It validates nothing. Atomically with the write:

        1. A put keeps the stored attributes that it neither sends nor declares, at any depth. An object with `properties`
           declares those; one whose `additionalProperties` is true or a schema, or that has neither keyword, declares all.
           `anyOf` declares what any branch does, and a branch `{}` nothing. Array elements are paired with the stored ones: equal ones first, then the
           most similar. If that leaves open where an undeclared attribute belongs, the error is schema_violation.
           The update operator `set` keeps the same within its value, and fails as an operator that does not fit.
        2. A `double` or `float` that is the stored number, rounded, keeps the stored digits.
        3. An attribute that is null or has its `default` is unset. If the collection generates it, it is generated, unless
           that value is the stored one. If it is hidden from the caller, it counts as absent.
        4. An update operator on a missing attribute starts from its `default`. A document that an upsert creates starts from
           all defaults, except hidden and generated ones; if it lacks a `required` attribute, the error is schema_violation.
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
      description: Metrics by name, with the unit as the name's suffix. Names may be added at any time.
      additionalProperties: {}

    WriteId:
      type: string
      description: The id under which the history has all that a statement, transaction or request has changed.
      pattern: '^[0-9a-f]{16}$'

    WriteResult:
      type: object
      description: The outcome of a write.
      required: [urn, version]
      properties:
        urn:
          description: The URN, normalized.
          $ref: '#/components/schemas/Urn'
        version:
          description: The version that this write gave to the entity.
          $ref: '#/components/schemas/Version'
        document:
          description: >-
            With `return_document`, the stored document as the caller sees it; missing if it sees none. In a replay, and under
            a custom role, it is read after the write, and may be of a later version.
          $ref: '#/components/schemas/Document'

    MultiplexRequest:
      type: object
      description: Requests that share one HTTP request.
      additionalProperties: false
      required: [requests]
      properties:
        requests:
          type: array
          description: The parts.
          minItems: 1
          maxItems: 64
          items: {$ref: '#/components/schemas/MultiplexPart'}
    MultiplexPart:
      type: object
      description: A request for one entity.
      additionalProperties: false
      required: [method, target]
      properties:
        method:
          type: string
          description: GET, HEAD, PUT, PATCH or DELETE.
        target:
          type: string
          description: The path, which begins with `/entity/` or `/acting/entity/`, and the query; percent-encoded.
          maxLength: 8192
        headers:
          type: object
          description: |
            Any of `Content-Type`, `Idempotency-Key`, `If-Match`, `If-None-Match`, `Themis-Placement`, `Themis-Session`,
            `Themis-Writer-Schema` and `X-Request-Id`, in this spelling. All other headers are those of the HTTP request. If that has no `Themis-Act-As`, a part may.
          additionalProperties: {}
        body:
          type: string
          description: The body, as text.
    BatchGetRequest:
      type: object
      description: What to read.
      additionalProperties: false
      required: [urns]
      properties:
        urns:
          type: array
          description: The entities to read. A repeated URN is returned repeatedly.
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
        writer_schema: {description: That of all items., $ref: '#/components/schemas/WriterSchema'}
    LoadRequest:
      type: object
      description: What to load.
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          description: The entities.
          items: {$ref: '#/components/schemas/LoadItem'}
        expected_bytes: {description: 'In the first request of a load: about how large all of it is. The cluster may split its shards first.', $ref: '#/components/schemas/Count'}
    LoadItem:
      type: object
      description: One entity to load.
      additionalProperties: false
      required: [key, doc]
      properties:
        key: {type: string, description: Its name or UUID.}
        doc: {description: Its document., $ref: '#/components/schemas/Document'}
    LoadResult:
      type: object
      description: What a load has left out.
      required: [remaining]
      properties:
        remaining:
          type: array
          description: The positions of the items that are still to be written, in ascending order.
          items: {$ref: '#/components/schemas/Count'}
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
          description: The name that maps to the URN's uuid; it is stored with the entity.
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
      if: {} # Always true: it hides the oneOf from generators, which would drop the properties.
      then: {properties: {urns: {}, items: {}}, additionalProperties: true, oneOf: [{required: [urns]}, {required: [items]}]}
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
      description: The response to a batch, with one item per request item.
      required: [items]
      properties:
        items:
          type: array
          description: The outcomes, in request order.
          items: {$ref: '#/components/schemas/BatchItem'}
    BatchItem:
      type: object
      description: The outcome of one item; it has either `version` (and `doc`, if it was read) or `error`.
      required: [urn]
      properties:
        urn:
          description: The URN, normalized; as it was sent if it is not a URN.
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
      if: {} # Always true: it hides the oneOf from generators, which would drop the properties.
      then: {properties: {version: {}, error: {}}, additionalProperties: true, oneOf: [{required: [version]}, {required: [error]}]}
    ItemError:
      type: object
      description: Why one item of a batch failed; the members have the meanings they have in a Problem.
      required: [code, status, title, detail, retryable]
      properties:
        code: {type: string, description: The stable code., pattern: '^[a-z][a-z0-9_]*$'}
        status: {type: integer, format: int32, description: The HTTP status this failure has on its own., minimum: 400, maximum: 599}
        title: {type: string, description: The short name of the code.}
        detail: {type: string, description: The details of this occurrence.}
        retryable: {type: boolean, description: Whether the item may be retried unchanged.}
        version:
          type: [integer, 'null']
          format: int64
          description: With precondition_failed, the current version; null if there is no entity.
          minimum: 1
          maximum: 9007199254740991
        pointer: {type: string, description: 'Where in the document, as a JSON pointer (RFC 6901).'}
        position: {type: integer, format: int64, description: Where in the URN or in the JSON text., minimum: 0, maximum: 9007199254740991}
        limit: {type: integer, format: int64, description: The limit that was exceeded., minimum: 0, maximum: 9007199254740991}
        expected: {type: string, description: What was expected.}
        owner: {type: string, description: The endpoint of the owner of the key.}
        epoch: {description: The epoch of the topology that names this owner., $ref: '#/components/schemas/Epoch'}
        retry_after_s: {type: integer, format: int32, description: The number of seconds to wait before retrying., minimum: 0, maximum: 86400}
        lag_ms: {type: integer, format: int64, description: 'The lowest lag that a replica could confirm, in milliseconds.', minimum: 0, maximum: 9007199254740991}
        revision: {type: integer, format: int64, description: The catalog revision of the active schema., minimum: 0, maximum: 9007199254740991}
        violations:
          type: array
          description: All schema violations of the document.
          items: {$ref: '#/components/schemas/Violation'}
        index: {type: string, description: 'With unique_violation, the name of the index.'}
        fields:
          type: array
          description: With unique_violation, the fields of the index.
          items: {type: string, description: A name or a path.}
        values:
          type: array
          description: With unique_violation, the duplicate value of each field.
          items: {description: 'A JSON value; one of more than 256 characters is cut, and given as a string.'}
        existing_key: {type: string, description: 'With unique_violation, the key of the document that has the value.'}
        constraint: {type: string, description: 'With foreign_key_violation, the name of the foreign key or of the graph.'}
        child: {type: string, description: 'With foreign_key_violation, the `_id` of the referring document.'}
        parent: {type: string, description: 'With foreign_key_violation, the `_id` that it refers to; missing if its value is no key.'}
        key: {type: string, description: "With schema_violation, if only the key is wrong: the key that the document's primary key gives."}

    TransactionRequest:
      type: object
      description: What to write, and what must not have changed.
      additionalProperties: false
      required: [operations]
      properties:
        operations:
          type: array
          description: One operation per entity, or the steps of a sequential transaction.
          maxItems: 20000
          items: {$ref: '#/components/schemas/TransactionOperation'}
        mode:
          description: How the operations relate to each other; by default `simultaneous`.
          $ref: '#/components/schemas/TransactionMode'
        reads:
          type: array
          description: The `reads` of the transaction's statements. If any of that data has changed, the error is transaction_conflict.
          maxItems: 20000
          items: {type: string, description: Those of one statement.}
        token: {type: string, description: 'The token of its reservation, which the request releases.'}
        writer_schemas:
          type: array
          description: Those that the puts among `operations` refer to.
          maxItems: 1000
          items: {$ref: '#/components/schemas/WriterSchema'}
    ArrayMatching:
      type: string
      enum: [elements, whole, checked]
      description: |
        How a filter matches arrays. With `elements`, as in MongoDB, a comparison also matches an element, and a path continues
        into arrays. `whole` compares an array as one value. `checked` is a synonym of `elements`.
    SearchOperator: {type: string, enum: [or, and], description: 'Whether a match needs any word of the query, or all.'}
    SearchRequest:
      type: object
      description: A search by text, by a vector, or by both.
      additionalProperties: false
      required: [collection, query]
      properties:
        collection: {description: The collection., $ref: '#/components/schemas/Name'}
        query:
          type: string
          maxLength: 10000
          description: |
            What the user typed: up to 1,024 words, `"quoted phrases"` that are required, and `-words` that are excluded. A
            blank query matches every document that passes the filter.
        namespace: {description: 'The namespace. Default: `default`.', $ref: '#/components/schemas/Name'}
        fields:
          type: object
          description: |
            The weight of each path to search, such as `{"title": 3, "reviews[*].text": 1}`; at most 16. Default: the
            attributes of the collection's full-text index, or else the string columns of its schema.
          additionalProperties: {}
        analyzer: {type: string, maxLength: 100, description: "The analyzer, such as `text_de`. Default: that of the collection's full-text index, or else `text_en`."}
        operator: {description: 'Whether a match needs any word or all. Default: or.', $ref: '#/components/schemas/SearchOperator'}
        typos: {type: boolean, description: 'Whether a word of 4 letters may have one typo, and a word of 8 letters two. Default: true.'}
        prefix: {type: boolean, description: 'Whether the last word may be incomplete, unless a space follows it. Default: true.'}
        synonyms:
          type: array
          description: Groups of equivalent words or phrases.
          maxItems: 1000
          items:
            type: array
            description: One group.
            items: {type: string, description: A word or a phrase.}
        stop_words:
          type: array
          description: Words of the query to ignore.
          maxItems: 1000
          items: {type: string, description: A word.}
        filter: {type: object, additionalProperties: {}, description: 'The conditions, as for `find`. Default: all documents.'}
        array_matching: {description: 'How the filter matches arrays. Default: elements.', $ref: '#/components/schemas/ArrayMatching'}
        facets:
          type: array
          description: The paths whose values to count among all matches. A path continues into arrays, and a match counts once for each distinct value.
          maxItems: 16
          items: {type: string, description: A dotted path.}
        facet_limit: {type: integer, format: int32, minimum: 1, maximum: 1000, description: 'The number of most frequent values of each facet. Default: 10.'}
        highlight: {type: boolean, description: 'Whether each hit has the fragments of its fields that match. Default: false.'}
        vector:
          type: array
          description: A vector to rank by similarity as well. With a blank query, it alone ranks.
          minItems: 1
          maxItems: 16384
          items: {type: number, description: One of its numbers.}
        vector_field: {type: string, minLength: 1, maxLength: 1024, description: 'The path that has the vectors. Default: `embedding`.'}
        vector_weight: {type: number, exclusiveMinimum: 0, maximum: 1000000, description: "The weight of the similarity in the combined score, where the text's is 1. Default: 2."}
        metric: {description: 'The similarity metric. Default: cosine.', $ref: '#/components/schemas/VectorMetric'}
        candidates: {type: integer, format: int32, minimum: 1, maximum: 10000, description: 'With `vector`, how many of the best documents are matches. All pages of a search need the same value. Default: 50, or `limit` if that is more.'}
        limit: {type: integer, format: int32, minimum: 0, maximum: 1000, description: 'The size of the page. Default: 10.'}
        offset: {type: integer, format: int32, minimum: 0, maximum: 100000, description: 'The number of hits before the page. Default: 0.'}
        consistency: {description: 'The read consistency level. Default: strong.', $ref: '#/components/schemas/ReadLevel'}
        max_lag_ms: {type: integer, format: int64, minimum: 0, maximum: 3600000, description: 'With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.'}
        min_similarity:
          type: number
          description: |
            With `vector`, the least similarity by which a document is found: the cosine, the dot product, or for `l2`
            1 / (1 + distance). A match of the text needs none. Default: any.
        group_by:
          type: string
          minLength: 1
          maxLength: 1024
          description: |
            A dotted path. Of the matches with one value there, only the first is a hit, and `total`, `candidates` and
            the facets count these groups. A match without a value is a group by itself.
        sort:
          type: array
          description: 'The paths to sort the matches by; a leading `-` means descending. The score breaks ties. Default: by score.'
          maxItems: 16
          items: {type: string, description: A dotted path.}
        projection: {type: object, additionalProperties: {}, description: 'The parts of each document to return, as for `find`: by path, 1 to include it or 0 to exclude it, such as `{"embedding": 0}`. Default: whole documents.'}
    SearchMatch:
      type: object
      description: A document that a search found.
      required: [document, score]
      properties:
        document: {type: object, additionalProperties: {}, description: 'The document, as `find` returns it.'}
        score: {type: number, description: 'Its relevance; higher is better. Scores of different searches are not comparable.'}
        highlights:
          type: object
          description: |
            If requested: for each field that was searched, an array of fragments, which is empty if nothing in it matches.
            They are HTML-escaped, with `<mark>` around the matches.
          additionalProperties: {}
    SearchResponse:
      x-go-name: SearchResults
      type: object
      description: One page of a search.
      required: [hits, total, aql, bind_vars, warnings, stats]
      properties:
        hits:
          type: array
          description: The page, best first.
          items: {$ref: '#/components/schemas/SearchMatch'}
        total: {description: The number of matches on all pages., $ref: '#/components/schemas/Count'}
        facets:
          type: object
          description: 'If requested: for each path, an array of objects with `value` and `count`, the most frequent first.'
          additionalProperties: {}
        aql: {type: string, description: The statement that ran.}
        bind_vars: {type: object, additionalProperties: {}, description: Its bind parameters.}
        warnings:
          type: array
          description: The warnings of the statement.
          items: {$ref: '#/components/schemas/QueryWarning'}
        stats: {description: Its execution statistics., $ref: '#/components/schemas/QueryStats'}
        facets_omitted:
          type: object
          description: 'With `facets`: for each path, the number of its values beyond `facet_limit`.'
          additionalProperties: {}
    DocumentReadOp: {type: string, enum: [find, find_one, count, translate], description: The kind of a read.}
    DocumentRead:
      type: object
      description: A read by filter. `limit` and `after` are for `find` only, and `count` and `translate` take only the filter.
      additionalProperties: false
      required: [op, collection]
      properties:
        op: {description: What to do., $ref: '#/components/schemas/DocumentReadOp'}
        namespace: {description: 'The namespace. Default: `default`.', $ref: '#/components/schemas/Name'}
        collection: {description: The collection., $ref: '#/components/schemas/Name'}
        filter: {type: object, additionalProperties: {}, description: 'The conditions, such as `{"age": {"$gte": 18}}`. Default: all documents.'}
        sort:
          type: array
          description: The paths to sort by; a leading `-` means descending. `_key` breaks ties.
          maxItems: 16
          items: {type: string, description: A dotted path.}
        limit: {type: integer, format: int32, minimum: 1, maximum: 10000, description: 'The size of the page. Default: all matches.'}
        fields:
          type: array
          description: 'The paths to return besides `_key`. Default: whole documents.'
          maxItems: 256
          items: {type: string, description: A dotted path.}
        after: {type: string, description: 'The `next` of the previous page, which had the same filter and sort.'}
        consistency: {description: 'The read consistency level. Default: strong.', $ref: '#/components/schemas/ReadLevel'}
        max_lag_ms: {type: integer, format: int64, minimum: 0, maximum: 3600000, description: 'With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.'}
        array_matching: {description: 'How the filter matches arrays. Default: elements.', $ref: '#/components/schemas/ArrayMatching'}
        skip: {type: integer, format: int32, minimum: 0, maximum: 1000000, description: 'The number of matches to leave out first, counted from `after`. Default: 0.'}
        projection: {type: object, additionalProperties: {}, description: 'Instead of `fields`: by path, 1 to include it, 0 to exclude it, or a `$slice` of a count or of `[start, count]`.'}
    DocumentWriteOp: {type: string, enum: [update, update_where, delete_where, update_many], description: The kind of a write.}
    DocumentWrite:
      type: object
      description: A write by key or by filter. A member that the operation does not take is an error.
      additionalProperties: false
      required: [op, collection]
      properties:
        op: {description: What to do., $ref: '#/components/schemas/DocumentWriteOp'}
        namespace: {description: 'The namespace. Default: `default`.', $ref: '#/components/schemas/Name'}
        collection: {description: The collection., $ref: '#/components/schemas/Name'}
        key: {type: string, description: 'For `update`, the name or uuid of the document.'}
        filter: {type: object, additionalProperties: {}, description: 'For `update_where` and `delete_where`, at least one condition.'}
        changes: {description: 'For `update` and `update_where`, at least one change.', $ref: '#/components/schemas/DocumentChanges'}
        items:
          type: array
          description: For `update_many`, up to 10,000 updates. A key may be repeated.
          items: {$ref: '#/components/schemas/KeyedChanges'}
        if_match: {description: 'For `update`, the version that the document must have.', $ref: '#/components/schemas/ExpectedVersion'}
        upsert: {type: boolean, description: 'For `update` and `update_many`, whether to create a missing document. Default: false.'}
        model: {description: 'For `update` and `update_many`, the model of a collection that `upsert` creates. Default: document.', $ref: '#/components/schemas/Model'}
        array_matching: {description: 'How the filter and an object in `pull` match arrays. Default: elements.', $ref: '#/components/schemas/ArrayMatching'}
        in_batches: {type: boolean, description: 'For `update_where` and `delete_where`, as the option of a query. Default: false.'}
        writer_schema: {description: 'For `update`, `update_where` and `update_many`.', $ref: '#/components/schemas/WriterSchema'}
    KeyedChanges:
      type: object
      description: One update of `update_many`.
      additionalProperties: false
      required: [key, changes]
      properties:
        key: {type: string, description: The name or uuid of the document.}
        changes: {description: At least one change., $ref: '#/components/schemas/DocumentChanges'}
    DocumentChanges:
      type: object
      description: Update operators, each by dotted path. No path may be changed twice, or lie within another.
      additionalProperties: false
      properties:
        set: {type: object, additionalProperties: {}, description: 'Values to store; null is stored as null.'}
        unset:
          type: array
          description: Attributes to remove.
          items: {type: string, description: A dotted path.}
        inc: {type: object, additionalProperties: {}, description: 'Numbers or decimal strings to add exactly. A missing or null attribute counts as 0.'}
        min: {type: object, additionalProperties: {}, description: 'Values to store if they are less than the current ones.'}
        max: {type: object, additionalProperties: {}, description: 'Values to store if they are greater than the current ones.'}
        push: {type: object, additionalProperties: {}, description: 'An element to append to each array, or several as `{"$each": [...]}`, optionally with `$position`, `$sort` and `$slice`.'}
        add_to_set: {type: object, additionalProperties: {}, description: 'Like `push`, for elements that the array lacks.'}
        pull: {type: object, additionalProperties: {}, description: 'An element to remove wherever it occurs, several as `{"$each": [...]}`, or a condition on the elements.'}
        set_on_insert: {type: object, additionalProperties: {}, description: 'Values to store only if `upsert` creates the document.'}
    SequenceValue:
      type: object
      description: A number of a sequence.
      required: [value]
      properties:
        value: {description: The number., $ref: '#/components/schemas/Count'}
    TransactionQuery:
      type: object
      description: A statement of a transaction. It has exactly one of `statement`, `read` and `write`.
      additionalProperties: false
      properties:
        statement: {description: The query. Its `options.consistency` does not apply., $ref: '#/components/schemas/QueryRequest'}
        read: {description: A read by filter. Its `consistency` does not apply., $ref: '#/components/schemas/DocumentRead'}
        write: {description: A write by key or by filter., $ref: '#/components/schemas/DocumentWrite'}
        operations:
          type: array
          description: The transaction's writes so far, in order. Checks and `if_match` are left to the commit.
          maxItems: 20000
          items: {$ref: '#/components/schemas/TransactionOperation'}
        write_set:
          type: string
          description: >-
            That of the last statement that succeeded. `operations` then has only the writes that follow those sent up to that
            statement. A node that lacks them answers write_set_unknown.
        read_count: {description: That of the previous statement., $ref: '#/components/schemas/Count'}
        token: {type: string, description: 'The token of the transaction, if it has one.'}
        writer_schemas:
          type: array
          description: Those that the puts among `operations` refer to.
          maxItems: 1000
          items: {$ref: '#/components/schemas/WriterSchema'}
    TransactionEffects:
      type: object
      description: What a statement adds to its transaction.
      required: [read_count, writes]
      properties:
        reads: {type: string, description: 'What it has read, in an opaque form; missing if nothing.'}
        read_count: {description: How many documents and index ranges the commit validates one by one so far., $ref: '#/components/schemas/Count'}
        write_set: {type: string, description: 'Names the writes that were sent so far, if this node has cached them.'}
        writes:
          type: array
          description: Puts and deletes to append to the transaction's operations.
          items: {$ref: '#/components/schemas/TransactionWrite'}
    TransactionWrite:
      type: object
      description: A write of a statement, with the members of a TransactionOperation.
      required: [op, urn]
      properties:
        op: {description: '`put` or `delete`.', $ref: '#/components/schemas/TransactionOp'}
        urn: {description: The entity., $ref: '#/components/schemas/Urn'}
        doc: {description: The document of a put., $ref: '#/components/schemas/Document'}
        name: {type: string, description: "The entity's name, if it has one."}
        is_update: {type: boolean, description: To be sent back with the put.}
    TransactionBegin:
      type: object
      description: How a transaction begins.
      additionalProperties: false
      properties:
        read_only: {type: boolean, description: Whether to open a snapshot.}
        retry: {description: The attempt that has just conflicted., $ref: '#/components/schemas/TransactionRetry'}
    TransactionRetry:
      type: object
      description: What the last attempt of a transaction used.
      additionalProperties: false
      required: [conflicts, duration_ms]
      properties:
        conflicts: {description: 'How many attempts have conflicted. From 5 on, whole collections are reserved.', $ref: '#/components/schemas/Count'}
        duration_ms: {description: How long an attempt takes. That bounds the reservation., $ref: '#/components/schemas/Count'}
        renewal_gap_ms: {description: The longest time for which the client did not renew an earlier reservation. The lease outlasts it., $ref: '#/components/schemas/Count'}
        read:
          type: array
          description: The entities that it read by key.
          maxItems: 20000
          items: {$ref: '#/components/schemas/UrnText'}
        written:
          type: array
          description: The entities that it wrote.
          maxItems: 20000
          items: {$ref: '#/components/schemas/UrnText'}
        reads:
          type: array
          description: The `reads` of its statements.
          maxItems: 20000
          items: {type: string, description: Those of one statement.}
    TransactionHandle:
      type: object
      description: What a transaction holds in the cluster.
      properties:
        token: {type: string, description: Names its snapshot or its reservation; missing if it has neither.}
        renew_every_ms: {description: How often to renew the reservation; missing if its first lease is enough., $ref: '#/components/schemas/Count'}
        renew_for_ms: {description: 'When to stop renewing it, because the attempt presumably hangs.', $ref: '#/components/schemas/Count'}
    TransactionRenewal:
      type: object
      description: A transaction that is still running.
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string, description: The token of its reservation.}
    TransactionRollback:
      type: object
      description: A transaction to end.
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string, description: Its token.}
    TransactionMode:
      type: string
      enum: [simultaneous, sequential, collapsed, preview, auto]
      description: >-
        With `simultaneous` the order is irrelevant, and deletes cascade after all operations. With `sequential` each
        operation takes effect in turn, with its defaults and cascades, and a URN may recur; `if_match` refers to the
        version before the transaction, and the results to that after it. `collapsed` is `simultaneous` for the net
        writes of steps that are too many to send, and fails with transaction_too_large where their order may matter.
        `preview` writes nothing: its items are the entities that `sequential` would leave removed by a cascade, with
        their current versions. `auto` is `sequential`, but cascades after all operations if a step
        would otherwise fail or a moved child would lose data. It fails with foreign_key_violation if a parent that
        is deleted and put again would lose children.
    TransactionOperation:
      type: object
      description: What a transaction does with one entity. A member that the operation does not take is an error.
      additionalProperties: false
      required: [op, urn]
      properties:
        op:
          description: What to do.
          $ref: '#/components/schemas/TransactionOp'
        urn:
          description: The entity.
          $ref: '#/components/schemas/UrnText'
        doc:
          description: For a put, the document; for a patch, the merge patch (RFC 7396).
          $ref: '#/components/schemas/Document'
        name:
          description: For a put, the name that maps to the URN's uuid; it is stored with the entity.
          $ref: '#/components/schemas/EntityNameText'
        if_match:
          description: The version that the entity must have; 0 if it must not exist.
          $ref: '#/components/schemas/ExpectedVersion'
        is_update: {type: boolean, description: 'For a put, whether an AQL UPDATE derived it from the stored document, so that a cleared reference gets no default.'}
        writer_schema: {type: integer, format: int32, minimum: 0, maximum: 999, description: "For a put, the position of its writer schema in this request's `writer_schemas`."}
    TransactionOp:
      type: string
      enum: [check, put, patch, delete]
      description: The kind of an operation. `check` writes nothing and needs `if_match`; `put` and `patch` need `doc`.
    TransactionResponse:
      type: object
      description: The outcome of a committed transaction.
      required: [items]
      properties:
        items:
          type: array
          description: One item per operation, in request order.
          items: {$ref: '#/components/schemas/TransactionResult'}
    TransactionResult:
      type: object
      description: The outcome of one operation.
      required: [urn, version]
      properties:
        urn:
          description: The URN, normalized.
          $ref: '#/components/schemas/Urn'
        version:
          type: integer
          format: int64
          description: The version that was written, also by a cascade, or else checked; 0 if there was no entity and none was written.
          minimum: 0
          maximum: 9007199254740991

    Namespace:
      type: object
      description: A namespace.
      required: [name, options, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        options: {description: Its options., $ref: '#/components/schemas/NamespaceOptions'}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        placement: {description: Its placement., $ref: '#/components/schemas/Placement'}
        shard: {type: string, description: The shard that has a colocated namespace now.}
        placement_key: {type: string, description: "For a colocated namespace, the UUID whose hash selects its shard."}
    NamespaceOptions:
      type: object
      description: The options of a namespace.
      required: [auto_create_collections]
      properties:
        auto_create_collections: {type: boolean, description: Whether the first write into an unknown collection creates it.}
        managed: {type: boolean, description: "Whether its collections must be declared, whatever `auto_create_collections` says: reading or writing an unknown one is `unknown_collection`. Absent until it is set."}
    NamespaceOptionsChange:
      type: object
      description: The options to set; omitted ones are unchanged, or have their defaults in a new namespace.
      additionalProperties: false
      properties:
        auto_create_collections: {type: boolean, description: Whether the first write into an unknown collection creates it. Initially the server's setting.}
        managed: {type: boolean, description: "Whether its collections must be declared. `themis migrate` and `themis schema apply` turn it on, unless it has been turned off."}
    NamespaceCreate:
      type: object
      description: A namespace to create.
      additionalProperties: false
      required: [name]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        options: {description: Its options., $ref: '#/components/schemas/NamespaceOptionsChange'}
        placement: {description: 'Its placement; by default, that of the setting `catalog.default_placement`.', $ref: '#/components/schemas/Placement'}
    Placement:
      type: string
      description: "`hashed` spreads a namespace's entities over all shards; `colocated` keeps them in one, where its queries and transactions then run."
      enum: [hashed, colocated]
    NamespaceAlter:
      type: object
      description: Changes to a namespace.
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
        id: {type: integer, format: int64, description: A number that is unique in the cluster and never reused., minimum: 1, maximum: 9007199254740991}
        options: {description: Its options., $ref: '#/components/schemas/CollectionOptions'}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        referenced_by:
          type: array
          description: The foreign keys that refer to it; missing if there are none.
          items: {$ref: '#/components/schemas/Referrer'}
        pending_deletes:
          type: array
          description: Its documents that are being deleted in batches because of their cascades; missing if there are none.
          items: {$ref: '#/components/schemas/PendingDelete'}
        write_id: {description: 'Only after a truncate: its id in the history.', $ref: '#/components/schemas/WriteId'}
        not_retained: {type: string, description: 'Only after a truncate: why no undo can bring the entities back. Missing if one can.'}
    CollectionOptions:
      type: object
      description: The options of a collection.
      required: [description, cache_max_age_s, change_feed]
      properties:
        description: {type: string, maxLength: 1000, description: What it is for.}
        cache_max_age_s: {type: integer, format: int32, minimum: 0, maximum: 86400, description: How many seconds a client may cache a document; 0 means always revalidate.}
        change_feed: {type: boolean, description: Whether its change feed can be read.}
        points_retention_days: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'The retention of time-series points in days. If missing, they never expire.'}
        change_images: {type: boolean, description: 'Whether its change feed has every revision, with the document before and after. If missing, it does not.'}
        history: {type: boolean, description: 'Whether its writes can be undone. If missing, they can.'}
    CollectionOptionsChange:
      type: object
      description: The options to set; omitted ones are unchanged, or have their defaults in a new collection.
      additionalProperties: false
      properties:
        description: {type: string, maxLength: 1000, description: What it is for. Initially empty.}
        cache_max_age_s: {type: integer, format: int32, minimum: 0, maximum: 86400, description: How many seconds a client may cache a document. Initially 0.}
        change_feed: {type: boolean, description: Whether its change feed can be read. Initially true.}
        points_retention_days: {type: integer, format: int32, minimum: 0, maximum: 100000, description: The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.}
        change_images: {type: boolean, description: 'Whether its change feed has every revision in commit order, with the document before and after. Initially false.'}
        history: {type: boolean, description: 'Whether the history keeps what its writes replace, so that they can be undone. Initially true.'}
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
      description: Changes to a collection.
      additionalProperties: false
      required: [options]
      properties:
        options: {description: The options to change., $ref: '#/components/schemas/CollectionOptionsChange'}
    CollectionRename:
      type: object
      description: A new name for a collection.
      additionalProperties: false
      required: [name]
      properties:
        name: {description: 'The new name, in the same namespace.', $ref: '#/components/schemas/Name'}
    IndexCreate:
      type: object
      description: An index to create.
      additionalProperties: false
      required: [fields]
      properties:
        fields:
          type: array
          description: The indexed attributes and expressions, in order.
          minItems: 1
          maxItems: 16
          items: {type: string, description: 'A name or dotted path, with `[*]` after an array; or an AQL expression, such as `LOWER(email)` or `(a - b)`.', minLength: 1, maxLength: 1024}
        name: {description: Its name. By default it is derived from the fields., $ref: '#/components/schemas/Name'}
        type: {description: Its type. By default persistent., $ref: '#/components/schemas/IndexType'}
        sparse: {type: boolean, description: 'Whether to omit documents with a null or missing field. Default: false.'}
        unique:
          type: boolean
          description: |
            Whether no two documents may have the same values in the fields. Null and a missing field are one value, unless
            the index is sparse. Only for type `persistent`, and not in time series collections. Default: false.
        expire_after_s:
          type: integer
          format: int64
          description: |
            For type `ttl`: how many seconds after the timestamp in its single field a document is deleted. The timestamp is
            a Unix time in seconds or a finer unit, or an ISO 8601 string. Default: 0.
          minimum: 0
          maximum: 3153600000
        stored:
          type: array
          description: Additional attributes stored in the entries, so that queries which the index covers read no documents.
          minItems: 1
          maxItems: 16
          items: {type: string, description: The name of a top-level attribute., minLength: 1, maxLength: 1024}
        dimensions: {type: integer, format: int32, minimum: 1, maximum: 16384, description: 'For type `vector`, and required there: the number of elements of each vector.'}
        analyzer: {type: string, minLength: 1, maxLength: 64, description: 'For type `fulltext`: the analyzer that searches use for the fields. Default: `text_en`.'}
        scope: {description: Where its entries are. By default local., $ref: '#/components/schemas/IndexScope'}
        where:
          type: string
          minLength: 1
          maxLength: 1024
          description: |
            Makes the index partial: only documents that satisfy this AQL condition are indexed, such as `deleted != true`.
            Only for the types `persistent` and `ttl`.
        expressions:
          type: boolean
          description: |
            Whether a field that is a function call or a calculation is an AQL expression, unless the collection has an
            attribute of that name. If false, every field is a path. Default: true.
    IndexScope:
      type: string
      description: |
        `local`: each shard indexes its own documents, so a lookup reads every shard. `global`: a copy of each document, or of
        its indexed and `stored` attributes, is also placed by the value of the first field. A lookup by that value reads one
        shard, and writes cost more. Only for type `persistent`, without `[*]`, and not in time series collections.
      enum: [local, global]
    IndexType:
      type: string
      description: |
        The index type. `persistent` serves equality and range lookups. `ttl` does too, and deletes expired documents. `geo`
        is a geospatial index on one field with GeoJSON or [longitude, latitude], or on two fields, latitude and longitude.
        `vector` serves nearest-neighbor searches on one field, by any metric. `fulltext` serves text searches on its fields.
      enum: [persistent, ttl, geo, vector, fulltext]
    Index:
      type: object
      description: An index.
      required: [name, type, fields, sparse, state, progress, created_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        type: {description: Its type., $ref: '#/components/schemas/IndexType'}
        fields:
          type: array
          description: The indexed attributes and expressions.
          items: {type: string, description: 'A name, a path or an expression.'}
        sparse: {type: boolean, description: Whether documents with a null or missing field are omitted.}
        expire_after_s: {type: integer, format: int64, minimum: 0, maximum: 3153600000, description: 'For type ttl, how many seconds after its timestamp a document is deleted.'}
        stored:
          type: array
          description: Additional attributes stored in the entries; missing if there are none.
          items: {type: string, description: A name.}
        state: {type: string, enum: [building, ready, failed], description: 'ready: queries use it, and a unique index holds. failed: a unique index could not be built, and has no effect; or a recovery from quorum loss left duplicates in it, and it rejects new ones; or a vector index cannot find some documents, and serves the others; or a node cannot build a vector or full-text index at present.'}
        progress: {type: number, minimum: 0, maximum: 1, description: The fraction of the collection that is indexed.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        unique: {type: boolean, description: Whether no two documents may have the same values.}
        error: {description: Why the build failed., $ref: '#/components/schemas/ItemError'}
        duplicates:
          type: array
          description: Up to 10 values that made the build fail.
          items: {$ref: '#/components/schemas/Duplicate'}
        dimensions: {type: integer, format: int32, minimum: 1, maximum: 16384, description: 'For type vector, the number of elements of each vector.'}
        analyzer: {type: string, description: 'For type fulltext, the analyzer of its fields.'}
        scope: {description: Where its entries are., $ref: '#/components/schemas/IndexScope'}
        where: {type: string, description: 'For a partial index, the condition that its documents satisfy.'}
        expressions: {type: boolean, description: Whether some fields are AQL expressions. Missing if all are paths.}
        paused: {type: boolean, description: Whether the job that builds it is paused. Missing if not.}
    Duplicate:
      type: object
      description: A value that several documents have.
      required: [values, keys]
      properties:
        values:
          type: array
          description: The value of each field of the index.
          items: {description: 'A JSON value; one of more than 256 characters is cut, and given as a string.'}
        keys:
          type: array
          description: The keys of up to 10 documents that have it.
          items: {type: string, description: A name or a uuid.}
    IndexList:
      type: object
      description: The indexes of a collection.
      required: [items]
      properties:
        items:
          type: array
          description: The indexes, in creation order.
          items: {$ref: '#/components/schemas/Index'}
    DeletePreviewRequest:
      type: object
      description: Documents of one collection.
      additionalProperties: false
      required: [keys]
      properties:
        keys:
          type: array
          description: Their keys. One that no document has is ignored.
          minItems: 1
          maxItems: 1000
          items: {type: string, description: A key.}
    DeletePreview:
      type: object
      description: The effects of a delete on other documents.
      required: [effects, is_complete]
      properties:
        effects:
          type: array
          description: One for each collection and action.
          items: {$ref: '#/components/schemas/DeleteEffect'}
        is_complete: {type: boolean, description: 'False if it stopped at its limit, so that the counts are lower bounds.'}
    DeleteEffect:
      type: object
      description: The children in one collection that share a fate.
      required: [collection, on_delete, documents]
      properties:
        collection: {description: Their collection., $ref: '#/components/schemas/Name'}
        on_delete: {description: Whether they are deleted or changed or prevent the delete., $ref: '#/components/schemas/OnDelete'}
        documents: {description: How many there are; for `restrict` a lower bound., $ref: '#/components/schemas/Count'}
    SampledField:
      type: object
      description: A field that some documents have.
      required: [path, documents, types]
      properties:
        path: {type: string, description: Its path.}
        documents: {description: How many sampled documents have it., $ref: '#/components/schemas/Count'}
        types:
          type: object
          description: 'How many have it with each type: `null`, `boolean`, `number`, `string`, `array`, `object`.'
          additionalProperties: {}
        times: {description: 'How many have it as a string that is an ISO 8601 date or time; absent if none.', $ref: '#/components/schemas/Count'}
        names:
          type: array
          description: |
            The member names along its path; absent if the path enters an array. Names may contain dots, so two fields may
            have the same path.
          items: {type: string, description: The name of a member.}
    FieldSample:
      type: object
      description: Which fields documents have.
      required: [sampled, fields]
      properties:
        sampled: {description: How many documents were sampled., $ref: '#/components/schemas/Count'}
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
        replicas: {description: How many shard replicas it has., $ref: '#/components/schemas/Count'}
        documents: {description: How many documents it has read., $ref: '#/components/schemas/Count'}
        entries: {description: How many entries the index has., $ref: '#/components/schemas/Count'}
        lacking: {description: How many entries are missing., $ref: '#/components/schemas/Count'}
        surplus: {description: How many entries are surplus., $ref: '#/components/schemas/Count'}
        urns:
          type: array
          description: Some documents whose entries are wrong.
          items: {$ref: '#/components/schemas/UrnText'}
    IndexClaims:
      type: object
      description: How the claims of a unique index, which record the holder of each value, compare with the documents.
      required: [values, lacking, surplus, urns]
      properties:
        values: {description: How many values the documents have., $ref: '#/components/schemas/Count'}
        lacking: {description: How many of them are not claimed by their document., $ref: '#/components/schemas/Count'}
        surplus: {description: How many claims name a document that does not have the value., $ref: '#/components/schemas/Count'}
        urns:
          type: array
          description: Some documents that lack a claim.
          items: {$ref: '#/components/schemas/UrnText'}
    IndexCopies:
      type: object
      description: How the copies in a global index compare with the documents.
      required: [documents, lacking, surplus, urns]
      properties:
        documents: {description: How many documents need a copy., $ref: '#/components/schemas/Count'}
        lacking: {description: 'How many of them have none, or an outdated one.', $ref: '#/components/schemas/Count'}
        surplus: {description: How many copies match no document., $ref: '#/components/schemas/Count'}
        urns:
          type: array
          description: Some documents that lack their copy.
          items: {$ref: '#/components/schemas/UrnText'}
    IndexVerified:
      type: object
      description: The result of verifying an index against the documents.
      required: [sound, nodes, missing]
      properties:
        sound: {type: boolean, description: Whether the index is correct on all responding nodes.}
        nodes:
          type: array
          description: The result on each node.
          items: {$ref: '#/components/schemas/IndexOnNode'}
        missing:
          type: array
          description: Nodes that did not respond.
          items: {$ref: '#/components/schemas/NodeId'}
        claims: {description: 'For a unique index that is built, its claims in all shards.', $ref: '#/components/schemas/IndexClaims'}
        copies: {description: 'For a global index that is built, its copies in all shards.', $ref: '#/components/schemas/IndexCopies'}
    CollectionSchemaChange:
      type: object
      description: A collection's schema and constraints.
      additionalProperties: false
      required: [schema]
      properties:
        schema:
          type: object
          description: |
            A JSON Schema (2020-12). References resolve only within it, by pointer, `$id` or `$anchor`. A `default` fills a
            missing attribute at any depth. Patterns are ECMA-262; `format` is not enforced by default.
          additionalProperties: {}
        primary_key:
          type: array
          description: The attributes that form a document's key, and are therefore unique together.
          maxItems: 16
          items: {type: string, minLength: 1, maxLength: 254, description: The name of a string or integer attribute.}
        checks:
          type: object
          description: 'Named AQL check constraints, in which NEW is the document: `{"positive": "NEW.price > 0"}`.'
          additionalProperties: {}
        generated:
          type: object
          description: |
            Generators for missing attributes: `now`, `now_without_zone`, `now_sql` or `today` for the time in UTC, `uuid` for a new uuid,
            or `sequence:NAME` for the next number of a sequence. An attribute of the primary key takes its value from the key, if that has one.
          additionalProperties: {}
        foreign_keys:
          type: array
          description: References to documents of the same namespace, which must exist.
          maxItems: 32
          items: {$ref: '#/components/schemas/ForeignKeyDefinition'}
        primary_key_index:
          type: boolean
          description: |
            Whether the primary key also serves ranges, order and prefixes. Unless another index begins with it, the collection then has the index
            `_primary_key`, which is not listed. The default is true, unless `primary_key` is omitted too.
    ForeignKeyDefinition:
      type: object
      description: |
        A foreign key: attributes that hold the key of a parent document, or the values of its primary key. If one of them is
        null or missing, the document refers to nothing. An index on them is created unless there is one.
      additionalProperties: false
      required: [fields, references]
      properties:
        fields:
          type: array
          description: 'The referring attributes: one, or one for each attribute of a compound primary key.'
          minItems: 1
          maxItems: 8
          items: {type: string, description: A name or dotted path., minLength: 1, maxLength: 1024}
        references: {description: The parent collection; it may be the same one., $ref: '#/components/schemas/Name'}
        referenced_fields:
          type: array
          description: The parent's attribute for each of `fields`. They must make up its primary key, which is the default.
          maxItems: 8
          items: {type: string, description: The name of an attribute., minLength: 1, maxLength: 254}
        on_delete: {description: What the delete of a parent does. By default restrict., $ref: '#/components/schemas/OnDelete'}
        name: {description: Its name. By default it is derived from the fields., $ref: '#/components/schemas/Name'}
        validated: {type: boolean, description: 'Ignored, so that a foreign key can be set as it was read.'}
    OnDelete:
      type: string
      description: |
        What the delete of a parent does. `restrict`: it fails while children exist. `cascade`: it deletes them. `set_null`: it
        removes their referring attributes.
      enum: [restrict, cascade, set_null]
    ForeignKey:
      type: object
      description: A foreign key of a schema.
      required: [name, fields, references, referenced_fields, on_delete, validated]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        fields:
          type: array
          description: The referring attributes.
          items: {type: string, description: A name or a path.}
        references: {description: The parent collection., $ref: '#/components/schemas/Name'}
        referenced_fields:
          type: array
          description: The parent's primary key; empty if the foreign key refers to plain keys.
          items: {type: string, description: The name of an attribute.}
        on_delete: {description: What the delete of a parent does., $ref: '#/components/schemas/OnDelete'}
        validated: {type: boolean, description: Whether all existing documents are known to satisfy it.}
    PendingDelete:
      type: object
      description: An unfinished delete whose cascades exceed one transaction. It is updated every 5 seconds.
      required: [id, is_checking, documents]
      properties:
        id: {type: string, description: The `_id` of the parent.}
        is_checking: {type: boolean, description: Whether it has written nothing yet and may still be refused.}
        delay: {type: string, description: Why it makes no progress; missing if it does.}
        documents: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How many documents it has checked; after that how many it has deleted or changed.}
    Referrer:
      type: object
      description: A foreign key that refers to a collection.
      required: [collection, constraint, fields, on_delete, is_graph]
      properties:
        collection: {description: The referring collection., $ref: '#/components/schemas/Name'}
        constraint: {description: The name of the foreign key or of the graph., $ref: '#/components/schemas/Name'}
        fields:
          type: array
          description: The referring attributes.
          items: {type: string, description: A name or a path.}
        on_delete: {description: What the delete of a parent does., $ref: '#/components/schemas/OnDelete'}
        is_graph: {type: boolean, description: Whether it is an end of the edges of a graph with integrity.}
    CollectionSchema:
      type: object
      description: A collection's schema and constraints, and their validation state.
      required: [schema, primary_key, checks, generated, state, violations, violating, created_at]
      properties:
        schema: {type: object, description: The JSON Schema., additionalProperties: {}}
        primary_key:
          type: array
          description: The attributes that form the key.
          items: {type: string, description: The name of an attribute.}
        checks: {type: object, description: Named AQL check constraints., additionalProperties: {}}
        generated: {type: object, description: Generators for missing attributes., additionalProperties: {}}
        state:
          type: string
          enum: [beginning, checking, valid, violated, withheld]
          description: |
            `beginning`: some shards do not enforce it yet. `checking`: new writes conform, and existing documents are being
            validated. `valid`: all documents conform. `violated`: some existing ones do not. `withheld`: the caller's roles hide
            data on which the state depends, so no violations are shown.
        violations: {description: How many documents are known not to conform., $ref: '#/components/schemas/Count'}
        violating:
          type: array
          description: The first 100 of them.
          items: {$ref: '#/components/schemas/UrnText'}
        created_at: {type: string, format: date-time, description: When the schema was set (RFC 3339).}
        foreign_keys:
          type: array
          description: Its foreign keys; missing if there are none.
          items: {$ref: '#/components/schemas/ForeignKey'}
        primary_key_index: {type: boolean, description: Whether the primary key is to be indexed; missing if the schema does not say.}
        violating_documents:
          type: array
          description: What is wrong with those now; fewer if they are large or have been corrected. Missing if `violating` is empty.
          items: {$ref: '#/components/schemas/ViolatingDocument'}
    ViolatingDocument:
      type: object
      description: A stored document that violates a schema or the integrity of a graph.
      required: [collection, key, violations]
      properties:
        collection: {description: Its collection., $ref: '#/components/schemas/Name'}
        key: {type: string, description: Its key.}
        violations:
          type: array
          description: Up to ten of its violations.
          items: {$ref: '#/components/schemas/Violation'}
    Violation:
      type: object
      description: One schema violation in a document.
      required: [column, pointer, rule, message]
      properties:
        column: {type: string, description: The affected attribute; empty for the document as a whole.}
        pointer: {type: string, description: 'Where in the document, as a JSON pointer (RFC 6901).'}
        rule: {type: string, description: 'The violated rule: a JSON Schema keyword, the name of a check, a foreign key or a graph, `primary_key`, or `dimensions` for a vector index.'}
        message: {type: string, description: A human-readable message; do not parse it.}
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
    CollectionSize:
      type: object
      description: How much a collection stores.
      required: [stored_bytes, complete]
      properties:
        stored_bytes: {description: Its size in bytes., $ref: '#/components/schemas/Count'}
        complete: {type: boolean, description: False if a shard did not respond or is still being measured.}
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
        count: {description: The replication factor., $ref: '#/components/schemas/Count'}
    Dropped:
      type: object
      description: What was dropped.
      required: [dropped]
      properties:
        dropped: {description: The name., $ref: '#/components/schemas/Name'}
        write_id: {description: 'For a namespace or a collection: the id of the drop in the history.', $ref: '#/components/schemas/WriteId'}
        not_retained: {type: string, description: 'For a namespace or a collection: why no undo can bring it back. Missing if one can.'}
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
        doc: {description: 'Its document, unless only versions were requested.', $ref: '#/components/schemas/Document'}
        cut:
          type: object
          description: 'In a preview: the names of incomplete members, with their sizes in bytes. Strings are truncated, and other values omitted.'
          additionalProperties: {}

    ChangeType:
      type: string
      description: '`put`: the document was created, replaced or patched. `delete`: it was deleted. `leave`: it was updated and does not meet the filter.'
      enum: [put, delete, leave]
    ChangeRecord:
      type: object
      description: A change to one entity.
      required: [type, key, urn, version, position]
      properties:
        type: {description: What happened., $ref: '#/components/schemas/ChangeType'}
        key: {type: string, description: "The entity's name, or its uuid if it has none."}
        urn: {description: Its URN., $ref: '#/components/schemas/Urn'}
        version: {description: The version of the write., $ref: '#/components/schemas/Version'}
        document: {description: 'For a put, the whole document as this write left it.', $ref: '#/components/schemas/Document'}
        position: {type: string, description: Where to resume after this change. It is opaque.}
        before: {description: 'The document before this write, if there was one. Without `change_images`, only while the history has it.', $ref: '#/components/schemas/Document'}
        transaction: {type: string, description: 'With `change_images`, the id of the commit. In a namespace, ids sort in commit order. The initial listing has none.'}
        transaction_size: {type: integer, format: int32, minimum: 1, maximum: 2147483647, description: 'How many changes that commit made in all collections of the namespace that have `change_images`, whatever the filters.'}
        ends_transaction: {type: boolean, description: 'With `change_images`, whether this feed has no further change of the same commit. True in the initial listing.'}
    ChangesRequest:
      type: object
      description: Where to read a change feed.
      additionalProperties: false
      required: [since]
      properties:
        since: {type: string, minLength: 1, description: '`start`, `now`, a time (RFC 3339), or a position from this feed.'}
    ChangeBatch:
      type: object
      description: The next changes to a collection.
      required: [changes, position, caught_up]
      properties:
        changes: {type: array, description: 'The changes, in order for each entity.', items: {$ref: '#/components/schemas/ChangeRecord'}}
        position: {type: string, description: Where to resume after all of them. It also advances when there are none.}
        caught_up: {type: boolean, description: Whether every write that was acknowledged before the request is behind `position`.}

    QueryView:
      type: string
      description: The preferred view of a query's rows.
      enum: [table, json, chart, graph, map]
    SavedQueryLanguage:
      type: string
      description: The language of a saved or exported query.
      enum: [aql, sql]
    QueryToSave:
      type: object
      description: A query to save.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, maxLength: 65536, description: Its text.}
        title: {type: string, minLength: 1, maxLength: 200, description: 'Its display title. Default: its name.'}
        params: {type: object, description: The initial values of its bind parameters., additionalProperties: {}}
        view: {description: 'Its preferred view. Default: a table.', $ref: '#/components/schemas/QueryView'}
        language: {description: 'Its language. In SQL, `params` has the value of `$name` under `name`. Default: aql.', $ref: '#/components/schemas/SavedQueryLanguage'}
        if_version: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'Fail with precondition_failed unless the saved query has this `version`; 0 requires that there is none.'}
    SavedQuery:
      type: object
      description: A saved query.
      required: [name, title, query, params, view, changed_at]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        title: {type: string, description: Its display title.}
        query: {type: string, description: Its text.}
        params: {type: object, description: The initial values of its bind parameters., additionalProperties: {}}
        view: {description: Its preferred view., $ref: '#/components/schemas/QueryView'}
        language: {description: Its language; absent for AQL., $ref: '#/components/schemas/SavedQueryLanguage'}
        changed_at: {type: string, format: date-time, description: When it was saved last.}
        version: {description: It grows with every save., $ref: '#/components/schemas/Version'}
        owner: {description: 'The user who saved it under a custom role; absent if a writer saved it.', $ref: '#/components/schemas/CallerName'}
    SavedQueryRows:
      type: object
      description: The result of a saved query.
      required: [results, warnings]
      properties:
        results:
          type: array
          description: All its rows.
          items: {description: A row; any JSON value.}
        warnings:
          type: array
          description: Its warnings.
          items: {$ref: '#/components/schemas/QueryWarning'}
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
      description: A JSON array, JSON Lines, or a table as `themis export` writes it.
      enum: [json, ndjson, csv]
    ExportRequest:
      type: object
      description: A query to export.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, description: The query.}
        params: {type: object, description: The values of its parameters., additionalProperties: {}}
        namespace: {description: 'The namespace of the collections. Default: `default`.', $ref: '#/components/schemas/Name'}
        format: {description: 'The format of the file. Default: ndjson.', $ref: '#/components/schemas/ExportFormat'}
        file_name: {type: string, minLength: 1, maxLength: 255, description: "The download's file name. Default: `export`, with the format as extension."}
        separator: {type: string, minLength: 1, maxLength: 1, pattern: '^[,;|\t]$', description: 'The CSV separator: a comma, semicolon, bar or tab. Default: a comma.'}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark in CSV. Default: a point.'}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: The query's memory limit in bytes.}
        language: {description: 'The language of the query. In SQL, `params` has the value of `$name` under `name`. Default: aql.', $ref: '#/components/schemas/SavedQueryLanguage'}
    FileExport:
      type: object
      description: A single-use download of a query's rows.
      required: [path, url, file_name, query_id, expires_at]
      properties:
        path: {type: string, description: The URL path on the responding node., x-themis-secret: true}
        url: {type: string, description: "The full URL, with that node's endpoint.", x-themis-secret: true}
        file_name: {type: string, description: The download's file name.}
        export_id: {type: string, description: The id for `getExport` and `cancelExport`.}
        query_id: {description: 'The id of the query, by which it is listed and stopped.', $ref: '#/components/schemas/QueryIdText'}
        expires_at: {type: string, format: date-time, description: The deadline for starting the download.}
    ExportStatus:
      type: object
      description: The progress or the outcome of an export.
      required: [export_id, state, bytes_sent]
      properties:
        export_id: {type: string, description: Its id.}
        state:
          type: string
          enum: [waiting, running, succeeded, failed, canceled]
          description: '`waiting`: its URL has not been fetched yet.'
        bytes_sent: {description: How much of the file has been sent., $ref: '#/components/schemas/Count'}
        error: {type: string, description: Why it failed.}
        warnings: {type: array, items: {$ref: '#/components/schemas/QueryWarning'}, description: 'Those of its query so far, if there are any.'}
    CollectionExportRequest:
      type: object
      description: The format of an export of stored rows.
      additionalProperties: false
      properties:
        format: {description: 'The format of the file. Default: ndjson.', $ref: '#/components/schemas/ExportFormat'}
        file_name: {type: string, minLength: 1, maxLength: 255, description: "The download's file name. Default: the collection's name, with the format as extension."}
        separator: {type: string, minLength: 1, maxLength: 1, pattern: '^[,;|\t]$', description: 'The CSV separator: a comma, semicolon, bar or tab. Default: a comma.'}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark in CSV. Default: a point.'}
    CollectionExport:
      type: object
      description: A single-use download of a collection.
      required: [path, url, file_name, expires_at, notes]
      properties:
        path: {type: string, description: The URL path on the responding node., x-themis-secret: true}
        url: {type: string, description: "The full URL, with that node's endpoint.", x-themis-secret: true}
        file_name: {type: string, description: The download's file name.}
        export_id: {type: string, description: The id for `getExport` and `cancelExport`.}
        expires_at: {type: string, format: date-time, description: The deadline for starting the download.}
        notes: {type: array, items: {type: string, description: A sentence.}, description: What an import of the file would not restore.}
    ImportToCreate:
      type: object
      description: A file to import.
      additionalProperties: false
      required: [file_name, size]
      properties:
        file_name: {type: string, minLength: 1, maxLength: 255, description: The file's name.}
        size: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: Its size in bytes. An empty file is rejected unless that is allowed.}
        allow_empty: {type: boolean, description: 'Whether a file without rows, such as the export of an empty collection, is valid.'}
    ImportPart:
      type: object
      description: A part of a file.
      additionalProperties: false
      required: [part, data]
      properties:
        part: {type: integer, format: int32, minimum: 0, maximum: 2147483647, description: 'Which part it is, from 0.'}
        data: {type: string, minLength: 1, description: "Its bytes in base64: the import's part size, or the remainder for the last part."}
    ImportFormat:
      type: string
      description: Whether a text file is delimited or JSON.
      enum: [csv, json]
    ImportDuplicates:
      type: string
      description: 'How to handle a row whose key exists: reject it, skip it, replace the document, or merge into it.'
      enum: [fail, skip, replace, merge]
    ImportSettings:
      type: object
      description: The options of `themis import`. Omitted ones are detected from the file.
      additionalProperties: false
      properties:
        key:
          type: array
          description: "The columns that form each document's key. Default: its `_key` or `_id`, or else a uuid derived from the row."
          items: {type: string, description: A column.}
        edge_from: {type: string, minLength: 1, description: 'To create edges, the source column; `airports/origin` means that it holds keys of airports.'}
        edge_to: {type: string, minLength: 1, description: 'The target column of edges, in the same form. Both must be given.'}
        on_duplicate: {description: How to handle an existing key. By default the row is rejected., $ref: '#/components/schemas/ImportDuplicates'}
        table: {type: boolean, description: Whether a new collection gets a schema with these columns and types.}
        model: {description: 'The model of a new collection. Default: graph for edges, timeseries for points, relational for a table, else document.', $ref: '#/components/schemas/Model'}
        reject_faulty: {type: boolean, description: Whether to reject malformed rows without asking.}
        format: {description: 'The file format, if name and content are ambiguous.', $ref: '#/components/schemas/ImportFormat'}
        encoding: {type: string, minLength: 1, maxLength: 64, description: 'The text encoding, such as cp1250 or shift_jis.'}
        separator: {type: string, minLength: 1, maxLength: 8, description: The cell separator; the word tab for a tab.}
        header: {type: integer, format: int32, minimum: 0, maximum: 2147483647, description: 'The header row, from 1; 0 if there is none.'}
        last_row: {type: integer, format: int32, minimum: 1, maximum: 2147483647, description: The last row to import.}
        decimal: {type: string, minLength: 1, maxLength: 1, pattern: '^[.,]$', description: 'The decimal mark, a point or a comma.'}
        dates: {type: string, pattern: '^(day|month|year)-first$', description: 'The order in dates such as 1/2/2024: `day-first`, `month-first` or `year-first`.'}
        types: {type: object, description: 'Column types by name: text, number, fraction, boolean, date or json.', additionalProperties: {}}
        nulls:
          type: array
          description: Null markers, besides empty cells.
          items: {type: string, description: The text of a cell.}
        sheet: {type: string, minLength: 1, description: The sheet of a workbook.}
        records: {type: string, minLength: 1, description: The member of a JSON object that has the records.}
        staged: {type: boolean, description: 'Whether to load a new collection as sorted files, without change events, and give it its name only when it is complete. It needs the role admin.'}
    ImportToPreview:
      type: object
      description: The options of a preview.
      additionalProperties: false
      properties:
        options: {description: The parsing options., $ref: '#/components/schemas/ImportSettings'}
    ImportToStart:
      type: object
      description: The target and options of a load.
      additionalProperties: false
      required: [collection]
      properties:
        collection: {description: The target collection; it is created if missing., $ref: '#/components/schemas/Name'}
        namespace: {description: 'Its namespace. Default: `default`.', $ref: '#/components/schemas/Name'}
        options: {description: The parsing and loading options. A preview's options are not reused., $ref: '#/components/schemas/ImportSettings'}
    ImportState:
      type: string
      description: |
        The file is incomplete (`receiving`) or complete (`received`), or the node is previewing (`reading`) or storing rows
        (`loading`). The other states are outcomes.
      enum: [receiving, received, reading, previewed, unclear, loading, done, failed, cancelled]
    FileImport:
      type: object
      description: A file import.
      required: [import_id, file_name, size, part_bytes, parts, parts_received, state, questions]
      properties:
        import_id: {type: string, description: Its id.}
        file_name: {type: string, description: The file's name.}
        size: {description: How many bytes it has., $ref: '#/components/schemas/Count'}
        part_bytes: {description: How many bytes each part but the last has., $ref: '#/components/schemas/Count'}
        parts: {description: How many parts there are., $ref: '#/components/schemas/Count'}
        parts_received: {description: How many parts were received., $ref: '#/components/schemas/Count'}
        state: {description: Its state., $ref: '#/components/schemas/ImportState'}
        questions:
          type: array
          description: The ambiguities to resolve if it is `unclear`. Answers may raise further questions.
          items: {$ref: '#/components/schemas/ImportQuestion'}
        preview: {description: The result of a successful preview., $ref: '#/components/schemas/ImportPreview'}
        progress: {description: 'Row counts, once loading has begun.', $ref: '#/components/schemas/ImportProgress'}
        error: {type: string, description: A human-readable reason if it has `failed`.}
    ImportQuestion:
      type: object
      description: An ambiguity in a file.
      required: [text, choices]
      properties:
        text: {type: string, description: A human-readable question.}
        choices:
          type: array
          description: The possible interpretations.
          items: {$ref: '#/components/schemas/ImportChoice'}
    ImportChoice:
      type: object
      description: One interpretation, and the option that selects it.
      required: [meaning, option, value]
      properties:
        meaning: {type: string, description: Its human-readable effect.}
        option: {type: string, description: 'The member of the options to set, such as `dates` or `last_row`.'}
        value: {description: 'What to set it to. For `types` an object and for `nulls` a list, to be added to what the option has.'}
    ImportPreview:
      type: object
      description: The preview of an import.
      required: [about, rows, columns, notes, faulty, faulty_rows]
      properties:
        about: {type: string, description: 'A human-readable description of the file, such as its encoding and separator.'}
        rows: {description: 'How many rows it has, faulty ones included.', $ref: '#/components/schemas/Count'}
        columns:
          type: array
          description: 'The members of its documents, 2,000 at most; of JSON, those of the first 1,000 records.'
          items: {$ref: '#/components/schemas/ImportColumn'}
        notes:
          type: array
          description: What was skipped or assumed.
          items: {type: string, description: A human-readable note.}
        faulty: {description: 'How many rows will be rejected, whatever the collection holds.', $ref: '#/components/schemas/Count'}
        faulty_rows:
          type: array
          description: The first 20 of them.
          items: {$ref: '#/components/schemas/RejectedRow'}
    ImportColumn:
      type: object
      description: The inferred mapping of a column.
      required: [name, type, examples, notes]
      properties:
        name: {type: string, description: The name of the member.}
        type: {type: string, description: 'Its human-readable type, such as text, number or date.'}
        examples:
          type: array
          description: Up to three of its values.
          items: {$ref: '#/components/schemas/ImportExample'}
        notes:
          type: array
          description: Notes on the column.
          items: {type: string, description: A human-readable note.}
    ImportExample:
      type: object
      description: A value of a column, cut to 200 characters.
      required: [written, stored]
      properties:
        written: {type: string, description: The value in the file.}
        stored: {type: string, description: 'The stored value: a string as is, anything else as JSON.'}
    ImportProgress:
      type: object
      description: The progress of an import.
      required: [share, written, unchanged, skipped, rejected, rejected_rows, notes]
      properties:
        share: {type: number, minimum: 0, maximum: 1, description: The fraction of the file that is processed.}
        written: {description: How many rows were stored., $ref: '#/components/schemas/Count'}
        unchanged: {description: How many were already stored., $ref: '#/components/schemas/Count'}
        skipped: {description: How many were skipped because their keys exist., $ref: '#/components/schemas/Count'}
        rejected: {description: How many were rejected., $ref: '#/components/schemas/Count'}
        rejected_rows:
          type: array
          description: The first 20 of those.
          items: {$ref: '#/components/schemas/RejectedRow'}
        notes:
          type: array
          description: What was skipped or assumed.
          items: {type: string, description: A human-readable note.}
    RejectedRow:
      type: object
      description: A rejected row.
      required: [row, reason, record]
      properties:
        row: {description: 'Its row number, as in a spreadsheet.', $ref: '#/components/schemas/Count'}
        reason: {type: string, description: A human-readable reason.}
        record: {type: string, description: 'What it holds, in JSON, cut to 1,000 characters.'}
    RejectList:
      type: object
      description: A page of rejected rows.
      required: [items]
      properties:
        items:
          type: array
          description: The rows, in the order of the file.
          items: {$ref: '#/components/schemas/RejectedRow'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    CollectionChange:
      type: object
      description: |
        What a collection is to be. What is omitted stays as it is, also within `schema`. But with `model`, `options` and `indexes`
        it is a whole definition, and gets only the constraints that `schema` lists.
      additionalProperties: false
      required: [name]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        model: {description: Its model. With it a missing collection is created., $ref: '#/components/schemas/Model'}
        options: {description: The options to set., $ref: '#/components/schemas/CollectionOptionsChange'}
        schema: {description: 'Its schema, which all documents must satisfy. Unless the change is lenient, those that do not get its defaults, and only then does it require them.', $ref: '#/components/schemas/CollectionSchemaChange'}
        drop_schema: {type: boolean, description: 'Whether to drop its schema. Default: false.'}
        indexes:
          type: array
          description: All its indexes. Those that foreign keys and graphs need are kept or added.
          maxItems: 1000
          items: {$ref: '#/components/schemas/IndexCreate'}
        drop: {type: boolean, description: 'Whether to drop it with its data, if it exists. Default: false.'}
        load: {type: boolean, description: 'Whether it is new, with the documents that are written to a staging collection. Default: false.'}
        replace: {type: boolean, description: 'With `load`: whether it may replace an existing collection. Default: false.'}

    SchemaChangeRequest:
      type: object
      description: The wanted definitions. Other collections and graphs stay as they are.
      additionalProperties: false
      properties:
        collections:
          type: array
          description: The collections to create, change, replace or drop.
          items: {$ref: '#/components/schemas/CollectionChange'}
        graphs:
          type: array
          description: The graphs to create or replace. Their missing collections are created.
          items: {$ref: '#/components/schemas/GraphCreate'}
        drop_graphs:
          type: array
          description: The graphs to drop, if they exist.
          items: {$ref: '#/components/schemas/Name'}
        label: {type: string, maxLength: 1000, description: What the change is for.}
        lenient:
          type: boolean
          description: |
            Whether an index, a constraint or a graph that is refused or violated is left out, and listed in `violations`.
            A violated primary key fails the change all the same. Default: false.

    SchemaChange:
      type: object
      description: A change of several collections and graphs.
      required: [change_id, label, state, staging, violations]
      properties:
        change_id: {description: 'Its id, and that of its job.', $ref: '#/components/schemas/Name'}
        label: {type: string, description: What it is for.}
        state:
          type: string
          enum: [loading, building, validating, finishing, discarding, done, failed, canceled]
          description: 'From `finishing` on it is published, and cannot be canceled. `discarding` leads to `failed` or `canceled`.'
        staging:
          type: array
          description: While it is `loading`, the collections to write to.
          items: {$ref: '#/components/schemas/StagingCollection'}
        violations:
          type: array
          description: Why it has failed, or what a lenient change has left out.
          items: {$ref: '#/components/schemas/ConstraintViolation'}
        error: {type: string, description: Why it has ended early.}

    SchemaChangeList:
      type: object
      description: A page of schema changes.
      required: [items]
      properties:
        items:
          type: array
          description: The changes.
          items: {$ref: '#/components/schemas/SchemaChange'}
        cursor: {type: string, description: The cursor of the next page; missing on the last.}

    StagingCollection:
      type: object
      description: Where the documents of a new collection are written.
      required: [collection, name]
      properties:
        collection: {description: The name that it will get., $ref: '#/components/schemas/Name'}
        name: {description: Its name until then., $ref: '#/components/schemas/Name'}

    ConstraintViolation:
      type: object
      description: A definition that is refused, or that documents violate.
      required: [collection, kind, name, detail, count, keys]
      properties:
        collection: {type: string, description: Its collection; empty for a refused graph.}
        kind: {type: string, description: '`schema`, `primary_key`, `check`, `foreign_key`, `index` or `graph`.'}
        name: {type: string, description: Its name; empty for a schema and a primary key.}
        detail: {type: string, description: What is wrong.}
        count: {description: 'How many documents violate it; 0 if it is refused. The build of a unique index stops at ten duplicate values.', $ref: '#/components/schemas/Count'}
        keys:
          type: array
          description: The keys of up to ten of them.
          items: {type: string, description: A key.}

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
        integrity: {type: boolean, description: True if the ends of its edges must exist; otherwise missing.}
        state:
          type: string
          enum: [checking, valid, violated, withheld]
          description: |
            From getGraph, with integrity. `checking`: the edges from before the graph are being validated. `valid`: all edges
            have their ends. `violated`: some do not. `withheld`: the caller's roles hide data of the graph.
        violations: {description: 'With `state`, how many edges are known to lack an end.', $ref: '#/components/schemas/Count'}
        violating:
          type: array
          description: The first 100 of them.
          items: {$ref: '#/components/schemas/UrnText'}
        violating_documents:
          type: array
          description: What is wrong with those now; fewer if they are large or have been corrected. Missing if `violating` is empty.
          items: {$ref: '#/components/schemas/ViolatingDocument'}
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
      description: An edge collection of a graph, with its source and target collections.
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
        integrity:
          type: boolean
          description: |
            Whether both ends of each edge must exist in the collections of its definition. Deleting a vertex then deletes its
            edges. Indexes on `_from` and `_to` are created, and existing edges are validated in the background. Default: false.
    EdgeDirection:
      type: string
      description: How edges are followed; outbound is from `_from` to `_to`.
      enum: [outbound, inbound, any]
    VectorSearch:
      type: object
      description: A nearest-neighbor search.
      additionalProperties: false
      required: [embedding]
      properties:
        embedding:
          type: array
          description: The vector.
          minItems: 1
          maxItems: 16384
          items: {type: number, description: One of its numbers.}
        k: {type: integer, format: int32, minimum: 1, maximum: 10000, description: 'The maximum number of results. Default: 10.'}
        filter:
          type: object
          description: |
            A metadata filter: values by name or path (`address.city`), or comparisons such as `{"year": {"$gte": 2020}}`
            with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges match only values of the bound's type.
            `$and` and `$or` combine arrays of filters; `$not` negates a filter or comparisons. At most 256 comparisons,
            nested 16 deep. The manual's page "Find and update" lists further operators for arrays and strings.
          additionalProperties: {}
        collection: {description: 'The collection to search. Default: all collections of model vector.', $ref: '#/components/schemas/Name'}
        attribute: {type: string, minLength: 1, maxLength: 1024, description: 'The attribute that has the vectors. Default: `embedding`.'}
        metric: {description: 'The similarity metric. Default: cosine.', $ref: '#/components/schemas/VectorMetric'}
        recall:
          type: number
          exclusiveMinimum: 0
          maximum: 1
          description: |
            The target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of vectors, the search is always
            exact.
        text:
          type: string
          maxLength: 10000
          description: |
            A full-text query for hybrid search. Vector and BM25 results are merged by reciprocal rank fusion: the score is
            the sum of 1 / (60 + rank) over both lists.
        text_attribute: {type: string, minLength: 1, maxLength: 1024, description: 'The attribute for the full-text search. Default: `text`.'}
        analyzer: {type: string, maxLength: 100, description: 'The full-text analyzer, such as `text_de`. Default: `text_en`.'}
        namespace: {description: "The collection's namespace. Default: `default`.", $ref: '#/components/schemas/Name'}
        text_attributes:
          type: array
          description: Several attributes for the full-text search, instead of `text_attribute`. Their BM25 scores are added.
          minItems: 1
          maxItems: 16
          items: {type: string, minLength: 1, maxLength: 1024, description: A top-level attribute.}
        array_matching: {description: 'How the filter matches arrays. Default: elements.', $ref: '#/components/schemas/ArrayMatching'}
    VectorMetric:
      type: string
      description: |
        The similarity metric and its score: the `cosine`, the `dot` product, or for `l2` 1 / (1 + distance). A greater
        score is always nearer.
      enum: [cosine, dot, l2]
    VectorMatch:
      type: object
      description: A match of a vector search.
      required: [uuid, score, urn, doc]
      properties:
        uuid: {type: string, description: Its uuid.}
        score: {type: number, description: Its similarity score.}
        urn: {description: Its URN., $ref: '#/components/schemas/UrnText'}
        doc: {type: object, description: 'The document as AQL returns it, without the vector.', additionalProperties: {}}
        key: {type: string, description: 'Its name, or its uuid if it has none.'}
    VectorMatches:
      type: object
      description: The result of a vector search.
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
      description: InfluxDB's health check response.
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
      description: InfluxDB's response to a statement.
      required: [results]
      properties:
        results:
          type: array
          description: One result.
          items: {type: object, description: Its `statement_id` and any `series`., additionalProperties: {}}
    InfluxdbVersion:
      type: object
      description: InfluxDB's response to a verbose ping.
      required: [version]
      properties:
        version: {type: string, description: The release of InfluxDB whose write API is served.}
    PrometheusMessage:
      type: string
      format: binary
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
        unit: {description: 'The unit of numeric times. Default: ms.', $ref: '#/components/schemas/TimeUnit'}
        namespace: {description: "The collection's namespace. Default: `default`.", $ref: '#/components/schemas/Name'}
    SeriesToAppend:
      type: object
      description: Points of one series, in columns.
      additionalProperties: false
      required: [time, values]
      properties:
        tags:
          type: object
          description: 'The tags that identify the series. Default: the series without tags.'
          additionalProperties: {}
        time:
          type: array
          description: The time of each point.
          maxItems: 100000
          items: {description: 'Unix time in milliseconds (or `unit`), which may have a fraction, or an ISO 8601 string.'}
        time_fraction:
          type: array
          description: What to add to each time, as in a series that was read.
          items: {type: number, minimum: 0, description: 'A part of a millisecond (or of `unit`), less than 1.'}
        values:
          type: object
          description: |
            For each field, an array with one value per time: numbers, strings or booleans, and null for none.
          additionalProperties: {}
        infinite_fields:
          type: array
          description: The fields in which the strings `Infinity` and `-Infinity` stand for those numbers.
          items: {type: string, description: The name of a field.}
    TimeUnit:
      type: string
      description: The unit of a numeric Unix time.
      enum: [s, ms, us, ns]
    PointsAppended:
      type: object
      description: What was appended.
      required: [points]
      properties:
        points: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How many points.}
    PointsQuery:
      type: object
      description: The series, time range and aggregates.
      additionalProperties: false
      required: [collection]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        tags:
          type: object
          description: 'The tags that series must have, each with a string or an array of allowed strings. Default: all series.'
          additionalProperties: {}
        from: {description: 'The inclusive start: a number, an ISO 8601 string, or a relative time such as `-1h`. Default: the first point.'}
        to: {description: 'The exclusive end, in the same forms. By default all later points are included.'}
        fields:
          type: array
          description: 'The fields to return. Default: all.'
          minItems: 1
          maxItems: 1000
          items: {type: string, description: A name.}
        every: {type: string, maxLength: 100, description: 'The window length: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Default: one window for the whole range.'}
        aggregates:
          type: array
          description: |
            The aggregates per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, `rate`,
            `increase`, `delta`, or a percentile like `p99`. `usage` becomes `usage_avg`. Default: raw points.
          minItems: 1
          maxItems: 20
          items: {type: string, description: An aggregate.}
        fill: {description: 'The value of empty windows: `null`, `previous`, `linear` or a number; `previous` and `linear` look beyond `from` and `to`. By default empty windows are omitted.'}
        by:
          type: array
          description: 'The tags to group series by; an empty array merges all series. Default: no grouping.'
          maxItems: 64
          items: {type: string, description: The name of a tag.}
        zone: {type: string, maxLength: 100, description: 'The time zone that windows align to, such as `Europe/Berlin`. Default: UTC.'}
        unit: {description: 'The unit of numeric times in request and response. Default: ms.', $ref: '#/components/schemas/TimeUnit'}
        namespace: {description: "The collection's namespace. Default: `default`.", $ref: '#/components/schemas/Name'}
    DownsamplingRuleToCreate:
      type: object
      description: The source, the windows, the target and the schedule.
      additionalProperties: false
      required: [collection, into, every, aggregates]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        into: {description: 'The target collection, a different one in the same namespace.', $ref: '#/components/schemas/Name'}
        every: {type: string, maxLength: 100, description: 'The window length: `5m`, `1h`, `1d`.'}
        aggregates:
          type: array
          description: |
            The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, or
            a percentile like `p99`. `usage` becomes `usage_avg`.
          minItems: 1
          maxItems: 20
          items: {type: string, description: An aggregate.}
        by:
          type: array
          description: 'The tags to group series by. Default: no grouping.'
          maxItems: 64
          items: {type: string, maxLength: 256, description: The name of a tag.}
        zone: {type: string, maxLength: 100, description: 'The time zone that windows align to. Default: UTC.'}
        interval_s: {type: integer, format: int32, minimum: 1, maximum: 86400, description: 'The seconds between runs. Default: the window length, but at least a minute and at most an hour.'}
    DownsamplingRule:
      type: object
      description: A downsampling rule and its state.
      required: [collection, into, every, aggregates, zone, interval_s, job_id, created_at]
      properties:
        collection: {description: Its source., $ref: '#/components/schemas/Name'}
        into: {description: 'Its target, which identifies it.', $ref: '#/components/schemas/Name'}
        every: {type: string, description: The window length.}
        aggregates:
          type: array
          description: The aggregates that it stores.
          items: {type: string, description: An aggregate.}
        by:
          type: array
          description: The tags that it groups series by; missing if it does not group them.
          items: {type: string, description: The name of a tag.}
        zone: {type: string, description: The time zone that windows align to.}
        interval_s: {description: The seconds between runs., $ref: '#/components/schemas/Count'}
        job_id: {description: The id of its running or last job., $ref: '#/components/schemas/Name'}
        created_at: {type: string, format: date-time, description: When it was created.}
        last_run_at: {type: string, format: date-time, description: When its last run began; missing before the first.}
        lag_s: {description: 'The target reflects all points that were written at least this many seconds ago. Missing until a run has finished.', $ref: '#/components/schemas/Count'}
        last_error: {type: string, description: What went wrong in its last run; missing once a run has succeeded.}
    DownsamplingRuleList:
      type: object
      description: A page of downsampling rules.
      required: [items]
      properties:
        items:
          type: array
          description: 'The rules, in the order of their targets.'
          items: {$ref: '#/components/schemas/DownsamplingRule'}
        cursor: {type: string, description: Where the next page begins; missing on the last.}
    PointsDownsampling:
      type: object
      description: The source, the windows and the target.
      additionalProperties: false
      required: [collection, into, every, aggregates]
      properties:
        collection: {description: A collection of model timeseries., $ref: '#/components/schemas/Name'}
        into: {description: 'The target collection, a different one in the same namespace.', $ref: '#/components/schemas/Name'}
        every: {type: string, maxLength: 100, description: 'The window length: `5m`, `1h`, `1d`.'}
        aggregates:
          type: array
          description: |
            The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, or
            a percentile like `p99`. `usage` becomes `usage_avg`.
          minItems: 1
          maxItems: 20
          items: {type: string, description: An aggregate.}
        from: {description: 'A time in the first window: milliseconds, an ISO 8601 string, or a relative time such as `-1h`. Default: the first point.'}
        to: {description: 'A time in the window after the last, in the same forms. By default all later points are included.'}
        by:
          type: array
          description: 'The tags to group series by. Default: no grouping.'
          maxItems: 64
          items: {type: string, description: The name of a tag.}
        zone: {type: string, maxLength: 100, description: 'The time zone that windows align to. Default: UTC.'}
        namespace: {description: 'The namespace of the collections. Default: `default`.', $ref: '#/components/schemas/Name'}
    SeriesFound:
      type: object
      description: Points of one series, in columns.
      required: [tags, time, values]
      properties:
        tags: {type: object, description: The tags of the series., additionalProperties: {}}
        time:
          type: array
          description: |
            The time of each point, or the start of its window; ascending. The SDKs add `time_fraction` to it, and keep all
            digits.
          items: {type: integer, format: int64, minimum: -9007199254740991, maximum: 9007199254740991, description: 'A number of milliseconds since 1970, or of `unit` if that is `s` or `us`.'}
        values:
          type: object
          description: For each field, an array with one value per time, and null for none.
          additionalProperties: {}
        time_fraction:
          type: array
          description: What each time has beyond the whole number in `time`, if any has more.
          items: {type: number, description: 'A part of the unit of `time`, with up to nine digits.'}
        time_ns:
          type: array
          description: |
            With the unit `ns`, the exact times as strings, because they overflow many JSON parsers; `time` then has
            milliseconds. The Python SDK puts them into `time` as integers.
          items: {type: string, description: 'Nanoseconds since 1970, in decimal digits.'}
        infinite_fields:
          type: array
          description: |
            The numeric fields with infinite values, which `values` holds as the strings `Infinity` and `-Infinity`. The
            Python SDK converts them to floats.
          items: {type: string, description: The name of a field.}
    PointsFound:
      type: object
      description: The verification result.
      required: [series]
      properties:
        series:
          type: array
          description: The series that have points, each once.
          items: {$ref: '#/components/schemas/SeriesFound'}
    GraphTraversal:
      type: object
      description: The start, depth and edges to follow.
      additionalProperties: false
      required: [start]
      properties:
        start: {type: string, minLength: 1, description: 'The entity to begin at: its URN, or its collection and key as in `airports/JFK`.'}
        max_depth: {type: integer, format: int32, minimum: 1, maximum: 1000000, description: 'The maximum depth in edges. Default: 3.'}
        edge_type: {description: 'The collection of the edges to follow. Default: all collections of model graph in the namespace.', $ref: '#/components/schemas/Name'}
        min_depth: {type: integer, format: int32, minimum: 1, maximum: 1000000, description: 'The minimum depth in edges. Default: 1.'}
        direction: {description: 'How edges are followed. Default: outbound.', $ref: '#/components/schemas/EdgeDirection'}
        limit: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'The maximum number of entities. Default: all; more than 100,000 is an error.'}
        ids: {type: boolean, description: 'Whether to return ids such as `airports/JFK` instead of URNs. Default: false.'}
        namespace: {description: 'The namespace of the collections, unless `start` is a URN in another. Default: `default`.', $ref: '#/components/schemas/Name'}
    GraphNodes:
      type: object
      description: The result of a traversal.
      required: [nodes]
      properties:
        nodes:
          type: array
          description: The entities, the nearest first.
          items: {type: string, description: 'The URN of an entity, or with `ids` its collection and key.'}
    GraphPathSearch:
      type: object
      description: A path search between two entities.
      additionalProperties: false
      required: [start, target]
      properties:
        start: {type: string, minLength: 1, description: 'Where the paths begin: a URN, or a collection and a key as in `airports/JFK`.'}
        target: {type: string, minLength: 1, description: 'Where they end, likewise.'}
        k: {type: integer, format: int32, minimum: 1, maximum: 1000, description: 'The maximum number of paths. Default: 1.'}
        weight: {type: string, minLength: 1, description: The edge attribute whose sum is minimized; an edge without it weighs 1. By default the number of edges is minimized.}
        edge_type: {description: 'The collection of the edges to follow. Default: all collections of model graph in the namespace.', $ref: '#/components/schemas/Name'}
        direction: {description: 'How edges are followed. Default: outbound.', $ref: '#/components/schemas/EdgeDirection'}
        namespace: {description: 'The namespace of the collections, unless `start` is a URN in another. Default: `default`.', $ref: '#/components/schemas/Name'}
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
        weight: {type: number, description: 'The total weight of its edges; without a `weight`, their number.'}
        node_ids:
          type: array
          description: The entities by collection and key, as in `airports/JFK`.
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
        query: {type: string, minLength: 1, description: The AQL query.}
        params:
          type: object
          description: 'Its bind parameters: the value of `@name` under `name`, and the collection for `@@name` under `@name`.'
          additionalProperties: {}
        namespace: {description: 'The namespace of the collections. Default: `default`.', $ref: '#/components/schemas/Name'}
        batch_size: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'The maximum number of rows per response. Default: 1000.'}
        query_id: {description: An id by which the query can be stopped before its first response. By default the server generates one., $ref: '#/components/schemas/QueryIdText'}
        options: {description: Its execution options., $ref: '#/components/schemas/QueryOptions'}
    SqlRequest:
      type: object
      description: A SQL statement.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, description: One SELECT.}
        params: {description: 'Its parameters: an array for `$1` or `?`, or an object for `$name`. A fraction of up to 15 digits is a DECIMAL, and a longer one a DOUBLE if that keeps its digits; an array is a list; an object is JSON text.'}
        param_types:
          type: object
          description: 'The types of parameters, by name or by position from 1: double, decimal, date, time, timestamp, interval, uuid, blob or json. Times are in ISO 8601, a timestamp with an offset is a TIMESTAMPTZ, an interval is in seconds, and a blob is in base64. That of an array is the type of its items, except for json.'
          additionalProperties: {}
        namespace: {description: 'The namespace of the collections. Default: `default`.', $ref: '#/components/schemas/Name'}
        batch_size: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'The maximum number of rows per response. Default: 1000.'}
        query_id: {description: An id by which the query can be stopped before its first response. By default the server generates one., $ref: '#/components/schemas/QueryIdText'}
        format: {description: 'The form of the rows. Default: json.', $ref: '#/components/schemas/SqlFormat'}
        options: {description: Its execution options., $ref: '#/components/schemas/SqlOptions'}
    SqlFormat:
      type: string
      description: Whether the rows of a SQL statement come in `results` or in `arrow`.
      enum: [json, arrow]
    SqlOptions:
      type: object
      description: The options of a SQL statement; omitted ones follow the server's configuration.
      additionalProperties: false
      properties:
        max_runtime_ms: {type: integer, format: int64, minimum: 1, maximum: 86400000, description: The limit on execution time in milliseconds.}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: The memory limit in bytes.}
        consistency: {description: 'The read consistency level, as for entities. Default: strong.', $ref: '#/components/schemas/ReadLevel'}
        max_lag_ms: {type: integer, format: int64, minimum: 0, maximum: 3600000, description: 'With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.'}
        idle_ttl_s: {type: integer, format: int32, minimum: 1, maximum: 3600, description: "The cursor's idle timeout in seconds. Default: 60."}
    SqlColumn:
      type: object
      description: A column of the result of a SQL statement.
      required: [name, type]
      properties:
        name: {type: string, description: 'Its name. A repeated name gets a suffix: `id`, `id_1`.'}
        type: {type: string, description: "Its type in DuckDB's spelling, such as `DECIMAL(12,2)`."}
    ArrowBatch:
      type: object
      description: Rows in the Arrow IPC streaming format.
      required: [rows, data]
      properties:
        rows: {description: How many rows it has., $ref: '#/components/schemas/Count'}
        data: {type: string, description: 'The next part of the stream, in base64. The parts of all responses together are one stream.'}
    QueryOptions:
      type: object
      description: Query execution options; omitted ones follow the server's configuration.
      additionalProperties: false
      properties:
        full_count: {type: boolean, description: Whether to report in `stats.full_count` the number of rows without the last LIMIT.}
        count: {type: boolean, description: 'Whether to report the total number of rows in `count`, which computes them all first.'}
        profile: {type: boolean, description: Whether to measure each step.}
        stream: {type: boolean, description: 'Whether rows are computed as they are fetched. Default: true.'}
        max_runtime_ms: {type: integer, format: int64, minimum: 1, maximum: 86400000, description: The limit on execution time in milliseconds.}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: The memory limit in bytes.}
        fail_on_warning: {type: boolean, description: Whether a warning fails the query.}
        max_warning_count: {type: integer, format: int32, minimum: 0, maximum: 1000, description: 'The maximum number of warnings returned. Default: 10.'}
        consistency: {description: 'The read consistency level, as for entities. With `snapshot` the query and its cursor read one state of all shards, and it must not write. Default: strong.', $ref: '#/components/schemas/ReadLevel'}
        max_lag_ms: {type: integer, format: int64, minimum: 0, maximum: 3600000, description: 'With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.'}
        cache: {type: boolean, description: 'Whether the result cache and the column cache may be used. A cached result is used only while its inputs are unchanged. Default: true.'}
        idle_ttl_s: {type: integer, format: int32, minimum: 1, maximum: 3600, description: "The cursor's idle timeout in seconds. Default: 60."}
        optimizer: {description: The optimizer settings., $ref: '#/components/schemas/QueryOptimizer'}
        atomic: {type: boolean, description: 'Whether the query is one strictly serializable transaction. Default: false.'}
        in_batches: {type: boolean, description: 'Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size, if it has one operation whose writes are independent. A failure then leaves the earlier batches written. Default: false.'}
    QueryOptimizer:
      type: object
      description: The optimizer settings. No rule ever changes a result.
      additionalProperties: false
      properties:
        rules:
          type: array
          description: '`-name` disables a rule and `+name` enables it; `-all` and `+all` apply to all. They take effect in order.'
          items: {type: string, description: A rule with its sign.}
    QueryNext:
      type: object
      description: A request for the next rows of a query.
      additionalProperties: false
      properties:
        after: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'How many rows the caller has received. If the last response started there, it is repeated. By default the next rows are returned.'}
        batch_size: {type: integer, format: int32, minimum: 1, maximum: 100000, description: 'The maximum number of rows per response. Default: unchanged.'}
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
        cursor: {type: string, description: The cursor for the next rows; missing in the last response.}
        count: {description: 'The total number of rows, if requested.', $ref: '#/components/schemas/Count'}
        extra: {description: 'Warnings, statistics and the profile.', $ref: '#/components/schemas/QueryExtra'}
        transaction: {description: Only in the first response of a statement in a transaction that may write., $ref: '#/components/schemas/TransactionEffects'}
        next: {type: string, description: 'For a `find` with `limit`, the `after` of the next page; missing on the last page.'}
        columns:
          type: array
          description: For SQL, the columns in their order.
          items: {$ref: '#/components/schemas/SqlColumn'}
        arrow: {description: 'For SQL in the format `arrow`, the rows; `results` is then empty.', $ref: '#/components/schemas/ArrowBatch'}
    QueryExtra:
      type: object
      description: A query's warnings, statistics and profile so far.
      required: [warnings, stats]
      properties:
        warnings:
          type: array
          description: The warnings, in order of occurrence.
          items: {$ref: '#/components/schemas/QueryWarning'}
        stats: {description: Its execution statistics., $ref: '#/components/schemas/QueryStats'}
        plan: {description: 'The plan with per-step measurements, if profiling was requested.', $ref: '#/components/schemas/QueryPlan'}
    QueryWarning:
      type: object
      description: A warning about a value that could not be computed and is null in the rows, or about a weaker guarantee.
      required: [code, message]
      properties:
        code: {type: integer, format: int32, description: 'Its number, as in the public table of AQL.', minimum: 1, maximum: 99999}
        message: {type: string, description: A human-readable message.}
    QueryStats:
      type: object
      description: A query's execution statistics.
      required: [writes_executed, writes_ignored, documents_scanned, documents_looked_up, execution_time_s, memory_bytes_max]
      properties:
        writes_executed: {description: How many documents it wrote., $ref: '#/components/schemas/Count'}
        writes_cascaded: {description: 'How many other documents its foreign keys deleted or changed. Absent if none, in an open transaction, and if it wrote in batches.', $ref: '#/components/schemas/Count'}
        write_id: {description: 'Present if it wrote, except in an open transaction.', $ref: '#/components/schemas/WriteId'}
        undoable: {type: boolean, description: 'Present and false if it has given up its history, because a disk is short.'}
        writes_ignored: {description: 'How many writes it skipped, as its options allow.', $ref: '#/components/schemas/Count'}
        documents_scanned: {description: How many documents it read in scans., $ref: '#/components/schemas/Count'}
        documents_looked_up: {description: How many documents it read by their keys., $ref: '#/components/schemas/Count'}
        full_count: {description: 'The number of rows without the last LIMIT, if requested and there is one.', $ref: '#/components/schemas/Count'}
        execution_time_s: {type: number, description: Its execution time in seconds., minimum: 0}
        memory_bytes_max: {description: 'Its peak memory in bytes, beyond that of an idle worker.', $ref: '#/components/schemas/Count'}
        from_cache: {type: boolean, description: Whether the rows came from the result cache.}
        writes_in_parts: {type: boolean, description: 'Present and true if the query wrote in batches, as `in_batches` allows, and not as one transaction.'}
        spilled_bytes: {description: 'The bytes that it wrote to temporary files, on all nodes; absent if it fitted in memory.', $ref: '#/components/schemas/Count'}
        routing: {description: What it has contacted so far., $ref: '#/components/schemas/QueryRouting'}
    QueryRouting:
      type: object
      description: How a query reaches its data.
      required: [strategy, shards, nodes]
      properties:
        strategy:
          type: string
          enum: [single_shard, namespace_local, scatter_gather, cross_shard_join]
          description: >-
            `single_shard`: a key leads to the shard; a unique value or a constraint may add others.
            `namespace_local`: it runs on the shard of a colocated namespace.
            `scatter_gather`: it accesses one collection in several shards.
            `cross_shard_join`: it combines several reads, or follows edges, across shards.
        shards: {description: The number of shards read or written., $ref: '#/components/schemas/Count'}
        nodes: {description: The number of nodes that are asked for those shards., $ref: '#/components/schemas/Count'}
        rounds: {description: 'The consecutive round trips to other nodes, without read barriers and replication; absent in a plan.', $ref: '#/components/schemas/Count'}
    QueryPlan:
      type: object
      description: A query's execution plan.
      required: [text, steps, rules, collections, warnings]
      properties:
        text: {type: string, description: 'The human-readable plan, one step per line.'}
        steps:
          type: array
          description: The steps in pipeline order; a subquery's steps are nested deeper, before the step that uses them.
          items: {$ref: '#/components/schemas/QueryStep'}
        rules:
          type: array
          description: The rules that changed the plan.
          items: {type: string, description: The name of a rule.}
        collections:
          type: array
          description: The collections read and written.
          items: {$ref: '#/components/schemas/QueryCollection'}
        warnings:
          type: array
          description: Warnings from planning.
          items: {$ref: '#/components/schemas/QueryWarning'}
        routing: {description: 'The expected routing. Keys that depend on the data are assumed to be in different shards.', $ref: '#/components/schemas/QueryRouting'}
        suggested_indexes:
          type: array
          description: Indexes that the query would use instead of scanning; absent if there are none.
          items: {$ref: '#/components/schemas/IndexSuggestion'}
        suggested_routing: {description: 'Present if the query asks many shards for few documents, and that has a remedy.', $ref: '#/components/schemas/RoutingSuggestion'}
        row_shape: {description: Present if the rows of a query are known to be objects., $ref: '#/components/schemas/QueryRowShape'}
    QueryRowShape:
      type: object
      description: The attributes of a query's rows, as far as its text tells them.
      required: [attributes, collections, omitted]
      properties:
        attributes:
          type: array
          description: Those that it names.
          items: {type: string, description: A name.}
        collections:
          type: array
          description: The rows also have the attributes of the documents of these collections.
          items: {type: string, description: The name of a collection.}
        omitted:
          type: array
          description: The attributes of those documents that it removes.
          items: {type: string, description: A name.}
    IndexSuggestion:
      type: object
      description: A persistent index that would serve a query.
      required: [collection, fields]
      properties:
        collection: {description: The collection to index., $ref: '#/components/schemas/Name'}
        fields:
          type: array
          description: The fields of the index, in order.
          items: {type: string, description: An attribute path or an expression.}
    RoutingSuggestion:
      type: object
      description: What would let a query contact fewer shards.
      required: [global_indexes, colocation]
      properties:
        global_indexes:
          type: array
          description: The indexes to create with the scope `global`. They route strong queries, and make writes cost more.
          items: {$ref: '#/components/schemas/IndexSuggestion'}
        colocation: {type: boolean, description: 'Whether to convert the namespace to the placement `colocated`, since no index would route the query.'}
    UnusedIndex:
      type: object
      description: An index that a step of a plan does not use.
      required: [index, reason]
      properties:
        index: {type: string, description: Its name.}
        reason: {type: string, description: 'Why not, as a phrase that follows its name.'}
    QueryStep:
      type: object
      description: A step of a plan.
      required: [id, depth, operation, text, note]
      properties:
        id: {type: integer, format: int32, description: 'Its number, from 1.', minimum: 1, maximum: 100000}
        depth: {type: integer, format: int32, description: How deep it is nested., minimum: 0, maximum: 1000}
        operation: {type: string, description: Its AQL operation.}
        text: {type: string, description: 'Its arguments, as AQL.'}
        note: {type: string, description: Its execution strategy; may be empty.}
        rows_estimated: {description: 'The estimated number of rows, if known.', $ref: '#/components/schemas/Count'}
        rows: {description: 'The actual number of rows, if profiled.', $ref: '#/components/schemas/Count'}
        time_s: {type: number, description: 'Its time in seconds, including the steps below it, if profiled.', minimum: 0}
        full_scan: {type: boolean, description: 'True if the plan scans a whole collection, using no key or index; otherwise absent.'}
        unused_indexes:
          type: array
          description: The indexes of its collection that it does not use; absent if there are none.
          items: {$ref: '#/components/schemas/UnusedIndex'}
        runtime_changes:
          type: array
          description: What ran instead of the planned strategy, on any node, if profiled; absent if it ran as planned.
          items: {type: string, description: A change and its cause.}
    QueryCollection:
      type: object
      description: A collection that a query uses.
      required: [name, access]
      properties:
        name: {description: Its name., $ref: '#/components/schemas/Name'}
        access: {type: string, enum: [read, write], description: How the query accesses it.}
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
          description: The nodes that did not respond.
          items: {$ref: '#/components/schemas/NodeId'}
        statements:
          type: array
          description: For slow queries, their totals by statement since the nodes started; the 200 with the most time, in that order.
          items: {$ref: '#/components/schemas/SlowStatement'}
    SlowStatement:
      type: object
      description: The slow executions of one normalized statement in one namespace.
      required: [namespace, statement, calls, total_s, rows, documents_read, documents_per_row, last_started_at, slowest, suggested_indexes]
      properties:
        namespace: {description: Its namespace., $ref: '#/components/schemas/Name'}
        statement: {type: string, description: 'Its text with `?` for each value, cut after 4,096 characters; empty for an operator.'}
        calls: {description: How many executions were slow., $ref: '#/components/schemas/Count'}
        total_s: {type: number, description: How many seconds they took in all., minimum: 0}
        rows: {description: How many rows they returned., $ref: '#/components/schemas/Count'}
        documents_read: {description: 'How many documents they scanned or looked up, as of the last batch of each.', $ref: '#/components/schemas/Count'}
        documents_per_row: {type: number, description: 'Documents read per row returned; per call, if there were no rows.', minimum: 0}
        last_started_at: {type: string, format: date-time, description: When the latest began (RFC 3339).}
        slowest: {description: The execution that took longest., $ref: '#/components/schemas/QueryInfo'}
        suggested_indexes:
          type: array
          description: The missing indexes that would spare it a scan; empty for an operator.
          items: {$ref: '#/components/schemas/IndexSuggestion'}
        suggested_routing: {description: 'As in its plan; absent for an operator.', $ref: '#/components/schemas/RoutingSuggestion'}
    QueryInfo:
      type: object
      description: A running or finished query.
      required: [query_id, node_id, namespace, query, started_at, running_s, state, rows]
      properties:
        query_id: {description: Its id., $ref: '#/components/schemas/QueryIdText'}
        node_id: {description: The node that runs it., $ref: '#/components/schemas/NodeId'}
        namespace: {description: Its namespace., $ref: '#/components/schemas/Name'}
        query: {type: string, description: 'Its text, cut after 4,096 characters; empty for an operator. Values of parameters are never shown.'}
        language: {type: string, enum: [aql, sql], description: The language of its text; absent for AQL.}
        started_at: {type: string, format: date-time, description: When it began (RFC 3339).}
        running_s: {type: number, description: 'How many seconds ago that was, or how long it took.', minimum: 0}
        state: {type: string, enum: [waiting, running, idle, ended, failed, stopped], description: Its state; an idle query waits for its rows to be fetched.}
        rows: {description: How many rows it has returned., $ref: '#/components/schemas/Count'}
    DetachedQueryRequest:
      type: object
      description: A query to run detached.
      additionalProperties: false
      required: [query]
      properties:
        query: {type: string, minLength: 1, description: The AQL query.}
        params:
          type: object
          description: Its bind parameters.
          additionalProperties: {}
        namespace: {description: 'The namespace of the collections. Default: `default`.', $ref: '#/components/schemas/Name'}
        options: {description: Its execution options., $ref: '#/components/schemas/DetachedQueryOptions'}
    DetachedQueryOptions:
      type: object
      description: The execution options of a detached query. It has the default consistency of its namespace.
      additionalProperties: false
      properties:
        max_runtime_ms: {type: integer, format: int64, minimum: 1, maximum: 86400000, description: 'The limit on execution time in milliseconds. Default: a day.'}
        memory_limit: {type: integer, format: int64, minimum: 1048576, maximum: 9007199254740991, description: The memory limit in bytes.}
        fail_on_warning: {type: boolean, description: Whether a warning fails the query.}
        atomic: {type: boolean, description: 'Whether the query is one strictly serializable transaction. Default: false.'}
        in_batches: {type: boolean, description: 'Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size, if it has one operation whose writes are independent. A failure then leaves the earlier batches written. Default: false.'}
    DetachedQuery:
      type: object
      description: The status of a detached query.
      required: [query_id, node_id, namespace, query, started_at, running_s, state, documents_read, writes_executed, rows, warnings]
      properties:
        query_id: {description: Its id., $ref: '#/components/schemas/QueryIdText'}
        node_id: {description: The node that runs it., $ref: '#/components/schemas/NodeId'}
        namespace: {description: Its namespace., $ref: '#/components/schemas/Name'}
        query: {type: string, description: 'Its text, cut after 4,096 characters.'}
        started_at: {type: string, format: date-time, description: When it began (RFC 3339).}
        running_s: {type: number, description: For how many seconds it has run., minimum: 0}
        state:
          type: string
          enum: [waiting, running, succeeded, failed, stopped, unreachable, lost]
          description: >-
            `unreachable`: its node does not respond, and may still run it. `lost`: its node restarted or was removed
            before it recorded an outcome. In both states the counts are lower bounds.
        documents_read: {description: How many documents it has read; an estimate until it has succeeded., $ref: '#/components/schemas/Count'}
        writes_executed: {description: How many documents it has written., $ref: '#/components/schemas/Count'}
        writes_cascaded: {description: 'As in `QueryStats`, once it has succeeded.', $ref: '#/components/schemas/Count'}
        write_id: {description: Likewise., $ref: '#/components/schemas/WriteId'}
        rows: {description: How many rows it has produced., $ref: '#/components/schemas/Count'}
        warnings:
          type: array
          description: Its warnings.
          items: {$ref: '#/components/schemas/QueryWarning'}
        error: {description: Why it has not succeeded., $ref: '#/components/schemas/ItemError'}
    SettledQuery:
      type: object
      description: What became of a query with an idempotency key.
      required: [state, writes_executed, writes_cascaded]
      properties:
        state:
          type: string
          enum: [committed, aborted, unknown]
          description: '`unknown`: it writes in batches, has begun, and has recorded no end. It may still be running.'
        writes_executed: {description: How many documents it wrote. Only a query with `in_batches` can abort after some., $ref: '#/components/schemas/Count'}
        writes_cascaded: {description: How many other documents its foreign keys deleted or changed., $ref: '#/components/schemas/Count'}
    DetachedQueryList:
      type: object
      description: Detached queries of several nodes.
      required: [items, missing]
      properties:
        items:
          type: array
          description: The queries.
          items: {$ref: '#/components/schemas/DetachedQuery'}
        missing:
          type: array
          description: The nodes that did not respond.
          items: {$ref: '#/components/schemas/NodeId'}
    DetachedQueryRows:
      type: object
      description: A page of the rows of a detached query.
      required: [items]
      properties:
        items:
          type: array
          description: The rows, each any JSON value.
          items: {description: A row.}
        cursor: {type: string, description: Where the next page begins; missing on the last page.}
    QueryStopped:
      type: object
      description: The result of stopping a query.
      required: [query_id, stopped]
      properties:
        query_id: {description: Its id., $ref: '#/components/schemas/QueryIdText'}
        stopped: {type: boolean, description: Whether it was still running.}
    QueryLanguage:
      type: object
      description: The keywords, operations and functions of AQL.
      required: [keywords, operations, functions]
      properties:
        keywords:
          type: array
          description: The reserved words, in upper case.
          items: {type: string, description: A word.}
        operations:
          type: array
          description: The operations, in tutorial order.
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
        word: {type: string, description: Its leading keyword.}
        syntax:
          type: array
          description: Its syntax, in one or more forms.
          items: {type: string, description: A form.}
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
        family: {type: string, description: Its category.}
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
    ReadLevel: {type: string, enum: [strong, bounded, eventual, snapshot], description: The read consistency level.}
    QueryIdText: {type: string, description: 'An id of a query: 1 to 128 letters, digits, `.`, `_` and `-`.', minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9._-]+$'}

    Job:
      type: object
      description: A piece of long-running work.
      required: [job_id, kind, state, done, started_at, advanced_at, actions]
      properties:
        job_id: {description: Its id. That of a detached query is the id of the query., $ref: '#/components/schemas/Name'}
        kind:
          type: string
          description: >-
            `backup`, `cascade`, `conversion`, `copy`, `downsampling`, `import`, `index_build`, `key_rotation`, `query`,
            `rebalance`, `repair`, `restore`, `schema_change`, `undo` or `validation`. Later releases may add kinds.
        description: {type: string, description: What it works on.}
        namespace: {type: string, description: Its tenant; missing for work on the cluster.}
        collection: {type: string, description: 'Its collection, if it has one.'}
        user: {type: string, description: 'Who started an import, a query, a copy or an undo.'}
        node_id: {description: 'The node that runs it, or ran it last.', $ref: '#/components/schemas/NodeId'}
        state:
          type: string
          enum: [running, paused, canceling, done, failed, canceled]
          description: '`canceling`: it is cleaning up, and will be `canceled` or `failed`.'
        phase: {type: string, description: What it is doing or waiting for.}
        done: {description: How much of its work it has done., $ref: '#/components/schemas/Count'}
        total: {description: An estimate of all its work; missing if unknown., $ref: '#/components/schemas/Count'}
        unit: {type: string, description: What `done` and `total` count.}
        eta_s: {description: An estimate of the seconds until its phase ends., $ref: '#/components/schemas/Count'}
        error: {type: string, description: 'Why it has ended early or, while it runs, why its last attempt failed.'}
        notes: {type: string, description: 'What to know of the result, one note on each line.'}
        started_at: {type: string, format: date-time, description: When it began (RFC 3339).}
        advanced_at: {type: string, format: date-time, description: When it last made progress or changed its state.}
        ended_at: {type: string, format: date-time, description: When it ended.}
        actions:
          type: array
          description: What the caller may ask of it. A job that is about to end can still refuse.
          items: {type: string, description: '`pause`, `resume` or `cancel`.'}
    WritePage:
      type: object
      description: A page of the writes in the history.
      required: [items]
      properties:
        items:
          type: array
          description: The writes, newest first.
          items: {$ref: '#/components/schemas/HistoryWrite'}
        next_page: {type: string, description: Where the next page begins; missing on the last.}
        complete_since: {type: string, format: date-time, description: How far back the history reaches. Missing while it has lost nothing.}
    HistoryWrite:
      type: object
      description: A statement, transaction or request that has changed documents.
      required: [write_id, time, collections, complete]
      properties:
        write_id: {description: Its id., $ref: '#/components/schemas/WriteId'}
        time: {type: string, format: date-time, description: When it made its first change.}
        user: {type: string, description: 'Who sent it. Missing without a login, and for expiry and other work of the cluster.'}
        statement:
          type: string
          description: >-
            The first 200 characters of its AQL, without comments, and with `?` for each value and each attribute name in quotes. Otherwise its
            kind, such as `transaction`, `import` or `expiry`. Missing for a write by key, and for a write from before an upgrade to 0.9 was finalized.
        collections:
          type: array
          description: What it has changed in this namespace.
          items: {$ref: '#/components/schemas/WriteCounts'}
        complete: {type: boolean, description: 'Whether the history has all of it. If not, it cannot be undone, and the counts may be too low.'}
        operation:
          type: string
          description: >-
            Set if it has taken whole collections away or brought them back: `drop`, `truncate`, `drop_namespace`,
            `schema_change`, `restore` or `undo`. Their documents count as deleted or inserted. Later releases may add values.
    WriteCounts:
      type: object
      description: The documents that a write has changed in one collection.
      required: [collection, inserted, updated, deleted]
      properties:
        collection: {description: The collection., $ref: '#/components/schemas/Name'}
        inserted: {description: How many were new., $ref: '#/components/schemas/Count'}
        updated: {description: How many it replaced or patched., $ref: '#/components/schemas/Count'}
        deleted: {description: How many it removed., $ref: '#/components/schemas/Count'}
    EraseRequest:
      type: object
      description: A document to erase from the history.
      additionalProperties: false
      required: [collection, key]
      properties:
        collection: {description: Its collection., $ref: '#/components/schemas/Name'}
        key: {type: string, minLength: 1, maxLength: 1024, description: Its name or uuid.}
    PurgeRequest:
      type: object
      description: A drop to remove from the history.
      additionalProperties: false
      required: [write_id]
      properties:
        write_id: {description: 'The id of the drop, the truncate or the replacement.', $ref: '#/components/schemas/WriteId'}
    Erasure:
      type: object
      description: The outcome of erasing a document or a drop from the history.
      required: [found]
      properties:
        found: {type: boolean, description: Whether the history had something of it.}
    UndoRequest:
      type: object
      description: A write to take back.
      additionalProperties: false
      required: [write_id]
      properties:
        write_id: {description: The id of the write., $ref: '#/components/schemas/WriteId'}
        dry_run: {type: boolean, description: 'Return what would be written and all conflicts, and start no job. Default: false.'}
        skip_conflicts:
          type: boolean
          description: |
            Go on despite conflicts, and report them. An attribute that has changed again keeps its value; any other conflict
            leaves its whole document as it is. Default: false.
        in_batches:
          type: boolean
          description: |
            Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in between, in which
            all constraints hold. Default: false.
        new_name: {description: 'Another name for the one dropped collection or namespace that comes back.', $ref: '#/components/schemas/Name'}
    RevertRequest:
      type: object
      description: A time to return to, given by either `to` or `before`.
      additionalProperties: false
      properties:
        to: {type: string, format: date-time, description: 'A time (RFC 3339), with its offset.'}
        before: {description: The id of a write., $ref: '#/components/schemas/WriteId'}
        collections:
          type: array
          description: 'The collections to set back. Default: all that have a history since then.'
          minItems: 1
          maxItems: 1000
          items: {$ref: '#/components/schemas/Name'}
        where:
          type: string
          minLength: 1
          maxLength: 4096
          description: An AQL condition on `doc`. Only the documents that satisfy it now, or did then, are set back.
        dry_run: {type: boolean, description: 'Return what would be written and all conflicts, and start no job. Default: false.'}
        skip_conflicts:
          type: boolean
          description: |
            Go on despite conflicts, and report them. An attribute that has changed again keeps its value; any other conflict
            leaves its whole document as it is. Default: false.
        in_batches:
          type: boolean
          description: |
            Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in between, in which
            all constraints hold. Default: false.
        new_name: {description: 'Another name for the one dropped collection or namespace that comes back.', $ref: '#/components/schemas/Name'}
    HistoryCopyRequest:
      type: object
      description: An earlier state to copy, given by either `to` or `before`.
      additionalProperties: false
      required: [new_name]
      properties:
        new_name: {description: 'The name of the new namespace or, with `collection`, of the new collection.', $ref: '#/components/schemas/Name'}
        to: {type: string, format: date-time, description: 'A time (RFC 3339), with its offset.'}
        before: {description: The id of a write., $ref: '#/components/schemas/WriteId'}
        collection: {description: 'The collection to copy within its namespace. Default: all that have a history since then.', $ref: '#/components/schemas/Name'}
        where:
          type: string
          minLength: 1
          maxLength: 4096
          description: An AQL condition on `doc`. Only the documents that satisfied it then are copied.
    HistoryCopy:
      type: object
      description: A copy from the history that has begun.
      required: [job_id, restore_point, notes]
      properties:
        job_id: {description: The id of the job., $ref: '#/components/schemas/Name'}
        restore_point: {type: string, format: date-time, description: The time whose state is copied.}
        notes:
          type: array
          description: What the copy leaves out. The notes of the finished job have these too.
          items: {type: string, description: A note.}
    Undo:
      type: object
      description: An undo or a revert, or its preview.
      required: [state, collections, conflict_count, conflicts, samples, undone_by, notes]
      properties:
        state:
          type: string
          enum: [preview, running, paused, canceling, done, failed, canceled]
          description: '`preview` for a dry run, and otherwise the state of the job.'
        job_id: {description: The id of the job., $ref: '#/components/schemas/Name'}
        write_id: {description: 'The id of its own writes, by which it can be undone; missing if it has written nothing.', $ref: '#/components/schemas/WriteId'}
        restore_point: {type: string, format: date-time, description: The time that a revert returns to.}
        collections:
          type: array
          description: What it has written. A preview has what it would write if it skipped the conflicts.
          items: {$ref: '#/components/schemas/UndoCounts'}
        conflict_count: {description: How many conflicts it has found., $ref: '#/components/schemas/Count'}
        conflicts:
          type: array
          description: The first 20 of them.
          items: {$ref: '#/components/schemas/UndoConflict'}
        samples:
          type: array
          description: In a preview, up to five of the documents that it would write.
          items: {$ref: '#/components/schemas/UndoSample'}
        undone_by:
          type: array
          description: The ids of earlier undos of the same write, unless those have been undone.
          items: {$ref: '#/components/schemas/WriteId'}
        notes:
          type: array
          description: What else to know, such as the collections that a revert leaves out.
          items: {type: string, description: A note.}
        error: {type: string, description: 'Why it has failed or, while it runs, why its last attempt did.'}
        restored_namespace: {description: The dropped namespace that it brings back., $ref: '#/components/schemas/Name'}
        restored:
          type: array
          description: The dropped collections that it brings back. `collections` has what it then writes in them.
          items: {$ref: '#/components/schemas/MovedCollection'}
        dropped:
          type: array
          description: The collections that make way, or go again. The history retains them in turn.
          items: {$ref: '#/components/schemas/MovedCollection'}
    MovedCollection:
      type: object
      description: A collection that an undo brings back or drops.
      required: [collection, documents]
      properties:
        collection: {description: Its name., $ref: '#/components/schemas/Name'}
        documents: {description: 'How many documents it has, or series.', $ref: '#/components/schemas/Count'}
    UndoCounts:
      type: object
      description: The documents that an undo writes in one collection.
      required: [collection, inserted, updated, deleted]
      properties:
        collection: {type: string, description: 'Its name; `namespace/name` if it is in another namespace.'}
        inserted: {description: How many come back., $ref: '#/components/schemas/Count'}
        updated: {description: How many change., $ref: '#/components/schemas/Count'}
        deleted: {description: How many are removed., $ref: '#/components/schemas/Count'}
    UndoConflict:
      type: object
      description: Why a document cannot be set back, or not entirely.
      required: [collection, key, kind, detail]
      properties:
        collection: {type: string, description: Its collection.}
        key: {type: string, description: Its key; empty if the conflict is of the whole collection.}
        kind:
          type: string
          description: >-
            `changed`, `deleted` or `recreated` by a later write; `child`, `parent`, `unique` or `schema` if it would violate
            a constraint; `expired` if a TTL index would delete it at once; `exposed` if a role would see what it could not
            read then; `erased` from the history. A dropped collection can have the kinds `name` and `placement`. Later
            releases may add kinds.
        detail: {type: string, description: The reason.}
    UndoSample:
      type: object
      description: A document that an undo would write.
      required: [collection, key]
      properties:
        collection: {type: string, description: Its collection.}
        key: {type: string, description: Its key.}
        before: {description: The document now; missing if there is none., $ref: '#/components/schemas/Document'}
        after: {description: The document after the undo; missing if it would be deleted., $ref: '#/components/schemas/Document'}
    JobList:
      type: object
      description: Jobs.
      required: [items]
      properties:
        items:
          type: array
          description: The jobs.
          items: {$ref: '#/components/schemas/Job'}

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
          description: The cluster's id.
          $ref: '#/components/schemas/ClusterId'
        tokens:
          type: array
          description: The token table, sorted by token as unsigned numbers, which is also their string order. Tokens are unique.
          items:
            type: array
            description: A token and the shard that owns the hashes from the token before up to this one.
            minItems: 2
            maxItems: 2
            prefixItems:
              - $ref: '#/components/schemas/Token'
              - {type: string, description: The shard id.}
        token_table:
          description: Replaces `tokens` if the request asks for it.
          $ref: '#/components/schemas/PackedTokenTable'
        fully_replicated:
          type: boolean
          description: True while every data node has a replica of every shard and serves strong reads itself, so that clients should spread those like replica reads. Otherwise missing.
    PackedTokenTable:
      type: object
      description: The token table, as its differences from the ring.
      required: [id]
      properties:
        id: {type: string, pattern: '^[0-9a-f]{32}$', description: A digest of the table; it changes when a range moves.}
        packed: {type: string, description: 'The table in base64, as spec/vectors/ring.json defines it; missing if the request named this id.'}
    Node:
      type: object
      description: A server process.
      required: [node_id, endpoint, datacenter, rack, state, version]
      properties:
        node_id: {type: string, description: Its id.}
        endpoint: {type: string, description: 'Where clients reach it: scheme, host and port.'}
        datacenter: {type: string, description: The datacenter it is in.}
        rack: {type: string, description: The rack it is in.}
        state: {type: string, description: 'Its lifecycle state. leaving: its replicas are moving to other nodes.', enum: [joining, up, leaving, down]}
        version: {type: string, description: The version of its server.}
        health: {type: string, description: 'healthy; degraded: serving, with a problem; down: silent for longer than its lease.', enum: [healthy, degraded, down]}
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
      description: The server's version and features.
      required: [server, api, features]
      properties:
        server: {type: string, description: The version of the server.}
        api: {type: string, description: 'The version of this API, major.minor.'}
        features:
          type: array
          description: Its features, in no particular order.
          items: {type: string, description: The name of a feature.}
    ClusterId:
      type: string
      description: |
        A random id generated when a cluster is formed, and never changed. It distinguishes clusters that appear at the same
        address; it is not secret and does not authenticate.
      pattern: '^[0-9a-f]{1,64}$'
      examples: [9f3c52ab01d47e60]

    Health:
      type: object
      description: A successful health check.
      required: [status]
      properties:
        status: {type: string, description: Always ok; anything else is a Problem., const: ok}
        cluster_id:
          description: The id of the node's cluster, once known.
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
        key_count_known: {type: boolean, description: Whether key_count is known; missing means yes.}
    TokenRange:
      type: object
      description: A range of hashes, both ends included. A range never wraps around.
      required: [start, end]
      properties:
        start: {description: The first hash., $ref: '#/components/schemas/Token'}
        end: {description: The last hash., $ref: '#/components/schemas/Token'}
    NodeHistory:
      type: object
      description: A node's metrics history.
      required: [node_id, timestamps, figures]
      properties:
        node_id: {description: The node., $ref: '#/components/schemas/NodeId'}
        timestamps:
          type: array
          description: The end of each row's interval, in Unix milliseconds.
          items: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: A timestamp.}
        figures:
          type: object
          description: |
            For each metric, an array with one value per row, and null if unknown: `requests_per_s`, `errors_per_s`,
            `p50_ms`, `p95_ms`, `p99_ms`, `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`, `cpu_cores`,
            `rss_bytes`, `disk_free_bytes`, `event_loop_lag_p99_ms`, and `lag_entries`: the largest lag of a reachable
            follower of a shard that the node leads (null if there is no such follower).
          additionalProperties: {}
    AdminHistory:
      type: object
      description: The metrics history of all nodes.
      required: [step_ms, nodes, missing]
      properties:
        step_ms: {type: integer, format: int32, minimum: 1, maximum: 600000, description: The interval of a row in milliseconds.}
        nodes:
          type: array
          description: The nodes that responded.
          items: {$ref: '#/components/schemas/NodeHistory'}
        missing:
          type: array
          description: Nodes that did not respond.
          items: {$ref: '#/components/schemas/NodeId'}
    AdminMetrics:
      type: object
      description: Metrics for a dashboard.
      required: [timestamp_ms, interval_ms, query_latency_p95, throughput, operations, storage, raft, process]
      properties:
        node_id: {type: string, description: The node that they describe.}
        timestamp_ms: {description: 'When they were taken, in milliseconds since 1970.', $ref: '#/components/schemas/Count'}
        interval_ms: {description: The interval between points in milliseconds., $ref: '#/components/schemas/Count'}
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
        storage: {description: Storage engine metrics., $ref: '#/components/schemas/Figures'}
        raft: {description: Metrics of the Raft groups on this node., $ref: '#/components/schemas/Figures'}
        process: {description: Process metrics., $ref: '#/components/schemas/Figures'}
        history: {description: The history requested by `span` or `nodes`., $ref: '#/components/schemas/AdminHistory'}
    Point:
      type: object
      description: A point of a series.
      required: [timestamp, value]
      properties:
        timestamp: {description: Milliseconds since 1970., $ref: '#/components/schemas/Count'}
        value: {type: number, format: double, description: The value over the interval that ends there.}
    OperationFigures:
      type: object
      description: Metrics of one operation.
      required: [operation, requests, errors, p50_ms, p95_ms, p99_ms]
      properties:
        operation: {type: string, description: The operationId.}
        requests: {description: Requests served., $ref: '#/components/schemas/Count'}
        errors: {description: Responses with a status of 500 or more., $ref: '#/components/schemas/Count'}
        p50_ms: {type: number, format: double, description: The median latency in milliseconds.}
        p95_ms: {type: number, format: double, description: The 95th percentile in milliseconds.}
        p99_ms: {type: number, format: double, description: The 99th percentile in milliseconds.}

    UnreachableNode:
      type: object
      description: A node that did not respond.
      required: [node_id]
      properties:
        node_id: {type: string, description: Its id.}
        since: {type: string, format: date-time, description: Since when it has been unreachable from the responding node (RFC 3339); missing if unknown.}
    HealthCounts:
      type: object
      description: Counts by health.
      required: [total, healthy, degraded, down]
      properties:
        total: {description: All of them., $ref: '#/components/schemas/Count'}
        healthy: {description: The healthy ones., $ref: '#/components/schemas/Count'}
        degraded: {description: Those that serve despite a problem., $ref: '#/components/schemas/Count'}
        down: {description: Those that do not serve., $ref: '#/components/schemas/Count'}
    MetadataStatus:
      type: object
      description: Where topology and catalog are stored, and whether they are writable.
      required: [store, available, leader, members]
      properties:
        store: {type: string, description: 'embedded: in a Raft group of the cluster; etcd: in an etcd cluster.', enum: [embedded, etcd]}
        available: {type: boolean, description: Whether it can be changed now.}
        why: {type: string, description: Why it cannot be changed; missing while it can.}
        leader: {type: [string, 'null'], description: 'Embedded: the node that leads its group, null while there is none. etcd: null.'}
        members:
          type: array
          description: The desired members of its group; empty with etcd.
          items: {$ref: '#/components/schemas/Replica'}
    ClusterStatus:
      type: object
      description: The state of the cluster.
      required: [cluster, node_id, epoch, replicas, coordinator, nodes, shards, metadata, unsettled, findings]
      properties:
        cluster: {type: string, description: Its name.}
        node_id: {type: string, description: The responding node.}
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        replicas: {type: integer, format: int32, description: The desired number of voters per shard., minimum: 1, maximum: 9}
        coordinator: {type: [string, 'null'], description: 'The node that places replicas and balances leaders, null while there is none.'}
        nodes: {description: The nodes., $ref: '#/components/schemas/HealthCounts'}
        shards: {description: 'The shards. degraded: a replica is missing or down; down: there is no leader.', $ref: '#/components/schemas/HealthCounts'}
        metadata: {description: The metadata., $ref: '#/components/schemas/MetadataStatus'}
        unsettled:
          type: array
          description: The shards, including `metadata`, whose replicas do not yet match the desired placement.
          items: {type: string, description: A shard id.}
        health: {description: 'What fails, what is at risk, and what to do.', $ref: '#/components/schemas/HealthReport'}
        findings:
          type: array
          description: Human-readable problems, most severe first; do not parse them.
          items: {type: string, description: One sentence.}
        notes:
          type: array
          description: Past events that deserve attention, such as a repair of damaged data; missing if there are none.
          items: {type: string, description: One sentence.}
        unreachable:
          type: array
          description: The nodes that the responding node cannot reach; missing if there are none.
          items: {$ref: '#/components/schemas/UnreachableNode'}
        shards_without_keys:
          type: array
          description: The shards that own no keys until a rebalance gives them some; missing if there are none.
          items: {type: string, description: A shard id.}
        checking_constraints:
          type: boolean
          description: True while constraints are rebuilt and checked after a recovery from quorum loss; otherwise missing.
        recommendations:
          type: array
          description: What an operator should do although nothing is wrong, such as finalizing an upgrade; missing if nothing.
          items: {type: string, description: One sentence.}
        failure_domains:
          type: array
          description: What the loss of each datacenter and each rack with data nodes would stop.
          items: {$ref: '#/components/schemas/FailureDomain'}
        primary: {type: string, description: The only datacenter that holds voters; missing if all may.}
        standby_sites:
          type: array
          description: The other datacenters with data nodes; missing if there is no primary, or none.
          items: {$ref: '#/components/schemas/StandbySite'}
    StandbySite:
      type: object
      description: A datacenter whose nodes hold non-voting copies of all shards, and can take over from the primary.
      required: [datacenter, nodes, complete]
      properties:
        datacenter: {type: string, description: The datacenter.}
        nodes: {description: How many nodes it has., $ref: '#/components/schemas/Count'}
        complete: {type: boolean, description: 'Whether it could be promoted now: a majority of its nodes answers, and one of them has all data.'}
        lag_s: {type: number, format: double, description: Its most current node has every write that was acknowledged this many seconds ago; missing if none is known to have all data., minimum: 0}
    HealthReport:
      type: object
      description: The health of the cluster, from the nodes that answer the responding one. It needs no quorum.
      required: [state, summary, checked_at, findings, losses]
      properties:
        state:
          type: string
          enum: [healthy, degraded, failing, down]
          description: '`degraded`: requests are served, but something is at risk. `failing`: some fail. `down`: no shard has a quorum.'
        summary: {type: string, description: The state in a few sentences.}
        checked_at: {type: string, format: date-time, description: When the nodes were asked.}
        findings:
          type: array
          description: The problems, most severe first.
          items: {$ref: '#/components/schemas/HealthFinding'}
        losses:
          type: array
          description: Which losses of racks and datacenters the cluster would survive; empty for one node, and once a quorum is lost.
          items: {$ref: '#/components/schemas/DomainLoss'}
    HealthFinding:
      type: object
      description: A problem, in words for an operator; do not parse them.
      required: [severity, problem]
      properties:
        severity:
          type: string
          enum: [failing, at_risk, notice]
          description: '`failing`: requests fail now. `at_risk`: data or availability is less protected. A `notice` does not affect the state.'
        problem: {type: string, description: What is wrong.}
        remedy: {type: string, description: What to do; missing if the problem says so or passes by itself.}
        since: {type: string, format: date-time, description: 'When the responding node noticed it, if that is known.'}
    DomainLoss:
      type: object
      description: What would follow from the loss of a rack or a datacenter.
      required: [survived, description]
      properties:
        survived: {type: boolean, description: Whether every group would keep its quorum.}
        description: {type: string, description: 'The loss in words, with what it would stop.'}
    FailureDomain:
      type: object
      description: A rack or a whole datacenter. The cluster survives its loss if `groups_lost` is 0.
      required: [datacenter, groups_lost, groups]
      properties:
        datacenter: {type: string, description: The datacenter.}
        rack: {type: string, description: The rack; missing for the whole datacenter.}
        groups_lost: {description: How many groups would have no majority without it and the nodes that are down already., $ref: '#/components/schemas/Count'}
        groups:
          type: array
          description: The first 100 of those groups.
          items: {type: string, description: 'A shard id, or `metadata`.'}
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
        state: {type: string, description: Its lifecycle state., enum: [joining, up, leaving, down]}
        health: {type: string, description: 'As the cluster sees it, by its registration.', enum: [healthy, degraded, down]}
        reasons:
          type: array
          description: Why it is not healthy.
          items: {type: string, description: One reason.}
        version: {type: string, description: The version of its server.}
        reachable: {type: boolean, description: Whether it responded to the node that served this request.}
        unreachable_since: {type: string, format: date-time, description: Since when it has been unreachable (RFC 3339); missing if it is reachable or the time is unknown.}
        repaired_at: {type: string, format: date-time, description: When it last repaired damaged data (RFC 3339); missing if it has not since it started.}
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
      description: A node's own report.
      required: [uptime_s, groups]
      properties:
        uptime_s: {type: number, format: double, description: How long it has been running.}
        groups:
          type: array
          description: Its replicas, in the order of shard ids.
          items: {$ref: '#/components/schemas/NodeGroup'}
    ClusterNodeDetail:
      type: object
      description: A node with its own report.
      required: [epoch, node]
      properties:
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
        node: {description: The node., $ref: '#/components/schemas/ClusterNode'}
        details: {description: Its own report; missing if it did not respond., $ref: '#/components/schemas/NodeDetails'}
    NodeChanged:
      type: object
      description: A node whose state was changed.
      required: [node_id, state, epoch]
      properties:
        node_id: {type: string, description: Its id.}
        state: {type: string, description: Its state now., enum: [joining, up, leaving, down]}
        epoch: {description: The epoch of the topology that names this owner., $ref: '#/components/schemas/Epoch'}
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
        health: {type: string, description: 'healthy: all replicas exist and respond; degraded: some do not; down: there is no leader.', enum: [healthy, degraded, down]}
        leader: {type: [string, 'null'], description: 'The node that leads it, null while there is none.'}
        leader_term: {description: The Raft term in which it leads; missing while there is no leader., $ref: '#/components/schemas/Count'}
        commit: {description: The index of the last committed entry; missing if the leader did not respond., $ref: '#/components/schemas/Count'}
        settled: {type: boolean, description: Whether its replicas match the desired placement; missing if the leader did not respond.}
        replicas:
          type: array
          description: Its replicas, including those being added or removed, ordered by node id.
          items: {$ref: '#/components/schemas/ReplicaStatus'}
    ReplicaStatus:
      type: object
      description: A replica of a shard, as its leader and its own node see it.
      required: [node_id, role, wanted, state]
      properties:
        node_id: {type: string, description: The node it is on.}
        role: {type: string, description: 'Its current role: voter, learner, or none if it is not a member of the Raft group. Taken from the topology if the leader did not respond.', enum: [voter, learner, none]}
        wanted: {type: string, description: 'Its desired role; none: it is being removed.', enum: [voter, learner, none]}
        state: {type: string, description: 'Its Raft state; absent: its node responded and has no such replica (yet); unreachable: its node did not respond.', enum: [leader, follower, candidate, learner, absent, unreachable]}
        match: {description: The highest log index known to match the leader's., $ref: '#/components/schemas/Count'}
        lag_entries: {description: How many entries of the leader's log it does not have yet., $ref: '#/components/schemas/Count'}
        applied: {description: The index of the last entry it has applied; missing if its node did not respond., $ref: '#/components/schemas/Count'}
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
          description: The nodes that did not respond; missing if all did.
          items: {$ref: '#/components/schemas/UnreachableNode'}
    LeaderTransfer:
      type: object
      description: The target of a leadership transfer.
      additionalProperties: false
      properties:
        target: {description: 'The new leader. Default: the most current voter.', $ref: '#/components/schemas/NodeId'}
    LeaderTransferred:
      type: object
      description: The result of a leadership transfer.
      required: [shard_id, leader, leader_term]
      properties:
        shard_id: {type: string, description: The shard.}
        leader: {type: string, description: The node that leads it.}
        leader_term: {description: The Raft term in which it leads., $ref: '#/components/schemas/Count'}
    ReplicaReplacement:
      type: object
      description: A replica move.
      additionalProperties: false
      required: [source]
      properties:
        source: {description: The node that holds the replica now., $ref: '#/components/schemas/NodeId'}
        target: {description: The target node. By default the cluster chooses., $ref: '#/components/schemas/NodeId'}
        force:
          type: boolean
          description: |
            Proceed even if the shard has no leader to copy the data; false by default. Only for a destroyed node: data that
            only it has is lost when it is removed.
    ShardChanged:
      type: object
      description: A shard whose placement was changed.
      required: [shard_id, epoch, replicas]
      properties:
        shard_id: {type: string, description: The shard.}
        epoch: {description: The epoch of the topology that names this owner., $ref: '#/components/schemas/Epoch'}
        replicas:
          type: array
          description: The desired placement.
          items: {$ref: '#/components/schemas/Replica'}
    ShardsAdd:
      type: object
      description: Shards to add.
      additionalProperties: false
      properties:
        count: {type: integer, format: int32, minimum: 1, maximum: 2047, description: How many; 1 by default.}
        node_id: {description: The node to pin to. By default the cluster places the replicas., $ref: '#/components/schemas/NodeId'}
        datacenter: {type: string, minLength: 1, maxLength: 63, description: 'The datacenter that `node_id` must be in, or in which to choose a node.'}
    ShardPlacement:
      type: object
      description: Where a shard belongs.
      additionalProperties: false
      properties:
        node_id: {description: The node to pin to. By default the cluster places the replicas., $ref: '#/components/schemas/NodeId'}
        datacenter: {type: string, minLength: 1, maxLength: 63, description: 'The datacenter that `node_id` must be in, or in which to choose a node.'}
        adopt: {type: boolean, description: 'Add and move nothing: the shard must already have a voter on the node. False by default.'}
    ShardsPlaced:
      type: object
      description: Shards that were added or pinned.
      required: [epoch, items]
      properties:
        epoch: {description: The epoch of the topology that has them., $ref: '#/components/schemas/Epoch'}
        items:
          type: array
          description: The shards.
          items: {$ref: '#/components/schemas/PlacedShard'}
    PlacedShard:
      type: object
      description: A shard that was added or pinned.
      required: [shard_id, node_id, pinned, created]
      properties:
        shard_id: {type: string, description: The shard.}
        node_id: {type: string, description: 'The node that it is pinned to, or else that of its first replica.'}
        pinned: {type: boolean, description: Whether it stays on that node.}
        created: {type: boolean, description: False if it existed before.}
    RebalanceMode:
      x-go-name: RebalanceModeChoice
      type: string
      description: '`gradual` yields to client requests and runs one move per node at a time; `fast` does neither.'
      enum: [gradual, fast]
    RebalanceMeasure:
      type: string
      description: '`size` is the bytes of entities; `load` is the keys requested in the last five minutes, or since the last move.'
      enum: [size, load]
    RebalancePace:
      type: object
      description: How fast a rebalance moves data.
      additionalProperties: false
      properties:
        mode: {description: The mode; `gradual` for a new rebalance by default., $ref: '#/components/schemas/RebalanceMode'}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The limit on the transfer rate of all moves together; 0 (the default) for none.'}
    RebalanceOptions:
      type: object
      description: The pace of a new rebalance.
      additionalProperties: false
      properties:
        mode: {description: The mode; `gradual` for a new rebalance by default., $ref: '#/components/schemas/RebalanceMode'}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The limit on the transfer rate of all moves together; 0 (the default) for none.'}
        dry_run: {type: boolean, description: Return the plan and change nothing; false by default.}
    RebalanceRequest:
      type: object
      description: A rebalance to start.
      additionalProperties: false
      properties:
        by: {description: What to even out; `size` by default., $ref: '#/components/schemas/RebalanceMeasure'}
        mode: {description: The mode; `gradual` for a new rebalance by default., $ref: '#/components/schemas/RebalanceMode'}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The limit on the transfer rate of all moves together; 0 (the default) for none.'}
        dry_run: {type: boolean, description: Return the plan and change nothing; false by default.}
    ShardMerge:
      type: object
      description: A merge of two shards.
      additionalProperties: false
      required: [target]
      properties:
        target: {description: The shard that remains., $ref: '#/components/schemas/ShardId'}
        mode: {description: The mode; `gradual` for a new rebalance by default., $ref: '#/components/schemas/RebalanceMode'}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The limit on the transfer rate of all moves together; 0 (the default) for none.'}
        dry_run: {type: boolean, description: Return the plan and change nothing; false by default.}
    NamespaceMove:
      type: object
      description: Where a colocated namespace goes. It needs `shard`, `dedicated` or both.
      additionalProperties: false
      properties:
        shard: {description: The destination., $ref: '#/components/schemas/ShardId'}
        dedicated: {type: boolean, description: 'Reserve the destination, which must own no other keys; without `shard`, one is added. False by default.'}
        mode: {description: The mode; `gradual` for a new rebalance by default., $ref: '#/components/schemas/RebalanceMode'}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The limit on the transfer rate; 0 (the default) for none.'}
        dry_run: {type: boolean, description: Return the plan and change nothing; false by default.}
    PlacementSetting:
      type: object
      description: The placement to convert a namespace to.
      additionalProperties: false
      required: [placement]
      properties:
        placement: {description: The new placement., $ref: '#/components/schemas/Placement'}
    PlacementStatus:
      type: object
      description: The placement of a namespace, and its current or last conversion.
      required: [namespace, placement, dedicated, state, copied_entities, total_entities]
      properties:
        namespace: {type: string, description: Its name.}
        placement: {type: string, enum: [hashed, colocated], description: The placement in force.}
        dedicated: {type: boolean, description: Whether its shard is reserved for it.}
        state:
          type: string
          enum: [idle, copying, indexing, publishing, canceling, done, failed, canceled]
          description: Writes are accepted in `idle`, `done`, `failed` and `canceled`.
        copied_entities: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How many of `total_entities` are copied.}
        total_entities: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: 'The documents, edges and series to copy; 0 until they are counted.'}
        shard: {type: string, description: The shard of a colocated namespace.}
        target: {type: string, enum: [hashed, colocated], description: The placement that the conversion leads to.}
        error: {type: string, description: 'Why the conversion failed, or what delays it.'}
        started_at: {type: string, format: date-time, description: When the conversion started.}
        ended_at: {type: string, format: date-time, description: When it ended.}
    Rebalance:
      type: object
      description: A plan of moves and its progress. While `state` is `idle`, it has only the required members.
      required: [state, status, moves, copied_bytes, total_bytes]
      properties:
        state:
          type: string
          enum: [idle, planned, running, paused, canceling, done, failed, canceled]
          description: '`planned` is the result of a dry run. `done`, `failed` and `canceled` have ended.'
        status: {type: string, description: The state in words.}
        rebalance_id: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: Grows by one with each rebalance; absent if this one is not stored.}
        kind: {type: string, enum: [rebalance, automatic, split, merge, remove, rollback, move], description: What started it; `automatic` if the cluster did.}
        by: {type: string, enum: [size, load], description: What it evens out.}
        mode: {type: string, enum: [gradual, fast], description: Whether it yields to client requests.}
        max_bytes_per_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The limit on its transfer rate; 0 for none.}
        started_at: {type: string, format: date-time, description: When it started.}
        ended_at: {type: string, format: date-time, description: When it ended.}
        error: {type: string, description: Why it failed.}
        copied_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: How much of `total_bytes` is copied.}
        total_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The sum of the planned sizes of its moves.}
        eta_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The estimated seconds until it is done; absent while unknown.}
        moves:
          type: array
          description: The plan.
          items: {$ref: '#/components/schemas/RebalanceMove'}
        reason: {type: string, description: Why an automatic one started.}
    RebalanceMove:
      type: object
      description: A move of hash ranges from one shard to another.
      required: [source, target, state, share, copied_bytes, total_bytes]
      properties:
        source: {type: string, description: The shard that gives.}
        target: {type: string, description: The shard that receives.}
        state: {type: string, enum: [pending, running, done, failed, canceled], description: How far it is.}
        phase: {type: string, description: 'The step of a running move, for display.'}
        waiting_for: {type: string, description: Why a pending move cannot start yet.}
        error: {type: string, description: Why it failed.}
        share: {type: number, format: double, minimum: 0, maximum: 1, description: The fraction of all key hashes that it moves.}
        copied_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: What it has copied so far.}
        total_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: An estimate of what it copies in all; never less than `copied_bytes`.}
        eta_s: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The estimated seconds until it has copied everything; absent while unknown.}
        namespaces:
          type: array
          description: The colocated namespaces that it moves; absent if there are none.
          items: {type: string, description: The name of a namespace.}
    ShardVerify:
      type: object
      description: A verification to start or continue.
      additionalProperties: false
      properties:
        checksums: {type: boolean, description: Compare all replicas; by default only the leader is scanned.}
        cursor: {type: string, minLength: 1, maxLength: 16384, description: From the last response. It determines `checksums`.}
    ShardVerification:
      type: object
      description: The result of a verification; while it has a `cursor`, its progress.
      required: [shard_id, position, moving, replicas, problems]
      properties:
        shard_id: {type: string, description: The shard.}
        cursor: {type: string, description: Present until the scan is complete.}
        position: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The log index at which the replicas are scanned.}
        moving: {type: boolean, description: 'Whether the shard is in a move; its ranges and statistics are then not compared.'}
        replicas:
          type: array
          description: 'The scanned replicas, the leader first.'
          items: {$ref: '#/components/schemas/ReplicaVerification'}
        problems:
          type: array
          description: What is wrong; empty for an intact shard.
          items: {type: string, description: A sentence that names the replica.}
    ReplicaVerification:
      type: object
      description: The scan of one replica.
      required: [node_id, entities, scanned_bytes]
      properties:
        node_id: {type: string, description: Its node.}
        entities: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The entities scanned.}
        scanned_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The bytes of all rows scanned.}
        checksum: {type: string, description: 'Of all its rows, once the scan is complete.'}
    ReplicasTarget:
      type: object
      description: The desired replication factor.
      additionalProperties: false
      required: [replicas]
      properties:
        replicas: {type: integer, format: int32, description: The desired number of voters per shard., minimum: 1, maximum: 9}
    ReplicasSet:
      type: object
      description: The new replication factor.
      required: [replicas, epoch]
      properties:
        replicas: {type: integer, format: int32, description: The desired number of voters per shard., minimum: 1, maximum: 9}
        epoch: {description: The epoch of the topology that names this owner., $ref: '#/components/schemas/Epoch'}
    PrimaryTarget:
      type: object
      description: The desired primary datacenter.
      additionalProperties: false
      required: [datacenter]
      properties:
        datacenter: {type: string, description: A value of `node.datacenter`; empty lets all datacenters hold voters again., maxLength: 255}
    PrimarySet:
      type: object
      description: The new primary datacenter.
      required: [datacenter, epoch]
      properties:
        datacenter: {type: string, description: The datacenter; empty if there is no primary.}
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
    UpgradeFinalized:
      type: object
      description: The release of a cluster.
      required: [release, epoch]
      properties:
        release: {type: string, description: 'The release whose features are enabled, as MAJOR.MINOR.'}
        epoch: {description: The epoch of the topology., $ref: '#/components/schemas/Epoch'}
    UserName:
      type: string
      description: The name of a user, which may be an e-mail address. Case-sensitive.
      minLength: 1
      maxLength: 254
      pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$"
    UserRemoved:
      type: object
      description: The user that was removed.
      required: [dropped]
      properties:
        dropped: {description: The name., $ref: '#/components/schemas/UserName'}
    NamespaceOrAll:
      type: string
      description: The name of a namespace, or `*` for all.
      minLength: 1
      maxLength: 63
      pattern: '^(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})$'
    AccessTokenId:
      type: string
      description: The id of a session or an API token.
      minLength: 1
      maxLength: 16
      pattern: '^[0-9a-f]{16}$'
    AccessRole:
      type: string
      description: |
        A reader reads and queries, a writer also writes, and an admin also manages collections and grants. An operator manages
        nodes and reads no documents. An admin of all namespaces also manages users, namespaces and backups, and is an operator.
      enum: [reader, writer, admin, operator]
    RoleName:
      type: string
      description: An `AccessRole`, or the name of a custom role.
    RolePrivilege:
      type: string
      description: What a custom role may allow in its whole namespace. `save_queries` saves queries, and replaces or drops the caller's own. `use_sequences` takes numbers from sequences.
      enum: [save_queries, use_sequences]
    Policies:
      type: object
      description: |
        The policy of each collection, by its name. A policy has `allow`, a list of `read`, `insert`, `update` and `delete`, and optionally
        `where`, a condition on `doc` and `@auth` for reads and both sides of a write; `check`, a further one for writes, on `OLD`,
        `NEW` and `@auth`; and `hide`, a list of top-level attributes.
      additionalProperties: {}
    UserAttributes:
      type: object
      description: JSON values by name, at most 4 KiB together. A name is an identifier other than `user`.
      additionalProperties: {}
    UserAttributesChange:
      type: object
      description: The new attributes of a user.
      additionalProperties: false
      required: [attributes]
      properties:
        attributes: {description: 'They replace all earlier ones.', $ref: '#/components/schemas/UserAttributes'}
    RoleDefinition:
      type: object
      description: What a custom role allows.
      additionalProperties: false
      properties:
        allow:
          type: array
          description: 'Its privileges in the whole namespace.'
          items: {$ref: '#/components/schemas/RolePrivilege'}
        collections: {description: 'Its policies.', $ref: '#/components/schemas/Policies'}
    CustomRole:
      type: object
      description: A custom role.
      required: [name, namespace, allow, collections, warnings]
      properties:
        name: {description: 'Its name.', $ref: '#/components/schemas/RoleName'}
        namespace: {description: 'Its namespace.', $ref: '#/components/schemas/Name'}
        allow:
          type: array
          description: 'Its privileges in the whole namespace.'
          items: {$ref: '#/components/schemas/RolePrivilege'}
        collections: {description: 'Its policies.', $ref: '#/components/schemas/Policies'}
        warnings:
          type: array
          description: 'What may not be meant, such as a missing collection, or a unique index that omits the attribute of a policy.'
          items: {type: string, description: A warning.}
    CustomRoleList:
      type: object
      description: Custom roles.
      required: [items]
      properties:
        items:
          type: array
          description: 'The roles, by name.'
          items: {$ref: '#/components/schemas/CustomRole'}
    HeldPrivilege:
      type: object
      description: A privilege in a whole namespace.
      required: [privilege, roles]
      properties:
        privilege: {type: string, description: 'A `RolePrivilege`, `read_all`, `write_all` or `admin`.'}
        roles:
          type: array
          description: 'The roles that give it.'
          items: {$ref: '#/components/schemas/RoleName'}
    AccessRule:
      type: object
      description: What one role allows in one collection. The rules of a collection add up per row.
      required: [collection, role, allow, hide, problems]
      properties:
        collection: {description: 'The collection.', $ref: '#/components/schemas/Name'}
        role: {description: 'The role.', $ref: '#/components/schemas/RoleName'}
        allow:
          type: array
          description: 'Some of `read`, `insert`, `update` and `delete`.'
          items: {type: string, description: A privilege.}
        where: {type: string, description: The condition for rows; absent for all rows.}
        check: {type: string, description: The further condition for writes.}
        hide:
          type: array
          description: 'The hidden attributes.'
          items: {type: string, description: A name.}
        problems:
          type: array
          description: 'Why it gives less than it says, such as an attribute that the user lacks.'
          items: {type: string, description: A problem.}
    AccessExplanation:
      type: object
      description: What a user may do in a namespace.
      required: [user, namespace, mode, grants, privileges, attributes, rules, absent]
      properties:
        user: {description: 'The user.', $ref: '#/components/schemas/CallerName'}
        namespace: {description: 'The namespace.', $ref: '#/components/schemas/Name'}
        mode: {description: 'The mode of the cluster. Only `enforced` restricts anybody.', $ref: '#/components/schemas/AccessMode'}
        grants:
          type: array
          description: 'The grants that cover the namespace.'
          items: {$ref: '#/components/schemas/Grant'}
        privileges:
          type: array
          description: 'Its privileges in the whole namespace.'
          items: {$ref: '#/components/schemas/HeldPrivilege'}
        predefined: {description: 'Its highest predefined role there. With one it reads everything, whatever the rules hide.', $ref: '#/components/schemas/AccessRole'}
        attributes: {description: 'Those of its attributes that the rules mention.', $ref: '#/components/schemas/UserAttributes'}
        rules:
          type: array
          description: 'By collection and role.'
          items: {$ref: '#/components/schemas/AccessRule'}
        absent:
          type: array
          description: 'The collections that appear absent to it.'
          items: {$ref: '#/components/schemas/Name'}
    AccessMode:
      type: string
      description: '`open` allows everything; `observe` too, but lists what `enforced` would refuse. A node on loopback applies and reports `enforced` to all but its own user and root.'
      enum: [open, observe, enforced]
    Login:
      type: object
      description: The credentials of a user.
      additionalProperties: false
      required: [user, password]
      properties:
        user: {description: 'The name.', $ref: '#/components/schemas/UserName'}
        password: {type: string, x-themis-secret: true, minLength: 1, maxLength: 1024, description: 'The password.'}
        new_password: {type: string, x-themis-secret: true, minLength: 8, maxLength: 1024, description: 'Replaces the password, which ends the earlier sessions. The request can be repeated.'}
    CallerName:
      type: string
      description: The name of a local user, or `oidc:` and the name that the OIDC provider gives.
    LoginMethods:
      type: object
      description: How one can log in.
      required: [mode]
      properties:
        mode: {description: 'The mode of the cluster.', $ref: '#/components/schemas/AccessMode'}
        oidc: {description: 'The provider, if there is one.', $ref: '#/components/schemas/OidcClient'}
    OidcClient:
      type: object
      description: What an authorization request to the OIDC provider needs.
      required: [issuer, client_id, scope]
      properties:
        issuer: {type: string, description: The URL of the provider.}
        client_id: {type: string, description: The parameter `client_id`.}
        scope: {type: string, description: The parameter `scope`.}
        authorization_endpoint: {type: string, description: Where to send the browser; absent if there is a `problem`.}
        problem: {type: string, description: Why nobody can log in at the provider now.}
    OidcLogin:
      type: object
      description: The result of an authorization request.
      additionalProperties: false
      required: [code, code_verifier, redirect_uri]
      properties:
        code: {type: string, x-themis-secret: true, minLength: 1, maxLength: 4096, description: 'The authorization code.'}
        code_verifier: {type: string, x-themis-secret: true, minLength: 43, maxLength: 128, description: 'What the code challenge was the hash of.'}
        redirect_uri: {type: string, minLength: 1, maxLength: 2048, description: 'As in the request.'}
    OidcToken:
      type: object
      description: A token of the OIDC provider.
      required: [token, user, expires_at]
      properties:
        token: {type: string, x-themis-secret: true, description: 'The bearer token.'}
        user: {description: 'Its user.', $ref: '#/components/schemas/CallerName'}
        expires_at: {type: string, format: date-time, description: When it expires (RFC 3339).}
    Caller:
      type: object
      description: Who made a request, and what it may do.
      required: [mode, grants]
      properties:
        mode: {description: 'The mode of the cluster.', $ref: '#/components/schemas/AccessMode'}
        user: {description: 'The user; absent without valid credentials.', $ref: '#/components/schemas/CallerName'}
        grants:
          type: array
          description: 'The grants of the user, narrowed to the scope of the token.'
          items: {$ref: '#/components/schemas/Grant'}
        attributes: {description: 'What policies read as `@auth`; absent if it has none.', $ref: '#/components/schemas/UserAttributes'}
        acting_for: {type: string, description: 'The end user for whom the request acts. The grants are then that user''s.'}
        credential: {description: 'The token of the request; absent for a client certificate and for OIDC.', $ref: '#/components/schemas/AccessToken'}
        expires_at: {type: string, format: date-time, description: When the OIDC token of the request expires (RFC 3339).}
    Grant:
      type: object
      description: A role of a user.
      required: [user, role, namespace]
      properties:
        user: {description: 'The user.', $ref: '#/components/schemas/CallerName'}
        role: {description: 'The role.', $ref: '#/components/schemas/RoleName'}
        namespace: {description: 'Where it is held.', $ref: '#/components/schemas/NamespaceOrAll'}
        act_as: {type: boolean, description: True if the user may only act in the role for end users.}
    GrantList:
      type: object
      description: Grants.
      required: [items]
      properties:
        items:
          type: array
          description: 'The grants, by user and namespace.'
          items: {$ref: '#/components/schemas/Grant'}
    User:
      type: object
      description: A user.
      required: [name, has_password, grants, created_at]
      properties:
        name: {description: 'Its name.', $ref: '#/components/schemas/UserName'}
        has_password: {type: boolean, description: Whether it can log in.}
        grants:
          type: array
          description: 'Its grants.'
          items: {$ref: '#/components/schemas/Grant'}
        attributes: {description: 'What policies read as `@auth`; absent if it has none.', $ref: '#/components/schemas/UserAttributes'}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
    UserList:
      type: object
      description: The users.
      required: [items]
      properties:
        items:
          type: array
          description: 'The users, by name.'
          items: {$ref: '#/components/schemas/User'}
    UserCreate:
      type: object
      description: A user to create.
      additionalProperties: false
      required: [name]
      properties:
        name: {description: 'Its name.', $ref: '#/components/schemas/UserName'}
        password: {type: string, x-themis-secret: true, minLength: 8, maxLength: 1024, description: 'Its password, if it is to log in.'}
    PasswordChange:
      type: object
      description: A new password.
      additionalProperties: false
      required: [password]
      properties:
        password: {type: string, x-themis-secret: true, minLength: 8, maxLength: 1024, description: 'The new password.'}
        current_password: {type: string, x-themis-secret: true, minLength: 1, maxLength: 1024, description: 'The current one; an admin of all namespaces may leave it out.'}
    AccessTokenCreate:
      type: object
      description: An API token to create. It never has more rights than its user has at the time of a request.
      additionalProperties: false
      properties:
        user: {description: 'Its user. Default: the caller.', $ref: '#/components/schemas/UserName'}
        ttl_s: {type: integer, format: int32, description: 'Its lifetime in seconds. Default: 90 days.', minimum: 1, maximum: 315360000}
        namespaces:
          type: array
          description: 'Limits it to these namespaces, without any right to the cluster.'
          minItems: 1
          maxItems: 64
          items: {$ref: '#/components/schemas/Name'}
        read_only: {type: boolean, description: Limits it to reading.}
        description: {type: string, maxLength: 200, description: What it is for.}
        saved_query:
          description: Limits it to fetching the rows of this saved query, until the query changes. It needs exactly one namespace.
          $ref: '#/components/schemas/Name'
        query_parameters:
          type: array
          description: 'The bind parameters of `saved_query` that its holder may set. Default: none.'
          maxItems: 32
          items: {type: string, description: A name without the @., minLength: 1, maxLength: 64}
    AccessToken:
      type: object
      description: A session or an API token, without its secret.
      required: [token_id, user, kind, description, read_only, created_at, expires_at]
      properties:
        token_id: {description: 'Its id.', $ref: '#/components/schemas/AccessTokenId'}
        user: {description: 'Its user.', $ref: '#/components/schemas/UserName'}
        kind: {type: string, enum: [session, api], description: Whether a login created it.}
        description: {type: string, description: What it is for; may be empty.}
        namespaces:
          type: array
          description: 'The namespaces to which it is limited, if any.'
          items: {$ref: '#/components/schemas/Name'}
        read_only: {type: boolean, description: Whether it is limited to reading.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it expires (RFC 3339).}
        saved_query: {description: 'The saved query to which it is limited, if any.', $ref: '#/components/schemas/Name'}
        query_parameters:
          type: array
          description: The bind parameters of that query that its holder may set.
          items: {type: string, description: A name without the @.}
    AccessTokenCreated:
      type: object
      description: A new session or API token, with its secret.
      required: [token, token_id, user, kind, description, read_only, created_at, expires_at]
      properties:
        token: {type: string, x-themis-secret: true, description: The token itself. A secret; it is not shown again.}
        token_id: {description: 'Its id.', $ref: '#/components/schemas/AccessTokenId'}
        user: {description: 'Its user.', $ref: '#/components/schemas/UserName'}
        kind: {type: string, enum: [session, api], description: Whether a login created it.}
        description: {type: string, description: What it is for; may be empty.}
        namespaces:
          type: array
          description: 'The namespaces to which it is limited, if any.'
          items: {$ref: '#/components/schemas/Name'}
        read_only: {type: boolean, description: Whether it is limited to reading.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it expires (RFC 3339).}
        saved_query: {description: 'The saved query to which it is limited, if any.', $ref: '#/components/schemas/Name'}
        query_parameters:
          type: array
          description: The bind parameters of that query that its holder may set.
          items: {type: string, description: A name without the @.}
    AccessTokenList:
      type: object
      description: Valid sessions and API tokens.
      required: [items]
      properties:
        items:
          type: array
          description: 'The tokens, in creation order.'
          items: {$ref: '#/components/schemas/AccessToken'}
    AccessTokenRevoked:
      type: object
      description: A token that was revoked.
      required: [revoked]
      properties:
        revoked: {description: 'Its id.', $ref: '#/components/schemas/AccessTokenId'}
    AccessSetting:
      type: object
      description: The access mode to set.
      additionalProperties: false
      required: [mode]
      properties:
        mode: {description: 'The mode.', $ref: '#/components/schemas/AccessMode'}
    AccessState:
      type: object
      description: The access mode of the cluster.
      required: [mode]
      properties:
        mode: {description: 'The mode.', $ref: '#/components/schemas/AccessMode'}
    AccessRefusal:
      type: object
      description: Something that a caller lacked.
      required: [count, last_at]
      properties:
        user: {description: 'The user; absent without valid credentials.', $ref: '#/components/schemas/CallerName'}
        role: {description: 'The missing role, or `act as ROLE`; absent without valid credentials.', $ref: '#/components/schemas/RoleName'}
        namespace: {type: string, description: 'Where it was missing; absent if the user holds it nowhere.'}
        operation: {type: string, description: 'The operation; absent if the refusal came later, for a name in the request.'}
        address: {type: string, description: The address of the client; absent like the operation.}
        count: {description: 'How many checks failed; a request may have several.', $ref: '#/components/schemas/Count'}
        last_at: {type: string, format: date-time, description: When the last one failed (RFC 3339).}
    AccessRefusalList:
      type: object
      description: The refusals of the cluster.
      required: [items, missing]
      properties:
        items:
          type: array
          description: 'The refusals, the latest first.'
          items: {$ref: '#/components/schemas/AccessRefusal'}
        missing:
          type: array
          description: 'The nodes that did not respond.'
          items: {$ref: '#/components/schemas/NodeId'}
    QuotaSetting:
      type: object
      description: The limits to set.
      additionalProperties: false
      properties:
        stored_bytes: {type: integer, format: int64, description: 'Bytes of stored data and definitions, counted once however many replicas they have.', minimum: 0, maximum: 9007199254740991}
        collections: {type: integer, format: int32, description: The number of collections., minimum: 0, maximum: 1000000000}
        requests_per_s: {type: integer, format: int32, description: 'Requests a second, on each node.', minimum: 1, maximum: 1000000000}
        concurrent_queries: {type: integer, format: int32, description: 'Queries that run or wait, on each node.', minimum: 1, maximum: 1000000000}
        remove:
          type: array
          description: The limits to remove.
          maxItems: 4
          items: {$ref: '#/components/schemas/QuotaLimitName'}
    QuotaLimitName:
      type: string
      description: The name of a limit of a quota.
      enum: [stored_bytes, collections, requests_per_s, concurrent_queries]
    QuotaLimits:
      type: object
      description: The limits of a namespace. What is absent is not limited.
      properties:
        stored_bytes: {type: integer, format: int64, description: 'Bytes of stored data and definitions, counted once however many replicas they have.', minimum: 0, maximum: 9007199254740991}
        collections: {type: integer, format: int32, description: The number of collections., minimum: 0, maximum: 1000000000}
        requests_per_s: {type: integer, format: int32, description: 'Requests a second, on each node.', minimum: 1, maximum: 1000000000}
        concurrent_queries: {type: integer, format: int32, description: 'Queries that run or wait, on each node.', minimum: 1, maximum: 1000000000}
    QuotaUsage:
      type: object
      description: What a namespace uses now.
      required: [stored_bytes, collections, concurrent_queries]
      properties:
        stored_bytes: {description: Bytes of stored data and definitions., $ref: '#/components/schemas/Count'}
        collections: {description: The number of collections., $ref: '#/components/schemas/Count'}
        requests_per_s: {description: 'Requests in the last second, on the busiest node; counted only with a quota.', $ref: '#/components/schemas/Count'}
        concurrent_queries: {description: 'Queries, on the busiest node.', $ref: '#/components/schemas/Count'}
    Quota:
      type: object
      description: The quota of a namespace.
      required: [namespace, limits, usage, missing]
      properties:
        namespace: {description: The namespace., $ref: '#/components/schemas/Name'}
        limits: {description: Its limits., $ref: '#/components/schemas/QuotaLimits'}
        usage: {description: Its usage., $ref: '#/components/schemas/QuotaUsage'}
        missing:
          type: array
          description: 'The nodes and shards that the usage leaves out, because they could not be measured.'
          items: {type: string, description: The id of a node or a shard.}
    QuotaList:
      type: object
      description: Quotas.
      required: [items]
      properties:
        items:
          type: array
          description: 'The quotas, by namespace.'
          items: {$ref: '#/components/schemas/Quota'}
    AuditKind:
      type: string
      description: |
        What an audit event records. `would_refuse` is a refusal in the mode `observe`. `notice` is about the log itself:
        events were dropped, old ones were deleted, or a line was torn.
      enum: [administration, login, login_failed, refused, would_refuse, data, notice]
    AuditLogName:
      type: string
      description: One of the four hash chains of a node. Each has its own size limit.
      enum: [administration, logins, refusals, data]
    AuditEvent:
      type: object
      description: An event of the audit log. Members after `kind` are present where they apply.
      required: [time, node_id, log, sequence, kind]
      properties:
        time: {type: string, format: date-time, description: 'When it happened, by the clock of its node (RFC 3339).'}
        node_id: {description: The node that recorded it., $ref: '#/components/schemas/NodeId'}
        log: {description: The chain that has it., $ref: '#/components/schemas/AuditLogName'}
        sequence: {description: 'Its number in that chain, from 1.', $ref: '#/components/schemas/Count'}
        kind: {description: What it records., $ref: '#/components/schemas/AuditKind'}
        user: {type: string, description: The caller; absent if it was not identified.}
        token_id: {type: string, description: The id of the caller's session or API token.}
        acting_for: {type: string, description: 'The end user for whom the caller acted, or as whom an admin viewed data.'}
        acting_roles:
          type: array
          description: 'The roles of that end user.'
          items: {$ref: '#/components/schemas/RoleName'}
        acting_attributes: {type: string, description: 'Its attributes as JSON, shortened if they are long.'}
        address: {type: string, description: The address of the client.}
        request_id: {type: string, description: The id of the request.}
        operation: {type: string, description: The id of the operation.}
        namespace: {type: string, description: 'The namespace, or `*` for all.'}
        target: {type: string, description: The path of the request.}
        status: {type: integer, format: int32, description: 'The HTTP status of the response, or of a refusal within a batch or a query.', minimum: 100, maximum: 599}
        role: {type: string, description: 'For a refusal, the missing role; absent if it was the credentials.'}
        details: {type: object, description: 'The names and settings in the request, the collections that it has `read` or `written`, the `error` code, or the `message` of a notice. All values are strings.', additionalProperties: {}}
        urns:
          type: array
          description: 'For data access, the entities that the request named; a large batch has several events.'
          items: {type: string, description: A URN.}
    AuditPage:
      type: object
      description: A page of the audit log.
      required: [items, missing, warnings]
      properties:
        items:
          type: array
          description: 'The events, the latest first.'
          items: {$ref: '#/components/schemas/AuditEvent'}
        next_page: {type: string, description: Where the next page begins; absent on the last.}
        missing:
          type: array
          description: 'The nodes that did not respond. Their events are not in this page.'
          items: {$ref: '#/components/schemas/NodeId'}
        warnings:
          type: array
          description: 'Why other events are lacking, such as a full disk or unreadable lines.'
          items: {type: string, description: A sentence.}
    AuditChain:
      type: object
      description: The result of verifying one hash chain.
      required: [node_id, log, events, problems, notes]
      properties:
        node_id: {description: Its node., $ref: '#/components/schemas/NodeId'}
        log: {description: Its name., $ref: '#/components/schemas/AuditLogName'}
        events: {description: How many events its files have., $ref: '#/components/schemas/Count'}
        head: {type: string, description: 'Its last event, as `NODE:LOG:SEQUENCE:HASH`; absent if it is empty.'}
        problems:
          type: array
          description: 'Lines that were edited, removed or reordered, and files that cannot be read or written; the first 20.'
          items: {type: string, description: A sentence.}
        notes:
          type: array
          description: 'Losses that the chain itself records: dropped events, deleted old files and torn lines.'
          items: {type: string, description: A sentence.}
    AuditVerification:
      type: object
      description: The result of verifying the audit log.
      required: [intact, items, missing]
      properties:
        intact: {type: boolean, description: 'Whether every node responded, and no chain has a problem.'}
        items:
          type: array
          description: 'The chains, by node.'
          items: {$ref: '#/components/schemas/AuditChain'}
        missing:
          type: array
          description: 'The nodes that did not respond.'
          items: {$ref: '#/components/schemas/NodeId'}
    EncryptionStatus:
      type: object
      description: Encryption at rest in a cluster.
      required: [complete, warnings, items]
      properties:
        complete: {type: boolean, description: 'Whether the state of every node is `encrypted`.'}
        warnings:
          type: array
          description: 'What needs attention, such as a cluster of encrypted and plaintext nodes.'
          items: {type: string, description: A sentence that names the nodes.}
        items:
          type: array
          description: 'All nodes, by id.'
          items: {$ref: '#/components/schemas/NodeEncryption'}
    NodeEncryption:
      type: object
      description: Encryption at rest on one node.
      required: [node_id, state]
      properties:
        node_id: {$ref: '#/components/schemas/NodeId'}
        state: {$ref: '#/components/schemas/EncryptionState'}
        problem: {type: string, description: 'Why the node has no `coverage`.'}
        coverage: {$ref: '#/components/schemas/EncryptionCoverage'}
        keys: {$ref: '#/components/schemas/EncryptionKeys'}
    EncryptionState:
      type: string
      description: |
        `encrypted`: every file but the `readable_files` is. `partial`: the node has a key, and also plaintext files. `plaintext`: it has
        no key. `unsupported`: its release cannot encrypt. `unreachable`: it did not report.
      enum: [encrypted, partial, plaintext, unsupported, unreachable]
    EncryptionCoverage:
      type: object
      description: The files in a node's data directory. Hard links count once.
      required: [percent, total_bytes, encrypted_bytes, plaintext_file_count, plaintext_files, readable_files]
      properties:
        percent: {type: number, format: double, minimum: 0, maximum: 100, description: 'The encrypted share, rounded down to a tenth; 100 only without any plaintext file.'}
        total_bytes: {$ref: '#/components/schemas/Count', description: 'The size of all files but the `readable_files`.'}
        encrypted_bytes: {$ref: '#/components/schemas/Count', description: 'The size of the encrypted files.'}
        plaintext_file_count: {$ref: '#/components/schemas/Count', description: 'How many files count as plaintext.'}
        plaintext_files:
          type: array
          description: The 20 largest of them.
          items: {$ref: '#/components/schemas/UnencryptedFile'}
        readable_files:
          type: array
          description: The files that stay readable by design. They hold no data of users.
          items: {$ref: '#/components/schemas/UnencryptedFile'}
    UnencryptedFile:
      type: object
      description: A file that is not encrypted.
      required: [path, size_bytes, reason]
      properties:
        path: {type: string, description: 'Its path, relative to the data directory.'}
        size_bytes: {$ref: '#/components/schemas/Count', description: 'Its size.'}
        reason: {type: string, description: 'Why it stays readable, or counts as plaintext.'}
    EncryptionKeys:
      type: object
      description: The keys of an encrypted node, without any key material.
      required: [master_key_since, has_recovery_key, is_recovering, data_keys]
      properties:
        master_key_since: {type: string, format: date-time, description: When the master key was set.}
        has_recovery_key: {type: boolean, description: Whether a recovery key also unlocks the node.}
        is_recovering: {type: boolean, description: 'Whether the node was started with its recovery key, and needs a new master key.'}
        data_keys:
          type: array
          description: 'The data keys, oldest first. The last one encrypts new files.'
          items: {$ref: '#/components/schemas/DataKeyUsage'}
        rotation: {$ref: '#/components/schemas/DataKeyRotation'}
    DataKeyUsage:
      type: object
      description: A data key, and the files that it encrypts.
      required: [number, created_at, files, size_bytes]
      properties:
        number: {$ref: '#/components/schemas/Count', description: 'Its number on this node, starting at 1.'}
        created_at: {type: string, format: date-time, description: When it was created.}
        files: {$ref: '#/components/schemas/Count', description: 'How many files it encrypts.'}
        size_bytes: {$ref: '#/components/schemas/Count', description: 'Their size.'}
    DataKeyRotation:
      type: object
      description: The progress of a data key rotation; present until the older keys have left the keyring.
      required: [percent, remaining_files, remaining_bytes, activity]
      properties:
        percent: {type: number, format: double, minimum: 0, maximum: 100, description: 'The share of the encrypted bytes under the newest key, rounded down to a tenth.'}
        remaining_files: {$ref: '#/components/schemas/Count', description: 'How many files still use an older key.'}
        remaining_bytes: {$ref: '#/components/schemas/Count', description: 'Their size.'}
        activity: {type: string, description: 'What the node is doing, or waiting for.'}
        failure: {type: string, description: 'Why the last attempt failed; the node keeps trying.'}
    KeyRotationRequest:
      type: object
      description: A key to rotate.
      additionalProperties: false
      required: [kind]
      properties:
        kind: {$ref: '#/components/schemas/EncryptionKeyKind'}
        node_id: {description: 'Only on this node. Default: on all.', $ref: '#/components/schemas/NodeId'}
    EncryptionKeyKind:
      type: string
      description: '`master`: the key that wraps the keyring. `data`: the key that encrypts the files.'
      enum: [master, data]
    KeyRotationResult:
      type: object
      description: The result of a key rotation.
      required: [complete, items]
      properties:
        complete: {type: boolean, description: 'Whether the outcome on every node is `rotated`.'}
        items:
          type: array
          description: 'The nodes that were asked, by id.'
          items: {$ref: '#/components/schemas/NodeKeyRotation'}
    NodeKeyRotation:
      type: object
      description: The result of a key rotation on one node.
      required: [node_id, outcome, detail]
      properties:
        node_id: {$ref: '#/components/schemas/NodeId'}
        outcome: {$ref: '#/components/schemas/KeyRotationOutcome'}
        detail: {type: string, description: 'What happened, and what to do next.'}
    KeyRotationOutcome:
      type: string
      description: |
        `rotated`: the node uses the new key. `failed`: see `detail`. `unknown`: the node received the request, and did not
        respond.
      enum: [rotated, failed, unknown]
    JoinTokenCreate:
      type: object
      description: A join token to create.
      additionalProperties: false
      properties:
        ttl_s: {type: integer, format: int32, description: 'Its lifetime in seconds. Default: one day.', minimum: 60, maximum: 2592000}
        description: {type: string, maxLength: 200, description: What it is for.}
    JoinToken:
      type: object
      description: A join token, without its secret.
      required: [token_id, description, created_at, expires_at]
      properties:
        token_id: {type: string, description: Its id.}
        description: {type: string, description: What it is for; may be empty.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it expires (RFC 3339).}
    JoinTokenCreated:
      type: object
      description: A new join token, with its secret.
      required: [token_id, token, description, created_at, expires_at]
      properties:
        token_id: {type: string, description: Its id.}
        token: {type: string, x-themis-secret: true, description: The token itself. A secret; it is not shown again.}
        description: {type: string, description: What it is for; may be empty.}
        created_at: {type: string, format: date-time, description: When it was created (RFC 3339).}
        expires_at: {type: string, format: date-time, description: When it expires (RFC 3339).}
    JoinTokenList:
      type: object
      description: The valid join tokens.
      required: [items]
      properties:
        items:
          type: array
          description: The tokens, in creation order.
          items: {$ref: '#/components/schemas/JoinToken'}
    BackupData:
      type: string
      format: binary
      description: Bytes that `themis-admin backup` exchanges with a node.
    BackupSchedule:
      type: object
      description: The state of the scheduled backups.
      required: [items]
      properties:
        interval_s: {type: integer, format: int32, minimum: 1, maximum: 31622400, description: The time between backups; absent if this node has no schedule.}
        destination: {type: string, description: Where this node writes them; absent if it has no schedule.}
        failure: {type: string, description: 'The node and the reason, if the last attempt failed.'}
        items:
          type: array
          description: The last ten backups, newest first, and the last full one.
          items: {$ref: '#/components/schemas/ScheduledBackup'}
        lineage:
          type: array
          description: The last backup of each chain that the cluster has begun, scheduled or not, oldest first; up to 500.
          items: {type: string, description: The id of a backup.}
        requested: {type: boolean, description: True while a requested backup waits to begin.}
        running: {description: 'The backup that is under way, if any.', $ref: '#/components/schemas/RunningBackup'}
    RunningBackup:
      type: object
      description: The progress of a scheduled or requested backup, updated every few seconds.
      required: [node_id, entities, size_bytes]
      properties:
        node_id: {type: string, description: The node that takes it.}
        entities: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The entities copied so far.}
        size_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The size of its files so far.}
        entities_total: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The entities to copy; known only for a full backup.}
    ScheduledBackup:
      type: object
      description: A backup that the schedule has taken.
      required: [backup_id, began_at, full, size_bytes]
      properties:
        backup_id: {type: string, description: Its id.}
        began_at: {type: string, format: date-time, description: When it began.}
        full: {type: boolean, description: False if it is incremental.}
        size_bytes: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991, description: The size of its files.}
        key_id: {type: string, description: The id of the key that encrypts it.}
        restore_command: {type: string, description: The shell command that restores it into this cluster; absent if its destination is not known.}
    RestoreStatus:
      type: object
      description: How far a restore is.
      required: [restore_id, state, chunks, indexed, notes]
      properties:
        restore_id: {type: string, description: The same for the same plan.}
        job_id: {type: string, description: Its job.}
        state: {type: string, enum: [loading, indexing, done], description: 'What it waits for: chunks, index builds or nothing.'}
        chunks:
          type: array
          description: How many chunks each collection of the plan has received.
          items: {type: integer, format: int32, minimum: 0, maximum: 2147483647, description: A count.}
        indexed: {type: number, format: double, minimum: 0, maximum: 1, description: The built fraction of the indexes.}
        notes:
          type: array
          description: What the operator should know of the result.
          items: {type: string, description: A sentence.}
    JoinTokenRevoked:
      type: object
      description: A join token that was revoked.
      required: [revoked]
      properties:
        revoked: {type: string, description: Its id.}

    Problem:
      type: object
      description: Why a request failed (RFC 9457). Members after `request_id` are present where they apply.
      required: [type, title, status, detail, instance, code, retryable, request_id]
      properties:
        type: {type: string, format: uri, description: 'https://themisdb.dev/errors/ followed by the code.'}
        title: {type: string, description: The short name of the code.}
        status: {type: integer, format: int32, description: The HTTP status., minimum: 400, maximum: 599}
        detail: {type: string, description: Human-readable details of this occurrence; do not parse them.}
        instance: {type: string, description: The path of the request.}
        code: {type: string, description: 'The stable code, listed in docs/reference/errors.md. New codes may be added.', pattern: '^[a-z][a-z0-9_]*$'}
        retryable: {type: boolean, description: Whether the request may be retried unchanged.}
        request_id: {type: string, description: The id under which the server logged the request.}
        parameter: {type: string, description: The parameter or header that is wrong.}
        pointer: {type: string, description: 'Where in the body, as a JSON pointer (RFC 6901).'}
        position: {type: integer, format: int64, description: 'Where in the URN (characters) or in the body (bytes), from 0.', minimum: 0, maximum: 9007199254740991}
        limit: {type: integer, format: int64, description: The limit that was exceeded; `detail` names it., minimum: 0, maximum: 9007199254740991}
        version:
          type: [integer, 'null']
          format: int64
          description: With precondition_failed, the current version; null if there is no entity.
          minimum: 1
          maximum: 9007199254740991
        owner: {type: [string, 'null'], description: 'With wrong_shard, the endpoint to use; null if unknown.'}
        epoch: {description: 'With wrong_shard and stale_epoch, the epoch of the newer topology.', $ref: '#/components/schemas/Epoch'}
        retry_after_s: {type: integer, format: int32, description: 'The number of seconds to wait before retrying, as in Retry-After.', minimum: 0, maximum: 86400}
        allowed:
          type: array
          description: What would have been accepted instead.
          items: {type: string, description: 'A method, a media type or a value.'}
        expected: {type: string, description: What was expected there.}
        lag_ms: {type: integer, format: int64, description: 'With lag_exceeded, the lowest lag that a replica could confirm, in milliseconds; missing if none could.', minimum: 0, maximum: 9007199254740991}
        revision: {type: integer, format: int64, description: 'With schema_changed, the catalog revision of the active schema.', minimum: 0, maximum: 9007199254740991}
        violations:
          type: array
          description: With schema_violation, all violations of the document.
          items: {$ref: '#/components/schemas/Violation'}
        key: {type: string, description: "With schema_violation, if only the key is wrong: the key that the document's primary key gives. With query_conflict and error_num 1210, the key that is taken."}
        urn: {type: string, description: 'For a transaction, the entity whose operation failed.'}
        constraint: {type: string, description: 'With foreign_key_violation, the name of the foreign key or of the graph.'}
        child: {type: string, description: 'With foreign_key_violation, the `_id` of the referring document.'}
        parent: {type: string, description: 'With foreign_key_violation, the `_id` that it refers to; missing if its value is no key.'}
        error_num: {type: integer, format: int32, description: 'For a query, the AQL error number.', minimum: 1, maximum: 99999}
        line: {type: integer, format: int32, description: 'The line in the query, from 1.', minimum: 1, maximum: 2147483647}
        column: {type: integer, format: int32, description: 'The column in that line, in characters, from 1.', minimum: 1, maximum: 2147483647}
        writes_executed: {description: How many documents a query had written before it failed., $ref: '#/components/schemas/Count'}
        reserved: {type: boolean, description: Whether the lock is the reservation of a transaction that keeps conflicting.}
        reads: {type: string, description: What a statement in a transaction had read before it failed. Send it with the commit.}
        index: {type: string, description: 'With unique_violation, the name of the index.'}
        fields:
          type: array
          description: With unique_violation, the fields of the index.
          items: {type: string, description: A name or a path.}
        values:
          type: array
          description: With unique_violation, the duplicate value of each field.
          items: {description: 'A JSON value; one of more than 256 characters is cut, and given as a string.'}
        existing_key: {type: string, description: 'With unique_violation, the key of the document that has the value.'}
        quota: {type: string, description: 'With quota_exceeded and rate_limited, the name of the limit, as in QuotaLimits, or `idempotency_keys`.'}
        usage: {description: 'With `quota`, how much of `limit` is used.', $ref: '#/components/schemas/Count'}
