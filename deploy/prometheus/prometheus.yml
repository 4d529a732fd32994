# Prometheus for a ThemisDB cluster. The job must be called "themis": the alerts look for it.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - themis.rules.yml

# Without an Alertmanager, alerts appear only in the Prometheus UI.
alerting:
  alertmanagers:
    - static_configs:
        - targets: []  # ["127.0.0.1:9093"]

scrape_configs:
  - job_name: themis
    static_configs:
      # List every node and process, including read replicas. These are the ports of `./themis cluster up`.
      - targets: ["127.0.0.1:8080", "127.0.0.1:8081", "127.0.0.1:8082"]
        labels: {cluster: themis}
    # Unless Prometheus runs as the nodes' user, it needs a read-only token of an operator:
    # authorization: {credentials_file: /etc/prometheus/themis-token}
    # For nodes that serve HTTPS and require a client certificate:
    #   themis-admin certs client prometheus --into /etc/prometheus/themis
    #   chown -R prometheus: /etc/prometheus/themis
    # scheme: https
    # tls_config:
    #   ca_file: /etc/prometheus/themis/ca.pem
    #   cert_file: /etc/prometheus/themis/prometheus.pem
    #   key_file: /etc/prometheus/themis/prometheus-key.pem
