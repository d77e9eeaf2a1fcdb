using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Validators;

/// <summary>Validator settings that the operator supplies outside the spec.</summary>
public sealed record ValidatorRequest
{
    /// <summary>With the program <c>agave-validator</c> and a shell.</summary>
    public required string Image { get; init; }

    /// <summary>Version of Agave, by the image's tag; null when that is no version.</summary>
    public ReleaseVersion? Version => Images.VersionOf(Image);

    /// <summary>Agave 4.2 and newer; an unknown version is taken for one of these.</summary>
    internal bool HasXdpByDefault => Version?.IsAtLeast(4, 2) != false;

    public string Namespace { get; init; } = "validators";

    /// <summary>Memory of the container, as Kubernetes writes quantities.</summary>
    public string Memory { get; init; } = "230Gi";

    /// <summary>Arguments of agave-validator about its Solana cluster: entrypoints, vote account, genesis hash. They come last.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];
}
