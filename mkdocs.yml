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
  - Console:
      - console/index.md
      - console/reference.md
  - Concepts:
      - concepts/data-model.md
      - concepts/catalog.md
      - concepts/placement.md
      - concepts/versions.md
      - concepts/consistency.md
      - concepts/batches.md
      - concepts/glossary.md
  - Develop:
      - develop/python.md
      - develop/javascript.md
      - develop/java.md
      - develop/data-types.md
      - develop/aql.md
      - develop/aql-writes.md
      - develop/sql.md
      - develop/secondary-indexes.md
      - develop/geospatial-indexes.md
      - develop/schemas.md
      - develop/full-text-search.md
      - develop/vector-search.md
      - develop/graphs.md
      - develop/data-frames.md
      - develop/mcp.md
      - develop/langchain.md
      - develop/time-series.md
      - develop/influxdb-prometheus.md
      - develop/errors-and-retries.md
      - develop/import-export.md
      - develop/bulk-loading.md
      - develop/http.md
      - develop/write-your-own-sdk.md
      - develop/demo-data.md
  - Operate:
      - operate/install.md
      - operate/configure.md
      - operate/cluster.md
      - operate/sizing.md
      - operate/tls.md
      - operate/data-directory.md
      - operate/recovery.md
      - operate/disk-full.md
      - operate/quorum-loss.md
      - operate/etcd.md
      - operate/queries.md
      - operate/monitoring.md
      - operate/logs.md
      - operate/upgrade.md
  - Reference:
      - AQL, operations and functions: reference/aql.md
      - Optimizer rules: reference/optimizer-rules.md
      - HTTP API: reference/http-api.md
      - Errors: reference/errors.md
      - Limits: reference/limits.md
      - Configuration: reference/configuration.md
      - Metrics: reference/metrics.md
      - Commands: reference/cli.md
      - Python SDK: reference/python.md
      - JavaScript SDK: reference/javascript.md
      - Java SDK: reference/java.md
      - Features of the SDKs: reference/features.md
      - Conformance suite: reference/conformance.md
  - Internals:
      - Source tree: internals/index.md
      - The write and read paths: internals/paths.md
      - Data access: internals/data-access.md
      - Query execution: internals/queries.md
      - Replication: internals/replication.md
      - Cluster management: internals/cluster.md
      - Wire and disk compatibility: internals/versions.md
      - Scaling limits: internals/limits.md
      - The log and recovery: internals/log.md
      - Key layout: internals/keys.md
      - The state machine: internals/state-machine.md
      - The metadata store: internals/metadata.md
      - The HTTP server: internals/http-edge.md
      - The web console: internals/console.md
      - Testing: internals/testing.md
      - The simulator: internals/simulation.md
  - Decisions:
      - adr/index.md
      - 0001 Raft from raft-rs: adr/0001-raft-rs-through-pyo3.md
      - 0002 Two databases: adr/0002-two-databases.md
      - 0003 Versions from a hybrid clock: adr/0003-versions-from-a-hybrid-clock.md
      - 0004 Values stored ready to serve: adr/0004-values-ready-to-serve.md
      - 0005 Keys in uuid order: adr/0005-keys-in-uuid-order.md
      - 0006 One entry, many proposals: adr/0006-one-entry-many-proposals.md
      - 0007 A thread for the driver: adr/0007-a-thread-for-the-driver.md
      - 0008 Our own HTTP answer: adr/0008-our-own-http-answer.md
      - 0009 A transport of the SDK's own: adr/0009-sdk-transport.md
      - 0010 Our own code emitters: adr/0010-own-code-emitters.md
      - 0011 Idempotency in the replicated state: adr/0011-idempotency-in-the-state.md
      - 0012 Metadata is Raft group 0: adr/0012-metadata-is-group-0.md
      - 0013 A full disk is waited out: adr/0013-a-full-disk-is-waited-out.md
      - 0014 Locks without addresses: adr/0014-locks-without-addresses.md
      - 0015 Reserved attributes are refused: adr/0015-reserved-attributes.md
      - 0016 Leaders outside the epoch: adr/0016-leaders-outside-the-epoch.md
      - 0017 State machine below metadata: adr/0017-state-machine-below-metadata.md
      - 0018 An entity cache after all: adr/0018-an-entity-cache-after-all.md
      - 0019 An adapter is a process: adr/0019-an-adapter-is-a-process.md
      - "0020 node:http instead of fetch": adr/0020-node-http-instead-of-fetch.md
      - 0021 Integers in JavaScript: adr/0021-integers-in-javascript.md
      - 0022 java.net.http held tight: adr/0022-java-http-client-held-tight.md
      - 0023 Election time-outs by rank: adr/0023-election-timeouts.md
      - 0024 Idle groups sleep: adr/0024-quiescence.md
      - 0025 Snapshots are chunks of pairs: adr/0025-snapshots-as-chunks.md
      - 0026 One way into a cluster: adr/0026-one-way-into-a-cluster.md
      - 0027 Sessions are versions of shards: adr/0027-sessions-are-versions-of-shards.md
      - 0028 Streams on raw sockets: adr/0028-streams-on-raw-sockets.md
      - 0029 Rounds of leadership: adr/0029-rounds-of-leadership.md
      - 0030 Commits ride with entries: adr/0030-commits-ride-with-entries.md
      - 0031 Two releases in one cluster: adr/0031-two-releases-in-one-cluster.md
      - 0032 A lost majority is made up for by decree: adr/0032-recovery-by-decree.md
      - 0033 A connection answers its requests itself: adr/0033-requests-without-tasks.md
      - 0034 What an entry does changes by an entry: adr/0034-rules-begin-by-an-entry.md
      - 0035 Real nodes behind a proxy: adr/0035-real-nodes-behind-a-proxy.md
      - 0036 Each query has a process, which reads the files of its node: adr/0036-a-process-for-each-query.md
      - 0037 The server is one package: adr/0037-the-server-is-one-package.md
      - 0038 Vectors are searched in groups: adr/0038-vectors-in-groups.md
      - 0039 Files are read in a child process: adr/0039-files-are-read-by-the-sdk-in-a-child.md
      - 0040 The console is committed as it is built: adr/0040-the-console-is-committed-built.md
