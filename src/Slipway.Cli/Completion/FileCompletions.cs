using System.CommandLine.Completions;
using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Completion;

/// <summary>Completes names of files and folders relative to the working folder.</summary>
public static class FileCompletions
{
    private const int Max = 200;

    public static IEnumerable<CompletionItem> Folders(CompletionContext context) => Entries(context, []);

    /// <summary>Folders, and files that end in one of <paramref name="extensions"/>.</summary>
    public static Func<CompletionContext, IEnumerable<CompletionItem>> Source(params string[] extensions) =>
        context => Entries(context, extensions);

    private static IEnumerable<CompletionItem> Entries(CompletionContext context, string[] extensions)
    {
        // The library also calls this to print help, where file names would be noise.
        if (ReferenceEquals(context, CompletionContext.Empty))
        {
            return [];
        }

        var word = TypedLine.Decode(context.WordToComplete);
        // Patches may be written as @file; the @ is not part of the path.
        var sign = word.StartsWith('@') ? "@" : "";
        var path = word[sign.Length..];
        var slash = path.LastIndexOf('/');
        var (typed, start) = slash < 0 ? ("", path) : (path[..(slash + 1)], path[(slash + 1)..]);
        try
        {
            return
            [
                .. new DirectoryInfo(UserPaths.Resolve(typed, Environment.CurrentDirectory))
                    .EnumerateFileSystemInfos()
                    .Where(entry =>
                        entry.Name.StartsWith(start, StringComparison.Ordinal) && (start.Length > 0 || !entry.Name.StartsWith('.'))
                    )
                    .Where(entry => entry is DirectoryInfo || extensions.Contains(entry.Extension, StringComparer.OrdinalIgnoreCase))
                    .Select(entry => sign + typed + entry.Name + (entry is DirectoryInfo ? "/" : ""))
                    .Order(StringComparer.Ordinal)
                    .Take(Max)
                    .Select(name => new CompletionItem(TypedLine.Encode(name))),
            ];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or BadInputException)
        {
            return [];
        }
    }
}
