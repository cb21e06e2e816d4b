# promtool test rules deploy/alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: an upgrade, node by node, is silent
    interval: 30s
    input_series:
      # Each node is down for a minute, during which the others report the cluster as degraded.
      - {series: 'woad_cluster_condition{job="woad",instance="1"}', values: '0x3 _x2 0x3 1x2 0x3 1x2 0x20'}
      - {series: 'woad_cluster_condition{job="woad",instance="2"}', values: '0x3 1x2 0x3 _x2 0x3 1x2 0x20'}
      - {series: 'woad_cluster_condition{job="woad",instance="3"}', values: '0x3 1x2 0x3 1x2 0x3 _x2 0x20'}
      - {series: 'woad_peer_last_ack_seconds{job="woad",instance="2",peer="1"}', values: '0x3 30+30x1 0x20'}
      - {series: 'woad_backup_verified_timestamp_seconds{job="woad",instance="2"}', values: '1x40'}
      - {series: 'woad_http_requests_total{job="woad",instance="2",code="200"}', values: '0+3000x40'}
      - {series: 'woad_http_requests_total{job="woad",instance="2",code="503"}', values: '0x4 9x36'}
    alert_rule_test:
      - {alertname: WoadDegraded, eval_time: 10m, exp_alerts: []}
      - {alertname: WoadMemberSilent, eval_time: 3m, exp_alerts: []}
      - {alertname: WoadNoQuorum, eval_time: 3m, exp_alerts: []}
      - {alertname: WoadSilent, eval_time: 3m, exp_alerts: []}
      - {alertname: WoadErrors, eval_time: 10m, exp_alerts: []}
      - {alertname: WoadBackupOld, eval_time: 10m, exp_alerts: []}

  - name: polling a node that starts slowly is no error, other failures of the admin API are
    interval: 30s
    input_series:
      - {series: 'woad_http_requests_total{job="upgraded",route="/v1/cluster",code="503"}', values: '0+60x4 240x20'}
      - {series: 'woad_http_requests_total{job="broken",route="/v1/cluster",code="500"}', values: '0+60x4 240x20'}
      - {series: 'woad_http_requests_total{job="unavailable",route="/v1/realms",code="503"}', values: '0+60x4 240x20'}
    alert_rule_test:
      - alertname: WoadErrors
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: broken}
            exp_annotations: {summary: 100% of the requests to broken fail}
          - exp_labels: {severity: critical, job: unavailable}
            exp_annotations: {summary: 100% of the requests to unavailable fail}

  - name: two of three nodes are lost
    interval: 30s
    input_series:
      - {series: 'woad_cluster_condition{job="woad",instance="1"}', values: '0x2 _x40'}
      - {series: 'woad_cluster_condition{job="woad",instance="2"}', values: '0x2 _x40'}
      - {series: 'woad_cluster_condition{job="woad",instance="3"}', values: '0x2 2x40'}
    alert_rule_test:
      - alertname: WoadNoQuorum
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: woad}
            exp_annotations: {summary: 'woad has no quorum: writes are unavailable'}

  - name: one node is cut off, and the others go on
    interval: 30s
    input_series:
      - {series: 'woad_cluster_condition{job="woad",instance="1"}', values: '1x60'}
      - {series: 'woad_cluster_condition{job="woad",instance="3"}', values: '2x60'}
      - {series: 'woad_peer_last_ack_seconds{job="woad",instance="1",peer="3"}', values: '0+30x60'}
    alert_rule_test:
      - {alertname: WoadNoQuorum, eval_time: 20m, exp_alerts: []}
      - alertname: WoadMemberSilent
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: woad, peer: '3'}
            exp_annotations: {summary: Node 3 of woad is unreachable from the other nodes}
      - alertname: WoadDegraded
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: woad}
            exp_annotations: {summary: 'woad is degraded: see woadctl cluster status'}

  - name: backups fail, and the only node restarts
    interval: 30s
    input_series:
      - {series: 'woad_backup_failing{job="woad",instance="1",what="log"}', values: '0x3 1x40 _x3 0x1 1x10 0x40'}
    alert_rule_test:
      - {alertname: WoadBackupFails, eval_time: 10m, exp_alerts: []}
      - alertname: WoadBackupFails
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: woad, what: log}
            exp_annotations: {summary: woad cannot back up its log}
      - {alertname: WoadBackupFails, eval_time: 40m, exp_alerts: []}
