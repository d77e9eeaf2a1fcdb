using System.Globalization;
using static Slipway.Core.Spec.TipOptions;
using static Slipway.Core.Validators.ChainValueFindings;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Checks a pod's options against its <see cref="ClientBuild"/>.</summary>
internal static class BuildFindings
{
    /// <summary>True if the pod may run a fork that has kept an option which Agave has removed.</summary>
    public static bool MayHaveKept(FinalPod pod, AgaveOption option)
    {
        var optionsOfForks = ClientBuild.AllOptions.Keys.Except(AgaveOptionHistory.Removed.Keys);
        var mayBeGuessedWrongly = pod.Request.NamedBuild is null && optionsOfForks.Any(pod.Has);
        return Accepts(pod, option) || (mayBeGuessedWrongly && ClientBuild.AllOptions.ContainsKey(option.Name));
    }

    /// <summary>True if the pod's build has the option. An unknown build is assumed to have the options of all known builds.</summary>
    private static bool Accepts(FinalPod pod, AgaveOption option)
    {
        var build = pod.Request.Build;
        var options = build == ClientBuild.Other ? ClientBuild.AllOptions : build.Options;
        return options.ContainsKey(option.Name);
    }

    /// <summary>True if the option's value is one of Jito's keys or hosts for this cluster.</summary>
    public static bool BelongsTo(AgaveOption option, PublicCluster cluster) =>
        ListKeys(cluster).Contains((option.Name, option.Value))
        || (option.Value.Contains(".jito.wtf", StringComparison.Ordinal) && option.Value.Split('.', '/').Contains(cluster.Name));

    /// <summary>Checks an option that plain Agave may lack. With 'build: other', the operator is responsible for these options.</summary>
    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        pod.Request.NamedBuild == ClientBuild.Other ? null : CheckValue(pod, option) ?? CheckKnown(pod, option);

    private static PodFinding? CheckValue(FinalPod pod, AgaveOption option) =>
        ClientBuild.AllOptions.GetValueOrDefault(option.Name) switch
        {
            OptionValue.None => CheckSwitch(pod, option),
            OptionValue.Text => CheckHasValue(pod, option),
            OptionValue.Count => CheckCount(pod, option),
            OptionValue.TipKey => CheckTipKey(pod, option),
            OptionValue.BasisPoints => CheckNumber(pod, option, 10_000, "0 to 10000 basis points, such as 800 for 8 %"),
            OptionValue.Url => CheckUrl(pod, option),
            OptionValue.BamUrl => CheckEndpoint(pod, option, IsBamUrl, "a URL such as http://REGION.mainnet.bam.jito.wtf"),
            OptionValue.RelayerUrl => CheckUrl(pod, option) ?? CheckRelayer(option),
            OptionValue.Receivers => CheckReceivers(pod, option),
            _ => null,
        };

    /// <summary>Warns of an option that the pod's build lacks. Releases before 4.2 had options that Slipway does not list.</summary>
    private static PodFinding? CheckKnown(FinalPod pod, AgaveOption option)
    {
        var request = pod.Request;
        var isAddedBySlipway = pod.Origins.ElementAtOrDefault(option.Position) is { Key: "cluster" };
        if (option.IsKnown || isAddedBySlipway || Accepts(pod, option))
        {
            return null;
        }

        var owners = ClientBuild.OfAgave.Where(build => build.Options.ContainsKey(option.Name)).ToList();
        var isStillInAgave =
            AgaveOptionHistory.Removed.TryGetValue(option.Name, out var removed)
            && request.Version?.IsAtLeast(removed.Major, removed.Minor) != true;
        if (owners.Count > 0 && !isStillInAgave)
        {
            return Warning(
                option,
                $"is an option of {string.Join(" and ", owners.Select(build => build.Title))}, and {request.Build.Title} exits on it",
                "a command line without it",
                SuggestBuildKey(pod)
            );
        }

        if (!request.IsAtLeast(4, 2))
        {
            return null;
        }

        var isBuildKnown = request.Build != ClientBuild.Other;
        var consequence = isBuildKnown ? $", and {request.Build.Title} exits on an option that it lacks" : "";
        var similar = DidYouMean.Hint(option.Name, AgaveOption.Names.Concat(ClientBuild.AllOptions.Keys).Except([option.Name]));
        return Warning(option, $"is not an option that Slipway knows{consequence}", null, similar ?? SuggestBuildKey(pod));
    }

    /// <summary>Warns if a voting validator lacks options that its build needs.</summary>
    public static IEnumerable<PodFinding> CheckRequired(FinalPod pod)
    {
        var build = pod.Request.Build;
        var votes = pod.Has("--vote-account") && !pod.CommandLine.Contains("--no-voting");
        if (!votes)
        {
            yield break;
        }

        if (build.Required is { } required && FindMissing(pod, required.Names) is [_, ..] missing)
        {
            var hint = missing is [Commission] ? $"add your share of the tips, such as {Commission}=800 for 8 %" : required.Hint;
            yield return Warning(
                "arguments",
                $"the validator votes, and {build.Title} then {required.Consequence} without {string.Join(", ", missing)}",
                "all options that this build requires",
                SuggestBuildKey(pod) is { } ofBuild ? $"{hint}. {ofBuild}" : hint
            );
        }
        else if (build == ClientBuild.Other && All.Any(pod.Has) && FindMissing(pod, All) is [_, ..] missingForTips)
        {
            yield return Warning(
                "arguments",
                $"the validator has only some of Jito's options for tips, and lacks {string.Join(", ", missingForTips)}",
                "all of these options, or none"
            );
        }
    }

    /// <summary>Warns if the image's name suggests Firedancer instead of a build of Agave.</summary>
    public static IEnumerable<PodFinding> CheckImage(FinalPod pod)
    {
        var name = pod.Request.Image.Split('/')[^1];
        if (pod.Request.NamedBuild is null && name.Contains("dancer", StringComparison.OrdinalIgnoreCase))
        {
            yield return Warning("image", ValidatorFindings.NoFiredancerManifest, "a build of Agave", ValidatorFindings.FiredancerHint);
        }
    }

    /// <summary>
    /// Lists the required options that the pod lacks. Skips Jito's keys if Slipway will add them once the commission is set.
    /// </summary>
    private static List<string> FindMissing(FinalPod pod, IEnumerable<string> required)
    {
        var addsKeys = ClientBuild.MayHaveTips(pod.Request.NamedBuild, pod.Request.Image);
        var added = addsKeys ? ListKeys(pod.Validator?.Cluster).Select(key => key.Option) : [];
        return [.. required.Except(added).Where(name => !pod.Has(name))];
    }

    /// <returns>Null if the spec names the build already, or if the pod is not from the spec.</returns>
    public static string? SuggestBuildKey(FinalPod pod) =>
        pod.Validator is { Build: null }
            ? "Slipway guesses the build from the image's name; to name it, set the validator's 'build' to agave, jito, harmonic or other"
            : null;

    /// <summary>
    /// Warns of a tip key that differs from the key Jito publishes, as in older start scripts. The warning is only advice, because the
    /// operator may have chosen another key on purpose.
    /// </summary>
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

    /// <summary>
    /// Reports an endpoint that the client cannot use. This is only a warning, because the client may still start and vote.
    /// </summary>
    private static PodFinding? CheckEndpoint(FinalPod pod, AgaveOption option, Func<string, bool> isValid, string expected) =>
        CheckValues(pod, option, isValid, expected, Severity.Warning);

    private static bool IsReceiver(string text) =>
        text.Split(':') is [[_, ..], var port] && ushort.TryParse(port, CultureInfo.InvariantCulture, out _);

    /// <summary>True for an HTTP or HTTPS URL, or for an empty value, which disables the connection.</summary>
    private static bool IsUrl(string text) =>
        text.Length == 0 || (Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Port: > 0 });

    private static bool IsBamUrl(string text) =>
        IsUrl(text) || (!text.Contains("://", StringComparison.Ordinal) && IsUrl($"http://{text}"));
}
