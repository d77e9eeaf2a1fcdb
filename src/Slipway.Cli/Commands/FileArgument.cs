using System.CommandLine;
using Slipway.Cli.Completion;

namespace Slipway.Cli.Commands;

/// <summary>A path that the shell completes to files with certain extensions.</summary>
internal sealed class FileArgument : Argument<string>
{
    public FileArgument(string name, string description, string[] extensions)
        : base(name)
    {
        Description = description;
        CompletionSources.Add(FileCompletions.Source(extensions));
    }
}
