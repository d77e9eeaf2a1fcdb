using System.Runtime.InteropServices;
using System.Text.Json;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Installing;

/// <summary>The release that ./test has built from a clone, which is gone by now; and a user's shell to install it in.</summary>
internal static class Release
{
    public static string Folder => FromEnvironment("SLIPWAY_RELEASE");

    public static string Image => FromEnvironment("SLIPWAY_IMAGE");

    /// <summary>The one file of the release that matches.</summary>
    public static string Find(string pattern) => Assert.Single(Directory.GetFiles(Folder, pattern));

    /// <summary>Runs a script of bash that has to end well, and returns what it printed.</summary>
    /// <param name="args">Its $1, $2 and so on.</param>
    public static async Task<string> RunAsync(TemporaryFolder folder, string script, params string[] args)
    {
        var run = await TryAsync(folder, script, args);
        Assert.True(run.ExitCode == 0, $"{script}\nended with {run.ExitCode}:\n{run.Out}\n{run.Error}");
        return run.Out;
    }

    /// <summary>The same, however it ends. What the test runner was told is not for a compiler that the script starts.</summary>
    public static Task<SlipwayProcess> TryAsync(TemporaryFolder folder, string script, params string[] args) =>
        TryAsync(folder, SlipwayProcess.Patience, script, args);

    /// <inheritdoc cref="TryAsync(TemporaryFolder, string, string[])"/>
    public static Task<SlipwayProcess> TryAsync(TemporaryFolder folder, TimeSpan patience, string script, params string[] args) =>
        SlipwayProcess.RunAsync(
            new SlipwayProcess.Start
            {
                Program = "bash",
                Folder = folder.Path,
                Timeout = patience,
            },
            ["-euo", "pipefail", "-c", $"unset ${{!MSBUILD*}} ${{!MSBuild*}}\n{script}", "bash", .. args]
        );

    /// <summary>A day-0 run by an installed program that is told of nothing but helm: neither of .NET nor of the checkout.</summary>
    /// <param name="withDotNet">Tells it where .NET is, after all.</param>
    public static async Task AssertRehearsesAsync(TemporaryFolder folder, string program, bool withDotNet = false)
    {
        var result = await RunAsync(
            folder,
            """
            env -i HOME="$PWD" SLIPWAY_HELM="$2" ${4:+"DOTNET_ROOT=$4"} \
              "$1" rehearse --control-planes 1 --workers 1 --secrets "$3" -o json --progress none
            """,
            program,
            Tools.Helm,
            SharedSecrets.File,
            withDotNet ? Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()) : ""
        );

        using var document = JsonDocument.Parse(result);
        Assert.True(document.RootElement.GetProperty("converged").GetBoolean(), result);
    }

    private static string FromEnvironment(string variable)
    {
        var path = Environment.GetEnvironmentVariable(variable);
        Assert.SkipWhen(path is null, $"./test builds the release, and sets {variable}");
        return path;
    }
}
