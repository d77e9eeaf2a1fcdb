using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Simulates the visible behavior of the Cilium operator: once one of its pods runs, it registers the CRDs and sets each policy's Valid
/// condition. Like Cilium 1.16, it rejects a port range written as a string, but accepts much that the agents would reject.
/// </summary>
internal sealed partial class CiliumController(ObjectAccess objects, WorkQueue queue, TimeProvider time) : IController
{
    private const string Operator = "cilium-operator";
    private static readonly TimeSpan s_policyDelay = TimeSpan.FromSeconds(2);
    private static readonly string[] s_policies = ["ciliumnetworkpolicies.cilium.io", "ciliumclusterwidenetworkpolicies.cilium.io"];

    public void Observe(StoreEvent change)
    {
        if (change.StorageKey == BuiltInResources.Deployments.StorageKey && change.Object.Name == Operator && IsAvailable(change.Object))
        {
            queue.Add(this, Operator);
        }
        else if (s_policies.Contains(change.StorageKey) && change.Change != StoreChange.Deleted)
        {
            queue.Add(this, $"{change.StorageKey}/{ObjectKey.Create(change.Object)}", s_policyDelay);
        }
    }

    public void Reconcile(string key)
    {
        if (key == Operator)
        {
            Register();
            return;
        }

        var parts = key.Split('/');
        if (objects.Store.Registry.Stored(parts[0]) is { } type && objects.Find(type, parts[1], parts[2]) is { } policy && OperatorRuns())
        {
            Validate(type, policy);
        }
    }

    private bool OperatorRuns() =>
        objects.Store.List(BuiltInResources.Deployments).Items.Any(item => item.Name == Operator && IsAvailable(item));

    // One available replica is enough, because the replicas elect a leader. The Deployment itself need not be Available.
    private static bool IsAvailable(StoredObject deployment) =>
        !deployment.IsDeleting && deployment.Json.Number("status", "availableReplicas") > 0;

    private void Register()
    {
        foreach (var definition in CiliumDefinitions.All())
        {
            if (objects.Find(BuiltInResources.CustomResourceDefinitions, "", definition.Text("metadata", "name")!) is null)
            {
                objects.Create(BuiltInResources.CustomResourceDefinitions, "", definition);
            }
        }

        // Validate the policies that were created while no operator was running.
        foreach (var type in s_policies.Select(objects.Store.Registry.Stored).OfType<ResourceType>())
        {
            foreach (var policy in objects.Store.List(type).Items)
            {
                queue.Add(this, $"{type.StorageKey}/{ObjectKey.Create(policy)}", s_policyDelay);
            }
        }
    }

    private void Validate(ResourceType type, StoredObject policy)
    {
        var problem = Rules(policy.Json).SelectMany(Ports).Select(ProblemOf).FirstOrDefault(problem => problem is not null);
        objects.ChangeStatus(type, policy, status =>
            Conditions.Set(
                status,
                "Valid",
                problem is null ? "True" : "False",
                "",
                problem ?? "Policy validation succeeded",
                time.GetUtcNow()
            )
        );
    }

    private static IEnumerable<JsonNode> Rules(JsonObject policy) =>
        policy.Items("specs").Concat(policy["spec"] is JsonObject single ? [single] : []);

    private static IEnumerable<JsonObject> Ports(JsonNode rule) =>
        ((string[])["ingress", "ingressDeny", "egress", "egressDeny"])
            .SelectMany(name => rule.Items(name))
            .SelectMany(item => item.Items("toPorts"))
            .SelectMany(item => item.Items("ports"));

    private static string? ProblemOf(JsonObject port) =>
        port.Text("port") switch
        {
            null => "Port must be specified",
            var text when ServiceName().IsMatch(text) => null,
            var text
                when ushort.TryParse(
                    text,
                    System.Globalization.NumberStyles.None,
                    System.Globalization.CultureInfo.InvariantCulture,
                    out _
                ) => null,
            var text => $"Unable to parse port: strconv.ParseUint: parsing \"{text}\": invalid syntax",
        };

    // RFC 6335: a service name has at least one letter. "8000-8002" has none.
    [GeneratedRegex(@"^(?=.{1,15}\z)(?=.*[A-Za-z])[A-Za-z0-9]+(-[A-Za-z0-9]+)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex ServiceName();
}
