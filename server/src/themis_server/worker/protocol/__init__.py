"""The protocol between a node and its workers, which always run the same release.

messages                               commands, outcomes and reads, and their encoding
write_messages                         the requests of a query that writes
column_messages, statistics_messages   requests about column files and planner statistics
memory_messages                        requests for the memory of decrypted files
channel, replies                       the worker's end of the socket, and its decoders
"""
