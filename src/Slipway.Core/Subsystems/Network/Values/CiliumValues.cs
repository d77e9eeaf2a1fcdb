using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Builds the helm values for Cilium: the values generated from the spec, overridden by the user's values.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CiliumValues
{
    /// <summary>Returns the complete value tree. The result is deterministic.</summary>
    /// <exception cref="BadInputException">The user's values are not a YAML mapping.</exception>
    public static JsonObject For(ClusterSpec spec) => Merge(Generate(spec, Read(spec)), Read(spec).Values);

    /// <summary>
    /// Validates the values: unknown keys, types that the chart rejects, and combinations that prevent the agent from starting. Errors must
    /// stop a run before it calls helm.
    /// </summary>
    /// <param name="file">The name of cluster.yaml, for the findings.</param>
    public static IReadOnlyList<Diagnostic> Check(ClusterSpec spec, string file) => Check(spec, file, null);

    /// <param name="keys">The keys of the actual chart; null if the chart has not been fetched.</param>
    internal static IReadOnlyList<Diagnostic> Check(ClusterSpec spec, string file, ValueKeys? keys)
    {
        var findings = new List<Diagnostic>();
        var user = UserValues.Read(spec.Cilium, file, findings);
        var report = new ValueFindings(file, spec.Cilium.ValuesOverrideLine, user.Places, findings);
        if (user.Values.Count > 0)
        {
            new ValueKeyRules(keys ?? KnownCharts.Nearest(spec.Cilium.Version), spec.Cilium.Version, report.Tolerating(spec)).Check(
                user.Values
            );
        }

        AgentRules.Check(Merge(Generate(spec, user), user.Values), spec, report);
        return findings;
    }

    /// <summary>Formats the values as deterministic block YAML for <c>helm --values</c>.</summary>
    public static string ToYaml(JsonObject values) => ValuesYaml.Write(values);

    /// <summary>The same values as <see cref="For"/>, each with its reason.</summary>
    /// <param name="reveal">True to show the user's values unmasked, including possible secrets.</param>
    /// <exception cref="BadInputException">The user's values are not a YAML mapping.</exception>
    public static ExplainedValues Explain(ClusterSpec spec, bool reveal)
    {
        var user = Read(spec);
        var generated = Generate(spec, user);
        return new ExplainedValues(Merge(generated, reveal ? user.Values : user.Redacted()), generated, user.Places);
    }

    private static UserValues Read(ClusterSpec spec)
    {
        var findings = new List<Diagnostic>();
        var user = UserValues.Read(spec.Cilium, "cilium.values", findings);
        return findings.Where(finding => finding.Severity == Severity.Error).ToList() is { Count: > 0 } errors
            ? throw new BadInputException(errors)
            : user;
    }

    private static IReadOnlyList<ChartValue> Generate(ClusterSpec spec, UserValues user) =>
        [
            .. GeneratedValues
                .For(spec, new ValueReader(user.Values))
                .Where(value => spec.Cilium.Defaults == CiliumDefaults.Slipway || FollowsFromKey(value.Path, spec)),
        ];

    /// <summary>
    /// True if a setting in the spec needs this helm value. Slipway sets such a value even when the spec selects the chart's defaults.
    /// </summary>
    private static bool FollowsFromKey(string path, ClusterSpec spec)
    {
        return ChartDefaults.Knows(path)
            || IsBelow("devices", "underlayProtocol")
            || (spec.Cilium.PrefersEbpfHostRouting && path == HostRouting.Legacy)
            || (spec.Policies.Enabled && IsBelow("dnsProxy/", "bpf/events/"))
            || (spec.Cilium.FlowLog == FlowLogPlace.Disk && IsBelow("extraHostPathMounts", "hubble/export/"));

        bool IsBelow(params string[] starts) => starts.Any(start => path.StartsWith(start, StringComparison.Ordinal));
    }

    /// <summary>Merges chart values as helm does with several values files.</summary>
    private static JsonObject Merge(IReadOnlyList<ChartValue> generated, JsonObject user)
    {
        var values = new JsonObject();
        foreach (var value in generated)
        {
            values.SetPath(value.Path, value.Value);
        }

        Overlay(values, user);
        return values;
    }

    /// <summary>
    /// Merges <paramref name="over"/> into <paramref name="values"/>: maps are merged and everything else is replaced. A null is kept,
    /// because it makes helm delete the chart's default.
    /// </summary>
    private static void Overlay(JsonObject values, JsonObject over)
    {
        foreach (var (key, value) in over)
        {
            if (value is JsonObject inner && values[key] is JsonObject outer)
            {
                Overlay(outer, inner);
            }
            else
            {
                values[key] = value?.DeepClone();
            }
        }
    }
}
