using System.Globalization;
using Slipway.Core.Policies;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>
/// Agents that enforce their node's policies although the cluster is in audit mode: until a command, a timer, or their restart, ends it.
/// </summary>
/// <param name="changed">Told of a node whose policies begin or cease to drop packets.</param>
internal sealed class PolicyTrials(VirtualClock clock, Action<string, bool> changed)
{
    /// <summary>Audit mode is compiled into the node's programs: they are built anew before the first packet is dropped.</summary>
    private static readonly TimeSpan s_compiling = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Trial> _pods = [];
    private readonly HashSet<string> _opened = [];

    /// <param name="pod">The agent's: another one has not heard of it.</param>
    public bool IsOn(string pod) => Find(pod) is not null;

    public bool IsCompiling(string pod) => Find(pod) is { IsCompiled: false };

    /// <summary>Whether the agent only counts packets although the cluster's mode is another.</summary>
    public bool IsOpened(string pod)
    {
        lock (_gate)
        {
            return _opened.Contains(pod);
        }
    }

    /// <summary>Null for a command that is about something else.</summary>
    public CommandAnswer? Run(string node, string pod, IReadOnlyList<string> words)
    {
        switch (words)
        {
            case ["bash", "-c", _, EnforcementSwitch.Name, _, var seconds, _]:
                Begin(node, pod, TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture)));
                break;
            case ["cilium-dbg", "endpoint", "config", _, "PolicyAuditMode=Enabled"]:
                End(node, pod);
                break;
            case ["cilium-dbg", "config", "PolicyAuditMode=Enabled"]:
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
            // A caller may wait for the end in virtual time or, from another process, in real time.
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
