"""The client port: accepts connections, reads requests from them and writes the responses.

Must not know: the `Edge`, which it reaches only as a `Dispatcher`, and the handlers.

    listener      accepts connections, up to the file descriptor limit
    connection    one HTTP/1.1 connection: timeouts, header limits, flow control
    multiplexer   several requests that arrive in the body of one
    dispatcher    what connections and the multiplexer need of the edge
    waiting_port  answers on the port while the node waits for its cluster
"""
