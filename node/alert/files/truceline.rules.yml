# Alerts of Prometheus for one nation's node, as "truceline node alarms" writes them. Prometheus must read /metrics of the operator's listener:
# the public one does not tell what waits for the duty officer.
#
# "page" means that this nation must act now. "warn" can wait for the next working day, or is another nation's to repair.
groups:
  - name: truceline
    rules:
      # Of the last two kinds only the tasks page: a major incursion, and a decided successor that this node has not joined.
      - alert: TrucelineWaits
        expr: >
          truceline_duty_conditions{kind=~"review|answer-due|sector-blind|too-dense|sensors-moved|key-elsewhere|keys-away|keys-gone|disk-full|certificate-expired"} > 0
          or truceline_duty_tasks{kind=~"incursion|successor"} > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "Run truceline node status for the cause and the remedy."
      # A restart, here or elsewhere, can cause these for a moment.
      - alert: TrucelineFault
        expr: truceline_duty_conditions{kind=~"finality|no-quorum|no-margin|ledger-stalled|judging-stalled|clock|disk-low|sensors-silent|source-down|messages-lost|alerts-fail|index|problem"} > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "Run truceline node status for the cause and the remedy."
      # These normally end by themselves. A single rejected message raises its alarm for 15 minutes.
      - alert: TrucelineFaultPersists
        expr: truceline_duty_conditions{kind=~"backup-mode|behind|no-leader|disk-slow|search-slow|dead-letters|sensors-late"} > 0
        for: 20m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "Run truceline node status for the cause and the remedy."
      # Every kind that has no prompt alert of its own.
      - alert: TrucelineWarning
        expr: >
          truceline_duty_conditions{
            kind!~"review|answer-due|sector-blind|too-dense|sensors-moved|key-elsewhere|keys-away|keys-gone|disk-full|certificate-expired",
            kind!~"finality|no-quorum|no-margin|ledger-stalled|judging-stalled|clock|disk-low|sensors-silent|source-down|messages-lost|alerts-fail|index|problem",
            kind!~"breach|disk-filling|certificate-expiring|inquiry|support-missing|change-failed|takeover|leaving|accord-ended|successor-unconnected"
          } > 0
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "Run truceline node status for the cause and the remedy."
      - alert: TrucelineDiskFilling
        expr: truceline_disk_days_left <= 30
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: the disk will be full in {{ $value | humanize }} days"
          description: "Enlarge the data disk, or free up space on it."
      - alert: TrucelineCertificateExpires
        expr: (truceline_certificate_expiry_timestamp_seconds - time()) / 86400 <= 30
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.subject }} ({{ $labels.use }}) expires in {{ $value | humanize }} days"
          description: "Renew the certificate. No restart is needed."
      - alert: TrucelineInquiry
        expr: truceline_duty_conditions{kind="inquiry"} > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: an inquiry has been requested or is open"
          description: "For details, run truceline inquiry list."
      # A change of the accord leaves days to act.
      - alert: TrucelineAccordChanges
        expr: truceline_duty_conditions{kind=~"support-missing|change-failed|takeover|leaving|accord-ended|successor-unconnected"} > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "Run truceline node status for the cause and the remedy."
      # One alert for each party, which lasts until it has committed no breach for 15 minutes. The second term catches a breach
      # that Prometheus sees late, after an outage. increase() of a counter would need a sample from before the breach.
      - alert: TrucelineBreach
        expr: >
          count by (instance, party) (
            truceline_breach_timestamp_seconds > time() - 900
            or (truceline_breach_timestamp_seconds unless max_over_time(truceline_breach_timestamp_seconds[1d] offset 15m))
          )
        labels: {severity: page}
        annotations:
          summary: "Party {{ $labels.party }} has broken the accord; FINAL breaches: {{ $value }}"
          description: "truceline verdict list --party {{ $labels.party }} --events"
      # The second term finds a node under a job of any name.
      - alert: TrucelineNodeDown
        expr: >
          up{job="truceline"} == 0
          or (up == 0 and on (job, instance) last_over_time(truceline_ledger_cosigned_size[7d]))
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot be read"
          description: "The node has stopped, or Prometheus cannot reach the operator's listener."
      - alert: TrucelineNodeSilent
        expr: absent(truceline_ledger_cosigned_size) unless on () ALERTS{alertname="TrucelineNodeDown"}
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "No node of Truceline can be read"
          description: "Add the operator's listener to the scrape_configs of Prometheus."
      # A leader whose time is over is followed by the next one every ten minutes: that is no alarm.
      - alert: TrucelineLeaderFailed
        expr: increase(truceline_order_deposed_total{about=~"record left out|no progress|two orders"}[15m]) > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.leader }} was deposed as leader of the order: {{ $labels.about }}"
          description: "A single case may be a network fault. If it recurs, tell that nation."
      - alert: TrucelineLeaderStays
        expr: truceline_order_tenure_seconds > 900
        labels: {severity: warn}
        annotations:
          summary: "The order's leader should have changed"
          description: "Too few nations are connected, or their clocks have stopped."
      - alert: TrucelineSensorClock
        expr: sensorio_clock_error_seconds > 0.001
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.sensor }} does not know the time well enough to range sound"
          description: "Check its GNSS receiver."
