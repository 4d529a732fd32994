"""What `db.admin` is.

Generated from spec/ by `python -m tools.codegen`: do not edit.
"""

from themis.async_client import AsyncThemisClient
from themis.client import ThemisClient

__all__ = ["Admin", "AsyncAdmin"]


class Admin:
    """The administrative methods of `ThemisClient`, without `admin_`."""

    def __init__(self, client: ThemisClient) -> None:
        self.list_namespaces = client.list_namespaces
        """List the namespaces."""
        self.create_namespace = client.create_namespace
        """Create a namespace."""
        self.get_namespace = client.get_namespace
        """Describe a namespace."""
        self.alter_namespace = client.alter_namespace
        """Change the options of a namespace."""
        self.drop_namespace = client.drop_namespace
        """Drop a namespace."""
        self.get_placement = client.get_placement
        """Show the placement of a namespace, and the progress of its conversion."""
        self.set_placement = client.set_placement
        """Convert a namespace to another placement."""
        self.cancel_conversion = client.cancel_conversion
        """Cancel the conversion of a namespace."""
        self.list_collections = client.list_collections
        """List the collections of a namespace."""
        self.create_collection = client.create_collection
        """Create a collection."""
        self.get_collection = client.get_collection
        """Describe a collection."""
        self.alter_collection = client.alter_collection
        """Change the options of a collection."""
        self.drop_collection = client.drop_collection
        """Drop a collection with its data."""
        self.truncate_collection = client.truncate_collection
        """Remove all entities of a collection."""
        self.rename_collection = client.rename_collection
        """Rename a collection."""
        self.list_indexes = client.list_indexes
        """List the indexes of a collection."""
        self.create_index = client.create_index
        """Create an index."""
        self.get_index = client.get_index
        """Describe an index."""
        self.drop_index = client.drop_index
        """Drop an index."""
        self.verify_index = client.verify_index
        """Verify an index against the documents."""
        self.sample_fields = client.sample_fields
        """Sample documents to discover their fields."""
        self.get_schema = client.get_schema
        """Describe the schema of a collection."""
        self.set_schema = client.set_schema
        """Set the schema of a collection."""
        self.drop_schema = client.drop_schema
        """Drop the schema of a collection."""
        self.list_schema_changes = client.list_schema_changes
        """List the schema changes of a namespace."""
        self.start_schema_change = client.start_schema_change
        """Change many collections and graphs, all or nothing."""
        self.get_schema_change = client.get_schema_change
        """Get the state or the outcome of a schema change."""
        self.commit_schema_change = client.commit_schema_change
        """End the loading of a schema change."""
        self.list_graphs = client.list_graphs
        """List the graphs of a namespace."""
        self.create_graph = client.create_graph
        """Create a graph."""
        self.list_saved_queries = client.list_saved_queries
        """List the saved queries of a namespace."""
        self.save_query = client.save_query
        """Create or replace a saved query."""
        self.drop_saved_query = client.drop_saved_query
        """Drop a saved query."""
        self.get_graph = client.get_graph
        """Describe a graph."""
        self.drop_graph = client.drop_graph
        """Drop a graph."""
        self.downsample_points = client.downsample_points
        """Downsample points into another collection."""
        self.list_downsampling_rules = client.list_downsampling_rules
        """List the downsampling rules of a namespace."""
        self.create_downsampling_rule = client.create_downsampling_rule
        """Keep a collection up to date with aggregates of another."""
        self.drop_downsampling_rule = client.drop_downsampling_rule
        """Drop a downsampling rule."""
        self.running_queries = client.running_queries
        """List the running queries."""
        self.stop_query = client.stop_query
        """Stop a query."""
        self.detached_queries = client.detached_queries
        """List the running and recently finished detached queries."""
        self.start_query = client.start_query
        """Start a query that runs detached from its connection."""
        self.query_status = client.query_status
        """Get the progress or the outcome of a detached query."""
        self.query_rows = client.query_rows
        """Get the rows of a detached query that has succeeded."""
        self.slow_queries = client.slow_queries
        """List recent slow queries."""
        self.create_export = client.create_export
        """Create a download URL for a query's rows."""
        self.create_import = client.create_import
        """Create a file import."""
        self.get_import = client.get_import
        """Get the status of an import."""
        self.delete_import = client.delete_import
        """Delete an import and its file."""
        self.send_import_part = client.send_import_part
        """Upload a part of an import's file."""
        self.preview_import = client.preview_import
        """Start previewing an import."""
        self.start_import = client.start_import
        """Start loading the rows of an import."""
        self.cancel_import = client.cancel_import
        """Cancel an import's work in progress."""
        self.list_import_rejects = client.list_import_rejects
        """List the rejected rows of an import."""
        self.list_jobs = client.list_jobs
        """List the unfinished and the recently finished jobs."""
        self.get_job = client.get_job
        """Get the progress or the outcome of a job."""
        self.pause_job = client.pause_job
        """Pause a job."""
        self.resume_job = client.resume_job
        """Resume a paused job."""
        self.cancel_job = client.cancel_job
        """Cancel a job."""
        self.version = client.version
        """Get the server's version and features."""
        self.topology = client.admin_topology
        """List the shards for administration."""
        self.metrics = client.admin_metrics
        """Get a node's metrics for a dashboard."""
        self.history = client.admin_history
        """Get the metrics history of all nodes."""
        self.status = client.admin_status
        """Get the cluster status."""
        self.nodes = client.admin_nodes
        """List the nodes."""
        self.node = client.admin_node
        """Describe a node."""
        self.remove_node = client.admin_remove_node
        """Remove a node from the cluster."""
        self.drain_node = client.admin_drain_node
        """Drain a node."""
        self.undrain_node = client.admin_undrain_node
        """Cancel the draining of a node."""
        self.shards = client.admin_shards
        """List the shards with their replicas."""
        self.shard = client.admin_shard
        """Describe a shard."""
        self.transfer_leader = client.admin_transfer_leader
        """Transfer the leadership of a shard."""
        self.replace_replica = client.admin_replace_replica
        """Move a replica of a shard to another node."""
        self.set_replicas = client.admin_set_replicas
        """Set the replication factor."""
        self.get_login_methods = client.get_login_methods
        """Describe how one can log in."""
        self.who_am_i = client.who_am_i
        """Describe the caller and its rights."""
        self.list_users = client.list_users
        """List the users."""
        self.create_user = client.create_user
        """Create a user."""
        self.remove_user = client.remove_user
        """Remove a user."""
        self.set_password = client.set_password
        """Set the password of a user."""
        self.list_grants = client.list_grants
        """List the grants."""
        self.grant_role = client.grant_role
        """Give a user a role."""
        self.revoke_role = client.revoke_role
        """Take a role from a user."""
        self.list_tokens = client.list_tokens
        """List sessions and API tokens."""
        self.create_token = client.create_token
        """Create an API token."""
        self.revoke_token = client.revoke_token
        """Revoke a session or an API token."""
        self.set_access_mode = client.set_access_mode
        """Set the access mode of the cluster."""
        self.list_refusals = client.list_refusals
        """List what was refused, or would have been."""
        self.list_quotas = client.list_quotas
        """List the quotas, with their usage."""
        self.get_quota = client.get_quota
        """Show the quota and the usage of a namespace."""
        self.set_quota = client.set_quota
        """Set the quota of a namespace."""
        self.clear_quota = client.clear_quota
        """Remove the quota of a namespace."""
        self.list_audit_events = client.list_audit_events
        """Read the audit log."""
        self.verify_audit_log = client.verify_audit_log
        """Verify the hash chains of the audit log."""
        self.join_tokens = client.admin_join_tokens
        """List the join tokens."""
        self.create_join_token = client.admin_create_join_token
        """Create a join token."""
        self.revoke_join_token = client.admin_revoke_join_token
        """Revoke a join token."""
        self.health = client.health
        """Check whether a node accepts requests."""


class AsyncAdmin:
    """The administrative methods of `AsyncThemisClient`, without `admin_`."""

    def __init__(self, client: AsyncThemisClient) -> None:
        self.list_namespaces = client.list_namespaces
        """List the namespaces."""
        self.create_namespace = client.create_namespace
        """Create a namespace."""
        self.get_namespace = client.get_namespace
        """Describe a namespace."""
        self.alter_namespace = client.alter_namespace
        """Change the options of a namespace."""
        self.drop_namespace = client.drop_namespace
        """Drop a namespace."""
        self.get_placement = client.get_placement
        """Show the placement of a namespace, and the progress of its conversion."""
        self.set_placement = client.set_placement
        """Convert a namespace to another placement."""
        self.cancel_conversion = client.cancel_conversion
        """Cancel the conversion of a namespace."""
        self.list_collections = client.list_collections
        """List the collections of a namespace."""
        self.create_collection = client.create_collection
        """Create a collection."""
        self.get_collection = client.get_collection
        """Describe a collection."""
        self.alter_collection = client.alter_collection
        """Change the options of a collection."""
        self.drop_collection = client.drop_collection
        """Drop a collection with its data."""
        self.truncate_collection = client.truncate_collection
        """Remove all entities of a collection."""
        self.rename_collection = client.rename_collection
        """Rename a collection."""
        self.list_indexes = client.list_indexes
        """List the indexes of a collection."""
        self.create_index = client.create_index
        """Create an index."""
        self.get_index = client.get_index
        """Describe an index."""
        self.drop_index = client.drop_index
        """Drop an index."""
        self.verify_index = client.verify_index
        """Verify an index against the documents."""
        self.sample_fields = client.sample_fields
        """Sample documents to discover their fields."""
        self.get_schema = client.get_schema
        """Describe the schema of a collection."""
        self.set_schema = client.set_schema
        """Set the schema of a collection."""
        self.drop_schema = client.drop_schema
        """Drop the schema of a collection."""
        self.list_schema_changes = client.list_schema_changes
        """List the schema changes of a namespace."""
        self.start_schema_change = client.start_schema_change
        """Change many collections and graphs, all or nothing."""
        self.get_schema_change = client.get_schema_change
        """Get the state or the outcome of a schema change."""
        self.commit_schema_change = client.commit_schema_change
        """End the loading of a schema change."""
        self.list_graphs = client.list_graphs
        """List the graphs of a namespace."""
        self.create_graph = client.create_graph
        """Create a graph."""
        self.list_saved_queries = client.list_saved_queries
        """List the saved queries of a namespace."""
        self.save_query = client.save_query
        """Create or replace a saved query."""
        self.drop_saved_query = client.drop_saved_query
        """Drop a saved query."""
        self.get_graph = client.get_graph
        """Describe a graph."""
        self.drop_graph = client.drop_graph
        """Drop a graph."""
        self.downsample_points = client.downsample_points
        """Downsample points into another collection."""
        self.list_downsampling_rules = client.list_downsampling_rules
        """List the downsampling rules of a namespace."""
        self.create_downsampling_rule = client.create_downsampling_rule
        """Keep a collection up to date with aggregates of another."""
        self.drop_downsampling_rule = client.drop_downsampling_rule
        """Drop a downsampling rule."""
        self.running_queries = client.running_queries
        """List the running queries."""
        self.stop_query = client.stop_query
        """Stop a query."""
        self.detached_queries = client.detached_queries
        """List the running and recently finished detached queries."""
        self.start_query = client.start_query
        """Start a query that runs detached from its connection."""
        self.query_status = client.query_status
        """Get the progress or the outcome of a detached query."""
        self.query_rows = client.query_rows
        """Get the rows of a detached query that has succeeded."""
        self.slow_queries = client.slow_queries
        """List recent slow queries."""
        self.create_export = client.create_export
        """Create a download URL for a query's rows."""
        self.create_import = client.create_import
        """Create a file import."""
        self.get_import = client.get_import
        """Get the status of an import."""
        self.delete_import = client.delete_import
        """Delete an import and its file."""
        self.send_import_part = client.send_import_part
        """Upload a part of an import's file."""
        self.preview_import = client.preview_import
        """Start previewing an import."""
        self.start_import = client.start_import
        """Start loading the rows of an import."""
        self.cancel_import = client.cancel_import
        """Cancel an import's work in progress."""
        self.list_import_rejects = client.list_import_rejects
        """List the rejected rows of an import."""
        self.list_jobs = client.list_jobs
        """List the unfinished and the recently finished jobs."""
        self.get_job = client.get_job
        """Get the progress or the outcome of a job."""
        self.pause_job = client.pause_job
        """Pause a job."""
        self.resume_job = client.resume_job
        """Resume a paused job."""
        self.cancel_job = client.cancel_job
        """Cancel a job."""
        self.version = client.version
        """Get the server's version and features."""
        self.topology = client.admin_topology
        """List the shards for administration."""
        self.metrics = client.admin_metrics
        """Get a node's metrics for a dashboard."""
        self.history = client.admin_history
        """Get the metrics history of all nodes."""
        self.status = client.admin_status
        """Get the cluster status."""
        self.nodes = client.admin_nodes
        """List the nodes."""
        self.node = client.admin_node
        """Describe a node."""
        self.remove_node = client.admin_remove_node
        """Remove a node from the cluster."""
        self.drain_node = client.admin_drain_node
        """Drain a node."""
        self.undrain_node = client.admin_undrain_node
        """Cancel the draining of a node."""
        self.shards = client.admin_shards
        """List the shards with their replicas."""
        self.shard = client.admin_shard
        """Describe a shard."""
        self.transfer_leader = client.admin_transfer_leader
        """Transfer the leadership of a shard."""
        self.replace_replica = client.admin_replace_replica
        """Move a replica of a shard to another node."""
        self.set_replicas = client.admin_set_replicas
        """Set the replication factor."""
        self.get_login_methods = client.get_login_methods
        """Describe how one can log in."""
        self.who_am_i = client.who_am_i
        """Describe the caller and its rights."""
        self.list_users = client.list_users
        """List the users."""
        self.create_user = client.create_user
        """Create a user."""
        self.remove_user = client.remove_user
        """Remove a user."""
        self.set_password = client.set_password
        """Set the password of a user."""
        self.list_grants = client.list_grants
        """List the grants."""
        self.grant_role = client.grant_role
        """Give a user a role."""
        self.revoke_role = client.revoke_role
        """Take a role from a user."""
        self.list_tokens = client.list_tokens
        """List sessions and API tokens."""
        self.create_token = client.create_token
        """Create an API token."""
        self.revoke_token = client.revoke_token
        """Revoke a session or an API token."""
        self.set_access_mode = client.set_access_mode
        """Set the access mode of the cluster."""
        self.list_refusals = client.list_refusals
        """List what was refused, or would have been."""
        self.list_quotas = client.list_quotas
        """List the quotas, with their usage."""
        self.get_quota = client.get_quota
        """Show the quota and the usage of a namespace."""
        self.set_quota = client.set_quota
        """Set the quota of a namespace."""
        self.clear_quota = client.clear_quota
        """Remove the quota of a namespace."""
        self.list_audit_events = client.list_audit_events
        """Read the audit log."""
        self.verify_audit_log = client.verify_audit_log
        """Verify the hash chains of the audit log."""
        self.join_tokens = client.admin_join_tokens
        """List the join tokens."""
        self.create_join_token = client.admin_create_join_token
        """Create a join token."""
        self.revoke_join_token = client.admin_revoke_join_token
        """Revoke a join token."""
        self.health = client.health
        """Check whether a node accepts requests."""
