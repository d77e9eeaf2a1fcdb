using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Daemon;

/// <summary>The Kubernetes and Talos service accounts with which a daemon observes the cluster without having its keys.</summary>
internal static class ReaderAccounts
{
    /// <summary>The directory under which the credentials of both accounts are mounted in the pods.</summary>
    public const string Folder = "/var/run/secrets";

    public const string TalosFolder = "talos.dev";

    public const string KubernetesFolder = "kubernetes.io/serviceaccount";

    /// <summary>The name of the Talos ServiceAccount. Talos stores a talosconfig in a Secret with the same name.</summary>
    public const string TalosAccount = "slipway-talos";

    public const string Patch =
        $"{{machine: {{features: {{kubernetesTalosAPIAccess: {{enabled: true, allowedRoles: ['{TalosRole}'], "
        + $"allowedKubernetesNamespaces: [{DaemonPods.Namespace}]}}}}}}}}";

    private const string TalosRole = "os:reader";
    private const string Rbac = "rbac.authorization.k8s.io";
    private const string Role = "slipway-observe";

    public static IEnumerable<Manifest> Create() =>
        [
            PolicyJson.Object("v1", "ServiceAccount", DaemonPods.Namespace, DaemonManifest.Name, null, null),
            PolicyJson.Object(
                "talos.dev/v1alpha1",
                "ServiceAccount",
                DaemonPods.Namespace,
                TalosAccount,
                "spec",
                new JsonObject { ["roles"] = PolicyJson.Texts(TalosRole) }
            ),
            .. Grant(
                "",
                Read("", "nodes", "namespaces"),
                Read("apps", "statefulsets"),
                Read("networking.k8s.io", "networkpolicies"),
                Read("cilium.io", "ciliumclusterwidenetworkpolicies", "ciliumnetworkpolicies")
            ),
            .. Grant(CiliumPlanner.ReleaseNamespace, Read("", "pods"), Read("apps", "daemonsets", "deployments")),
        ];

    /// <summary>The control planes whose machine config does not let Talos issue the daemon's certificate.</summary>
    public static IEnumerable<NodeSpec> FindWithoutTalosAccess(DesiredState desired) =>
        desired.Spec.ControlPlanes.Where(node =>
            !YamlValues.ReadAll(node.Name, desired.Configs[node.Name].Reveal(), new List<Diagnostic>()).Any(GivesAccess)
        );

    private static bool GivesAccess(JsonObject document)
    {
        var access =
            $"{document["kind"]}" == "KubeTalosAPIAccessConfig" ? document
            : document["machine"]?["features"]?["kubernetesTalosAPIAccess"] is { } old && $"{old["enabled"]}" == "true" ? old
            : null;
        return Lists("allowedRoles", TalosRole) && Lists("allowedKubernetesNamespaces", DaemonPods.Namespace);

        bool Lists(string key, string value) => access?[key] is JsonArray values && values.Any(one => $"{one}" == value);
    }

    private static JsonObject Read(string group, params string[] resources) =>
        new()
        {
            ["apiGroups"] = PolicyJson.Texts(group),
            ["resources"] = PolicyJson.Texts(resources),
            ["verbs"] = PolicyJson.Texts("get", "list", "watch"),
        };

    /// <param name="ns">Empty for the whole cluster.</param>
    private static Manifest[] Grant(string ns, params JsonObject[] rules)
    {
        var kind = ns.Length == 0 ? "ClusterRole" : "Role";
        var role = PolicyJson.Object($"{Rbac}/v1", kind, ns, Role, null, null);
        role.Content["rules"] = PolicyJson.List(rules);
        var binding = PolicyJson.Object(
            $"{Rbac}/v1",
            $"{kind}Binding",
            ns,
            Role,
            "roleRef",
            new JsonObject
            {
                ["apiGroup"] = Rbac,
                ["kind"] = kind,
                ["name"] = Role,
            }
        );
        binding.Content["subjects"] = PolicyJson.List(
            new JsonObject
            {
                ["kind"] = "ServiceAccount",
                ["namespace"] = DaemonPods.Namespace,
                ["name"] = DaemonManifest.Name,
            }
        );
        return [role, binding];
    }
}
