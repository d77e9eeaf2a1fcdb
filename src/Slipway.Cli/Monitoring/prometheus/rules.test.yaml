# promtool test rules rules.test.yaml
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster raises no alert, whatever its network policies deny
    interval: 1m
    input_series:
      - {series: 'slipway_node_ready{node="w1"}', values: "1x120"}
      - {series: 'slipway_drift{kind="pending"}', values: "0x120"}
      - {series: 'slipway_drift{kind="problem"}', values: "0x120"}
      - {series: 'slipway_drift{kind="leftover"}', values: "2x120"}
      - {series: 'slipway_last_check_timestamp_seconds', values: "0+60x120"}
      - {series: 'slipway_last_run_success', values: "1x120"}
      # Due after an hour, and renewed five minutes later.
      - {series: 'slipway_certificate_renewal_timestamp_seconds{certificate="kubeconfig"}', values: "3600x65 29000000x54"}
      # A pause of 100 minutes, and a reboot that waits for its window.
      - {series: 'slipway_repairs_paused', values: "1x100 0x19"}
      - {series: 'slipway_repairs_held{reason="operator"}', values: "2x100 0x19"}
      - {series: 'slipway_repairs_held{reason="window"}', values: "3x120"}
      - {series: 'slipway_repairs_stopped', values: "0x120"}
      # A stop on purpose.
      - {series: 'slipway_validator_up{node="w3"}', values: "0x120"}
      - {series: 'slipway_validator_stopped{node="w3"}', values: "1x120"}
      # A quick restart.
      - {series: 'slipway_validator_up{node="w1"}', values: "1x10 0x3 1x106"}
      - {series: 'slipway_validator_caught_up{node="w1"}', values: "1x10 stale _x3 0x5 1x99"}
      - {series: 'slipway_validator_delinquent{node="w1"}', values: "0x120"}
      # One sample during a switch, four skipped slots and a new epoch, a ledger that grows fast on an empty disk, and one at its limit.
      - {series: 'slipway_validator_conflict{node="w1"}', values: "0x50 1 0x68"}
      - {series: 'slipway_validator_skipped_slots{node="w1"}', values: "40x20 44x40 0x58"}
      - {series: 'slipway_validator_disk_size_bytes{node="w1",disk="ledger"}', values: "2000x120"}
      - {series: 'slipway_validator_disk_free_bytes{node="w1",disk="ledger"}', values: "1900-3x120"}
      - {series: 'slipway_validator_disk_size_bytes{node="w2",disk="ledger"}', values: "2000x120"}
      - {series: 'slipway_validator_disk_free_bytes{node="w2",disk="ledger"}', values: "400x120"}
      - {series: 'slipway_validator_identity_balance_sol{node="w1"}', values: "2x120"}
      - {series: 'slipway_validator_vote_account_balance_sol{node="w1"}', values: "5x60 4x59"}
      - {series: 'up{job="cilium-agent",node="w1"}', values: "1x120"}
      - {series: 'up{job="another",node="w1"}', values: "0x120"}
      - {series: 'cilium_unreachable_nodes{node="w1"}', values: "0x120"}
      - {series: 'cilium_endpoint_regenerations_total{node="w1",outcome="failure"}', values: "3x120"}
      - {series: 'cilium_endpoint_regenerations_total{node="w1",outcome="success"}', values: "0+9x120"}
      - {series: 'cilium_policy_change_total{node="w1",outcome="failure"}', values: "1x120"}
      - {series: 'cilium_controllers_failing{node="w1"}', values: "0 0 2 1 0x117"}
      - {series: 'cilium_bpf_map_pressure{node="w1",map_name="ct4_global"}', values: "0.5x120"}
      # A flood against closed ports, and solicitations of IPv6 routers.
      - {series: 'cilium_drop_count_total{node="w1",direction="INGRESS",reason="Policy denied"}', values: "0+900000x120"}
      - {series: 'cilium_drop_count_total{node="w1",direction="INGRESS",reason="Policy denied by denylist"}', values: "0+9000x120"}
      - {series: 'cilium_drop_count_total{node="w1",direction="EGRESS",reason="Unsupported L3 protocol"}', values: "0+900x120"}
      - {series: 'hubble_policy_verdicts_total{node="w1",action="dropped",direction="ingress",match="none"}', values: "0+900x120"}
      - {series: 'hubble_policy_verdicts_total{node="w1",action="forwarded",direction="egress",match="l3-l4"}', values: "0+900x120"}
      - {series: 'hubble_policy_verdicts_total{node="w1",action="audit",direction="ingress",match="none"}', values: "7x120"}
      - {series: 'slipway_xdp_problems{node="w1"}', values: "0x120"}
      - {series: 'slipway_xdp_mode{node="w1",mode="off"}', values: "0x120"}
      - {series: 'slipway_xdp_interface_info{node="w1",interface="eth0",attach="driver"}', values: "1x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="staked",verdict="pass"}', values: "0+9000000x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="unknown",verdict="drop"}', values: "0+60000x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="unknown",verdict="pass",reason="not-ip"}', values: "0+18000x120"}
      - {series: 'slipway_xdp_packets_total{node="w2",group="unknown",verdict="pass",reason="not-ip"}', values: "0+600x120"}
      - {series: 'slipway_xdp_stake_age_seconds{node="w1"}', values: "600x120"}
      # A short flood, and a restart of the validator that is the stake source.
      - {series: 'slipway_xdp_guard_armed{node="w1"}', values: "0x30 1x5 0x83"}
      - {series: 'slipway_xdp_guard_ready{node="w1"}', values: "1x60 0x20 1x38"}
      - {series: 'slipway_xdp_stake_priority{node="w1"}', values: "1x60 0x20 1x38"}
      - {series: 'slipway_xdp_interface_receive_errors_total{node="w1",interface="eth0"}', values: "0+60x120"}
      - {series: 'slipway_xdp_mode{node="w1",mode="guard"}', values: "1x120"}
      # Switched off on purpose: nothing is attached there.
      - {series: 'slipway_xdp_mode{node="w2",mode="off"}', values: "1x120"}
      - {series: 'slipway_xdp_stake_priority{node="w2"}', values: "0x120"}
      - {series: 'slipway_xdp_interface_info{node="w2",interface="eth0",attach="none"}', values: "0x120"}
    promql_expr_test:
      - {expr: "count by (alertname) (max_over_time(ALERTS{alertstate=\"firing\"}[2h]))", eval_time: 2h, exp_samples: []}

  - name: a validator that runs out of disk space or SOL, or skips slots
    interval: 1m
    input_series:
      - {series: 'slipway_validator_conflict{node="w1"}', values: "1x60"}
      # A spare whose holder is unreachable.
      - {series: 'slipway_validator_conflict{node="w3"}', values: "1x60"}
      - {series: 'slipway_validator_votes_missing{node="w3"}', values: "1x60"}
      - {series: 'slipway_validator_lacks_own_block{node="w1",pair="main"}', values: "1x60"}
      - {series: 'slipway_validator_skipped_slots{node="w1"}', values: "40x20 44x20 48x18"}
      # Full within a day, and full already.
      - {series: 'slipway_validator_disk_size_bytes{node="w1",disk="ledger"}', values: "2000x60"}
      - {series: 'slipway_validator_disk_free_bytes{node="w1",disk="ledger"}', values: "700-1x60"}
      - {series: 'slipway_validator_disk_size_bytes{node="w1",disk="accounts"}', values: "2000x60"}
      - {series: 'slipway_validator_disk_free_bytes{node="w1",disk="accounts"}', values: "60x60"}
      - {series: 'slipway_validator_identity_balance_sol{node="w1"}', values: "0.2x60"}
      - {series: 'slipway_validator_vote_account_balance_sol{node="w1"}', values: "2x60"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ValidatorDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="ValidatorDiskFilling"}', value: 2}
          - {labels: '{alertname="ValidatorIdentityBalanceLow"}', value: 1}
          - {labels: '{alertname="ValidatorIdentityConflict"}', value: 1}
          - {labels: '{alertname="ValidatorLacksOwnBlock"}', value: 1}
          - {labels: '{alertname="ValidatorNotVoting"}', value: 1}
          - {labels: '{alertname="ValidatorSkipsSlots"}', value: 1}
          - {labels: '{alertname="ValidatorVoteBalanceLow"}', value: 1}

  - name: repairs that are stopped, held back, or paused for long
    interval: 1m
    input_series:
      - {series: 'slipway_repairs_stopped', values: "1x90 0x309"}
      - {series: 'slipway_approvals_waiting', values: "1x90 0x309"}
      - {series: 'slipway_repairs_held{reason="policy"}', values: "2x400"}
      - {series: 'slipway_repairs_paused', values: "0x90 1x309"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="ApprovalWaits"}', value: 1}
          - {labels: '{alertname="RepairStopped"}', value: 1}
          - {labels: '{alertname="RepairsHeld"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6h
        exp_samples:
          - {labels: '{alertname="RepairsPaused"}', value: 1}

  - name: each alert fires for its own condition
    interval: 1m
    input_series:
      - {series: 'slipway_node_ready{node="w1"}', values: "0x120"}
      - {series: 'slipway_drift{kind="problem"}', values: "2x120"}
      - {series: 'slipway_drift{kind="edited"}', values: "1x120"}
      - {series: 'slipway_drift{kind="unknown"}', values: "1x120"}
      - {series: 'slipway_last_check_timestamp_seconds', values: "0x120"}
      - {series: 'slipway_last_run_success', values: "0x120"}
      - {series: 'slipway_certificate_renewal_timestamp_seconds{certificate="hubble-server-certs"}', values: "600x120"}
      - {series: 'slipway_validator_up{node="w1"}', values: "0x120"}
      - {series: 'slipway_validator_caught_up{node="w2"}', values: "0x120"}
      - {series: 'slipway_validator_delinquent{node="w2"}', values: "1x120"}
      - {series: 'up{job="cilium-agent",node="w1"}', values: "0x120"}
      - {series: 'cilium_unreachable_nodes{node="w1"}', values: "1x120"}
      - {series: 'cilium_endpoint_regenerations_total{node="w1",outcome="failure"}', values: "0+1x120"}
      - {series: 'cilium_policy_change_total{node="w1",outcome="failure"}', values: "0+1x120"}
      - {series: 'cilium_controllers_failing{node="w1"}', values: "1x120"}
      - {series: 'cilium_bpf_map_pressure{node="w1",map_name="ct4_global"}', values: "0.95x120"}
      - {series: 'cilium_drop_count_total{node="w1",direction="INGRESS",reason="CT: Map insertion failed"}', values: "0+600x120"}
      - {series: 'hubble_policy_verdicts_total{node="w1",action="dropped",direction="egress",match="none"}', values: "0+60x120"}
      - {series: 'hubble_policy_verdicts_total{node="w1",action="audit",direction="ingress",match="none"}', values: "0+1x120"}
      - {series: 'slipway_xdp_problems{node="w1"}', values: "1x120"}
      - {series: 'slipway_xdp_mode{node="w1",mode="off"}', values: "0x120"}
      - {series: 'slipway_xdp_interface_info{node="w1",interface="eth0",attach="none"}', values: "0x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="staked",verdict="drop"}', values: "0+6000x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="unknown",verdict="would-drop"}', values: "0+900000x120"}
      - {series: 'slipway_xdp_packets_total{node="w1",group="unknown",verdict="pass",reason="not-ip"}', values: "0+300000x120"}
      - {series: 'slipway_xdp_stake_age_seconds{node="w1"}', values: "30000x120"}
      - {series: 'slipway_xdp_guard_armed{node="w1"}', values: "1x120"}
      - {series: 'slipway_xdp_guard_ready{node="w2"}', values: "0x120"}
      - {series: 'slipway_xdp_stake_priority{node="w1"}', values: "0x120"}
      - {series: 'slipway_xdp_mode{node="w1",mode="enforce"}', values: "1x120"}
      - {series: 'slipway_xdp_interface_receive_errors_total{node="w1",interface="eth0"}', values: "0+6000x120"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="AuditVerdicts"}', value: 1}
          - {labels: '{alertname="CertificateExpires"}', value: 1}
          - {labels: '{alertname="CiliumControllersFailing"}', value: 1}
          - {labels: '{alertname="CiliumMapAlmostFull"}', value: 1}
          - {labels: '{alertname="CiliumNodeUnreachable"}', value: 1}
          - {labels: '{alertname="CiliumPolicyRejected"}', value: 1}
          - {labels: '{alertname="CiliumRulesNotLoaded"}', value: 1}
          - {labels: '{alertname="ClusterDrift"}', value: 2}
          - {labels: '{alertname="ClusterNotWatched"}', value: 1}
          - {labels: '{alertname="ClusterUnknown"}', value: 1}
          - {labels: '{alertname="MetricsMissing"}', value: 1}
          - {labels: '{alertname="NicLosesPackets"}', value: 1}
          - {labels: '{alertname="NodeNotReady"}', value: 1}
          - {labels: '{alertname="PacketsLost"}', value: 1}
          - {labels: '{alertname="PodsBlocked"}', value: 1}
          - {labels: '{alertname="RunFailed"}', value: 1}
          - {labels: '{alertname="ValidatorBehind"}', value: 1}
          - {labels: '{alertname="ValidatorDelinquent"}', value: 1}
          - {labels: '{alertname="ValidatorDown"}', value: 1}
          - {labels: '{alertname="XdpBlind"}', value: 1}
          - {labels: '{alertname="XdpDropsStaked"}', value: 1}
          - {labels: '{alertname="XdpFlood"}', value: 1}
          - {labels: '{alertname="XdpGuardArmed"}', value: 1}
          - {labels: '{alertname="XdpGuardCannotArm"}', value: 1}
          - {labels: '{alertname="XdpNoStakePriority"}', value: 1}
          - {labels: '{alertname="XdpNotAttached"}', value: 1}
          - {labels: '{alertname="XdpProblem"}', value: 1}
          - {labels: '{alertname="XdpStakeOld"}', value: 1}
    alert_rule_test:
      - {eval_time: 4m, alertname: NodeNotReady, exp_alerts: []}
      - eval_time: 1h
        alertname: XdpDropsStaked
        exp_alerts:
          - exp_labels: {severity: critical, node: w1}
            exp_annotations:
              summary: "w1: the XDP filter drops 100 packets/s from staked validators"
              description: >-
                During a flood that spoofs their addresses, keep the XDP filter on: it protects the other validators. Without a flood,
                a rate limit or rule does not fit their traffic. To see which case applies and what to change, run: slipway xdp report
                --node w1
      - eval_time: 1h
        alertname: PacketsLost
        exp_alerts:
          - exp_labels: {severity: warning, node: w1, reason: "CT: Map insertion failed"}
            exp_annotations:
              summary: "w1 loses 10 packets/s: CT: Map insertion failed"
              description: "These drops are not caused by a network policy. Run: slipway flows --node w1"
      - eval_time: 1h
        alertname: MetricsMissing
        exp_alerts:
          - exp_labels: {severity: warning, node: w1, job: cilium-agent}
            exp_annotations:
              summary: "no metrics from cilium-agent on w1"
              description: >-
                The target is down, or a network policy blocks its port. Run: slipway doctor network. For 'slipway serve', run: systemctl
                status slipway
