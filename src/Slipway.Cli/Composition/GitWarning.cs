using Slipway.Cli.Commands;
using Slipway.Core.Files;

namespace Slipway.Cli.Composition;

/// <summary>Warns of a file with secrets that could not be kept out of git.</summary>
internal static class GitWarning
{
    public static void Print(CommandContext context, string path)
    {
        if (GitIgnore.IsMissing(path))
        {
            context.Output.Warn($"{path} holds secrets and could not be added to the .gitignore in its directory; keep it out of git");
        }
    }
}
