using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Values;

/// <summary>eBPF host routing goes by the nodes' final configs, and never comes unasked.</summary>
public sealed class HostRoutingTests
{
    private const string Forwarding = "machine: {features: {hostDNS: {forwardKubeDNSToHost: true}}}";

    private static readonly string s_spec = CommandFolder.Spec.Replace(", talos: {version: v1.14.0}", "", StringComparison.Ordinal);

    [Theory]
    [InlineData("masquerade: ebpf, hostRouting: auto", "machine: {sysctls: {vm.swappiness: '1'}}", false)]
    [InlineData("masquerade: ebpf, hostRouting: auto", "machine: {features: {hostDNS: {resolveMemberNames: true}}}", false)]
    [InlineData("masquerade: ebpf, hostRouting: auto", Forwarding, true)]
    [InlineData("masquerade: ebpf, hostRouting: auto", "machine: {network: {kubespan: {enabled: true}}}", true)]
    [InlineData("masquerade: none, hostRouting: auto", null, true)]
    [InlineData("masquerade: iptables, hostRouting: auto", null, true)]
    [InlineData("masquerade: ebpf", null, true)]
    public async Task It_is_on_where_it_was_asked_for_and_DNS_allows_it(string cilium, string? patch, bool legacy)
    {
        using var folder = Create(cilium, patch);

        var run = await folder.Run("cilium", "values", "-o", "json");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        var value = JsonNode.Parse(run.Out)!["values"]!.AsArray().Single(value => (string?)value!["path"] == "bpf.hostLegacyRouting");
        Assert.Equal(legacy, (bool)value!["value"]!);
    }

    [Theory]
    [InlineData("ebpf", null, false)]
    [InlineData("ebpf", Forwarding, true)]
    [InlineData("none", null, true)]
    [InlineData("none", "machine: {features: {hostDNS: {forwardKubeDNSToHost: false}}}", false)]
    public async Task Asking_for_it_by_value_is_warned_of_only_where_DNS_is_forwarded(string masquerade, string? patch, bool warns)
    {
        using var folder = Create($"masquerade: {masquerade}, values: {{bpf: {{hostLegacyRouting: false}}}}", patch);

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Equal(warns, run.Error.Contains("forwardKubeDNSToHost", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_resolver_document_counts_like_the_classic_field()
    {
        using var folder = Create(
            "masquerade: ebpf, values: {bpf: {hostLegacyRouting: false}}",
            "{apiVersion: v1alpha1, kind: ResolverConfig, hostDNS: {forwardKubeDNSToHost: true}}",
            talos: "v1.14.0"
        );

        Assert.Contains("pods cannot reach DNS", (await folder.Run("validate")).Error, StringComparison.Ordinal);
    }

    private static CommandFolder Create(string cilium, string? patch, string talos = "v1.12.11")
    {
        var folder = new CommandFolder(
            s_spec.Replace("v1.12.11", talos, StringComparison.Ordinal)
                + $"\ncilium: {{{cilium}}}\n{(patch is null ? "" : "patches: {all: [own.yaml]}\n")}"
        );
        File.WriteAllText(folder.At("own.yaml"), patch);
        return folder;
    }
}
