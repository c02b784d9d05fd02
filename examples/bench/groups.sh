#!/usr/bin/env bash
# Copyright 2026 The Raftwire Authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs the benchmarks of many groups in about 30 minutes. Arguments are passed to each run.
# WARMUP is the longest warm-up in seconds. Dragonboat requires Go. First build with:
#
#   mvn -q package -DskipTests -Pcontenders -pl examples/bench,:sofajraft,:ratis -am
set -u

jar=$(dirname "$0")/target/raftwire-bench.jar
status=0
for run in 1 10 "1000 --failover" "10000 --restart" 100 "100 --contenders sofajraft" "100 --contenders ratis"; do
  # shellcheck disable=SC2086 # a run is several arguments
  java -jar "$jar" groups --groups $run --in-flight 1024 --warmup "${WARMUP:-30}" "$@" || status=1
done
for groups in 100 1000; do
  java -jar "$jar" groups --groups $groups --contenders raftwire,raftwire-tuned,dragonboat --per-group 1,8,32 --rate 2000 \
    --warmup "${WARMUP:-90}" "$@" || status=1
done
exit $status
