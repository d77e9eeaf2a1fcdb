using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Layouts;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Filter;

/// <summary>The part of a machine config that only the filter's agent reads.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class FilterSettings
{
    /// <summary>As a plan names it.</summary>
    public const string Document = $"ExtensionServiceConfig/{FilterExtension.Name}";

    /// <summary>The summary of the action, or of the step, for an agent that has no file.</summary>
    internal const string Restart = "restart the filter's agent, which started without its settings";

    /// <summary>The same for an agent that does not run.</summary>
    internal const string Start = "start the filter's agent, which was stopped";

    public static bool AreIn(Sensitive config) => MayBeIn(config) && Parse(config).Exists(document => document.Label == Document);

    /// <summary>
    /// The live config with the filter's settings of the desired one, and nothing else changed; null where one of them has none.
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

    /// <summary>The live config with a filter that observes, and nothing else changed; null when it has none, or that is off.</summary>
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

    /// <summary>The config with the settings of mode off, in the place of any others.</summary>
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
    /// The config that a node gets for a wanted one. The filter's settings are never removed, but switched off: without them, agents up
    /// to 0.3.1 go on with their last ones. For the same reason an agent that drops without any settings gets those of mode off.
    /// An observing agent that could not act on the wanted mode keeps its settings until the node has a newer extension.
    /// </summary>
    /// <param name="upgrade">The version of the extension that the same run installs; null if it installs none, or an unknown one.</param>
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

    /// <summary>Says what the node's agent needs before it sees the settings of this config; null for nothing.</summary>
    internal static string? FindStart(Sensitive config, NodeObservation seen) =>
        seen switch
        {
            { IsFilterStopped: true } when ReadMode(config) is not null => Start,
            { FilterAgent.HasFile: false } when ReadMode(config) is not null => Restart,
            _ => null,
        };

    /// <summary>Names the cost of a live change to or from mode off (Linux: ice_xdp_setup_prog, mlx5e_xdp_set).</summary>
    internal static IEnumerable<string> DescribeSlotChange(Sensitive wanted, NodeObservation seen) =>
        seen is { HasFilterExtension: true, Config: { } live } && (ReadMode(wanted) == FilterMode.Off) != (ReadMode(live) == FilterMode.Off)
            ? ["taking or freeing the XDP slot restarts the NIC's queues, and its link may be down for seconds"]
            : [];

    internal static bool AreChangedBy(IEnumerable<ConfigChange> changes) => changes.Any(change => change.Document == Document);

    /// <summary>Null for a config without the agent's file.</summary>
    internal static FilterMode? ReadMode(Sensitive config) => MayBeIn(config) ? ReadMode(Parse(config)) : null;

    /// <inheritdoc cref="ReadMode(Sensitive)"/>
    internal static FilterMode? ReadMode(IEnumerable<ConfigDocument> documents)
    {
        if (FindFile(documents)?.Value is not { } file)
        {
            return null;
        }

        // The agent observes when its file names no mode.
        return Enum.TryParse<FilterMode>(Mode().Match(file).Value, ignoreCase: true, out var mode) ? mode : FilterMode.Observe;
    }

    internal static YamlScalarNode? FindFile(IEnumerable<ConfigDocument> documents) =>
        documents
            .Where(document => document.Label == Document)
            .SelectMany(document => document.Root.Find("configFiles").Maps())
            .LastOrDefault(file => file.Find("mountPath").Text() == FilterExtension.ConfigFile)
            ?.Find("content") as YamlScalarNode;

    /// <summary>True from no filter or observe to guard or enforce, and from guard to enforce.</summary>
    internal static bool DropsMore(Sensitive wanted, Sensitive live) => Rank(wanted) > Rank(live);

    private static bool DropsWithoutStake(Sensitive config) => Rank(config) > 0 && !StakeKey().IsMatch(FindFile(Parse(config))!.Value!);

    private static Sensitive Replace(Sensitive config, List<ConfigDocument> settings) =>
        new(MachineConfigText.Write([.. Parse(config).Where(document => document.Label != Document), .. settings]));

    private static int Rank(Sensitive config) =>
        ReadMode(config) switch
        {
            FilterMode.Enforce => 2,
            FilterMode.Guard => 1,
            _ => 0,
        };

    /// <summary>Spares the daemon parsing every config at every check.</summary>
    private static bool MayBeIn(Sensitive config) => config.Reveal().Contains(FilterExtension.Name, StringComparison.Ordinal);

    // In the text, so that the file is byte for byte what the spec renders with the new mode.
    [GeneratedRegex("""(?<="mode"\s*:\s*")[a-z]+(?=")""")]
    private static partial Regex Mode();

    [GeneratedRegex("""["]stake"\s*:""")]
    private static partial Regex StakeKey();

    // A filter that observes has none. Left in, it would make an older agent refuse the emergency switch.
    [GeneratedRegex(""",\s*"quarantine"\s*:\s*\{[^{}]*"packetsPerSecond"[^{}]*\}""")]
    private static partial Regex Quarantine();

    private static List<ConfigDocument> Parse(Sensitive config) =>
        [.. MachineConfigText.Parse("machine config", config.Reveal(), new List<Diagnostic>())];
}
