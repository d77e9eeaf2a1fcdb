using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Slipway.Xdp.Interop;

/// <summary>Collects libbpf's warnings per thread, instead of letting libbpf write to standard error.</summary>
internal static unsafe class LibbpfMessages
{
    private const int Longest = 2048;
    private const int Max = 50;

    [ThreadStatic]
    private static List<string>? s_messages;

    static LibbpfMessages() => Libbpf.SetPrint(&Collect);

    /// <summary>Clears this thread's messages and starts collecting. Read them with <see cref="Last"/>.</summary>
    public static void Start() => (s_messages ??= []).Clear();

    /// <summary>Returns the last few warnings since <see cref="Start"/>, one per line.</summary>
    public static string Last() => string.Join('\n', (s_messages ?? []).TakeLast(5));

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Collect(int level, byte* format, nint arguments)
    {
        const int warn = 0;
        if (level != warn || s_messages is not { Count: < Max } messages)
        {
            return 0;
        }

        var buffer = stackalloc byte[Longest];
        var length = Libc.FormatInto(buffer, Longest, format, arguments);
        if (length > 0)
        {
            messages.Add(Encoding.UTF8.GetString(buffer, Math.Min(length, Longest - 1)).TrimEnd());
        }

        return 0;
    }
}
