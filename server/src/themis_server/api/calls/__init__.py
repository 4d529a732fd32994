"""A request as a call of one operation of the spec, with the parameters and headers that operations share.

Must not know: connections, the gate, or any particular handler.

    routes         maps paths to operations, and operations to the handlers that it is given
    call           a handler's input: validated parameters and body
    problems       errors as problem+json
    consistency    consistency parameters and session headers
    placement      the header that tells clients the placement keys
    acting_header  the header with which a caller acts for an end user
    metering       charges a request to the quotas of its namespaces
"""
