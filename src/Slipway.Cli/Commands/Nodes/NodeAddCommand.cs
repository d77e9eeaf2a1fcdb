using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Editing;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeAddCommand : SlipwayCommand
{
    private readonly Argument<string> _nodes = new("address")
    {
        Description = "addresses, ranges or DNS names of machines in maintenance mode",
        HelpName = "10.0.0.22-23",
    };

    private readonly Option<string?> _name = new("--name")
    {
        Description = "name of the node (default: the next unused name)",
        HelpName = "worker3",
    };

    private readonly Option<bool> _controlPlane = new("--control-plane") { Description = "add control planes instead of workers" };

    private readonly Option<string?> _profile = new("--profile")
    {
        Description =
            "a profile in the spec, a validator client such as agave, or none; for a client, each worker gets a profile that fits its "
            + "hardware (default: the profile of another worker, if it fits)",
        HelpName = "name",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "print the new entries without changing the spec" };

    public NodeAddCommand()
        : base("add", "Add machines in maintenance mode to the spec. Existing entries are not changed")
    {
        Arguments.Add(_nodes);
        AddOptions(_name, _controlPlane, _profile, _dryRun);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node add 10.0.0.22", "add a worker to cluster.yaml; 'slipway up' then installs it"),
        new("slipway node add 10.0.0.14-15 --control-plane --dry-run", "print the entries for two more control planes"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var spec = SpecReader.ReadForInstallers(input.File, input.Text) is { Spec: { } read }
            ? read
            : throw Findings(input.File, input.Text);
        var addresses = NodeRange.Expand(context.Get(_nodes)!);
        var role = context.Get(_controlPlane) ? NodeRole.ControlPlane : NodeRole.Worker;
        var names =
            context.Get(_name) is not { } name ? NodeDraft.NextNames(spec, role, addresses.Count)
            : addresses.Count == 1 ? [name]
            : throw TextFiles.Bad("--name", $"one name for {addresses.Count} machines", "one machine");
        var machines = await MaintenanceSurvey.RunAsync(addresses, context, cancellationToken);
        ThrowIfNotBlank(machines);
        ThrowIfKnown(spec, machines);
        var nodes = machines
            .Select((machine, index) => (machine with { Seen = machine.Seen with { Name = names[index] } }).ToDraft(addresses[index], role))
            .ToList();
        nodes.ForEach(node => MaintenanceSurvey.WarnAboutLosses(context, node, spec));
        var profiles = new AddedProfiles(spec, nodes, context.Get(_profile));
        var stanza = NodeDraft.WriteWithProfiles(spec, nodes, profiles.Choose);
        var newProfiles = profiles.WriteMissing();
        var text = NodeStanzas.With(input.File, input.Text, stanza);
        if (text is not null && newProfiles is not null)
        {
            text = ProfileStanzas.Add(input.File, text, newProfiles);
        }

        if (text is not null && SpecReader.ReadForInstallers(input.File, text).Spec is null)
        {
            throw Findings(input.File, text);
        }

        var isWritten = text is not null && !context.Get(_dryRun) && context.Settings.File != TextFiles.StandardInput;
        if (isWritten)
        {
            new SpecEdit(context.FullPath(input.File), input.Text, text!, $"add {string.Join(", ", names)} under nodes").Write();
        }

        var next = isWritten && NeedsRegistry(input.File, text!) ? InstallerTag.PushCommand : "slipway plan";
        var added = new Added(names, isWritten ? input.File : null, stanza, newProfiles);
        context.Output.Write("NodesAdded", added, _ => context.Output.Text(stanza + newProfiles));
        Action<string> report = context.Get(_profile) is null ? context.Output.Hint : context.Output.Warn;
        foreach (var explanation in nodes.Select(profiles.ExplainMissingLayout).OfType<string>())
        {
            report(explanation);
        }

        var places = newProfiles is null ? "nodes" : "nodes and profiles";
        context.Output.Message(
            isWritten
                ? $"added {string.Join(", ", names)} to {input.File}; next: {next}"
                : $"{input.File} was not changed; these lines belong under {places}"
        );
        return ExitCodes.Ok;
    }

    /// <summary>True if a node needs an installer with the XDP filter, and its Talos is too old to receive one from 'up'.</summary>
    private static bool NeedsRegistry(string file, string text) =>
        SpecReader.ReadForInstallers(file, text).Spec is { } spec
        && spec.Nodes.Any(node => NodeImage.Select(spec, node) is { Archive: not null } image && !NodeImage.AcceptsArchive(image.Talos));

    private static BadInputException Findings(string file, string text) => new(SpecReader.ReadForInstallers(file, text).Findings);

    private static void ThrowIfKnown(ClusterSpec spec, IReadOnlyList<SurveyedMachine> machines)
    {
        foreach (var seen in machines.Select(machine => machine.Seen))
        {
            DataGuard.ThrowIfRefused(NameRules.FindKnownMachine(spec, seen, seen.Name), "the spec was not changed");
        }

        var byKey = machines
            .Where(machine => machine.Seen.Fingerprint is not null)
            .GroupBy(machine => machine.Seen.Fingerprint, machine => machine.Seen.Name);
        if (byKey.FirstOrDefault(same => same.Count() > 1) is { } addresses)
        {
            throw TextFiles.Bad("address", $"one machine responds at {string.Join(" and ", addresses)}", "one address of each machine");
        }
    }

    private static void ThrowIfNotBlank(IReadOnlyList<SurveyedMachine> machines)
    {
        if (machines.Select(machine => machine.Seen).FirstOrDefault(seen => seen.Mode != NodeMode.Maintenance) is { } other)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"{other.Name} is not a machine in maintenance mode")
            {
                Node = other.Name,
                Expected = "a blank machine that was booted from a Talos image",
                Found = other.Failure?.Message ?? "a configured node",
                Hint = "'slipway discover' finds machines in maintenance mode",
            };
        }
    }

    /// <param name="File">The changed file; null when it was left as it is.</param>
    /// <param name="Profiles">The YAML for the <c>profiles</c> key with the profiles drafted for the nodes; null if there are none.</param>
    internal sealed record Added(IReadOnlyList<string> Nodes, string? File, string Stanza, string? Profiles);
}
