# The documentation's site: `./themis docs` shows it, `./themis docs --build` and `./themis test docs` build it strictly.
site_name: ThemisDB
site_description: One database for relational rows, documents, graphs, vectors and time series
copyright: Apache-2.0
docs_dir: docs
site_dir: .cache/site
use_directory_urls: true
strict: true

theme:
  name: material
  # No web fonts: the browser contacts only this site.
  font: false
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      toggle:
        icon: material/weather-night
        name: Dark
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      toggle:
        icon: material/weather-sunny
        name: Light
  features:
    - content.code.copy
    - navigation.indexes
    - navigation.sections
    - navigation.top
    - search.highlight
    - toc.follow

# Adds what typedoc and javadoc made: api/javascript/index.html and api/java/index.html.
hooks:
  - tools/apidocs/hook.py

plugins:
  - search
  - mkdocstrings:
      default_handler: python
      handlers:
        python:
          paths: [clients/python/src]
          options:
            docstring_style: google
            docstring_section_style: list
            heading_level: 3
            members_order: source
            merge_init_into_class: true
            separate_signature: true
            show_bases: true
            show_root_full_path: false
            show_root_heading: true
            show_source: false
            show_symbol_type_toc: true
            signature_crossrefs: true

markdown_extensions:
  - admonition
  - attr_list
  - tables
  - toc:
      permalink: true
  - pymdownx.highlight
  - pymdownx.superfences

validation:
  nav:
    omitted_files: warn
    not_found: warn
    absolute_links: warn
  links:
    not_found: warn
    absolute_links: warn
    unrecognized_links: warn
    anchors: warn

nav:
  - index.md
  - install.md
  - tutorial.md
  - coming-from.md
  - Console:
      - console/index.md
      - console/reference.md
  - Concepts:
      - concepts/data-model.md
      - concepts/catalog.md
      - concepts/placement.md
      - concepts/versions.md
      - concepts/consistency.md
      - concepts/isolation.md
      - concepts/batches.md
      - concepts/glossary.md
  - Develop:
      - develop/python.md
      - develop/javascript.md
      - develop/java.md
      - develop/sdks.md
      - develop/typed-handles.md
      - develop/data-types.md
      - develop/documents.md
      - develop/transactions.md
      - develop/scripts.md
      - develop/aql.md
      - develop/aql-writes.md
      - develop/sql-queries.md
      - develop/postgres-protocol.md
      - develop/sql.md
      - develop/secondary-indexes.md
      - develop/expression-indexes.md
      - develop/pagination.md
      - develop/query-optimization.md
      - develop/geospatial-indexes.md
      - develop/schemas.md
      - develop/schema-files.md
      - develop/migrations.md
      - develop/order-backend.md
      - develop/schema-changes.md
      - develop/multi-tenant.md
      - develop/search-box.md
      - develop/full-text-search.md
      - develop/vector-search.md
      - develop/graphs.md
      - develop/data-frames.md
      - develop/dashboards.md
      - develop/mcp.md
      - develop/langchain.md
      - develop/time-series.md
      - develop/influxdb-prometheus.md
      - develop/errors-and-retries.md
      - develop/changes.md
      - develop/change-images.md
      - develop/import-export.md
      - develop/copy-database.md
      - develop/bulk-loading.md
      - develop/http.md
      - develop/write-your-own-sdk.md
      - develop/demo-data.md
  - Operate:
      - operate/install.md
      - operate/configure.md
      - operate/cluster.md
      - operate/kubernetes.md
      - operate/processes.md
      - operate/sizing.md
      - operate/tls.md
      - operate/migration.md
      - operate/resharding.md
      - operate/jobs.md
      - operate/background-work.md
      - operate/overload.md
      - operate/tenants.md
      - operate/access.md
      - operate/quotas.md
      - operate/audit.md
      - operate/encryption.md
      - operate/history.md
      - operate/backup.md
      - operate/restore-tenants.md
      - operate/data-directory.md
      - operate/recovery.md
      - operate/repair.md
      - operate/disk-full.md
      - operate/quorum-loss.md
      - operate/standby.md
      - operate/etcd.md
      - operate/queries.md
      - operate/monitoring.md
      - operate/logs.md
      - operate/upgrade.md
  - Reference:
      - AQL, operations and functions: reference/aql.md
      - reference/aql-writes.md
      - reference/transactions.md
      - reference/consistency.md
      - reference/placement.md
      - reference/collections.md
      - reference/sdks.md
      - reference/themis-client.md
      - reference/documents.md
      - reference/schemas.md
      - reference/indexes.md
      - reference/search.md
      - reference/time-series.md
      - reference/sql-tables.md
      - reference/postgres-functions.md
      - reference/files.md
      - reference/access.md
      - reference/policies.md
      - reference/jobs.md
      - reference/quotas.md
      - reference/backups.md
      - reference/recovery.md
      - reference/upgrades.md
      - Optimizer rules: reference/optimizer-rules.md
      - HTTP API: reference/http-api.md
      - Errors: reference/errors.md
      - Limits: reference/limits.md
      - reference/database-copies.md
      - Backup format: reference/backup-format.md
      - Configuration: reference/configuration.md
      - Metrics: reference/metrics.md
      - reference/log-events.md
      - Commands: reference/cli.md
      - Python SDK: reference/python.md
      - JavaScript SDK: reference/javascript.md
      - Java SDK: reference/java.md
      - Features of the SDKs: reference/features.md
      - Conformance suite: reference/conformance.md
  - Internals:
      - Source tree: internals/index.md
      - The life of a PUT: internals/life-of-a-put.md
      - The life of a query: internals/life-of-a-query.md
      - The write and read paths: internals/paths.md
      - Data access: internals/data-access.md
      - Access control: internals/access.md
      - Row policies: internals/restrictions.md
      - SQL: internals/sql.md
      - Encryption at rest: internals/encryption.md
      - Transactions: internals/transactions.md
      - Write path: internals/write-path.md
      - Placement: internals/placement.md
      - Sorted runs: internals/sorted-runs.md
      - Replicated ingestion: internals/ingestion.md
      - Index builds: internals/index-builds.md
      - Range moves: internals/moves.md
      - Change images: internals/change-images.md
      - Large transactions: internals/large-transactions.md
      - The history: internals/history.md
      - Retained drops: internals/retained-drops.md
      - Cascades in batches: internals/cascades.md
      - Jobs: internals/jobs.md
      - Schema changes: internals/schema-changes.md
      - Conversion: internals/conversion.md
      - Space reclamation: internals/space.md
      - Query execution: internals/queries.md
      - Distributed queries: internals/distributed-queries.md
      - Derived files: internals/derived-files.md
      - Prepared statements: internals/prepared-statements.md
      - The planner: internals/planner.md
      - Ordered scans: internals/ordered-scans.md
      - Scatter-gather: internals/scatter-gather.md
      - Atomic reads: internals/atomic-reads.md
      - Replication: internals/replication.md
      - Cluster management: internals/cluster.md
      - Wire and disk compatibility: internals/versions.md
      - Scaling limits: internals/limits.md
      - The log and recovery: internals/log.md
      - RocksDB's settings and write stalls: internals/rocksdb.md
      - Key layout: internals/keys.md
      - The state machine: internals/state-machine.md
      - The metadata store: internals/metadata.md
      - The HTTP server: internals/http-edge.md
      - The web console: internals/console.md
      - Testing: internals/testing.md
      - Kinds of tests: internals/testers.md
      - The simulator: internals/simulation.md
  - Decisions:
      - adr/index.md
      - 0001 Raft is tikv/raft-rs behind a batched binding: adr/0001-raft-rs-through-pyo3.md
      - "0002 Two databases: a synced log and an unsynced state": adr/0002-two-databases.md
      - 0003 Versions from a hybrid clock: adr/0003-versions-from-a-hybrid-clock.md
      - 0004 Values stored ready to serve: adr/0004-values-ready-to-serve.md
      - 0005 Keys in uuid order: adr/0005-keys-in-uuid-order.md
      - 0006 One log entry batches all waiting proposals: adr/0006-one-entry-many-proposals.md
      - 0007 The Raft driver has its own thread: adr/0007-a-thread-for-the-driver.md
      - 0008 The HTTP server has its own response class: adr/0008-our-own-http-answer.md
      - 0009 themis-python has its own HTTP transport: adr/0009-sdk-transport.md
      - 0010 Our own code emitters: adr/0010-own-code-emitters.md
      - 0011 Idempotency records are replicated state: adr/0011-idempotency-in-the-state.md
      - 0012 Metadata is Raft group 0: adr/0012-metadata-is-group-0.md
      - 0013 A disk reserve, and retries on a full disk: adr/0013-a-full-disk-is-waited-out.md
      - 0014 Lock files hold hashes and no URLs: adr/0014-locks-without-addresses.md
      - 0015 _key, _id and _rev are rejected in documents: adr/0015-reserved-attributes.md
      - 0016 Shard leaders are not part of the epoch: adr/0016-leaders-outside-the-epoch.md
      - 0017 The state machine is layered below the metadata: adr/0017-state-machine-below-metadata.md
      - 0018 An entity cache in front of RocksDB: adr/0018-an-entity-cache-after-all.md
      - 0019 Conformance adapters are processes that exchange JSON lines: adr/0019-an-adapter-is-a-process.md
      - "0020 themis-js uses node:http, and fetch only in browsers": adr/0020-node-http-instead-of-fetch.md
      - 0021 JavaScript reads integers beyond 2^53 as BigInts: adr/0021-integers-in-javascript.md
      - 0022 themis-java uses java.net.http, without its implicit retries: adr/0022-java-http-client-held-tight.md
      - 0023 Election timeouts by rank: adr/0023-election-timeouts.md
      - 0024 Idle groups quiesce: adr/0024-quiescence.md
      - 0025 Snapshots are streamed as key-value chunks and ingested as SST files: adr/0025-snapshots-as-chunks.md
      - 0026 A cluster starts as one node that others join: adr/0026-one-way-into-a-cluster.md
      - 0027 A session is the highest version seen in each shard: adr/0027-sessions-are-versions-of-shards.md
      - 0028 Peer streams use raw sockets and ssl, not asyncio transports: adr/0028-streams-on-raw-sockets.md
      - 0029 One ReadIndex round covers all groups of a node: adr/0029-rounds-of-leadership.md
      - 0030 Piggybacked commits, and batched iterations under load: adr/0030-commits-ride-with-entries.md
      - "0031 Mixed releases: messages are versioned per peer, stored formats per cluster": adr/0031-two-releases-in-one-cluster.md
      - 0032 Quorum-loss recovery is offline and follows a plan: adr/0032-recovery-by-decree.md
      - 0033 Requests are handled without a task each: adr/0033-requests-without-tasks.md
      - 0034 A log entry activates each rules version: adr/0034-rules-begin-by-an-entry.md
      - 0035 Newer operations are tested on real nodes, behind a proxy: adr/0035-real-nodes-behind-a-proxy.md
      - 0036 Queries run in worker processes that read RocksDB's files: adr/0036-a-process-for-each-query.md
      - 0037 The server is one package: adr/0037-the-server-is-one-package.md
      - 0038 Vector search uses an IVF index: adr/0038-vectors-in-groups.md
      - 0039 Imports use the SDK's reader, in a child process: adr/0039-files-are-read-by-the-sdk-in-a-child.md
      - 0040 The built console is committed: adr/0040-the-console-is-committed-built.md
      - 0041 Transactions are optimistic, and keep no old versions: adr/0041-optimistic-two-phase-commit.md
      - 0042 A snapshot holds writes for a round trip: adr/0042-snapshots-hold-writes-briefly.md
      - 0043 Backups are logical, and restored through staging collections: adr/0043-logical-backups-through-staging-collections.md
      - 0044 A move copies rows into a live shard: adr/0044-moves-copy-into-live-shards.md
      - 0045 The entity cache protects its hot set: adr/0045-the-second-cache-level-holds-keys.md
      - 0046 Vector indexes keep our own IVF: adr/0046-our-own-vector-segments.md
      - 0047 Full-text search keeps our own index: adr/0047-our-own-inverted-index.md
      - 0048 A second RocksDB binding encrypts: adr/0048-a-second-rocksdb-binding-encrypts.md
      - 0049 The collection id encodes placement: adr/0049-the-collection-id-encodes-placement.md
      - 0052 One read barrier per node: adr/0052-one-read-barrier-per-node.md
      - 0053 Global indexes copy whole documents: adr/0053-global-indexes-copy-documents.md
      - 0054 Reads are validated by value: adr/0054-reads-are-validated-by-value.md
      - 0055 Statistics are read on demand: adr/0055-statistics-are-read-on-demand.md
      - 0058 One shard orders a namespace's change images: adr/0058-one-shard-orders-change-images.md
      - 0060 Background work is paced by the delay of requests: adr/0060-background-work-is-paced-by-request-delay.md
      - 0061 One registry runs all jobs: adr/0061-one-registry-runs-all-jobs.md
      - 0062 Bulk data travels as sorted runs: adr/0062-bulk-data-travels-as-sorted-runs.md
      - 0063 A script is one query plan: adr/0063-a-script-is-one-plan.md
      - 0064 Nodes with seeds wait for init: adr/0064-nodes-with-seeds-wait-for-init.md
      - 0065 A cluster starts with one shard, and splits by size and load: adr/0065-shards-follow-size-and-load.md
      - 0066 A standby site is part of the cluster: adr/0066-a-standby-is-part-of-the-cluster.md
      - 0067 Libraries do the plumbing: adr/0067-libraries-for-plumbing.md
      - 0071 Every number is a decimal: adr/0071-numbers-are-decimals.md
      - 0072 A large statement is one transaction: adr/0072-a-large-statement-is-one-transaction.md
      - 0075 Times are strings that compare by a key: adr/0075-times-are-strings-with-a-key.md
      - 0076 Small data is fully replicated: adr/0076-small-data-is-fully-replicated.md
      - 0077 Roles are privileges, by the names of collections: adr/0077-roles-are-privileges-by-collection.md
      - 0078 The store enforces row policies: adr/0078-the-store-enforces-row-policies.md
      - 0079 Shards keep before-images: adr/0079-shards-keep-before-images.md
      - 0080 Restore points hold writes briefly, and the slowest node first: adr/0080-restore-points-hold-writes-briefly.md
      - 0081 DuckDB runs SQL over Parquet copies: adr/0081-duckdb-runs-sql-over-parquet-copies.md
      - 0082 A drop detaches a name, and the history purges the data: adr/0082-a-drop-detaches-a-name.md
      - 0083 The PostgreSQL port compiles its dialect: adr/0083-the-postgresql-port-compiles-its-dialect.md
      - 0084 Replicas live in copysets: adr/0084-replicas-live-in-copysets.md
      - 0070 Strong reads are validated: adr/0070-strong-reads-are-validated.md
