namespace Slipway.Core.Planning;

/// <summary>
/// What an action does, as a value. A planner sets it if actions with the same phase, target and kind can differ in more than their changed
/// settings. An approval is compared with it, and never with the summary.
/// </summary>
/// <param name="Objects">What the verb applies to, such as nodes, addresses or fields. Contains no secrets.</param>
internal sealed record ActionIntent(ActionVerb Verb, params IReadOnlyList<string> Objects)
{
    /// <summary>The intent of an action that its phase, target, kind and changed settings describe completely.</summary>
    public static ActionIntent Implied { get; } = new(ActionVerb.Implied);

    /// <summary>True if the other intent does the same, to some or all of the same objects.</summary>
    public bool Covers(ActionIntent other) => Verb == other.Verb && !other.Objects.Except(Objects).Any();

    public bool Equals(ActionIntent? other) => other is not null && Covers(other) && other.Covers(this);

    public override int GetHashCode() => Verb.GetHashCode();
}

internal enum ActionVerb
{
    Implied,

    // Nodes and etcd
    BootstrapEtcd,
    ChangeTaints,
    ChangeFirewallAddresses,
    ChangeFirewallRules,

    // Cilium and Kubernetes objects
    UpgradeRelease,
    RestartAgents,
    SetFields,

    // Staked identities
    GiveIdentity,
    FinishSwitch,
    RestartAsSpare,
    RecordHolder,
    RestoreTerm,

    // Validators
    AdoptValidator,
    ChangeValidator,
    StartValidator,
    StopValidator,
    StopSpare,
    SwitchAndStop,
    AwaitStop,

    // Programs on a validator's disks
    StartProgram,
    FollowProgram,
    EndProgram,
    EmptyFolders,
}
