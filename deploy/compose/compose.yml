# Three nodes in containers on one machine, for evaluation. Tests run these commands and settings, but not in containers.
#
#   ./themis package server encryption python
#   docker compose -f deploy/compose/compose.yml up --build
#   docker compose -f deploy/compose/compose.yml run --rm admin status
#
# The nodes serve HTTPS and require a client certificate. No port is published to the host.
x-image: &image
  build: {context: ../.., dockerfile: deploy/Dockerfile}
  image: themis-server

x-node: &node
  <<: *image
  depends_on: {certs: {condition: service_completed_successfully}}
  restart: on-failure
  stop_grace_period: 90s
  ulimits: {nofile: 65536}

# A one-off command needs no health check.
x-tool: &tool
  <<: *image
  healthcheck: {disable: true}

x-settings: &settings
  CONFIGURATION_DIRECTORY: /certs
  THEMIS_NODE_CLUSTER: compose
  THEMIS_NODE_DATA_DIR: /var/lib/themis/data
  THEMIS_CLUSTER_SEEDS: node-1:9080,node-2:9080,node-3:9080
  THEMIS_CLUSTER_SECRET_FILE: /certs/cluster-secret
  THEMIS_HTTP_HOST: 0.0.0.0
  THEMIS_PEER_HOST: 0.0.0.0
  THEMIS_HTTP_TLS_CLIENT_CA: /certs/ca.pem
  THEMIS_PEER_TLS_CA: /certs/ca.pem
  THEMIS_LIMITS_DRAIN_TIMEOUT_S: 20
  # For PostgreSQL clients, which need a client certificate too (docs/develop/postgres-protocol.md):
  # THEMIS_POSTGRES_PORT: 5432

services:
  # Creates the cluster secret, the CA, and certificates for the nodes and an administrator, unless they exist.
  # It also deletes the line `defaults`, which the compose.yml of release 0.7 wrote into the volume.
  certs:
    <<: *tool
    user: root
    volumes: [certs:/certs]
    entrypoint: [sh, -ec]
    command:
      - |
        test -f /certs/cluster-secret || themis-server keys new /certs/cluster-secret
        if ! test -f /certs/ca.pem; then
          themis-admin certs ca --dir /certs --cluster compose
          for node in node-1 node-2 node-3; do themis-admin certs node $$node --dir /certs --host $$node --host localhost; done
          themis-admin certs client admin --dir /certs
        fi
        if test -f /certs/themis.toml; then sed -i '/^defaults *=/d' /certs/themis.toml; fi
        chown -R themis /certs

  node-1:
    <<: *node
    volumes: [certs:/certs:ro, data-1:/var/lib/themis]
    environment:
      <<: *settings
      THEMIS_NODE_ID: node-1
      THEMIS_NODE_RACK: rack1
      THEMIS_HTTP_ADVERTISE: https://node-1:8080
      THEMIS_HTTP_TLS_CERT: /certs/node-1.pem
      THEMIS_HTTP_TLS_KEY: /certs/node-1-key.pem
      THEMIS_PEER_ADVERTISE: node-1:9080
      THEMIS_PEER_TLS_CERT: /certs/node-1.pem
      THEMIS_PEER_TLS_KEY: /certs/node-1-key.pem

  node-2:
    <<: *node
    volumes: [certs:/certs:ro, data-2:/var/lib/themis]
    environment:
      <<: *settings
      THEMIS_NODE_ID: node-2
      THEMIS_NODE_RACK: rack2
      THEMIS_HTTP_ADVERTISE: https://node-2:8080
      THEMIS_HTTP_TLS_CERT: /certs/node-2.pem
      THEMIS_HTTP_TLS_KEY: /certs/node-2-key.pem
      THEMIS_PEER_ADVERTISE: node-2:9080
      THEMIS_PEER_TLS_CERT: /certs/node-2.pem
      THEMIS_PEER_TLS_KEY: /certs/node-2-key.pem

  node-3:
    <<: *node
    volumes: [certs:/certs:ro, data-3:/var/lib/themis]
    environment:
      <<: *settings
      THEMIS_NODE_ID: node-3
      THEMIS_NODE_RACK: rack3
      THEMIS_HTTP_ADVERTISE: https://node-3:8080
      THEMIS_HTTP_TLS_CERT: /certs/node-3.pem
      THEMIS_HTTP_TLS_KEY: /certs/node-3-key.pem
      THEMIS_PEER_ADVERTISE: node-3:9080
      THEMIS_PEER_TLS_CERT: /certs/node-3.pem
      THEMIS_PEER_TLS_KEY: /certs/node-3-key.pem

  # Founds the cluster, unless it exists.
  init:
    <<: *tool
    depends_on: {node-1: {condition: service_started}}
    volumes: [certs:/certs:ro]
    environment: {THEMIS_ENDPOINT: "https://node-1:8080"}
    entrypoint: [themis-admin, init]
    command: [--secret-file=/certs/cluster-secret, --ca=/certs/ca.pem, --cert=/certs/admin.pem, --key=/certs/admin-key.pem]

  admin:
    <<: *tool
    profiles: [admin]
    depends_on: {node-1: {condition: service_started}}
    volumes: [certs:/certs:ro]
    environment: {THEMIS_ENDPOINT: "https://node-1:8080,https://node-2:8080,https://node-3:8080"}
    entrypoint: [sh, -c, 'exec themis-admin "$$@" --ca /certs/ca.pem --cert /certs/admin.pem --key /certs/admin-key.pem', admin]

volumes: {certs: {}, data-1: {}, data-2: {}, data-3: {}}
