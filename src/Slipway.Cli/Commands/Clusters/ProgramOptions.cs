using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Cli.Serving;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>A pair of options: the path of an operator-supplied program, and its timeout.</summary>
internal sealed class ProgramOptions(Option<string?> program, Option<TimeSpan?> timeout)
{
    public IEnumerable<Option> All => [program, timeout];

    public TimeSpan? ReadTimeout(CommandContext context) => context.Get(timeout);

    /// <summary>Returns the program's full path; null if none is named.</summary>
    /// <exception cref="BadInputException">The program cannot start.</exception>
    public string? ReadPath(CommandContext context)
    {
        if (context.Get(program) is not { } typed)
        {
            return null;
        }

        if (typed.Length == 0 || !ProgramCheck.IsExecutable(context.FullPath(typed)))
        {
            throw TextFiles.Bad(
                program.Name,
                "is not a file that this user can execute",
                "the path of a program, without arguments",
                "write the command into a script, and run 'chmod +x' on it"
            );
        }

        var path = context.FullPath(typed);
        return new ProgramCheck(context.Environment.Variable("PATH")).FindProblem(path) is { } problem
            ? throw TextFiles.Bad(program.Name, $"cannot start: {path} {problem.Cause}", null, problem.Hint)
            : path;
    }

    /// <summary>Returns the command-line arguments that pass these options to a daemon in a pod.</summary>
    public IEnumerable<string> ListPodArguments(CommandContext context)
    {
        if (context.Get(program) is { } path)
        {
            var example = $"/usr/local/bin/{program.Name.TrimStart('-').Split('-')[0]}";
            yield return path.StartsWith('/') && !path.Any(char.IsWhiteSpace)
                ? $"{program.Name}={path}"
                : throw TextFiles.Bad(program.Name, "is not an absolute path", $"the path of a program in the image, such as {example}");
        }

        if (context.Get(timeout) is { } limit)
        {
            yield return $"{timeout.Name}={(int)limit.TotalSeconds}s";
        }
    }
}

/// <summary>Options for the operator's check program, which must succeed before each node of a rollout goes down.</summary>
internal sealed class CheckOptions
{
    public ProgramOptions Program { get; } =
        new(
            new("--check-command")
            {
                Description =
                    "program that must exit with code 0 before each node goes down; its arguments are that node's name and address",
                HelpName = "program",
            },
            DurationOption.Named(
                "--check-timeout",
                "how long the check command is repeated before the run stops (default 10m)",
                TimeSpan.FromSeconds(1),
                TimeSpan.FromDays(2)
            )
        );

    public IRolloutCheck? Read(CommandContext context)
    {
        var timeout = Program.ReadTimeout(context);
        if (Program.ReadPath(context) is { } path)
        {
            return new CheckCommand(path, timeout ?? TimeSpan.FromMinutes(10));
        }

        return timeout is null ? null : throw TextFiles.Bad("--check-timeout", "has no effect without a check", "--check-command");
    }

    private sealed class CheckCommand(string path, TimeSpan timeout) : IRolloutCheck
    {
        // The program's timeout uses the real clock, even when the cluster is simulated.
        private readonly NodeProgram _program = new(path, "the check command", timeout, TimeProvider.System);

        public TimeSpan Timeout => timeout;

        public Task<string?> RunAsync(NodeSpec node, IReadOnlyDictionary<string, string> variables, CancellationToken cancellationToken) =>
            _program.RunAsync(node, variables, cancellationToken);
    }
}
