using System.Globalization;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Schema;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Finds operator-supplied arguments that would prevent Agave from starting, or that contradict the spec.</summary>
internal sealed class ArgumentFindings(FinalPod pod)
{
    private const string FullInterval = "--full-snapshot-interval-slots";

    private const string IncrementalInterval = "--snapshot-interval-slots";

    private readonly AgaveArguments _arguments = pod.Arguments;

    private readonly ValidatorRequest _request = pod.Request;

    public IEnumerable<PodFinding> Find() =>
        _arguments
            .Given.Select(option =>
                CheckWords(option)
                ?? CheckForm(option)
                ?? CheckVersion(option)
                ?? CheckConflict(option)
                ?? CheckPairs(option)
                ?? CheckValue(option)
                ?? PathFindings.Check(pod, option)
                ?? AddressFindings.Check(pod, option)
                ?? ChainValueFindings.Check(pod, option)
                ?? BuildFindings.Check(pod, option)
            )
            .Append(PathFindings.CheckSharedFolder(pod))
            .OfType<PodFinding>();

    /// <summary>Finds shell mistakes, such as quotes around a whole command line, and missing or unexpected values.</summary>
    private static PodFinding? CheckWords(AgaveOption option)
    {
        if (option.Name.Any(char.IsWhiteSpace))
        {
            return Error(option, "is several words in one argument", "each word as an argument of its own");
        }

        if (option.Values.FirstOrDefault(value => value.Length > 0 && char.IsWhiteSpace(value[0])) is { } blank)
        {
            return Error(option, $"is followed by '{blank}', which begins with a blank", "no blank after a backslash at the end of a line");
        }

        return option switch
        {
            { IsSwitch: true, Values.Count: > 0 } => Error(option, $"accepts no value, but has '{option.Value}'", "the option alone"),
            { NeedsValue: true, Values.Count: 0 } => Error(option, "lacks its value", "a value after the option"),
            _ => null,
        };
    }

    private PodFinding? CheckForm(AgaveOption option)
    {
        if (option.Name is "" or "--help" or "--version")
        {
            return Error(option, "is no option of a running validator", "only options, without the program's name or a subcommand");
        }

        if (option.MayRepeat || _arguments.Find(option.Name) is not { } first || ReferenceEquals(first, option))
        {
            return null;
        }

        var alias = first.Written == option.Written ? "" : $", also as {first.Written}";
        return Error(
            option,
            $"is given twice{alias}, and Agave refuses that",
            "each option once",
            "if your client accepts several values here, write them all after one option"
        );
    }

    private PodFinding? CheckVersion(AgaveOption option)
    {
        var name = option.Name;
        if (AgaveOptionHistory.Added.TryGetValue(name, out var added) && !_request.IsAtLeast(added.Major, added.Minor))
        {
            var expected = name == AgaveOption.BlockstoreSize ? AgaveOption.LedgerSize : $"Agave {added} or newer";
            var hint = name == AgaveOption.NoXdp ? "older ones use XDP only with client: agave-xdp" : null;
            return Error(option, $"is unknown to Agave {_request.Version}", expected, hint);
        }

        if (BuildFindings.MayHaveKept(pod, option))
        {
            return null;
        }

        if (
            AgaveOptionHistory.Removed.TryGetValue(option.Written, out var gone)
            && _request.Version?.IsAtLeast(gone.Major, gone.Minor) == true
        )
        {
            return DescribeRemoved(option, gone);
        }

        var nameInRelease = AgaveOption.NameIn(_request, name);
        var needsOlderName = nameInRelease != name && nameInRelease != option.Written;
        return needsOlderName ? Error(option, $"is unknown to Agave {_request.Version}", nameInRelease) : null;
    }

    /// <summary>
    /// Reports an option that Agave has removed. An unknown build gets at most a warning, because it may have kept the option, as Jito's
    /// build has kept --gossip-host.
    /// </summary>
    private PodFinding? DescribeRemoved(AgaveOption option, ReleaseLine release)
    {
        var expected = option.IsAboutXdp ? option.Name : "a command line without it";
        if (_request.Build != ClientBuild.Other)
        {
            return Error(option, $"was removed in Agave {release}, and {_request.Version} ends on it", expected);
        }

        var message = $"was removed in Agave {release}, so check that your build still has it";
        return _request.NamedBuild is null ? Warning(option, message, expected, BuildFindings.SuggestBuildKey(pod)) : null;
    }

    /// <summary>
    /// Checks that the full snapshot interval is longer than the incremental interval, unless incremental snapshots are off. The default
    /// intervals come from Agave's changelog.
    /// </summary>
    private PodFinding? CheckInterval(AgaveOption option)
    {
        if (
            !ulong.TryParse(option.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var slots)
            || (slots == 0 && _request.IsAtLeast(3, 0))
        )
        {
            return Error(option, $"found '{option.Value}'", "a number of slots above 0", "--no-snapshots switches snapshots off");
        }

        var full = Read(FullInterval) ?? (_request.IsAtLeast(4, 5) ? 200_000UL : 100_000);
        var incremental = Read(IncrementalInterval) ?? (_request.IsAtLeast(4, 2) ? 200UL : 100);
        if (full > incremental || pod.Has("--no-incremental-snapshots"))
        {
            return null;
        }

        // If both intervals are given, the conflict is reported only for the full one.
        if (option.Name != FullInterval && pod.Has(FullInterval))
        {
            return null;
        }

        return Error(
            option,
            $"gives a full snapshot every {full} slots and an incremental one every {incremental}",
            "a longer interval for full ones"
        );

        ulong? Read(string name) =>
            ulong.TryParse(_arguments.Find(name)?.Value, CultureInfo.InvariantCulture, out var given) ? given : null;
    }

    private PodFinding? CheckConflict(AgaveOption option) =>
        option switch
        {
            { IsAboutXdp: true } when _arguments.Find(AgaveOption.NoXdp) is not null => Excludes(option, AgaveOption.NoXdp),
            { IsAboutXdp: true } when pod.Node.Client != ValidatorClient.AgaveXdp => Error(
                option,
                $"needs rights that the client {pod.Node.Client.Text()} lacks",
                "client: agave-xdp in the node's profile",
                "change the profile and run 'slipway up', or leave the option out"
            ),
            { Name: "--allow-private-addr" } when _arguments.UsesXdp && _request.HasXdpByDefault => Error(
                option,
                "does not work with XDP",
                $"{AgaveOption.NoXdp} together with it"
            ),
            { Name: "--bind-address" } when _arguments.UsesXdp && _request.HasXdpByDefault && CountValues(option.Name) > 1 => Error(
                option,
                "does not work with XDP for more than one address",
                $"one address, or {AgaveOption.NoXdp} together with it"
            ),
            { Name: "--check-vote-account" } when pod.Node.Client == ValidatorClient.Rpc => Error(
                option,
                "conflicts with --no-voting, which the client rpc gets",
                "client: agave in the node's profile"
            ),
            { Name: "--vote-account" } when pod.Node.Client == ValidatorClient.Rpc => Warning(
                option,
                "has no effect: the client rpc does not vote",
                "client: agave in the node's profile"
            ),
            { Name: "--do-not-require-vote-history" } => Warning(
                option,
                "lets the validator vote again on slots that it has voted on, and peers ban it for conflicting votes",
                "the option only for one start, after a vote history was lost"
            ),
            { Name: AgaveOption.PublicRpc } when pod.Spec.Policies.Enabled => Error(
                option,
                "announces the RPC publicly, but the network policies block it for unknown senders",
                "a private RPC, or policies.enabled: false"
            ),
            { Name: AgaveOption.PublicRpc } when _arguments.IsRpcGuarded => Warning(
                option,
                $"announces the RPC, so Agave exits at its start unless Talos' firewall opens {_arguments.RpcPorts.Text}/tcp to everybody",
                "a private RPC, or a NetworkRuleConfig for these ports in a config patch"
            ),
            _ => null,
        };

    private PodFinding? CheckPairs(AgaveOption option)
    {
        var excluded = AgaveOption.Conflicts.FirstOrDefault(pair => pair.Name == option.Name && pod.Has(pair.Other)).Other;
        if (excluded is not null)
        {
            return Excludes(option, excluded);
        }

        var needed = AgaveOption.Requirements.FirstOrDefault(pair => pair.Name == option.Name && !pod.Has(pair.Other)).Other;
        return needed is null ? null : Error(option, $"needs {needed}", "both options, or neither");
    }

    private int CountValues(string name) => _arguments.Given.Where(option => option.Name == name).Sum(option => option.Values.Count);

    private PodFinding? CheckValue(AgaveOption option) =>
        option.Name switch
        {
            "--gossip-port"
            or "--dynamic-port-range"
            or "--rpc-port"
            or "--ledger"
            or "--log"
            or "--identity"
            or "--vote-account" when option.Values.Count > 1 => Error(
                option,
                $"accepts one value, but also has '{option.Values[1]}'",
                "one value"
            ),
            FullInterval or IncrementalInterval when !pod.Has("--no-snapshots") && !pod.IsLate(option.Value) => CheckInterval(option),
            "--gossip-port" => CheckPorts(option, count => count == 1, "a port"),
            "--dynamic-port-range" => CheckPorts(option, count => count >= _request.LeastPorts, $"at least {_request.LeastPorts} ports"),
            "--rpc-port" when option.Value != $"{pod.Spec.Policies.Rpc.First}" => Error(
                option,
                $"'{option.Value}' is not the port that the policies guard and Slipway asks",
                $"{pod.Spec.Policies.Rpc.First}, the first of policies.rpc",
                "change policies.rpc and run 'slipway up'; the option then follows"
            ),
            AgaveOption.RpcAddress => CheckRpcAddress(option),
            AgaveOption.PohCpu when !_request.PinsPohByCpuId => CheckCpuIndex(option),
            AgaveOption.PohCpu or AgaveOption.XdpCpus => CheckCpus(option),
            AgaveOption.XdpZeroCopy => ZeroCopyFindings.Check(pod, option),
            _ => OptionValueFindings.Check(pod, option),
        };

    private PodFinding? CheckPorts(AgaveOption option, Func<int, bool> isRightCount, string amount)
    {
        var gossip = pod.Spec.Policies.Gossip;
        if (MiscFormats.TryPorts(option.Value, out var ports) && !ports.Without(gossip).Any() && isRightCount(ports.Count))
        {
            return null;
        }

        return Error(
            option,
            $"found '{option.Value}'",
            $"{amount} within policies.gossip, {gossip.Text}",
            "leave the option out; policies.gossip sets it"
        );
    }

    private PodFinding? CheckRpcAddress(AgaveOption option) =>
        option.Value switch
        {
            AgaveArguments.Loopback or "localhost" => null,
            AgaveArguments.AnyAddress => TalosFirewall.IsOn(pod.Spec)
                ? null
                : Warning(
                    option,
                    "opens the RPC to anyone whenever policies are not enforced: Talos' firewall is off",
                    "a spec without policies.hostFirewall: false"
                ),
            _ => Error(
                option,
                $"with '{option.Value}' neither the readiness probe nor Slipway reaches the RPC",
                $"{AgaveArguments.Loopback} or {AgaveArguments.AnyAddress}",
                "policies.rpcClients says who may connect"
            ),
        };

    private PodFinding? CheckCpuIndex(AgaveOption option)
    {
        var count = pod.OwnCpus;
        var isValidIndex = int.TryParse(option.Value, out var index) && index >= 0 && index < count;
        if (count <= 0 || isValidIndex)
        {
            return null;
        }

        return Error(option, $"found '{option.Value}', and Agave {_request.Version} counts the pod's own CPUs here", $"0 to {count - 1}");
    }

    private PodFinding? CheckCpus(AgaveOption option)
    {
        const string Hint = "leave the option out: the pod then picks one of its own CPUs when it starts";
        var cpus = _arguments.CpusOf(option.Name);
        var isPoh = option.Name == AgaveOption.PohCpu;
        if (cpus.Count == 0 || (isPoh && cpus.Count > 1))
        {
            return Error(option, $"found '{option.Value}'", isPoh ? "the number of a CPU" : "CPUs such as 4-5", Hint);
        }

        if (isPoh && _arguments.CpusOf(AgaveOption.XdpCpus).Intersect(cpus).Count > 0)
        {
            return Error(option, $"XDP has CPU {cpus} too, and Agave refuses that", $"a CPU that is not in {AgaveOption.XdpCpus}", Hint);
        }

        if (pod.OwnCpus == 0 || pod.Node.Layout?.Cpus?.Workload is not { } workload)
        {
            return null;
        }

        return cpus.Except(workload) is { Count: > 0 } outside
            ? Error(option, $"the pod never gets CPU {outside}, so Agave would end", $"CPUs of cpus.workload, {workload}", Hint)
            : Warning(option, $"kubelet picks the pod's CPUs from {workload}, and Agave ends if it lacks {cpus}", null, Hint);
    }

    private static PodFinding Excludes(AgaveOption option, string other) => Error(option, $"conflicts with {other}", "one of the two");
}
