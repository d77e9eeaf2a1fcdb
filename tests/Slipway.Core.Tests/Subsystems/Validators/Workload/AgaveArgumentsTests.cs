using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class AgaveArgumentsTests
{
    private static readonly (ClusterSpec Spec, NodeSpec Node) s_cluster = SampleValidator.Cluster(node => node);

    [Theory]
    [InlineData("--limit-ledger-size 50000000", "--limit-ledger-size")]
    [InlineData("--limit-blockstore-size=100000000", "--limit-ledger-size", "v4.3.0")]
    [InlineData("--limit-ledger-size 50000000", "--limit-blockstore-size", "v4.3.0")]
    [InlineData("-i /keys/spare.json", "--identity")]
    [InlineData("-l/data/ledger/a", "--ledger")]
    [InlineData("-o=/data/ledger/log", "--log")]
    [InlineData("--log -", "--log")]
    [InlineData("--log /dev/null", "--log")]
    [InlineData("--accounts /data/accounts/a --accounts /data/ledger/b", "--accounts")]
    [InlineData("--rpc-port 8899", "--rpc-port")]
    [InlineData("--gossip-port=8001", "--gossip-port")]
    [InlineData("--dynamic-port-range 8002-8028", "--dynamic-port-range")]
    [InlineData("--dynamic-port-range 8000-8025", "--dynamic-port-range", "v3.1.9")]
    [InlineData("--private-rpc", "--private-rpc")]
    [InlineData("--experimental-poh-pinned-cpu-core 6", "--poh-pinned-cpu-core")]
    [InlineData("--experimental-retransmit-xdp-cpu-cores 6-7", "--xdp-cpu-cores")]
    [InlineData("--no-xdp", "--xdp-cpu-cores")]
    public void The_operators_option_replaces_ours(string arguments, string replaced, string tag = "v4.2.1")
    {
        var (all, errors) = Render(arguments, tag);

        Assert.Empty(errors);
        var given = arguments.Split(' ');
        Assert.Equal(given, all[^given.Length..]);
        Assert.DoesNotContain(all[..^given.Length], argument => argument.Split('=')[0] == replaced);
    }

    [Theory]
    [InlineData("--rpc-port 9000", "policies.rpc")]
    [InlineData("--gossip-port 9000", "policies.gossip")]
    [InlineData("--dynamic-port-range 8000-8025", "at least 27 ports")]
    [InlineData("--dynamic-port-range=8000-10000", "policies.gossip")]
    [InlineData("-l /mnt/ledger", "disks.ledger")]
    [InlineData("--ledger /data/ledger/../../tmp", "no data disk")]
    [InlineData("--snapshots /data/snapshots", "disks.snapshots")]
    [InlineData("--log - -o -", "given twice, also as --log")]
    [InlineData("--no-xdp --xdp-zero-copy", "conflicts with --no-xdp")]
    [InlineData("--xdp-zero-copy", "client: agave-xdp", "v4.2.1", ValidatorClient.Agave)]
    [InlineData("--check-vote-account https://rpc.example", "--no-voting", "v4.2.1", ValidatorClient.Rpc)]
    [InlineData("--allow-private-addr", "--no-xdp")]
    [InlineData("--public-rpc-address 192.0.2.1:8899", "private RPC")]
    [InlineData("--rpc-bind-address 192.0.2.1", "readiness probe")]
    [InlineData("--poh-pinned-cpu-core 0", "never gets CPU 0")]
    [InlineData("--poh-pinned-cpu-core 5 --xdp-cpu-cores 5-6", "XDP has CPU 5 too")]
    [InlineData("--poh-pinned-cpu-core 5", "--experimental-poh-pinned-cpu-core", "v4.1.2")]
    [InlineData("--experimental-poh-pinned-cpu-core 26", "0 to 25", "v4.1.2")]
    [InlineData("--no-xdp", "unknown to Agave", "v4.1.2")]
    [InlineData("--limit-blockstore-size", "unknown to Agave")]
    [InlineData("--dynamic-port-range 8000-8020", "leave the option out", "v3.1.9")]
    [InlineData("--identity /home/sol/id.json", "/keys/NAME")]
    [InlineData("--vote-account /home/sol/vote.json", "the account's address")]
    [InlineData("--vote-account /keys/vote.json --authorized-voter /keys/a.json voter.json", "'voter.json' is neither")]
    [InlineData("--authorized-voter /keys/a.json", "needs --vote-account")]
    [InlineData("--tower /mnt/tower", "no data disk")]
    [InlineData("--full-snapshot-archive-path /mnt/snap", "no data disk")]
    [InlineData("--accounts-index-path /data/accounts/index /mnt/index", "no data disk")]
    [InlineData("--log /root/validator.log", "validator logs")]
    [InlineData("--private-rpc true", "accepts no value")]
    [InlineData("--rpc-port 8899 exit", "accepts one value")]
    [InlineData("--entrypoint\te:8001", "several words")]
    [InlineData("--entrypoint e:8001 \t--log", "begins with a blank")]
    [InlineData("--no-snapshots --incremental-snapshot-interval-slots 0", "conflicts with --snapshot-interval-slots")]
    [InlineData("--bind-address 192.0.2.1 --bind-address 192.0.2.2", "more than one address")]
    [InlineData("--wait-for-supermajority 1234 --expected-bank-hash 11111111111111111111111111111111", "needs --expected-shred-version")]
    [InlineData("--snapshots /data/accounts", "would both be stored in")]
    [InlineData("--accounts /data/accounts,/data/ledger/", "would both be stored in")]
    [InlineData("--ledger /data/accounts", "would both be stored in")]
    [InlineData("--account-index-include-key a --account-index-exclude-key 11111111111111111111111111111111", "conflicts with")]
    [InlineData("--snapshot-interval-slots 0", "--no-snapshots")]
    [InlineData("--full-snapshot-interval-slots 200", "a longer interval")]
    [InlineData("--full-snapshot-interval-slots 500 --snapshot-interval-slots 500", "a longer interval")]
    [InlineData("--expected-genesis-hash --private-rpc", "lacks its value")]
    [InlineData("--tpu-enable-udp", "removed in Agave 4.0")]
    [InlineData("--experimental-retransmit-xdp-cpu-cores 6", "--xdp-cpu-cores", "v4.4.0")]
    [InlineData("--no-xdp-zero-copy", "Agave 4.5 or newer", "v4.4.0")]
    [InlineData("--no-xdp-zero-copy --no-xdp", "conflicts with --no-xdp", "v4.5.0")]
    [InlineData("--no-xdp-zero-copy", "client: agave-xdp", "v4.5.0", ValidatorClient.Agave)]
    [InlineData("--poh-pinned-cpu-core 6", "removed in Agave 5.0", "v5.0.0")]
    [InlineData("--tower /data/ledger", "removed in Agave 5.0", "v5.0.0")]
    [InlineData("--limit-blockstore-size 99999999", "100000000 or more", "v4.3.0")]
    [InlineData("--limit-ledger-size 50_000_000", "digits alone")]
    [InlineData("--rocksdb-shred-compaction fifo", "level")]
    [InlineData("--block-verification-method blockstore-processor", "unified-scheduler")]
    [InlineData("--account-index program-id owner", "'owner'")]
    [InlineData("--maximum-snapshots-to-retain 0", "1 or more")]
    [InlineData("--replay-transactions-threads 0", "1 or more")]
    [InlineData("--replay-forks-threads 5", "1 to 4")]
    [InlineData("--accounts-shrink-ratio 80", "0 to 1")]
    [InlineData("--minimal-snapshot-download-speed 10MB", "bytes per second")]
    [InlineData("--snapshot-zstd-compression-level high", "whole number")]
    [InlineData("--rpc-send-retry-ms 0", "at least --rpc-send-batch-ms")]
    [InlineData("--rpc-max-request-body-size 50KB", "digits alone")]
    [InlineData("--rpc-send-batch-size 6 --rpc-send-batch-ms 5", "1 to 5")]
    [InlineData("--accounts-index-bins 1000", "power of 2")]
    [InlineData("", "has no XDP", "v2.2.20")]
    [InlineData("agave-validator --no-voting", "only options")]
    public void What_cannot_work_is_refused_with_the_reason(
        string arguments,
        string reason,
        string tag = "v4.2.1",
        ValidatorClient client = ValidatorClient.AgaveXdp
    ) => Assert.Contains(reason, Assert.Single(Render(arguments, tag, client).Errors), StringComparison.Ordinal);

    [Theory]
    [InlineData("v3.1.8", "--experimental-retransmit-xdp-cpu-cores=@XDP_CPU@")]
    [InlineData("v4.1.2", "--xdp-cpu-cores=@XDP_CPU@")]
    [InlineData("v4.2.0-jito", "--poh-pinned-cpu-core=@POH_CPU@ --xdp-cpu-cores=@XDP_CPU@")]
    [InlineData("v4.5.0", "--poh-pinned-cpu-core=@POH_CPU@ --xdp-cpu-cores=@XDP_CPU@")]
    [InlineData("v5.0.0", "--xdp-cpu-cores=@XDP_CPU@")]
    public void The_options_for_CPUs_follow_the_version(string tag, string expected) =>
        Assert.Equal(expected.Split(' '), Render("", tag).All.Where(argument => argument.Contains("cpu", StringComparison.Ordinal)));

    [Theory]
    [InlineData("v4.2.1-jito", "", true)]
    [InlineData("v4.2.1-jito", "--vote-account Vote111111111111111111111111111111111111111", false)]
    [InlineData("v4.2.1", "", false)]
    public void Jitos_build_is_told_when_it_has_no_vote_account(string tag, string arguments, bool isTold)
    {
        var (all, errors) = Render(arguments, tag);

        Assert.Empty(errors);
        Assert.Equal(isTold, all.Contains("--no-voting"));
    }

    [Theory]
    [InlineData("v4.2.1", "--entrypoint entrypoint2.mainnet-beta.solana.com:8001", "v4.2.1 cannot follow mainnet")]
    [InlineData("v3.1.8", "-n entrypoint.testnet.solana.com:8001", "cannot follow testnet")]
    [InlineData("v4.2.1", "--expected-genesis-hash 5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d", "cannot follow mainnet")]
    [InlineData("v4.5.0", "--snapshot-archive-format xz", "zstd or lz4")]
    [InlineData("v3.1.8", "--block-verification-method blockstore-processor", null)]
    [InlineData("v9.0.0", "", "v9.0.0 is newer than all")]
    [InlineData("v4.5.0", "--entrypiont e:8001", "did you mean --entrypoint")]
    [InlineData("v4.2.1", "--entrypoint 192.0.2.1:8001", null)]
    [InlineData("v4.3.0-jito", "--entrypoint entrypoint.mainnet-beta.solana.com:8001 --block-engine-url https://e.example", null)]
    [InlineData("v5.0.0", "--limit-blockstore-size --snapshots /data/accounts/snapshots --no-xdp-zero-copy", null)]
    [InlineData("v4.5.0", "--no-incremental-snapshots --snapshot-interval-slots 400000 --rpc-niceness-adjustment -5", null)]
    public void A_version_or_an_option_that_may_not_work_gets_a_warning(string tag, string arguments, string? warning)
    {
        var request = new ValidatorRequest
        {
            Image = $"agave:{tag}",
            Arguments = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        };

        var findings = ValidatorFindings.Check(s_cluster.Spec, s_cluster.Node, request, "cluster.yaml");

        Assert.Equal(warning is null ? [] : [Severity.Warning], findings.Select(finding => finding.Severity));
        Assert.All(findings, finding => Assert.Contains(warning!, finding.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public void The_option_that_a_recorded_refusal_calls_dangerous_gets_a_warning()
    {
        var option = RecordedFiles.Read("agave/alpenglow-cli.tsv").Split("(dangerous) use ")[1].Split(' ')[0];

        A_version_or_an_option_that_may_not_work_gets_a_warning("v4.3.0", option, "conflicting votes");
    }

    [Fact]
    public void Every_flag_of_the_recorded_Agave_is_known_and_needs_a_value_where_it_does()
    {
        var flags = File.ReadLines(RecordedFiles.Locate("agave/flags.tsv")).Skip(1).Select(line => line.Split('\t'));

        Assert.All(flags.Where(flag => flag[0] is not ("--help" or "--version")), flag =>
        {
            var option = AgaveOption.Parse([flag[0]])[0];
            Assert.Equal((true, flag[3] == "yes"), (option.IsKnown, option.NeedsValue));
            Assert.DoesNotContain(Render(flag[0]).Errors, error => error.Contains("was removed", StringComparison.Ordinal));
        });
    }

    [Fact]
    public void No_flag_of_Agave_reaches_it_twice_in_any_spelling()
    {
        var flags = File.ReadLines(RecordedFiles.Locate("agave/flags.tsv")).Skip(1).Select(line => line.Split('\t')).ToList();
        Assert.Subset(flags.Select(flag => flag[0]).ToHashSet(), Render("").All.Select(argument => argument.Split('=')[0]).ToHashSet());
        foreach (var flag in flags.Where(flag => flag[0] is not ("--help" or "--version")))
        {
            var (value, repeats) = (flag[3] == "no" ? "" : "=x", flag[4] == "yes");
            Assert.True(flag[3] == "no" == AgaveOption.Parse([flag[0]])[0].IsSwitch, flag[0]);
            foreach (var spelling in flag[..3].Where(spelling => spelling != "-"))
            {
                Assert.Single(Render(spelling + value).All, argument => flag.AsSpan()[..3].Contains(argument.Split('=')[0]));
                var twice = Render($"{flag[0]}{value} {spelling}{value}").Errors;
                Assert.True(repeats != twice.Exists(error => error.Contains("given twice", StringComparison.Ordinal)), spelling);
            }
        }
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("follow", false)]
    [InlineData("tcx", false)]
    public void Zero_copy_gets_a_warning_where_the_filter_holds_the_XDP_slot(string? slot, bool isWarned)
    {
        var (spec, node) = s_cluster;
        spec = spec with { Xdp = new XdpSpec { Mode = FilterMode.Observe } };
        node = node with
        {
            Interface = new InterfaceSpec { Name = "eth0" },
            Layout = node.Layout! with { Client = ValidatorClient.AgaveXdp, XdpSlot = slot },
        };
        var request = new ValidatorRequest { Image = "agave:v4.2.1", Arguments = ["--xdp-zero-copy"] };

        var findings = ValidatorFindings.Check(spec, node, request, "cluster.yaml");

        Assert.Equal(isWarned, findings.Any(finding => finding.ToString().Contains("xdpSlot: follow", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(false, false)]
    public void A_public_RPC_behind_Talos_firewall_is_reported(bool? hostFirewall, bool isReported)
    {
        var (spec, node) = s_cluster;
        spec = spec with { Policies = spec.Policies with { Enabled = false, HostFirewall = hostFirewall } };
        var request = new ValidatorRequest { Image = "agave:v4.2.1", Arguments = ["--public-rpc-address=192.0.2.1:8899"] };

        var findings = ValidatorFindings.Check(spec, node, request, "cluster.yaml");

        Assert.Equal(isReported, findings.Any(finding => finding.Message.Contains("Agave exits", StringComparison.Ordinal)));
    }

    private static (string[] All, List<string> Errors) Render(
        string arguments,
        string tag = "v4.2.1",
        ValidatorClient client = ValidatorClient.AgaveXdp
    )
    {
        var (spec, node) = s_cluster;
        node = node with { Layout = node.Layout! with { Client = client } };
        var request = new ValidatorRequest
        {
            Image = $"agave:{tag}",
            Arguments = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        };
        var errors = ValidatorFindings.Check(spec, node, request, "cluster.yaml").Where(finding => finding.Severity == Severity.Error);
        return ([.. new AgaveArguments(spec, node, request).All], [.. errors.Select(error => error.ToString())]);
    }
}
