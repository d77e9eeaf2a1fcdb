using System.CommandLine;
using System.Security.Cryptography;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Pki;
using Spectre.Console;

namespace Slipway.Cli.Commands.Access;

internal sealed class SecretsGenerateCommand : SlipwayCommand
{
    private readonly Option<string> _path = new("--output-file")
    {
        Description = "output file, or - for standard output; an existing file is never replaced",
        HelpName = "file",
        DefaultValueFactory = _ => "secrets.yaml",
    };

    private readonly Option<ReleaseVersion?> _talos = VersionOption.TalosLine("Talos version of the nodes (default v1.13.0)");

    private readonly Option<TalosCa> _ca = Choice.Option<TalosCa>(
        "--talos-ca",
        [],
        "key type of the Talos API's CA; talosctl uses ed25519, and ecdsa-p256 works with every TLS library"
    );

    private readonly Option<string?> _from = new("--from-controlplane-config")
    {
        Description = "extract the secrets of a running cluster from the machine config of a control plane (- for standard input)",
        HelpName = "controlplane.yaml",
        CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
    };

    public SecretsGenerateCommand()
        : base(
            "generate",
            "Generate the secrets for a new cluster, or extract them from a running one. The file has the same "
                + "format as the output of 'talosctl gen secrets'"
        )
    {
        AddOptions(_path, _talos, _ca, _from);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway secrets generate", "write secrets.yaml (mode 0600), and add it to .gitignore"),
        new(
            "slipway secrets generate --output-file - "
                + "| sops encrypt --input-type binary --filename-override secrets.sops.yaml /dev/stdin > secrets.sops.yaml",
            "encrypt the secrets without writing them to disk in plain text"
        ),
        new("slipway secrets generate --from-controlplane-config cp1.yaml", "adopt a cluster that Slipway did not create"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var from = context.Get(_from);
        var bundle = from is null ? Make(context) : await ImportAsync(context, from, cancellationToken);
        context.Output.Redactor.Register(bundle);
        var yaml = new Sensitive(SecretsYaml.Write(bundle));
        var name = context.Get(_path)!;
        if (name == TextFiles.StandardInput)
        {
            context.Output.Reveal(yaml);
            return ExitCodes.Ok;
        }

        var path = context.FullPath(name);
        var wanted = context.Parsed.GetResult(_path) is { Implicit: false } ? null : await FindInSpecAsync(context, cancellationToken);
        SecretFiles.Create(path, yaml);
        Sops.WarnIfNamedEncrypted(context.Output, path);
        var whose = from is null ? "a new cluster" : $"the cluster of {from}";
        context.Output.Write("Secrets", new GeneratedSecrets(path, bundle.ClusterId), $"{path}: secrets of {whose}, mode 0600");
        context.Output.Hint("back up this file, and keep it secret: it holds all keys of the cluster");

        if (wanted is not null && wanted != path)
        {
            context.Output.Warn($"the spec does not use this file: its 'secrets' is {wanted}");
        }

        return ExitCodes.Ok;
    }

    /// <summary>Returns the secrets path from the spec, or null if there is no valid spec. This command does not require one.</summary>
    private static async Task<string?> FindInSpecAsync(CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            var input = await SpecInput.ReadAsync(context, cancellationToken);
            return SpecReader.Read(input.File, input.Text).Spec is { } spec ? UserPaths.Resolve(spec.SecretsFile, input.Folder) : null;
        }
        catch (Exception error) when (error is BadInputException or SlipwayException)
        {
            return null;
        }
    }

    private SecretsBundle Make(CommandContext context)
    {
        using var random = RandomNumberGenerator.Create();
        var talos = context.Get(_talos) ?? VersionOption.DefaultTalos;
        var options = new SecretsOptions
        {
            TalosCa = context.Get(_ca) == TalosCa.EcdsaP256 ? KeyAlgorithm.EcdsaP256 : KeyAlgorithm.Ed25519,
        };
        return SecretsFactory.Create(talos, context.Environment.Time.GetUtcNow(), random, options);
    }

    private async Task<SecretsBundle> ImportAsync(CommandContext context, string from, CancellationToken cancellationToken)
    {
        if (context.Get(_ca) != default)
        {
            throw TextFiles.Bad(
                "--talos-ca",
                "cannot be combined with --from-controlplane-config: the cluster already has a CA",
                "only one of --talos-ca and --from-controlplane-config",
                null
            );
        }

        var (bundle, findings) = SecretsFromConfig.Read(from, await MachineConfigFiles.ReadAsync(context, from, cancellationToken));
        return bundle ?? throw new BadInputException(findings);
    }

    internal sealed record GeneratedSecrets(string Path, string ClusterId);
}

internal sealed class SecretsShowCommand : SlipwayCommand
{
    private readonly Argument<string> _file = new("file")
    {
        Description = "secrets file",
        DefaultValueFactory = _ => "secrets.yaml",
        CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
    };

    private readonly Option<bool> _redacted = new("--redacted") { Description = "mask keys and tokens (always on)" };

    public SecretsShowCommand()
        : base("show", "Show the contents of a secrets file with keys and tokens masked")
    {
        Arguments.Add(_file);
        Options.Add(_redacted);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway secrets show --redacted secrets.yaml", "list the certificates; keys are shown as ***")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_file)!;
        var (bundle, findings) = SecretsYaml.Read(name, await Sops.ReadAsync(context, name, cancellationToken));
        if (bundle is null)
        {
            throw new BadInputException(findings);
        }

        context.Output.Redactor.Register(bundle);
        context.Output.Write("SecretsBundle", bundle, console =>
        {
            Row("cluster id", bundle.ClusterId);
            Row("etcd", Format(bundle.Etcd));
            Row("kubernetes", Format(bundle.Kubernetes));
            Row("aggregator", Format(bundle.KubernetesAggregator));
            Row("service accounts", Sensitive.Mask);
            Row("talos", Format(bundle.Os));
            Row("tokens", $"bootstrap {bundle.BootstrapToken}, trustd {bundle.TrustdToken}, cluster {bundle.ClusterSecret}");

            void Row(string label, string text) => console.WriteLine($"{label, -17} {text}");
        });
        return ExitCodes.Ok;
    }

    private static string Format(PemPair pair)
    {
        using var certificate = Slipway.Talos.Pki.CertificatePem.Read(pair.Certificate, "CA");
        var subject = certificate.Subject.Length > 0 ? certificate.Subject : "no subject";
        return $"CA ({subject}), valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}, key "
            + $"{(pair.Key is null ? "absent" : Sensitive.Mask)}";
    }
}
