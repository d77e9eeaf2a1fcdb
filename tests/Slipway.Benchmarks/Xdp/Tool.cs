using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Xdp;

/// <summary>Runs the programs of this machine that the benchmarks need.</summary>
internal static class Tool
{
    /// <summary>Runs a program in a network namespace. If the program is missing, the error names its Debian package.</summary>
    public static string RunIn(NetworkNamespace network, string program, string package, params IEnumerable<string> arguments) =>
        Programs.Try("which", program).Code == 0
            ? network.Run(program, arguments)
            : throw new InvalidOperationException($"{program} is not installed (Debian: apt-get install {package})");

    /// <summary>Compiles a BPF program with the filter's compiler and options, and returns the object's file.</summary>
    /// <param name="source">The path of the source file, relative to the repository.</param>
    public static string CompileBpf(string source, string workFolder)
    {
        Programs.Run(Path.Combine(SourceTree.Root, "bpf", "build.sh"), workFolder, Path.Combine(SourceTree.Root, source));
        return Path.Combine(workFolder, $"{Path.GetFileNameWithoutExtension(source)}.o");
    }
}
