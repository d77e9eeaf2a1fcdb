using System.ComponentModel;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// Which policies hold for an endpoint, by <c>cilium-dbg endpoint list -o json</c> or <c>endpoint get</c>. An agent calls itself ready
/// some seconds before they do.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EndpointPolicy
{
    /// <summary>The identity of the node itself: processes in the host's network, validators among them.</summary>
    private const long Host = 1;

    private const string PolicyName = "k8s:io.cilium.k8s.policy.name=";

    /// <summary>By which commands name it.</summary>
    public required long Id { get; init; }

    public required long Identity { get; init; }

    /// <summary><c>ready</c>, <c>regenerating</c> and others.</summary>
    public string? State { get; init; }

    /// <summary>
    /// Directions that are judged now: <c>none</c>, <c>ingress</c>, <c>egress</c> or <c>both</c>; in audit mode after <c>audit-</c>.
    /// </summary>
    public string? Enabled { get; init; }

    /// <summary>Revision of the policies in force.</summary>
    public long? Revision { get; init; }

    /// <summary>Revision of the policies that were asked for.</summary>
    public long? WantedRevision { get; init; }

    /// <summary>Policies that the rules in force come from; empty where the agent does not tell.</summary>
    public IReadOnlyCollection<string> Policies { get; init; } = [];

    /// <summary>
    /// The node's programs were built from these rules. Until then the old ones hold. A policy for other endpoints raises only the revision
    /// in force, which is then above the wanted one (Cilium: pkg/endpoint, setPolicyRevision).
    /// </summary>
    public bool IsSettled => State == "ready" && Revision >= WantedRevision;

    public bool IsHost => Identity == Host;

    public bool IsAudit => Enabled?.StartsWith("audit-", StringComparison.Ordinal) == true;

    /// <summary>True if the PolicyAuditMode option is enabled. <see cref="IsAudit"/> shows this only where a policy applies.</summary>
    internal bool HasAuditOption { get; init; }

    public bool JudgesIngress => Enabled is "ingress" or "both" or "audit-ingress" or "audit-both";

    /// <summary>Null for what is no list of endpoints.</summary>
    public static IReadOnlyList<EndpointPolicy>? Read(string text) =>
        JsonAnswer.Read<IReadOnlyList<EndpointPolicy>>(text, answer =>
            answer.IsList
                ? [.. answer.Items.Where(endpoint => endpoint["status"]["identity"]["id"].Number is not null).Select(ReadEndpoint)]
                : null
        );

    private static EndpointPolicy ReadEndpoint(JsonAnswer endpoint)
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
