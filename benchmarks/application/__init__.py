"""The workload of the `application` scenarios: a shop and a forum, as ThemisDB and PostgreSQL run them.

data       the collections and their indexes
requests   each request in AQL and in SQL
clients    sends requests to either system, and measures their CPU time
"""
