using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Talosconfig;

namespace Slipway.Cli.Composition;

/// <summary>Nodes from a context of the user's talosconfig, for commands without a spec. Each node is contacted directly.</summary>
internal sealed class TalosconfigNodes : IAsyncDisposable
{
    private TalosconfigNodes(string path, string context, IReadOnlyList<NodeSpec> nodes, TalosFleet fleet) =>
        (Path, Context, Nodes, Fleet) = (path, context, nodes, fleet);

    public string Path { get; }

    public string Context { get; }

    public IReadOnlyList<NodeSpec> Nodes { get; }

    public ITalosFleet Fleet { get; }

    /// <param name="asked">Value of --talosconfig; null to search the same places as talosctl.</param>
    /// <returns>Null when no file was given and none was found.</returns>
    /// <exception cref="BadInputException">The context does not exist, or lacks addresses or certificates.</exception>
    public static TalosconfigNodes? Find(CommandContext context, string? asked, string? contextName, IReadOnlyList<string> addresses)
    {
        var path = TalosconfigPaths.Find(
            asked is null ? null : context.FullPath(asked),
            context.Environment.Variable,
            context.Environment.Variable("HOME") ?? "/"
        );
        if (path is null)
        {
            return asked is null ? null : throw TextFiles.Bad(asked, "file not found", "a talosconfig");
        }

        var config = TalosconfigFile.Load(path);
        var name = contextName ?? config.Context ?? (config.Contexts is [var only] ? only.Key : null);
        if (name is null || config.Find(name) is not { } found)
        {
            throw TextFiles.Bad(
                path,
                name is null ? "no current context is set" : $"there is no context '{name}'",
                $"one of {string.Join(", ", config.Contexts.Select(pair => pair.Key))}",
                "choose one with --context"
            );
        }

        var nodes =
            addresses.Count > 0 ? addresses
            : found.Nodes.Count > 0 ? found.Nodes
            : found.Endpoints;
        if (nodes.Count == 0)
        {
            throw TextFiles.Bad(path, $"context '{name}' has no nodes and no endpoints", "addresses of nodes", "set them with --node");
        }

        if (found.Ca is not { } ca || found.Client is not { Key: { } key } client)
        {
            throw TextFiles.Bad(
                path,
                $"context '{name}' has no CA or no client certificate",
                "ca, crt and key",
                "Slipway does not support contexts without certificates, such as those of Omni"
            );
        }

        context.Output.Redactor.Register([key, new Sensitive(Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(key.Reveal())))]);
        return new TalosconfigNodes(
            path,
            name,
            [.. nodes.Distinct().Select(NodeAt)],
            new TalosFleet(context.Environment.Time, ca, () => client, TalosChannelFactory.Create(RequestTimeoutSetting.Read(context)))
        );
    }

    public ValueTask DisposeAsync() => Fleet.DisposeAsync();

    public static NodeSpec NodeAt(string address) =>
        new()
        {
            Name = address,
            Address = address,
            Role = NodeRole.Worker,
            Install = new InstallSpec(),
        };
}
