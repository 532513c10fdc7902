# Add this to prometheus.yml. Set watch.metrics in skep.yaml to listen on another address.
scrape_configs:
  - job_name: skep
    static_configs:
      - targets: [127.0.0.1:9641]
