# Copyright 2026 The Raftwire Authors
# SPDX-License-Identifier: Apache-2.0
#
# Scrapes the examples on their default ports. From the repository root:
#
#   prometheus --config.file=examples/prometheus.yml --storage.tsdb.path=target/prometheus
global:
  # The panels and alerts also work with the default of 1m, but the first lines take longer to appear.
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - ../metrics/transport/src/main/resources/META-INF/raftwire/alerts.yml

scrape_configs:
  # java -jar raftwire-etcd.jar cluster
  - job_name: etcd
    static_configs:
      - targets: ['127.0.0.1:2379', '127.0.0.1:12379', '127.0.0.1:22379']

  # java -jar raftwire-ledger.jar --ledger.id=1, and 2 and 3
  - job_name: ledger
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ['127.0.0.1:8081', '127.0.0.1:8082', '127.0.0.1:8083']
