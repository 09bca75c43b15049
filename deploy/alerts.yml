# Alert rules for Prometheus. docs/reference/metrics.md explains the metrics. Each runbook is a section of the manual.
#
# The rules expect one scrape job for each cluster, whose name begins with torc:
#
#   rule_files: [alerts.yml]
#   scrape_configs:
#     - job_name: torc
#       static_configs: [{targets: ["n1.example.org:8001", "n2.example.org:8001", "n3.example.org:8001"]}]

groups:
  - name: torc-nodes
    rules:
      - alert: TorcNoMetrics
        expr: up{job=~"torc.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          runbook: "docs/operate/operations.md#a-node-is-down"
      # A pending pod has no address, so it is no target. With several clusters, repeat this rule for each job.
      - alert: TorcNoTargets
        expr: absent(up{job=~"torc.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no node of the cluster. In Kubernetes, all pods may be pending"
          runbook: "docs/operate/operations.md#a-node-is-down"
      - alert: TorcNodeDown
        expr: torc_ring_alive < torc_ring_nodes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches {{ $value }} nodes, and the cluster has more"
          runbook: "docs/operate/operations.md#a-node-is-down"
      - alert: TorcNotReady
        expr: torc_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not serve: the cluster has not formed"
          runbook: "docs/start/production.md#4-start-and-check"
      - alert: TorcSlotsUnproven
        expr: torc_slots_unproven > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: slots refuse requests, because most of their replicas have lost their data"
          runbook: "docs/operate/operations.md#most-disks-of-a-slot-are-lost"
          description: "Start the nodes with their former data. If it is gone, torc topology accept-loss says what is lost"
      - alert: TorcCouncilLost
        expr: torc_council_lost == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the council cannot vote, so no user can be revoked and no node added"
          runbook: "docs/operate/topology.md#what-if-the-council-is-lost"
          description: "Start the nodes that are down. If their disks are lost, run torc topology recover; torc status says how"
      - alert: TorcClockWrong
        expr: increase(torc_coordination_events_total{event="clock_too_far_ahead"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses messages of a node whose clock is ahead"
          runbook: "docs/operate/operations.md#a-clock-is-wrong"

  - name: torc-disks
    rules:
      - alert: TorcWritesRefused
        expr: torc_disk_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes: its disk is full or fails"
          runbook: "docs/operate/operations.md#the-disk-is-full"
      - alert: TorcNodeUnfit
        expr: torc_unfit == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is unfit ({{ $labels.reason }}), and other nodes do its work"
          runbook: "docs/operate/failures.md#what-if-a-node-is-alive-but-unfit"
      - alert: TorcDiskNearlyFull
        expr: torc_disk_usable_bytes / (torc_disk_usable_bytes + torc_disk_used_bytes) < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          runbook: "docs/operate/operations.md#the-disk-is-full"
      - alert: TorcDiskDamaged
        expr: increase(torc_damage_found_total[1h]) > 0 or increase(torc_storage_failed_reads_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot read parts of its database"
          runbook: "docs/operate/operations.md#a-file-is-damaged"

  - name: torc-repair
    rules:
      - alert: TorcHintsGrow
        expr: delta(torc_hints_pending[30m]) > 0 and min_over_time(torc_hints_pending[30m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps more and more writes for {{ $labels.owner }}"
          runbook: "docs/operate/operations.md#a-node-is-down"
      - alert: TorcBackgroundBehind
        expr: |
          torc_background_overdue_seconds{queue!="reaping"} > 60
            or torc_background_overdue_seconds{queue="reaping"} > 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the background work '{{ $labels.queue }}' of {{ $labels.instance }} is behind"
          runbook: "docs/operate/operations.md#background-work-is-behind"
      - alert: TorcHintsRefused
        expr: increase(torc_hints_refused_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no room for further hints, so writes at SLOPPY and ANY may fail"
          runbook: "docs/operate/failures.md#how-do-replicas-repair-themselves"
      - alert: TorcCatchUpWaits
        expr: torc_catchup_waiting == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} catches up, and reaches too few other replicas to continue"
          runbook: "docs/operate/failures.md#when-does-a-node-catch-up"
      - alert: TorcNoComparison
        expr: |
          torc_antientropy_last_round_seconds > 600
            unless on (instance, peer) torc_peer_suspected
            unless on (instance) torc_trees_complete == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not compared its records with {{ $labels.peer }} for ten minutes"
          runbook: "docs/operate/failures.md#how-do-replicas-repair-themselves"

  - name: torc-topology
    rules:
      - alert: TorcAdvice
        expr: max by (job, reason) (torc_advice) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} should change, because of its {{ $labels.reason }}: see torc topology"
          runbook: "docs/operate/topology.md#when-does-a-cluster-need-more-nodes"
      - alert: TorcMoveStands
        expr: torc_topology_slots_left > 0 and changes(torc_topology_slots_left[30m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} slots of {{ $labels.job }} are to move, and none has moved for half an hour"
          runbook: "docs/operate/topology.md#how-long-does-a-change-take"
      - alert: TorcTopologyOld
        expr: torc_topology_epoch < on (job) group_left () max by (job) (torc_topology_epoch offset 10m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} follows a topology that is more than ten minutes old"
          runbook: "docs/operate/operations.md#is-the-cluster-healthy"

  - name: torc-users
    rules:
      - alert: TorcCertificateEnds
        expr: torc_certificate_expiry_seconds > 0 and torc_certificate_expiry_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ends within 14 days, or has ended: replace its files"
          runbook: "docs/operate/security.md#how-do-i-replace-a-certificate-or-the-secret"
      - alert: TorcPeersUnconnected
        expr: torc_peers_unconnected > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} hears nodes whose connections fail: see torc status and the logs"
          runbook: "docs/operate/security.md#how-do-i-encrypt-a-cluster"
      - alert: TorcPeersUnguarded
        expr: torc_cluster_key_awaited == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a password, but admits any node: see torc status"
          runbook: "docs/operate/security.md#how-do-nodes-recognise-each-other"
      - alert: TorcPoliciesDiffer
        expr: torc_peers_other_policies > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "cluster.policies differs between {{ $labels.instance }} and other nodes: see torc status"
          runbook: "docs/operate/starts.md#the-policies-of-the-nodes-differ"
      - alert: TorcScriptStopped
        expr: increase(torc_coordination_events_total{event=~"script_stopped|script_overdue"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a script on {{ $labels.instance }} has reached a limit, so a queue may be stuck: see the log"
          runbook: "docs/programs/transactions.md#how-do-scripts-behave"
      - alert: TorcBackupOverdue
        expr: torc_backup_overdue == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no recent backup: see torc status and the logs"
          runbook: "docs/operate/backup.md#how-do-i-back-up-every-night"
      - alert: TorcChangesLate
        expr: torc_changes_late == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a restore may not reach the present, because of the changes of {{ $labels.instance }}: see torc status"
          runbook: "docs/operate/monitoring.md#the-changes-are-late"
      - alert: TorcWrongPasswords
        expr: rate(torc_clients_denied_total{reason="auth"}[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "clients send {{ $value }} wrong passwords a second to {{ $labels.instance }}: see ACL LOG"
          runbook: "docs/operate/security.md#how-do-i-give-each-program-its-own-user"
