using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Access;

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
        var (bundle, findings) = SecretsYaml.Read(name, await TextFiles.ReadAsync(context, name, cancellationToken));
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
