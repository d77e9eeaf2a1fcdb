using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>The parts of a BPF object to load.</summary>
internal sealed record LoadRequest
{
    /// <summary>Entries to load, and with them the maps that are theirs.</summary>
    public required IReadOnlyCollection<ProgramVariant> Variants { get; init; }

    public FilterSizes Sizes { get; init; } = FilterSizes.Default;

    /// <summary>Maps that exist already and are used instead of new ones, by name.</summary>
    public IReadOnlyDictionary<string, FileDescriptor> Reuse { get; init; } = new Dictionary<string, FileDescriptor>();

    /// <summary>
    /// Lets the program leave its last judgement in the configuration; for tests, since it costs a shared write a packet.
    /// </summary>
    public bool Trace { get; init; }

    /// <summary>Lets the program hand packets to another one in its slot. Trying that costs time even while there is none.</summary>
    public bool HasNext { get; init; }

    /// <summary>Features whose code the verifier shall not look at, since this kernel would refuse it.</summary>
    public OptionalFeatures Without { get; init; }
}
