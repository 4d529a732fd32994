"""Who may speak: certificates of nodes and clients, TLS between nodes, tokens to join.

Its one job is to make and to check proofs of identity. Invariant: a private key and a token never leave through a log
or an error message, and nothing here falls back to less than was asked for. Must not know: sockets, the topology, HTTP.

    names         what a certificate says about its holder (`themis://CLUSTER/node/NODE`)
    certificates  makes the cluster's CA and certificates of it; the only importer of `cryptography`
    text_files    reads files whatever byte order marks and line ends an editor gave them
    pem           PEM files into a TLS context, or which one cannot be used and why
    handshake     a handshake in memory
    tls           between nodes: TLS 1.3 with a certificate on both sides
    client_port   for clients; those that are refused are told why
    configured    tries out all files that a configuration names
    tokens        join tokens: made, kept as a hash, checked
"""
