# Alert rules for Prometheus, which scrapes `swarm daemon --metrics-addr` on every manager:
#
#   rule_files: [alerts.yml]
#   scrape_configs:
#     - job_name: swarm
#       static_configs:
#         - targets: [node1:9324, node2:9324, node3:9324]
#
# Every manager reports the swarm, but one without a leader reports an old state. So the rules about
# nodes and services use only the leader's numbers.
groups:
  - name: swarm
    rules:
      - alert: SwarmQuorumLost
        expr: absent(swarm_manager_leader == 1)
        for: 30s
        annotations:
          summary: The swarm has no leader, and nothing can be changed. Run `swarm status`.
      - alert: SwarmNodeLost
        expr: >
          max by (node) (swarm_manager_node_ready and on (instance) swarm_manager_leader == 1) == 0
        for: 1m
        annotations:
          summary: "{{ $labels.node }} is not ready."
      - alert: SwarmServiceLacksTasks
        expr: >
          max by (service) (swarm_service_tasks_desired - swarm_service_tasks_running
          and on (instance) swarm_manager_leader == 1) > 0
        for: 5m
        annotations:
          summary: "{{ $labels.service }} lacks {{ $value }} tasks."
      - alert: SwarmServiceFailing
        expr: >
          max by (service) (swarm_service_tasks_failed
          and on (instance) swarm_manager_leader == 1) >= 3
        for: 1m
        annotations:
          summary: "Tasks of {{ $labels.service }} fail repeatedly."
      - alert: SwarmUpdatePaused
        expr: >
          max by (service) (swarm_service_update_state{state=~".*paused"}
          and on (instance) swarm_manager_leader == 1)
        for: 1m
        annotations:
          summary: "The update of {{ $labels.service }} is paused."
      # A node renews its certificate in time unless its clock is wrong or it reaches no manager.
      - alert: SwarmCertificateExpires
        expr: swarm_node_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a week."
