using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Name formats from pkg/machinery/labels, which allows longer dot-separated parts than DNS does.</summary>
internal static class KubernetesFormats
{
    private const string Part = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private const string Name = "[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?";

    public static TextFormat Subdomain { get; } =
        new("a Kubernetes name", "lower-case letters, digits, '-' and '.', at most 253 characters", $@"^{Part}(\.{Part})*$", "my-manifest")
        {
            Accepts = text => text.Length <= 253,
        };

    public static TextFormat Key { get; } =
        new(
            "a Kubernetes label's key",
            "a name of at most 63 letters, digits, '-', '_' and '.', optionally prefixed by a DNS domain and '/'",
            $@"^({Part}(\.{Part})*/)?{Name}$",
            "example.org/role"
        )
        {
            Accepts = HasValidLengths,
        };

    private static bool HasValidLengths(string qualifiedName)
    {
        var slash = qualifiedName.IndexOf('/', StringComparison.Ordinal);
        var nameLength = qualifiedName.Length - slash - 1;
        return slash <= 253 && nameLength <= 63;
    }
}
