using System.Diagnostics;

namespace Slipway.Integration.Tests.Extension;

/// <summary>Runs a program that others wrote, to hear what it makes of ours.</summary>
internal static class OtherProgram
{
    public static async Task<string> RunAsync(string name, params string[] arguments)
    {
        var run = await Process.RunAndCaptureTextAsync(name, arguments, TestContext.Current.CancellationToken);
        var code = run.ExitStatus.ExitCode;
        Assert.True(code == 0, $"{name} {string.Join(' ', arguments)} ended with {code}: {run.StandardError}");
        return run.StandardOutput;
    }
}
