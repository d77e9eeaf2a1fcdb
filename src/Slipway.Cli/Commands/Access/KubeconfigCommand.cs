using Slipway.Cli.Composition;

namespace Slipway.Cli.Commands.Access;

internal sealed class KubeconfigCommand : SlipwayCommand
{
    private readonly AccessFile _file;

    public KubeconfigCommand()
        : base("kubeconfig", "Write a kubeconfig with a new administrator certificate. Does not contact the cluster") =>
        _file = new AccessFile("kubeconfig", this);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway kubeconfig -f cluster.yaml", "write ./kubeconfig"),
        new("slipway kubeconfig ~/.kube/solana --force", "replace an existing file"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        AccessFile.RequireSecrets(session);
        return _file.Write(context, session.Desired.Kubernetes.ToKubeconfig());
    }
}
