using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>The parts of a BPF object to load.</summary>
internal sealed record LoadRequest
{
    /// <summary>The program variants to load, together with their own maps.</summary>
    public required IReadOnlyCollection<ProgramVariant> Variants { get; init; }

    public FilterSizes Sizes { get; init; } = FilterSizes.Default;

    /// <summary>Maps that exist already and are used instead of new ones, by name.</summary>
    public IReadOnlyDictionary<string, FileDescriptor> Reuse { get; init; } = new Dictionary<string, FileDescriptor>();

    /// <summary>
    /// Makes the program write its last verdict to the config map. Only for tests, because it costs a shared memory write per packet.
    /// </summary>
    public bool Trace { get; init; }

    /// <summary>Enables the tail call to the next program. The attempt costs time even if there is no next program.</summary>
    public bool HasNext { get; init; }

    /// <summary>Features whose code is disabled before verification, because this kernel would reject it.</summary>
    public OptionalFeatures Without { get; init; }
}
