using System.ComponentModel;
using System.Formats.Tar;
using CliWrap;
using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Installers.Effects;
using Slipway.Kubernetes;

namespace Slipway.Cli.Installers;

/// <summary>Runs Talos' imager: as a program, or as a container image.</summary>
/// <param name="Program">The absolute path of the imager or container engine. May be a bare name if the commands are only printed.</param>
internal sealed record Imager(string Program)
{
    public const string Variable = "SLIPWAY_IMAGER";

    private const string Image = "ghcr.io/siderolabs/imager";

    /// <summary>The imager's default directory for Secure Boot keys (Talos: pkg/imager/profile/input.go).</summary>
    private const string KeysInContainer = "/secureboot";

    private static readonly string[] s_engines = ["docker", "podman"];

    /// <summary>
    /// Disables SELinux labeling, which would deny the container access to the user's directories. The ':z' mount option would relabel them
    /// permanently, including the Secure Boot keys.
    /// </summary>
    private static readonly string[] s_run = ["run", "--rm", "-i", "--security-opt", "label=disable"];

    private static readonly string[] s_engineDownMessages =
    [
        "Cannot connect to the Docker daemon",
        "failed to connect to the docker API",
        "Cannot connect to Podman",
    ];

    public bool IsEngine => s_engines.Contains(Path.GetFileName(Program));

    /// <param name="given">Value of --imager, a path or a name; null to use <see cref="Variable"/> or search the PATH.</param>
    /// <param name="isPrinted">
    /// True if the commands are only printed. They may run on another machine, so the program need not exist here.
    /// </param>
    /// <returns>Null when none was found.</returns>
    public static Imager? Find(CommandContext context, string? given, bool isPrinted)
    {
        if ((given ?? context.Environment.Variable(Variable)) is not { Length: > 0 } name)
        {
            return s_engines.Prepend("imager").Select(Search).FirstOrDefault(found => found is not null);
        }

        var path = context.FullPath(name);
        if (File.Exists(path))
        {
            return new Imager(path);
        }

        if (Path.GetFileName(name) == name && Search(name) is { } program)
        {
            return program;
        }

        if (isPrinted)
        {
            return new Imager(name);
        }

        throw TextFiles.Bad(given is null ? Variable : "--imager", $"'{name}' was not found", "Talos' imager, docker or podman");

        Imager? Search(string tool) =>
            ToolLocator.Find(tool, Variable, ReadOtherVariable, AppContext.BaseDirectory) is { } found ? new Imager(found) : null;

        string? ReadOtherVariable(string key) => key == Variable ? null : context.Environment.Variable(key);
    }

    /// <param name="draft">A folder for unpacked extensions.</param>
    /// <param name="keys">The directory with the Secure Boot keys. It is passed to the imager only for Secure Boot images.</param>
    public ImagerRun Prepare(InstallerRequest request, string draft, string output, string keys)
    {
        var local = request.Extensions.Where(source => source.IsLocal).ToList();
        // The imager reads OCI layouts only from folders.
        var folders = local
            .Select((source, number) => Directory.Exists(source.Place) ? source.Place : $"{draft}/extension{number}")
            .ToList();
        List<string> mounts = [$"{output}:/out", .. folders.Select((folder, number) => $"{folder}:/extension{number}:ro")];
        if (request.Image.SecureBoot)
        {
            mounts.Add($"{keys}:{KeysInContainer}:ro");
        }

        return new ImagerRun(
            draft,
            output,
            [.. local.Zip(folders, (source, folder) => (source.Place, folder)).Where(pair => pair.Place != pair.folder)],
            IsEngine
                ? [.. s_run, .. mounts.SelectMany(mount => new[] { "-v", mount }), $"{Image}:{request.Image.Talos}", "-"]
                : ["-", "--output", output],
            request.ProfileText(
                source => IsEngine ? $"/extension{local.IndexOf(source)}" : folders[local.IndexOf(source)],
                IsEngine ? KeysInContainer : keys
            )
        );
    }

    /// <param name="note">Receives messages that say whether and why the installer is built.</param>
    /// <param name="line">Called for each line that the imager prints.</param>
    /// <returns>The path of the installer. An existing installer is replaced only after a complete build.</returns>
    public async Task<string> BuildAsync(
        InstallerRequest request,
        string target,
        string keys,
        Action<string> note,
        Action<string> line,
        CancellationToken cancellationToken
    )
    {
        var file = request.FileIn(target);
        try
        {
            var record = BuildRecord.Create(file, this, request, keys);
            if (record.IsUpToDate())
            {
                note($"{file} is up to date; to force a rebuild, delete it");
                return file;
            }

            if (File.Exists(file))
            {
                note($"replacing {file}; 'slipway up' then upgrades and reboots the nodes that run it");
            }

            var extensions = string.Join(", ", request.Extensions.Select(source => source.Name));
            note($"building for {string.Join(", ", request.Nodes)} with {extensions}");
            using var draft = BuildFolder.Create(file);
            var run = Prepare(request, draft.Path, $"{draft.Path}/out", keys);
            Directory.CreateDirectory(run.Output);
            foreach (var (archive, folder) in run.Unpacked)
            {
                await TarFile.ExtractToDirectoryAsync(archive, Directory.CreateDirectory(folder).FullName, false, cancellationToken);
            }

            await RunAsync(run.Arguments, run.Profile, line, cancellationToken);
            File.Move(ImageArchive.In(run.Output), file, overwrite: true);
            record.Write();
            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{file} cannot be written: {error.Message}", error)
            {
                Hint = "free disk space, or make that directory writable; the spec was not changed",
            };
        }
    }

    /// <summary>True for the message of a Docker or Podman client that cannot reach its engine.</summary>
    private static bool SaysEngineIsDown(string line) =>
        s_engineDownMessages.Any(message => line.Contains(message, StringComparison.Ordinal));

    private static string Advise(string lastLine) =>
        lastLine.Contains("permission denied", StringComparison.OrdinalIgnoreCase)
            ? "check that your user may run the imager, and that it may read the extensions and write to the output directory; 'ausearch "
                + "-m avc' shows denials of SELinux"
            : "the imager's output is above; it needs free disk space, and must reach the registries of the base installer and the "
                + "extensions";

    /// <param name="profile">Standard input of the imager.</param>
    /// <param name="line">Called for each line that the imager prints.</param>
    /// <exception cref="SlipwayException">The imager could not be started or failed.</exception>
    private async Task RunAsync(IReadOnlyList<string> arguments, string profile, Action<string> line, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var isEngineDown = false;
        var output = new ProgramOutput(OnLine, stop.Cancel);
        try
        {
            var result = await CliWrap
                .Cli.Wrap(Program)
                .WithArguments(arguments)
                .WithStandardInputPipe(PipeSource.FromString(profile))
                .WithStandardOutputPipe(output.Pipe)
                .WithStandardErrorPipe(output.Pipe)
                .WithValidation(CommandResultValidation.None)
                .ExecuteAsync(stop.Token);
            if (result.ExitCode != 0)
            {
                var advice = isEngineDown
                    ? $"start the engine; '{Path.GetFileName(Program)} info' shows whether it runs"
                    : Advise($"{output.Last}");
                throw new SlipwayException(FailureReason.Rejected, $"{Program} failed with exit code {result.ExitCode}: {output.Last}")
                {
                    Expected = "exit code 0",
                    Found = $"exit code {result.ExitCode}",
                    Hint = $"{advice}; the spec was not changed",
                };
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{Program} was stopped: its output was too long");
        }
        catch (Win32Exception error)
        {
            throw new SlipwayException(FailureReason.LocalState, $"could not start {Program}: {error.Message}", error)
            {
                Hint = $"name a working imager, docker or podman in {Variable}",
            };
        }

        void OnLine(string text)
        {
            isEngineDown |= IsEngine && SaysEngineIsDown(text);
            line(text);
        }
    }
}

/// <summary>One call of the imager.</summary>
/// <param name="Output">The directory to which the installer is written.</param>
/// <param name="Unpacked">Extensions that have to be unpacked first.</param>
/// <param name="Profile">The imager profile, passed on standard input.</param>
internal sealed record ImagerRun(
    string Draft,
    string Output,
    IReadOnlyList<(string Archive, string Folder)> Unpacked,
    IReadOnlyList<string> Arguments,
    string Profile
);
