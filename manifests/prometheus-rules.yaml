# Made by `npm run manifests`.
groups:
  - name: paxoskv-replicas
    rules:
      - record: paxoskv:voters:count
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_members{role="voter"}) or max by (namespace, job, paxoskv_dev_cluster) (last_over_time(paxoskv:voters:count[10m]) and on (namespace, job, paxoskv_dev_cluster) up)
      - record: paxoskv:voters_answering:count
        expr: sum by (namespace, job, paxoskv_dev_cluster) (paxoskv_is_voter) or 0 * paxoskv:voters:count
      - record: paxoskv:commands:rate5m
        expr: sum by (namespace, job, paxoskv_dev_cluster) (rate(paxoskv_commands_total[5m]))
      - record: paxoskv:log_fsync_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (namespace, job, paxoskv_dev_cluster, pod, instance, le) (rate(paxoskv_log_fsync_duration_seconds_bucket[5m])))
      - record: paxoskv:round_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (namespace, job, paxoskv_dev_cluster, pod, instance, le) (rate(paxoskv_round_duration_seconds_bucket[5m])))
      - record: paxoskv:command_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (namespace, job, paxoskv_dev_cluster, command, le) (rate(paxoskv_command_duration_seconds_bucket[5m])))
      - record: paxoskv:disk_free:ratio
        expr: paxoskv_disk_free_bytes / paxoskv_disk_size_bytes
      - record: paxoskv:disk_headroom:ratio
        expr: clamp_min(paxoskv_disk_free_bytes - 2 * paxoskv_data_bytes - 35651584, 0) / paxoskv_disk_size_bytes
      - record: paxoskv:data_quota:ratio
        expr: max by (namespace, job, paxoskv_dev_cluster) ((paxoskv_data_bytes - paxoskv_data_evictable_bytes or paxoskv_data_bytes) / (paxoskv_data_quota_bytes > 0) and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))
      - record: paxoskv:data_of_memory:ratio
        expr: paxoskv_data_bytes / paxoskv_memory_limit_bytes
      - record: paxoskv:data_of_heap:ratio
        expr: paxoskv_data_bytes / paxoskv_heap_limit_bytes
      - record: paxoskv:heap_used:ratio
        expr: nodejs_heap_size_used_bytes / paxoskv_heap_limit_bytes
      - record: paxoskv:clock_spread:seconds
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_clock_seconds - timestamp(paxoskv_clock_seconds)) - min by (namespace, job, paxoskv_dev_cluster) (paxoskv_clock_seconds - timestamp(paxoskv_clock_seconds))
      - record: paxoskv:digests_differ:slot
        expr: max by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint_slot) == min by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint_slot) and (max by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint) != min by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint))
      - alert: PaxosKVQuorumLost
        expr: paxoskv:voters_answering:count < floor(paxoskv:voters:count / 2) + 1 unless on (namespace, job, paxoskv_dev_cluster) (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_has_leader) == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} has lost its quorum: reads and writes fail'
          description: 'Responding voters: {{ $value }}, which is not a majority. Bring the others back on their own disks. No data is lost as long as these disks exist.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVQuorumLost.md
      - alert: PaxosKVNoLeader
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_is_leader) == 0 and paxoskv:voters:count > 0 unless (paxoskv:voters_answering:count < floor(paxoskv:voters:count / 2) + 1 unless on (namespace, job, paxoskv_dev_cluster) (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_has_leader) == 1)) unless on (namespace, job, paxoskv_dev_cluster) (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_has_leader) == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} has no leader: reads and writes fail'
          description: A majority of the voters responds, but none of them is the leader. Usually they cannot reach each other, or their disks or CPUs stall.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVNoLeader.md
      - alert: PaxosKVWritesStandStill
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_durable_slot - paxoskv_chosen_slot and paxoskv_is_leader == 1 and changes(paxoskv_chosen_slot[2m]) == 0) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Writes to {{ $labels.namespace }}/{{ $labels.job }} make no progress
          description: 'No quorum accepts the writes of the leader (pending slots: {{ $value }}). The followers are responding, so either their disks are hanging or the network is dropping large packets. Reads still work.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVWritesStandStill.md
      - alert: PaxosKVLeaderChangesOften
        expr: max by (namespace, job, paxoskv_dev_cluster) (increase(paxoskv_leader_changes_total[15m])) > 4
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.namespace }}/{{ $labels.job }} changes often
          description: The leader has changed {{ $value | printf "%.0f" }} times in 15 minutes. At each change, requests wait for about a second. A rolling restart causes one or two changes.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVLeaderChangesOften.md
      - alert: PaxosKVMemberDown
        expr: (min by (namespace, job, paxoskv_dev_cluster, peer) (paxoskv_peer_connected and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1)) == 0) * on (namespace, job, paxoskv_dev_cluster, peer) group_left (address) max by (namespace, job, paxoskv_dev_cluster, peer, address) (paxoskv_member_info and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A member of {{ $labels.namespace }}/{{ $labels.job }} is down
          description: The leader has had no connection to {{ $labels.peer }} at {{ $labels.address }} for 5 minutes. The others serve clients, but the cluster tolerates one fewer failure.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVMemberDown.md
      - alert: PaxosKVReplicaSilent
        expr: up == 0 and on (namespace, job, paxoskv_dev_cluster) paxoskv:voters:count
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} does not respond'
          description: Prometheus has not been able to scrape {{ $labels.instance }} for 5 minutes. The replica is down, frozen or unreachable.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReplicaSilent.md
      - alert: PaxosKVReplicaNotReady
        expr: paxoskv_is_ready == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is not ready'
          description: The replica has not been ready for 10 minutes, so it receives no client traffic. Its /readyz returns the reason.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReplicaNotReady.md
      - alert: PaxosKVReplicaLagging
        expr: (max by (namespace, job, paxoskv_dev_cluster, peer) ((paxoskv_peer_lag_slots > 1000) and (paxoskv_peer_connected == 1) and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))) * on (namespace, job, paxoskv_dev_cluster, peer) group_left (address) max by (namespace, job, paxoskv_dev_cluster, peer, address) (paxoskv_member_info and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A member of {{ $labels.namespace }}/{{ $labels.job }} lags behind
          description: '{{ $labels.peer }} at {{ $labels.address }} is connected, but {{ $value }} slots behind the leader: it is catching up, or it is too slow. Above 1000 slots, the cluster must wait for it if another member fails.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReplicaLagging.md
      - alert: PaxosKVVolumeLost
        expr: (paxoskv_is_voter == 0 and paxoskv_is_learner == 0) and on (namespace, job, paxoskv_dev_cluster) (min by (namespace, job, paxoskv_dev_cluster, peer) (paxoskv_peer_connected and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1)) == 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} has lost its volume'
          description: The replica has started on an empty disk with a new id, and the member with its old id is missing. It cannot vote until the new id replaces the old one. The operator does this automatically.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVVolumeLost.md
      - alert: PaxosKVCatchUpTooLong
        expr: paxoskv_is_learner == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} has been a learner for too long'
          description: 'The replica has been a member without a vote for 30 minutes: either it is not catching up, or it has not been promoted. It does not improve fault tolerance until it becomes a voter.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVCatchUpTooLong.md
      - alert: PaxosKVVersionsDiffer
        expr: count by (namespace, job, paxoskv_dev_cluster) (count by (namespace, job, paxoskv_dev_cluster, version) (paxoskv_build_info)) > 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} runs different releases'
          description: The replicas have been running {{ $value }} different releases for 30 minutes, so an upgrade is incomplete. Features of the newer release stay off until all replicas run it.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVVersionsDiffer.md
      - alert: PaxosKVDiskNearlyFull
        expr: quantile_over_time(0.25, paxoskv:disk_headroom:ratio[10m]) < 0.15
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is nearly full
          description: '{{ $value | humanizePercentage }} of the disk is free beyond the space that snapshots need. At 0%, the cluster may refuse writes that add data. Reads and deletes still work.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVDiskNearlyFull.md
      - alert: PaxosKVWritesStoppedByDisk
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_growth_stopped_by_disk == 1 and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} refuses writes: a disk is full'
          description: Either the leader or too many followers have no disk space for the log. Reads and deletes still work. Writes resume as soon as there is space.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVWritesStoppedByDisk.md
      - alert: PaxosKVQuotaNearlyReached
        expr: paxoskv:data_quota:ratio > 0.85 and paxoskv:data_quota:ratio < 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The data of {{ $labels.namespace }}/{{ $labels.job }} has nearly reached its quota
          description: '{{ $value | humanizePercentage }} of the data quota is used. At 100% the cluster refuses writes that add data.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVQuotaNearlyReached.md
      - alert: PaxosKVQuotaReached
        expr: paxoskv:data_quota:ratio >= 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} refuses writes: the data quota is used up'
          description: '{{ $value | humanizePercentage }} of the data quota is used. Writes that add data fail with OOM. Reads and deletes still work.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVQuotaReached.md
      - alert: PaxosKVSafeQuotaNearlyReached
        expr: max by (namespace, job, paxoskv_dev_cluster) ((paxoskv_data_bytes / (paxoskv_data_safe_quota_bytes > 0) > 0.85 unless (paxoskv_data_quota_bytes > 0) <= paxoskv_data_safe_quota_bytes) and on (namespace, job, paxoskv_dev_cluster, instance) (paxoskv_is_leader == 1))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The data of {{ $labels.namespace }}/{{ $labels.job }} is outgrowing the memory of its replicas
          description: The data uses {{ $value | humanizePercentage }} of the safe quota, which this cluster does not enforce. Above it, the kernel may kill the replicas (OOMKilled).
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVSafeQuotaNearlyReached.md
      - alert: PaxosKVMemoryNearlyFull
        expr: paxoskv:data_of_memory:ratio > 0.85 or min_over_time(paxoskv:heap_used:ratio[15m]) > 0.9
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The memory of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is nearly full
          description: '{{ $value | humanizePercentage }} is in use: either data is filling the memory limit, or clients and watches are filling the JavaScript heap. At 100%, the process exits. All replicas hold the same data, so the others are close to their limit as well.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVMemoryNearlyFull.md
      - alert: PaxosKVMemoryFills
        expr: paxoskv:data_of_memory:ratio > 0.7 and paxoskv:data_of_memory:ratio <= 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The memory of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is filling up
          description: The data uses {{ $value | humanizePercentage }} of the memory limit, and all replicas hold the same data. When the memory is full, the kernel kills the processes.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVMemoryFills.md
      - alert: PaxosKVContainerMemoryNearlyFull
        expr: process_resident_memory_bytes / paxoskv_memory_limit_bytes > 0.95
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is close to its memory limit'
          description: The process uses {{ $value | humanizePercentage }} of the memory of its container or machine. Above the limit, the kernel kills it (OOMKilled).
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVContainerMemoryNearlyFull.md
      - alert: PaxosKVLogGrows
        expr: (paxoskv_log_size_bytes > 2 * clamp_min(paxoskv_data_bytes, 67108864) + 268435456)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The log of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is not trimmed
          description: The log has grown to {{ $value | humanize1024 }}B. Either snapshots are failing, or a peer is still reading an old snapshot. A long log slows down restarts and fills the disk.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVLogGrows.md
      - alert: PaxosKVSlowDisk
        expr: paxoskv:log_fsync_seconds:p99_5m > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is slow
          description: 1% of the log writes take {{ $value | humanizeDuration }} or longer. A good disk needs a few milliseconds. Above 0.1 s, a slow leader delays all clients; near 0.5 s, it loses the leadership.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVSlowDisk.md
      - alert: PaxosKVDiskHangs
        expr: paxoskv_log_write_under_way_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} hangs
          description: The current write to the log has taken {{ $value | humanizeDuration }} so far. Until it completes, the replica accepts no writes, and the cluster tolerates one fewer failure.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVDiskHangs.md
      - alert: PaxosKVSlowRounds
        expr: paxoskv:round_seconds:p99_5m > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Commits of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} are slow
          description: 1% of the rounds that this leader runs take {{ $value | humanizeDuration }} or longer, from proposal to acceptance by a quorum. Each write waits for a round.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVSlowRounds.md
      - alert: PaxosKVEventLoopBlocked
        expr: (nodejs_eventloop_lag_p99_seconds > 0.1 or max_over_time(nodejs_eventloop_lag_max_seconds[2m]) > 0.5) and on (namespace, job, paxoskv_dev_cluster, instance) paxoskv_build_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The event loop of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} is blocked
          description: 'The event loop runs {{ $value | humanizeDuration }} late: the CPU is too slow or too busy, or a command or a garbage collection takes too long. This delays the clients of this replica, or all clients if it is the leader.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVEventLoopBlocked.md
      - alert: PaxosKVDigestsDiffer
        expr: max by (namespace, job, paxoskv_dev_cluster) (max_over_time(paxoskv:digests_differ:slot[10m]))
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: The replicas of {{ $labels.namespace }}/{{ $labels.job }} have different states
          description: 'Their digests differ at slot {{ $value }}: the same commands have led to different data or replies. This must never happen. Find out which replica is wrong before you restart anything.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVDigestsDiffer.md
      - alert: PaxosKVReplicaHalted
        expr: paxoskv_halted_slot > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: The replica {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} has halted
          description: It cannot apply slot {{ $value | printf "%.0f" }}, and no longer votes or serves clients. paxosctl status names the command and the remedy.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReplicaHalted.md
      - alert: PaxosKVClockSkew
        expr: paxoskv:clock_spread:seconds > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clocks of {{ $labels.namespace }}/{{ $labels.job }} disagree
          description: The clocks are {{ $value | humanizeDuration }} apart. One wrong clock does no harm. If the clocks of a majority are wrong, keys expire at the wrong time.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVClockSkew.md
      - alert: PaxosKVCertificateExpiresSoon
        expr: paxoskv_certificate_expiry_timestamp_seconds - time() < 604800 and paxoskv_certificate_expiry_timestamp_seconds - time() >= 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The certificate of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} expires soon
          description: The certificate expires in {{ $value | humanizeDuration }} and has not been renewed in time.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVCertificateExpiresSoon.md
      - alert: PaxosKVCertificateExpires
        expr: paxoskv_certificate_expiry_timestamp_seconds - time() < 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The certificate of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} expires within a day or has expired
          description: 'Time left: {{ $value | humanizeDuration }}. When the certificate has expired, replicas and clients cannot open new connections, so the next restart takes the cluster down.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVCertificateExpires.md
      - alert: PaxosKVUnknownOutcomes
        expr: sum by (namespace, job, paxoskv_dev_cluster) (increase(paxoskv_unknown_outcomes_total[15m])) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Clients of {{ $labels.namespace }}/{{ $labels.job }} do not know the outcome of their writes
          description: '{{ $value | printf "%.0f" }} commands in 15 minutes ended with an unknown outcome: they may or may not have taken effect. This happens when a leader fails during a command. Investigate if it continues.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVUnknownOutcomes.md
      - alert: PaxosKVClientsCut
        expr: (sum by (namespace, job, paxoskv_dev_cluster, pod, instance, reason) (increase(paxoskv_clients_closed_total{reason=~"too-many|memory|large-request|unread-answers|slow-subscriber|missed-messages"}[15m])) or sum by (namespace, job, paxoskv_dev_cluster, pod, instance, reason) (label_replace(increase(paxoskv_http_busy_total[15m]), "reason", "http-$1", "limit", "(.*)"))) > 10
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Clients of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} exceed a limit
          description: '{{ $value | printf "%.0f" }} times in 15 minutes, the replica closed a connection or refused a request because of the limit "{{ $labels.reason }}".'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVClientsCut.md
      - alert: PaxosKVSlowWatchers
        expr: sum by (namespace, job, paxoskv_dev_cluster, pod, instance) (increase(paxoskv_watches_ended_total{reason="slow"}[15m])) > 3
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Watch clients of {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.job }} read too slowly
          description: The replica has terminated {{ $value | printf "%.0f" }} watches in 15 minutes, because their clients read changes more slowly than the data changes.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVSlowWatchers.md
  - name: paxoskv-clusters
    rules:
      - alert: PaxosKVQuorumUnavailable
        expr: max by (namespace, name) (paxoskv_operator_cluster_condition{type="QuorumAvailable"}) == 0 and max by (namespace, name) (paxoskv_operator_cluster_condition{type="Bootstrapped"}) == 1 unless on (namespace, name) max by (namespace, name) (paxoskv_operator_cluster_condition{type="Hibernated"}) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} has no quorum: reads and writes fail'
          description: 'The operator reports the condition QuorumAvailable as False. It does not repair this automatically, because that could lose writes. Run: kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVQuorumUnavailable.md
      - alert: PaxosKVClusterNotWritable
        expr: max by (namespace, name) (paxoskv_operator_cluster_condition{type="Writable"}) == 0 and max by (namespace, name) (paxoskv_operator_cluster_condition{type="QuorumAvailable"}) == 1 unless on (namespace, name) label_replace(ALERTS{alertname=~"PaxosKVQuotaReached|PaxosKVWritesStoppedByDisk"}, "name", "$1", "paxoskv_dev_cluster", "(.+)")
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} refuses writes that add data
          description: 'The condition Writable is False: a database has reached its own quota, a replica is low on memory, or the cluster is full. Reads and deletes still work. Run: kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVClusterNotWritable.md
      - alert: PaxosKVClusterDegraded
        expr: max by (namespace, name) (paxoskv_operator_cluster_condition{type="Degraded"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} is degraded
          description: 'The condition Degraded has been True for 15 minutes: a voter is missing, or there is a problem that you must solve. The condition Available says whether the cluster serves clients. Run: kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVClusterDegraded.md
      - alert: PaxosKVSpecInvalid
        expr: max by (namespace, name) (paxoskv_operator_cluster_condition{type="SpecValid"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} has an invalid spec
          description: 'The condition SpecValid is False. The operator does not update or repair this cluster until you correct the spec. Run: kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVSpecInvalid.md
      - alert: PaxosKVReplicasMissing
        expr: max by (namespace, name) (paxoskv_operator_cluster_replicas_wanted) - max by (namespace, name) (paxoskv_operator_cluster_replicas_ready) > 0 unless on (namespace, name) max by (namespace, name) (paxoskv_operator_cluster_condition{type="Hibernated"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} has fewer ready replicas than its spec requests
          description: 'Replicas that have not been ready for 15 minutes: {{ $value }}. Run: kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReplicasMissing.md
      - alert: PaxosKVClusterNotScraped
        expr: (max by (namespace, name) (paxoskv_operator_cluster_replicas_ready) > 0 and max by (namespace, name) (paxoskv_operator_cluster_asks_for_monitor) == 1) unless on (namespace, name) label_replace(paxoskv_build_info, "name", "$1", "paxoskv_dev_cluster", "(.+)")
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus does not scrape the replicas of PaxosCluster {{ $labels.namespace }}/{{ $labels.name }}
          description: The operator reports {{ $value }} ready replicas, and the spec requests a monitor, but Prometheus has received no metrics from these replicas for 10 minutes. Alerts about them either cannot fire or wrongly report them as lost.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVClusterNotScraped.md
  - name: paxoskv-backups
    rules:
      - alert: PaxosKVBackupTooOld
        expr: time() - (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_next_backup_timestamp_seconds) > 0) > 3600 and max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_last_backup_timestamp_seconds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The last backup by {{ $labels.namespace }}/{{ $labels.job }} is older than its schedule allows
          description: A backup has been overdue for {{ $value | humanizeDuration }}. Until it succeeds, restores take longer and the archive grows.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVBackupTooOld.md
      - alert: PaxosKVBackupNeverMade
        expr: max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_last_backup_timestamp_seconds) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} has no backup'
          description: The archiver has run for an hour without making or finding a backup. The cluster may not be restorable.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVBackupNeverMade.md
      - alert: PaxosKVBackupFailing
        expr: sum by (namespace, job, paxoskv_dev_cluster, task) (increase(paxoskv_archive_failures_total{task!="log"}[15m])) > 0 or sum by (namespace, job, paxoskv_dev_cluster, task) (increase(paxoskv_archive_failures_total{task="log"}[15m])) > 0 and ignoring (task) max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_last_backup_timestamp_seconds) == 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: The task {{ $labels.task }} of {{ $labels.namespace }}/{{ $labels.job }} keeps failing
          description: The archiver cannot take a backup or delete old ones, and keeps retrying. Its log contains the error.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVBackupFailing.md
      - alert: PaxosKVLogArchiveBehind
        expr: time() - (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_restorable_to_timestamp_seconds) > 0) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.job }} is behind in archiving the log'
          description: A restore would lack the writes of the last {{ $value | humanizeDuration }}.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVLogArchiveBehind.md
      - alert: PaxosKVArchiverDown
        expr: max by (namespace, name) (paxoskv_operator_cluster_archiver_up) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The archiver of PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} is down
          description: Backups are configured, but the archiver has not responded to the operator for 10 minutes. The BackupsReady condition gives the cause.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVArchiverDown.md
      - alert: PaxosKVBackupsNotReady
        expr: max by (namespace, name) (paxoskv_operator_cluster_condition{type="BackupsReady"}) == 0 and on (namespace, name) paxoskv_operator_cluster_archiver_up == 1 unless on (namespace, name) label_replace(paxoskv_archive_backups, "name", "$1", "paxoskv_dev_cluster", "(.+)")
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Backups of PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} are failing
          description: The BackupsReady condition is False and gives the cause. Prometheus does not scrape the archiver, so the other backup alerts cannot fire.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVBackupsNotReady.md
  - name: paxoskv-operator
    rules:
      - alert: PaxosKVOperatorDown
        expr: (count by (namespace, job) (last_over_time(paxoskv_operator_informer_age_seconds[1d])) unless count by (namespace, job) (paxoskv_operator_informer_age_seconds)) or (absent(paxoskv_operator_informer_age_seconds) unless on () (count by (namespace, job) (last_over_time(paxoskv_operator_informer_age_seconds[1d])) unless count by (namespace, job) (paxoskv_operator_informer_age_seconds)))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: No PaxosKV operator responds{{ with $labels.namespace }} in {{ . }}{{ end }}
          description: Prometheus has received no metrics from the operator for 10 minutes. The clusters keep serving, but they are not repaired, scaled or updated.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVOperatorDown.md
      - alert: PaxosKVOperatorNoLeader
        expr: count by (namespace, job) (count by (namespace, job, instance) (paxoskv_operator_informer_age_seconds)) unless on (namespace, job) (sum by (namespace, job) (leader_election_master_status and on (namespace, job, instance) paxoskv_operator_informer_age_seconds) > 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.job }} has no leader
          description: 'Running pods: {{ $value }}. None of them holds the lease, so no operator manages the clusters.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVOperatorNoLeader.md
      - alert: PaxosKVOperatorDeaf
        expr: max by (namespace, job, pod, resource) (paxoskv_operator_informer_age_seconds > 600 and on (namespace, job, instance) (leader_election_master_status == 1))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.job }} gets no updates from the API server
          description: '{{ $labels.pod }} has received no data about {{ $labels.resource }} for {{ $value | humanizeDuration }}. It acts on stale information, or does not act at all.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVOperatorDeaf.md
      - alert: PaxosKVReconcileFailing
        expr: sum by (namespace, job, controller) (increase(controller_runtime_reconcile_errors_total{controller="paxoscluster"}[5m])) > 3
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.job }} fails to reconcile
          description: '{{ $value | printf "%.0f" }} reconciles have failed in 5 minutes. The operator''s log names the cluster and the cause.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReconcileFailing.md
      - alert: PaxosKVReconcileStuck
        expr: max by (namespace, job, name) (workqueue_longest_running_processor_seconds{name="paxoscluster"}) > 120
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.job }} is stuck
          description: A reconcile has been running for {{ $value | humanizeDuration }}. It should take a few seconds.
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVReconcileStuck.md
      - alert: PaxosKVOperatorQueueGrows
        expr: max by (namespace, job, name) (workqueue_depth{name="paxoscluster"}) > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.job }} cannot keep up
          description: '{{ $value }} clusters are waiting for a worker, and the backlog has lasted for 15 minutes.'
          runbook_url: https://paxoskv.dev/runbooks/PaxosKVOperatorQueueGrows.md
