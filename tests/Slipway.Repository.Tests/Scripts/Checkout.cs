using CliWrap;
using CliWrap.Buffered;

namespace Slipway.Repository.Tests.Scripts;

/// <summary>A checkout holds the real scripts, for a user without root whose PATH has basic programs and stand-ins alone.</summary>
internal sealed class Checkout : IDisposable
{
    private const string Basics =
        "awk bash cat chmod cp cut dirname find flock grep gzip ln mkdir mktemp mv nice readlink realpath renice rm sed sha256sum "
        + "sleep sort tail tar touch tr xargs";

    private readonly ScratchFolder _folder = new();

    public Checkout()
    {
        Directory.CreateDirectory(this["path"]);
        Directory.CreateDirectory(this["tests"]);
        foreach (var name in (string[])["run", "test", ".ci", "tests/unit.slnf"])
        {
            Executables.Copy(Path.Combine(SourceTree.Root, name), this[name]);
        }

        Array.ForEach(Basics.Split(' '), Install);
        // The real script would add this machine's compilers to the PATH.
        Write(".ci/llvm.sh", "LLVM=0");
        Write("path/id", "echo 1000");
        Write("path/dotnet", "[ $1 != msbuild ]");
        SetSystem("Linux", "x86_64");
    }

    public List<string> Variables { get; } = [];

    public string this[string name] => Path.Combine(_folder["my checkout"], name);

    public static string FindProgram(string name) =>
        Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(folder => Path.Combine(folder, name)).First(File.Exists);

    public void Install(string program) => File.CreateSymbolicLink(this[$"path/{program}"], FindProgram(program));

    public void SetSystem(string system, string machine) => Write("path/uname", $"[ $1 = -s ] && echo {system} || echo {machine}");

    public string Write(string name, string script)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[name])!);
        return Executables.Write(this[name], $"#!/bin/sh\n{script}\n");
    }

    public async Task<BufferedCommandResult> RunAsync(params string[] command) =>
        await CliWrap
            .Cli.Wrap("env")
            .WithArguments(["-i", $"PATH={this["path"]}", $"HOME={_folder.Path}", .. Variables, .. command])
            .WithWorkingDirectory(this[""])
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

    public void Dispose() => _folder.Dispose();
}
