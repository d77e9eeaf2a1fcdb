using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>Finds option values that Agave rejects, such as a number out of range (Agave 4.3: validator/src/commands/run).</summary>
internal static class OptionValueFindings
{
    public const ulong MinBlockstoreSize = 100_000_000;

    public static PodFinding? Check(FinalPod pod, AgaveOption option)
    {
        return option.Name switch
        {
            // Other checks report a missing value and an unset variable.
            _ when !option.IsKnown || option.Values.Count == 0 || option.Value.Contains('$', StringComparison.Ordinal) => null,
            AgaveOption.BlockstoreSize => CheckNumber(MinBlockstoreSize),
            AgaveOption.LedgerSize => CheckNumber(50_000_000),
            "--maximum-full-snapshots-to-retain" or "--maximum-incremental-snapshots-to-retain" => CheckNumber(1),
            "--maximum-local-snapshot-age" or "--maximum-snapshot-download-abort" or "--health-check-slot-distance" => CheckNumber(0),
            "--log-messages-bytes-limit" or "--accounts-db-cache-limit-mb" or "--accounts-index-scan-results-limit-mb" => CheckNumber(0),
            "--replay-forks-threads" => CheckNumber(1, 4),
            "--rpc-threads" or "--rpc-pubsub-worker-threads" or "--rpc-pubsub-notification-threads" => CheckNumber(0),
            "--rpc-send-leader-count" or "--rpc-bigtable-timeout" => CheckNumber(0),
            "--rpc-send-batch-ms" => CheckNumber(1, 100_000),

            // The client sends at most one transaction per millisecond, so the batch size cannot exceed --rpc-send-batch-ms. Retries wait
            // for the next batch, so the retry interval cannot be shorter than that value.
            "--rpc-send-batch-size" => CheckNumber(
                1,
                Math.Min(FindBatchMs() ?? ulong.MaxValue, 10_000),
                ", and at most --rpc-send-batch-ms"
            ),
            "--rpc-send-retry-ms" => CheckNumber(FindBatchMs() ?? 1, more: ", and at least --rpc-send-batch-ms"),
            "--rpc-niceness-adjustment" or "--snapshot-zstd-compression-level" => CheckDecimal(double.IsInteger, "a whole number"),
            "--minimal-snapshot-download-speed" => CheckDecimal(_ => true, "a number of bytes per second"),
            "--accounts-shrink-ratio" => CheckDecimal(ratio => ratio is >= 0 and <= 1, "0 to 1"),
            var name when name.Split('-') is [.., "threads" or "workers"] => CheckNumber(1),
            var name when name.Split('-').Any(word => word is "max" or "capacity") => CheckNumber(0),
            "--accounts-index-bins" => ChainValueFindings.CheckValues(pod, option, text => ulong.IsPow2(Read(text) ?? 0), "a power of 2"),
            "--account-index" => CheckWord("program-id", "spl-token-owner", "spl-token-mint"),
            "--accounts-index-limit" => CheckWord("minimal", "25GB", "50GB", "100GB", "200GB", "400GB", "800GB", "unlimited"),
            "--accounts-shrink-optimize-total-space" or "--vote-use-quic" => CheckWord("true", "false"),
            "--block-production-method" => CheckWord("central-scheduler-greedy", "central-scheduler"),
            "--block-verification-method" when pod.Request.IsAtLeast(4, 0) => CheckWord("unified-scheduler"),
            "--rocksdb-ledger-compression" => CheckWord("none", "lz4", "snappy", "zlib"),
            "--rocksdb-shred-compaction" => CheckWord("level"),
            "--snapshot-archive-format" => CheckWord("zstd", "lz4"),
            "--use-snapshot-archives-at-startup" => CheckWord("always", "never", "when-newest"),
            "--wal-recovery-mode" => CheckWord(
                "tolerate_corrupted_tail_records",
                "absolute_consistency",
                "point_in_time",
                "skip_any_corrupted_record"
            ),
            _ => null,
        };

        ulong? FindBatchMs() => Read(pod.Arguments.Given.FirstOrDefault(other => other.Name == "--rpc-send-batch-ms")?.Value ?? "1");

        PodFinding? CheckDecimal(Func<double, bool> fits, string expected) =>
            ChainValueFindings.CheckValues(
                pod,
                option,
                text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && fits(number),
                expected
            );

        PodFinding? CheckNumber(ulong least, ulong most = ulong.MaxValue, string more = "") =>
            ChainValueFindings.CheckValues(
                pod,
                option,
                text => Read(text) is { } number && number >= least && number <= most,
                most == ulong.MaxValue ? $"{least} or more, in digits alone{more}" : $"{least} to {most}{more}"
            );

        // The allowed values are those of Agave 3.0 to 4.3. Other releases may accept more, so they only get a warning.
        PodFinding? CheckWord(params string[] words) =>
            ChainValueFindings.CheckValues(
                pod,
                option,
                text => words.Contains(text),
                string.Join(" or ", words),
                pod.Request.Version is { Major: 3 } or { Major: 4, Minor: <= 3 } ? Severity.Error : Severity.Warning
            );
    }

    private static ulong? Read(string text) =>
        ulong.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
