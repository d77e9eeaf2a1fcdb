using System.CommandLine;
using Slipway.Cli.Output;
using Slipway.Core.Files;

namespace Slipway.Cli.Commands;

/// <summary>Parsed options, settings and output of one command invocation.</summary>
public sealed record CommandContext(ParseResult Parsed, GlobalSettings Settings, CliOutput Output, CliEnvironment Environment)
{
    /// <summary>The secrets file of the cluster that the command opened; null if it opened none.</summary>
    internal string? SecretsPath { get; set; }

    public T? Get<T>(Option<T> option) => Parsed.GetValue(option);

    public T? Get<T>(Argument<T> argument) => Parsed.GetValue(argument);

    /// <summary>Resolves a path relative to the user's working folder, or with ~/ to their home folder.</summary>
    public string FullPath(string path) => UserPaths.Resolve(path, Environment.WorkingFolder, Environment.Variable("HOME"));
}
