using System.ComponentModel;
using System.Runtime.InteropServices;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Xdp;

/// <summary>Programs of the machine that this needs; who lacks one is told the package.</summary>
internal static class Tool
{
    public static string Run(string program, string package, IEnumerable<string> arguments) =>
        Explained(program, package, () => Programs.Run(program, arguments));

    /// <summary>The same in a network of its own.</summary>
    public static string RunIn(NetworkNamespace network, string program, string package, params IEnumerable<string> arguments) =>
        Explained(program, package, () =>
        {
            Programs.Run("which", [program]);
            return network.Run(program, arguments);
        });

    /// <summary>Compiles a source that lies beside this program, and returns the object's file.</summary>
    public static string CompileBpf(string name, string workFolder)
    {
        var source = Path.Combine(AppContext.BaseDirectory, name);
        var file = Path.Combine(workFolder, $"{Path.GetFileNameWithoutExtension(name)}.o");
        var headers = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "aarch64" : "x86_64";
        Run(
            "clang",
            "clang",
            ["-target", "bpf", "-mcpu=v3", "-O2", "-g", "-idirafter", $"/usr/include/{headers}-linux-gnu", "-c", source, "-o", file]
        );
        return file;
    }

    private static T Explained<T>(string program, string package, Func<T> run)
    {
        try
        {
            return run();
        }
        catch (Win32Exception)
        {
            throw new InvalidOperationException($"{program} is not installed (Debian: apt-get install {package})");
        }
        catch (InvalidOperationException missing) when (missing.Message.StartsWith("which ", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"{program} is not installed (Debian: apt-get install {package})");
        }
    }
}
