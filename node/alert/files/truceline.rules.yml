# Alerts of Prometheus for one nation's node, as "truceline node alarms" writes them. Prometheus must read /metrics of the operator's listener:
# the public one does not tell what waits for the duty officer.
groups:
  - name: truceline
    rules:
      - alert: TrucelineWaits
        expr: truceline_duty_conditions{kind!~"disk-filling|certificate-expiring|breach|breach-withdrawn|consultation|inquiry|support-missing|change-failed|takeover|leaving|accord-ended|successor-unconnected"} > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "truceline node status says what it is and what to do."
      - alert: TrucelineDiskFilling
        expr: truceline_disk_days_left <= 30
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: the disk will be full in {{ $value | humanize }} days"
          description: "Enlarge the disk of the data folder, or free space on it."
      - alert: TrucelineCertificateExpires
        expr: (truceline_certificate_expiry_timestamp_seconds - time()) / 86400 <= 30
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.subject }} ({{ $labels.use }}) expires in {{ $value | humanize }} days"
          description: "Renew the certificate. The node needs no restart."
      - alert: TrucelineInquiry
        expr: truceline_duty_conditions{kind="inquiry"} > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: an inquiry is requested or open"
          description: "truceline inquiry list shows it."
      # A change of the accord leaves days to act.
      - alert: TrucelineAccordChanges
        expr: truceline_duty_conditions{kind=~"support-missing|change-failed|takeover|leaving|accord-ended|successor-unconnected"} > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.kind }}"
          description: "truceline node status says what it is and what to do."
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
          description: "truceline verdict list --party {{ $labels.party }} --barrages"
      - alert: TrucelineNodeSilent
        expr: absent(truceline_ledger_cosigned_size)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No node of Truceline can be read"
          description: "It has stopped, or Prometheus does not reach the operator's listener."
      # A leader whose time is over is followed by the next one every ten minutes: that is no alarm.
      - alert: TrucelineLeaderFailed
        expr: increase(truceline_order_deposed_total{about=~"record left out|no progress|two orders"}[15m]) > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.leader }} was deposed as leader of the order: {{ $labels.about }}"
          description: "Once is an accident of the network. If it goes on, tell that nation."
      - alert: TrucelineLeaderStays
        expr: truceline_order_tenure_seconds > 900
        labels: {severity: warn}
        annotations:
          summary: "The order's leader should have changed"
          description: "Too few nations are connected, or their clocks stand still."
      - alert: TrucelineSensorClock
        expr: sensorio_clock_error_seconds > 0.001
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.sensor }} does not know the time well enough to range sound"
          description: "Look at its GNSS receiver."
