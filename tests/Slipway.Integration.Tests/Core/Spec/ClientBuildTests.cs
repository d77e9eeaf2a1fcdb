using System.Text.RegularExpressions;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

public sealed class ClientBuildTests
{
    private const string Key = "Vote111111111111111111111111111111111111111";

    private const string Authority = "8F4jGUmxF36vQ6yabnsxX6AQVXdKBhs8kGSUuRKSg8Xt";

    private const string Nodes = """
        name: prod
        endpoint: https://198.18.0.11:6443
        talos: {version: v1.13.9, extensions: [example/slipway-xdp]}
        kubernetes: {version: v1.34.1}
        network: {operatorCIDRs: [192.0.2.0/24]}
        policies: {gossip: 8000-8030, audit: false}
        xdp: {mode: observe}
        profiles: {big: {client: agave-xdp, installer: "r.example/installer:v1.13.9", cpus: {housekeeping: 0-7, workload: 8-63}}}
        nodes:
          - {name: cp1, address: 198.18.0.11, role: controlplane, install: {serial: S1}}
          - {name: w1, address: 198.18.0.21, role: worker, profile: big, install: {serial: S2},
             disks: {ledger: {serial: L1}, accounts: {serial: A1}},
             interface: {name: eth0, addresses: [198.18.0.21/24], gateway: 198.18.0.1}}
        """;

    private const string ForHarmonic = "--enable-scheduler-bindings --shred-receiver-address 192.0.2.4:8001";

    private static readonly string s_firedancer = Nodes.Replace("agave-xdp", "firedancer", StringComparison.Ordinal);

    [Theory]
    [InlineData("salsa:v4.5.0-harmonic", "", ForHarmonic, false)]
    [InlineData("validator:v4.5.0", "harmonic", ForHarmonic, false)]
    [InlineData("validator:v4.5.0", "", ForHarmonic, false)]
    [InlineData("validator:v4.5.0", "", "--commission-bps 800", true)]
    [InlineData("agave:v4.5.0", "jito", "--commission-bps 800", true)]
    [InlineData("jito-fork:v4.5.0", "other", "--own-option 1 --bam-url", false)]
    [InlineData("salsa:v4.5.0", "", ForHarmonic, false)]
    [InlineData("jito-solana:v4.5.0-harmonic", "", ForHarmonic, false)]
    [InlineData("harmonic/validator:v4.5.0", "", "--commission-bps 800", true)]
    [InlineData("jito-fork:v4.5.0", "other", "--experimental-retransmit-own --cuda", false)]
    public void A_build_gets_only_its_own_options_and_no_warning(string image, string build, string arguments, bool getsTipKeys)
    {
        var spec = ReadSpec(image, build, arguments);

        var pod = FinalPod.Build(spec, spec.Nodes[1], spec.Validators[0]);

        Assert.Empty(SpecValidatorFindings.Check(spec, "cluster.yaml"));
        Assert.Equal(getsTipKeys, pod.Has("--tip-payment-program-pubkey"));
    }

    [Theory]
    [InlineData("salsa:v4.5.0-harmonic", ForHarmonic + " --commission-bps 8", "Jito's build, and Harmonic's build exits on it")]
    [InlineData("salsa:v4.5.0-harmonic", "--enable-scheduler-bindings", "cannot use its scheduler without --shred-receiver-address")]
    [InlineData("agave:v4.5.0", ForHarmonic, "Jito's build and Harmonic's build, and plain Agave exits on it.*'build'")]
    [InlineData("agave:v4.5.0-beta.1", "--own-option", "plain Agave exits on an option that it lacks")]
    [InlineData("agave:v4.5.0-rakurai", "--own-option", "warning: .*is not an option that Slipway knows; hint: .*'build'")]
    [InlineData("rakurai:v4.5.0", "--cuda", "warning: .*check that your build still has it")]
    [InlineData("agave:v4.5.0", "--commission-bps 800", "--commission-bps is an option of Jito's build.*'build'")]
    [InlineData("salsa:v4.5.0", ForHarmonic + " --gossip-host 192.0.2.4", "warning: .*--gossip-host is an option of Jito's build.*'build'")]
    [InlineData("salsa:v4.5.0", ForHarmonic + " --advertised-ip 192.0.2.4", "Harmonic's build exits on it")]
    [InlineData("jito-mirror/agave:v4.5.0", "", "exits without --commission-bps.*'build'")]
    [InlineData("rakurai:v4.5.0", $"--merkle-root-upload-authority {Authority}", "only some of Jito's options for tips.*--commission-bps")]
    [InlineData("frankendancer:v4.5.0", "", "warning: .*Slipway writes no manifest for Firedancer")]
    public void A_finding_claims_an_exit_only_for_a_known_build(string image, string arguments, string pattern)
    {
        var finding = Assert.Single(SpecValidatorFindings.Check(ReadSpec(image, "", arguments), "cluster.yaml"));

        Assert.Matches(pattern, finding.ToString());
    }

    [Fact]
    public void A_fork_of_Jito_that_is_named_other_is_told_of_the_keys_that_it_no_longer_gets()
    {
        var spec = ReadSpec("rakurai:v4.5.0", "other", "--commission-bps 800");

        var finding = Assert.Single(SpecValidatorFindings.Check(spec, "cluster.yaml"));

        Assert.Contains("--tip-payment-program-pubkey", finding.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("salsa:v3.1.9-harmonic", true)]
    [InlineData("salsa:harmonic-latest", true)]
    [InlineData("salsa:v4.1.0-harmonic", false)]
    public void Harmonics_build_had_the_options_for_tips_before_its_release_4(string image, bool getsTipKeys)
    {
        var spec = ReadSpec(image, "", "--commission-bps 800");

        Assert.Equal(getsTipKeys, FinalPod.Build(spec, spec.Nodes[1], spec.Validators[0]).Has("--tip-payment-program-pubkey"));
    }

    [Theory]
    [InlineData("agave:v4.5.0", "", "mode: observe", 1)]
    [InlineData("agave:v4.5.0", "--no-xdp-zero-copy", "mode: observe", 1)]
    [InlineData("agave:v4.5.0", "--xdp-zero-copy", "mode: observe", 0)]
    [InlineData("agave:v4.5.0", "--no-xdp", "mode: observe", 0)]
    [InlineData("agave:v4.5.0", "", "mode: off", 0)]
    [InlineData("agave:v4.3.0", "", "mode: observe", 0)]
    [InlineData("agave:latest", "", "mode: observe", 0)]
    public void Zero_copy_is_disabled_while_the_filter_occupies_the_slot(string image, string arguments, string filter, int count)
    {
        var spec = ReadSpec(image, "", arguments, filter);

        var pod = FinalPod.Build(spec, spec.Nodes[1], spec.Validators[0]);

        Assert.Equal(count, pod.CommandLine.Count(word => word == "--no-xdp-zero-copy"));
    }

    [Fact]
    public void Disabling_zero_copy_restarts_no_running_validator()
    {
        var before = CreateSet(ReadSpec("agave:v4.5.0", "", "", "mode: off"), live: null);
        var running = new PairMember("w1", before.Manifest, before.Template.Json.DeepClone());

        var after = CreateSet(ReadSpec("agave:v4.5.0", "", ""), running);

        Assert.Equal(
            "arguments.--no-xdp-zero-copy",
            Assert.Single(ValidatorSettings.Compare(before.Template.Json, after.Template.Json)).Path
        );
        Assert.Equal(running.Pod!.Checksum, after.Template.Checksum);

        static StatefulSetView CreateSet(ClusterSpec spec, PairMember? live) =>
            new(ValidatorObjects.StatefulSet(spec, spec.Validators[0], spec.Nodes[1], "400Gi", live));
    }

    [Fact]
    public async Task Firedancers_ports_are_filtered_and_open()
    {
        using var folder = new CommandFolder(s_firedancer);

        var config = await RenderAsync(folder);
        var policies = (await folder.Run("policy", "render")).Out;

        var filtered = Regex.Matches(config, "\"ports\": \"([0-9-]+)/udp\"").Select(match => match.Groups[1].Value);
        Assert.Equal(["8000-8030", "8701-8702", "8900-8999", "9001", "9006-9007"], filtered);
        Assert.Matches(@"(?s)name: slipway-client-udp\n.{0,80}8701-8702.{0,80}9001.{0,40}9006-9007", config);
        Assert.All(["8701", "9001", "9006"], port => Assert.Contains(port, policies, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Firedancers_gossip_port_is_also_open_on_TCP_outside_the_gossip_range()
    {
        using var folder = new CommandFolder(s_firedancer.Replace("8000-8030", "10000-10030", StringComparison.Ordinal));

        var run = await folder.Run("policy", "simulate", "--from", "203.0.113.7", "--to", "w1", "--port", "8001/tcp");

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.DoesNotContain("dropped", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_that_the_spec_opens_to_some_senders_is_not_opened_to_everybody()
    {
        const string Open = "audit: false, open: {tpu: {ports: [9007/udp], from: [203.0.113.0/24]}}";
        using var folder = new CommandFolder(s_firedancer.Replace("audit: false", Open, StringComparison.Ordinal));

        var config = await RenderAsync(folder);

        Assert.Contains("9006-9007/udp", config, StringComparison.Ordinal);
        Assert.Matches(@"(?s)name: slipway-client-udp\n.{0,160}- 9006\n", config);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("hugepages: {1Gi: 26}, ", false)]
    public async Task Firedancer_without_huge_pages_gets_a_warning(string pages, bool warns)
    {
        using var folder = new CommandFolder(s_firedancer.Replace("cpus:", pages + "cpus:", StringComparison.Ordinal));

        var run = await folder.Run("validate");

        Assert.Equal(warns, (run.Out + run.Error).Contains("Firedancer needs huge pages", StringComparison.Ordinal));
    }

    private static async Task<string> RenderAsync(CommandFolder folder)
    {
        var run = await folder.Run("config", "render", "--node", "w1");
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private static ClusterSpec ReadSpec(string image, string build, string arguments, string filter = "mode: observe")
    {
        var validator = $$"""

            validators:
              - name: main
                image: r.example/{{image}}
                cluster: mainnet
                voteAccount: {{Key}}
                knownValidators: [{{Key}}]
                nodes: [w1]
                arguments: --rpc-threads 8 {{arguments}}
                {{(build.Length > 0 ? $"build: {build}" : "")}}
            """;
        var (spec, findings) = SpecReader.Read(
            "cluster.yaml",
            Nodes.Replace("mode: observe", filter, StringComparison.Ordinal) + validator
        );
        Assert.True(spec is not null, string.Join('\n', findings));
        return spec;
    }
}
