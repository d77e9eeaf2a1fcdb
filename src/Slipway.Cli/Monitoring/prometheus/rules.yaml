# Alerts for a cluster that Slipway manages. Each description suggests a next step.
# Severities: critical should page an operator, warning can wait for working hours, and info needs no page.
groups:
  - name: slipway-nodes
    rules:
      - alert: NodeNotReady
        expr: slipway_node_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is not ready"
          description: "The node has been not ready or unreachable for 5 minutes. Run: slipway doctor --node {{ $labels.node }} --brief"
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
          description: "Problems in these parts raise no alerts. To see the parts and the reasons, run: slipway status"
      - alert: ClusterNotWatched
        expr: time() - slipway_last_check_timestamp_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "'slipway serve' has not checked the cluster in the last 15 minutes"
          description: "Node and drift alerts cannot detect new problems. The log of 'slipway serve' shows the error."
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
          description: >-
            The target is down, or a network policy blocks its port. Run: slipway doctor network. For 'slipway serve', run: systemctl status
            slipway

  - name: slipway-certificates
    rules:
      - alert: CertificateExpires
        expr: slipway_certificate_renewal_timestamp_seconds < time()
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the certificate {{ $labels.certificate }} expires soon, and was not renewed"
          description: "For a certificate that is valid for 90 days or more, this alert starts 30 days before it expires. Run: slipway plan"

  - name: slipway-repairs
    rules:
      - alert: RepairStopped
        expr: max(slipway_repairs_stopped) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the daemon has stopped retrying {{ $value }} repairs"
          description: >-
            The repairs failed, or were repeatedly undone. Run: slipway status. After you have fixed the cause, run: slipway resume
      - alert: ApprovalWaits
        expr: max(slipway_approvals_waiting) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} wiped nodes are waiting for approval"
          description: "The daemon's status page shows each plan. Read the fingerprint on the machine's console, then run: slipway approve"
      - alert: RepairsPaused
        expr: max(slipway_repairs_paused) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: "the daemon has been paused for 4 hours"
          description: >-
            Drift is not being repaired. To see who paused the daemon and why, run: slipway status. To end the pause, run: slipway resume
      - alert: RepairsHeld
        expr: max(slipway_repairs_held{reason=~"operator|policy|waiting"} unless on () slipway_repairs_paused == 1) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the daemon is holding back {{ $value }} changes"
          description: "The daemon's log and status page show the reason. To apply the changes yourself, run: slipway up"

  - name: slipway-validators
    rules:
      - alert: ValidatorDown
        expr: slipway_validator_up == 0 unless slipway_validator_stopped == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the validator on {{ $labels.node }} does not respond"
          description: "The validator has exited, is still starting, or is unreachable. Run: slipway validator status {{ $labels.node }}"
      - alert: ValidatorDelinquent
        expr: slipway_validator_delinquent == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the validator on {{ $labels.node }} is delinquent"
          description: >-
            The validator's votes are not landing. Check its log and the balances of its accounts.
            Run: slipway validator status {{ $labels.node }}
      - alert: ValidatorBehind
        expr: slipway_validator_caught_up == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the validator on {{ $labels.node }} has been behind for 10 minutes"
          description: >-
            The validator earns no vote credits, and misses its leader slots. Run: slipway doctor --node {{ $labels.node }} --brief
      - alert: ValidatorLacksOwnBlock
        expr: slipway_validator_lacks_own_block == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the validator on {{ $labels.node }} lacks a block that its identity produced"
          description: >-
            The validator still votes, but produces no blocks. It cannot fetch the missing block, and stays in this state until it runs with
            another identity. If it is not in the spec, give it an identity without stake until it has caught up. Otherwise run:
            slipway validator switch {{ $labels.pair }}
      - alert: ValidatorNotVoting
        expr: slipway_validator_votes_missing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the spare on {{ $labels.node }} sees no votes of its validator"
          description: "The holder is unreachable or still starting. Run: slipway validator status"
      - alert: ValidatorIdentityConflict
        expr: slipway_validator_conflict == 1 unless slipway_validator_votes_missing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the identity of the validator on {{ $labels.node }} is in use on two nodes, or on neither node of its pair"
          description: >-
            Two nodes with the same identity cast conflicting votes. If no node has the identity, the validator does not vote.
            Run: slipway validator status
      # A ledger grows until it reaches its limit, so growth alone is not a problem while plenty of space is free.
      - alert: ValidatorDiskFilling
        expr: >-
          slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.15
          or (slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.4
          and predict_linear(slipway_validator_disk_free_bytes[6h], 24 * 3600) < 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the disk {{ $labels.disk }} is filling; {{ $value | humanizePercentage }} is free"
          description: "Agave exits when a disk is full. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ValidatorDiskAlmostFull
        expr: slipway_validator_disk_free_bytes / slipway_validator_disk_size_bytes < 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: only {{ $value | humanizePercentage }} of the disk {{ $labels.disk }} is free"
          description: "Agave exits when a disk is full. Run: slipway doctor --node {{ $labels.node }} --brief"
      # A leader has four consecutive slots, and occasionally skips all four. The count resets with each epoch.
      - alert: ValidatorSkipsSlots
        expr: slipway_validator_skipped_slots - min_over_time(slipway_validator_skipped_slots[1h]) >= 8
        labels: {severity: warning}
        annotations:
          summary: "the validator on {{ $labels.node }} produced no block in {{ $value }} leader slots of the last hour"
          description: "The validator loses the fees of those slots. Check its log. Run: slipway doctor --node {{ $labels.node }} --brief"
      - alert: ValidatorIdentityBalanceLow
        expr: slipway_validator_identity_balance_sol < 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the identity of the validator on {{ $labels.node }} has {{ $value | humanize }} SOL"
          description: >-
            The identity pays the validator's transaction fees. To see its address, run: slipway validator status {{ $labels.node }}
      # Two tickets at their highest price, 1.6 SOL, and the account's rent.
      - alert: ValidatorVoteBalanceLow
        expr: slipway_validator_vote_account_balance_sol < 3.3
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the vote account of the validator on {{ $labels.node }} has {{ $value | humanize }} SOL"
          description: >-
            A validator is excluded from the next epoch if its vote account cannot pay that epoch's voting fee (the admission ticket).
            Run: slipway doctor --node {{ $labels.node }} --brief

  - name: slipway-cilium
    rules:
      - alert: CiliumNodeUnreachable
        expr: max by (node) (cilium_unreachable_nodes) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} cannot reach {{ $value }} other nodes"
          description: "Pods on these nodes cannot connect to each other. Run: slipway doctor network"
      - alert: CiliumRulesNotLoaded
        expr: sum by (node) (increase(cilium_endpoint_regenerations_total{outcome=~"fail.*"}[15m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: Cilium could not load its rules into the kernel"
          description: "Pods and the host keep their previous rules, or have none. Run: slipway doctor network"
      - alert: CiliumPolicyRejected
        expr: sum by (node) (increase(cilium_policy_change_total{outcome=~"fail.*"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: Cilium's agent rejected a network policy"
          description: "The network policy is not in effect, even though Kubernetes accepted it. Run: slipway doctor network"
      - alert: CiliumControllersFailing
        expr: max by (node) (cilium_controllers_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: {{ $value }} of Cilium's controllers are failing"
          description: >-
            Find the Cilium agent's pod: kubectl -n kube-system get pod -l k8s-app=cilium --field-selector spec.nodeName={{ $labels.node }}
            and then run, with that pod's name: kubectl -n kube-system exec POD -c cilium-agent -- cilium-dbg status --all-controllers
      - alert: CiliumMapAlmostFull
        expr: max by (node, map_name) (cilium_bpf_map_pressure) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: BPF map {{ $labels.map_name }} is {{ $value | humanizePercentage }} full"
          description: "When the map is full, new connections fail. Raise bpf.mapDynamicSizeRatio in Cilium's values."

  - name: slipway-traffic
    rules:
      # Excludes expected drops: packets that a network policy denies, IPv6 router solicitations in a cluster without IPv6, and
      # non-IP frames from switches (spanning tree, LLDP).
      - alert: PacketsLost
        expr: >-
          sum by (node, reason) (rate(cilium_drop_count_total{reason!~"Policy denied.*|Unsupported L[23] protocol|Unsupported protocol for NAT.*|IGMP.*|Multicast handled|TTL exceeded"}[5m]))
          > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} loses {{ $value | humanize }} packets/s: {{ $labels.reason }}"
          description: "These drops are not caused by a network policy. Run: slipway flows --node {{ $labels.node }}"
      - alert: PodsBlocked
        expr: sum by (node) (rate(hubble_policy_verdicts_total{action="dropped",direction="egress"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: network policies are blocking egress from pods"
          description: "Run: slipway flows --node {{ $labels.node }}. It shows the pod, the port and the reason."
      - alert: AuditVerdicts
        expr: sum by (node) (increase(hubble_policy_verdicts_total{action="audit"}[1h])) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.node }}: network policies would have dropped {{ $value | humanize }} packets in the last hour"
          description: "Audit mode let these packets pass. Review them with 'slipway flows' before you run 'slipway policy enforce'."

  - name: slipway-xdp
    rules:
      - alert: XdpProblem
        expr: max by (node) (slipway_xdp_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter reports {{ $value }} problems"
          description: "Run: slipway xdp status --node {{ $labels.node }}"
      - alert: XdpNotAttached
        expr: max by (node, interface) (slipway_xdp_interface_info) == 0 unless on (node) slipway_xdp_mode{mode="off"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter is not attached to {{ $labels.interface }}"
          description: "Floods can reach the validator unfiltered. Run: slipway doctor network"
      - alert: XdpBlind
        expr: >-
          (sum by (node) (rate(slipway_xdp_packets_total{reason="not-ip"}[5m])) > 200)
          / sum by (node) (rate(slipway_xdp_packets_total[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter cannot parse {{ $value | humanizePercentage }} of its packets"
          description: "Floods can reach the validator unfiltered. Run: slipway xdp status --node {{ $labels.node }}"
      - alert: XdpDropsStaked
        expr: sum by (node) (rate(slipway_xdp_packets_total{group="staked",verdict=~"drop|quarantine"}[5m])) > 10
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter drops {{ $value | humanize }} packets/s from staked validators"
          description: >-
            During a flood that spoofs their addresses, keep the XDP filter on: it protects the other validators. Without a flood, a
            rate limit or rule does not fit their traffic. To see which case applies and what to change, run:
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
          summary: "{{ $labels.node }}: the XDP filter has been armed against a flood for 15 minutes"
          description: "The flood is still going on, or a rate limit is too low. Run: slipway xdp report --node {{ $labels.node }}"
      - alert: XdpGuardCannotArm
        expr: min by (node) (slipway_xdp_guard_ready) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter only observes, because its guard cannot arm"
          description: >-
            Floods would reach the validator. An extension before 0.7.0 needs a fresh stake table that includes this node. Run:
            slipway xdp status --node {{ $labels.node }}
      - alert: XdpNoStakePriority
        expr: min by (node) (slipway_xdp_stake_priority) == 0 and on (node) slipway_xdp_mode{mode=~"guard|enforce"} == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the XDP filter has no fresh stake table that includes this node"
          description: >-
            The filter still drops floods, but may not recognize staked senders. Check the stake source in xdp.stake. Run: slipway xdp
            status --node {{ $labels.node }}
      - alert: XdpStakeOld
        expr: max by (node) (slipway_xdp_stake_age_seconds) > 6 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: the stake table is {{ $value | humanizeDuration }} old"
          description: "New validators are treated as unknown senders. Check the stake source (xdp.stake in cluster.yaml)."
      - alert: NicLosesPackets
        expr: sum by (node, interface) (rate(slipway_xdp_interface_receive_errors_total[5m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}: {{ $labels.interface }} loses {{ $value | humanize }} packets/s"
          description: "The NIC's receive ring is full, or the link is faulty. Run: slipway doctor --node {{ $labels.node }} --brief"
