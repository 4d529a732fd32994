"""Authentication of nodes and clients, and encryption at rest: certificates, TLS contexts, tokens and keys.

Invariants: no private key or token appears in a log or an error message, and nothing falls back to weaker security than
was configured. Knows nothing about sockets, the topology or HTTP.

    names         the identity in a certificate (`themis://CLUSTER/node/NODE`)
    certificates  creates the cluster's CA and issues certificates
    text_files    reads files regardless of byte order marks and line endings
    pem           loads PEM files into a TLS context, with precise errors
    handshake     an in-memory TLS handshake
    tls           mutual TLS 1.3 between nodes
    client_port   TLS for clients, with alerts for rejected handshakes
    preflight     checks all configured TLS files before startup
    tokens        generates and hashes sessions, API tokens and join tokens
    passwords     hashes and verifies passwords
    rights        principals, roles, grants, and what they allow
    master_keys   creates master and recovery keys, and loads them from a file or a command
    keyring       the file that holds the data keys, wrapped
    data_keys     the data keys in memory
    encrypted_files  the format of encrypted files, with a reader and a writer
    data_files    the one opener of files that may be encrypted
"""
