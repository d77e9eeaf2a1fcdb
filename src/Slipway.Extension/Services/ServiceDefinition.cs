namespace Slipway.Extension.Services;

/// <summary>Service definition: how Talos runs a container of an extension (Talos: <c>pkg/machinery/extensions/services</c>).</summary>
public sealed record ServiceDefinition
{
    /// <summary>Name without the prefix <c>ext-</c> of the Talos service.</summary>
    public required string Name { get; init; }

    /// <summary>The program to run, relative to <c>/usr/local/lib/containers/NAME</c>.</summary>
    public required string Entrypoint { get; init; }

    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The environment variables, each as <c>KEY=value</c>.</summary>
    public IReadOnlyList<string> Environment { get; init; } = [];

    public IReadOnlyList<ServiceMount> Mounts { get; init; } = [];

    public bool WriteableRootfs { get; init; }

    public bool WriteableSysfs { get; init; }

    /// <summary>The paths that the container's security settings restrict; null uses the container runtime's default.</summary>
    public IReadOnlyList<string>? MaskedPaths { get; init; }

    /// <inheritdoc cref="MaskedPaths"/>
    public IReadOnlyList<string>? ReadonlyPaths { get; init; }

    /// <summary>Talos services that must run first.</summary>
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary><c>always</c>, <c>never</c> or <c>untilSuccess</c>.</summary>
    public required string Restart { get; init; }
}

/// <summary>A mount in the format of the OCI runtime specification.</summary>
public sealed record ServiceMount(string Source, string Destination, string Type, IReadOnlyList<string> Options);
