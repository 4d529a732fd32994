"""The classes that programs call. Each method runs a flow; `_generated` has the operations and the async twins."""
