using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>The values that Cilium's chart is installed with: generated from the spec, with the user's own laid over them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CiliumValues
{
    /// <summary>The whole value tree, the same for the same spec.</summary>
    /// <exception cref="BadInputException">The user's overrides are no YAML mapping.</exception>
    public static JsonObject For(ClusterSpec spec) => Merge(Generate(spec, Read(spec)), Read(spec).Values);

    /// <summary>
    /// All that is wrong with the values: keys that the chart does not read, types that it refuses, and combinations with which
    /// the agent would not start. Errors must stop a run before helm does anything.
    /// </summary>
    /// <param name="file">The name of cluster.yaml, for the findings.</param>
    public static IReadOnlyList<Diagnostic> Check(ClusterSpec spec, string file) => Check(spec, file, null);

    /// <param name="keys">Those of the chart itself; null while it is not at hand.</param>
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

    /// <summary>Block YAML for <c>helm --values</c>; the same text for the same tree.</summary>
    public static string ToYaml(JsonObject values) => ValuesYaml.Write(values);

    /// <summary>The same values as <see cref="For"/>, each with its reason.</summary>
    /// <param name="reveal">Shows the user's own values as they are, and not only those that can hold no secret.</param>
    /// <exception cref="BadInputException">The user's overrides are no YAML mapping.</exception>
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

    /// <summary>Whether a key of the spec needs the value, so that it is set with the chart's defaults too.</summary>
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
    /// Lays <paramref name="over"/> on <paramref name="values"/>: maps merge, all else replaces. A null is kept, because it is
    /// helm that then deletes the chart's own default.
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
