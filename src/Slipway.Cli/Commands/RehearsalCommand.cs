using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Slipway.Core.Failures;

namespace Slipway.Cli.Commands;

/// <summary>Starts the rehearsal: a program of its own that lies beside this one and reads the same command line.</summary>
public sealed partial class RehearsalCommand : SlipwayCommand
{
    public const string Summary = "Build a cluster on simulated machines. Needs no hardware or root access, and takes under a minute";

    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "slipway-rehearsal");

    private int _error;

    public RehearsalCommand()
        : base("rehearse", Summary) => TreatUnmatchedTokensAsErrors = false;

    public override IReadOnlyList<Example> Examples { get; } = [];

    /// <summary>
    /// Replaces this process, so that terminal, signals and exit code are the rehearsal's own. Returns only if that was not possible.
    /// </summary>
    /// <param name="args">The whole command line, with what stands before the command's name.</param>
    public void TryStart(IReadOnlyList<string> args)
    {
        _ = Execute(s_program, [s_program, .. args, null]);
        _error = Marshal.GetLastPInvokeError();
        // The .NET tool has no executables, which would fit only one system. The .NET that runs this program runs the rehearsal too.
        if (RuntimeFeature.IsDynamicCodeSupported && File.Exists($"{s_program}.dll"))
        {
            var dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
            _ = Execute(dotnet, [dotnet, $"{s_program}.dll", .. args, null]);
        }
    }

    /// <exception cref="SlipwayException">Always: this runs only when the rehearsal is not installed.</exception>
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
