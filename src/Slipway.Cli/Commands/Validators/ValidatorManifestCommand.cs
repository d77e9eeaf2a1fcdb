using System.CommandLine;
using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Validators;

namespace Slipway.Cli.Commands.Validators;

/// <summary>Prints the Kubernetes objects that run a validator on one node of the spec.</summary>
internal sealed class ValidatorManifestCommand : SlipwayCommand
{
    private readonly Option<string> _node = new("--node", "-n")
    {
        Description = "the validator's node",
        HelpName = "name",
        Required = true,
    };

    private readonly Option<string> _image = new("--image")
    {
        Description = "container image with agave-validator, bash, grep and sleep; its tag should be the Agave version",
        HelpName = "image",
        Required = true,
    };

    private readonly Option<string> _namespace = new("--namespace")
    {
        Description = "namespace of the validator; it allows privileged pods, so do not use it for other workloads",
        HelpName = "name",
        DefaultValueFactory = _ => "validators",
    };

    private readonly Option<string> _memory = new("--memory")
    {
        Description = "memory limit of the validator; leave some memory for the system. The default suits a machine with 256 GB",
        HelpName = "size",
        DefaultValueFactory = _ => ValidatorMemory.Default,
    };

    private readonly Option<string[]> _env = new("--env")
    {
        Description = "environment variable of the validator, as NAME=VALUE; repeatable",
        HelpName = "variable",
    };

    private readonly Option<string[]> _envSecrets = new("--env-from-secret")
    {
        Description = "Secret in the validator's namespace whose keys become environment variables; repeatable",
        HelpName = "name",
    };

    private readonly Argument<string[]> _arguments = new("arguments")
    {
        Description =
            "additional arguments for agave-validator, after '--', such as entrypoints, vote account and genesis "
            + "hash; they override Slipway's arguments",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public ValidatorManifestCommand()
        : base("manifest", "Print the Kubernetes manifests that run a validator on a node. Does not contact the cluster")
    {
        AddOptions(_node, _image, _namespace, _memory, _env, _envSecrets);
        Arguments.Add(_arguments);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway validator manifest -f cluster.yaml --node worker1 --image registry.example/agave:v4.5.0 -- --entrypoint "
                + "entrypoint.testnet.solana.com:8001",
            "print the manifests for a non-voting testnet node"
        ),
        new(
            "slipway validator manifest --node worker1 --image registry.example/agave:v4.5.0 --memory 480Gi"
                + " | kubectl --kubeconfig .slipway/solana/kubeconfig diff -f -",
            "show what an edited spec would change"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (spec, file, _) = await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken);
        var node = ChosenNodes.SelectOne(spec, [ValidatorNames.ToNode(spec, [context.Get(_node)!], _node.Name)]);
        var request = new ValidatorRequest
        {
            Image = CheckedText.Image(_image.Name, context.Get(_image)!),
            Namespace = CheckedText.Namespace(_namespace.Name, context.Get(_namespace)!),
            Memory = CheckedText.Quantity(_memory.Name, context.Get(_memory)!),
            Arguments = context.Get(_arguments)!,
            Environment = Variables(context.Get(_env) ?? []),
            EnvironmentSecrets = [.. (context.Get(_envSecrets) ?? []).Select(name => CheckedText.SecretName("--env-from-secret", name))],
        };
        var findings = ValidatorFindings.Check(spec, node, request, file);
        DiagnosticsView.WriteOrThrow(context.Output, findings);

        var validators = request.Namespace;
        var keys = ValidatorManifest.KeysOf(node);
        var command = $"kubectl create secret generic {keys} -n {validators} --from-file=identity.json";
        var objects = ValidatorManifest.Create(spec, node, request).Select(manifest => manifest.Content).ToList();
        // The manifest may be committed to git, so it must not contain local paths.
        var inComment = new CommandPrinter { Kubeconfig = "KUBECONFIG" }.Complete(command);
        string[] comments =
        [
            "Allows the host's network and io_uring. Anyone who can create pods in this namespace is root on the nodes.",
            $"Starts once the Secret {keys} exists. Create it from the validator's identity; no other key belongs "
                + $"on the node:\n#   {inComment}\n# A change does not restart the pod. To restart it between leader "
                + $"slots, run: slipway validator restart {node.Name}",
        ];
        context.Output.Text("ValidatorManifest", new Rendering(node.Name, keys, objects), () => ManifestText.Write(comments.Zip(objects)));
        if (context.Parsed.GetResult(_memory) is null or { Implicit: true })
        {
            // This command contacts no machine, so it cannot know the actual memory size.
            context.Output.Hint(
                $"the validator's memory is limited to {request.Memory}, which suits a machine with 256 GB; on any other machine, set "
                    + "--memory to 90 % of its memory"
            );
        }

        context.Output.Hint($"the validator needs its identity: {command}");
        if (!request.Arguments.Any(argument => argument.StartsWith("--entrypoint", StringComparison.Ordinal) || argument is ['-', 'n', ..]))
        {
            context.Output.Hint("add the entrypoints of your Solana cluster after '--'; without them the validator finds no peers");
        }

        return ExitCodes.Ok;
    }

    /// <summary>
    /// Parses NAME=VALUE pairs; the last value of a name wins, as in a shell. Errors never quote a value, because it may be a password.
    /// </summary>
    private static Dictionary<string, string> Variables(string[] texts)
    {
        var variables = new Dictionary<string, string>();
        foreach (var parts in texts.Select(text => text.Split('=', 2)))
        {
            var name = CheckedText.VariableName("--env", parts[0]);
            variables[name] = parts.Length == 2 ? parts[1] : throw TextFiles.Bad("--env", $"{name} has no value", $"{name}=VALUE");
        }

        return variables;
    }

    /// <param name="Secret">The Secret that the operator creates.</param>
    internal sealed record Rendering(string Node, string Secret, IReadOnlyList<JsonObject> Objects);
}
