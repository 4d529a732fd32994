# The server with encryption at rest, SQL, S3, Parquet and etcd, and the `themis` command. It runs without root.
# Build the wheels on a system whose glibc is not newer than that of BASE, then the image:
#   ./themis package server encryption python
#   docker build -f deploy/Dockerfile -t themis-server .
#
# By default a node listens on loopback only, so it needs the host's network. Only its own user and root get in without a
# token, which `docker exec CONTAINER themis-admin` creates (docs/operate/access.md):
#   docker run --network host -v themis:/var/lib/themis themis-server
# On any other address it generates a certificate and a one-time password, and prints how to log in:
#   docker run -e THEMIS_HTTP_HOST=0.0.0.0 -e THEMIS_HTTP_ADVERTISE=https://db1.example.org:8080 -p 8080:8080 -v themis:/var/lib/themis themis-server
#   docker exec CONTAINER cat data/first-login
# To use client certificates instead:
#   docker run --rm -v themis:/var/lib/themis themis-server certs dev --host db1.example.org
#   docker run -e CONFIGURATION_DIRECTORY=/var/lib/themis/certs/server -p 8080:8080 -v themis:/var/lib/themis themis-server
# Configure it with THEMIS_... variables or /etc/themis/themis.toml. The health check reads those, but not flags.
ARG BASE=debian:bookworm-slim

FROM $BASE AS runtime
RUN apt-get update && apt-get install -y --no-install-recommends python3 ca-certificates libseccomp2 && rm -rf /var/lib/apt/lists/*

FROM runtime AS build
RUN apt-get update && apt-get install -y --no-install-recommends python3-venv
COPY requirements/image.lock /src/
RUN python3 -m venv /opt/themis && /opt/themis/bin/pip install --no-cache-dir --require-hashes -r /src/image.lock
COPY dist/themis_*.whl /src/
# This fails if a wheel is missing, or if the lock file does not satisfy an extra.
RUN /opt/themis/bin/pip install --no-cache-dir --no-index --find-links /src \
    'themis-server[encryption,etcd,files,s3,sql]' 'themis-python[shell]'

FROM runtime
# The volumes of all releases belong to this id.
RUN groupadd --system --gid 999 themis && useradd --system --uid 999 --gid 999 --create-home --home-dir /var/lib/themis themis
COPY --from=build /opt/themis /opt/themis
# Docker allows ten seconds for a stop. If you raise the drain timeout, raise --stop-timeout too.
ENV PATH=/opt/themis/bin:/usr/local/bin:/usr/bin:/bin CONFIGURATION_DIRECTORY=/etc/themis THEMIS_LIMITS_DRAIN_TIMEOUT_S=5
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 999:999
VOLUME /var/lib/themis
WORKDIR /var/lib/themis
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD ["themis-server", "health"]
ENTRYPOINT ["themis-server"]
CMD ["start"]
