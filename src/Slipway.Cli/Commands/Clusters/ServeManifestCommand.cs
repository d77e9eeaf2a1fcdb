using System.CommandLine;
using System.Text.Json.Nodes;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Files;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Prints the Kubernetes objects that run the daemon in its own cluster.</summary>
internal sealed class ServeManifestCommand : SlipwayCommand
{
    private const string InCluster = "add 'inCluster: true' under 'daemon:' in the spec, and run 'slipway up'";

    private readonly Option<string> _image = new("--image")
    {
        Description = "container image of this Slipway version, built from its Dockerfile",
        HelpName = "image",
        Required = true,
    };

    private readonly NodesOption _nodes = new(
        "nodes that may run the daemon, and therefore get the cluster's keys (default: the control planes)"
    );

    private readonly Option<bool> _withSecrets = new("--with-secrets")
    {
        Description = "also print the Secret that contains all of the cluster's keys; pipe the output into kubectl",
    };

    private readonly Option<bool> _withoutKeys = new("--without-keys")
    {
        Description = "only observe, using read-only service accounts; the pods get none of the cluster's keys, and run fewer checks",
    };

    private readonly Option<string?> _variablesFrom = new("--variables-from")
    {
        Description = $"your own Secret in {DaemonManifest.Namespace} whose keys become environment variables, such as {Webhook.Variable}",
        HelpName = "secret",
    };

    private readonly FailoverOptions _failover = new();

    private readonly CheckOptions _check = new();

    public ServeManifestCommand()
        : base("manifest", "Print the Kubernetes manifests that run the daemon in the cluster. Does not contact the cluster") =>
        AddOptions([_image, _nodes, _withSecrets, _withoutKeys, _variablesFrom, .. _failover.Fence.All, .. _check.Program.All]);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway serve manifest --image registry.example/slipway:1 --with-secrets"
                + " | kubectl --kubeconfig .slipway/solana/kubeconfig apply --server-side -f -",
            "deploy the daemon, or update its copy of the spec"
        ),
        new(
            "slipway serve manifest --image registry.example/slipway:1 --node cp1,worker3",
            "run two replicas in a cluster with one control plane; add --with-secrets to also print the Secret with the keys"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var image = CheckedText.Image(_image.Name, context.Get(_image)!);
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var read = SpecReader.Read(input.File, input.Text);
        await using var session = ClusterSession.Open(context, input with { Read = read });
        var isKeyless = context.Get(_withoutKeys);
        var files = new DaemonFiles(read.Spec!, input.OpenFolder(), text => HasSecret(context.Output.Redactor, text))
        {
            IsKeyless = isKeyless,
        };
        var name = context.Settings.File is null or TextFiles.StandardInput ? GlobalOptions.DefaultFile : Path.GetFileName(input.File);
        var nodes = ChosenNodes.Select(session.Spec, [], context.Get(_nodes) ?? []);
        var manifest = new DaemonManifest(session.Spec, image, files.Read(name, input.Text), nodes)
        {
            IsKeyless = isKeyless,
            Arguments = [.. _failover.Fence.ListPodArguments(context), .. _check.Program.ListPodArguments(context)],
            VariablesFrom = context.Get(_variablesFrom) is { } secret ? CheckedText.SecretName(_variablesFrom.Name, secret) : null,
        };
        if (isKeyless)
        {
            ThrowIfKeysAreNeeded(input.File, session.Desired, manifest.Files);
        }

        if (manifest.IsCutOff)
        {
            throw TextFiles.Bad(
                input.File,
                "network policies or Talos' firewall block pods from reaching the Talos API",
                "daemon.inCluster: true",
                InCluster
            );
        }

        Print(context, manifest);
        Advise(context, manifest, files.NodesWithArchive);
        return ExitCodes.Ok;
    }

    private static void ThrowIfKeysAreNeeded(string file, DesiredState desired, IReadOnlyList<DaemonFile> files)
    {
        if (desired.Spec.Daemon.Policy != DaemonPolicy.Observe)
        {
            throw TextFiles.Bad(file, "repairs need the cluster's keys", "daemon.policy: observe", "or leave out --without-keys");
        }

        var keys = new Redactor();
        keys.Register(desired.SecretsYaml);
        if (files.FirstOrDefault(one => HasSecret(keys, RegularFile.Decode(one.Content.ToArray()))) is { } found)
        {
            throw TextFiles.Bad(file, $"the daemon needs {found.Path}, which holds keys of the cluster", null, "leave out --without-keys");
        }

        if (ReaderAccounts.FindWithoutTalosAccess(desired).FirstOrDefault() is { } node)
        {
            throw TextFiles.Bad(
                file,
                $"Talos on {node.Name} gives the daemon's pods no certificate",
                "kubernetesTalosAPIAccess on all control planes",
                $"add this under patches.controlPlane, and run 'slipway up': {ReaderAccounts.Patch}"
            );
        }
    }

    private static bool HasSecret(Redactor redactor, string text) => redactor.Redact(text) != text;

    private void Print(CommandContext context, DaemonManifest manifest)
    {
        var objects = manifest.Create(context.Get(_withSecrets));
        var text =
            context.Settings.Format == OutputFormat.Table
                ? ManifestText.Write(
                    objects.Select(item => (manifest.IsKeyless ? DescribeKeyless(item.Id) : Describe(item.Id.Kind), item.Content))
                )
                : context.Output.Render(Json.Document("DaemonManifest", new Rendering([.. objects.Select(item => item.Content)])));
        if (context.Get(_withSecrets))
        {
            context.Output.Reveal(new Sensitive(text));
        }
        else
        {
            context.Output.Text(text);
        }
    }

    private static string Describe(string kind) =>
        kind switch
        {
            "Namespace" => "Anyone who can read Secrets, create pods or run commands in pods in this namespace is root on every node.",
            "Secret" => "All keys of the cluster. Keep this out of git and logs.",
            "ConfigMap" => "The daemon makes the cluster match this copy of the spec. A change reaches it within about a minute.",
            "Deployment" => "Needs the Secret slipway. No Role and no token: the daemon signs its own certificates.",
            _ => "The status page and the metrics. They require no login.",
        };

    private static string DescribeKeyless(ManifestId id) =>
        id.Kind switch
        {
            "Namespace" => "Anyone who can read Secrets or create pods in this namespace can read the state and the logs of every node.",
            "ServiceAccount" when id.ApiVersion != "v1" => "Talos puts a talosconfig with this role into a Secret of the same name.",
            "Secret" => "Files of the spec that may hold passwords. Keep this out of git and logs.",
            "ConfigMap" => "The daemon compares the cluster with this copy of the spec. A change reaches it within about a minute.",
            "Deployment" => "The daemon has none of the cluster's keys, and changes nothing.",
            "Service" => Describe(id.Kind),
            _ => "The daemon may read these objects. It cannot read Secrets.",
        };

    private void Advise(CommandContext context, DaemonManifest manifest, IReadOnlyList<NodeSpec> withArchive)
    {
        var output = context.Output;
        if (manifest.IsKeyless)
        {
            output.Warn($"without the cluster's keys the daemon does not check {KeylessCheck.LeftOut}");
            if (manifest.VariablesFrom is not null || manifest.Spec.Validators.Any(validator => validator.Failover != FailoverMode.Off))
            {
                output.Warn(
                    "without the keys, the daemon cannot fail over or send notifications about votes; for those, leave out --without-keys"
                );
            }
        }
        else if (manifest.Replicas == 1)
        {
            output.Warn("only one node may run the daemon, so it never reboots or upgrades that node; name two with --node");
        }

        foreach (var node in manifest.Nodes.Where(node => node.Role == NodeRole.Worker && !manifest.IsKeyless))
        {
            output.Warn($"{node.Name} is a worker: anyone who controls or impersonates that machine gets all keys of the cluster");
        }

        if (withArchive.Count > 0 && !manifest.IsKeyless)
        {
            output.Warn("installer archives are too large for the pods: upgrades and installations from them require 'slipway up'");
        }

        if (manifest.Spec is { Daemon.InCluster: false, Policies.Enabled: true })
        {
            output.Hint($"before you enforce policies, {InCluster}");
        }

        if (context.Settings.Format != OutputFormat.Table)
        {
            output.Hint("this document is for scripts; omit -o to print manifests for kubectl");
        }

        if (!context.Get(_withSecrets) && manifest.Files.Where(file => file.IsSecret).ToList() is [_, ..] secret)
        {
            output.Warn($"not printed, because they may hold secrets: {string.Join(", ", secret.Select(file => file.Path))}");
            var sources = secret.Select(WriteFromFileOption);
            output.Hint(
                "add --with-secrets, or create the Secret yourself, and again whenever one of these files changes: kubectl create secret "
                    + $"generic {DaemonManifest.Name} -n {DaemonManifest.Namespace} {string.Join(' ', sources)} --dry-run=client -o yaml | "
                    + "kubectl apply --server-side -f -"
            );
        }
    }

    private static string WriteFromFileOption(DaemonFile file)
    {
        if (file.Ciphertext is { } ciphertext)
        {
            return $"--from-file={file.Key}=<({Sops.WriteDecryptCommand(file.Source, ciphertext)})";
        }

        return ShellText.Quote($"--from-file={file.Key}={file.Source}");
    }

    internal sealed record Rendering(IReadOnlyList<JsonObject> Objects);
}
