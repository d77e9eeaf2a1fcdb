namespace Slipway.Core.Validators;

/// <summary>
/// The command line of a validator: Slipway's options, less those that the operator's replace or exclude, then the operator's. Agave ends
/// when it gets an option twice. <see cref="ArgumentFindings"/> refuses what cannot work.
/// </summary>
internal sealed class AgaveArguments(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
{
    public const string KeysFolder = "/keys";

    public const string Loopback = "127.0.0.1";

    public const string AnyAddress = "0.0.0.0";

    public const string DefaultLedger = $"{ValidatorVolumes.Folder}/{ValidatorVolumes.Ledger}";

    public IReadOnlyList<AgaveOption> Given { get; } = AgaveOption.Parse(request.Arguments);

    public IEnumerable<string> All =>
        [.. Defaults().Where(argument => Find(AgaveOption.Parse([argument])[0].Name) is null), .. request.Arguments];

    public string Ledger => Find("--ledger")?.Value ?? DefaultLedger;

    public bool UsesXdp => node.Client == ValidatorClient.AgaveXdp && Find(AgaveOption.NoXdp) is null;

    /// <summary>
    /// True if Slipway adds --no-xdp-zero-copy. A release that has this option may choose zero copy by itself, and would then not start
    /// while the filter occupies the XDP slot.
    /// </summary>
    public bool DisablesZeroCopy
    {
        get
        {
            var since = AgaveOptionHistory.Added[AgaveOption.NoXdpZeroCopy];
            var hasOption = request.Version?.IsAtLeast(since.Major, since.Minor) == true;
            var isChosen = (Find(AgaveOption.XdpZeroCopy) ?? Find(AgaveOption.NoXdpZeroCopy)) is not null;
            return UsesXdp && hasOption && !isChosen && XdpSlots.IsOccupiedByFilter(spec, node);
        }
    }

    /// <summary>CPUs that the operator gave to PoH or XDP; the other of the two must not get them.</summary>
    public CpuSet TakenCpus => CpusOf(AgaveOption.XdpCpus).Union(request.PinsPohByCpuId ? CpusOf(AgaveOption.PohCpu) : CpuSet.Empty);

    /// <summary>
    /// Whether strangers stay away from an RPC on all addresses. Cilium's policies alone are not enough: 'slipway policy audit' ends them
    /// at once, and a node has none for a while after it boots.
    /// </summary>
    public bool IsRpcGuarded => spec.Policies is { Enabled: true, Audit: false } && TalosFirewall.IsOn(spec, node);

    public bool IsRpcOnLoopback =>
        Find(AgaveOption.RpcAddress) is { } given ? given.Value == Loopback : !IsRpcGuarded && Find(AgaveOption.PublicRpc) is null;

    /// <summary>The policies close these TCP ports to strangers, or the client takes them: its websocket has the RPC's port + 1.</summary>
    public PortRange RpcPorts => spec.Policies.Rpc with { Last = Math.Max(spec.Policies.Rpc.Last, spec.Policies.Rpc.First + 1) };

    /// <summary>Gossip listens on TCP too, so it avoids <see cref="RpcPorts"/>.</summary>
    public int DefaultGossipPort => spec.Policies.Gossip.Without(RpcPorts).FirstOrDefault(spec.Policies.Gossip).First;

    /// <summary>Chooses the option that limits the ledger. An unknown version gets the name that all releases accept so far.</summary>
    public static string ChooseLimitOption(ValidatorRequest request) =>
        request.Version?.IsAtLeast(4, 3) == true ? AgaveOption.BlockstoreSize : AgaveOption.LedgerSize;

    public AgaveOption? Find(string name) => Given.FirstOrDefault(option => option.Name == name);

    public CpuSet CpusOf(string name) => Find(name) is { } option && CpuSet.TryParse(option.Value, out var cpus) ? cpus : CpuSet.Empty;

    private IEnumerable<string> Defaults()
    {
        var gossip = spec.Policies.Gossip;
        var policies = spec.Policies;
        yield return $"--identity={KeysFolder}/identity.json";
        foreach (var volume in ValidatorVolumes.Find(node))
        {
            yield return $"--{volume}={ValidatorVolumes.Folder}/{volume}";
        }

        if (Find(AgaveOption.LedgerSize) is null && Find(AgaveOption.BlockstoreSize) is null)
        {
            yield return ChooseLimitOption(request);
        }

        yield return $"--gossip-port={DefaultGossipPort}";
        yield return $"--dynamic-port-range={gossip.First}-{gossip.Last}";
        yield return $"--rpc-port={policies.Rpc.First}";
        if (Find(AgaveOption.PublicRpc) is null)
        {
            // It also binds the RPC to loopback, unless an address is given.
            yield return "--private-rpc";
        }

        yield return "--full-rpc-api";
        if (IsRpcGuarded)
        {
            yield return $"{AgaveOption.RpcAddress}={AnyAddress}";
        }

        var hasVoteAccount = (Find("--vote-account") ?? Find("--check-vote-account")) is not null;
        if (node.Client == ValidatorClient.Rpc || (request.AssumesThatItVotes && !hasVoteAccount))
        {
            yield return "--no-voting";
        }

        if (request.PinsPohByCpuId)
        {
            yield return $"{AgaveOption.PohCpu}={ValidatorScripts.PohCpu}";
        }

        if (UsesXdp)
        {
            // Before 4.2 this option is what switches XDP on.
            yield return $"{AgaveOption.NameIn(request, AgaveOption.XdpCpus)}={ValidatorScripts.XdpCpu}";
        }
        else if (request.HasXdpByDefault && !Given.Any(option => option.IsAboutXdp))
        {
            // Without the capabilities for XDP it would not start.
            yield return AgaveOption.NoXdp;
        }

        if (DisablesZeroCopy)
        {
            yield return AgaveOption.NoXdpZeroCopy;
        }

        yield return "--log=-";
    }
}
