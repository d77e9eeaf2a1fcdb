using System.ComponentModel;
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

    /// <summary>Compiles a BPF program with the filter's compiler and options, and returns the object's file.</summary>
    /// <param name="source">The path of the source file, relative to the repository.</param>
    public static string CompileBpf(string source, string workFolder)
    {
        Programs.Run(Path.Combine(SourceTree.Root, "bpf", "build.sh"), workFolder, Path.Combine(SourceTree.Root, source));
        return Path.Combine(workFolder, $"{Path.GetFileNameWithoutExtension(source)}.o");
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
