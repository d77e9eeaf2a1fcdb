using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>The names of the Solana clients, as used in cluster.yaml and in the built-in patches in the talos-patches directory.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorClients
{
    private static readonly (ValidatorClient Client, string Name)[] s_names =
    [
        (ValidatorClient.Agave, "agave"),
        (ValidatorClient.AgaveXdp, "agave-xdp"),
        (ValidatorClient.Firedancer, "firedancer"),
        (ValidatorClient.Rpc, "rpc"),
        (ValidatorClient.None, "none"),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. s_names.Select(entry => entry.Name)];

    /// <summary>Returns the client with this name, or None for any other name.</summary>
    public static ValidatorClient Named(string? name) => s_names.FirstOrDefault(entry => entry.Name == name).Client;

    /// <summary>False for a client that only serves RPC.</summary>
    public static bool Votes(this ValidatorClient client) =>
        client is ValidatorClient.Agave or ValidatorClient.AgaveXdp or ValidatorClient.Firedancer;

    public static string Text(this ValidatorClient client) => s_names.First(entry => entry.Client == client).Name;
}

/// <summary>The Solana client that a node is tuned for. It determines the kernel and container runtime settings.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValidatorClient
{
    /// <summary>No client that Slipway knows, as on a database node or a plain control plane.</summary>
    None,

    Agave,

    /// <summary>Agave that transmits through AF_XDP.</summary>
    AgaveXdp,

    Firedancer,

    /// <summary>Agave that serves RPC and does not vote.</summary>
    Rpc,
}
