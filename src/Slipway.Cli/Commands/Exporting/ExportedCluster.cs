using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Importing;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Preparing;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Commands.Exporting;

/// <summary>A node of an export.</summary>
/// <param name="Patches">The config patches that turn the node's initial config into the config that 'up' would send.</param>
internal sealed record ExportedNode(NodeSpec Spec, NodeImage Image, IReadOnlyList<Sensitive> Patches, bool NeedsUpgrade)
{
    /// <summary>True if the node must reboot to clear the rules left by flannel or kube-proxy.</summary>
    public bool HasOldRules { get; init; }
}

/// <summary>The running cluster of an export, and how talosctl reaches it.</summary>
internal sealed record RunningCluster(TalosconfigNodes Access, LiveCluster Facts);

/// <summary>The changes from a cluster's initial state to the state that 'up' would produce.</summary>
/// <param name="Running">The running cluster, or null when exporting a spec, whose nodes start from their base configs.</param>
internal sealed record ExportedCluster(DesiredState Desired, IReadOnlyList<ExportedNode> Nodes, RunningCluster? Running)
{
    private const string ForBlankMachines =
        "the commands of a spec install blank machines; to export for a running cluster, pass --talosconfig instead";

    public IReadOnlyList<string> Notes { get; private init; } = [];

    /// <summary>The full paths of the base configs that the spec references, by role.</summary>
    public IReadOnlyDictionary<NodeRole, string> BaseConfigs { get; private init; } = new Dictionary<NodeRole, string>();

    public ClusterSpec Spec => Desired.Spec;

    /// <summary>Creates the export of a running cluster, by rendering in memory the spec that 'import' would write.</summary>
    public static ExportedCluster FromRunning(CommandContext context, TalosconfigNodes access, LiveCluster cluster, ImportedSpec imported)
    {
        var read = SpecReader.Read(GlobalOptions.DefaultFile, imported.Text);
        SpecFolder.ThrowIfErrors(read.Findings);
        var files = new SpecFolder(GlobalOptions.DefaultFile, context.Environment.WorkingFolder) { InMemory = imported.Files };
        var admin = ClusterSession.KubernetesAdmin(cluster.Secrets, context.Environment.Time.GetUtcNow());
        var desired = new DesiredStateBuilder(read.Spec!, files).Build(cluster.Secrets, new Sensitive(""), admin, []);
        SpecFolder.ThrowIfErrors(desired.Faults);
        context.Output.Redactor.Register(new Sensitive(desired.Spec.Xdp.Stake?.Rpc?.PathAndQuery ?? ""));
        if (
            cluster.Cluster.Release is null
            && cluster.Cluster.OtherNetworking.FirstOrDefault(id => !CniReplacement.IsFromTalos(id)) is { } cni
        )
        {
            throw TextFiles.Bad(
                access.Path,
                $"the cluster runs {OtherNetworking.Describe([cni])}, and Cilium cannot be installed alongside it",
                "Cilium, Talos' own flannel, or no CNI",
                "remove that CNI first"
            );
        }

        var seen = desired.Spec.Nodes.Zip(cluster.Nodes).ToDictionary(pair => pair.First.Name, pair => pair.Second.Seen);
        var observed = new ObservedState(seen, cluster.Cluster, new LocalObservation());
        if (MissingExtensions.Find(desired, observed).FirstOrDefault() is { } refusal)
        {
            throw TextFiles.Bad(
                access.Path,
                $"{refusal}",
                "a stock or Image Factory installer, to which Slipway can add the XDP filter",
                $"run 'slipway import --filter guard', and then '{InstallerTag.PushCommand}', which builds a replacement"
            );
        }

        var nodes = desired.Spec.Nodes.Zip(cluster.Nodes, (node, live) => Compare(desired, node, live, observed));
        string[] enforced = cluster.DefersOwnPolicies ? [cluster.DescribeForeignPolicies()] : [];
        var atTc = imported.Draft is { } draft ? DraftProfiles.ListTcReasons(draft) : [];
        return new(desired, [.. nodes], new(access, cluster))
        {
            Notes = [.. imported.LeftOut, .. atTc, .. DescribeOutage(desired, cluster), .. enforced, .. DescribeMissingPolicies(desired)],
        };
    }

    /// <summary>Creates the export of a spec, without network access. Omits user patches that may contain a secret.</summary>
    public static async Task<ExportedCluster> FromSpecAsync(CommandContext context, SpecInput input)
    {
        var files = input.OpenFolder();
        var read = SpecReader.Read(input.File, input.Text);
        SpecFolder.ThrowIfClosed(read.Findings);
        var secret = ListSecretPatches(read.Spec!, files);
        var harmless = input with { Read = read, NewSecrets = SecretsOptions.ThrowAway, Place = spec => RemovePatches(spec, secret) };
        await using var session = ClusterSession.Open(context, harmless);
        var desired = session.Desired;
        SpecFolder.ThrowIfErrors(desired.Faults);
        if (
            TalosFirewall.IsOn(desired.Spec)
            && desired.Spec.Nodes.FirstOrDefault(node => NodeAddresses.Collect([node]).Count == 0) is { } named
        )
        {
            throw TextFiles.Bad(
                input.File,
                $"the exported firewall rules would not admit {named.Name}, because its address is the DNS name {named.Address}",
                "an IP address for every node",
                "use the node's IP address, or set policies.hostFirewall: false"
            );
        }

        var bases = files.ReadBaseConfigs(desired.Spec, new List<Diagnostic>());
        var secrets = desired.ReadSecrets();
        List<ExportedNode> nodes =
        [
            .. from node in desired.Spec.Nodes
            let start = bases[node.Role]?.Text ?? Generate(desired.Spec, node, secrets)
            let image = NodeImage.Select(desired.Spec, node)
            let patches = ConfigPatchWriter.Between(start, desired.Configs[node.Name].Reveal(), image.Talos)
            select new ExportedNode(node, image, patches, NeedsUpgrade: image.Archive is not null),
        ];
        return new(desired, nodes, Running: null)
        {
            BaseConfigs = bases
                .Where(pair => pair.Value is not null)
                .ToDictionary(pair => pair.Key, pair => files.Resolve(pair.Value!.Name)),
            Notes =
            [
                ForBlankMachines,
                .. secret.Select(DescribeLeftOut).Distinct(),
                .. DescribeValidators(desired.Spec),
                .. DescribeAssumedFilters(desired.Spec, nodes),
            ],
        };
    }

    /// <summary>The version whose format 'talosctl gen config' must write for a node.</summary>
    public static ReleaseVersion FindConfigFormat(ClusterSpec spec, NodeSpec node) =>
        spec.Configs.Contract is { } contract && contract < spec.TalosOf(node) ? contract : spec.TalosOf(node);

    private static ExportedNode Compare(DesiredState desired, NodeSpec node, LiveNode live, ObservedState observed)
    {
        var image = NodeImage.Select(desired.Spec, node);
        var wanted = ConfigPlanner.Wanted(desired, node, observed);
        var installed = live.Seen.Boot?.Extensions.Select(extension => extension.Name) ?? [];
        var needsUpgrade = image.Extensions.Except(installed).Any() || KernelArgumentCheck.Missing(desired.Spec, node, live.Seen).Count > 0;
        return new(node, image, ConfigPatchWriter.Between(live.Config.Reveal(), wanted.Reveal(), live.Talos), needsUpgrade)
        {
            HasOldRules =
                CniReplacement.FindReplaced(desired, observed.Cluster).Count > 0 || CniReplacement.HasFlannelLink(live.Seen.Links),
        };
    }

    /// <summary>Generates the config that 'talosctl gen config' writes without patches, which has Talos' default address ranges.</summary>
    private static string Generate(ClusterSpec spec, NodeSpec node, SecretsBundle secrets) =>
        ConfigGenerator.Generate(
            new GenerateRequest
            {
                Talos = FindConfigFormat(spec, node),
                Role = node.Role,
                ClusterName = spec.Name,
                Endpoint = spec.Endpoint,
                Kubernetes = spec.Kubernetes,
                Network = new NetworkSpec(),
                Secrets = secrets,
            }
        );

    /// <summary>
    /// Lists the patches that may contain a secret. An unreadable file is not listed, so that loading the spec reports the error.
    /// </summary>
    private static List<PatchRef> ListSecretPatches(ClusterSpec spec, SpecFolder files)
    {
        var ignored = new List<Diagnostic>();
        var decrypted = spec
            .VariableFiles.Select(file => files.Read(file.Path, file.Line, ignored))
            .Where(file => file is { IsDecrypted: true })
            .SelectMany(file => UserVariables.ReadFile(file!, ignored).Keys)
            .ToHashSet();
        return [.. spec.AllPatches.Where(patch => files.Read(patch, ignored) is { } source && MayHoldSecret(source))];

        bool MayHoldSecret(PatchSource patch) =>
            patch.IsDecrypted || Substitution.ListNames(patch.Text).Any(decrypted.Contains) || PlainSecrets.MayBeIn(patch.Text);
    }

    private static ClusterSpec RemovePatches(ClusterSpec spec, List<PatchRef> removed)
    {
        return spec with
        {
            Patches = Remaining(spec.Patches),
            ControlPlanePatches = Remaining(spec.ControlPlanePatches),
            WorkerPatches = Remaining(spec.WorkerPatches),
            Nodes = [.. spec.Nodes.Select(node => node with { Patches = Remaining(node.Patches) })],
        };

        List<PatchRef> Remaining(IEnumerable<PatchRef> patches) => [.. patches.Where(patch => !removed.Contains(patch))];
    }

    private static string DescribeLeftOut(PatchRef patch) =>
        $"{patch.Path ?? $"the patch at line {patch.Line} of the spec"} may hold a secret, so it is not exported: fill in any "
        + "variables, and apply it after the exported patches";

    private static IEnumerable<string> DescribeValidators(ClusterSpec spec) =>
        spec.Validators.Select(validator => $"the pods of the validator {validator.Name} are not exported; only its nodes are prepared");

    private static IEnumerable<string> DescribeAssumedFilters(ClusterSpec spec, List<ExportedNode> nodes) =>
        nodes
            .Where(node => MissingExtensions.IsFilterAssumed(spec, node.Image))
            .Select(node => $"{node.Image.Name} is not known to contain the XDP filter; '{InstallerTag.PushCommand}' builds one that does")
            .Distinct();

    private static IEnumerable<string> DescribeMissingPolicies(DesiredState desired) =>
        desired.Policies.Count > 0
            ? []
            : ["no network policies are exported; 'slipway policy render' prints them after an import, with policies.enabled: true"];

    private static IEnumerable<string> DescribeOutage(DesiredState desired, LiveCluster cluster) =>
        CniReplacement.FindReplaced(desired, cluster.Cluster) is [_, ..] replaced
            ? [$"the commands replace {OtherNetworking.Describe(replaced)} with Cilium; pods have no network until their node has rebooted"]
            : [];
}
