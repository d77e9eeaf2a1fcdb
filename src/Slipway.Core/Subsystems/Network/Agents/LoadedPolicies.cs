namespace Slipway.Core.Evidence.Answers;

/// <summary>The policies that an agent has loaded, from <c>cilium-dbg policy get -o json</c>.</summary>
/// <param name="Revision">Increases with each change. An endpoint with a lower revision may still have older rules.</param>
internal sealed record LoadedPolicies(long Revision, IReadOnlySet<PolicyVersion> Versions)
{
    private const string Origin = "io.cilium.k8s.policy.";

    /// <returns>Null if the text is not the output of that command.</returns>
    public static LoadedPolicies? Read(string text) =>
        LenientJson.Read(text, answer =>
            LenientJson.Read(answer["policy"].Document, rules =>
                answer["revision"].Number is { } revision && (rules.IsList || rules.IsNull)
                    ? new LoadedPolicies(revision, rules.Items.Select(ReadVersion).ToHashSet())
                    : null
            )
        );

    /// <summary>
    /// Reads only a rule's labels, because its other fields differ between Cilium versions. So does the capitalization of the labels field.
    /// </summary>
    private static PolicyVersion ReadVersion(LenientJson rule)
    {
        var labels = rule["labels"].Items.Concat(rule["Labels"].Items).ToLookup(label => label["key"].Text, label => label["value"].Text);
        var id = new ManifestId("cilium.io/v2", Find($"{Origin}derived-from"), Find($"{Origin}namespace"), Find($"{Origin}name"));
        return new(id, Find($"{Origin}uid"), Find(PolicyVersion.StampLabel));

        string Find(string key) => labels[key].FirstOrDefault() ?? "";
    }
}

/// <summary>Identifies one version of a network policy.</summary>
/// <param name="Stamp">The value of the policy's slipway.dev/stamp label; empty if it has none.</param>
internal sealed record PolicyVersion(ManifestId Id, string Uid, string Stamp)
{
    public const string StampLabel = "slipway.dev/stamp";
}
