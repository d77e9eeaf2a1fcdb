using System.Diagnostics;
using Slipway.Kubernetes;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>The real talosctl, with a folder as its home and working folder.</summary>
internal sealed class TalosctlProgram(string folder, string? talosconfig = null)
{
    /// <summary>Ends a command that hangs.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public static string Path =>
        ToolLocator.Find("talosctl", "SLIPWAY_TALOSCTL", Environment.GetEnvironmentVariable, AppContext.BaseDirectory)
        ?? throw new FileNotFoundException("no talosctl: set SLIPWAY_TALOSCTL, or put it on the PATH");

    public async Task<(int Exit, string Out, string Error)> RunAsync(params string[] arguments)
    {
        using var process = Start(Path, arguments);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Patience);
        await using var kill = patience.Token.Register(process.Kill);
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return (process.ExitCode, await output, await error);
    }

    /// <summary>Fails the test, with all that talosctl said, if it does not succeed.</summary>
    /// <returns>Its standard output.</returns>
    public async Task<string> MustAsync(params string[] arguments)
    {
        var (exit, output, error) = await RunAsync(arguments);
        Assert.True(exit == 0, $"talosctl {string.Join(' ', arguments)} ended with {exit}:\n{output}{error}");
        return output;
    }

    /// <summary>Runs a command in a terminal until it has shown all of the texts; then presses Ctrl-C.</summary>
    /// <param name="texts">Single words: a screen is drawn without its spaces.</param>
    /// <returns>Its exit code.</returns>
    public async Task<int> WatchAsync(string arguments, params string[] texts)
    {
        using var process = Start("script", ["-qefc", $"stty cols 220 rows 60; exec '{Path}' {arguments}", "/dev/null"]);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Patience);
        await using var kill = patience.Token.Register(() => process.Kill(entireProcessTree: true));
        var (shown, buffer) = ("", new char[16384]);
        while (texts.FirstOrDefault(text => !shown.Contains(text, StringComparison.Ordinal)) is { } missing)
        {
            var read = await process.StandardOutput.ReadAsync(buffer, CancellationToken.None);
            Assert.True(read > 0, $"talosctl {arguments} never showed '{missing}':\n{shown}");
            shown += new string(buffer, 0, read);
        }

        await process.StandardInput.WriteAsync('\u0003');
        await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }

    private Process Start(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        start.ClearVariables();
        start.Environment["PATH"] = "/usr/bin:/bin";
        start.Environment["TERM"] = "xterm";
        start.Environment["HOME"] = folder;
        start.Environment["TALOSCONFIG"] = talosconfig;
        return Process.Start(start)!;
    }
}
