using System.Runtime.InteropServices;

namespace Slipway.Xdp.Loading;

/// <summary>Reads random numbers from /dev/urandom, because the static executable has no cryptography library.</summary>
internal static class Randomness
{
    public static ulong NextWord()
    {
        var word = 0ul;
        using var source = File.OpenRead("/dev/urandom");
        source.ReadExactly(MemoryMarshal.AsBytes(new Span<ulong>(ref word)));
        return word;
    }
}
