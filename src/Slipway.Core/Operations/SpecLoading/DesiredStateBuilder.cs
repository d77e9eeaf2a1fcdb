using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Fit;
using Slipway.Core.Installers;
using Slipway.Core.Installers.Effects;
using Slipway.Core.Layouts;
using Slipway.Core.Secrets;
using Slipway.Core.Spec.Rules;
using Slipway.Core.Validators;

namespace Slipway.Core.Preparing;

/// <summary>
/// Computes the desired state of the cluster and of every node from the spec, the files that it references and the secrets.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DesiredStateBuilder(ClusterSpec spec, SpecFolder folder)
{
    /// <summary>The maximum number of nodes that one finding lists.</summary>
    private const int MaxNames = 4;

    /// <summary>True if placeholder secrets are used, because a check does not need the real ones.</summary>
    public bool HasStandInSecrets { get; init; }

    /// <summary>
    /// True for a validation-only build: each node's config is checked and discarded, so the resulting state has no configs.
    /// </summary>
    public bool IsCheck { get; init; }

    /// <summary>
    /// The user's own configs and patches. If no config was rendered, the secrets to mask can be found only in these texts.
    /// </summary>
    public IReadOnlyCollection<Sensitive> Texts => _texts.Values;

    private readonly Dictionary<string, Sensitive> _texts = [];

    private readonly HashSet<string> _encryptedVariables = [];

    /// <param name="kubernetesAdmin">Client certificate of the Kubernetes CA, O=system:masters.</param>
    /// <param name="findings">Earlier findings; new ones are appended.</param>
    /// <exception cref="BadInputException">Contains all findings from all files.</exception>
    public DesiredState Build(SecretsBundle secrets, Sensitive talosconfig, PemPair kubernetesAdmin, List<Diagnostic> findings)
    {
        var bases = folder.ReadBaseConfigs(spec, findings);
        // Copy the installer images of the base configs into the spec. Upgrades use the spec, and would otherwise replace the image that
        // the install took from the base config.
        spec = BaseInstallers.Keep(spec, bases, findings);
        var credentials = SpecCredentials.Find(spec, patch => folder.Read(patch, [])?.Text);
        var written = spec;
        var requests = Requests(bases, findings);
        // Findings are discarded here, because rendering the configs below reports the same patch errors.
        spec = WithNetworks(requests, []);
        var values = ReadableValues();
        var configs = Configs(requests, secrets, values, findings);
        // With Cilium before 1.17, errors in the Helm values make the whole spec invalid. With later versions they block only the affected
        // changes, so that existing specs with such mistakes still load.
        findings.AddRange(
            CiliumValues
                .Check(spec, folder.File)
                .Select(finding => spec.Cilium.Version.IsAtLeast(1, 17) ? finding : finding with { Stops = null })
        );
        findings.AddRange(NetworkFit.Check(spec, folder.File));
        if (HostFamilyFit.Find(spec, new ValueReader(values ?? [])) is { } cut)
        {
            // Report an error only when validating, so that other commands can still load the spec. 'up' refuses to apply these Cilium
            // values.
            var severity = IsCheck && cut.IsFatal ? Severity.Error : Severity.Warning;
            findings.Add(NetworkFit.ToFinding(spec, folder.File, cut) with { Severity = severity, IsAdvice = !cut.IsFatal });
        }

        findings.AddRange(PolicySet.Check(spec, folder.File));
        findings.AddRange(FilterRules.CheckValidators(spec, folder.File));
        findings.AddRange(ProfileRules.CheckHugePages(spec, folder.File));
        findings.AddRange(FilterRules.CheckQuarantine(spec, folder.File));
        findings.AddRange(FilterRules.CheckMarks(spec, folder.File));
        // Skip validators whose script could not be parsed: findings about their pods would only add noise.
        var unread = findings.Select(finding => finding.Stops).ToHashSet();
        var readable = spec.Validators.Where(validator => !unread.Contains(FaultScope.Validator(validator.Name)));
        findings.AddRange(readable.SelectMany(validator => SpecValidatorFindings.Check(spec, validator, folder.File)).Distinct());
        SpecFolder.ThrowIfClosed(findings);
        SpecFolder.ThrowIfErrors(IsCheck ? findings : []);
        return new DesiredState
        {
            Spec = spec,
            Configs = configs,
            // Unreadable values have already caused an exception above.
            CiliumValues = values!,
            Faults = [.. findings.Where(finding => finding.Stops is not null).Select(FaultScope.AsError)],
            Credentials = credentials,
            SecretPlaces = folder.HasDecrypted
                ? new SecretPlaceFinder(_encryptedVariables).Find(
                    written,
                    Patches(written.AllPatches.DistinctBy(patch => patch.Path ?? patch.Inline), [])
                )
                : SecretPlaces.None,
            Policies = PolicySet.For(spec),
            TalosCa = secrets.Os.Certificate,
            Kubernetes = KubernetesAccess.To(spec, secrets.Kubernetes.Certificate, kubernetesAdmin),
            Talosconfig = talosconfig,
            SecretsPath = folder.Resolve(spec.SecretsFile),
            SecretsYaml = new Sensitive(SecretsYaml.Write(secrets)),
        };
    }

    /// <summary>Returns the spec with each node's final network, as its base config and patches define it. Needs no secrets.</summary>
    /// <param name="findings">
    /// Receives the errors in those files. The affected nodes get only the network that the spec's own keys define.
    /// </param>
    public ClusterSpec ReadNetworks(List<Diagnostic> findings)
    {
        var requests = Requests(folder.ReadBaseConfigs(spec, findings), findings);
        requests.ForEach(request => Keep([request.BaseConfig, .. request.Patches]));
        return WithNetworks(requests, findings);
    }

    private ClusterSpec WithNetworks(List<RenderRequest> requests, List<Diagnostic> findings)
    {
        var networks = new FinalNetworks();
        return spec with { Nodes = [.. requests.Select(request => request.Node with { FinalNetwork = networks.Read(request, findings) })] };
    }

    /// <summary>Creates a render request for each node, with its files but without secrets and Cilium values.</summary>
    internal List<RenderRequest> Requests(Dictionary<NodeRole, PatchSource?> bases, List<Diagnostic> findings)
    {
        var variables = ReadVariables(findings);
        spec = new SpecVariables(variables, folder.File, findings).Fill(spec);
        var all = Patches(spec.Patches, findings);
        var byRole = new Dictionary<NodeRole, List<PatchSource>>
        {
            [NodeRole.ControlPlane] = Patches(spec.ControlPlanePatches, findings),
            [NodeRole.Worker] = Patches(spec.WorkerPatches, findings),
        };

        var stake =
            spec.Xdp.Stake is { File: { } file } source && folder.Read(file, source.FileLine, findings) is { } list
                ? StakeList.Read(list, spec.Xdp.Mode, findings)
                : null;
        var read = bases.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => new ReadConfig(pair.Value!));
        var firewall = new FirewallPatches();
        // Each node's filter lists all nodes, so compute their addresses only once.
        var declared = spec with { Nodes = [.. spec.Nodes.Select(node => node with { FinalNetwork = spec.NetworkOf(node) })] };
        return
        [
            .. declared.Nodes.Select(node => new RenderRequest
            {
                Spec = declared.For(node),
                SpecFile = folder.File,
                Node = node,
                Secrets = FinalNetworks.NoSecrets,
                CiliumValues = null,
                HasStandInSecrets = HasStandInSecrets,
                StakeList = stake,
                GossipPort = AgaveArguments.FindGossipPort(spec, node),
                BaseConfig = bases[node.Role],
                ReadBase = read.GetValueOrDefault(node.Role),
                Firewall = firewall,
                Patches = variables.FillForNode([.. all, .. byRole[node.Role], .. Patches(node.Patches, findings)], node, findings),
            }),
        ];
    }

    private UserVariables ReadVariables(List<Diagnostic> findings)
    {
        var files = new List<IReadOnlyDictionary<string, Variable>>();
        var earlier = findings.Count;
        foreach (var file in spec.VariableFiles.Select(named => folder.Read(named.Path, named.Line, findings)).OfType<PatchSource>())
        {
            var variables = UserVariables.ReadFile(file, findings);
            files.Add(variables);
            if (file.IsDecrypted)
            {
                _encryptedVariables.UnionWith(variables.Keys);
                KeepSecret(variables.Values.SelectMany(variable => variable.Text.Split('\n')));

                // A start script splits a value into words, which are then printed separately.
                var inArguments = variables.Where(variable => spec.Validators.Any(one => one.UsedVariables.Contains(variable.Key)));
                KeepSecret(inArguments.SelectMany(variable => variable.Value.Text.Split()));
            }
        }

        return UserVariables.Create(spec, files, hasAllFiles: findings.Skip(earlier).All(finding => finding.Severity != Severity.Error));
    }

    /// <summary>
    /// Registers the texts as secrets to mask, except for names and addresses that appear in the spec. Masking those would break the
    /// suggested commands.
    /// </summary>
    private void KeepSecret(IEnumerable<string> texts)
    {
        var shown = string.Join(' ', spec.Nodes.Select(node => $"{node.Name} {node.Address}").Append($"{spec.Name} {spec.Endpoint}"));
        var secrets = texts.Where(text => !shown.Contains(text, StringComparison.Ordinal)).Select(text => new Sensitive(text)).ToList();
        secrets.ForEach(secret => _texts.TryAdd(secret.Reveal(), secret));
        folder.OnSecrets?.Invoke(secrets);
    }

    private Dictionary<string, Sensitive> Configs(
        List<RenderRequest> requests,
        SecretsBundle secrets,
        JsonObject? values,
        List<Diagnostic> findings
    )
    {
        var firewall = new FirewallPatches();
        var configs = new Dictionary<string, Sensitive>();
        var found = new List<(string Node, Diagnostic Finding)>();
        var ofControlPlanes = requests
            .Where(request => request.Node.Role == NodeRole.ControlPlane)
            .SelectMany(request => request.Patches.Prepend(request.BaseConfig))
            .OfType<PatchSource>()
            .Distinct()
            .ToList();
        foreach (var (node, files) in spec.Nodes.Zip(requests))
        {
            var request = files with { Spec = spec.For(node), Node = node, Secrets = secrets, CiliumValues = values, Firewall = firewall };
            request = request with { ControlPlaneFiles = ofControlPlanes };
            if (IsCheck)
            {
                Keep([request.BaseConfig, .. request.Patches]);
                found.AddRange(NodeRenderer.Check(request).Select(finding => (node.Name, finding)));
                continue;
            }

            var result = NodeRenderer.Render(request);
            found.AddRange(result.Findings.Select(finding => (node.Name, finding)));
            if (result.Config is { } config)
            {
                configs[node.Name] = config;
            }
        }

        // Report a mistake in a shared patch once, and not once per node.
        findings.AddRange(
            found.GroupBy(pair => pair.Finding, pair => pair.Node).Select(group => group.Key with { Nodes = Named([.. group]) })
        );
        return configs;
    }

    /// <summary>Returns the Cilium values, or null if the user's values cannot be read. A separate check reports that error.</summary>
    private JsonObject? ReadableValues()
    {
        try
        {
            return CiliumValues.For(spec);
        }
        catch (BadInputException)
        {
            return null;
        }
    }

    private void Keep(IEnumerable<PatchSource?> sources)
    {
        foreach (var source in sources.OfType<PatchSource>())
        {
            _texts.TryAdd(source.Text, new Sensitive(source.Text));
        }
    }

    private string Named(IReadOnlyList<string> nodes) =>
        nodes.Count == spec.Nodes.Count && nodes.Count > 1 ? "all nodes" : ShortList.Names(nodes, MaxNames);

    private List<PatchSource> Patches(IEnumerable<PatchRef> patches, List<Diagnostic> findings) =>
        [.. patches.Select(patch => folder.Read(patch, findings)).OfType<PatchSource>()];
}

/// <summary>Checks that the local chart and installer files that a spec references are usable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NamedFiles
{
    /// <param name="spec">A spec with absolute paths.</param>
    /// <param name="file">The name of cluster.yaml in findings.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file)
    {
        var chart = spec.Cilium.Chart;
        if (chart.Kind == ChartSourceKind.Folder && !File.Exists(Path.Combine(chart.Location, "Chart.yaml")))
        {
            yield return Error(file, "cilium.chart.folder", $"{chart.Location} has no Chart.yaml", "the directory of a chart");
        }
        else if (chart.Kind == ChartSourceKind.Archive && !File.Exists(chart.Location))
        {
            yield return Error(file, "cilium.chart.archive", $"file not found: {chart.Location}", "a chart as .tgz");
        }

        foreach (var outdated in InstallerTag.FindOutdated(spec, spec.Nodes))
        {
            yield return Diagnostic.ForFile(file, outdated, null, $"run '{InstallerTag.Command}' again");
        }

        foreach (var (path, archive) in InstallerArchives.Observe(spec, spec.Nodes).Where(archive => archive.Value.Problem is not null))
        {
            var error = Error(
                file,
                "installerArchive",
                $"{path}: {archive.Problem}",
                "an installer archive from 'slipway extension installer'"
            );
            const string Hint = "a clone lacks it, and only a run that installs or upgrades a node needs it";
            yield return Path.Exists(path) ? error : error with { Severity = Severity.Warning, Hint = Hint };
        }
    }

    private static Diagnostic Error(string file, string path, string message, string expected) =>
        Diagnostic.ForFile(file, message, expected) with
        {
            Path = path,
        };
}
