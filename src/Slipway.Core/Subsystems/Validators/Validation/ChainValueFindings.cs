using System.Globalization;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Validates the keys, hashes and slots in a validator's arguments, such as those for a restart of the Solana cluster.</summary>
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

    /// <summary>
    /// Checks a value that is a public key or the path of a keypair. A path outside the pod's volumes is only a warning, because the image
    /// may contain the file.
    /// </summary>
    public static PodFinding? CheckKeyOrFile(FinalPod pod, AgaveOption option) =>
        pod.FindMount(option.Value) is null ? CheckKeys(pod, option, option.NamesFile ? Severity.Warning : Severity.Error) : null;

    public static PodFinding? CheckNumber(FinalPod pod, AgaveOption option, ulong most, string expected) =>
        CheckValues(
            pod,
            option,
            text => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= most,
            expected
        );

    public static PodFinding? CheckValues(
        FinalPod pod,
        AgaveOption option,
        Func<string, bool> isValid,
        string expected,
        Severity severity = Severity.Error
    )
    {
        if (option is { MayRepeat: false, Values.Count: > 1 })
        {
            return Warning(option, $"accepts one value, but has {option.Values.Count}", expected);
        }

        if (option.Values.DefaultIfEmpty("").FirstOrDefault(value => !pod.IsLate(value) && !isValid(value)) is not { } wrong)
        {
            return null;
        }

        // Hide possible secrets: a URL may contain a password, and a long value may be a private key.
        var isShown = wrong.Length <= 50 && !wrong.Contains('/', StringComparison.Ordinal);
        var message = isShown ? $"is '{wrong}', which the client cannot use" : "has a value that the client cannot use";
        return Error(option, message, expected) with { Severity = severity };
    }

    private static PodFinding? CheckKeys(FinalPod pod, AgaveOption option, Severity severity = Severity.Error) =>
        CheckValues(pod, option, SolanaKey.IsValid, $"a public key: {SolanaKey.Expected}", severity);

    private static PodFinding? CheckSlot(FinalPod pod, AgaveOption option) =>
        CheckNumber(pod, option, ulong.MaxValue, "a slot, in digits alone");

    /// <summary>
    /// Warns of --no-snapshot-fetch without --no-genesis-fetch. Unless both are set, the client searches for a peer's RPC, and exits if it
    /// finds none in 5 minutes (Agave: rpc_bootstrap).
    /// </summary>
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
