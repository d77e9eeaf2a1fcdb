using Slipway.Core.Daemon;

namespace Slipway.Core.Validators;

internal enum VotingState
{
    VotingWithSpare,

    VotingWithoutSpare,

    /// <summary>No node is seen to vote for the validator.</summary>
    Silent,

    RunningTwice,
}

/// <summary>The overall state of a voting validator, across all its nodes.</summary>
internal sealed record ValidatorCondition(string Name, VotingState State)
{
    /// <summary>The names of the validator's nodes.</summary>
    public IReadOnlyList<string> Members { get; private init; } = [];

    /// <summary>A short description of the problem, such as <c>main does not vote</c>; null if there is none.</summary>
    public string? Title { get; private init; }

    /// <summary>The cause of the problem and the next step; null if there is no problem.</summary>
    public Advice? Fault { get; private init; }

    /// <summary>The nodes whose problems <see cref="Fault"/> already describes, so that they need no separate finding.</summary>
    public IReadOnlyList<string> Explained { get; private init; } = [];

    /// <summary>True if the fix is an identity switch. A daemon with failover enabled decides on that switch itself.</summary>
    public bool NeedsSwitch { get; private init; }

    /// <summary>True if the validator votes, but its holder records or its pod put that at risk.</summary>
    public bool IsAtRisk { get; private init; }

    /// <summary>
    /// True if the holder cannot be queried, and only the spare's view of the vote account shows that the validator votes.
    /// </summary>
    public bool IsHolderUnseen => State == VotingState.VotingWithSpare && Fault is not null && !IsAtRisk;

    /// <summary>True if an operator stopped the missing validator on purpose.</summary>
    public bool IsOnPurpose { get; private init; }

    public bool Votes => State is VotingState.VotingWithSpare or VotingState.VotingWithoutSpare;

    public string StateText =>
        State switch
        {
            VotingState.VotingWithSpare => "voting with a spare",
            VotingState.VotingWithoutSpare => "voting without a spare",
            VotingState.Silent => "silent",
            _ => "running twice",
        };

    /// <summary>Returns a copy that suggests checking the status instead of switching.</summary>
    public ValidatorCondition WithoutSwitch() =>
        this with
        {
            Fault = Fault! with { Step = SwitchHint.SeeStatus(Name) },
            NeedsSwitch = false,
        };

    /// <summary>Returns a copy that is marked as at risk, because the unreachable holder had stalled when it last responded.</summary>
    public ValidatorCondition WithStalledHolder(string holder, bool isLost) =>
        this with
        {
            Fault = new(
                $"{Fault!.Cause}; {holder} was stalled when it last responded, so it may only vote to skip",
                SwitchHint
                    .Create(Name, Members.First(node => node != holder), isLost ? holder : null)
                    .After("check in a Solana explorer that it makes no blocks")
            ),
            IsAtRisk = true,
        };

    /// <summary>Returns a copy that suggests 'slipway approve' if every faulty node is waiting for its install to be approved.</summary>
    public ValidatorCondition WithApproval(IReadOnlyList<ReinstallRequest> waiting)
    {
        // Do not suggest an install if a switch would restore voting sooner, or if an unreachable holder still votes and the install could
        // start a second voter.
        if (Fault is null || NeedsSwitch || IsHolderUnseen || IsAtRisk || State == VotingState.RunningTwice)
        {
            return this;
        }

        var requests = waiting.Where(request => Explained.Contains(request.Node)).ToList();
        if (requests is not [var first, ..] || requests.Count < Explained.Count)
        {
            return this;
        }

        var step = new NextStep(NodeFixes.WithFingerprint, first.Command);
        if (requests.Count == 1)
        {
            return this with { Fault = new($"{first.Node} is in maintenance mode, and its install waits for an approval", step) };
        }

        var names = string.Join(" and ", requests.Select(request => request.Node));
        var cause = $"{names} are in maintenance mode, and their installs wait for an approval";
        return this with { Fault = new(cause, step.After($"approve each node separately, starting with {first.Node}")) };
    }

    /// <summary>Creates the state of a validator whose nodes provide no information about its votes.</summary>
    public static ValidatorCondition ForUnseen(string name, Advice fault, bool isOnPurpose = false) =>
        new(name, VotingState.Silent)
        {
            Title = $"{name} is not seen to vote",
            Fault = fault,
            IsOnPurpose = isOnPurpose,
        };

    /// <summary>Decides the state of each validator that has a vote account and a report.</summary>
    public static IReadOnlyList<ValidatorCondition> DecideAll(
        IReadOnlyList<ValidatorSpec> specs,
        IReadOnlyList<ValidatorReport> reports,
        IReadOnlyList<NodeCondition> nodes
    ) =>
        [
            .. from report in reports
            let name = report.Pair ?? specs.FirstOrDefault(spec => spec.Nodes.Contains(report.Node))?.Name
            where name is not null
            group report by name into members
            where
                specs.Any(spec => spec.Name == members.Key && spec.VoteAccount is not null)
                || members.Any(member => member.VoteAccount is not null || member.Role is not null)
            select new Pair(members.Key, [.. members], reports, nodes).Decide() with
            {
                Members = [.. members.Select(member => member.Node)],
            },
        ];

    private sealed class Pair(
        string name,
        List<ValidatorReport> members,
        IReadOnlyList<ValidatorReport> all,
        IReadOnlyList<NodeCondition> nodes
    )
    {
        private ValidatorReport? Spare =>
            members.Find(member => member is { Role: ValidatorRoles.Spare, State: ValidatorState.CaughtUp, IsEnding: false });

        public ValidatorCondition Decide()
        {
            if (
                members.Select(member => member.RecordFault).FirstOrDefault(fault => fault?.Kind == RecordFaultKind.TwoHolders) is { } twice
            )
            {
                return new(name, VotingState.RunningTwice)
                {
                    Title = $"{name} runs twice",
                    Fault = twice.Advice,
                    Explained = [.. members.Select(member => member.Node)],
                };
            }

            if (members.Select(member => ValidatorFault.FindTwins(member, all)).FirstOrDefault(found => found.Count > 1) is { } twins)
            {
                return new(name, VotingState.RunningTwice)
                {
                    Title = $"{name} runs twice",
                    Fault = ValidatorFault.ForTwins(twins),
                    Explained = [.. twins.Select(twin => twin.Node)],
                };
            }

            // If no holder is visible, any member that is not known to be a spare may be the holder.
            var holder = members.Find(member => member.Role == ValidatorRoles.Holder)
                ?? members
                    .Where(member => member.Role is null && member.State != ValidatorState.Absent)
                    .OrderBy(member => member.StoppedOnPurpose)
                    .ThenByDescending(member => member.ClaimsIdentity)
                    .ThenByDescending(IsLost)
                    // Prefer a wiped machine, because it can be reinstalled immediately.
                    .ThenBy(member => FindNode(member)?.State != NodeState.Wiped)
                    .ThenBy(member => member.Starting)
                    .FirstOrDefault();
            return holder switch
            {
                { Role: ValidatorRoles.Holder, State: ValidatorState.CaughtUp, Delinquent: not true } => Voting(holder),
                { State: ValidatorState.Silent }
                    when Spare is { SeesVotes: true } && FindNode(holder) is { State: NodeState.Wiped } wiped => VotingElsewhere(wiped),
                { State: ValidatorState.Silent } when Spare is { SeesVotes: true } => new(name, VotingState.VotingWithSpare)
                {
                    Title = $"{name} votes, but its holder cannot be asked",
                    Fault = ValidatorFault.Find(holder, FindNode(holder)),
                    Explained = [holder.Node],
                },
                _ => Silent(holder),
            };
        }

        private ValidatorCondition Voting(ValidatorReport holder)
        {
            if (FindRisk(holder) is { } risk)
            {
                return new(name, Spare is null ? VotingState.VotingWithoutSpare : VotingState.VotingWithSpare)
                {
                    Title = $"{name} votes, but is at risk",
                    Fault = risk,
                    Explained = [holder.Node],
                    IsAtRisk = true,
                };
            }

            if (Spare is not null)
            {
                return new(name, VotingState.VotingWithSpare);
            }

            if (members.Find(member => member != holder) is not { } other)
            {
                return new(name, VotingState.VotingWithoutSpare);
            }

            return new(name, VotingState.VotingWithoutSpare)
            {
                Title = $"{name} is voting without a spare",
                Fault = FindFault(other),
                Explained = [other.Node],
                IsOnPurpose = other.StoppedOnPurpose,
            };
        }

        private Advice? FindRisk(ValidatorReport holder) =>
            holder.IsEnding
                ? new(
                    $"the pod of its holder {holder.Node} was deleted, and may end at any moment",
                    Spare is null ? NextStep.SeeWhy(AdvisedCommand.Doctor(holder.Node)) : SwitchHint.Create(name, Spare.Node, null)
                )
                : holder.RecordFault?.Advice;

        /// <summary>
        /// Creates the state of a validator that still votes although its holder was wiped. Must not suggest a switch or an install,
        /// because either would start a second voter.
        /// </summary>
        private ValidatorCondition VotingElsewhere(NodeCondition wiped) =>
            new(name, VotingState.VotingWithSpare)
            {
                Title = $"{name} still votes, although its holder is gone",
                Fault = wiped.Advice! with
                {
                    Step = NextStep.Do(
                        new ManualStep.Wait(),
                        "ask 'slipway status' again in a minute. If the votes go on, the identity runs elsewhere: stop it there first"
                    ),
                },
                Explained = [wiped.Node.Name],
            };

        private ValidatorCondition Silent(ValidatorReport? holder)
        {
            var isStopped = members.TrueForAll(member => member.StoppedOnPurpose);
            var isUnseen = holder is { State: ValidatorState.Silent or ValidatorState.CaughtUp, Delinquent: not true, Starting: false };
            var obstacle = members.Find(member => member.MissingIdentity is not null && FindFault(member).AwayNode is null);
            var fault = (obstacle ?? holder) is { } cause ? FindFault(cause) : FindVacancy();
            if (isStopped)
            {
                fault = fault with { Step = new("to start it, run", AdvisedCommand.StartValidator(name)) };
            }

            var maySwitch = obstacle is null && members.TrueForAll(member => member is { ClusterHalted: false, Pair: not null });
            var step = maySwitch ? FindSwitch(holder) : null;
            var isInDoubt = isUnseen && Spare?.Conflict is null;

            // Unreachable nodes are left out, because the cluster's status has a separate finding for each of them.
            var listsOtherFaults = !isStopped && obstacle is null;
            var others = members
                .Where(member => listsOtherFaults && member != holder && member.State != ValidatorState.CaughtUp)
                .Select(FindFault)
                .Where(other => other.AwayNode is null);
            return new(name, VotingState.Silent)
            {
                Title = holder switch
                {
                    _ when isStopped => $"{name} is stopped on purpose",
                    { State: ValidatorState.Behind, Starting: false, SlotsWithoutVote: null } => $"{name} does not keep up",
                    _ when isInDoubt => $"{name} is not seen to vote",
                    _ => $"{name} does not vote",
                },
                Fault = fault with
                {
                    Cause = string.Join("; ", others.Prepend(fault).Select(one => one.Cause).Distinct()),
                    Step = (isInDoubt ? step?.After("check in a Solana explorer that its votes have stopped") : step) ?? fault.Step,
                },
                Explained = [.. members.Select(member => member.Node)],
                NeedsSwitch = step is not null,
                IsOnPurpose = isStopped,
            };
        }

        private Advice FindVacancy() =>
            members.Find(member => member.Role is not null) is null
                ? new("none of its pods is deployed", NextStep.Run(AdvisedCommand.Up))
                : new("no node has its staked identity", new("make sure that the identity runs nowhere else, then run", AdvisedCommand.Up));

        /// <returns>The switch to suggest; null if no other node can take the identity or a switch would not help.</returns>
        private NextStep? FindSwitch(ValidatorReport? holder)
        {
            if (holder is null)
            {
                return Spare is { HasHadHolder: true }
                    ? new("make sure that the identity runs nowhere else, then run", AdvisedCommand.Switch(name, target: null))
                    : null;
            }

            var other = members.Find(member => member != holder);
            var hasOtherIdentity = holder is { AccountIdentity: { } named, Stuck: false } && named != holder.Identity;
            if (holder.StoppedOnPurpose || holder.State == ValidatorState.CaughtUp || hasOtherIdentity)
            {
                return null;
            }

            if (holder.RecordFault is { NeedsPerson: true } recordFault)
            {
                return recordFault.Step;
            }

            if (IsLost(holder))
            {
                return other is null || IsLost(other) ? null : FindSwitchBeside(holder, other);
            }

            if (other is not null && IsLost(other))
            {
                return FindSwitchBeside(other, holder);
            }

            return FindSwitchWithoutLostNode(holder, other);
        }

        /// <summary>Suggests a switch based on the states of the clients. The first matching case applies.</summary>
        private NextStep? FindSwitchWithoutLostNode(ValidatorReport holder, ValidatorReport? other) =>
            holder switch
            {
                _ when Spare is not null => SwitchHint.Create(name, Spare.Node, null),
                { Stuck: true } => new(
                    "if that lasts, let it catch up without the identity with",
                    AdvisedCommand.Switch(name, holder.Node)
                ),
                { Identity: not null } when other is { State: ValidatorState.Silent, Starting: false } => SwitchHint.Create(
                    name,
                    other.Node,
                    null
                ),
                { Starting: true } or { State: ValidatorState.Behind, SlotsBehind: not null, SlotsWithoutVote: null } => null,
                { State: ValidatorState.Silent } when other is { Identity: not null } or { Starting: true } => new(
                    "to vote on the node that is ready first, run",
                    AdvisedCommand.Switch(name, target: null)
                ),
                { State: ValidatorState.Silent } => SwitchHint.Create(name, holder.Node, null),
                { State: ValidatorState.Stopped, Pod: null or { State: "not ready" } } when other is null => new(
                    "read its log; if its vote history is lost or damaged, run",
                    AdvisedCommand.Switch(name, target: null)
                ),
                _ => other is not null && CanVoteAfterSwitch(other) ? SwitchHint.Create(name, other.Node, null) : null,
            };

        /// <summary>
        /// Suggests the next step when one node is down: switch to the remaining node if it can vote, or else bring the lost node back.
        /// </summary>
        private NextStep? FindSwitchBeside(ValidatorReport lost, ValidatorReport last)
        {
            var canVote = CanVoteAfterSwitch(last);

            // If the machine runs at another address or as another node, that must be fixed first, or the switch would be refused.
            return (FindFault(lost).AwayNode is null ? null : FindNode(lost)) switch
            {
                { State: NodeState.Wiped } => canVote ? SwitchHint.AfterWipe(name, lost.Node, last.Node) : null,
                { State: NodeState.Moved } or { CanBeSpared: false, IsSilent: false } => null,
                _ => canVote ? SwitchHint.Create(name, last.Node, lost.Node) : SwitchHint.AfterStart(name, lost.Node),
            };
        }

        /// <summary>
        /// True if the member could vote after a switch. A switch unblocks a stuck holder, restarts a hung client, and waits for a client
        /// that is catching up.
        /// </summary>
        private static bool CanVoteAfterSwitch(ValidatorReport member) =>
            member switch
            {
                { Role: ValidatorRoles.Holder } => member.Stuck,
                { Starting: true } => !member.ClaimsIdentity,
                { State: ValidatorState.Behind } => member is { SlotsBehind: not null, Stuck: false },
                _ => member.State is ValidatorState.CaughtUp or ValidatorState.Silent,
            };

        private bool IsLost(ValidatorReport member) => member.Loss is not null || FindFault(member).AwayNode is not null;

        private NodeCondition? FindNode(ValidatorReport member) => nodes.FirstOrDefault(node => node.Node.Name == member.Node);

        private Advice FindFault(ValidatorReport member)
        {
            var node = FindNode(member);
            var fault = ValidatorFault.Find(member, node);
            var start = (fault.AwayNode, node) switch
            {
                (not null, { IsSilent: true, State: not NodeState.Moved }) => fault.Step,
                (null, _) when member is { Loss: not null, StoppedOnPurpose: false } => NextStep
                    .Do(new ManualStep.PowerOn(member.Node), "start its machine if it is off")
                    .Or(fault.Step),
                _ => null,
            };
            return members.Count > 1 && start is not null ? fault with { Step = SwitchHint.AfterSnapshot(start, member.Node) } : fault;
        }
    }
}
