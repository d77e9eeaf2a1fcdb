using System.Buffers.Text;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Cli.Input;

/// <summary>Reads files that may be encrypted with SOPS. Runs sops through pipes, so plaintext is never written to disk.</summary>
internal sealed partial class Sops(Func<string, string?> variable)
{
    private const string Variable = "SLIPWAY_SOPS";

    /// <summary>The exit code of sops when no available key can decrypt the file.</summary>
    private const int NoKey = 128;

    /// <summary>The timeout for one sops call, long enough to type a PIN or touch a hardware key.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Caches results and failures by ciphertext. Many nodes may use the same patch, and each sops call may contact a key service.
    /// </summary>
    private readonly ConcurrentDictionary<string, Lazy<string>> _decrypted = new(StringComparer.Ordinal);

    /// <summary>Warns if a new plaintext secrets file has a name that suggests encryption.</summary>
    public static void WarnIfNamedEncrypted(CliOutput output, string path)
    {
        if (Path.GetExtension(Path.GetFileNameWithoutExtension(path)) is ".sops" or ".enc")
        {
            output.Warn($"{path} is not encrypted yet; before you commit it, run: {SopsFile.WriteEncryptCommand(path)}");
        }
    }

    /// <summary>Reads a file named on the command line, decrypts it if needed, and prints any warning about it.</summary>
    public static async Task<string> ReadAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        List<Diagnostic> findings = [];
        var text = new Sops(context.Environment.Variable).Read(name, await TextFiles.ReadAsync(context, name, cancellationToken), findings);
        DiagnosticsView.Write(context.Output, findings);
        return text;
    }

    /// <summary>Returns the shell command that prints what <see cref="Read"/> returns for an encrypted file.</summary>
    public static string WriteDecryptCommand(string file, string text) =>
        $"sops decrypt {(FindWrapped(SopsFile.ReadDocuments(text)) is not null ? "--extract '[\"data\"]' " : "")}" + ShellText.Quote(file);

    /// <inheritdoc cref="SopsReader"/>
    public string Read(string file, string text, ICollection<Diagnostic> findings)
    {
        if (PlainSecrets.FindLeftBySops(file, text) is { } warning && !findings.Contains(warning))
        {
            findings.Add(warning);
        }

        // Unwrap plaintext too, because the output of 'sops decrypt' can still have the 'data' wrapper.
        return SopsFile.IsEncrypted(text) ? _decrypted.GetOrAdd(text, _ => new(() => Decrypt(file, text))).Value : Unwrap(text);
    }

    /// <summary>
    /// Encrypts a text for the same recipients as another file, using that file's rule in .sops.yaml or else its age recipients.
    /// </summary>
    /// <param name="model">The full path of the other file.</param>
    /// <exception cref="SlipwayException">sops is missing, fails or times out.</exception>
    public string EncryptLike(string model, string modelText, string text)
    {
        // Encrypt as one binary value to preserve every byte. Before sops 3.12, a rule in .sops.yaml can leave even that value in
        // plaintext, so the result is checked.
        string[] arguments = ["--encrypt", "--input-type", "binary", "--output-type", "yaml", "--filename-override", model];
        var result = Run(model, arguments, text, Path.GetDirectoryName(model));
        var recipients = AgeRecipient().Matches(modelText).Select(match => match.Groups[1].Value).Distinct().ToList();
        // Fall back to the file's age recipients only if it has no key groups. Key groups require several keys together, whereas a flat
        // recipient list lets each key decrypt alone.
        if (!result.IsSuccess && recipients.Count > 0 && !modelText.Contains("key_groups:", StringComparison.Ordinal))
        {
            result = Run(model, ["--config", "/dev/null", .. arguments, "--age", string.Join(',', recipients)], text);
        }

        return result.IsSuccess && FindWrapped(SopsFile.ReadDocuments(result.StandardOutput)) is { } data && SopsFile.IsCiphertext(data)
            ? result.StandardOutput
            : throw new SlipwayException(FailureReason.BadInput, $"sops could not encrypt a config patch that contains values from {model}")
            {
                Hint = "nothing was written; give that file a rule in .sops.yaml that has only path_regex and your keys",
            };
    }

    /// <summary>Extracts the content from the 'data' key, under which sops stores a file that it encrypted without parsing.</summary>
    private static string Unwrap(string text) =>
        WrapperKey().IsMatch(text) && FindWrapped(YamlText.Load("", SopsFile.AsYaml(text), [])) is { } content
            ? Unwrap(ReadContent(content))
            : text;

    /// <summary>Decodes a wrapped file like a plain one. sops prints content that is not UTF-8, such as UTF-16, in base64.</summary>
    private static string ReadContent(YamlNode content)
    {
        var text = content.Text() ?? ConfigWriter.WriteFlow(content);
        var isBinary = content.Tag == "tag:yaml.org,2002:binary" && Base64.IsValid(text);
        return isBinary ? RegularFile.Decode(Convert.FromBase64String(text)) : text.TrimStart('\uFEFF');
    }

    private static YamlNode? FindWrapped(IReadOnlyList<YamlNode> documents) =>
        documents is [YamlMappingNode { Children.Count: 1 } map] ? map.Find("data") : null;

    private string Decrypt(string file, string text)
    {
        var format = SopsFile.IsJson(text) ? "json" : "yaml";
        // Request YAML for a wrapped file, because JSON output would lose bytes that are not valid UTF-8.
        var outputFormat = FindWrapped(SopsFile.ReadDocuments(text)) is YamlScalarNode ? "yaml" : format;
        var result = Run(file, ["--decrypt", "--input-type", format, "--output-type", outputFormat], text);
        if (result.IsSuccess)
        {
            // The result may still be encrypted, because in binary mode sops encrypts an encrypted file again without warning.
            var plain = Unwrap(SopsFile.AsYaml(result.StandardOutput));
            return plain.Length > 0
                ? Read(file, plain, [])
                : throw new SlipwayException(FailureReason.BadInput, $"{file} is empty after its decryption") { Hint = "restore it" };
        }

        var details = $"'sops decrypt {ShellText.Quote(file)} > /dev/null' shows the details";
        throw new SlipwayException(FailureReason.BadInput, $"sops could not decrypt {file}")
        {
            // Do not include the messages of sops: they may quote the file, and other people can read the daemon's log.
            Found = result.ExitCode == NoKey ? "no matching key" : $"exit code {result.ExitCode}",
            Hint =
                result.ExitCode == NoKey
                    ? $"give this process the key, for example in SOPS_AGE_KEY_FILE; {details}"
                    : $"restore the file if it was edited without sops; {details}",
        };
    }

    /// <param name="folder">The working directory, from which sops searches upwards for .sops.yaml.</param>
    private BufferedCommandResult Run(string file, string[] arguments, string input, string? folder = null)
    {
        const string Install = $"install sops, or set {Variable} to its path";
        var program = ToolLocator.Find("sops", Variable, variable, AppContext.BaseDirectory)
            ?? throw new SlipwayException(FailureReason.BadInput, $"{file} is encrypted by SOPS, and sops was not found")
            {
                Hint = Install,
            };
        using var limit = new CancellationTokenSource(s_timeout);
        var text = new StringBuilder();
        var isTooLong = false;
        var output = new ProgramOutput(
            line => text.Append(line).Append('\n'),
            () =>
            {
                isTooLong = true;
                limit.Cancel();
            }
        );
        try
        {
            var result = CliWrap
                .Cli.Wrap(program)
                .WithArguments([.. arguments, "/dev/stdin"])
                .WithWorkingDirectory(folder ?? ".")
                .WithStandardInputPipe(PipeSource.FromBytes(Encoding.UTF8.GetBytes(input)))
                .WithValidation(CommandResultValidation.None)
                .WithStandardOutputPipe(output.Pipe)
                // Without a reader, a message would end sops with SIGPIPE.
                .WithStandardErrorPipe(PipeTarget.ToStream(Stream.Null))
                .ExecuteAsync(limit.Token)
                .GetAwaiter()
                .GetResult();

            // The program may have ended before it could be stopped.
            limit.Token.ThrowIfCancellationRequested();
            return new(result.ExitCode, result.StartTime, result.ExitTime, text.ToString(), standardError: "");
        }
        catch (OperationCanceledException) when (isTooLong)
        {
            throw new SlipwayException(FailureReason.BadInput, $"sops printed more than {ProgramOutput.Most:N0} characters for {file}")
            {
                Hint = "is this the right file?",
            };
        }
        catch (Win32Exception error)
        {
            throw new SlipwayException(FailureReason.BadInput, $"could not start {program} for {file}", error) { Hint = Install };
        }
        catch (OperationCanceledException)
        {
            throw new SlipwayException(FailureReason.TimedOut, $"sops did not finish with {file} within {s_timeout.TotalMinutes} minutes")
            {
                Hint = "check that its key service responds, and that it does not wait for a passphrase",
            };
        }
    }

    [GeneratedRegex(@"^[ \t{]*""?data""?\s*:", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex WrapperKey();

    [GeneratedRegex(@"^[ -]+recipient: (age1\w+|ssh-\w+ \S+)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex AgeRecipient();
}
