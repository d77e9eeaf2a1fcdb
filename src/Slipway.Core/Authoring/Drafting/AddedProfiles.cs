namespace Slipway.Core.Spec.Drafting;

/// <summary>The profiles of machines that are added to an existing spec. A worker gets the tuning that 'init' would give it.</summary>
internal sealed class AddedProfiles
{
    private readonly ClusterSpec _spec;

    private readonly string? _requested;

    /// <summary>
    /// The client to tune the workers for; null if no client was requested, or if the requested name is a profile in the spec.
    /// </summary>
    private readonly ValidatorClient? _client;

    /// <summary>The profiles of the spec that suit a worker's hardware, best first.</summary>
    private readonly Dictionary<DraftNode, List<ProfileSpec>> _fitting = new(ReferenceEqualityComparer.Instance);

    /// <summary>The new profile of each worker that none of the spec's profiles suits.</summary>
    private readonly Dictionary<DraftNode, DraftProfile> _drafted = new(ReferenceEqualityComparer.Instance);

    /// <summary>The profile that each worker takes over from the spec's workers, if no profile was requested.</summary>
    private readonly Dictionary<DraftNode, string?> _inherited = new(ReferenceEqualityComparer.Instance);

    /// <param name="requested">The name of a profile in the spec or of a client; null for the profile of each worker's equals.</param>
    public AddedProfiles(ClusterSpec spec, IReadOnlyList<DraftNode> nodes, string? requested)
    {
        _spec = spec;
        _requested = requested;
        var client = ValidatorClients.Named(requested);
        _client = client == ValidatorClient.None || spec.Profiles.ContainsKey(requested!) ? null : client;

        var proposed = DraftProfiles.Propose(nodes, spec);
        foreach (var (node, profile) in proposed)
        {
            _fitting[node] = ListFitting(node, profile);
            if (_client is not null && FindReusable(node) is null)
            {
                _drafted[node] = profile;
            }
        }

        foreach (var node in nodes.Where(node => requested is null && node is { Role: NodeRole.Worker, MissingCpuFlags.Count: 0 }))
        {
            _inherited[node] = FindProfileOfEquals(node, proposed.GetValueOrDefault(node)?.Nic);
        }
    }

    /// <summary>Returns the <c>profiles</c> key with the entries that the spec lacks; null if none are missing.</summary>
    public string? WriteMissing()
    {
        if (_drafted.Count == 0)
        {
            return null;
        }

        var lines = new CommentedYamlBuilder();
        DraftProfiles.WriteEntries(lines, _drafted, _client, asComment: false);
        return lines.ToString();
    }

    /// <summary>Returns the value of the node's key <c>profile</c>; null for none.</summary>
    public string? Choose(DraftNode node) =>
        FindReusable(node)?.Name ?? _drafted.GetValueOrDefault(node)?.Name ?? _requested ?? _inherited.GetValueOrDefault(node);

    /// <summary>Explains why a worker gets no reserved CPUs. Returns null if it gets them, or if there is nothing to suggest.</summary>
    public string? ExplainMissingLayout(DraftNode node)
    {
        var name = node.Observation.Name;
        var chosen = Choose(node);
        var hasLayout = _drafted.ContainsKey(node) || (chosen is not null && _spec.Profiles.GetValueOrDefault(chosen)?.Cpus is not null);
        if (hasLayout || node.Role != NodeRole.Worker || chosen == ValidatorClient.None.Text())
        {
            return null;
        }

        if (_client is not null)
        {
            var reason = node.MissingCpuFlags is [_, ..] flags
                ? $"the CPU lacks {string.Join(" and ", flags)}, which a validator needs"
                : $"the machine has fewer than {ProfileProposal.MinCores} cores, or their layout is unknown";
            return $"{name} gets the built-in profile {chosen}, which reserves no CPUs: {reason}";
        }

        var filter = _spec.Xdp.Mode == FilterMode.Off ? "" : ", and therefore no XDP filter";
        var state = chosen is null ? $"{name} gets no profile{filter}" : $"{name} gets the profile {chosen}, which reserves no CPUs";
        if (_fitting.GetValueOrDefault(node) is not [var fitting, ..])
        {
            return chosen is null && TunedWorkers.FirstOrDefault() is { } other
                ? $"{state}: no other worker's profile fits its hardware. To tune the node, remove its entry, and add it with "
                    + $"--profile {other.Client.Text()}"
                : null;
        }

        return $"{state}. To tune the node for {fitting.Client.Text()}, set 'profile: {fitting.Name}' in its entry; that profile fits "
            + "the hardware";
    }

    private IEnumerable<NodeSpec> TunedWorkers => _spec.Workers.Where(worker => worker.Client != ValidatorClient.None);

    /// <summary>Finds another worker's profile that fits the node. A profile without a CPU layout fits any number of CPUs.</summary>
    /// <param name="nic">Null if the node's NIC was not examined.</param>
    private string? FindProfileOfEquals(DraftNode node, DraftNic? nic)
    {
        var withLayout = _fitting.GetValueOrDefault(node)?.Find(profile => TunedWorkers.Any(worker => worker.Profile == profile.Name));
        return withLayout?.Name
            ?? TunedWorkers
                .FirstOrDefault(worker =>
                    worker.Layout?.Cpus is null && (worker.Layout is null || nic is null || FitsNic(worker.Layout, nic))
                )
                ?.Profile;
    }

    private ProfileSpec? FindReusable(DraftNode node) => _fitting.GetValueOrDefault(node)?.Find(profile => profile.Client == _client);

    /// <summary>
    /// Lists the profiles that fit the node. Profiles with the proposed NIC settings come first, then profiles that other nodes use.
    /// </summary>
    private List<ProfileSpec> ListFitting(DraftNode node, DraftProfile proposed) =>
        [
            .. _spec
                .Profiles.Values.Where(profile => profile.Client != ValidatorClient.None)
                .Where(profile => profile.Cpus is { } cpus && FitsCpus(cpus, node, proposed.Proposal))
                .Where(profile => FitsNic(profile, proposed.Nic))
                .OrderByDescending(profile => profile.Nic?.Queues == proposed.Proposal.Queues)
                .ThenByDescending(profile => (profile.XdpSlot == XdpSlots.Tcx) == (proposed.Nic.XdpRefusal is not null))
                .ThenByDescending(profile => _spec.Nodes.Any(other => other.Profile == profile.Name)),
        ];

    /// <summary>
    /// True if the layout covers the whole machine, or the whole NUMA node that it names, and the workload gets whole cores. The CPU sets
    /// may differ in size from the proposal, because the operator may have changed them.
    /// </summary>
    private static bool FitsCpus(CpuLayoutSpec layout, DraftNode node, ProfileProposal proposal)
    {
        var threads = node.Observation.Threads!.Value;
        var cores = node.Observation.Cores!.Value;
        if ((layout.NumaNode is null) != (proposal.NumaNode is null))
        {
            return false;
        }

        var machine = new CpuSet(Enumerable.Range(0, threads));
        var usable = layout.NumaNode is { } index ? node.NumaNodes.ElementAtOrDefault(index) ?? CpuSet.Empty : machine;
        return Contains(machine, layout.All)
            && Contains(layout.All, usable)
            && Contains(usable, layout.Workload)
            && layout.Workload.Cpus.All(cpu => layout.Workload.Contains((cpu + cores) % threads));

        static bool Contains(CpuSet whole, CpuSet part) => part.Except(whole).Count == 0;
    }

    private static bool FitsNic(ProfileSpec profile, DraftNic nic)
    {
        var hasQueues = profile.Nic?.Queues is not { } queues || queues <= nic.MostQueues;
        var runsFilter = nic.XdpRefusal is null || profile.XdpSlot == XdpSlots.Tcx;
        return hasQueues && runsFilter;
    }
}
