using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Slipway.Xdp.Interop;

/// <summary>
/// Loads the distribution's libbpf.so.1 when running under the JIT, as in tests. The agent links libbpf statically and never uses this
/// resolver.
/// </summary>
internal static class LibbpfResolver
{
    // Only a module initializer is guaranteed to run before the first P/Invoke in this assembly.
#pragma warning disable CA2255
    [ModuleInitializer]
    internal static void Register() => NativeLibrary.SetDllImportResolver(typeof(LibbpfResolver).Assembly, Resolve);
#pragma warning restore CA2255

    private static nint Resolve(string name, Assembly assembly, DllImportSearchPath? search) =>
        name switch
        {
            Libbpf.Library => NativeLibrary.Load("libbpf.so.1", assembly, search),
            // libc.so is a linker script where the development files are installed; the C library itself is libc.so.6.
            "libc" => NativeLibrary.Load("libc.so.6", assembly, search),
            _ => 0,
        };
}
