using System.Text;
using Slipway.Cli.Commands;
using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Input;

/// <summary>Reads files named on the command line. Errors name the file as the user wrote it.</summary>
public static class TextFiles
{
    public const string StandardInput = "-";

    /// <exception cref="BadInputException">The file is missing, not a regular file, too large or not readable.</exception>
    public static async Task<string> ReadAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        if (name == StandardInput)
        {
            return await ReadInputAsync(context.Environment.In, cancellationToken);
        }

        try
        {
            return RegularFile.ReadText(context.FullPath(name));
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Bad(name, "file not found", null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw Bad(name, $"cannot be read: {error.Message}", null);
        }
    }

    private static async Task<string> ReadInputAsync(TextReader input, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        var buffer = new char[16 * 1024];
        for (int read; (read = await input.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            text.Append(buffer, 0, read);
            if (text.Length > RegularFile.LargestText)
            {
                throw Bad("<stdin>", "standard input is too long", $"at most {RegularFile.LargestText:N0} characters");
            }
        }

        return text.ToString();
    }

    public static BadInputException Bad(string name, string message, string? expected, string? hint = null) =>
        new([Diagnostic.ForFile(name, message, expected, hint)]);
}
