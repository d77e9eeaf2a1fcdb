using System.Globalization;
using System.Reflection;
using System.Text;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Planning;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using Slipway.Testing.Configs;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;
using YamlDotNet.RepresentationModel;

namespace Slipway.Integration.Tests.MachineConfig;

/// <summary>What grows with the size of a config, and what must not.</summary>
public sealed class LargeConfigTests
{
    [Fact]
    public void Many_nodes_with_one_base_config_cost_little_more_than_one()
    {
        using var folder = new CommandFolder();
        var worker = Build(folder, Spec(1), isCheck: false).Configs["w1"].Reveal();
        File.WriteAllText(folder.At("base.yaml"), $"{worker}{Hosts(1_900)}");

        // The first time pays for what is made once in a process.
        Allocated(1);
        var (one, many) = (Allocated(1), Allocated(20));

        Assert.True(many < 4 * one, $"{many / 1_000_000} MB for 20 nodes, {one / 1_000_000} MB for one");

        long Allocated(int workers)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Empty(Build(folder, $"{Spec(workers)}configs: {{worker: base.yaml}}\n", isCheck: true).Configs);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Theory]
    [InlineData("documents", "more than 2,000 documents")]
    [InlineData("values", "100,000")]
    [InlineData("bytes", "more than 15 MiB")]
    public void A_config_that_could_not_be_read_back_is_not_rendered(string many, string excess)
    {
        var patch = many switch
        {
            "documents" => Hosts(2_000),
            "values" => $"machine: {{certSANs: [{string.Join(", ", Enumerable.Range(0, 100_000).Select(name => $"n{name}"))}]}}",
            _ => $"machine: {{files: [{{path: /var/a, op: create, content: {new string('a', 15 * 1024 * 1024)}}}]}}",
        };

        var result = NodeRenderer.Render(
            Rendered.Request("1.13.9", NodeRole.Worker) with
            {
                Patches = [new PatchSource("mine.yaml", patch)],
            }
        );

        Assert.Null(result.Config);
        Assert.Contains(result.Findings, finding =>
            finding.Message.Contains("could not read this machine config back", StringComparison.Ordinal)
            && finding.Message.Contains(excess, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void No_node_sees_what_another_made_of_the_base_config_that_they_share()
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker);
        var source = new PatchSource("base.yaml", $"{new Rendered(NodeRenderer.Render(request)).Text}{Hosts(2)}");
        var shared = new ReadConfig(source);
        ConfigResult Render(int node, ReadConfig? read) =>
            NodeRenderer.Render(
                request with
                {
                    BaseConfig = source,
                    ReadBase = read,
                    Patches =
                    [
                        new PatchSource(
                            "mine.yaml",
                            $"machine: {{certSANs: [n{node}], sysctls: {{a.b: '{node}'}}}}\n---\n{Host(0, $"n{node}")}"
                        ),
                    ],
                }
            );

        for (var node = 0; node < 3; node++)
        {
            var (together, alone) = (Render(node, shared), Render(node, null));
            Assert.Equal(alone.Findings, together.Findings);
            Assert.Equal(alone.Config!.Reveal(), together.Config!.Reveal());
            Assert.Contains($"- n{node}\n", together.Config.Reveal(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_finding_in_a_shared_config_names_its_line_for_every_node_and_is_gone_for_the_one_that_mends_it()
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker);
        var text = new Rendered(NodeRenderer.Render(request)).Text;
        var source = new PatchSource(
            "base.yaml",
            $"{text}---\napiVersion: v1alpha1\nkind: StaticHostConfig\nname: 10.0.0.1\nhostnames: []\n"
        );
        var shared = new ReadConfig(source);
        IReadOnlyList<Diagnostic> Check(string patch) =>
            NodeRenderer.Check(request with { BaseConfig = source, ReadBase = shared, Patches = [new PatchSource("mine.yaml", patch)] });

        var first = Check("machine: {sysctls: {a.b: '1'}}");
        var finding = Assert.Single(first);
        Assert.Equal("base.yaml", finding.File);
        Assert.True(finding.Line > text.Split('\n').Length, $"line {finding.Line}");
        Assert.Empty(Check(Host(1, "mended")));
        Assert.Equal(first, Check("machine: {sysctls: {a.b: '2'}}"));
    }

    [Fact]
    public void A_firewall_that_lists_every_node_is_made_once_for_all()
    {
        using var folder = new CommandFolder();
        Allocated(1, true);
        var (open, closed) = (Allocated(200, false), Allocated(200, true));

        Assert.True(closed < 4 * open, $"{closed / 1_000_000} MB with a firewall, {open / 1_000_000} MB without");

        long Allocated(int workers, bool hasFirewall)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Build(folder, $"{Spec(workers)}policies: {{hostFirewall: {(hasFirewall ? "true" : "false")}}}\n", isCheck: true);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void No_node_sees_what_another_made_of_the_firewall_that_they_share()
    {
        var request = Rendered.Request(
            "1.13.9",
            NodeRole.Worker,
            node => node with { Profile = "agave" },
            spec =>
                spec with
                {
                    Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
                    Policies = spec.Policies with { HostFirewall = true },
                }
        );
        var shared = new FirewallPatches();
        foreach (
            var patch in (string[])
                [
                    "machine: {certSANs: [n1]}",
                    "{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: slipway-talos, portSelector: {ports: [50000-50002]}}",
                    "{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: slipway-dhcpv6, $patch: delete}",
                    "{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: slipway-talos, ingress: [{subnet: nowhere}]}",
                    "machine: {certSANs: [n2]}",
                ]
        )
        {
            var own = request with { Patches = [new PatchSource("mine.yaml", patch)] };
            var (together, alone) = (NodeRenderer.Render(own with { Firewall = shared }), NodeRenderer.Render(own));

            Assert.Equal(alone.Findings, together.Findings);
            Assert.Equal(alone.Config?.Reveal(), together.Config?.Reveal());
            Assert.Equal(patch.Contains("nowhere", StringComparison.Ordinal), alone.Config is null);
        }
    }

    [Theory]
    [InlineData("machine:\n  nodeAnnotations:\n", "    example.com/k#: v\n")]
    [InlineData("machine:\n  certSANs:\n", "    - h#.example\n")]
    [InlineData("machine:\n  network:\n    interfaces:\n", "      - {interface: d#, dummy: true}\n")]
    [InlineData("", "---\n{apiVersion: v1alpha1, kind: StaticHostConfig, name: 'fd00::#', hostnames: [h]}\n")]
    public void Checking_a_patch_is_linear_in_its_entries(string head, string entry)
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker);
        Allocated(1);
        var (none, some, many) = (Allocated(1), Allocated(400), Allocated(1600));

        Assert.True(many - none < 6 * (some - none), $"{many - none:N0} bytes for 1600 entries, {some - none:N0} for 400");

        long Allocated(int count)
        {
            var entries = Enumerable.Range(0, count).Select(i => entry.Replace("#", $"{i}", StringComparison.Ordinal));
            var patch = new PatchSource("many.yaml", head + string.Concat(entries));
            var before = GC.GetAllocatedBytesForCurrentThread();
            // Twice, so that the second merges into the first.
            Assert.DoesNotContain(NodeRenderer.Check(request with { Patches = [patch, patch] }), finding =>
                finding.Severity == Severity.Error
            );
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    /// <summary>YamlDotNet searches a map for each value that is set. That allocates nothing, so this counts its comparisons.</summary>
    [Fact]
    public void No_key_of_a_patch_is_compared_with_all_others()
    {
        const int Keys = 1000;
        var (comparisons, findings) = (0, new List<Diagnostic>());
        var counter = EqualityComparer<YamlNode>.Create((left, right) => ++comparisons > 0 && Equals(left, right));
        var text = "machine:\n  env:\n    A: &a 1\n" + string.Concat(Enumerable.Range(0, Keys).Select(i => $"    K{i}: *a\n"));
        var (config, patch) = (Counted(), Counted());
        var documents = MachineConfigText.Parse("config.yaml", [config], findings).ToList();
        MachineConfigText.Parse("many.yaml", [patch], findings);

        new StrategicPatch(
            new PatchSource("many.yaml", text),
            new ReleaseVersion(1, 13, 9),
            new SourceMap(),
            new PatchFindings("many.yaml", findings)
        ).Apply(documents, [patch]);

        Assert.Empty(findings);
        Assert.InRange(comparisons, 0, 20 * Keys);

        // The counter sees such a search.
        var before = comparisons;
        ((YamlMappingNode)config.FindPath("machine.env")!).Put($"K{Keys - 1}", "2");
        Assert.InRange(comparisons - before, Keys, int.MaxValue);

        YamlMappingNode Counted() => LoadCounted(text, counter);
    }

    [Fact]
    public void No_deleted_key_is_compared_with_all_others()
    {
        var (comparisons, findings) = (0, new List<Diagnostic>());
        var counter = EqualityComparer<YamlNode>.Create((left, right) => ++comparisons > 0 && Equals(left, right));
        var config = LoadCounted("machine:\n  env:\n" + Lines(1000, i => $"    K{i}: v"), counter);
        var text = "machine:\n  env:\n" + Lines(500, i => $"    N{i}: v") + Lines(999, i => $"    K{999 - i}: {{$patch: delete}}");

        new StrategicPatch(
            new PatchSource("many.yaml", text),
            new ReleaseVersion(1, 13, 9),
            new SourceMap(),
            new PatchFindings("many.yaml", findings)
        ).Apply([.. MachineConfigText.Parse("config.yaml", [config], findings)], [LoadCounted(text, counter)]);

        Assert.Empty(findings);
        Assert.InRange(comparisons, 0, 20_000);
        Assert.Equal("K0=v\n" + Lines(500, i => $"N{i}=v"), ListVariables(config));
    }

    [Fact]
    public void No_key_of_a_JSON_patch_is_compared_with_all_others()
    {
        var (comparisons, findings) = (0, new List<Diagnostic>());
        var counter = EqualityComparer<YamlNode>.Create((left, right) => ++comparisons > 0 && Equals(left, right));
        var config = LoadCounted("machine:\n  env:\n" + Lines(1000, i => $"    K{i}: v"), counter);
        var text =
            Lines(1000, i => $"- {{op: replace, path: /machine/env/K{i}, value: w}}")
            + Lines(500, i => $"- {{op: move, from: /machine/env/K{500 + i}, path: /machine/env/N{i}}}")
            + "- {op: copy, from: /machine/env, path: /machine/nodeLabels}\n- {op: remove, path: /machine/env/K0}";

        JsonPatch.Apply(
            [.. MachineConfigText.Parse("config.yaml", [config], findings)],
            (YamlSequenceNode)YamlText.Load("many.yaml", text, findings)[0],
            new PatchFindings("many.yaml", findings)
        );

        Assert.Empty(findings);
        Assert.InRange(comparisons, 0, 20_000);
        Assert.Equal(Lines(499, i => $"K{i + 1}=w") + Lines(500, i => $"N{i}=w"), ListVariables(config));
        Assert.Equal("w", config.FindPath("machine.nodeLabels.N499").Text());
    }

    private static string Lines(int count, Func<int, string> line) => string.Concat(Enumerable.Range(0, count).Select(i => line(i) + "\n"));

    private static string ListVariables(YamlNode config) =>
        string.Concat(((YamlMappingNode)config.FindPath("machine.env")!).Select(pair => $"{pair.Key}={pair.Value}\n"));

    private static YamlMappingNode LoadCounted(string text, IEqualityComparer<YamlNode> counter)
    {
        var root = (YamlMappingNode)YamlText.Load("many.yaml", text, new List<Diagnostic>())[0];
        var entries = ((YamlMappingNode)root.FindPath("machine.env")!).Children;
        entries.GetType().GetField("comparer", BindingFlags.NonPublic | BindingFlags.Instance)!.SetValue(entries, counter);
        return root;
    }

    /// <summary>Compared with reading the same text, in CPU time, which other work on the machine does not add to.</summary>
    [Fact]
    public void A_patch_of_many_documents_takes_as_long_as_its_length_asks()
    {
        var patch = new PatchSource("hosts.yaml", Hosts(15_000));
        var read = Fastest(() => MachineConfigText.Parse(patch.Name, patch.Text, new List<Diagnostic>()));
        var applied = Fastest(() => ConfigPatcher.Apply("config.yaml", "machine: {type: worker}\n", [patch]));

        Assert.True(applied < 12 * read, $"{applied.TotalSeconds:0.0} s to apply what is read in {read.TotalSeconds:0.0} s");
    }

    private static TimeSpan Fastest(Action action) => Enumerable.Range(0, 2).Min(_ => CpuTime.Of(action));

    private static DesiredState Build(CommandFolder folder, string spec, bool isCheck) =>
        new DesiredStateBuilder(SpecReader.Read("cluster.yaml", spec).Spec!, new SpecFolder("cluster.yaml", folder.Path))
        {
            IsCheck = isCheck,
        }.Build(TestSecrets.Bundle, new Sensitive("none"), TestSecrets.Bundle.Kubernetes, []);

    private static string Spec(int workers)
    {
        var text = new StringBuilder(
            "name: large\nendpoint: https://10.0.0.10:6443\ntalos: {version: v1.13.9}\nkubernetes: {version: v1.33.5}\nnetwork: "
                + "{operatorCIDRs: [192.0.2.0/24]}\nnodes:\n"
        );
        text.Append("  - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1}}\n");
        for (var worker = 1; worker <= workers; worker++)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"  - {{name: w{worker}, address: 10.0.1.{worker}, role: worker, install: {{serial: W{worker}}}}}\n"
            );
        }

        return text.ToString();
    }

    private static string Hosts(int count) =>
        string.Concat(Enumerable.Range(0, count).Select(host => $"---\n{Host(host, $"host-{host}")}"));

    private static string Host(int number, string name) =>
        $"apiVersion: v1alpha1\nkind: StaticHostConfig\nname: 10.{number >> 16}.{(number >> 8) & 255}.{number & 255}\nhostnames:\n  "
        + $"  - {name}\n";
}
