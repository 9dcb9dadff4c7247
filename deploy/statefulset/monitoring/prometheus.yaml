# Scrapes the cluster of `cgctl dev up`. List your nodes' ops ports instead.
global:
  scrape_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: codegraph
    static_configs:
      - targets: [127.0.0.1:7603, 127.0.0.1:7613, 127.0.0.1:7623]
        labels: {codegraph_cluster: dev}
