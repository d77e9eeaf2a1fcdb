using Slipway.MachineConfig.Schema;

namespace Slipway.Core.Validators;

/// <summary>Records which Agave release has which option, based on the parser of 4.2 and on Agave's CHANGELOG.md up to 5.0.</summary>
internal static class AgaveOptionHistory
{
    /// <summary>The options of Agave 4.2, without aliases.</summary>
    public static IReadOnlyList<string> Present { get; } =
        Split(
            """
            account-index account-index-exclude-key account-index-include-key account-shrink-path accounts
            accounts-db-access-storages-method accounts-db-ancient-append-vecs accounts-db-ancient-storage-ideal-size
            accounts-db-background-threads accounts-db-cache-limit-mb accounts-db-foreground-threads accounts-db-max-ancient-storages
            accounts-db-read-cache-limit accounts-db-scan-filter-for-shrinking accounts-db-verify-refcounts accounts-db-write-cache-limit
            accounts-index-bins accounts-index-flush-threads accounts-index-initial-accounts-count accounts-index-limit
            accounts-index-path accounts-index-scan-results-limit-mb accounts-shrink-optimize-total-space accounts-shrink-ratio
            allow-private-addr authorized-voter bind-address block-production-method block-production-num-workers
            block-production-pacing-fill-time-millis block-verification-method check-vote-account contact-debug-interval debug-key
            disable-banking-trace do-not-require-vote-history dynamic-port-range enable-accounts-disk-index enable-banking-trace
            enable-bigtable-ledger-upload enable-extended-tx-metadata-storage enable-rpc-bigtable-ledger-storage
            enable-rpc-transaction-history enable-scheduler-bindings entrypoint expected-bank-hash expected-genesis-hash
            expected-shred-version filter-keys full-rpc-api full-snapshot-archive-path full-snapshot-interval-slots
            geyser-plugin-always-enabled geyser-plugin-config gossip-port gossip-validator hard-fork health-check-slot-distance identity
            incremental-snapshot-archive-path init-complete-file ip-echo-server-threads known-validator ledger limit-ledger-size log
            log-messages-bytes-limit max-genesis-archive-unpacked-size maximum-full-snapshots-to-retain
            maximum-incremental-snapshots-to-retain maximum-local-snapshot-age maximum-snapshot-download-abort
            minimal-snapshot-download-speed no-accounts-db-snapshots-direct-io no-delay-leader-block-for-pending-fork no-genesis-fetch
            no-incremental-snapshots no-os-cpu-stats-reporting no-os-disk-stats-reporting no-os-memory-stats-reporting
            no-os-network-limits-test no-os-network-stats-reporting no-poh-speed-test no-port-check no-skip-initial-accounts-db-clean
            no-snapshot-fetch no-snapshots no-voting no-wait-for-vote-to-start-leader no-xdp num-quic-endpoints only-known-rpc
            poh-hashes-per-batch poh-pinned-cpu-core private-rpc process-ledger-before-services public-rpc-address public-tpu-address
            public-tpu-forwards-address public-tvu-address rayon-global-threads repair-validator repair-whitelist replay-forks-threads
            replay-transactions-threads require-tower restricted-repair-only-mode rocksdb-compaction-threads rocksdb-flush-threads
            rocksdb-ledger-compression rocksdb-perf-sample-interval rocksdb-shred-compaction rpc-bigtable-app-profile-id
            rpc-bigtable-instance-name rpc-bigtable-max-message-size rpc-bigtable-timeout rpc-bind-address rpc-blocking-threads
            rpc-faucet-address rpc-max-multiple-accounts rpc-max-request-body-size rpc-niceness-adjustment rpc-port
            rpc-pubsub-enable-block-subscription rpc-pubsub-enable-vote-subscription rpc-pubsub-max-active-subscriptions
            rpc-pubsub-notification-threads rpc-pubsub-queue-capacity-bytes rpc-pubsub-queue-capacity-items rpc-pubsub-worker-threads
            rpc-scan-and-fix-roots rpc-send-batch-ms rpc-send-batch-size rpc-send-default-max-retries rpc-send-leader-count
            rpc-send-retry-ms rpc-send-service-max-retries rpc-send-transaction-also-leader rpc-send-transaction-retry-pool-max-size
            rpc-send-transaction-tpu-peer rpc-threads skip-preflight-health-check skip-seed-phrase-validation
            skip-startup-ledger-verification snapshot-archive-format snapshot-interval-slots snapshot-packager-niceness-adjustment
            snapshot-version snapshot-zstd-compression-level snapshots staked-nodes-overrides tower tpu-connection-pool-size
            tpu-max-connections-per-ipaddr-per-minute tpu-max-connections-per-peer tpu-max-connections-per-staked-peer
            tpu-max-connections-per-unstaked-peer tpu-max-fwd-staked-connections tpu-max-fwd-unstaked-connections
            tpu-max-staked-connections tpu-max-streams-per-ms tpu-max-unstaked-connections tpu-sigverify-threads
            tpu-transaction-forward-receive-threads tpu-transaction-receive-threads tpu-vote-transaction-receive-threads
            tvu-bls-shred-sigverify-threads tvu-receive-threads tvu-retransmit-threads tvu-shred-sigverify-threads
            unified-scheduler-handler-threads use-snapshot-archives-at-startup vote-account vote-use-quic wait-for-supermajority
            wal-recovery-mode xdp-cpu-cores xdp-interface xdp-zero-copy
            """
        );

    /// <summary>The first release that has an option.</summary>
    public static IReadOnlyDictionary<string, ReleaseLine> Added { get; } =
        ByOption(
            (new(4, 2), "no-xdp"),
            (new(4, 3), "limit-blockstore-size num-votor-endpoints votor-peer-overrides wait-to-vote-slot"),
            (new(4, 5), "no-xdp-zero-copy")
        );

    /// <summary>The first release that rejects an option. Aliases have their own entries.</summary>
    public static IReadOnlyDictionary<string, ReleaseLine> Removed { get; } =
        ByOption(
            (
                new(3, 0),
                """
                accounts-index-memory-limit-mb accountsdb-repl-bind-address accountsdb-repl-port accountsdb-repl-threads
                disable-quic-servers enable-accountsdb-repl enable-cpi-and-log-storage enable-quic-servers etcd-cacert-file etcd-cert-file
                etcd-domain-name etcd-endpoint etcd-key-file minimal-rpc-api no-check-vote-account no-rocksdb-compaction
                replay-slots-concurrently rocksdb-compaction-interval-slots rocksdb-max-compaction-jitter-slots rpc-pubsub-max-connections
                rpc-pubsub-max-fragment-size rpc-pubsub-max-in-buffer-capacity rpc-pubsub-max-out-buffer-capacity skip-poh-verify
                tower-storage
                """
            ),
            (
                new(4, 0),
                """
                accounts-db-clean-threads accounts-db-hash-threads accounts-db-read-cache-limit-mb accounts-hash-cache-path cuda
                dev-halt-at-slot disable-accounts-disk-index gossip-host tpu-coalesce-ms tpu-disable-quic tpu-enable-udp transaction-struct
                """
            ),
            (new(4, 3), "tpu-connection-pool-size"),
            (
                new(4, 4),
                """
                experimental-retransmit-xdp-cpu-cores experimental-retransmit-xdp-interface experimental-retransmit-xdp-zero-copy
                """
            ),
            (
                new(5, 0),
                """
                account-shrink-path accounts-db-access-storages-method accounts-db-cache-limit-mb accounts-db-foreground-threads
                enable-accounts-disk-index experimental-poh-pinned-cpu-core no-poh-speed-test no-skip-initial-accounts-db-clean
                no-wait-for-vote-to-start-leader poh-hashes-per-batch poh-pinned-cpu-core tower
                """
            )
        );

    private static Dictionary<string, ReleaseLine> ByOption(params (ReleaseLine Line, string Names)[] changes) =>
        changes.SelectMany(change => Split(change.Names).Select(name => (name, change.Line))).ToDictionary();

    private static string[] Split(string names) =>
        [.. names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(name => $"--{name}")];
}
