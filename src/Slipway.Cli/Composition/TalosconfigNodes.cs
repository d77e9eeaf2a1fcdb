using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Talosconfig;

namespace Slipway.Cli.Composition;

/// <summary>Nodes from a context of the user's talosconfig, for commands without a spec. They are reached through its endpoints.</summary>
internal sealed class TalosconfigNodes : IAsyncDisposable
{
    private TalosconfigNodes() { }

    public required string Path { get; init; }

    public required string Context { get; init; }

    public required IReadOnlyList<NodeSpec> Nodes { get; init; }

    /// <summary>The endpoints, as nodes that can be queried directly.</summary>
    public required IReadOnlyList<NodeSpec> Endpoints { get; init; }

    public required ITalosFleet Fleet { get; init; }

    /// <summary>True if <see cref="Endpoints"/> did not come from the context, so talosctl needs them on its command line.</summary>
    private bool HasOwnEndpoints { get; init; }

    public required ProxySettings Proxy { get; init; }

    /// <summary>The file that talosctl would use; null when there is none.</summary>
    public static string? FindDefaultPath(CommandContext context) =>
        TalosconfigPaths
            .Candidates(null, context.Environment.Variable, context.Environment.Variable("HOME") ?? "/")
            .Select(context.FullPath)
            .FirstOrDefault(File.Exists);

    /// <param name="addresses">The nodes as typed. If empty, the context's nodes are used, or else its endpoints.</param>
    /// <exception cref="BadInputException">The context does not exist, or lacks addresses or certificates.</exception>
    public static TalosconfigNodes Open(CommandContext context, string path, string? contextName, IReadOnlyList<string> addresses)
    {
        var config = TalosconfigFile.Load(path);
        var onlyContext = config.Contexts is [var only] ? only.Key : null;
        var name = contextName ?? config.Context ?? onlyContext;
        if (name is null || config.Find(name) is not { } found)
        {
            throw TextFiles.Bad(
                path,
                name is null ? "no current context is set" : $"there is no context '{name}'",
                $"one of {string.Join(", ", config.Contexts.Select(pair => pair.Key))}",
                "choose one with --context"
            );
        }

        var endpoints = AddressLists.ReadEndpoints(context) is { Count: > 0 } given ? given : AddressLists.Parse(path, found.Endpoints);
        var nodes =
            addresses.Count > 0 ? AddressLists.Parse("--node", addresses)
            : found.Nodes.Count > 0 ? AddressLists.Parse(path, found.Nodes)
            : endpoints;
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
        var proxy = found.ProxyUrl is { Length: > 0 } url
            ? ProxySettings.FromUrl(url)
            : ProxySettings.FromEnvironment(context.Environment.Variable);
        context.Output.Redactor.Register(proxy.Login);
        var channels = TalosChannelFactory.Create(RequestTimeoutSetting.Read(context), proxy);
        return new TalosconfigNodes
        {
            Path = path,
            Context = name,
            Nodes = [.. nodes.Select(ToNode)],
            Endpoints = [.. (endpoints.Count > 0 ? endpoints : nodes).Select(ToNode)],
            HasOwnEndpoints = found.Endpoints.Count == 0 || context.Settings.Endpoints.Count > 0,
            Fleet = new TalosFleet(context.Environment.Time, ca, () => client, channels)
            {
                Endpoints = new TalosEndpoints(endpoints) { AsTalosctl = true },
            },
            Proxy = proxy,
        };

        static NodeSpec ToNode(TalosEndpoint at) => NodeAt(at.Host) with { Name = at.ToString(), Port = at.Port };
    }

    /// <summary>Lists the options with which talosctl reaches the same cluster in the same way.</summary>
    public IEnumerable<string> ListTalosctlOptions()
    {
        string[] endpoints = HasOwnEndpoints ? ["-e", string.Join(',', Endpoints.Select(node => node.Name))] : [];
        return ["--talosconfig", Path, "--context", Context, .. endpoints];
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
