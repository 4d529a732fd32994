"""The handlers for the operations of the spec, one module per family.

Each class has `handlers()`: operationId -> coroutine function. A handler parses its call, calls the gateway and builds
a response. It holds no logic that another front end (a CLI, a binary protocol) would have to repeat.
"""
