using Slipway.Core.Spec;
using Order = Slipway.Core.Ports.ServiceCommand;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>The talosctl-style arguments, such as <c>kubelet restart</c>, that precede the node names in 'slipway service'.</summary>
/// <param name="Count">The number of arguments consumed.</param>
internal sealed record ServiceWords(int Count, string? Service = null, Order? Action = null)
{
    private static readonly string[] s_services =
        "apid auditd containerd cri dashboard etcd kubelet machined registryd syslogd trustd udevd".Split(' ');

    /// <param name="nodes">The known nodes. A word that names both a node and a service means the node, unless an action follows.</param>
    public static ServiceWords Read(string[] arguments, IEnumerable<NodeSpec> nodes) =>
        arguments switch
        {
            [var first, ..] when !s_services.Contains(first) && !first.StartsWith("ext-", StringComparison.Ordinal) => new(0),
            [var service, "restart", ..] => new(2, service, Order.Restart),
            [var service, "start", ..] => new(2, service, Order.Start),
            [var service, "stop", ..] => new(2, service, Order.Stop),
            [var service, "status", ..] => new(2, service),
            [var service, ..] when !service.AsSpan().ContainsAny(".,") && nodes.All(node => node.Name != service) => new(1, service),
            _ => new(0),
        };
}
