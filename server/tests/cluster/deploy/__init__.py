"""What `deploy/` supplies, run in containers: the systemd unit and the Helm chart."""
