using System.Globalization;
using Slipway.Core.Policies;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>
/// Tracks policy trials, in which one agent temporarily enforces its node's policies while the cluster is in audit mode. A trial ends with
/// a command, a timeout or an agent restart.
/// </summary>
/// <param name="changed">Called when a node's policies start or stop dropping packets.</param>
internal sealed class PolicyTrials(VirtualClock clock, Action<string, bool> changed)
{
    /// <summary>
    /// The delay before packets are dropped. Audit mode is compiled into the node's BPF programs, which must be rebuilt first.
    /// </summary>
    private static readonly TimeSpan s_compiling = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Trial> _pods = [];
    private readonly HashSet<string> _opened = [];

    /// <param name="pod">The agent's pod name. A replacement pod does not inherit the trial.</param>
    public bool IsOn(string pod) => Find(pod) is not null;

    public bool IsCompiling(string pod) => Find(pod) is { IsCompiled: false };

    /// <summary>True if a command has put the agent into audit mode, regardless of the cluster's mode.</summary>
    public bool IsOpened(string pod)
    {
        lock (_gate)
        {
            return _opened.Contains(pod);
        }
    }

    /// <summary>Runs a command that starts or ends a trial; returns null for any other command.</summary>
    public CommandAnswer? Run(string node, string pod, IReadOnlyList<string> words)
    {
        switch (words)
        {
            case ["bash", "-c", _, EnforcementSwitch.Name, _, var seconds, _]:
                Begin(node, pod, TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture)));
                break;
            case ["cilium-dbg", "endpoint", "config", _, "PolicyAuditMode=Enabled"] or ["cilium-dbg", "config", "PolicyAuditMode=Enabled"]:
                End(node, pod);
                lock (_gate)
                {
                    _opened.Add(pod);
                }

                break;
            default:
                return null;
        }

        return new CommandAnswer(0, "Endpoint configuration updated successfully\n");
    }

    private Trial? Find(string pod)
    {
        lock (_gate)
        {
            return _pods.GetValueOrDefault(pod);
        }
    }

    private void Begin(string node, string pod, TimeSpan length)
    {
        lock (_gate)
        {
            var trial = new Trial();
            trial.Timers.Add(clock.CreateTimer(_ => BeginToDrop(node, trial), null, s_compiling, Timeout.InfiniteTimeSpan));
            // Set both a virtual and a real timer, because a caller in another process waits for the trial's end in real time.
            trial.Timers.Add(clock.CreatePassiveTimer(() => End(node, pod), length));
            trial.Timers.Add(TimeProvider.System.CreateTimer(_ => End(node, pod), null, length, Timeout.InfiniteTimeSpan));
            _pods[pod] = trial;
        }
    }

    private void BeginToDrop(string node, Trial trial)
    {
        trial.IsCompiled = true;
        changed(node, true);
    }

    private void End(string node, string pod)
    {
        Trial? trial;
        lock (_gate)
        {
            if (!_pods.Remove(pod, out trial))
            {
                return;
            }
        }

        trial.Timers.ForEach(timer => timer.Dispose());
        changed(node, false);
    }

    private sealed class Trial
    {
        public List<ITimer> Timers { get; } = [];

        public volatile bool IsCompiled;
    }
}
