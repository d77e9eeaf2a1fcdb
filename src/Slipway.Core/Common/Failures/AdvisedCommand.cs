namespace Slipway.Core.Failures;

/// <summary>
/// A slipway command that advice suggests. Words in capitals are placeholders for the operator to fill in. The options for the spec and the
/// state folder are added when it is printed.
/// </summary>
internal sealed record AdvisedCommand
{
    private const string Dead = "--dead";
    private const string SwitchedOff = "--switched-off";

    /// <param name="parts">Null for an option that is left out.</param>
    private AdvisedCommand(params IEnumerable<string?> parts) => Arguments = string.Join(' ', parts.OfType<string>());

    public static AdvisedCommand Up { get; } = new("up");

    public static AdvisedCommand Plan { get; } = new("plan");

    public static AdvisedCommand Status { get; } = new("status");

    public static AdvisedCommand Validate { get; } = new("validate");

    public static AdvisedCommand Rollback { get; } = new("rollback");

    public static AdvisedCommand Resume { get; } = new("resume");

    public static AdvisedCommand FilterStatus { get; } = new("xdp status");

    public static AdvisedCommand GuardFilter { get; } = new("xdp mode guard");

    /// <summary>The arguments in shell syntax. Names of nodes and validators need no quotes.</summary>
    public string Arguments { get; }

    public bool IsUp => Arguments.Split(' ') is ["up", ..];

    /// <summary>True for an 'up' that is not limited to some nodes.</summary>
    public bool IsFullUp => IsUp && NamedNodes.Count == 0;

    /// <summary>The nodes to which --node limits the command.</summary>
    public IReadOnlyList<string> NamedNodes => ListValues("--node");

    /// <summary>The nodes whose fingerprints the command confirms.</summary>
    public IReadOnlyList<string> TrustedNodes => [.. ListValues("--trust-fingerprint").Select(value => value.Split('=')[0])];

    /// <summary>The nodes that a restore leaves out.</summary>
    public IReadOnlyList<string> DeadNodes => ListValues(Dead);

    public static AdvisedCommand Doctor(string? node) => new("doctor", Option("--node", node), "--brief");

    public static AdvisedCommand UpNode(string node) => new("up", Option("--node", node));

    public static AdvisedCommand Reprovision(string node, bool needsFingerprint) =>
        new("reprovision", node, needsFingerprint ? Trust(node) : null);

    public static AdvisedCommand ReplaceNode(string node, string? address, bool switchedOff, bool needsFingerprint) =>
        new("node replace", node, Option("--with", address), switchedOff ? SwitchedOff : null, needsFingerprint ? Trust(node) : null);

    public static AdvisedCommand ResetNode(string node) => new("node reset", node);

    public static AdvisedCommand RemoveNode(string node) => new("node remove", node);

    public static AdvisedCommand RemoveDeadNode(string node, bool switchedOff) =>
        new("node remove", node, Dead, switchedOff ? SwitchedOff : null);

    /// <param name="file">The snapshot file; null to restore from the data that the control planes still have.</param>
    /// <param name="blank">A wiped control plane that the restore installs.</param>
    public static AdvisedCommand RestoreEtcd(string? file, IEnumerable<string> dead, string? blank) =>
        new(["etcd restore", file, .. dead.Select(node => Option(Dead, node)), blank is null ? null : Trust(blank)]);

    public static AdvisedCommand ResumeRestore(IEnumerable<string> dead) =>
        new(["etcd restore", "--resume", .. dead.Select(node => Option(Dead, node))]);

    public static AdvisedCommand ValidatorStatus(string validator) => new("validator status", validator);

    public static AdvisedCommand ValidatorLogs(string node) => new("validator logs", node);

    public static AdvisedCommand StartValidator(string node) => new("validator start", node);

    public static AdvisedCommand RestartValidator(string node) => new("validator restart", node);

    public static AdvisedCommand StopValidatorNow(string node) => new("validator stop", node, "--skip-restart-window");

    /// <param name="target">The target node; null to let the switch choose the best node when it runs.</param>
    public static AdvisedCommand Switch(string validator, string? target, bool switchedOff = false) =>
        new("validator switch", validator, switchedOff ? SwitchedOff : null, Option("--to", target));

    public static AdvisedCommand Approve(string node, string? plan) =>
        new("approve", node, "--fingerprint FINGERPRINT_FROM_THE_CONSOLE", Option("--plan", plan));

    /// <summary>Returns the same command with another option.</summary>
    public AdvisedCommand With(string option, string? value = null) => new(Arguments, option, value);

    /// <summary>Returns the same command with a placeholder for the fingerprint of the node's machine.</summary>
    public AdvisedCommand Trusting(string node) => new(Arguments, Trust(node));

    public IReadOnlyList<string> ListValues(string option)
    {
        var words = Arguments.Split(' ');
        return [.. words.Skip(1).Where((_, index) => words[index] == option)];
    }

    public override string ToString() => $"slipway {Arguments}";

    private static string? Option(string name, string? value) => value is null ? null : $"{name} {value}";

    private static string Trust(string node) => $"--trust-fingerprint {node}=FINGERPRINT";
}
