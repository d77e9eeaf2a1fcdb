using Microsoft.Extensions.Time.Testing;
using Slipway.Cli;
using Slipway.Rehearsal.Commands;

namespace Slipway.Testing.Simulation.Commands;

/// <summary>Runs a whole command line in memory and keeps what it wrote.</summary>
internal sealed record CliRun(int ExitCode, string Out, string Error)
{
    public static Task<CliRun> StartAsync(params string[] args) =>
        StartAsync(new Dictionary<string, string>(), Path.GetTempPath(), "", args);

    public static Task<CliRun> StartAsync(
        IReadOnlyDictionary<string, string> variables,
        string folder,
        string input,
        params string[] args
    ) => StartAsync(new FakeTimeProvider(), variables, folder, input, args);

    /// <summary>In a folder, at a time: certificates are made and judged by it.</summary>
    public static Task<CliRun> At(TimeProvider time, string folder, params string[] args) =>
        StartAsync(time, new Dictionary<string, string>(), folder, "", args);

    public static async Task<CliRun> StartAsync(
        TimeProvider time,
        IReadOnlyDictionary<string, string> variables,
        string folder,
        string input,
        params string[] args
    )
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        using var stdin = new StringReader(input);
        var environment = new CliEnvironment
        {
            In = stdin,
            Out = output,
            Error = error,
            Variable = TestChannels.WithPatience(name => variables.GetValueOrDefault(name)),
            WorkingFolder = folder,
            Time = time,
        };
        var code = await new CliApplication(environment, new RehearseCommand()).RunAsync(args, TestContext.Current.CancellationToken);
        return new CliRun(code, output.ToString(), error.ToString());
    }
}
