using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Input;

/// <summary>Decrypts secrets through the sops program. Both texts go through pipes, so the plain one reaches no disk.</summary>
internal sealed partial class Sops(Func<string, string?> variable)
{
    private const string Variable = "SLIPWAY_SOPS";

    /// <summary>The exit code of sops when none of its keys fits.</summary>
    private const int NoKey = 128;

    /// <summary>Long enough to type a PIN or touch a hardware key.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    /// <summary>Warns about new secrets whose name says that they are encrypted.</summary>
    public static void WarnIfNamedEncrypted(CliOutput output, string path)
    {
        if (Path.GetExtension(Path.GetFileNameWithoutExtension(path)) is ".sops" or ".enc")
        {
            output.Warn($"{path} is not encrypted yet; before you commit it, run: sops encrypt --in-place {ShellText.Quote(path)}");
        }
    }

    /// <summary>Returns a text that SOPS has not encrypted as it is.</summary>
    /// <exception cref="SlipwayException">sops is missing, fails or does not end.</exception>
    public string Decrypt(string file, string text)
    {
        if (!SopsFile.IsEncrypted(text))
        {
            return text;
        }

        var result = Run(file, text);
        if (result.IsSuccess)
        {
            return result.StandardOutput;
        }

        var details = $"'sops decrypt {ShellText.Quote(file)} > /dev/null' shows the details";
        throw new SlipwayException(FailureReason.BadInput, $"sops could not decrypt {file}")
        {
            // Its own messages may quote the file, and the daemon's log has other readers.
            Found = result.ExitCode == NoKey ? "no key that fits" : $"exit code {result.ExitCode}",
            Hint =
                result.ExitCode == NoKey
                    ? $"give this process the key, for example in SOPS_AGE_KEY_FILE; {details}"
                    : $"restore the file if it was edited without sops; {details}",
        };
    }

    private BufferedCommandResult Run(string file, string text)
    {
        const string Install = $"install sops, or set {Variable} to its path";
        var program = ToolLocator.Find("sops", Variable, variable, AppContext.BaseDirectory)
            ?? throw new SlipwayException(FailureReason.BadInput, $"{file} is encrypted by SOPS, and sops was not found")
            {
                Hint = Install,
            };
        var format = text.TrimStart() switch
        {
            var start when WholeFile().IsMatch(start) => "binary",
            ['{', ..] => "json",
            _ => "yaml",
        };
        using var limit = new CancellationTokenSource(s_timeout);
        try
        {
            return CliWrap
                .Cli.Wrap(program)
                .WithArguments(["--decrypt", "--input-type", format, "--output-type", format == "json" ? "yaml" : format, "/dev/stdin"])
                .WithStandardInputPipe(PipeSource.FromBytes(Encoding.UTF8.GetBytes(text)))
                .WithValidation(CommandResultValidation.None)
                .ExecuteBufferedAsync(Encoding.UTF8, limit.Token)
                .GetAwaiter()
                .GetResult();
        }
        catch (Win32Exception error)
        {
            throw new SlipwayException(FailureReason.BadInput, $"could not start {program} to decrypt {file}", error) { Hint = Install };
        }
        catch (OperationCanceledException)
        {
            throw new SlipwayException(FailureReason.TimedOut, $"sops did not decrypt {file} within {s_timeout.TotalMinutes} minutes")
            {
                Hint = "check that its key service answers, and that it does not wait for a passphrase",
            };
        }
    }

    /// <summary>Matches a file that sops encrypted as one value, as it does for an unknown extension such as .enc.</summary>
    [GeneratedRegex(@"\A\{\s*""data""\s*:", RegexOptions.CultureInvariant)]
    private static partial Regex WholeFile();
}
