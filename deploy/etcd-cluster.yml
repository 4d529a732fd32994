# Three etcd members on one machine, to try `metadata.store = "etcd"` (docs/operate/etcd.md). Needs Compose 2.17 or later.
# The tests run these settings with real etcd processes, but NOT in containers: they have no container engine.
#
#   docker compose -f deploy/etcd-cluster.yml up -d
#   themis-server start --set metadata.store=etcd --set metadata.etcd_endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379
#
# There is no TLS, so the ports are published on loopback only. In production, use three machines and certificates.
name: themis-etcd

x-member: &member
  build:
    context: .
    dockerfile_inline: |
      FROM debian:bookworm-slim
      RUN apt-get update && apt-get install -y --no-install-recommends etcd-server etcd-client && rm -rf /var/lib/apt/lists/*
      USER etcd
  command: [etcd]
  restart: unless-stopped
  healthcheck: {test: [CMD, etcdctl, endpoint, health], interval: 10s}

x-settings: &settings
  ETCD_DATA_DIR: /var/lib/etcd/data
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
  # Every node report adds a revision; without compaction they fill etcd's quota.
  ETCD_AUTO_COMPACTION_RETENTION: 1h

services:
  etcd-1:
    <<: *member
    ports: ["127.0.0.1:2379:2379"]
    volumes: [etcd-1:/var/lib/etcd]
    environment:
      <<: *settings
      ETCD_NAME: etcd-1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-1:2380

  etcd-2:
    <<: *member
    ports: ["127.0.0.1:22379:2379"]
    volumes: [etcd-2:/var/lib/etcd]
    environment:
      <<: *settings
      ETCD_NAME: etcd-2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-2:2380

  etcd-3:
    <<: *member
    ports: ["127.0.0.1:32379:2379"]
    volumes: [etcd-3:/var/lib/etcd]
    environment:
      <<: *settings
      ETCD_NAME: etcd-3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-3:2380

volumes: {etcd-1: {}, etcd-2: {}, etcd-3: {}}
