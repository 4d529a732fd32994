"""The `themis-admin` command line, for operating a cluster.

parser.py    the entry point, which imports only the module of the chosen subcommand
arguments.py  the flags that subcommands share
*_commands.py  the flags of the larger groups of subcommands; the other groups declare their own
client.py    HTTP client with failover between endpoints
cluster.py   subcommands that inspect and change a cluster
resharding.py  subcommands that add, remove, rebalance and verify shards
jobs.py      the subcommand that lists and controls jobs
job_following.py  waits for the job that a command has started
waiting.py   --wait: polls until an operation has completed
access.py    subcommands for users, grants, tokens and the access mode
namespaces.py  subcommands for namespaces
queries.py   the subcommand that lists slow statements
quotas.py    subcommands for quotas
audit.py     subcommands that read and verify the audit log
encryption.py  subcommands that report on encryption at rest and rotate keys
backup.py    subcommands for backups
backup_choice.py  which backup a restore takes
backup_keys.py  their flags for keys
certs.py     subcommands that issue certificates (offline)
confirmation.py  --yes, and the question that it skips
progress.py  the progress of a long command
output.py    table, wide, json and yaml output
"""

from themis_server.cli.admin.parser import main

__all__ = ["main"]
