# An image of one node, built from the source tree: docker build -f deploy/compose/Dockerfile -t themis-server .
# NOT BUILT where this tree is tested: there is no container engine there. What it runs is run there without one.
#
# By default a node is open and listens on loopback only, so it needs the network of the machine:
#   docker run --network host -v themis:/var/lib/themis themis-server
# On a network of its own it generates a certificate and a one-time password, and prints how to log in:
#   docker run -e THEMIS_HTTP_HOST=0.0.0.0 -e THEMIS_HTTP_ADVERTISE=https://db1.example.org:8080 -p 8080:8080 -v themis:/var/lib/themis themis-server
#   docker exec CONTAINER cat data/first-login
# Or with client certificates:
#   docker run --rm -v themis:/var/lib/themis themis-server certs dev --host db1.example.org
#   docker run -e CONFIGURATION_DIRECTORY=/var/lib/themis/certs/server -p 8080:8080 -v themis:/var/lib/themis themis-server
# Settings come from THEMIS_... variables and /etc/themis/themis.toml: then the health check knows them, too.
FROM rust:1-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends python3 python3-venv && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY requirements requirements
COPY spec spec
COPY clients/python clients/python
COPY server server
# What others wrote, by hash; then our own two packages, of which the server has a part that is compiled.
RUN python3 -m venv /opt/themis \
    && /opt/themis/bin/pip install --no-cache-dir --require-hashes -r requirements/runtime.lock \
    && /opt/themis/bin/pip install --no-cache-dir --no-deps ./clients/python ./server

FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3 && rm -rf /var/lib/apt/lists/* \
    && useradd --system --create-home --home-dir /var/lib/themis themis
COPY --from=build /opt/themis /opt/themis
# A container gets ten seconds to stop. Give it more (--stop-timeout), and the node may take longer, too.
ENV PATH=/opt/themis/bin:$PATH CONFIGURATION_DIRECTORY=/etc/themis THEMIS_LIMITS_DRAIN_TIMEOUT_S=5
USER themis
VOLUME /var/lib/themis
WORKDIR /var/lib/themis
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD ["themis-server", "health"]
ENTRYPOINT ["themis-server"]
CMD ["start"]
