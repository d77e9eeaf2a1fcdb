using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Cli.Input;
using Slipway.Cli.Installers;
using Slipway.Testing.Credentials;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Init;

/// <summary>
/// Runs the commands and edits of the manual's walkthroughs, in a shell, on the machines of 'rehearse --blank'. Only the addresses differ,
/// commands that ask get --yes, and a script stands in for Talos' imager. The stub of the XDP filter is removed from the spec, so that
/// 'up' builds the installer as it does for real machines.
/// </summary>
public sealed class ReadmeTests : IDisposable
{
    private const string Init = "slipway init NODES";

    private const string NewClusterPage = "getting-started/new-cluster.md";

    private readonly TemporaryFolder _folder = new();

    private readonly StringBuilder _printed = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Lab => _folder.At("lab");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [Trait("Needs", "talosctl")]
    [InlineData("qemu")]
    [InlineData("raid bnxt numa4")]
    public Task The_readme_leads_from_blank_machines_to_the_requested_cluster(string kinds) =>
        RehearseAsync(
            async init =>
            {
                foreach (var command in ReadStartingPoint("init"))
                {
                    await ShellAsync([command.Replace(Init, init, StringComparison.Ordinal)]);
                }

                await AssertRequestedClusterAsync(init);
            },
            TwoMachines(kinds)
        );

    [Fact]
    [Trait("Needs", "talosctl")]
    public Task The_readme_leads_from_a_talosctl_cluster_without_a_CNI_to_the_requested_cluster() =>
        RehearseAsync(
            async init =>
            {
                const string Options =
                    "--kubernetes-version 1.31.14 --install-image ghcr.io/siderolabs/installer:v1.13.9 "
                    + "--config-patch 'cluster: {network: {cni: {name: none}}, proxy: {disabled: true}}'";
                var login = await CreateWithTalosctlAsync(FindNetwork(init), Options);
                var commands = ReadStartingPoint("import");

                // The wrong starting point prints the right one, and leaves an empty cluster.yaml behind.
                var wrong = ReadStartingPoint("init")[0].Replace(Init, init, StringComparison.Ordinal);
                var refusal = await ShellAsync([$"{wrong} || test $? = 5"]);
                var withoutFilter = commands[0].Replace(" --filter guard", "", StringComparison.Ordinal);
                Assert.Contains($"run: {withoutFilter}\n", refusal.Error, StringComparison.Ordinal);
                foreach (var command in commands)
                {
                    await ShellAsync([login, command]);
                }

                await AssertRequestedClusterAsync(init);
                Assert.False(File.Exists(Path.Combine(Lab, "patches", ".gitignore")));
            },
            TwoMachines("qemu")
        );

    [Fact]
    [Trait("Needs", "talosctl")]
    public Task The_readme_leads_from_a_default_cluster_of_Talos_1_14_to_the_requested_cluster() =>
        RehearseAsync(
            async init =>
            {
                // The import keeps this installer for the control plane, which must not be expected to have the filter.
                const string Options = "--kubernetes-version 1.34.3 --install-image ghcr.io/siderolabs/installer:v1.14.0";
                var login = await CreateWithTalosctlAsync(FindNetwork(init), Options);
                await ShellAsync(["kubectl --kubeconfig ../own/kubeconfig wait --for=condition=Ready nodes --all --timeout=5m"]);
                File.Delete(Path.Combine(Lab, "cluster.yaml"));
                var commands = ReadStartingPoint("import");

                var imported = await ShellAsync([login, commands[0]]);
                var refused = await ShellAsync(["slipway up --yes || test $? = 7"]);
                var up = await ShellAsync([$"{commands[1]} --progress plain"]);
                await ShellAsync(commands.Skip(2));

                Assert.All([imported, refused], run => Assert.Contains("'slipway up --allow-pod-network-outage'", run.Error));
                Assert.Contains("outage: deletes kube-system/kube-flannel and kube-system/kube-proxy", up.Out + up.Error);
                Assert.Equal("ok release/cilium", Regex.Match(up.Error, "ok release/cilium|rebooting").Value);
                Assert.Matches("No iptables rules for Services or NAT +passed", $"{_printed}");
                await AssertRequestedClusterAsync(init);
            },
            [.. TwoMachines("qemu"), "--talos-version", "v1.14.0"]
        );

    [Fact]
    public Task Day_0_without_choices_gets_the_newest_Cilium_and_the_MTU_of_the_machines() =>
        RehearseAsync(
            async init =>
            {
                await ShellAsync(
                    ReadSteps(NewClusterPage).Select(step => Approve(step.Text.Replace(Init, init, StringComparison.Ordinal)))
                );

                Assert.Matches("Network policies are enforced +passed", $"{_printed}");
                Assert.Matches("The XDP program handles packets +passed", $"{_printed}");
                Assert.DoesNotContain("example/slipway-xdp", await File.ReadAllTextAsync(Path.Combine(Lab, "cluster.yaml"), Cancel));
                Assert.Matches(@":1\.20\.\S+ 1400 true$", await DescribeCiliumAsync());
            },
            TwoMachines("hosted raid usb")
        );

    [Fact]
    [Trait("Needs", "talosctl")]
    public Task The_three_uses_build_a_cluster_bring_a_node_back_and_change_it_beside_talosctl() =>
        RehearseAsync(async init =>
        {
            var worker2 = Regex.Replace(init.Split(' ')[^1], @"\d+-", "");
            var login = $"export TALOSCONFIG={Lab}/.slipway/solana/talosconfig";
            File.CreateSymbolicLink(_folder.At("talosctl"), Tools.FindTalosctl());

            var built = await ShellAsync(ReadScript(NewClusterPage));
            Assert.Matches("The XDP program handles packets +passed", built.Out);
            Assert.Matches(@"\nworker1 +guard +\S+ +driver", await SlipwayAsync("xdp", "status"));

            await ShellAsync([
                login,
                $"talosctl reset -n {worker2} --graceful=false --reboot --wait=false --system-labels-to-wipe STATE,EPHEMERAL",
                $"until talosctl get disks --insecure -n {worker2}; do sleep 0.2; done",
            ]);
            var back = await ShellAsync([.. ReadScript("how-to/manage-nodes.md"), "slipway plan --detailed-exitcode"]);
            Assert.Matches("(?s)worker2 was wiped.*slipway reprovision worker2", back.Out);

            await ShellAsync([
                login,
                "mkdir ../no-spec; cd ../no-spec",
                .. ReadScript("how-to/use-with-talosctl.md"),
                "grep -r vm.swappiness solana/patches",
            ]);

            IEnumerable<string> ReadScript(string page) =>
                from step in ReadSteps(page)
                let line = step.Text.Replace(Init, init, StringComparison.Ordinal).Replace("10.0.0.15", worker2, StringComparison.Ordinal)
                select AllowExitCode(Approve(line));
        });

    [Fact]
    public Task The_mainnet_page_leads_to_a_protected_voting_validator_and_through_a_switch_and_an_upgrade() =>
        RehearseAsync(async init =>
        {
            var holders = new List<string>();
            string[] pages = ["how-to/run-a-mainnet-validator.md", "how-to/switch-and-fail-over.md", "how-to/manage-validators.md"];
            foreach (var step in pages.SelectMany(ReadSteps))
            {
                await (step.IsEdit ? EditAsync(step.Text.Split('\n')) : RunAsync(step.Text.Replace(Init, init, StringComparison.Ordinal)));
                if (Regex.IsMatch(step.Text, "^slipway (up --identity|validator switch)"))
                {
                    holders.Add(await FindHolderAsync());
                }
            }

            Assert.Equal(["worker1", "worker2", "worker1"], [.. holders, await FindHolderAsync()]);
            await AssertProtectedAsync();
            await AssertKeyIsSafeAsync();
            var images = await ShellAsync([
                "kubectl --kubeconfig .slipway/solana/kubeconfig get pods -n validators -o 'jsonpath={.items[*].spec.containers[0].image}'",
            ]);
            Assert.Equal("registry.example/agave:v4.5.1 registry.example/agave:v4.5.1", images.Out);
        });

    [Fact]
    [Trait("Needs", "sops")]
    [Trait("Needs", "git")]
    public Task After_day_0_git_takes_all_that_a_clone_needs_for_an_empty_plan_and_nothing_else() =>
        RehearseAsync(
            async init =>
            {
                using var sops = new SopsKey();
                sops.WriteRule(Lab, SopsKey.FluxRule);
                File.CreateSymbolicLink(_folder.At("sops"), sops.Program);
                var useKey = $"export SLIPWAY_SOPS={sops.Program}";
                await ShellAsync([
                    "rm -f agent filter.o; git init -q",
                    .. ReadSteps(NewClusterPage)
                        .SkipLast(1)
                        .Select(step => Approve(step.Text.Replace(Init, init, StringComparison.Ordinal))),
                    "echo 'machine: {nodeLabels: {changed: once}}' > label.yaml",
                    "echo 'patches: {controlPlane: [label.yaml]}' >> cluster.yaml",
                    "slipway up --yes",
                ]);
                var key = (await File.ReadAllLinesAsync(Path.Combine(Lab, "secrets.yaml"), Cancel))[^1].Split(' ')[^1];
                Assert.Contains("former/configs/cp1.yaml", (await ShellAsync([$"grep -rlF {key} ."])).Out, StringComparison.Ordinal);

                await ShellAsync([useKey, .. ReadSteps("how-to/run-in-ci.md").Select(step => Approve(step.Text))]);

                Assert.Empty((await ShellAsync([$"grep -rlF {key} . || test $? = 1"])).Out);
                Assert.Equal(".gitignore\n.sops.yaml\ncluster.yaml\nlabel.yaml\nsecrets.yaml\n", (await ShellAsync(["git ls-files"])).Out);
                var clone = await ShellAsync([
                    useKey,
                    "git -c user.name=test -c user.email=test@example.org commit -qm cluster",
                    "umask 002; git clone -q . ../clone; cd ../clone",
                    "slipway validate",
                    "slipway plan --detailed-exitcode",
                ]);
                Assert.Contains("No changes. The cluster matches the spec.", clone.Out, StringComparison.Ordinal);
            },
            "--control-planes",
            "1",
            "--workers",
            "1"
        );

    private static string[] TwoMachines(string kinds) =>
        ["--control-planes", "1", "--workers", "1", .. kinds.Split(' ').Select(kind => $"--machine={kind}")];

    private static string FindNetwork(string init) => Regex.Match(init, @"127\.\d+\.\d+").Value;

    /// <summary>Reads the README's block that begins with this command, and replaces its first line with the one for Cilium 1.16.</summary>
    private static List<string> ReadStartingPoint(string command)
    {
        var block = Regex.Match(ReadPage("README.md"), $@"(?s)```sh\n(slipway {command} .*?)\n```").Groups[1].Value;
        var first = ReadSteps("README.md").Single(step => Regex.IsMatch(step.Text, $"^slipway {command} .*--cilium-version 1.16"));
        return [first.Text, .. Commands(block).Skip(1).Select(step => Approve(step.Text))];
    }

    /// <returns>The command that selects the cluster's talosconfig.</returns>
    private async Task<string> CreateWithTalosctlAsync(string network, string options)
    {
        File.CreateSymbolicLink(_folder.At("talosctl"), Tools.FindTalosctl());
        var login = $"export TALOSCONFIG={_folder.At("own")}/talosconfig";
        await ShellAsync([
            login,
            "mkdir ../own; cd ../own",
            $"talosctl gen config solana https://{network}.1:6443 --install-disk /dev/vda {options}",
            $"talosctl config endpoint {network}.1",
            $"talosctl config node {network}.1",
            $"talosctl apply-config --insecure -n {network}.1 -f controlplane.yaml",
            $"talosctl apply-config --insecure -n {network}.2 -f worker.yaml",
            "until talosctl bootstrap; do sleep 1; done",
            "talosctl kubeconfig kubeconfig",
            "until test $(kubectl --kubeconfig kubeconfig get nodes -o name | wc -l) = 2; do sleep 1; done",
        ]);
        return login;
    }

    private async Task AssertRequestedClusterAsync(string init)
    {
        Assert.Matches("Network policies are enforced +passed", $"{_printed}");
        Assert.Matches("The XDP program handles packets +passed", $"{_printed}");
        Assert.Contains("protecting", await SlipwayAsync("xdp", "status"), StringComparison.Ordinal);
        Assert.Matches(@":1\.16\.\S+ 9000 false$", await DescribeCiliumAsync());
        var links = await ShellAsync([
            "export TALOSCONFIG=.slipway/solana/talosconfig",
            $"{Tools.FindTalosctl()} get links -n {FindNetwork(init)}.1,{FindNetwork(init)}.2 -o yaml",
        ]);
        Assert.Equal(2, Regex.Count(links.Out, @"mtu: 9000\b"));
        await SlipwayAsync("plan", "--detailed-exitcode");
    }

    /// <returns>The running image, MTU and setting of BPF masquerading.</returns>
    private async Task<string> DescribeCiliumAsync()
    {
        var run = await ShellAsync([
            "export KUBECONFIG=.slipway/solana/kubeconfig",
            "kubectl -n kube-system get daemonset cilium -o 'jsonpath={.spec.template.spec.containers[0].image} '",
            "kubectl -n kube-system get configmap cilium-config -o 'jsonpath={.data.mtu} {.data.enable-bpf-masquerade}'",
        ]);
        return run.Out;
    }

    private static string Approve(string command) =>
        Regex.Replace(command, @"^slipway (up|reprovision|validator switch|policy enforce)\b.*", "$0 --yes");

    private static string AllowExitCode(string command) =>
        command.Split(' ') switch
        {
            // A wiped node cannot be checked.
            ["slipway", "status"] => $"{command} || test $? = 5",
            ["slipway", "config", "diff", ..] => $"{command} || test $? = 2",
            _ => command,
        };

    /// <summary>Starts blank machines, and gives the walkthrough their 'slipway init'.</summary>
    private async Task RehearseAsync(Func<string, Task> walkthrough, params string[] machines)
    {
        using var rehearsal = SlipwayProcess.Launch(new(), ["rehearse", "--blank", "--dir", Lab, .. machines]);
        try
        {
            var first = await rehearsal.StandardError.ReadLineAsync(Cancel).AsTask().WaitAsync(SlipwayProcess.Patience, Cancel);
            var init = Regex.Match($"{first}", @"slipway init --nodes \S+");
            Assert.True(init.Success, first);
            await PrepareAsync();
            await walkthrough(init.Value);
        }
        finally
        {
            rehearsal.Kill(entireProcessTree: true);
            await rehearsal.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static string ReadPage(string page) => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, page));

    /// <summary>Each line of the page's sh blocks, and each diff block.</summary>
    private static List<Step> ReadSteps(string page) =>
        [
            .. Regex
                .Matches(ReadPage(page), @"(?s)```(sh|diff)\n(.*?)\n```")
                .SelectMany(block =>
                    block.Groups[1].Value == "diff" ? [new Step(block.Groups[2].Value, IsEdit: true)] : Commands(block.Groups[2].Value)
                ),
        ];

    private static IEnumerable<Step> Commands(string block) =>
        from line in block.Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
        let command = Regex.Replace(line.Split(" # ")[0].Trim(), " +", " ")
        select new Step(Regex.Replace(command, @"^slipway init( --(nodes|operator-cidrs) \S+)+", Init), IsEdit: false);

    private async Task RunAsync(string command)
    {
        // This rehearsal runs in real time.
        command = Regex.Replace(command, @"^slipway up\b", "$0 --trial-time 1s");
        var run = await ShellAsync([Approve(command)]);

        Assert.DoesNotMatch("warning: ", run.Out + run.Error);
    }

    private async Task PrepareAsync()
    {
        File.CreateSymbolicLink(_folder.At("slipway"), SlipwayProcess.Program);
        File.CreateSymbolicLink(_folder.At("kubectl"), Tools.Kubectl);
        File.Move(Path.Combine(Lab, "practice-key.json"), Path.Combine(Lab, "identity.json"));
        // A release has the extension beside the program; a plain build has none.
        if (Environment.GetEnvironmentVariable("SLIPWAY_PUBLISHED") is null)
        {
            await File.WriteAllBytesAsync(Path.Combine(Lab, "agent"), SampleParts.Content().Agent.ToArray(), Cancel);
            await File.WriteAllBytesAsync(Path.Combine(Lab, "filter.o"), SampleParts.Content().XdpObject.ToArray(), Cancel);
            await ShellAsync(["slipway extension build --agent agent --object filter.o"]);
        }
    }

    private async Task EditAsync(string[] diff)
    {
        var (path, removed, added) = (Path.Combine(Lab, "cluster.yaml"), Marked('-'), Marked('+'));
        var text = await File.ReadAllTextAsync(path, Cancel);
        Assert.Contains(removed, text, StringComparison.Ordinal);
        await File.WriteAllTextAsync(path, text.Replace(removed, added, StringComparison.Ordinal), Cancel);

        string Marked(char mark) => string.Join('\n', diff.Where(line => line.StartsWith(mark)).Select(line => line[1..]));
    }

    /// <summary>The same key changes nothing, another one is refused, and only the Secret's data has a copy.</summary>
    private async Task AssertKeyIsSafeAsync()
    {
        var key = await File.ReadAllTextAsync(Path.Combine(Lab, "identity.json"), Cancel);
        await File.WriteAllTextAsync(_folder.At("other"), Keypairs.Generate().Json.Reveal(), Cancel);
        await ShellAsync([
            "slipway plan --identity main=<(cat identity.json) --detailed-exitcode -o json > plan.json",
            "slipway up --yes -v --identity - < ../other || test $? = 7",
            "slipway support --to support.tar.gz",
            "tar -xzf support.tar.gz",
            "kubectl --kubeconfig .slipway/solana/kubeconfig get secrets,configmaps,statefulsets,pods -n validators -o json > objects.json",
        ]);
        await File.WriteAllTextAsync(Path.Combine(Lab, "printed"), $"{_printed}", Cancel);

        var copy = new Regex($"{key[1..40]}|{Regex.Escape(Convert.ToBase64String(Encoding.UTF8.GetBytes(key))[..40])}");
        var copies =
            from file in Directory.EnumerateFiles(Lab, "*", SearchOption.AllDirectories)
            where Path.GetExtension(file) != ".db" && new FileInfo(file).Length > 0
            from match in copy.Matches(File.ReadAllText(file))
            select Path.GetRelativePath(Lab, file);
        Assert.Equal(["identity.json", "objects.json"], copies.Order(StringComparer.Ordinal));
        Assert.Contains($"holds {Keypairs.Parse(key)!.PublicKey}, and is never overwritten", $"{_printed}", StringComparison.Ordinal);
    }

    /// <summary>The command fails unless both validators have caught up and exactly one has the identity.</summary>
    private async Task<string> FindHolderAsync() =>
        Assert.Single(Regex.Matches(await SlipwayAsync("validator", "status", "main"), @"\n(worker\d) +holder ")).Groups[1].Value;

    private async Task AssertProtectedAsync()
    {
        var status = JsonNode.Parse(await SlipwayAsync("status", "-o", "json"))!;
        Assert.Equal(
            ["worker1 enforce guard", "worker2 enforce guard"],
            status["protection"]!.AsArray().Select(node => $"{node!["node"]} {node["policies"]} {node["filter"]}")
        );
        Assert.True((bool)status["converged"]!, status.ToJsonString());
        Assert.Matches(@"\nworker1 +guard +\S+ +driver", await SlipwayAsync("xdp", "status"));
        Assert.StartsWith("All is well", await SlipwayAsync("doctor", "--brief"), StringComparison.Ordinal);
    }

    private async Task<string> SlipwayAsync(params string[] args)
    {
        var run = await SlipwayProcess.RunQuicklyAsync(Lab, args);
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        return run.Out;
    }

    private async Task<SlipwayProcess> ShellAsync(IEnumerable<string> lines)
    {
        var start = new SlipwayProcess.Start
        {
            Program = "bash",
            Folder = Lab,
            Variables = new Dictionary<string, string>
            {
                ["PATH"] = $"{_folder.Path}:{Environment.GetEnvironmentVariable("PATH")}",
                [Imager.Variable] = StandInImager.Write(_folder.Path),
            },
        };
        var script = Regex.Replace(
            string.Join('\n', lines),
            @"(?m)^slipway init .*> cluster\.yaml$",
            "$0; sed -i 's#example/slipway-xdp##' cluster.yaml"
        );
        var run = await SlipwayProcess.RunAsync(start, "-exc", script);
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        _printed.Append(run.Out).Append(run.Error);
        return run;
    }

    private sealed record Step(string Text, bool IsEdit);
}
