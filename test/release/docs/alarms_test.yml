# alarms_test.yml - which alarm goes off, and on what: promtool test rules alarms_test.yml
rule_files:
  - ../../../templates/alarms.yml

evaluation_interval: 5m

tests:
  - name: a job succeeds on one of two machines, a service was restarted, and the table is throttled now and then
    interval: 1m
    input_series:
      - {series: 'ddblock_run_success_timestamp_seconds{run="a",lock="l",instance="one"}', values: '0x60 3600x30'}
      - {series: 'ddblock_run_update_timestamp_seconds{run="a",lock="l",instance="one"}', values: '0x60 3600x30'}
      - {series: 'ddblock_run_exit_status{run="a",lock="l",instance="one"}', values: '0x90'}
      - {series: 'ddblock_runs_total{run="a",lock="l",instance="two",outcome="skipped"}', values: '0+1x90'}
      - {series: 'ddblock_run_exit_status{run="service",lock="s",instance="one"}', values: '143x90'}
      - {series: 'ddblock_run_update_timestamp_seconds{run="service",lock="s",instance="one"}', values: '0+60x90'}
      - {series: 'ddblock_locks_held{run="service",lock="s",instance="one"}', values: '1x90'}
      - {series: 'ddblock_locks_waiting{run="service",lock="s",instance="one"}', values: '0x90'}
      - {series: 'ddblock_run_fencing_token{run="a",lock="l",instance="one"}', values: '1+1x90'}
      - {series: 'ddblock_run_hold_seconds{run="a",lock="l",instance="one"}', values: '36000x90'}
      - {series: 'ddblock_run_wait_seconds{run="a",lock="l",instance="one"}', values: '36000x90'}
      - {series: 'ddblock_locks_held{run="a",lock="l",instance="one"}', values: '0x90'}
      - {series: 'ddblock_locks_waiting{run="a",lock="l",instance="one"}', values: '0x90'}
      - {series: 'ddblock_runs_total{run="a",lock="l",instance="one",outcome="succeeded"}', values: '1x60 2x30'}
      - {series: 'ddblock_runs_total{run="a",lock="l",instance="one",outcome="lost"}', values: '3x90'}
      - {series: 'ddblock_lost_total{instance="one",cause="taken"}', values: '3x90'}
      - {series: 'ddblock_at_risk_total{instance="one"}', values: '3x90'}
      - {series: 'ddblock_requests_retried_total{instance="one"}', values: '0x80 1x10'}
      - {series: 'ddblock_request_failures_total{instance="one",reason="denied"}', values: '3x90'}
      - {series: 'ddblock_request_failures_total{instance="one",reason="throttled"}', values: '0+1x90'}
      - {series: 'ddblock_acquired_total{instance="one",origin="released"}', values: '0+1x90'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 85m, exp_samples: [{labels: '{}', value: 0}]}

  - name: a program loses a lock
    interval: 1m
    input_series:
      - {series: 'ddblock_lost_total{instance="one",cause="lease_ended"}', values: '0x10 1x10'}
      - {series: 'ddblock_at_risk_total{instance="one"}', values: '0x10 1x10'}
    alert_rule_test:
      - alertname: DdblockLockLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: page, instance: one}
            exp_annotations: {summary: A lock was lost while it was held.}
      - alertname: DdblockLockAtRisk
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: ticket, instance: one}
            exp_annotations: {summary: A lock was nearly lost.}

  - name: a job loses its lock, and fails by that
    interval: 1m
    input_series:
      - {series: 'ddblock_runs_total{run="a",lock="l",outcome="lost"}', values: '0x10 1x10'}
      - {series: 'ddblock_run_exit_status{run="a",lock="l"}', values: '0x10 76x10'}
    alert_rule_test:
      - alertname: DdblockLockLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: page, run: a, lock: l}
            exp_annotations: {summary: A lock was lost while it was held (l).}
      - alertname: DdblockJobFailed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: ticket, run: a, lock: l}
            exp_annotations: {summary: The last run of a ended with exit status 76.}

  - name: a job does not succeed any more
    interval: 1h
    input_series:
      - {series: 'ddblock_run_success_timestamp_seconds{run="a",lock="l",instance="one"}', values: '0x30'}
      - {series: 'ddblock_run_success_timestamp_seconds{run="a",lock="l",instance="two"}', values: '3600x30'}
    alert_rule_test:
      - {alertname: DdblockJobOverdue, eval_time: 26h, exp_alerts: []}
      - alertname: DdblockJobOverdue
        eval_time: 28h
        exp_alerts:
          - exp_labels: {severity: page, run: a, lock: l}
            exp_annotations: {summary: The job a has not succeeded for 1d 3h 0m 0s.}

  - name: a job never succeeds, and another has missed its period
    interval: 1h
    input_series:
      - {series: 'ddblock_run_first_timestamp_seconds{run="a",lock="l"}', values: '3600x30'}
      - {series: 'ddblock_job_overdue{lock="m"}', values: '0x26 1x4'}
    alert_rule_test:
      - {alertname: DdblockJobOverdue, eval_time: 26h, exp_alerts: []}
      - {alertname: DdblockJobMissedPeriod, eval_time: 26h, exp_alerts: []}
      - alertname: DdblockJobOverdue
        eval_time: 28h
        exp_alerts:
          - exp_labels: {severity: page, run: a, lock: l}
            exp_annotations: {summary: The job a has not succeeded for 1d 3h 0m 0s.}
      - alertname: DdblockJobMissedPeriod
        eval_time: 28h
        exp_alerts:
          - exp_labels: {severity: page, lock: m}
            exp_annotations: {summary: The job m is overdue.}

  - name: a job fails on one machine, and later succeeds on another
    interval: 1m
    input_series:
      - {series: 'ddblock_run_exit_status{run="a",lock="l",instance="one"}', values: '3x30'}
      - {series: 'ddblock_run_failure_timestamp_seconds{run="a",lock="l",instance="one"}', values: '60x30'}
      - {series: 'ddblock_run_success_timestamp_seconds{run="a",lock="l",instance="two"}', values: '0x15 900x15'}
    alert_rule_test:
      - alertname: DdblockJobFailed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: ticket, run: a, lock: l, instance: one}
            exp_annotations: {summary: The last run of a ended with exit status 3.}
      - {alertname: DdblockJobFailed, eval_time: 25m, exp_alerts: []}

  - name: the key is refused, and the table is throttled
    interval: 1m
    input_series:
      - {series: 'ddblock_request_failures_total{reason="denied"}', values: '0x10 4x30'}
      - {series: 'ddblock_request_failures_total{reason="throttled"}', values: '0+1x40'}
      - {series: 'ddblock_requests_retried_total', values: '0+1x40'}
    alert_rule_test:
      - alertname: DdblockRequestsRefused
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: page, reason: denied}
            exp_annotations: {summary: The lock table refuses requests (denied).}
      - {alertname: DdblockRequestsRetried, eval_time: 10m, exp_alerts: []}
      - alertname: DdblockRequestsRetried
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: Requests to the lock table have been failing now and then for a quarter of an hour.

  - name: the table was made again, and its tokens are raised a day later
    interval: 1h
    input_series:
      - {series: 'ddblock_run_fencing_token{run="a",lock="l"}', values: '1204x10 1x24 5000x10'}
    alert_rule_test:
      - alertname: DdblockTokensFell
        eval_time: 20h
        exp_alerts:
          - exp_labels: {severity: page, run: a, lock: l}
            exp_annotations: {summary: The fencing tokens of l have fallen to 1.}
      - {alertname: DdblockTokensFell, eval_time: 40h, exp_alerts: []}

  - name: a job hangs, and the next one waits for it
    interval: 1h
    input_series:
      - {series: 'ddblock_run_hold_seconds{run="a",lock="l"}', values: '0+3600x10'}
      - {series: 'ddblock_locks_held{run="a",lock="l"}', values: '1x10'}
      - {series: 'ddblock_run_wait_seconds{run="b",lock="l"}', values: '0+3600x10'}
      - {series: 'ddblock_locks_waiting{run="b",lock="l"}', values: '1x10'}
    alert_rule_test:
      - {alertname: DdblockJobHangs, eval_time: 6h, exp_alerts: []}
      - alertname: DdblockJobHangs
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: ticket, run: a, lock: l}
            exp_annotations: {summary: The job a has been running or waiting for 7h 0m 0s.}
          - exp_labels: {severity: ticket, run: b, lock: l}
            exp_annotations: {summary: The job b has been running or waiting for 7h 0m 0s.}

  - name: a job is killed, and the next one takes over
    interval: 1m
    input_series:
      - {series: 'ddblock_run_update_timestamp_seconds{run="a",lock="l"}', values: '0+60x10 600x30'}
      - {series: 'ddblock_locks_held{run="a",lock="l"}', values: '1x40'}
      - {series: 'ddblock_locks_waiting{run="a",lock="l"}', values: '0x40'}
      - {series: 'ddblock_acquired_total{origin="taken_over"}', values: '0x30 1x10'}
    alert_rule_test:
      - {alertname: DdblockLockNotReleased, eval_time: 10m, exp_alerts: []}
      - alertname: DdblockLockNotReleased
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: ticket, run: a, lock: l}
            exp_annotations: {summary: A holder died or could not release its lock (l).}
      - alertname: DdblockLockNotReleased
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: ticket, run: a, lock: l}
            exp_annotations: {summary: A holder died or could not release its lock (l).}
          - exp_labels: {severity: ticket, origin: taken_over}
            exp_annotations: {summary: A holder died or could not release its lock.}

  - name: a program cannot be scraped, the export of the jobs stops, and a service has no leader
    interval: 1m
    input_series:
      - {series: 'ddblock_locks_held{job="shop",instance="one"}', values: '1x9 stale'}
      - {series: 'up{job="shop",instance="one"}', values: '1x9 0x20'}
      - {series: 'ddblock_job_update_timestamp_seconds{lock="m",instance="two"}', values: '0x30'}
      - {series: 'ddblock_locks_held{run="leader",lock="l",instance="two"}', values: '0x30'}
      - {series: 'ddblock_run_service{run="leader",lock="l",instance="two"}', values: '1x30'}
    alert_rule_test:
      - alertname: DdblockMetricsMissing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: page, job: shop}
            exp_annotations: {summary: Prometheus cannot read the metrics of shop.}
      - alertname: DdblockJobsExportStale
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: page, instance: two}
            exp_annotations: {summary: The state of the scheduled jobs has not been exported for 30m 0s.}
      - alertname: DdblockServiceDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: page, run: leader, lock: l}
            exp_annotations: {summary: No instance of the service leader holds its lock.}
