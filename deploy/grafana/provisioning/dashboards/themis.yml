# Copy this file to /etc/grafana/provisioning/dashboards/, and the files of dashboards/ to the path named here.
apiVersion: 1
providers:
  - name: ThemisDB
    type: file
    options:
      path: /var/lib/grafana/dashboards
