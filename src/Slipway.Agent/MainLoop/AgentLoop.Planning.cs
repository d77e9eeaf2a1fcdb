using System.Net;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Xdp;

namespace Slipway.Agent.Running;

/// <summary>Writes the filter's tables when configuration, stake or addresses change, and retries until the kernel accepts them.</summary>
internal sealed partial class AgentLoop
{
    private FilterPlan? _plan;
    private OwnContact? _plannedContact;
    private bool _isPlanInKernel;
    private DateTimeOffset? _beatAt;
    private IReadOnlyList<IPAddress> _addresses = [];

    /// <summary>Updates the plan if needed and writes it to the kernel. Returns true if new tables were written.</summary>
    private bool Plan(bool changed)
    {
        // If listing fails, keep the last known addresses, because a filter without addresses matches nothing.
        Try(() => _addresses = ownAddresses());
        if (changed || _plan is null || HaveAddressesChanged(_plan))
        {
            _plannedContact = SelectContact();
            _plan = FilterPlan.Create(_watch.Config, _stake?.Table ?? StakeTable.Empty, _addresses, _plannedContact);
        }
        else if (_isPlanInKernel)
        {
            return false;
        }

        // The plan is new, or the last attempt to write it failed.
        var plan = _plan;
        _isPlanInKernel = false;
        Try(() =>
        {
            dataplane.Configure(plan, _watch.Config);
            _beatAt = time.GetUtcNow();
            _isPlanInKernel = true;
        });
        return _isPlanInKernel;
    }

    /// <summary>Mode enforce drops every packet that does not fit a port's role, and a restarted client may use other ports.</summary>
    private OwnContact? SelectContact() => _watch.Config.Mode == FilterMode.Enforce ? _contact?.Current : _contact?.Remembered;

    private bool HaveAddressesChanged(FilterPlan plan) =>
        !plan.OwnAddresses.SequenceEqual(FilterPlan.OwnAddressesOf(_watch.Config, _addresses));

    /// <summary>Writes tables.json and frees memory after new tables were written to the kernel.</summary>
    private void Settle()
    {
        if (_files.WriteTables(_plan!, _watch.Config.Status) is { } problem)
        {
            _problems.Add(problem);
        }

        // Thousands of peers leave megabytes of garbage, which the collector might keep for hours.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    private void Beat()
    {
        if (_isPlanInKernel)
        {
            dataplane.Beat();
            _beatAt = time.GetUtcNow();
        }
    }
}
