using System.Security.Cryptography;
using Slipway.Cli.Commands;
using Slipway.Cli.Output.Views;
using Slipway.Core.Access;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Preparing;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Composition;

/// <content>Reads the spec and its files, and creates the connections. Contacts nothing and writes nothing.</content>
public sealed partial record ClusterSession
{
    /// <summary>The lifetime of the client certificate that Slipway itself uses during a run. It is longer than any run.</summary>
    private static readonly TimeSpan s_runIdentity = TimeSpan.FromDays(1);

    /// <summary>Validity of the operator's certificates: one year, as in talosctl.</summary>
    internal static readonly TimeSpan OperatorIdentity = TimeSpan.FromHours(8760);

    /// <exception cref="BadInputException">The spec or its files have errors. The exception lists all findings.</exception>
    public static ClusterSession Load(SpecInput request)
    {
        var read = request.Read ?? SpecReader.Read(request.File, request.Text);
        SpecFolder.ThrowIfClosed(read.Findings);
        var files = request.OpenFolder();
        var folder = new StateFolder(Path.Combine(request.StateFolder, read.Spec!.Name));
        FolderOwner.ThrowIfNotPrivate(folder.Path);
        var placed = ResetRecord.WithoutStale(request.Place(read.Spec), new ResetFile(folder).Read());
        var spec = WithChart(placed, files).WithArchives(files.Resolve);
        var warnings = read.Findings.ToList();
        if (request.IsCheck)
        {
            // Only validating commands check the spec's referenced files up front. Other commands check each file when they use it.
            warnings.AddRange(NamedFiles.Check(spec, files.File));
        }

        var now = request.Time.GetUtcNow();
        warnings.AddRange(UsedVersion.FindEnded(spec, request.File, now));
        var own = ReadSecrets(spec.SecretsFile, files, request, warnings, out var isEncrypted);
        // Without a secrets file generate new secrets; the first phase of a run saves them before they are used.
        var secrets = own ?? NewSecrets(spec, now, request.NewSecrets);
        var talosconfig = OperatorTalosconfig.Write(
            spec,
            secrets.Os,
            ClientIdentity.MintForTalosconfig(secrets.Os, [TalosRoles.Admin], OperatorIdentity, now).Pair
        );
        var builder = new DesiredStateBuilder(spec, files)
        {
            HasStandInSecrets = own is null && (request.IsCheck || File.Exists(files.Resolve(spec.SecretsFile))),
            IsCheck = request.IsCheck,
        };
        var desired = builder.Build(secrets, talosconfig, KubernetesAdmin(secrets, now), warnings);
        return Connect(
            request,
            desired with
            {
                Text = new(request.Text),
                HasEncryptedFiles = isEncrypted || files.HasDecrypted || RegularFile.IsInherited(desired.SecretsPath),
            },
            secrets,
            warnings,
            [.. builder.Texts]
        );
    }

    /// <summary>
    /// Opens the cluster for an emergency command. Errors in the spec and its files become warnings, and the session then has only what is
    /// needed to connect.
    /// </summary>
    /// <param name="unread">Receives the errors of the nodes that were left out of the session.</param>
    /// <exception cref="BadInputException">The cluster's name, endpoint or secrets cannot be read.</exception>
    internal static ClusterSession OpenInEmergency(CommandContext context, SpecInput request, List<Diagnostic> unread, out bool isWhole) =>
        OpenDespiteErrors(context, request, "switch", () => SpecAccess.Read(request.File, request.Text, unread), out isWhole);

    /// <summary>Opens the cluster like <see cref="OpenInEmergency"/>, but also loads the validators.</summary>
    /// <param name="unread">Receives the errors of the parts that were left out of the session.</param>
    internal static async Task<ClusterSession> OpenForRescueAsync(
        CommandContext context,
        List<Diagnostic> unread,
        CancellationToken cancellationToken
    )
    {
        var request = await SpecInput.ReadAsync(context, cancellationToken);
        return OpenDespiteErrors(context, request, "command", ReadSpec, out _);

        ClusterSpec ReadSpec()
        {
            var spec = SpecReader.Read(request.File, request.Text).Spec
                ?? SpecAccess.ReadWithValidators(request.File, request.Text, unread);
            FolderOwner.ThrowIfNotPrivate(Path.Combine(request.StateFolder, spec.Name));
            return spec.Nodes.Count > 0 ? spec : throw new BadInputException(unread);
        }
    }

    private static ClusterSession OpenDespiteErrors(
        CommandContext context,
        SpecInput request,
        string subject,
        Func<ClusterSpec> readSpec,
        out bool isWhole
    )
    {
        isWhole = false;
        IReadOnlyList<Diagnostic> ignored;
        try
        {
            var whole = Open(context, request);
            isWhole = true;
            return whole;
        }
        catch (BadInputException error)
        {
            ignored = error.Diagnostics;
        }
        catch (Exception error) when (error is SlipwayException or IOException or UnauthorizedAccessException)
        {
            ignored = [Diagnostic.ForFile(request.File, error.Message, null)];
        }

        var spec = readSpec();
        var files = request.OpenFolder();
        var findings = new List<Diagnostic>();
        var secrets = ReadSecrets(spec.SecretsFile, files, request, findings, out _)
            ?? throw new BadInputException([
                .. ignored,
                .. findings.Except(ignored),
                Diagnostic.ForFile(spec.SecretsFile, "the cluster cannot be reached without its secrets", "the file that 'secrets' names"),
            ]);
        var desired = new DesiredState
        {
            Spec = spec,
            Configs = new Dictionary<string, Sensitive>(),
            CiliumValues = [],
            Policies = [],
            TalosCa = secrets.Os.Certificate,
            Kubernetes = KubernetesAccess.To(spec, secrets.Kubernetes.Certificate, KubernetesAdmin(secrets, request.Time.GetUtcNow())),
            Talosconfig = new Sensitive(""),
            SecretsPath = files.Resolve(spec.SecretsFile),
            SecretsYaml = new Sensitive(""),
        };
        var session = Connect(request, desired, secrets, ignored, []);
        session.PrepareOutput(context);
        context.Output.Warnings.AddRemark($"this {subject} works despite the errors above; correct them before the next 'slipway up'");
        return session;
    }

    /// <summary>Opens only the node connections, for a quick query. Reads the spec and its files, but renders no machine config.</summary>
    /// <returns>Null if a file is missing or invalid. The caller then uses <see cref="Open"/>, which reports the problem.</returns>
    internal static (ClusterSpec Spec, TalosFleet Fleet)? OpenFleet(CommandContext context, SpecInput request)
    {
        var read = request.Read ?? SpecReader.Read(request.File, request.Text);
        SpecFolder.ThrowIfClosed(read.Findings);
        var files = request.OpenFolder();
        var findings = read.Findings.ToList();
        var folder = new StateFolder(Path.Combine(request.StateFolder, read.Spec!.Name));
        FolderOwner.ThrowIfNotPrivate(folder.Path);
        var secrets = ReadSecrets(read.Spec.SecretsFile, files, request, findings, out _);
        var builder = new DesiredStateBuilder(ResetRecord.WithoutStale(read.Spec, new ResetFile(folder).Read()), files);
        var spec = builder.ReadNetworks(findings);
        if (secrets is null || findings.Exists(finding => finding.ClosesFile))
        {
            return null;
        }

        context.Output.Redactor.Register([.. secrets.Secrets, .. builder.Texts, .. SecretsBeside(spec, request)]);
        DiagnosticsView.WriteRelevant(context, findings);
        // Use talosctl's key type for a faster start. An Ed25519 identity bypasses .NET's TLS stack, which reads the whole system trust
        // store before its first handshake.
        var identity = ClientIdentity.MintForTalosconfig(secrets.Os, [TalosRoles.Admin], s_runIdentity, request.Time.GetUtcNow()).Pair;
        return (spec, CreateFleet(request, spec, secrets.Os.Certificate, identity));
    }

    /// <summary>
    /// Returns the secrets outside the secrets file: the proxy login, and the RPC URL's path, which may contain an API key.
    /// </summary>
    private static Sensitive[] SecretsBeside(ClusterSpec spec, SpecInput request) =>
        [new Sensitive(spec.Xdp.Stake?.Rpc?.PathAndQuery ?? ""), request.Proxy.Login];

    private static TalosFleet CreateFleet(SpecInput request, ClusterSpec spec, string ca, PemPair identity) =>
        new(request.Time, ca, () => identity, TalosChannelFactory.Create(request.RequestTimeout, request.Proxy))
        {
            Endpoints = new TalosEndpoints(
                request.Endpoints.Count > 0
                    ? request.Endpoints
                    : [.. spec.ControlPlanes.Select(node => new TalosEndpoint(node.Address, node.Port))]
            ),
        };

    /// <param name="texts">Additional texts that contain secrets.</param>
    private static ClusterSession Connect(
        SpecInput request,
        DesiredState desired,
        SecretsBundle secrets,
        IReadOnlyList<Diagnostic> warnings,
        IReadOnlyList<Sensitive> texts
    )
    {
        var folder = new StateFolder(Path.Combine(request.StateFolder, desired.Spec.Name));
        var identity = ClientIdentity.Mint(secrets.Os, [TalosRoles.Admin], s_runIdentity, request.Time.GetUtcNow()).Pair;
        return new ClusterSession
        {
            Desired = desired,
            Folder = folder,
            Fleet = CreateFleet(request, desired.Spec, secrets.Os.Certificate, identity),
            // Network calls use the system clock even in a simulation, where the virtual clock could jump past their deadlines.
            Clusters = new KubernetesConnector(TimeProvider.System) { RequestTimeout = request.RequestTimeout, Proxy = request.Proxy },
            Helm = new HelmCli(program: null, folder.HelmHome, request.Time) { Proxy = request.Proxy },
            Factory = new Talos.Api.ImageFactoryClient(),
            Time = request.Time,
            Options = request.Options,
            Warnings = DiagnosticsView.AsWarnings(warnings),
            Secrets =
            [
                .. secrets.Secrets,
                desired.Talosconfig,
                desired.Kubernetes.Client.Key!,
                .. desired.Configs.Values,
                .. texts,
                .. SecretsBeside(desired.Spec, request),
            ],
        };
    }

    /// <summary>Creates the Kubernetes admin certificate and key for the operator's kubeconfig, Helm and Slipway's own API calls.</summary>
    internal static PemPair KubernetesAdmin(SecretsBundle secrets, DateTimeOffset now) =>
        ClientIdentity.MintKubernetesAdmin(secrets.Kubernetes, OperatorIdentity, now).Pair;

    /// <summary>Reads the secrets file; null when it is missing or has errors, which are added to the findings.</summary>
    private static SecretsBundle? ReadSecrets(
        string name,
        SpecFolder files,
        SpecInput request,
        List<Diagnostic> findings,
        out bool isEncrypted
    )
    {
        isEncrypted = false;
        var path = files.Resolve(name);
        if (!File.Exists(path))
        {
            return null;
        }

        var (content, readable) = SecretFiles.Read(path, PlainSecrets.IsSafelyEncrypted);
        var text = content.Reveal();
        isEncrypted = SopsFile.IsEncrypted(text);
        if (isEncrypted && request.SkipsEncryptedSecrets)
        {
            return null;
        }

        List<Diagnostic> leftPlain = [];
        var (bundle, wrong) = SecretsYaml.Read(name, request.Sops.Read(path, text, leftPlain));
        findings.AddRange(leftPlain.Select(finding => request.RejectsPlainKeys ? finding with { Severity = Severity.Error } : finding));
        findings.AddRange([.. readable, .. wrong]);
        return bundle;
    }

    private static SecretsBundle NewSecrets(ClusterSpec spec, DateTimeOffset now, SecretsOptions options)
    {
        using var random = RandomNumberGenerator.Create();
        return SecretsFactory.Create(spec.Talos, now, random, options);
    }

    /// <summary>
    /// Resolves the path of a local Cilium chart. Allows the stub chart only with a loopback endpoint, which simulated clusters use.
    /// </summary>
    private static ClusterSpec WithChart(ClusterSpec spec, SpecFolder files)
    {
        var chart = spec.Cilium.Chart;
        if (chart.Kind == ChartSourceKind.StandIn && !spec.Endpoint.IsLoopback)
        {
            throw new BadInputException([
                new Diagnostic
                {
                    Severity = Severity.Error,
                    File = files.File,
                    Line = 0,
                    Column = 0,
                    Path = "cilium.chart.standIn",
                    Message = "the stub chart provides no networking; a real cluster needs Cilium's chart",
                    Expected = "repository, oci, folder or archive",
                },
            ]);
        }

        return chart.Kind is ChartSourceKind.Folder or ChartSourceKind.Archive
            ? spec with
            {
                Cilium = spec.Cilium with { Chart = chart with { Location = files.Resolve(chart.Location) } },
            }
            : spec;
    }
}
