using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Rehearsal.Commands;

namespace Slipway.Testing.Simulation.Commands;

/// <summary>The built program as its own process: what a user runs. Killed, with its children, when it outlives its time.</summary>
internal sealed record SlipwayProcess(int ExitCode, string Out, string Error)
{
    /// <summary>Ends a command that hangs. The longest run takes three minutes while other tests share the CPUs.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(8);

    /// <summary>For one answer of a node. A busy machine can miss the default, which leaves 5 seconds to connect.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    /// <summary>These override the variables of whoever runs the tests; null unsets one.</summary>
    private static readonly Dictionary<string, string?> s_variables = new()
    {
        ["NO_COLOR"] = null,
        ["SLIPWAY_STATE_DIR"] = null,
        [RequestTimeoutSetting.Variable] = $"{RequestTimeout.TotalSeconds}s",
    };

    /// <summary>The published program that ./test names, or the one that is built beside the tests.</summary>
    public static string Program { get; } =
        Environment.GetEnvironmentVariable("SLIPWAY_PUBLISHED") ?? Path.Combine(AppContext.BaseDirectory, "slipway");

    public static Task<SlipwayProcess> RunAsync(params string[] args) => RunAsync(new Start(), args);

    public static async Task<SlipwayProcess> RunAsync(Start start, params string[] args)
    {
        using var process = Launch(start, args);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(start.Timeout ?? Patience);
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.StandardInput.WriteAsync(start.Input);
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"slipway {string.Join(' ', args)} did not end in time; it wrote:\n{await output}\n{await error}");
        }

        return new SlipwayProcess(process.ExitCode, await output, await error);
    }

    /// <summary>
    /// The native program where there is one: a type that its compiler left out shows nowhere else. A plain build spends half of a short
    /// command's CPU time on its start, so that one runs in this process.
    /// </summary>
    public static Task<SlipwayProcess> RunQuicklyAsync(string folder, params string[] args) =>
        Environment.GetEnvironmentVariable("SLIPWAY_PUBLISHED") is null
            ? InMemoryAsync(folder, args)
            : RunAsync(new Start { Folder = folder }, args);

    /// <summary>The same command in this process.</summary>
    /// <param name="folder">Where it runs.</param>
    public static Task<SlipwayProcess> InMemoryAsync(string folder, params string[] args) =>
        InMemoryAsync(TimeProvider.System, folder, args);

    /// <inheritdoc cref="InMemoryAsync(string, string[])"/>
    public static async Task<SlipwayProcess> InMemoryAsync(TimeProvider time, string folder, params string[] args)
    {
        using var output = new StringWriter();
        return await InMemoryAsync(time, output, folder, args);
    }

    /// <inheritdoc cref="InMemoryAsync(string, string[])"/>
    public static async Task<SlipwayProcess> InMemoryAsync(TimeProvider time, StringWriter output, string folder, params string[] args)
    {
        using var error = new StringWriter();
        return await RunHereAsync(time, output, error, folder, args, columns: null, CancellationToken.None);
    }

    /// <summary>Runs a command in this process, with a terminal as its standard output. Escape sequences are removed.</summary>
    public static async Task<SlipwayProcess> OnTerminalAsync(int columns, string folder, params string[] args)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var run = await RunHereAsync(TimeProvider.System, output, error, folder, args, columns, CancellationToken.None);
        return run with { Out = Regex.Replace(run.Out, @"\e\[[0-9;?]*[A-Za-z]", "") };
    }

    /// <summary>Runs a command in this process, and presses Ctrl-C at its first line of progress once that is due.</summary>
    public static async Task<SlipwayProcess> InterruptAsync(Func<bool> isDue, string folder, params string[] args)
    {
        using var interrupt = new CancellationTokenSource();
        using var output = new StringWriter();
        using var error = new InterruptingWriter(isDue, interrupt);
        return await RunHereAsync(TimeProvider.System, output, error, folder, args, columns: null, interrupt.Token);
    }

    /// <param name="columns">The width of the terminal; null if standard output is a pipe.</param>
    private static async Task<SlipwayProcess> RunHereAsync(
        TimeProvider time,
        StringWriter output,
        StringWriter error,
        string folder,
        string[] args,
        int? columns,
        CancellationToken interrupt
    )
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = output,
            Error = error,
            OutIsTerminal = columns is not null,
            Size = (columns ?? 80, 24),
            Variable = name => s_variables.GetValueOrDefault(name, Environment.GetEnvironmentVariable(name)),
            WorkingFolder = folder,
            Time = time,
        };
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Patience);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, interrupt);
        var code = await new CliApplication(environment, new RehearseCommand()).RunAsync(args, either.Token);
        return patience.IsCancellationRequested
            ? throw new TimeoutException($"slipway {string.Join(' ', args)} did not end in time; it wrote:\n{output}\n{error}")
            : new SlipwayProcess(code, output.ToString(), error.ToString());
    }

    /// <summary>Starts it and leaves it running, for tests that talk to it or kill it.</summary>
    public static Process Launch(Start start, params string[] args)
    {
        // Tests that run in the background or under nohup ignore these signals, and so would every program that they start.
        var info = new ProcessStartInfo("env", ["--default-signal=INT,HUP", start.Program, .. args])
        {
            WorkingDirectory = start.Folder ?? Path.GetTempPath(),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in s_variables)
        {
            info.Environment[name] = value;
        }

        foreach (var (name, value) in start.Variables)
        {
            info.Environment[name] = value;
        }

        return Process.Start(info) ?? throw new InvalidOperationException($"{start.Program} did not start");
    }

    private sealed class InterruptingWriter(Func<bool> isDue, CancellationTokenSource interrupt)
        : StringWriter(CultureInfo.InvariantCulture)
    {
        public override void Write(string? value)
        {
            base.Write(value);
            if (isDue())
            {
                _ = interrupt.CancelAsync();
            }
        }
    }

    internal sealed record Start
    {
        public string Program { get; init; } = SlipwayProcess.Program;

        public string? Folder { get; init; }

        public string Input { get; init; } = "";

        public TimeSpan? Timeout { get; init; }

        public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();
    }
}
