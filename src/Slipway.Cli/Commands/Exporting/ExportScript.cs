using System.Text;
using Slipway.Cli.Installers;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Files;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Commands.Exporting;

/// <summary>Writes the shell commands that apply an export, in the order that 'up' would use.</summary>
internal sealed class ExportScript(ExportedCluster cluster, ExportFiles files)
{
    private const string Repository = "INSTALLER_REPOSITORY";

    private const string Generated = ExportFiles.Generated;

    private readonly StringBuilder _text = new();

    private ClusterSpec Spec => cluster.Spec;

    /// <summary>Control planes come first.</summary>
    private IEnumerable<ExportedNode> Nodes => cluster.Nodes.OrderBy(node => node.Spec.Role);

    private string Talosctl => cluster.Running is { } running ? Join(["talosctl", .. running.Access.ListTalosctlOptions()]) : "talosctl";

    public string Write()
    {
        Line($"# These commands need talosctl {Spec.Nodes.Max(Spec.TalosOf)!.Line} or later.");
        foreach (var note in cluster.Notes.Concat(files.Notes))
        {
            Line($"# Note: {note.ReplaceLineEndings(" ")}.");
        }

        Line("umask 077");
        Line(Join(["cd", files.Folder]));
        Line($"mkdir -p {Generated}");
        Line($"export KUBECONFIG=\"$PWD\"/{Generated}/kubeconfig");
        Line("# Skips a step that an earlier run has completed. Talos appends to lists, so a patch must not be applied twice.");
        Line($"once() {{ local mark={Generated}/$1.done; shift; if [ ! -e \"$mark\" ]; then \"$@\"; touch \"$mark\"; fi; }}");
        BuildInstallers();
        RegisterSchematics();
        if (cluster.Running is { } running)
        {
            Section("Get access to Kubernetes");
            Line($"{ForNode(Nodes.First())} kubeconfig --force \"$KUBECONFIG\"");
            InstallCilium(CniReplacement.FindReplaced(cluster.Desired, running.Facts.Cluster));
            PatchNodes();
        }
        else
        {
            CreateCluster();
            InstallCilium([]);
        }

        UpgradeNodes();
        ApplyPolicies();
        return InstallerScript.Join([_text.ToString()]);
    }

    private void BuildInstallers()
    {
        foreach (var (request, run, profile) in files.Installers)
        {
            Section($"Build the installer with the XDP filter for {string.Join(", ", request.Nodes)}");
            Line(
                $": \"${{{Repository}:?export it first: a repository that the nodes can pull from, such as registry.example/installer}}\""
            );
            Line(Join(["mkdir", "-p", run.Output, .. run.Unpacked.Select(pair => pair.Folder)]));
            foreach (var (archive, folder) in run.Unpacked)
            {
                Line(Join(["tar", "-xf", ExportFiles.PathOfExtension(archive), "-C", folder]));
            }

            Line($"{Join(["docker", .. run.Arguments])} < {profile}");
            Line(InstallerScript.CopyCommand(InstallerScript.FindOutput(request, run), Reference(request)));
        }
    }

    private void RegisterSchematics()
    {
        foreach (var path in files.Schematics.Keys)
        {
            Section("Register a schematic with the image factory");
            Line(Join(["curl", "--fail", "--data-binary", $"@{path}", $"https://{Spec.ImageFactory}/schematics"]));
        }
    }

    private void CreateCluster()
    {
        Section("Generate the base configs and a talosconfig. Back up the secrets file: it holds all keys of the cluster");
        var secrets = ChooseSecrets();
        var formats = Nodes.Select(node => ExportedCluster.FindConfigFormat(Spec, node.Spec).Line).Distinct().ToList();
        foreach (var format in formats)
        {
            string[] names = [Spec.Name, KubernetesAccess.FormatEndpoint(Spec.Endpoint)];
            string[] versions = ["--talos-version", $"v{format}", "--kubernetes-version", $"{Spec.Kubernetes}"[1..]];
            var generate = Join(["talosctl", "gen", "config", .. names, .. versions, "--output", $"{Generated}/{format}", "--force"]);
            Line($"{generate} --install-disk '' --with-secrets {secrets}");
        }

        Line($"export TALOSCONFIG=\"$PWD\"/{Generated}/{formats[0]}/talosconfig");
        Line(Join(["talosctl", "config", "endpoint", .. Spec.ControlPlanes.Select(node => node.Address)]));
        Section("Install the machines, which must be in maintenance mode. This overwrites their install disks");
        foreach (var node in Nodes)
        {
            string[] target = ["--insecure", "-n", node.Spec.MaintenanceAddress ?? node.Spec.Address];
            string[] pin = node.Spec.MaintenanceFingerprint is { } fingerprint ? ["--cert-fingerprint", fingerprint] : [];
            Once(
                "install",
                node,
                Join(["talosctl", "apply-config", .. target, .. pin, "-f", FindBaseConfig(node.Spec), .. ListPatchOptions(node)])
            );
        }

        Section("Bootstrap etcd, and wait for Kubernetes");
        Line($"bootstrap() {{ until {ForNode(Nodes.First())} bootstrap; do sleep 5; done; }}");
        Line("once bootstrap bootstrap");
        Line($"until {ForNode(Nodes.First())} kubeconfig --force \"$KUBECONFIG\"; do sleep 5; done");
        Line($"until {Join(["kubectl", "get", "nodes", .. Nodes.Select(node => node.Spec.Name)])}; do sleep 5; done");
    }

    /// <summary>
    /// Returns the argument for --with-secrets. If the secrets file does not exist, first adds the command that creates it.
    /// </summary>
    private string ChooseSecrets()
    {
        var path = cluster.Desired.SecretsPath;
        if (!File.Exists(path))
        {
            Line($"test -e {ShellText.Quote(path)} || {Join(["talosctl", "gen", "secrets", "--output-file", path])}");
            return ShellText.Quote(path);
        }

        var isEncrypted = !RegularFile.IsInherited(path) && SopsFile.IsEncrypted(RegularFile.ReadText(path));
        return isEncrypted ? $"<({Join(["sops", "decrypt", path])})" : ShellText.Quote(path);
    }

    private string FindBaseConfig(NodeSpec node)
    {
        var role = node.Role == NodeRole.ControlPlane ? "controlplane" : "worker";
        return cluster.BaseConfigs.GetValueOrDefault(node.Role)
            ?? $"{Generated}/{ExportedCluster.FindConfigFormat(Spec, node).Line}/{role}.yaml";
    }

    /// <summary>
    /// Adds the commands that install Cilium. They must precede any reboot, because from Talos 1.14 a node loses its CNI config at boot.
    /// </summary>
    private void InstallCilium(IReadOnlyList<ManifestId> replaced)
    {
        var release = cluster.Running?.Facts.Cluster.Release;
        if (release?.Owner is { } owner)
        {
            Section($"{owner.Name} manages Cilium: give it the values in {ExportFiles.Values}");
            return;
        }

        if (release is not null && CiliumPlanner.FindChanges(cluster.Desired, release).Count == 0)
        {
            return;
        }

        string[] chart = ["cilium", .. ListChart(), "-n", "kube-system", "-f", ExportFiles.Values];
        if (replaced.Count > 0)
        {
            Section("Check that helm can get and render the chart");
            Line($"{Join(["helm", "install", "--dry-run=client", .. chart])} > /dev/null");
            Section("Remove what Cilium replaces. Pods have no working network until their node has rebooted");
            Line(Join(["kubectl", "-n", "kube-system", "delete", "--ignore-not-found", "daemonset", .. replaced.Select(id => id.Name)]));
        }

        Section(release is null ? "Install Cilium" : "Upgrade Cilium, which restarts its agents");

        // Reuse the release's values, because the exported file omits those that may be secrets.
        string[] reuse = release is null ? [] : ["--reset-then-reuse-values"];
        Line(Join(["helm", "upgrade", "--install", .. chart, .. reuse]));
        Line("kubectl -n kube-system rollout status daemonset/cilium");
    }

    private IReadOnlyList<string> ListChart() =>
        Spec.Cilium.Chart.Kind == ChartSourceKind.StandIn
            ? [Path.Combine(files.ChartFolder, "cilium")]
            : ChartArguments.For(Spec.Cilium.Chart, $"{Spec.Cilium.Version}", files.ChartFolder);

    /// <summary>
    /// Adds the commands that patch and reboot the nodes. Staging a config causes no reboot, and talosctl waits for each reboot, so only
    /// one node is down at a time.
    /// </summary>
    private void PatchNodes()
    {
        foreach (var node in Nodes.Where(node => node.HasOldRules || node.Patches.Count > 0))
        {
            Section($"Reboot {node.Spec.Name} into its new config. This does not drain the node, or wait for a validator's leader slots");
            if (node.Patches.Count > 0)
            {
                Once("patch", node, $"{ForNode(node)} {Join(["patch", "machineconfig", "--mode", "staged", .. ListPatchOptions(node)])}");
            }

            Once("reboot", node, $"{ForNode(node)} reboot{DescribeRebootMode(node, "--mode")}");
        }
    }

    private void UpgradeNodes()
    {
        foreach (var node in Nodes.Where(node => node.NeedsUpgrade))
        {
            var built = files.Installers.FirstOrDefault(installer => installer.Request.Nodes.Contains(node.Spec.Name));
            var image = built is null ? ShellText.Quote(node.Image.Reference) : Reference(built.Request);
            Section($"Upgrade {node.Spec.Name} to its installer. Use such an installer for its later upgrades too");
            Once("upgrade", node, $"{ForNode(node)} upgrade --image {image}{DescribeRebootMode(node, "--reboot-mode")}");
        }
    }

    private void ApplyPolicies()
    {
        if (cluster.Desired.Policies.Count > 0)
        {
            var mode = CiliumPlanner.IsAudit(cluster.Desired.CiliumValues) ? "only reports what they would drop" : "enforces them at once";
            Section($"Create the network policies. Cilium {mode}");
            Line($"kubectl apply --server-side --field-manager slipway -f {ExportFiles.Policies}");
        }
    }

    private static string DescribeRebootMode(ExportedNode node, string option) =>
        node.Spec.RebootMode == RebootMode.Powercycle ? $" {option} powercycle" : "";

    private static IEnumerable<string> ListPatchOptions(ExportedNode node) =>
        ExportFiles.ListPatches(node).SelectMany(path => new[] { "-p", $"@{path}" });

    private static string Reference(InstallerRequest request) => $"\"${Repository}:{request.Tag}\"";

    private static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(ShellText.Quote));

    private string ForNode(ExportedNode node) => $"{Talosctl} -n {ShellText.Quote(node.Spec.Address)}";

    private void Once(string step, ExportedNode node, string command) =>
        Line($"once {ShellText.Quote($"{step}-{node.Spec.Name}")} {command}");

    private void Section(string title) => Line($"\n# {title.ReplaceLineEndings(" ")}.");

    private void Line(string text) => _text.Append(text).Append('\n');
}
