using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using CliWrap.Buffered;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Policies;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Agents;

/// <summary>Tests the commands for an agent's container. Scripts run in a real bash.</summary>
public sealed class AgentCommandsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("hubble list nodes --server tcp://10.96.0.9:80 -o json")]
    [InlineData("cilium-dbg status -o json --all")]
    [InlineData("cilium-dbg config PolicyAuditMode=yes")]
    [InlineData("agave-validator -l /ledger set-identity --force /keys/identity.json")]
    public void A_stand_in_refuses_a_line_that_was_not_checked(string line) => Assert.NotNull(CheckedCommands.FindRefusal(line.Split(' ')));

    [Theory]
    [InlineData("10.96.0.9:80", false)]
    [InlineData("[fd00::9]:80", false)]
    [InlineData("10.96.0.9:443", true)]
    public void The_relay_is_asked_by_a_checked_line(string relay, bool hasTls) =>
        Assert.Null(CheckedCommands.FindRefusal(AgentQuestions.RelayNodes(IPEndPoint.Parse(relay), hasTls)));

    [Fact]
    public void A_real_agent_names_the_policies_that_the_API_has()
    {
        // The recording has the plain form: the same rules, and then the revision.
        var rules = RecordedFiles.Read("cilium", "3-enforced", "policy-get.json").Split("Revision:")[0];
        var stored = ((string[])["ciliumclusterwidenetworkpolicies.json", "ciliumnetworkpolicies.json"])
            .SelectMany(file => JsonNode.Parse(RecordedFiles.Read("cilium", "objects", file))!["items"]!.AsArray())
            .Select(policy => PolicyStamp.ReadVersion(Manifest.Read(policy!.AsObject())));

        var loaded = LoadedPolicies.Read($"{new JsonObject { ["policy"] = rules, ["revision"] = 5 }}")!;

        Assert.Equal(stored.Select(version => $"{version.Id}").Order(), loaded.Versions.Select(version => $"{version.Id}").Order());
        Assert.Contains(loaded.Versions, version => version is { Uid: "742ac7bd-92a6-4053-ab94-b4667393b7fb", Stamp: "" });
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public async Task A_lookup_tells_a_missing_name_from_a_failed_server(int code, bool isResolved)
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var command = DnsLookup.Command((IPEndPoint)server.Client.LocalEndPoint!, 0xabc);
        // The script's own deadline must not decide a test on a busy machine.
        var lookup = RunAsync([.. command.Select(word => word.Replace("timeout 4", "timeout 120", StringComparison.Ordinal))]);

        var query = await server.ReceiveAsync(Cancel);
        byte[] reply = [.. query.Buffer[..2], 0x81, (byte)(0x80 | code), .. query.Buffer[4..]];
        await server.SendAsync(reply, query.RemoteEndPoint, Cancel);

        Assert.Equal([1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 16, .. "0000000000000abc"u8, 7, .. "invalid"u8, 0, 0, 1, 0, 1], query.Buffer[2..]);
        Assert.Equal(isResolved, DnsLookup.Read(await lookup)!.IsResolved);
    }

    [Fact]
    public async Task Settings_that_changed_since_an_agent_started_are_named()
    {
        var folder = Directory.CreateTempSubdirectory("slipway-settings-");
        try
        {
            foreach (var name in (string[])["same", "changed", "removed", "per-node", "config-sources"])
            {
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, name), "a\nb", Cancel);
            }

            var wanted = new WantedSettings(
                new()
                {
                    ["same"] = "a\nb",
                    ["changed"] = "a",
                    ["added"] = "",
                },
                ["per-node"]
            );

            var started = AgentSettings.Read(await RunAsync(AgentSettings.Command(folder.FullName)))!;

            Assert.Equal(["changed", "added", "removed"], wanted.FindDifferences(started));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<string> RunAsync(IReadOnlyList<string> command)
    {
        Assert.Null(CheckedCommands.FindRefusal(command));
        return (await CliWrap.Cli.Wrap(command[0]).WithArguments(command.Skip(1)).ExecuteBufferedAsync(Cancel)).StandardOutput;
    }
}
