using System.Net;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Page;

/// <summary>The page of <c>slipway serve</c> in a real browser.</summary>
[Trait("Needs", "chromium")]
public sealed class StatusPageTests : IAsyncLifetime
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    private static readonly DateTimeOffset s_now = new(2026, 3, 2, 14, 30, 0, TimeSpan.Zero);

    /// <summary>One for each test, because they run side by side.</summary>
    private readonly Browser _browser = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _browser.InitializeAsync();

    public ValueTask DisposeAsync() => _browser.DisposeAsync();

    [Fact]
    public async Task An_open_page_follows_the_cluster_and_says_when_the_daemon_is_gone()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(
            spec =>
                spec.Replace("talos:\n", "talos:\n  installer: registry.example/installer-xdp:v1.13.9\n", StringComparison.Ordinal)
                    .Replace("secrets:", "xdp:\n  mode: observe\nsecrets:", StringComparison.Ordinal),
            Cancel
        );
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        var listen = DaemonAddress.Next();
        using var daemon = SlipwayProcess.Launch(new() { Folder = lab.Folder }, "serve", "--listen", listen);
        try
        {
            var error = daemon.StandardError.ReadToEndAsync(Cancel);
            if (await daemon.StandardOutput.ReadLineAsync(Cancel) is null)
            {
                Assert.Fail(await error);
            }

            _ = daemon.StandardOutput.ReadToEndAsync(Cancel);
            await _browser.OpenAsync($"http://{listen}/");
            await UntilShownAsync("#filters", "would drop");
            await UntilShownAsync("#parts", "1 member: cp1");
            await UntilShownAsync("#nodes", "cp1");
            await UntilShownAsync("#nodes", "w1");
            Assert.Equal(SimulationMark.Text, await _browser.TextAsync(".simulated"));
            await LookAtAsync("live");

            await lab.ChangeSpecAsync(spec => spec + "patches: {worker: [{machine: {nodeLabels: {rack: r7}}}]}\n", Cancel);
            await UntilShownAsync("#drift", "nodeLabels");
            Assert.Contains("pending since", await _browser.TextAsync("#drift"), StringComparison.Ordinal);

            await lab.ChangeSpecAsync(spec => $"{spec}\"{Markup}\": 1\n", Cancel);
            await UntilShownAsync("main", "something is wrong here");
            Assert.DoesNotContain(Markup, await _browser.TextAsync("body"), StringComparison.Ordinal);
            Assert.Equal("State unknown", await _browser.TextAsync("#headline"));
            Assert.Equal("0", await _browser.AskAsync("document.images.length"));
            Assert.Contains("as last seen", await _browser.TextAsync("#nodes"), StringComparison.Ordinal);

            using var http = new HttpClient();
            using var posted = await http.PostAsync($"http://{listen}/", null, Cancel);
            Assert.Equal(HttpStatusCode.MethodNotAllowed, posted.StatusCode);
            await _browser.UntilAsync("!document.getElementById('lost').checkVisibility()");
        }
        finally
        {
            daemon.Kill();
        }

        await _browser.UntilAsync("document.getElementById('lost').checkVisibility()");
        await LookAtAsync("lost");
    }

    [Fact]
    public async Task A_bad_day_shows_what_needs_a_person_first_and_fits_a_phone()
    {
        using var folder = new TemporaryFolder();
        var secret = Guid.NewGuid().ToString("N") + "&<";
        var redactor = new Redactor();
        redactor.Register(new Sensitive(secret));
        await File.WriteAllTextAsync(folder.At("page.html"), new StatusPage(BadDay(secret), redactor, s_now).Render(), Cancel);

        await _browser.OpenAsync($"file://{folder.At("page.html")}");
        // No daemon is behind a file.
        await _browser.AskAsync("(renew = async () => {}, document.body.classList.remove('lost'))");

        Assert.Equal("the validator of w2 is not seen to work", await _browser.TextAsync("#headline"));
        Assert.Equal(
            "verdict,approvals,stopped,running,validators,drift,held,parts,filters,nodes,runs",
            await _browser.AskAsync("[...document.querySelectorAll('section')].map(section => section.id)")
        );
        Assert.Equal("slipway approve w2 --fingerprint FINGERPRINT_FROM_THE_CONSOLE", await _browser.TextAsync("#approvals code"));
        Assert.Contains("problem since 14:18 UTC (12 min ago)", await _browser.TextAsync("#drift"), StringComparison.Ordinal);
        Assert.Contains("waiting for cp1 to answer", await _browser.TextAsync("#running"), StringComparison.Ordinal);
        Assert.Contains("14:32 UTC (in 2 min)", await _browser.TextAsync("#validators"), StringComparison.Ordinal);
        Assert.Equal("w2", await _browser.TextAsync("#nodes h3"));
        Assert.Contains(Markup, await _browser.TextAsync("#stopped"), StringComparison.Ordinal);
        Assert.DoesNotContain(secret[..32], await _browser.TextAsync("body"), StringComparison.Ordinal);
        Assert.Equal("0", await _browser.AskAsync("document.querySelectorAll('img, form, button, input').length"));
        await LookAtAsync("bad-day");
    }

    [Theory]
    [InlineData("w1", "Validator main does not vote", "slipway validator switch main --switched-off --to w2")]
    [InlineData("w3", "w3 was wiped", "slipway reprovision w3")]
    public async Task A_dead_holder_and_a_wiped_worker_are_one_finding_with_its_command(string away, string headline, string command)
    {
        using var folder = new TemporaryFolder();
        var content = new StatusContent(new(StatusWithout(away), s_now, []), null, new RepairState());
        await File.WriteAllTextAsync(folder.At("page.html"), new StatusPage(content, new Redactor(), s_now).Render(), Cancel);

        await _browser.OpenAsync($"file://{folder.At("page.html")}");
        await _browser.AskAsync("(renew = async () => {}, document.body.classList.remove('lost'))");

        Assert.Equal(headline, await _browser.TextAsync("#headline"));
        Assert.Equal("1", await _browser.AskAsync("document.querySelectorAll('#verdict article').length"));
        Assert.Equal(command, await _browser.TextAsync("#verdict code"));
        var well = await _browser.AskAsync("[...document.querySelectorAll('#validators .good h3')].map(name => name.innerText)");
        Assert.Contains("w2", well, StringComparison.Ordinal);
        await LookAtAsync($"without-{away}");
    }

    /// <summary>w1 is the holder of a pair, and dies. w3 has no validator, and is wiped.</summary>
    private static ClusterStatus StatusWithout(string away)
    {
        var main = new ValidatorSpec
        {
            Name = "main",
            Image = "agave",
            Nodes = ["w1", "w2"],
            VoteAccount = "Vote1",
        };
        var nodes = string.Concat(
            Enumerable.Range(1, 3).Select(n => $"- {{name: w{n}, address: 10.0.0.2{n}, role: worker, install: {{serial: W{n}}}}}\n")
        );
        var read = SpecReader.Read(
            "cluster.yaml",
            "name: solana\nendpoint: https://10.0.0.11:6443\ntalos: {version: v1.13.9}\nkubernetes: {version: v1.34.3}\n"
                + "network: {operatorCIDRs: [192.0.2.0/24]}\n"
                + $"nodes:\n- {{name: cp1, address: 10.0.0.11, role: controlplane, install: {{serial: C1}}}}\n{nodes}"
        );
        Assert.True(read.Spec is not null, string.Join('\n', read.Findings));
        var spec = read.Spec with { Validators = [main] };
        var gone = away == "w1" ? NodeMode.Unreachable : NodeMode.Maintenance;
        var observed = new ObservedState(
            spec.Nodes.ToDictionary(
                node => node.Name,
                node => new NodeObservation { Name = node.Name, Mode = node.Name == away ? gone : NodeMode.Configured }
            ),
            new() { Nodes = [.. spec.Nodes.Select(node => new KubernetesNode(node.Name, node.Name != away, null, "v1.34.3", []))] },
            new()
        );
        var spare = new ValidatorReport
        {
            Node = "w2",
            Pair = "main",
            State = ValidatorState.CaughtUp,
            Detail = "is caught up",
        };
        var holder =
            away == "w1"
                ? spare with
                {
                    Node = "w1",
                    State = ValidatorState.Silent,
                    Detail = "does not answer",
                    Loss = "Kubernetes has lost contact with it",
                }
                : spare with
                {
                    Node = "w1",
                    Role = ValidatorRoles.Holder,
                    Identity = "Staked1",
                };
        return BadDay("").View!.Status with
        {
            Nodes = [],
            Conditions = NodeCondition.DecideAll(spec, spec.Nodes, observed),
            WantedValidators = [main],
            Validators =
            [
                holder,
                spare with
                {
                    Role = ValidatorRoles.Spare,
                    Identity = "Unstaked2",
                    SeesVotes = away != "w1",
                    Conflict = away == "w1" ? "the vote account gets no votes" : null,
                },
            ],
        };
    }

    private static StatusContent BadDay(string secret) =>
        new(
            new ClusterView(
                new ClusterStatus
                {
                    Cluster = "solana",
                    Nodes =
                    [
                        new("cp1", "2001:db8:1234:5678:9abc:def0:1234:5611", "controlplane", "v1.13.9", "ready", true, true),
                        new("w1", "10.0.0.21", "worker", "v1.13.9", "ready", true, true) { Kubelet = "v1.34.3" },
                        new("w2", "10.0.0.22", "worker", "v1.13.9", "maintenance mode", false, false),
                    ],
                    Etcd = ["cp1"],
                    ApiReady = true,
                    Release = null,
                    PoliciesPresent = 0,
                    PoliciesWanted = 0,
                    Gaps = new ClusterGaps(),
                    Bootstrapped = true,
                    Pending = new Plan([], []),
                    Validators =
                    [
                        new()
                        {
                            Node = "w1",
                            State = ValidatorState.CaughtUp,
                            Detail = "is caught up",
                            Slot = 412_345_678,
                            SlotsBehind = 0,
                            NextLeaderSlot = 412_346_000,
                            SecondsToLeaderSlot = 129,
                        },
                        new()
                        {
                            Node = "w2",
                            State = ValidatorState.Stopped,
                            Detail = "has no pod that runs",
                        },
                    ],
                },
                s_now.AddSeconds(-3),
                [new Drift(Drift.Problem, "w2", "the node is not Ready") { Since = s_now.AddMinutes(-12) }]
            ),
            null,
            new RepairState
            {
                Policy = DaemonPolicy.Manage,
                Approvals =
                [
                    new()
                    {
                        Node = "w2",
                        Address = "10.0.0.22",
                        Machine = "",
                        Reason = "any machine can claim a node's marks",
                        Plan = ["w2: install Talos v1.13.9 on /dev/nvme0n1"],
                        FingerprintHash = "",
                        Digest = "",
                        Since = s_now.AddMinutes(-9),
                    },
                ],
                Failures =
                [
                    new()
                    {
                        Phase = "cilium",
                        Target = "release/cilium",
                        Summary = "upgrade the release",
                        Count = 3,
                        Last = s_now.AddHours(-20),
                        Message = $"helm said: {Markup} {secret} {new string('x', 120)}",
                    },
                ],
                Running = new(s_now.AddSeconds(-40), ["cp1: change 1 setting"])
                {
                    Name = "20260302T142920Z",
                    Step = "waiting for cp1 to answer",
                },
                Held = [new("w1", "upgrade Talos to v1.13.10", HeldKind.Window, "waits for the maintenance window Sat 02:00-06:00")],
                LastRuns =
                [
                    new(s_now.AddHours(-2), ["policies: apply 1 object"])
                    {
                        Name = "20260302T123000Z",
                        Ended = s_now.AddHours(-2),
                        Result = RepairResult.Succeeded,
                    },
                ],
            }
        )
        {
            Filters =
            [
                new NodeFilterReport
                {
                    Node = "w2",
                    Address = "10.0.0.22",
                    Problems = ["no answer within 3 s"],
                },
            ],
        };

    private Task UntilShownAsync(string selector, string text) =>
        _browser.UntilAsync($"document.querySelector('{selector}')?.innerText.includes('{text}')");

    /// <summary>On a small phone and a desktop, light and dark: nothing sticks out, and the page has the reader's theme.</summary>
    private async Task LookAtAsync(string name)
    {
        foreach (var (width, scheme) in new[] { (1280, "light"), (1280, "dark"), (360, "light"), (360, "dark") })
        {
            await _browser.ShowAsAsync(width, scheme);
            await _browser.UntilAsync($"innerWidth == {width} && matchMedia('(prefers-color-scheme: {scheme})').matches");
            Assert.Equal("true", await _browser.AskAsync("document.documentElement.scrollWidth <= innerWidth"));
            var shown = await _browser.AskAsync(
                @"getComputedStyle(document.body).backgroundColor.match(/\d+/)[0] > 127 ? 'light' : 'dark'"
            );
            Assert.Equal(scheme, shown);
            await _browser.PhotographAsync($"{name}-{width}-{scheme}");
        }
    }
}
