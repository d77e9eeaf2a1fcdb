using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;

namespace Slipway.Cli.Commands.Access;

/// <summary>Writes an access file (talosconfig or kubeconfig); replaces an existing file only with --force.</summary>
internal sealed class AccessFile
{
    private readonly string _name;
    private readonly Argument<string> _path;
    private readonly Option<bool> _force = new("--force") { Description = "replace an existing file" };

    public AccessFile(string name, Command command)
    {
        _name = name;
        _path = new Argument<string>("path") { Description = "output file, or - for standard output", DefaultValueFactory = _ => name };
        command.Arguments.Add(_path);
        command.Options.Add(_force);
    }

    /// <summary>The path as the user wrote it.</summary>
    public string PathOf(CommandContext context) => context.Get(_path)!;

    /// <summary>
    /// Returns the path of the talosconfig to read: the given path, or else $TALOSCONFIG, ./talosconfig or talosctl's default file.
    /// </summary>
    public string ExistingPathOf(CommandContext context) =>
        context.Parsed.GetResult(_path) is { Implicit: false } ? PathOf(context)
        : context.Environment.Variable("TALOSCONFIG") is { Length: > 0 } named ? named
        : File.Exists(context.FullPath(PathOf(context))) ? PathOf(context)
        : TalosconfigNodes.FindDefaultPath(context) ?? PathOf(context);

    public int Write(CommandContext context, Sensitive content)
    {
        var given = context.Get(_path)!;
        if (given == TextFiles.StandardInput)
        {
            context.Output.Reveal(content);
            return ExitCodes.Ok;
        }

        var path = context.FullPath(given);
        if (FileStatus.IsSpecial(path))
        {
            throw TextFiles.Bad(given, "this is a link, a directory or a device", null, "name a regular file, or - for standard output");
        }

        if (context.Get(_force))
        {
            SecretFiles.Replace(path, content);
        }
        else
        {
            SecretFiles.Create(path, content);
        }

        context.Output.Write("AccessFile", new WrittenFile(path), $"{path}: {_name}, mode 0600");

        return ExitCodes.Ok;
    }

    /// <summary>Throws when the secrets file is missing: a certificate from new random secrets would give no access.</summary>
    public static void RequireSecrets(ClusterSession session)
    {
        if (!File.Exists(session.Desired.SecretsPath))
        {
            throw new SlipwayException(FailureReason.BadInput, $"file not found: {session.Desired.SecretsPath}")
            {
                Expected = "the cluster's secrets file",
                Step = MissingSecrets.StepUnlessNew,
            };
        }
    }

    internal sealed record WrittenFile(string Path);
}
