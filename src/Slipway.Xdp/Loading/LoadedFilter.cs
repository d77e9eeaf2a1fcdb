using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>Loaded programs and maps. They stay in the kernel while this object, a pin or a link references them.</summary>
internal sealed class LoadedFilter(
    IReadOnlyDictionary<string, FileDescriptor> programs,
    IReadOnlyDictionary<string, FileDescriptor> maps,
    OptionalFeatures without
) : IDisposable
{
    /// <summary>The features that were disabled so that the filter could load.</summary>
    public OptionalFeatures Without { get; } = without;

    /// <summary>The programs, by their names in the BPF object.</summary>
    public IReadOnlyDictionary<string, FileDescriptor> Programs { get; } = programs;

    /// <summary>The maps, by their names in the BPF object.</summary>
    public IReadOnlyDictionary<string, FileDescriptor> Maps { get; } = maps;

    public FileDescriptor Program(ProgramVariant variant) => Programs[ProgramNames.ForVariant(variant)];

    public void Dispose()
    {
        foreach (var handle in Programs.Values.Concat(Maps.Values))
        {
            handle.Dispose();
        }
    }
}
