"""Authentication of nodes and clients: certificates, TLS contexts and join tokens.

Invariants: no private key or token appears in a log or an error message, and nothing falls back to weaker security than
was configured. Knows nothing about sockets, the topology or HTTP.

    names         the identity in a certificate (`themis://CLUSTER/node/NODE`)
    certificates  creates the cluster's CA and issues certificates; the only importer of `cryptography`
    text_files    reads files regardless of byte order marks and line endings
    pem           loads PEM files into a TLS context, with precise errors
    handshake     an in-memory TLS handshake
    tls           mutual TLS 1.3 between nodes
    client_port   TLS for clients, with alerts for rejected handshakes
    preflight     checks all configured TLS files before startup
    tokens        generates and hashes sessions, API tokens and join tokens
    passwords     hashes and verifies passwords
    rights        principals, roles, grants, and what they allow
"""
