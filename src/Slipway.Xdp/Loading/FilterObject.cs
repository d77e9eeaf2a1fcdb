using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>
/// The compiled filter (bpf/solana_xdp.bpf.c) as an ELF file. It is reread for each load instead of cached, because it is larger than all
/// of the agent's state.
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

    /// <summary>Creates an object for a file, without reading the file yet.</summary>
    public static FilterObject FromFile(string path) => new(path);

    /// <summary>
    /// Loads the requested variants, which takes about 30 ms each. If the verifier rejects the program, retries without each optional
    /// feature in turn, and finally without all of them.
    /// </summary>
    /// <exception cref="XdpException">There is no such file, it cannot be read, or the kernel refused it.</exception>
    internal LoadedFilter Load(LoadRequest request)
    {
        request.Sizes.Check();
        LibbpfMessages.Start();
        XdpException? refusal = null;
        // Probe for the helper first, because the verifier can take five times as long to reject the full program as to accept it.
        _missing ??= Bpf.RefusesXdpCall(AdjustMeta) ? OptionalFeatures.Metadata : OptionalFeatures.None;
        // Try first without the features that the previous load had to disable, because the kernel rejects them in every variant.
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
            // libbpf copies the file, so this buffer can be freed when the method returns.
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
