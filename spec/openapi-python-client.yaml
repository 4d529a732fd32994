# For `openapi-python-client generate --config`. It knows no Protocol Buffers, and would omit Prometheus's operations.
content_type_overrides:
  application/x-protobuf: application/octet-stream
