using System.CommandLine;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Preparing;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Commands;

/// <summary>Command-line options of a rehearsal and their interpretation.</summary>
internal sealed class RehearseOptions
{
    private readonly Option<int> _controlPlanes = new("--control-planes")
    {
        Description = "number of control planes",
        DefaultValueFactory = _ => 3,
    };

    private readonly Option<int> _workers = new("--workers") { Description = "number of workers", DefaultValueFactory = _ => 2 };

    private readonly Option<string[]> _talos = new("--talos-version")
    {
        Description =
            $"Talos version of the machines, {TalosRelease.SupportedRange} (default v1.13.9), or NODE=VERSION for one machine; repeatable",
        HelpName = "version|node=version",
    };

    private readonly Option<string> _kubernetes = new("--kubernetes-version")
    {
        Description = "Kubernetes version",
        DefaultValueFactory = _ => "v1.34.1",
    };

    private readonly Option<string?> _chart = new("--chart")
    {
        Description =
            "Cilium chart, as a directory or .tgz file; with -f, its version must match the spec's; without -f, it must be 1.16.19 "
            + "(default: a small stub)",
        HelpName = "path",
        CompletionSources = { FileCompletions.Source(".tgz") },
    };

    private readonly Option<string?> _secrets = new("--secrets")
    {
        Description = "secrets file from 'slipway secrets generate' (default: new secrets)",
        HelpName = "path",
        CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
    };

    private readonly Option<string[]> _faults = new("--fault")
    {
        Description =
            $"fault to simulate; repeatable. The forms are {FaultText.Forms}. In cut-before and cut-after, METHOD is a Talos API method, "
            + "such as Bootstrap. Its first K calls succeed, and the next N lose their connection. A suffix such as !cilium delays the "
            + "fault until that phase of the run",
        HelpName = "fault",
    };

    private readonly Option<string[]> _kinds = new("--machine")
    {
        Description = $"hardware variant to simulate: {string.Join(", ", MachineKind.All.Keys)}; or NODE=KIND for one machine; repeatable",
        HelpName = "kind|node=kind",
    };

    private readonly Option<string?> _agent = new("--agent")
    {
        Description =
            $"path of a real XDP filter agent to run on each machine that has the filter; requires root. The default is {BuiltAgent} if "
            + "that file and the compiled filter exist, you are root, and you do not pass --verify",
        HelpName = "path",
        CompletionSources = { FileCompletions.Source("") },
    };

    private readonly Option<string> _object = new("--object")
    {
        Description = "compiled XDP filter for the agent",
        HelpName = "path",
        DefaultValueFactory = _ => "artifacts/bpf/solana_xdp.bpf.o",
        CompletionSources = { FileCompletions.Source(".o") },
    };

    /// <summary>The output path of image/build.sh.</summary>
    private const string BuiltAgent = "artifacts/agent/xdp-agent";

    public Option<string?> Folder { get; } =
        new("--dir")
        {
            Description = "directory for cluster.yaml, the secrets and the journal (default: a temporary directory)",
            HelpName = "directory",
            CompletionSources = { FileCompletions.Folders },
        };

    public Option<bool> Keep { get; } =
        new("--keep") { Description = "keep the cluster running until Ctrl-C, to use it with kubectl, helm and talosctl" };

    public Option<bool> Blank { get; } =
        new("--blank") { Description = "only start machines in maintenance mode, and print a 'slipway init' command for them" };

    public Option<bool> Verify { get; } =
        new("--verify")
        {
            Description = "give the spec's validators throwaway keys, and finish by checking the success criteria of 'slipway verify'",
        };

    public Option<string?> PowerOn { get; } =
        new(PowerSwitch.Option)
        {
            Description = "power on a simulated machine of the rehearsal that is running in the current directory or in --dir",
            HelpName = "name|address",
        };

    public IEnumerable<Option> All =>
        [
            _controlPlanes,
            _workers,
            _talos,
            _kubernetes,
            _chart,
            _secrets,
            _faults,
            _kinds,
            _agent,
            _object,
            Folder,
            Keep,
            Blank,
            Verify,
            PowerOn,
        ];

    /// <exception cref="BadInputException">A version or a fault is invalid.</exception>
    public RehearsalOptions Rehearsal(CommandContext context, string folder) =>
        new()
        {
            ControlPlanes = context.Get(_controlPlanes),
            Workers = context.Get(_workers),
            Talos = MachineVersions.Read(context.Get(_talos)).Talos,
            TalosByNode = MachineVersions.Read(context.Get(_talos)).ByNode,
            Kubernetes = Version(context, _kubernetes),
            Faults = Faults(context),
            Kinds = [.. (context.Get(_kinds) ?? []).SelectMany(value => value.Split(',')).Select(ReadKind)],
            Filter = true,
            // If the generated spec remains after this command, scripts may edit it, so it sets the XDP filter to observe mode instead of
            // guard mode.
            GuardsFloods = context.Get(Folder) is null && !context.Get(Keep) && !context.Get(Blank),
            // Omit the gossip ports for blank machines: 'init' writes the ports, and scripts that use the generated spec append a
            // 'policies' key themselves.
            OpensGossip = !context.Get(Blank),
            // Omit the CPU layout if the spec may be edited or other images may be used, because the layout requires specific kernel
            // arguments in the installer.
            HasCpuLayout =
                context.Get(Folder) is null
                && !context.Get(Blank)
                && context.Get(_faults) is null or []
                && context.Get(_talos) is null or [],
            OtherSpec = context.Get(Blank) ? context.FullPath(GlobalOptions.DefaultFile) : null,
            Agent = Agent(context),
            RequestTimeout = RequestTimeoutSetting.Read(context),
            Time = VirtualClock.Leaping(),
            LedgerPath = Path.Combine(folder, "ledger.ndjson"),
        };

    /// <summary>Returns the real agent to run; null to use the simulated agent.</summary>
    private AgentProgram? Agent(CommandContext context)
    {
        var given = context.Get(_agent);
        var agent = context.FullPath(given ?? BuiltAgent);
        var filter = context.FullPath(context.Get(_object)!);
        if (given is null)
        {
            // On a simulated machine, a real agent receives no packets or stake data, so there would be nothing to verify.
            return !context.Get(Verify) && Environment.IsPrivilegedProcess && File.Exists(agent) && File.Exists(filter)
                ? new AgentProgram { Agent = agent, Filter = filter }
                : null;
        }

        return !Environment.IsPrivilegedProcess
                ? throw TextFiles.Bad(
                    "--agent",
                    "the agent needs root to load programs into the kernel",
                    "root",
                    "without --agent a simulated agent is used"
                )
            : !File.Exists(agent) ? throw TextFiles.Bad("--agent", $"file not found: {agent}", "xdp-agent", "build it with image/build.sh")
            : !File.Exists(filter)
                ? throw TextFiles.Bad("--object", $"file not found: {filter}", "a BPF object", "build it with bpf/build.sh")
            : new AgentProgram { Agent = agent, Filter = filter };
    }

    /// <summary>Returns the chart from --chart; null to use the spec's chart.</summary>
    /// <exception cref="BadInputException">The path does not exist.</exception>
    public ChartSource? Chart(CommandContext context) =>
        context.Get(_chart) switch
        {
            null => null,
            { } path when Directory.Exists(context.FullPath(path)) => new ChartSource(ChartSourceKind.Folder, context.FullPath(path)),
            { } path when File.Exists(context.FullPath(path)) => new ChartSource(ChartSourceKind.Archive, context.FullPath(path)),
            { } path => throw TextFiles.Bad("--chart", $"file not found: {path}", "a directory or .tgz file", null),
        };

    /// <summary>Returns the content of the --secrets file, without decrypting it; null if the option is not given.</summary>
    /// <exception cref="SlipwayException">The file is missing, is unreadable or does not contain cluster secrets.</exception>
    public Sensitive? Secrets(CommandContext context)
    {
        if (context.Get(_secrets) is not { } path)
        {
            return null;
        }

        var (content, _) = SecretFiles.Read(context.FullPath(path), PlainSecrets.IsSafelyEncrypted);
        SpecFolder.ThrowIfErrors(SecretsYaml.Read(path, new Sops(context.Environment.Variable).Read(path, content.Reveal(), [])).Findings);
        return content;
    }

    private static ReleaseVersion Version(CommandContext context, Option<string> option) =>
        ReleaseVersion.TryParse(context.Get(option), out var version)
            ? version
            : throw TextFiles.Bad(option.Name, $"'{context.Get(option)}' is not a version", "one such as v1.34.1", null);

    private MachineKind ReadKind(string text)
    {
        var kind = text.Split('=', 2) is [var node, var name] ? new MachineKind(name, node) : new MachineKind(text);
        return MachineKind.All.ContainsKey(kind.Name)
            ? kind
            : throw TextFiles.Bad(_kinds.Name, $"unknown kind of machine '{kind.Name}'", string.Join(", ", MachineKind.All.Keys), null);
    }

    private List<Fault> Faults(CommandContext context)
    {
        try
        {
            List<Fault> faults = [.. (context.Get(_faults) ?? []).Select(FaultText.Parse)];
            var unknown = faults.FirstOrDefault(fault => fault.Phase is { } phase && !Runner.PhaseIds.Contains(phase));
            return unknown is null
                ? faults
                : throw TextFiles.Bad("--fault", $"unknown phase '{unknown.Phase}'", string.Join(", ", Runner.PhaseIds), null);
        }
        catch (FormatException error)
        {
            throw TextFiles.Bad("--fault", error.Message, null, null);
        }
    }
}

/// <summary>The Talos versions of rehearsed machines: a default, and overrides for individual nodes.</summary>
internal sealed record MachineVersions(ReleaseVersion Talos, IReadOnlyDictionary<string, ReleaseVersion> ByNode)
{
    private const string Option = "--talos-version";

    private static readonly ReleaseVersion s_default = new(1, 13, 9);

    /// <summary>Parses values such as <c>v1.13.9</c> and <c>cp1=v1.10.9</c>, given separately or separated by commas.</summary>
    /// <exception cref="BadInputException">A value is not a version, or two values apply to the same machines.</exception>
    public static MachineVersions Read(IEnumerable<string>? given)
    {
        ReleaseVersion? all = null;
        var byNode = new Dictionary<string, ReleaseVersion>(StringComparer.Ordinal);
        foreach (var word in (given ?? []).SelectMany(value => value.Split(',')))
        {
            var (node, text) = word.Split('=', 2) is [var name, var rest] ? (name.Trim(), rest.Trim()) : (null, word.Trim());
            if (node == "" || !ReleaseVersion.TryParse(text, out var version))
            {
                throw TextFiles.Bad(
                    Option,
                    $"'{word}' is not a version",
                    "one such as v1.13.9 for all machines, or cp1=v1.10.9 for one",
                    null
                );
            }

            if (node is null ? all is not null : !byNode.TryAdd(node, version))
            {
                throw TextFiles.Bad(Option, $"there are two versions for {(node is null ? "all machines" : node)}", "one", null);
            }

            if (node is null)
            {
                all = version;
            }
        }

        return new MachineVersions(all ?? s_default, byNode);
    }
}
