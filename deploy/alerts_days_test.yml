# promtool test rules deploy/alerts_days_test.yml: alerts that take hours or days to fire
rule_files: [alerts.yml]
evaluation_interval: 5m
tests:
  - name: backups stop, and the node that made them starts again
    interval: 5m
    input_series:
      - {series: 'woad_backup_verified_timestamp_seconds{job="woad",instance="1"}', values: '3600x400 0x300'}
      - {series: 'woad_backup_verified_timestamp_seconds{job="woad",instance="2"}', values: '3600x700'}
      - {series: 'woad_backup_failing{job="woad",instance="1",what="backup"}', values: '0x100 1x600'}
    alert_rule_test:
      - {alertname: WoadBackupOld, eval_time: 2d, exp_alerts: []}
      - alertname: WoadBackupOld
        eval_time: 50h
        exp_alerts:
          - exp_labels: {severity: critical, job: woad}
            exp_annotations: {summary: The latest complete backup of woad is 2d 1h 0m 0s old}
      - alertname: WoadBackupFails
        eval_time: 12h
        exp_alerts:
          - exp_labels: {severity: critical, job: woad, what: backup}
            exp_annotations: {summary: woad cannot back up its backup}
      - {alertname: WoadNoBackup, eval_time: 50h, exp_alerts: []}

  - name: a restore drill fails once, and later for good
    interval: 5m
    input_series:
      - {series: 'woad_backup_not_proven{job="woad",instance="1"}', values: '0x3 1x12 0x30 1x40'}
    alert_rule_test:
      - {alertname: WoadBackupNotProven, eval_time: 80m, exp_alerts: []}
      - {alertname: WoadBackupNotProven, eval_time: 3h, exp_alerts: []}
      - alertname: WoadBackupNotProven
        eval_time: 6h
        exp_alerts:
          - exp_labels: {severity: critical, job: woad}
            exp_annotations: {summary: woad cannot verify that its latest backup can be restored}

  - name: a certificate that was not renewed
    interval: 5m
    input_series:
      - {series: 'woad_tls_certificate_not_after_timestamp_seconds{job="woad",instance="1"}', values: '1213200x50'}
      - {series: 'woad_voms_tls_certificate_not_after_timestamp_seconds{job="woad",instance="1"}', values: '0x50'}
    alert_rule_test:
      - {alertname: WoadCertificateEnds, eval_time: 90m, exp_alerts: []}
      - alertname: WoadCertificateEnds
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning, job: woad, instance: '1'}
            exp_annotations: {summary: A server certificate of 1 expires within two weeks}
