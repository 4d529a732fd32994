# The server without its extras, built from the sources, so the host needs only Docker:
#   docker build -f deploy/compose/Dockerfile -t themis-server .
# It runs like the production image, ../Dockerfile, and the two can share volumes.
FROM rust:1-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends python3 python3-venv && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY requirements requirements
COPY spec spec
COPY clients/python clients/python
COPY server server
RUN python3 -m venv /opt/themis \
    && /opt/themis/bin/pip install --no-cache-dir --require-hashes -r requirements/runtime.lock \
    && /opt/themis/bin/pip install --no-cache-dir --no-deps ./clients/python ./server

FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3 && rm -rf /var/lib/apt/lists/* \
    && useradd --system --create-home --home-dir /var/lib/themis themis
COPY --from=build /opt/themis /opt/themis
ENV PATH=/opt/themis/bin:$PATH CONFIGURATION_DIRECTORY=/etc/themis THEMIS_LIMITS_DRAIN_TIMEOUT_S=5
USER themis
VOLUME /var/lib/themis
WORKDIR /var/lib/themis
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD ["themis-server", "health"]
ENTRYPOINT ["themis-server"]
CMD ["start"]
