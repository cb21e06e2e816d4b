# Prometheus alerts, explained in docs/operate/runbook.md, "Alerts". The nodes of one cluster share a `job`.
groups:
  - name: woad
    rules:
      - alert: WoadSilent
        expr: absent(woad_cluster_condition)
        for: 2m
        labels: {severity: critical}
        annotations: {summary: Prometheus cannot reach any Woad node}
      - alert: WoadNoQuorum
        expr: min by (job) (woad_cluster_condition) == 2
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }} has no quorum: writes are unavailable"}
      - alert: WoadDegraded
        expr: min by (job) (woad_cluster_condition) == 1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} is degraded: see woadctl cluster status"}
      - alert: WoadMemberSilent
        expr: max by (job, peer) (woad_peer_last_ack_seconds) > 60
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Node {{ $labels.peer }} of {{ $labels.job }} is unreachable from the other nodes"}
      - alert: WoadNodeDamaged
        expr: woad_quarantined == 1 or woad_fault == 1 or woad_state_hash_mismatch == 1
        labels: {severity: critical}
        annotations: {summary: "The state of {{ $labels.instance }} is corrupt or unreadable"}
      - alert: WoadNodeSealed
        expr: woad_sealed == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is missing the cluster key"}
      - alert: WoadDiskShort
        expr: woad_disk_space == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The disk of {{ $labels.instance }} is past its soft limit"}
      - alert: WoadDiskFull
        expr: woad_disk_space == 2
        labels: {severity: critical}
        annotations: {summary: "The disk of {{ $labels.instance }} is past its hard limit"}
      - alert: WoadBackupFails
        # The window is long enough to cover a node restart.
        expr: max by (job, what) (max_over_time(woad_backup_failing[5m])) == 1
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }} cannot back up its {{ $labels.what }}"}
      - alert: WoadBackupOld
        expr: time() - (max by (job) (woad_backup_verified_timestamp_seconds) > 0) > 2 * 86400
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "The latest complete backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"}
      - alert: WoadNoBackup
        expr: max by (job) (woad_backup_verified_timestamp_seconds) == 0
        for: 2d
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} has no backup"}
      - alert: WoadBackupNotProven
        # A failed drill is retried after an hour, since the backup target may have been briefly unavailable.
        expr: max by (job) (max_over_time(woad_backup_not_proven[5m])) == 1
        for: 90m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }} cannot verify that its latest backup can be restored"}
      - alert: WoadMailStuck
        expr: max by (job) (woad_mail_stuck) == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} cannot deliver its emails: see woadctl email list"}
      - alert: WoadJobHeld
        expr: max by (job, job_name) (woad_job_held_realms) > 0
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "The job {{ $labels.job_name }} of {{ $labels.job }} is paused because too many emails are queued, or emails are on hold: see woadctl email list"}
      - alert: WoadSignInsRefused
        expr: sum by (job) (rate(woad_sign_ins_total{outcome=~"refused|throttled"}[10m])) * 60 > 30
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} rejects over 30 sign-ins a minute: possible password or code guessing"}
      - alert: WoadEndsWait
        expr: max by (job) (woad_ends_waiting) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} accounts or clients of {{ $labels.job }} are due to expire at the same time: see woadctl lifecycle show"}
      - alert: WoadReviewHeld
        expr: max by (job) (woad_reviews_held) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} access reviews of {{ $labels.job }} are awaiting approval: see woadctl review list"}
      - alert: WoadIdentityManagerNeedsAttention
        expr: max by (job) (woad_identity_manager_warnings) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "An identity source of {{ $labels.job }} needs attention: see woadctl source list"}
      - alert: WoadSamlNeedsAttention
        expr: max by (job) (woad_saml_warnings) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "A SAML application or certificate of {{ $labels.job }} needs attention: see woadctl federation check"}
      - alert: WoadCertificateEnds
        expr: >-
          (woad_tls_certificate_not_after_timestamp_seconds > 0) - time() < 14 * 86400
          or (woad_voms_tls_certificate_not_after_timestamp_seconds > 0) - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "A server certificate of {{ $labels.instance }} expires within two weeks"}
      - alert: WoadPeerCertificateEnds
        expr: woad_peer_certificate_expiry_seconds < 28 * 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has not renewed its peer certificate"}
      - alert: WoadClockWrong
        expr: abs(woad_clock_offset_seconds) > 2
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The clock of {{ $labels.instance }} differs from the other nodes by {{ $value }} s"}
      - alert: WoadMemberBehind
        expr: max by (job, peer) (woad_replication_lag_entries) > 10000
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Node {{ $labels.peer }} of {{ $labels.job }} is not catching up"}
      - alert: WoadOverloaded
        expr: sum by (job, reason) (rate(woad_requests_shed_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} is overloaded and rejects requests (reason: {{ $labels.reason }})"}
      - alert: WoadErrors
        # `woadctl upgrade run` polls the restarting node, which returns 503 until it has started.
        expr: >-
          sum by (job) (rate(woad_http_requests_total{code=~"5.."}[5m])
          unless rate(woad_http_requests_total{code="503", route=~"/v1/cluster(/programs|/members/.+/restart)?"}[5m]))
          / sum by (job) (rate(woad_http_requests_total[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail"}
