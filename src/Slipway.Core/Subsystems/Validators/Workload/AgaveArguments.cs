using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Validators;

/// <summary>
/// Builds a validator's command line: Slipway's default options, followed by the operator's. Defaults that the operator's options replace
/// or exclude are omitted, because Agave exits on a duplicate option. <see cref="ArgumentFindings"/> rejects invalid arguments.
/// </summary>
internal sealed class AgaveArguments(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
{
    public const string KeysFolder = "/keys";

    public const string Loopback = "127.0.0.1";

    public const string AnyAddress = "0.0.0.0";

    public const string RpcOnAllAddresses = $"{AgaveOption.RpcAddress}={AnyAddress}";
    public const string DefaultLedger = $"{ValidatorVolumes.Folder}/{ValidatorVolumes.Ledger}";

    public IReadOnlyList<AgaveOption> Given { get; } = AgaveOption.Parse(request.Arguments);

    public IEnumerable<string> All =>
        [.. Defaults().Where(argument => Find(AgaveOption.Parse([argument])[0].Name) is null), .. request.Arguments];

    public string Ledger => Find("--ledger")?.Value ?? DefaultLedger;

    public bool UsesXdp => node.Client == ValidatorClient.AgaveXdp && Find(AgaveOption.NoXdp) is null;

    /// <summary>
    /// True if Slipway adds --no-xdp-zero-copy. An Agave release with this option may choose zero copy by itself, and would then fail to
    /// start while Slipway's XDP filter is attached to the NIC.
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

    /// <summary>The CPUs that the operator assigned to PoH or XDP. PoH and XDP must not share a CPU.</summary>
    public CpuSet TakenCpus => CpusOf(AgaveOption.XdpCpus).Union(request.PinsPohByCpuId ? CpusOf(AgaveOption.PohCpu) : CpuSet.Empty);

    /// <summary>
    /// True if an RPC that listens on all addresses is protected from unknown senders. Cilium's policies are not enough, because audit mode
    /// suspends them, and a node has none for a while after it boots.
    /// </summary>
    public bool IsRpcGuarded => TalosFirewall.IsOn(spec);

    public bool IsRpcOnLoopback =>
        Find(AgaveOption.RpcAddress) is { } given ? given.Value == Loopback : !IsRpcGuarded && Find(AgaveOption.PublicRpc) is null;

    public PortRange RpcPorts => InternalPorts.Rpc(spec.Policies);

    /// <summary>
    /// The first gossip port outside <see cref="RpcPorts"/>. Gossip also listens on TCP, so it would conflict with the RPC.
    /// </summary>
    public int DefaultGossipPort => spec.Policies.Gossip.Without(RpcPorts).FirstOrDefault(spec.Policies.Gossip).First;

    /// <summary>
    /// Chooses the option that limits the ledger size. An unknown version gets --limit-ledger-size, which all known releases accept.
    /// </summary>
    public static string ChooseLimitOption(ValidatorRequest request) =>
        request.Version?.IsAtLeast(4, 3) == true ? AgaveOption.BlockstoreSize : AgaveOption.LedgerSize;

    /// <summary>Returns the gossip port of the spec's validator on a node; null without one, or if a variable hides the port.</summary>
    public static PortRange? FindGossipPort(ClusterSpec spec, NodeSpec node)
    {
        if (spec.ValidatorOn(node.Name) is not { } validator)
        {
            return null;
        }

        var arguments = new AgaveArguments(spec, node, new NodeCommandLine(spec, validator, node.Name).Request);
        var text = arguments.Find("--gossip-port")?.Value ?? $"{arguments.DefaultGossipPort}";
        return MiscFormats.TryPorts(text, out var port) ? port : null;
    }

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
            // This option also binds the RPC to loopback, unless a bind address is given.
            yield return "--private-rpc";
        }

        yield return "--full-rpc-api";
        if (IsRpcGuarded)
        {
            yield return RpcOnAllAddresses;
        }

        var hasVoteAccount = (Find("--vote-account") ?? Find("--check-vote-account")) is not null;
        var votesByDefault = ClientBuild.AssumesThatItVotes(request.NamedBuild, request.Image);
        if (node.Client == ValidatorClient.Rpc || (votesByDefault && !hasVoteAccount))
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
            // XDP is on by default in this version, and Agave would not start without the Linux capabilities for it.
            yield return AgaveOption.NoXdp;
        }

        if (DisablesZeroCopy)
        {
            yield return AgaveOption.NoXdpZeroCopy;
        }

        yield return "--log=-";
    }
}
