# Alerts for Prometheus on what every host's wardomd tells ([metrics] in wardom.toml).
#
# Each rule takes the label `domain` from wardom_domain_info, so that a healthy domain hides no fault
# of another. The `or` keeps hosts that run 0.1.0, which lacks that metric; they count as one domain.
groups:
  - name: wardom
    rules:
      - alert: WardomNobodyDecides
        expr: |
          max by (domain) (
            wardom_decider_known * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_decider_known
          ) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No host of domain {{ $labels.domain }} decides, so no guest would be restarted. See `wardomctl status`."
      - alert: WardomGuestsDown
        expr: |
          max by (domain) (
            wardom_guests_down * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_guests_down
          ) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} protected guests of domain {{ $labels.domain }} are to run and do not. See `wardomctl guest list`."
      - alert: WardomHostNotAlive
        expr: |
          max by (domain, host, state) (
            wardom_host_state{state!~"alive|left|maintenance"}
            * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_host_state{state!~"alive|left|maintenance"}
          ) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.host }} is {{ $labels.state }}. See `wardomctl why {{ $labels.host }}`."
      - alert: WardomLinkDown
        expr: |
          min by (domain, host, link) (
            wardom_link_up * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_link_up
          ) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Some host does not hear {{ $labels.host }} on the {{ $labels.link }} network."
      - alert: WardomHostFailing
        expr: |
          max by (domain, host) (
            wardom_host_health{state="evacuating"}
              * on (job, instance) group_left (domain) wardom_domain_info
          ) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }} may fail soon. See `wardomctl health {{ $labels.host }}`."
      - alert: WardomHostQuarantined
        expr: |
          max by (domain, host) (
            wardom_host_health{state="quarantined"}
              * on (job, instance) group_left (domain) wardom_domain_info
          ) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.host }} is ill or on probation. See `wardomctl health {{ $labels.host }}`."
      - alert: WardomSharedFault
        expr: |
          max by (domain) (
            wardom_health_shared_causes * on (job, instance) group_left (domain) wardom_domain_info
          ) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Many hosts of domain {{ $labels.domain }} show the same fault. See `wardomctl health`."
      - alert: WardomDisarmed
        expr: |
          min by (domain) (
            wardom_armed * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_armed
          ) == 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "Domain {{ $labels.domain }} only observes. `wardomctl arm` ends that."
      - alert: WardomProblems
        expr: |
          max by (domain, instance) (
            wardom_problems * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_problems
          ) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "`wardomctl status` on {{ $labels.instance }} names {{ $value }} problems."
      - alert: WardomReportsWait
        expr: |
          max by (domain, instance, sink) (
            wardom_reports_waiting * on (job, instance) group_left (domain) wardom_domain_info
            or on (job, instance) wardom_reports_waiting
          ) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.sink }} has not taken what {{ $labels.instance }} has to report."
      - alert: WardomAway
        expr: up{job="wardom"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "wardomd on {{ $labels.instance }} does not answer. Guests and heartbeat go on."
