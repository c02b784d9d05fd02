# Copyright 2026 The Raftwire Authors
# SPDX-License-Identifier: Apache-2.0
#
# Prometheus alert rules for the meters of MeterNames.RAFTWIRE, MemberMeter, NodeMeter and HostMeter.
# The annotation "runbook" is a path in Raftwire's repository.
# A summary names both ends of a link by id. The label "instance" has the address of the member "local".
#
# The rules work with scrapes or pushes at any interval of up to a minute, so a window is at least 2m.
# A rate stays above 0 for one window after its cause has stopped. With a window of 3m and "for: 5m",
# a single burst raises no alert, and neither does a restart that takes less than two minutes.
#
# Some rules excuse a fault that looks like a join or a rolling restart. An outage can look like that
# for ever, so the excuse ends after 45 minutes: <fault> unless (<excuse> unless <45 minutes of fault>).
# A subquery [1h:1m] counts those minutes. min_over_time would take a new series for a lasting fault.
groups:
  - name: raftwire
    rules:
      # A peer in a crash loop returns before "for" has passed, so five losses in an hour count too.
      # OTLP does not mark the end of a series, so a removed peer's last value would hold for 5 minutes.
      # A member that does not vote may have been removed. If it is a learner, the voters report the link.
      - alert: RaftwirePeerInactive
        expr: |
          (raftwire_peer_active == 0 or changes(raftwire_peer_active[1h]) > 8 and changes(raftwire_peer_active[15m]) > 0)
          and present_over_time(raftwire_peer_active[2m])
          unless on (job, instance) (raftwire_member_local unless on (job, instance) raftwire_member_local * raftwire_member_voter == 1)
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.local }} has no connection to {{ $labels.peer }}"
          description: "No stream is open and no request succeeds, or the connection was lost five times within an hour. The cluster has no leader if a majority of its members cannot reach each other. For the cause, see raftwire_peer_disconnects_total by reason, or the log."
          runbook: "core/docs/alerts.md#raftwirepeerinactive"
      - alert: RaftwirePeerFlapping
        expr: sum by (job, instance, local, peer, channel, direction) (increase(raftwire_opened_streams_total[5m])) > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.channel }} stream ({{ $labels.direction }}) between {{ $labels.local }} and {{ $labels.peer }} keeps reconnecting"
          description: "{{ $value | humanize }} reconnects in 5 minutes. For the cause, see raftwire_closed_streams_total by reason."
          runbook: "core/docs/alerts.md#raftwirepeerflapping"
      - alert: RaftwireMessagesDropped
        expr: sum by (job, instance, local, peer, reason) (rate(raftwire_dropped_messages_total{reason!~"superseded|removed|unknown-group"}[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.local }} is dropping messages for {{ $labels.peer }} ({{ $labels.reason }})"
          description: "{{ $value | humanize }} per second. Raft retransmits, but commit latency increases."
          runbook: "core/docs/alerts.md#raftwiremessagesdropped"
      # The thresholds of this alert and the next are bounds of buckets. A value between two bounds is a guess.
      - alert: RaftwireQueueSlow
        expr: histogram_quantile(0.99, sum by (job, instance, local, peer, channel, le) (rate(raftwire_queue_time_seconds_bucket[3m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Messages from {{ $labels.local }} to {{ $labels.peer }} are queued for more than 500 ms on {{ $labels.channel }}"
          description: "The peer or the network cannot keep up with the send rate. Delayed heartbeats can trigger an election."
          runbook: "core/docs/alerts.md#raftwirequeueslow"
      - alert: RaftwireRoundTripSlow
        expr: histogram_quantile(0.99, sum by (job, instance, local, peer, channel, le) (rate(raftwire_probe_rtt_seconds_bucket[3m]))) > 0.15
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The round-trip time from {{ $labels.local }} to {{ $labels.peer }} exceeds 150 ms"
          description: "99th percentile over 3 minutes, on the connections of the {{ $labels.channel }} channel."
          runbook: "core/docs/alerts.md#raftwireroundtripslow"
      - alert: RaftwireProbesFailing
        expr: sum by (job, instance, local, peer, channel) (rate(raftwire_probe_failures_total[3m])) > 0
        for: 5m
        labels:
          severity: info
        annotations:
          summary: "Probes from {{ $labels.local }} to {{ $labels.peer }} are failing"
          description: "On the connections of the {{ $labels.channel }} channel."
          runbook: "core/docs/alerts.md#raftwireprobesfailing"
      - alert: RaftwireClocksDiffer
        expr: abs(raftwire_clock_difference_seconds) > 1
        for: 5m
        labels:
          severity: info
        annotations:
          summary: "The clocks of {{ $labels.local }} and {{ $labels.peer }} differ by {{ $value | humanizeDuration }}"
          description: "Raft does not depend on synchronized clocks, but leases, log timestamps and certificate validation may."
          runbook: "core/docs/alerts.md#raftwireclocksdiffer"
      # From the second failure on, unless a transfer has succeeded or the peer was removed. A busy host only defers a transfer.
      # The function increase extrapolates, so it can turn one failure into two.
      - alert: RaftwireSnapshotsFailing
        expr: |
          sum by (job, instance, local, peer, reason) (raftwire_snapshot_failures_total{reason!="busy"} - min_over_time(raftwire_snapshot_failures_total[15m])) > 1
          unless on (job, instance, peer) (
            increase(raftwire_snapshot_duration_seconds_count[15m]) > 0
            unless on (job, instance, peer) count_over_time((increase(raftwire_snapshot_failures_total{reason!="busy"}[10m]) > 0)[1h:1m]) >= 45
          )
          unless on (job, instance, peer) (present_over_time(raftwire_peer_active[15m]) unless present_over_time(raftwire_peer_active[2m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Snapshot transfers between {{ $labels.local }} and {{ $labels.peer }} are failing ({{ $labels.reason }})"
          description: "{{ $value | humanize }} failures in 15 minutes. A member that needs a snapshot cannot catch up until a transfer succeeds."
          runbook: "core/docs/alerts.md#raftwiresnapshotsfailing"
      - alert: RaftwireInboundStalled
        expr: min_over_time(raftwire_inbound_stalled[2m]) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not consuming inbound messages"
          description: "The inbound flux has no demand or no subscriber, so the transport stops reading and the peers' lanes fill up."
          runbook: "core/docs/alerts.md#raftwireinboundstalled"
      - alert: RaftwireCertificateExpires
        # Without the second condition, it would always fire for a short-lived certificate.
        expr: raftwire_certificate_expiry_seconds < 7 * 86400 unless raftwire_certificate_expiry_seconds >= raftwire_certificate_validity_seconds / 4
        labels:
          severity: warning
        annotations:
          summary: "Certificate {{ $labels.certificate }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "TLS handshakes with peers fail once it has expired."
          runbook: "core/docs/alerts.md#raftwirecertificateexpires"
      # A failed reload is repeated. A single failure, as while the files are being replaced, raises no alert.
      - alert: RaftwireCertificateReloadFailing
        expr: increase(raftwire_certificate_reloads_total{outcome="failure"}[10m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot load its changed certificates"
          description: "It keeps using the previous certificates, but would fail to restart. The log names the file and the problem."
          runbook: "core/docs/alerts.md#raftwirecertificatereloadfailing"
      # Not the number of such groups: among thousands, a different one may be electing at each scrape.
      - alert: RaftwireGroupsWithoutLeader
        expr: raftwire_host_leaderless_time_seconds > 30
        labels:
          severity: critical
        annotations:
          summary: "A group on {{ $labels.instance }} has had no leader for {{ $value | humanizeDuration }}"
          description: "This host cannot reach a majority of the group's members, so it serves no writes or linearizable reads for it. For the number of such groups, see raftwire_host_leaderless_groups."
          runbook: "core/docs/alerts.md#raftwiregroupswithoutleader"
      - alert: RaftwireGroupsFailed
        expr: raftwire_host_failed_groups > 0
        labels:
          severity: warning
        annotations:
          summary: "Errors have stopped {{ $value }} of the groups on {{ $labels.instance }}"
          description: "Each has one replica fewer until it is started again. The log names the groups and the causes."
          runbook: "core/docs/alerts.md#raftwiregroupsfailed"
      - alert: RaftwireGroupsStopped
        expr: raftwire_host_stopped_groups > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} of the groups have no quorum, as seen from {{ $labels.instance }}"
          description: "They serve no writes or linearizable reads. raftwire-admin status names them. Start the hosts that are down."
          runbook: "core/docs/alerts.md#raftwiregroupsstopped"
      # A rolling restart puts groups at risk too, so the time starts anew whenever a host returns.
      - alert: RaftwireGroupsAtRisk
        expr: |
          raftwire_host_at_risk_groups > 0
          unless on (job, instance) (
            raftwire_peer_active == 1 and min_over_time(raftwire_peer_active[3m]) == 0
            unless on (job, instance) count_over_time((raftwire_host_at_risk_groups > 0)[1h:1m]) >= 45
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "One more failed host would stop {{ $value }} of the groups, as seen from {{ $labels.instance }}"
          description: "Start or replace the hosts that are down. A group with fewer than three voters is always at risk."
          runbook: "core/docs/alerts.md#raftwiregroupsatrisk"
      # A restart of the receiving host blocks a move too, but for a shorter time.
      - alert: RaftwireMoveBlocked
        expr: raftwire_host_moves_blocked == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A replica cannot be moved or rebuilt, as seen from {{ $labels.instance }}"
          description: "raftwire-admin status names the groups and the obstacles. Usually a host must be started or added, or needs disk space."
          runbook: "core/docs/alerts.md#raftwiremoveblocked"
      # A joining member receives a snapshot, and has 30 minutes to catch up as a learner.
      # A member that does not vote was removed, unless it has a leader or a member with a leader lists it.
      - alert: RaftwireNotReady
        expr: |
          raftwire_node_unready_time_seconds > 60
          unless on (job, instance) (
            max_over_time(raftwire_snapshot_inflight_transfers{direction="receive"}[3m]) > 0
            unless on (job, instance) raftwire_node_unready_time_seconds >= 45 * 60
          )
          unless on (job, instance) (
            (raftwire_member_local unless on (job, instance) raftwire_member_local * raftwire_member_voter == 1)
            unless on (job, instance) (
              raftwire_node_unready_time_seconds >= 30 * 60 and on (job, instance) (
                etcd_server_has_leader == 1
                or raftwire_member_local == 1 and on (job, peer) (raftwire_member_local and on (job, instance) etcd_server_has_leader == 1)
              )
            )
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has not been ready for {{ $value | humanizeDuration }}"
          description: "It has no contact with a leader that has a quorum, its state machine lags, hangs or needs a later release, or its promotion or removal is stuck. The member's dashboard names the reason. For a host, see raftwire_host_unready_groups."
          runbook: "core/docs/alerts.md#raftwirenotready"
      # A node or driver reports the lag of each member. A host reports only that of its slowest follower.
      # A follower is catching up while it receives a snapshot, or while its lag falls by a tenth in 10 minutes.
      # A restore or a force skips at least 2^32 indexes, which are not entries.
      - alert: RaftwireFollowerLagging
        expr: |
          (
            raftwire_member_lag_entries > 10000
            unless on (job, instance, peer) raftwire_member_local == 1
            unless on (job, instance, peer) (
              (
                raftwire_snapshot_inflight_transfers{direction="send"} > 0
                or max_over_time(raftwire_member_lag_entries[2m]) < 0.9 * max_over_time(raftwire_member_lag_entries[10m])
                or raftwire_member_lag_entries >= 2^32
              )
              unless on (job, instance, peer) count_over_time((raftwire_member_lag_entries > 10000)[1h:1m]) >= 45
            )
          ) or (
            raftwire_node_follower_lag_entries > 10000
            unless on (job, instance) raftwire_member_local
            unless on (job, instance) (
              (
                raftwire_snapshot_inflight_transfers{direction="send"} > 0
                or max_over_time(raftwire_node_follower_lag_entries[2m]) < 0.9 * max_over_time(raftwire_node_follower_lag_entries[10m])
                or raftwire_node_follower_lag_entries >= 2^32
              )
              unless on (job, instance) count_over_time((raftwire_node_follower_lag_entries > 10000)[1h:1m]) >= 45
            )
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ if $labels.peer }}Member {{ $labels.peer }}, led by {{ $labels.local }},{{ else }}A follower of {{ $labels.instance }}{{ end }} lags by {{ $value | humanize }} entries"
          description: "The follower is down or cannot keep up. For a host, raftwire-admin groups shows the lag of each group."
          runbook: "core/docs/alerts.md#raftwirefollowerlagging"
      - alert: RaftwireLogLarge
        expr: raftwire_node_log_size_bytes > 1.5 * raftwire_node_log_limit_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The log of {{ $labels.instance }} has grown to {{ $value | humanize1024 }}B"
          description: "Snapshots do not keep the log within maxLogBytes, so the member may run short of disk space. A snapshot writer may hang."
          runbook: "core/docs/alerts.md#raftwireloglarge"
      - alert: RaftwireDiskSpaceLow
        expr: raftwire_node_disk_free_bytes < 2 * raftwire_node_disk_required_bytes
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The volume of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free"
          description: "Below raftwire_node_disk_required_bytes, the member refuses commands. Free some space, or enlarge the volume."
          runbook: "core/docs/alerts.md#raftwirediskspacelow"
      - alert: RaftwireClockWrong
        expr: abs(raftwire_node_clock_offset_seconds) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}"
          description: "Synchronize it. The replicated time follows the clocks of a majority, so it is affected once further clocks are wrong or their members are down."
          runbook: "core/docs/alerts.md#raftwireclockwrong"
      - alert: RaftwireTimeAhead
        expr: raftwire_node_time_ahead_seconds > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The replicated time on {{ $labels.instance }} is {{ $value | humanizeDuration }} ahead of the clocks"
          description: "Most clocks were ahead, or are slow now. Once they are right, run raftwire-admin reset-time; see core/docs/runbooks-node.md#wrong-clocks."
          runbook: "core/docs/alerts.md#raftwiretimeahead"
      - alert: RaftwireStateDiverged
        expr: raftwire_node_state_agreed_position and raftwire_node_state_diverged > 0
        labels:
          severity: critical
        annotations:
          summary: "The state of {{ $labels.instance }} has diverged from that of other members after position {{ printf \"%.0f\" $value }}"
          description: "If a majority agrees on another state, this member serves nothing. Otherwise all members serve, with different results. raftwire-admin status names the members and the groups."
          runbook: "core/docs/alerts.md#raftwirestatediverged"
      - alert: RaftwireSnapshotOverdue
        expr: raftwire_node_snapshot_age_seconds > 3600 and ignoring (event) increase(raftwire_node_events_total{event="snapshot_failed"}[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has had no snapshot for {{ $value | humanizeDuration }}"
          description: "A snapshot has failed within the last hour, and the log grows until one succeeds. The log names the cause."
          runbook: "core/docs/alerts.md#raftwiresnapshotoverdue"
      - alert: RaftwireAppendsDropped
        expr: rate(raftwire_node_events_total{event="append_dropped"}[3m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is dropping appends for lack of memory"
          description: "Entries arrive faster than its disk writes them. The leader retransmits, but commit latency increases."
          runbook: "core/docs/alerts.md#raftwireappendsdropped"
