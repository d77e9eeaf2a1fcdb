using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>
/// The compiled filter (bpf/solana_xdp.bpf.c): an ELF file. It is read for each load and not kept, since it is larger than all that
/// an agent remembers.
/// </summary>
public sealed class FilterObject
{
    private const int LargestFile = 64 << 20;

    private const uint AdjustMeta = 54; // BPF_FUNC_xdp_adjust_meta

    private static readonly OptionalFeatures[] s_attempts =
    [
        OptionalFeatures.None,
        OptionalFeatures.Metadata,
        OptionalFeatures.Samples,
        OptionalFeatures.Quarantine,
        OptionalFeatures.All,
    ];

    private readonly string _path;

    private OptionalFeatures? _missing;

    private FilterObject(string path)
    {
        _path = path;
    }

    /// <summary>The object in a file, not yet looked into.</summary>
    public static FilterObject FromFile(string path) => new(path);

    /// <summary>
    /// Lets the kernel verify and take what is asked for: some 30 ms a variant. Where it refuses the whole program, optional features
    /// are left out, one at a time and then all of them.
    /// </summary>
    /// <exception cref="XdpException">There is no such file, it cannot be read, or the kernel refused it.</exception>
    internal LoadedFilter Load(LoadRequest request)
    {
        request.Sizes.Check();
        LibbpfMessages.Start();
        XdpException? refusal = null;
        // Asked first, because the verifier can take five times as long to refuse the whole program as to accept it.
        _missing ??= Bpf.RefusesXdpCall(AdjustMeta) ? OptionalFeatures.Metadata : OptionalFeatures.None;
        // Features missing for one variant are missing for the next too.
        foreach (var without in s_attempts.Prepend(_missing.Value).Select(attempt => attempt | request.Without).Distinct())
        {
            try
            {
                var loaded = LoadOnce(request with { Without = without });
                _missing = without & ~request.Without;
                return loaded;
            }
            catch (XdpException refused) when (refused.Reason == XdpFailureReason.VerifierRefused)
            {
                refusal ??= refused;
            }
        }

        throw refusal!;
    }

    private LoadedFilter LoadOnce(LoadRequest request)
    {
        using var opened = Open();
        opened.Choose(request);
        return opened.Load(request);
    }

    private unsafe OpenedObject Open()
    {
        try
        {
            using var file = File.OpenHandle(_path);
            var length = (int)Math.Min(RandomAccess.GetLength(file), LargestFile);
            // libbpf makes a copy of its own; ours is gone with this call.
            using var memory = MappedMemory.Anonymous(Math.Max(length, 1));
            var bytes = new Span<byte>(memory.Pointer, length);
            for (var held = 0; held < length; )
            {
                var read = RandomAccess.Read(file, bytes[held..], held);
                held += read > 0 ? read : throw new EndOfStreamException("it became shorter while it was read");
            }

            return OpenedObject.Open(bytes);
        }
        catch (Exception cannotRead) when (cannotRead is IOException or UnauthorizedAccessException)
        {
            throw new XdpException(
                XdpFailureReason.ObjectDamaged,
                $"the filter {_path} cannot be read: {cannotRead.Message}",
                0,
                cannotRead
            );
        }
    }
}
