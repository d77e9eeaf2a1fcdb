using System.Buffers;
using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Layouts;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Filter;

/// <summary>The part of a machine config that only the filter's agent reads.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class FilterSettings
{
    /// <summary>The name of the settings document, as it appears in a plan.</summary>
    public const string Document = $"ExtensionServiceConfig/{FilterExtension.Name}";

    /// <summary>The summary of the action or step that restarts an agent that has no settings file.</summary>
    internal const string Restart = "restart the filter's agent, which started without its settings";

    /// <summary>The summary of the action or step that starts a stopped agent.</summary>
    internal const string Start = "start the filter's agent, which was stopped";

    private static readonly SearchValues<string> s_kind = SearchValues.Create(["ExtensionServiceConfig"], StringComparison.Ordinal);

    public static bool AreIn(Sensitive config) => ParseSettings(config).Exists(document => document.Label == Document);

    /// <summary>
    /// Returns the live config with its filter settings replaced by those of the desired config; null if either config has no filter
    /// settings.
    /// </summary>
    public static Sensitive? PutInto(Sensitive live, Sensitive desired)
    {
        var documents = Parse(live);
        var place = documents.FindIndex(document => document.Label == Document);
        if (place < 0 || Parse(desired).Find(document => document.Label == Document) is not { } wanted)
        {
            return null;
        }

        documents[place] = wanted;
        return new Sensitive(MachineConfigText.Write(documents));
    }

    /// <summary>Like <see cref="PutInto"/>, but also for a live config that has no such settings yet.</summary>
    internal static Sensitive? PutOrAdd(Sensitive live, Sensitive desired)
    {
        var settings = Parse(desired).FindAll(document => document.Label == Document);
        if (settings.Count == 0)
        {
            return null;
        }

        var documents = Parse(live);
        var place = documents.FindIndex(document => document.Label == Document);
        if (place < 0)
        {
            documents.AddRange(settings);
        }
        else
        {
            documents[place] = settings[0];
        }

        return new Sensitive(MachineConfigText.Write(documents));
    }

    /// <summary>
    /// Returns the live config with the filter switched to observe mode; null if the config has no filter or the filter is off.
    /// </summary>
    internal static Sensitive? Observing(Sensitive live)
    {
        var documents = Parse(live);
        if (FindFile(documents) is not { } file || ReadMode(documents) == FilterMode.Off)
        {
            return null;
        }

        file.Value = Quarantine().Replace(Mode().Replace(file.Value!, "observe"), "");
        return new Sensitive(MachineConfigText.Write(documents));
    }

    /// <summary>Returns the config with its filter settings replaced by the settings for mode off.</summary>
    internal static Sensitive SwitchOff(Sensitive config, NodeSpec node)
    {
        var off = Parse(
            new Sensitive(
                $"""
                apiVersion: v1alpha1
                kind: ExtensionServiceConfig
                name: {FilterExtension.Name}
                configFiles:
                  - mountPath: {FilterExtension.ConfigFile}
                    content: |
                      {AgentConfigJson.RenderOff(node).TrimEnd().ReplaceLineEndings("\n      ")}

                """
            )
        );
        return Replace(config, off);
    }

    /// <summary>The config without the filter's settings.</summary>
    internal static Sensitive Remove(Sensitive config) => Replace(config, []);

    /// <summary>
    /// Returns the desired config with its filter settings adapted to the node's agent. Agents up to 0.3.1 keep using their last settings
    /// when the file disappears, so the settings are set to mode off instead of being removed. An agent that drops packets without a
    /// settings file also gets mode off. An agent in observe mode that cannot run the desired mode stays in observe mode until its
    /// extension is upgraded.
    /// </summary>
    /// <param name="upgrade">The extension version that this run installs; null if it installs none or the version is unknown.</param>
    internal static Sensitive Complete(Sensitive wanted, NodeSpec node, NodeObservation seen, ReleaseVersion? upgrade = null)
    {
        if (seen.Config is not { } live)
        {
            return wanted;
        }

        if (!AreIn(wanted))
        {
            return AreIn(live) || seen.FilterAgent is { MayDrop: true } ? SwitchOff(wanted, node) : wanted;
        }

        var staysOld = FilterProtection.NeedsStakeTable(upgrade?.ToString() ?? seen.FilterVersion);
        var keepsObserving = staysOld && DropsWithoutStake(wanted) && ReadMode(live) == FilterMode.Observe;
        return keepsObserving ? Observing(wanted)! : wanted;
    }

    /// <summary>
    /// Returns <see cref="Start"/> or <see cref="Restart"/> if the node's agent needs that step to load this config's settings; otherwise
    /// null.
    /// </summary>
    internal static string? FindStart(Sensitive config, NodeObservation seen) =>
        seen switch
        {
            { IsFilterStopped: true } when ReadMode(config) is not null => Start,
            { FilterAgent.HasFile: false } when ReadMode(config) is not null => Restart,
            _ => null,
        };

    /// <summary>
    /// Describes the disruption that a live change to or from mode off causes (Linux: ice_xdp_setup_prog, mlx5e_xdp_set).
    /// </summary>
    internal static IEnumerable<string> DescribeSlotChange(Sensitive wanted, NodeObservation seen) =>
        seen is { HasFilterExtension: true, Config: { } live } && (ReadMode(wanted) == FilterMode.Off) != (ReadMode(live) == FilterMode.Off)
            ? ["taking or freeing the XDP slot restarts the NIC's queues, and its link may be down for seconds"]
            : [];

    internal static bool AreChangedBy(IEnumerable<ConfigChange> changes) => changes.Any(change => change.Document == Document);

    /// <summary>Reads the filter mode; null if the config does not contain the agent's file.</summary>
    internal static FilterMode? ReadMode(Sensitive config) => ReadMode(ParseSettings(config));

    /// <inheritdoc cref="ReadMode(Sensitive)"/>
    internal static FilterMode? ReadMode(IEnumerable<ConfigDocument> documents)
    {
        if (FindFile(documents)?.Value is not { } file)
        {
            return null;
        }

        // The agent defaults to observe mode if its file sets no mode.
        return Enum.TryParse<FilterMode>(Mode().Match(file).Value, ignoreCase: true, out var mode) ? mode : FilterMode.Observe;
    }

    internal static YamlScalarNode? FindFile(IEnumerable<ConfigDocument> documents) =>
        documents
            .Where(document => document.Label == Document)
            .SelectMany(document => document.Root.Find("configFiles").Maps())
            .LastOrDefault(file => file.Find("mountPath").Text() == FilterExtension.ConfigFile)
            ?.Find("content") as YamlScalarNode;

    /// <summary>
    /// True if the change makes the filter stricter: from no filter or observe to guard or enforce, or from guard to enforce.
    /// </summary>
    internal static bool DropsMore(Sensitive wanted, Sensitive live) => Rank(wanted) > Rank(live);

    private static bool DropsWithoutStake(Sensitive config) =>
        Rank(config) > 0 && !StakeKey().IsMatch(FindFile(ParseSettings(config))!.Value!);

    private static Sensitive Replace(Sensitive config, List<ConfigDocument> settings) =>
        new(MachineConfigText.Write([.. Parse(config).Where(document => document.Label != Document), .. settings]));

    private static int Rank(Sensitive config) =>
        ReadMode(config) switch
        {
            FilterMode.Enforce => 2,
            FilterMode.Guard => 1,
            _ => 0,
        };

    /// <summary>Parses only the documents that may be the settings, because every plan asks about them several times.</summary>
    private static List<ConfigDocument> ParseSettings(Sensitive config) =>
        Parse(new(MachineConfigText.SelectDocuments(config.Reveal(), s_kind)));

    // The mode is replaced in the text, so that the file stays byte-identical to the file that the spec renders with the new mode.
    [GeneratedRegex("""(?<="mode"\s*:\s*")[a-z]+(?=")""")]
    private static partial Regex Mode();

    [GeneratedRegex("""["]stake"\s*:""")]
    private static partial Regex StakeKey();

    // Observe mode has no quarantine settings. If they remained, an older agent would reject the emergency switch to that mode.
    [GeneratedRegex(""",\s*"quarantine"\s*:\s*\{[^{}]*"packetsPerSecond"[^{}]*\}""")]
    private static partial Regex Quarantine();

    private static List<ConfigDocument> Parse(Sensitive config) => [.. MachineConfigText.ReadCopy(config.Reveal())];
}
