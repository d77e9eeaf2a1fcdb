using System.Globalization;
using Slipway.Core.Spec;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Decodes the keys, hashes and slots in a validator's arguments, such as those for a restart of the Solana cluster.</summary>
internal static class ChainValueFindings
{
    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        option.Name switch
        {
            "--expected-bank-hash" or "--expected-genesis-hash" => CheckValues(
                pod,
                option,
                SolanaKey.IsValid,
                $"a hash: {SolanaKey.Expected}"
            ),
            "--vote-account" => CheckKeyOrFile(pod, option),
            _ when option.NamesPeers => CheckKeys(pod, option),
            "--debug-key" or "--account-index-include-key" or "--account-index-exclude-key" => CheckKeys(pod, option),
            "--expected-shred-version" => CheckNumber(pod, option, ushort.MaxValue, "a number up to 65535"),
            "--hard-fork" or "--wait-to-vote-slot" => CheckSlot(pod, option),
            "--wait-for-supermajority" => CheckSlot(pod, option) ?? CheckFork(pod, option) ?? CheckFetch(pod, option),
            _ => null,
        };

    public static PodFinding? CheckKeyOrFile(FinalPod pod, AgaveOption option) =>
        pod.FindMount(option.Value) is null ? CheckKeys(pod, option) : null;

    public static PodFinding? CheckNumber(FinalPod pod, AgaveOption option, ulong most, string expected) =>
        CheckValues(
            pod,
            option,
            text => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= most,
            expected
        );

    public static PodFinding? CheckValues(FinalPod pod, AgaveOption option, Func<string, bool> isValid, string expected)
    {
        if (option is { MayRepeat: false, Values.Count: > 1 })
        {
            return Warning(option, $"takes one value, and has {option.Values.Count}", expected);
        }

        // A URL may hold a password, and a long key may be a private one.
        return option.Values.DefaultIfEmpty("").FirstOrDefault(value => !pod.IsLate(value) && !isValid(value)) switch
        {
            null => null,
            { Length: <= 50 } value when !value.Contains('/', StringComparison.Ordinal) => Warning(
                option,
                $"is '{value}', which the client cannot use",
                expected
            ),
            _ => Warning(option, "has a value that the client cannot use", expected),
        };
    }

    private static PodFinding? CheckKeys(FinalPod pod, AgaveOption option) =>
        CheckValues(pod, option, SolanaKey.IsValid, $"a public key: {SolanaKey.Expected}");

    private static PodFinding? CheckSlot(FinalPod pod, AgaveOption option) =>
        CheckNumber(pod, option, ulong.MaxValue, "a slot, in digits alone");

    /// <summary>Only both options skip the search for a peer's RPC, which ends the client after 5 minutes (Agave: rpc_bootstrap).</summary>
    private static PodFinding? CheckFetch(FinalPod pod, AgaveOption option) =>
        pod.Has("--no-snapshot-fetch") && !pod.Has("--no-genesis-fetch")
            ? Warning(
                option,
                "takes effect only after the client has found a restarted node with a public RPC",
                "--no-genesis-fetch too"
            ) with
            {
                IsAdvice = true,
            }
            : null;

    private static PodFinding? CheckFork(FinalPod pod, AgaveOption option)
    {
        var forks = pod.Arguments.Given.Where(other => other.Name == "--hard-fork").SelectMany(other => other.Values).ToList();
        return forks.Count > 0 && !forks.Contains(option.Value) && !forks.Append(option.Value).Any(pod.IsLate)
            ? Warning(option, $"waits at slot {option.Value}, and --hard-fork names {forks[^1]}", "the announced slot in both")
            : null;
    }
}
