using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Preparing;
using Slipway.Core.Proxies;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Connections;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Composition;

/// <summary>The text of a spec, and how a <see cref="ClusterSession"/> uses it.</summary>
public sealed record SpecInput
{
    /// <summary>Path of the spec as the user wrote it, for findings.</summary>
    public required string File { get; init; }

    public required string Text { get; init; }

    /// <summary>The parsed <see cref="Text"/>, if already available.</summary>
    public SpecResult? Read { get; init; }

    /// <summary>The base directory for relative paths in the spec.</summary>
    public required string Folder { get; init; }

    /// <summary>The directory that contains each cluster's state directory.</summary>
    public required string StateFolder { get; init; }

    public RunOptions Options { get; init; } = new();

    /// <summary>The timeout for one read request to a node or to Kubernetes; null for the defaults.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    public ProxySettings Proxy { get; init; } = ProxySettings.None;

    /// <summary>The Talos endpoints that proxy calls to nodes that cannot be reached directly. Empty means the control planes.</summary>
    public IReadOnlyList<TalosEndpoint> Endpoints { get; init; } = [];

    /// <summary>The clock, which is virtual for a simulated cluster.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Changes the spec before it is used.</summary>
    public Func<ClusterSpec, ClusterSpec> Place { get; init; } = spec => spec;

    /// <inheritdoc cref="SpecFolder.OnFile"/>
    internal Action<string>? OnFile { get; init; }

    /// <inheritdoc cref="SpecFolder.OnSecrets"/>
    internal Action<IEnumerable<Sensitive>>? OnSecrets { get; init; }

    internal Sops Sops { get; init; } = new(Environment.GetEnvironmentVariable);

    /// <summary>True to skip decrypting the secrets file. Only valid for commands that merely validate.</summary>
    internal bool SkipsEncryptedSecrets { get; init; }

    /// <summary>
    /// True to treat keys that SOPS left in plaintext as an error. Only 'validate' sets this, because such secrets still work.
    /// </summary>
    internal bool RejectsPlainKeys { get; init; }

    /// <summary>True for a command that only validates: it sends no config and saves no secrets.</summary>
    public bool IsCheck { get; private init; }

    /// <summary>Kinds of keys to generate when there is no secrets file.</summary>
    public SecretsOptions NewSecrets { get; init; } = SecretsOptions.Default;

    /// <summary>Returns a copy for a command that only validates. If the secrets file is missing, throwaway keys are used.</summary>
    public SpecInput ForCheck() => this with { IsCheck = true, NewSecrets = SecretsOptions.ThrowAway };

    internal string FullPath => Path.Combine(Folder, Path.GetFileName(File));

    /// <summary>Creates the reader of the files that the spec names.</summary>
    internal SpecFolder OpenFolder() =>
        new(File, Folder)
        {
            OnFile = OnFile,
            OnSecrets = OnSecrets,
            Sops = Sops.Read,
        };

    /// <summary>Reads the spec that -f names.</summary>
    /// <exception cref="BadInputException">The file cannot be read.</exception>
    public static async Task<SpecInput> ReadAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var file = context.Settings.File ?? GlobalOptions.DefaultFile;
        if (context.Settings.File is null && !System.IO.File.Exists(context.FullPath(file)))
        {
            throw TextFiles.Bad(file, "file not found", null, $"name the spec with -f, or {SuggestNewSpec(context)}");
        }

        var text = await TextFiles.ReadAsync(context, file, cancellationToken);
        if (context.Settings.File is null && text.Length == 0)
        {
            throw TextFiles.Bad(file, "the file is empty", "a cluster spec", SuggestNewSpec(context));
        }

        if (MachineConfigFiles.IsConfig(text))
        {
            var hint =
                context.Parsed.CommandResult.Command.Name == "validate"
                    ? MachineConfigFiles.SuggestValidation(file)
                    : $"'slipway config validate' checks such a file; if you have no spec, {SuggestNewSpec(context)}";
            throw TextFiles.Bad(file, "this is a Talos machine config", "a cluster spec", hint);
        }

        var piped = file == TextFiles.StandardInput;
        return new SpecInput
        {
            File = piped ? "<stdin>" : file,
            Text = text,
            OnSecrets = context.Output.Redactor.Register,
            Folder = piped ? context.Environment.WorkingFolder : Path.GetDirectoryName(context.FullPath(file))!,
            StateFolder = StateFolders.Find(context).Path,
            Time = context.Environment.Time,
            RequestTimeout = RequestTimeoutSetting.Read(context),
            Proxy = ProxySettings.FromEnvironment(context.Environment.Variable),
            Sops = new(context.Environment.Variable),
            Endpoints = AddressLists.ReadEndpoints(context),
        };
    }

    private static string SuggestNewSpec(CommandContext context)
    {
        const string Draft = "draft one with 'slipway init --nodes …'";
        if (TalosconfigNodes.FindDefaultPath(context) is { } path)
        {
            return $"run 'slipway import' to write one for the cluster of {path}; for machines in maintenance mode, {Draft}";
        }

        // A talosconfig in the working directory may come from 'talosctl gen config' and have no addresses, so the hint includes -n.
        return System.IO.File.Exists(context.FullPath("talosconfig"))
            ? "run 'slipway import --talosconfig talosconfig -n CONTROL-PLANE --dir cluster' to write one; for "
                + $"machines in maintenance mode, {Draft}"
            : $"{Draft}; for a cluster that is already running, use 'slipway import'";
    }
}
