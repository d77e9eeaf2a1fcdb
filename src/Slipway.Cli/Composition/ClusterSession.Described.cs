using Slipway.Cli.Commands;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Importing;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;

namespace Slipway.Cli.Composition;

/// <content>A session without a spec. Its desired state is derived from the running cluster.</content>
public sealed partial record ClusterSession
{
    /// <summary>Describes the cluster as 'import' does, and keeps the result in memory.</summary>
    /// <param name="known">The talosconfig's nodes. The session takes ownership of their connections.</param>
    internal static ClusterSession Describe(CommandContext context, TalosconfigNodes known, LiveCluster cluster)
    {
        var desired = DescribeState(cluster, context.Environment.Time.GetUtcNow());
        if (cluster.Cluster.Nodes is null)
        {
            context.Output.Warn("Kubernetes does not respond, so workers are missing unless the talosconfig or --node names them");
        }

        var folder = new StateFolder(Path.Combine(StateFolders.Find(context).Path, desired.Spec.Name));
        List<Sensitive> secrets = [.. cluster.Secrets.Secrets, desired.Kubernetes.Client.Key!, .. desired.Configs.Values];
        context.Output.Redactor.Register([.. secrets, new Sensitive(desired.Spec.Xdp.Stake?.Rpc?.PathAndQuery ?? "")]);
        return new ClusterSession
        {
            Desired = desired,
            Folder = folder,
            Fleet = known.Fleet,
            Clusters = new KubernetesConnector(TimeProvider.System)
            {
                RequestTimeout = RequestTimeoutSetting.Read(context),
                Proxy = known.Proxy,
            },
            Helm = new HelmCli(program: null, folder.HelmHome, context.Environment.Time),
            Time = context.Environment.Time,
            Options = new(),
            Warnings = [],
            Secrets = secrets,
        };
    }

    private static DesiredState DescribeState(LiveCluster cluster, DateTimeOffset now)
    {
        var (spec, text) = ClusterImport.Describe(cluster);
        var policies = cluster.Cluster.OwnedPolicies.Select(policy => new Manifest(policy.Key, policy.Value));
        return new DesiredState
        {
            Spec = spec,
            Text = new(text),
            Configs = spec.Nodes.ToDictionary(node => node.Name, node => FindConfig(cluster, node)),
            CiliumValues = CiliumValues.For(spec),
            Policies = [.. policies],
            TalosCa = cluster.Secrets.Os.Certificate,
            Kubernetes = KubernetesAccess.To(spec, cluster.Secrets.Kubernetes.Certificate, KubernetesAdmin(cluster.Secrets, now)),
            Talosconfig = new Sensitive(""),
            SecretsPath = "",
            SecretsYaml = new Sensitive(SecretsYaml.Write(cluster.Secrets)),
        };
    }

    /// <summary>
    /// Returns the node's config. The planners need one for every node, so an unreachable node gets another node's config, which no report
    /// shows.
    /// </summary>
    private static Sensitive FindConfig(LiveCluster cluster, NodeSpec node)
    {
        var own = cluster.Nodes.FirstOrDefault(live => live.Name == node.Name);
        return (own ?? cluster.Nodes.FirstOrDefault(live => live.Role == node.Role) ?? cluster.Nodes[0]).Config;
    }
}
