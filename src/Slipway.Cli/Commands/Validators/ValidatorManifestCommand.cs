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
        Description = "image with agave-validator, bash, grep and sleep; its tag is your version of Agave",
        HelpName = "image",
        Required = true,
    };

    private readonly Option<string> _namespace = new("--namespace")
    {
        Description = "namespace of the validator; it allows privileged pods, so keep others out of it",
        HelpName = "name",
        DefaultValueFactory = _ => "validators",
    };

    private readonly Option<string> _memory = new("--memory")
    {
        Description = "memory of the validator; leave some for the system. The default is for a machine with 256 GB",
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
        Description = "further arguments of agave-validator, after '--': entrypoints, vote account, genesis hash; they replace Slipway's",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public ValidatorManifestCommand()
        : base("manifest", "Print the Kubernetes objects that run a validator on a node; contacts no cluster")
    {
        AddOptions(_node, _image, _namespace, _memory, _env, _envSecrets);
        Arguments.Add(_arguments);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway validator manifest -f cluster.yaml --node worker1 --image registry.example/agave:v4.5.0 -- --entrypoint "
                + "entrypoint.testnet.solana.com:8001",
            "a node of the test cluster that does not vote"
        ),
        new(
            "slipway validator manifest --node worker1 --image registry.example/agave:v4.5.0 --memory 480Gi"
                + " | kubectl --kubeconfig .slipway/solana/kubeconfig diff -f -",
            "what an edited spec would change"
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
        // The manifest may go into git, so it names no path of this computer.
        var inComment = new CommandPrinter { Kubeconfig = "KUBECONFIG" }.Complete(command);
        string[] comments =
        [
            "Allows the host's network and io_uring. Whoever may create pods here is root on the nodes.",
            $"Starts when the Secret {keys} is there. Make it from the validator's identity; no other key belongs on the node:\n"
                + $"#   {inComment}\n"
                + $"# A change restarts nothing. This waits for a time without leader slots: slipway validator restart {node.Name}",
        ];
        context.Output.Text("ValidatorManifest", new Rendering(node.Name, keys, objects), () => ManifestText.Write(comments.Zip(objects)));
        if (context.Parsed.GetResult(_memory) is null or { Implicit: true })
        {
            // This command asks no machine.
            context.Output.Hint(
                $"the validator's memory is limited to {request.Memory}, which suits a machine with 256 GB; on another, set --memory to "
                    + "nine tenths of what it has"
            );
        }

        context.Output.Hint($"the validator needs its identity: {command}");
        if (!request.Arguments.Any(argument => argument.StartsWith("--entrypoint", StringComparison.Ordinal) || argument is ['-', 'n', ..]))
        {
            context.Output.Hint("add the entrypoints of your Solana cluster after '--'; without them the validator finds no peers");
        }

        return ExitCodes.Ok;
    }

    /// <summary>The last value of a name wins, as in a shell. Errors do not repeat a value: it may be a password.</summary>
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
