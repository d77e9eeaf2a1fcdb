using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

internal enum Fence
{
    Works,
    Missing,
    Fails,

    /// <summary>It succeeds, but takes longer than the lock of an identity lasts.</summary>
    Slow,

    /// <summary>It misses its deadline, and cuts the power afterwards.</summary>
    Late,

    /// <summary>Its request gets through only after most of a minute.</summary>
    Unreachable,
}

/// <summary>These daemons each run a <see cref="VoteWatch"/> whenever time passes, also during a command. The oldest one leads.</summary>
internal sealed class FailoverDaemons(Workstation workstation, Site site, ScenarioLog story) : IPowerFence
{
    /// <summary>Counting the slots anew takes 8 s. A poll and an observation take up to 5 s each while a node is down.</summary>
    private static readonly TimeSpan s_maxTimeToNotice = TimeSpan.FromSeconds(18);

    private readonly InvariantChecker _checker = new(site, story) { JudgesFailovers = true };
    private readonly List<CancellationTokenSource> _processes = [];

    private (EditableSpec? Spec, Fence Fence) _setup;
    private (int Lines, Action? Strike) _ambush;
    private (ValidatorNotificationKind Kind, Action Strike)? _newsAmbush;
    private TimeSpan _election;

    public List<ValidatorNotification> News { get; } = [];

    /// <summary>While this set names a reason, any change by a daemon is a fault.</summary>
    public SortedSet<string> Bans => _checker.Bans;

    /// <summary>A daemon that has these settings already runs on, with all that it remembers.</summary>
    public void Run(EditableSpec spec, Fence fence)
    {
        if (_setup != (spec, fence))
        {
            KillAll();
            _setup = (spec, fence);
            Add();
        }
    }

    public bool AreRunning => _processes.Count > 0;

    public void Add() => _ = ServeAsync();

    /// <summary>Strikes once, at this line of the journals from now on. Each effect has one line before it and one after.</summary>
    public void AtLine(int line, Action? strike) => _ambush = (line, strike);

    /// <summary>Strikes once, right after the next message of this kind.</summary>
    public void AtNews(ValidatorNotificationKind kind, Action strike) => _newsAmbush = (kind, strike);

    public void Elect() => _election = site.Clock.Elapsed;

    /// <summary>The leader sends nothing more, and gives no lease back. A follower leads after the delay, or else a new daemon.</summary>
    public void KillLeader(TimeSpan delay)
    {
        story.Step("the leader is killed");
        _election = site.Clock.Elapsed + delay;
        Kill(_processes[0]);
        if (_processes.Count == 0)
        {
            Add();
        }
    }

    public void KillAll()
    {
        _processes.ToList().ForEach(Kill);
        _setup = default;
    }

    public async Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var standing = News.AsEnumerable()
            .Reverse()
            .TakeWhile(news =>
                news.Kind
                    is not (
                        ValidatorNotificationKind.CalledOff
                        or ValidatorNotificationKind.PowerCut
                        or ValidatorNotificationKind.ResumedVoting
                    )
            );
        if (!standing.Any(news => news.Text.Contains($"about to cut the power of {node.Name}", StringComparison.Ordinal)))
        {
            story.Fault($"the power of {node.Name} is cut unannounced");
        }

        await Task.Delay(TimeSpan.FromSeconds(_setup.Fence == Fence.Unreachable ? 50 : 0), site.Clock, cancellationToken);
        _checker.JudgeDisplacement("cuts the power of", node.Name);
        var (fence, machine) = (_setup.Fence, site.Machines.Single(one => one.Address == node.Address));
        if (fence == Fence.Fails)
        {
            return "the fence command exited with code 1";
        }

        var answer = TimeSpan.FromSeconds(fence == Fence.Works ? 2 : 25);
        site.Clock.After(answer + TimeSpan.FromSeconds(fence == Fence.Late ? 20 : 0), () =>
        {
            story.Detail($"the fence switches off {machine}");
            machine.SwitchOff();
            site.Settle();
        });
        await Task.Delay(answer, site.Clock, cancellationToken);
        return fence == Fence.Late ? "the fence command timed out" : null;
    }

    private void Kill(CancellationTokenSource process)
    {
        _processes.Remove(process);
        process.Cancel();
    }

    private async Task ServeAsync()
    {
        using var process = new CancellationTokenSource();
        _processes.Add(process);
        var killed = process.Token;
        var judge = new NotificationChecker(site, story);
        var watch = new VoteWatch(_setup.Fence == Fence.Missing ? null : this, news => RecordNotification(news, judge), site.Clock);
        var runner = workstation.OpenDaemon(_setup.Spec!, site, _checker, killed) with
        {
            Journal = file => new Journal(file.Folder, this, killed),
        };
        _ = CheckVigilanceAsync(watch, killed);
        while (!killed.IsCancellationRequested)
        {
            var wait = TimeSpan.FromSeconds(2);
            try
            {
                var leads = _processes[0] == process && site.Clock.Elapsed >= _election;
                judge.BeginStep();
                wait = await watch.StepAsync(runner.Desired.Spec.Validators[0], runner, leads, killed);
            }
            catch (SlipwayException error)
            {
                story.Detail($"the daemon's look fails: {error.Reason}");
            }
            catch (Exception error) when (!killed.IsCancellationRequested)
            {
                story.Fault($"the daemon crashed: {error}");
            }

            await Task.Delay(wait, site.Clock, killed);
        }
    }

    /// <summary>Checks the invariant that the watch notices missing votes in the usual time, whatever else the daemon is doing.</summary>
    private async Task CheckVigilanceAsync(VoteWatch watch, CancellationToken killed)
    {
        var noticeableSince = site.Reply.PromptTime;
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), site.Clock, killed);
            if (watch.Health.IsSuspect || !CanSeeMissingVotes())
            {
                noticeableSince = site.Reply.PromptTime;
            }
            else if (site.Reply.PromptTime - noticeableSince > s_maxTimeToNotice)
            {
                story.Fault($"the daemon has not noticed missing votes for {s_maxTimeToNotice.TotalSeconds} s");
                return;
            }
        }
    }

    private bool CanSeeMissingVotes()
    {
        var pods = site.Pair!;
        var isOverdue = pods.Slot - pods.Identities.FindLastVote(PairPods.VoteAccount) > VoteTally.Limit;
        return isOverdue && pods.IsAdmitted && site.Clock.Elapsed >= site.ApiReturns && site.Machines[1..].Exists(IsWitness);

        bool IsWitness(Machine machine) =>
            machine is { Reach: Reach.All, Kubelet: KubeletTrouble.None } && pods.On(machine) is { KeepsUp: true, Trouble: Trouble.None };
    }

    private void RecordNotification(ValidatorNotification news, NotificationChecker judge)
    {
        News.Add(news);
        story.Step($"daemon: {news.Text} {news.Command}".TrimEnd());
        judge.Judge(news);
        if (_newsAmbush is var (kind, strike) && kind == news.Kind)
        {
            _newsAmbush = null;
            strike();
        }
    }

    private void CountLine(CancellationToken killed)
    {
        if (!killed.IsCancellationRequested && --_ambush.Lines == 0)
        {
            _ambush.Strike?.Invoke();
        }

        killed.ThrowIfCancellationRequested();
    }

    private sealed class Journal(string folder, FailoverDaemons watchers, CancellationToken killed) : IJournal
    {
        public string Folder => folder;

        public EffectId Intend(string phase, string target, string summary)
        {
            watchers.CountLine(killed);
            watchers._checker.JudgeDaemon($"{target}: {summary}", null);
            return default;
        }

        public void Done(EffectId effect) => watchers.CountLine(killed);

        public void Failed(EffectId effect, string reason) { }

        public void Note(string kind, object payload) { }

        public void Keep(string name, string content) { }
    }
}
