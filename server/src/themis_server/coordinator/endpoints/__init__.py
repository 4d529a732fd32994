"""The endpoints that run AQL which the request does not contain, and the status of search indexes.

generated_queries     runs the AQL that the next two write
graph_search          traversals and shortest paths
vector_search         vector and hybrid search
saved_queries         runs a saved query for a GET request
search_index_status   what declared vector and full-text indexes cover, and their progress on every node
"""
