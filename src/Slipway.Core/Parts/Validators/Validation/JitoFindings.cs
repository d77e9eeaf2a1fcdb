using System.Globalization;
using static Slipway.Core.Validators.ChainValueFindings;
using static Slipway.Core.Validators.JitoOptions;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>The findings about the options of Jito's build.</summary>
internal static class JitoFindings
{
    /// <summary>A build that votes panics without any one of these.</summary>
    private static readonly string[] s_tips = [Payment, Distribution, Authority, Commission];

    /// <summary>The options that plain Agave never had.</summary>
    private static IEnumerable<string> OwnNames => Names.Except(AgaveOptionHistory.Removed.Keys);

    /// <summary>Tells whether the pod runs Jito's build, and the option is one of that build.</summary>
    public static bool Accepts(FinalPod pod, AgaveOption option) =>
        Names.Contains(option.Name) && (pod.Request.IsJito || OwnNames.Any(pod.Has));

    /// <summary>Tells whether an option has one of Jito's keys or hosts for this cluster.</summary>
    public static bool BelongsTo(AgaveOption option, PublicCluster cluster) =>
        ListKeys(cluster).Contains((option.Name, option.Value))
        || (option.Value.Contains(".jito.wtf", StringComparison.Ordinal) && option.Value.Split('.', '/').Contains(cluster.Name));

    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        Values.GetValueOrDefault(option.Name) switch
        {
            JitoValue.None => CheckSwitch(pod, option),
            JitoValue.Text => CheckHasValue(pod, option),
            JitoValue.Count => CheckCount(pod, option),
            JitoValue.TipKey => CheckTipKey(pod, option),
            JitoValue.BasisPoints => CheckNumber(pod, option, 10_000, "0 to 10000 basis points, such as 800 for 8 %"),
            JitoValue.Url => CheckUrl(pod, option),
            JitoValue.BamUrl => CheckEndpoint(pod, option, IsBamUrl, "a URL such as http://REGION.mainnet.bam.jito.wtf"),
            JitoValue.RelayerUrl => CheckUrl(pod, option) ?? CheckRelayer(option),
            JitoValue.Receivers => CheckReceivers(pod, option),
            _ => null,
        };

    /// <summary>Finds options that the image may not know, and options for tips that are missing.</summary>
    public static IEnumerable<PodFinding> CheckBuild(FinalPod pod)
    {
        if (!pod.Request.IsJito && OwnNames.FirstOrDefault(pod.Has) is { } foreign)
        {
            yield return Warning(
                "image",
                $"{foreign} is an option of Jito's build, and plain Agave ends on it",
                "a command line without it, or an image with 'jito' in its name or tag"
            );
        }

        var implied = ListKeys(pod.Validator?.Cluster).Select(key => key.Option);
        var missing = s_tips.Except(implied).Where(name => !pod.Has(name)).ToList();
        var votes = pod.Has("--vote-account") && !pod.CommandLine.Contains("--no-voting");
        if (votes && missing.Count > 0 && (pod.Request.IsJito || s_tips.Any(pod.Has)))
        {
            yield return Warning(
                "arguments",
                $"Jito's build votes here, and ends without {string.Join(", ", missing)}",
                "all of its options for tips",
                missing is [Commission] ? $"add your share of the tips, such as {Commission}=800 for 8 %" : "Jito's documentation has them"
            );
        }
    }

    /// <summary>Older start scripts have keys that Jito has since replaced. Another key may also be meant, so this is advice.</summary>
    private static PodFinding? CheckTipKey(FinalPod pod, AgaveOption option)
    {
        var published = ListKeys(pod.Validator?.Cluster).FirstOrDefault(key => key.Option == option.Name).Key;
        if (published is null || option.Values is not [var given] || given == published || !SolanaKey.IsValid(given))
        {
            return CheckKeyOrFile(pod, option);
        }

        const string Hint = "leave the option out, unless you have chosen this key";
        return Warning(option, "is not Jito's key for this cluster", published, Hint) with { IsAdvice = true };
    }

    private static PodFinding? CheckRelayer(AgaveOption option) =>
        option.Value.Contains(".relayer.jito.wtf", StringComparison.Ordinal)
            ? Warning(option, "names a public relayer of Jito, and those closed in 2025", null, "leave the option out")
            : null;

    private static PodFinding? CheckSwitch(FinalPod pod, AgaveOption option) =>
        CheckValues(pod, option, text => text.Length == 0, "the option alone");

    private static PodFinding? CheckHasValue(FinalPod pod, AgaveOption option) =>
        option.Values.Count == 0 ? Warning(option, "lacks its value", "a value after the option") : null;

    private static PodFinding? CheckCount(FinalPod pod, AgaveOption option) => CheckNumber(pod, option, ulong.MaxValue, "a whole number");

    private static PodFinding? CheckUrl(FinalPod pod, AgaveOption option) =>
        CheckHasValue(pod, option) ?? CheckEndpoint(pod, option, IsUrl, "a URL with http:// or https://");

    private static PodFinding? CheckReceivers(FinalPod pod, AgaveOption option) =>
        CheckHasValue(pod, option)
        ?? CheckEndpoint(
            pod,
            option,
            text => text.Split(',', StringSplitOptions.RemoveEmptyEntries).All(IsReceiver),
            "HOST:PORT, with IPv4"
        );

    /// <summary>Warns of an endpoint that the client cannot use. It may start and vote all the same.</summary>
    private static PodFinding? CheckEndpoint(FinalPod pod, AgaveOption option, Func<string, bool> isValid, string expected) =>
        CheckValues(pod, option, isValid, expected, Severity.Warning);

    private static bool IsReceiver(string text) =>
        text.Split(':') is [[_, ..], var port] && ushort.TryParse(port, CultureInfo.InvariantCulture, out _);

    /// <summary>An empty URL switches the connection off.</summary>
    private static bool IsUrl(string text) =>
        text.Length == 0 || (Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Port: > 0 });

    private static bool IsBamUrl(string text) =>
        IsUrl(text) || (!text.Contains("://", StringComparison.Ordinal) && IsUrl($"http://{text}"));
}
