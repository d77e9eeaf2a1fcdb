using System.ComponentModel;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// The policy state of an endpoint, from <c>cilium-dbg endpoint list -o json</c> or <c>endpoint get</c>. An agent reports ready a few
/// seconds before the policies take effect.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EndpointPolicy
{
    /// <summary>The reserved identity of the node, which covers all processes in the host network, including validators.</summary>
    private const long Host = 1;

    private const string PolicyName = "k8s:io.cilium.k8s.policy.name=";

    /// <summary>The endpoint ID that cilium-dbg commands accept.</summary>
    public required long Id { get; init; }

    public required long Identity { get; init; }

    /// <summary><c>ready</c>, <c>regenerating</c> and others.</summary>
    public string? State { get; init; }

    /// <summary>
    /// The directions in which policies apply: <c>none</c>, <c>ingress</c>, <c>egress</c> or <c>both</c>. Audit mode adds the prefix
    /// <c>audit-</c>.
    /// </summary>
    public string? Enabled { get; init; }

    /// <summary>The realized policy revision.</summary>
    public long? Revision { get; init; }

    /// <summary>The desired policy revision.</summary>
    public long? WantedRevision { get; init; }

    /// <summary>The names of the policies that the realized rules derive from; empty if the agent does not report them.</summary>
    public IReadOnlyCollection<string> Policies { get; init; } = [];

    /// <summary>
    /// True once the endpoint's eBPF programs reflect the desired rules; until then the previous rules apply. The realized revision can
    /// exceed the desired one, because a policy for other endpoints raises only the realized revision (Cilium: pkg/endpoint,
    /// setPolicyRevision).
    /// </summary>
    public bool IsSettled => State == "ready" && Revision >= WantedRevision;

    public bool IsHost => Identity == Host;

    public bool IsAudit => Enabled?.StartsWith("audit-", StringComparison.Ordinal) == true;

    /// <summary>True if the PolicyAuditMode option is enabled. <see cref="IsAudit"/> shows this only where a policy applies.</summary>
    internal bool HasAuditOption { get; init; }

    public bool JudgesIngress => Enabled is "ingress" or "both" or "audit-ingress" or "audit-both";

    /// <summary>Parses a list of endpoints; null if the text is not such a list.</summary>
    public static IReadOnlyList<EndpointPolicy>? Read(string text) =>
        LenientJson.Read<IReadOnlyList<EndpointPolicy>>(text, answer =>
            answer.IsList
                ? [.. answer.Items.Where(endpoint => endpoint["status"]["identity"]["id"].Number is not null).Select(ReadEndpoint)]
                : null
        );

    private static EndpointPolicy ReadEndpoint(LenientJson endpoint)
    {
        var status = endpoint["status"];
        var realized = status["policy"]["realized"];
        var wanted = status["policy"]["spec"];
        return new EndpointPolicy
        {
            Id = endpoint["id"].Number ?? 0,
            HasAuditOption = endpoint["spec"]["options"]["PolicyAuditMode"].Text == "Enabled",
            Identity = status["identity"]["id"].Number!.Value,
            State = status["state"].Text,
            Enabled = realized["policy-enabled"].Text,
            Revision = realized["policy-revision"].Number,
            WantedRevision = wanted["policy-revision"].Number,
            Policies =
            [
                .. realized["l4"]
                    ["ingress"]
                    .Items.Concat(realized["l4"]["egress"].Items)
                    .SelectMany(rule => rule["derived-from-rules"].Items)
                    .SelectMany(labels => labels.Texts)
                    .Where(label => label.StartsWith(PolicyName, StringComparison.Ordinal))
                    .Select(label => label[PolicyName.Length..])
                    .ToHashSet(StringComparer.Ordinal),
            ],
        };
    }
}
