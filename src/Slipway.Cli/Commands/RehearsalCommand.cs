using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Slipway.Core.Failures;

namespace Slipway.Cli.Commands;

/// <summary>
/// Launches slipway-rehearsal, the cluster simulator. It is a separate executable in the same directory that accepts the same command line.
/// </summary>
public sealed partial class RehearsalCommand : SlipwayCommand
{
    public const string Summary = "Build a cluster on simulated machines. Needs no hardware or root access, and takes under a minute";

    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "slipway-rehearsal");

    private int _error;

    public RehearsalCommand()
        : base("rehearse", Summary) => TreatUnmatchedTokensAsErrors = false;

    public override IReadOnlyList<Example> Examples { get; } = [];

    /// <summary>
    /// Replaces this process with the rehearsal, which then owns the terminal, signals and exit code. Returns only if exec fails.
    /// </summary>
    /// <param name="args">The whole command line, including the arguments before the command's name.</param>
    public void TryStart(IReadOnlyList<string> args)
    {
        _ = Execute(s_program, [s_program, .. args, null]);
        _error = Marshal.GetLastPInvokeError();
        // The .NET tool package is portable and has no native executables, so run the rehearsal's DLL with the current dotnet host.
        if (RuntimeFeature.IsDynamicCodeSupported && File.Exists($"{s_program}.dll"))
        {
            var dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
            _ = Execute(dotnet, [dotnet, $"{s_program}.dll", .. args, null]);
        }
    }

    /// <exception cref="SlipwayException">Always, because this runs only if the rehearsal could not be started.</exception>
    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken) =>
        throw new SlipwayException(FailureReason.NotFound, $"could not start the rehearsal: {s_program}")
        {
            Expected = "the program slipway-rehearsal in the same directory as slipway",
            Found = Marshal.GetPInvokeErrorMessage(_error),
            Hint = "reinstall Slipway with all its files",
        };

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, string?[] args);
}
