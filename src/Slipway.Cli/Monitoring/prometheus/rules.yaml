# Alerts for a cluster that Slipway built. Each says what to run.
# critical wakes somebody up; warning waits for the morning; info is for a channel that nobody is paged by.
groups:
  - name: slipway-nodes
    rules:
      - alert: NodeNotReady
        expr: slipway_node_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is not ready"
          description: "For 5 minutes the node was not ready or did not answer. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ClusterDrift
        expr: sum by (kind) (slipway_drift{kind=~"pending|problem|edited"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the cluster differs from cluster.yaml: {{ $value }} {{ $labels.kind }}"
          description: "Run: slipway plan. It shows each difference and changes nothing."
      - alert: ClusterUnknown
        expr: slipway_drift{kind="unknown"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} parts of the cluster cannot be checked"
          description: "Nothing warns of trouble there. Run: slipway status. It names them and the reason."
      - alert: ClusterNotWatched
        expr: time() - slipway_last_check_timestamp_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "'slipway serve' has not checked the cluster in the last 15 minutes"
          description: "Alerts about nodes and drift are blind. The log of 'slipway serve' names the error."
      - alert: RunFailed
        expr: slipway_last_run_success == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the last run of 'slipway up' failed or was interrupted"
          description: "Run: slipway up. It continues where the last run stopped."
      - alert: MetricsMissing
        expr: up{job=~".*(cilium|hubble|slipway).*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "no metrics from {{ $labels.job }} on {{ or $labels.node $labels.instance }}"
          description: "It is down, or a policy blocks its port. Run: slipway doctor network. For 'slipway serve': systemctl status slipway"

  - name: slipway-certificates
    rules:
      - alert: CertificateExpires
        expr: slipway_certificate_renewal_timestamp_seconds < time()
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the certificate {{ $labels.certificate }} expires soon, and was not renewed"
          description: "This alert begins 30 days before the end of a certificate that lasts 90 days or more. Run: slipway plan"

  - name: slipway-repairs
    rules:
      - alert: RepairStopped
        expr: max(slipway_repairs_stopped) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the daemon has given up {{ $value }} repairs"
          description: "They failed, or were undone again and again. Run: slipway status. When the cause is gone: slipway resume"
      - alert: ApprovalWaits
        expr: max(slipway_approvals_waiting) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} wiped nodes wait for approval"
          description: "The daemon's status page has each plan. Read the fingerprint on the machine's console, then run: slipway approve"
      - alert: RepairsPaused
        expr: max(slipway_repairs_paused) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: "the daemon has been paused for 4 hours"
          description: "Nothing repairs drift. Run: slipway status. It says who paused it and why. To go on: slipway resume"
      - alert: RepairsHeld
        expr: max(slipway_repairs_held{reason=~"operator|policy|waiting"} unless on () slipway_repairs_paused == 1) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the daemon holds back {{ $value }} changes"
          description: "Its log and its status page say why. To make them yourself: slipway up"

  - name: slipway-validators
    rules:
      - alert: ValidatorDown
        expr: slipway_validator_up == 0 unless slipway_validator_stopped == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the validator of {{ $labels.node }} does not answer"
          description: "It has ended, still starts, or cannot be asked. Run: slipway validator status {{ $labels.node }}"
      - alert: ValidatorDelinquent
        expr: slipway_validator_delinquent == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the validator of {{ $labels.node }} is delinquent"
          description: "Its votes do not land. Check its log and the balances of its accounts. Run: slipway validator status {{ $labels.node }}"
      - alert: ValidatorBehind
        expr: slipway_validator_caught_up == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the validator of {{ $labels.node }} has been behind for 10 minutes"
          description: "It earns no credits and misses its leader slots. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ValidatorLacksOwnBlock
        expr: slipway_validator_lacks_own_block == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the validator of {{ $labels.node }} stands still before a leader slot of its own identity"
          description: "It still votes, but makes no blocks, and cannot fetch one that it lacks. Run: slipway validator switch {{ $labels.pair }}"
      - alert: ValidatorIdentityConflict
        expr: slipway_validator_conflict == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the identity of the validator of {{ $labels.node }} runs twice, or nobody votes for its pair"
          description: "Two holders cast conflicting votes, and without one no vote is cast. Run: slipway validator status"
      # A ledger grows until it reaches its limit, so growth alone says nothing while much is free.
      - alert: ValidatorDiskFilling
        expr: >-
          slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.15
          or (slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.4
          and predict_linear(slipway_validator_disk_free_bytes[6h], 24 * 3600) < 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the disk {{ $labels.disk }} is filling; {{ $value | humanizePercentage }} is free"
          description: "Agave ends when a disk is full. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ValidatorDiskAlmostFull
        expr: slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: only {{ $value | humanizePercentage }} of the disk {{ $labels.disk }} is free"
          description: "Agave ends when a disk is full. Run: slipway doctor --node {{ $labels.node }} --brief"
      # A leader has four slots in a row, and loses one such turn now and then. The count starts again with each epoch.
      - alert: ValidatorSkipsSlots
        expr: slipway_validator_skipped_slots - min_over_time(slipway_validator_skipped_slots[1h]) >= 8
        labels: {severity: warning}
        annotations:
          summary: "the validator of {{ $labels.node }} made no block in {{ $value }} leader slots of the last hour"
          description: "It loses their fees. Check its log. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ValidatorIdentityBalanceLow
        expr: slipway_validator_identity_balance_sol < 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the identity of the validator of {{ $labels.node }} has {{ $value | humanize }} SOL"
          description: "It pays the fees of the validator's transactions. For its address, run: slipway validator status {{ $labels.node }}"
      # Two tickets at their highest price, 1.6 SOL, and the account's rent.
      - alert: ValidatorVoteBalanceLow
        expr: slipway_validator_vote_account_balance_sol < 3.3
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the vote account of the validator of {{ $labels.node }} has {{ $value | humanize }} SOL"
          description: "Without SOL for its admission ticket it is left out of the next epoch. Run: slipway doctor --node {{ $labels.node }} --brief"

  - name: slipway-cilium
    rules:
      - alert: CiliumNodeUnreachable
        expr: max by (node) (cilium_unreachable_nodes) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} cannot reach {{ $value }} other nodes"
          description: "Pods on these nodes cannot talk to each other. Run: slipway doctor network"
      - alert: CiliumRulesNotLoaded
        expr: sum by (node) (increase(cilium_endpoint_regenerations_total{outcome=~"fail.*"}[15m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: Cilium could not load its rules into the kernel"
          description: "Pods and the host keep old rules, or have none. Run: slipway doctor network"
      - alert: CiliumPolicyRejected
        expr: sum by (node) (increase(cilium_policy_change_total{outcome=~"fail.*"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: Cilium's agent rejected a network policy"
          description: "The policy protects nothing, even if Kubernetes accepted it. Run: slipway doctor network"
      - alert: CiliumControllersFailing
        expr: max by (node) (cilium_controllers_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: {{ $value }} of Cilium's controllers fail"
          description: "Run: kubectl -n kube-system exec ds/cilium -- cilium-dbg status --all-controllers"
      - alert: CiliumMapAlmostFull
        expr: max by (node, map_name) (cilium_bpf_map_pressure) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: BPF map {{ $labels.map_name }} is {{ $value | humanizePercentage }} full"
          description: "When it is full, new connections fail. Raise bpf.mapDynamicSizeRatio in Cilium's values."

  - name: slipway-traffic
    rules:
      # Denied packets are a policy at work. Router solicitations are IPv6 noise in a cluster without IPv6, and switches send frames
      # that are no IP at all (spanning tree, LLDP).
      - alert: PacketsLost
        expr: >-
          sum by (node, reason) (rate(cilium_drop_count_total{reason!~"Policy denied.*|Unsupported L[23] protocol|Unsupported protocol for NAT.*|IGMP.*|Multicast handled|TTL exceeded"}[5m]))
          > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} loses {{ $value | humanize }} packets/s: {{ $labels.reason }}"
          description: "No policy asked for this. Run: slipway flows --node {{ $labels.node }}"
      - alert: PodsBlocked
        expr: sum by (node) (rate(hubble_policy_verdicts_total{action="dropped",direction="egress"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: policies block connections that pods open"
          description: "Run: slipway flows --node {{ $labels.node }}. It names pod, port and reason."
      - alert: AuditVerdicts
        expr: sum by (node) (increase(hubble_policy_verdicts_total{action="audit"}[1h])) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.node }}: policies would have dropped {{ $value | humanize }} packets in the last hour"
          description: "Audit mode let them pass. Read 'slipway flows' before you set policies.audit: false."

  - name: slipway-xdp
    rules:
      - alert: XdpProblem
        expr: max by (node) (slipway_xdp_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the packet filter reports {{ $value }} problems"
          description: "Run: slipway xdp status --node {{ $labels.node }}"
      - alert: XdpNotAttached
        expr: max by (node, interface) (slipway_xdp_interface_info) == 0 unless on (node) slipway_xdp_mode{mode="off"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the packet filter is not attached to {{ $labels.interface }}"
          description: "Floods reach the validator. Run: slipway doctor network"
      - alert: XdpBlind
        expr: >-
          (sum by (node) (rate(slipway_xdp_packets_total{reason="not-ip"}[5m])) > 200)
          / sum by (node) (rate(slipway_xdp_packets_total[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the packet filter cannot read {{ $value | humanizePercentage }} of its packets"
          description: "Floods reach the validator. Run: slipway xdp status --node {{ $labels.node }}"
      - alert: XdpDropsStaked
        expr: sum by (node) (rate(slipway_xdp_packets_total{group="staked",verdict=~"drop|quarantine"}[5m])) > 10
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the packet filter drops {{ $value | humanize }} packets/s of staked validators"
          description: >-
            During a flood that spoofs their addresses, keep the filter on: it protects the other validators. Without a flood, a limit
            or rule does not fit their traffic. To see which case applies and what to change, run:
            slipway xdp report --node {{ $labels.node }}
      - alert: XdpFlood
        expr: sum by (node) (rate(slipway_xdp_packets_total{verdict=~"drop|would-drop|quarantine"}[5m])) > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: flood of {{ $value | humanize }} packets/s"
          description: "Run: slipway xdp top. In mode 'observe' these packets still reach the validator."
      - alert: XdpGuardArmed
        expr: max by (node) (slipway_xdp_guard_armed) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the guard has been armed for 15 minutes"
          description: "A flood continues, or a limit is too low. Run: slipway xdp report --node {{ $labels.node }}"
      - alert: XdpGuardCannotArm
        expr: min by (node) (slipway_xdp_guard_ready) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the guard has no fresh stake table with this node, and only observes"
          description: "Floods would reach the validator. Check the source in xdp.stake. Run: slipway xdp status --node {{ $labels.node }}"
      - alert: XdpStakeOld
        expr: max by (node) (slipway_xdp_stake_age_seconds) > 6 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the stake table is {{ $value | humanizeDuration }} old"
          description: "New validators count as strangers. Check the source in xdp.stake of cluster.yaml."
      - alert: NicLosesPackets
        expr: sum by (node, interface) (rate(slipway_xdp_interface_receive_errors_total[5m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: {{ $labels.interface }} loses {{ $value | humanize }} packets/s"
          description: "The ring is full or the link is bad. Run: slipway doctor --node {{ $labels.node }} --brief"
