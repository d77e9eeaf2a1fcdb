using System.Net;
using System.Net.Sockets;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Proxies;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Checks.Refusals;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>What a plan and the doctor say about an endpoint that does not answer, now or during the run.</summary>
public sealed class SilentEndpointTests
{
    [Theory]
    [InlineData("10.0.0.10", SocketError.HostUnreachable, "", "refuses this plan: nothing raises the endpoint's address 10.0.0.10")]
    [InlineData("10.0.0.10", SocketError.TimedOut, "", "^the endpoint does not respond.*virtualIP: 10.0.0.10")]
    [InlineData("10.9.0.10", SocketError.HostUnreachable, "", "^the endpoint does not respond.*start the load balancer")]
    [InlineData("10.0.0.10", SocketError.ConnectionRefused, "", "^$")]
    [InlineData("10.0.0.10", SocketError.ConnectionReset, "", "^$")]
    [InlineData("api.example.org", SocketError.HostUnreachable, "", "^$")]
    [InlineData("10.0.0.10", SocketError.HostUnreachable, "\n---\nimage: ghcr.io/kube-vip/kube-vip", "^$")]
    [InlineData("10.0.0.10", SocketError.HostUnreachable, "# ghcr.io/kube-vip/kube-vip", "nothing raises the endpoint's address")]
    public void Only_a_vacant_address_beside_the_control_planes_is_refused(string host, SocketError error, string config, string said)
    {
        var desired = WithEndpoint(host, config);
        var blank = Sample.Blank(desired);
        var link = new LinkObservation("eth0", "", 1500, true, null, 0, ["10.0.0.1/24"]);
        var observed = blank with
        {
            Nodes = blank.Nodes.ToDictionary(node => node.Key, node => node.Value with { Links = [link] }),
            Cluster = new() { EndpointSilence = EndpointOutage.From(desired.Spec.Endpoint, new SocketException((int)error)) },
        };

        Assert.Matches(
            said,
            string.Concat(Planner.Plan(desired, observed).Warnings.Where(text => text.Contains("endpoint", StringComparison.Ordinal)))
        );
    }

    [Fact]
    public void A_proxy_that_refuses_connections_says_nothing_about_the_endpoint()
    {
        var error = new ProxyException(ProxyFailure.Proxy, "the proxy does not work: Connection refused");

        Assert.Equal(EndpointOutageKind.NoReply, EndpointOutage.From(Sample.Desired().Spec.Endpoint, error).Kind);
    }

    [Fact]
    public void A_virtual_IP_at_which_another_server_answers_is_refused()
    {
        var desired = WithEndpoint("10.0.0.10", "");
        var observed = Sample.Blank(desired) with { Cluster = new() { StrangerAtVirtualIp = "another CA" } };

        Assert.Equal("another CA", Assert.Single(Core.Refusals.ChangeRefusals.Find(desired, observed)).Found);
    }

    [Fact]
    public void An_endpoint_does_not_move_to_a_silent_address_because_a_control_plane_answers()
    {
        var config = TrustRefusalsTests.Config("1.13.9", TestSecrets.Bundle);

        var refusals = TrustRefusalsTests.Find("1.13.9", config, config.Replace("10.0.0.10", "10.0.0.99", StringComparison.Ordinal), seen =>
            seen with
            {
                EndpointSilence = new(EndpointOutageKind.Vacant, "no route"),
            }
        );

        Assert.Equal("no route", Assert.Single(refusals).Found);
    }

    [Theory]
    [InlineData(3, "10.0.0.10", "apiServer: {extraArgs: {v: '3'}}", 3, "is unreachable for about 40 s if this node holds the virtual IP")]
    [InlineData(3, "10.0.0.10", "scheduler: {image: 'kube-scheduler:v1.34.1'}", 3, "is unreachable for about 40 s if this node holds")]
    [InlineData(3, "10.0.0.99", "apiServer: {image: 'kube-apiserver:v1.34.1'}", 3, "drops the connections")]
    [InlineData(1, "10.0.0.99", "apiServer: {extraArgs: {v: '3'}}", 1, "is unreachable for about 40 s; pods keep running")]
    [InlineData(3, "10.0.0.10", "coreDNS: {disabled: true}", 0, "")]
    public void A_plan_says_what_users_notice_when_API_servers_restart(
        int controlPlanes,
        string host,
        string change,
        int count,
        string said
    )
    {
        var desired = WithEndpoint(host, "", controlPlanes);
        var observed = Sample.Converged(desired with { Configs = Configs("") });
        desired = desired with
        {
            Spec = desired.Spec with
            {
                Network = desired.Spec.Network with { VirtualIp = IPAddress.Parse("10.0.0.10") },
                Nodes = [.. desired.Spec.Nodes.Select(node => node with { Interface = new InterfaceSpec { Name = "eth0" } })],
            },
            Configs = Configs(change),
        };

        var consequences = Planner.Plan(desired, observed).Actions.SelectMany(action => action.Consequences);

        Assert.Equal(count, consequences.Count(text => text.Contains($"the endpoint {host}:6443 {said}", StringComparison.Ordinal)));

        Dictionary<string, Sensitive> Configs(string more) =>
            desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive($"cluster: {{clusterName: sample, {more}}}\n{Sample.Config(node)}")
            );
    }

    [Fact]
    public void The_doctor_names_the_endpoint_in_place_of_a_restart_of_kubelets()
    {
        var desired = Sample.Desired(1, 0);
        var node = desired.Spec.Nodes[0];
        var seen = Sample.Configured(desired, node) with { Ready = false, Unmet = [new UnmetCondition("nodeReady", "not ready")] };
        var lines = NodeChecks.All.Single(check => check.Id == "node.ready").Evaluate(NodeSubjects.Create(node, seen));
        var report = new DoctorReport
        {
            Nodes =
            [
                new NodeCheckup
                {
                    Node = node.Name,
                    Address = node.Address,
                    Checks = [.. lines],
                },
            ],
            ClusterChecks = [CheckLine.From(EndpointCheck.Id, "", Verdict.Fail("an answer", "none", "set virtualIP"))],
        };

        Assert.Equal("the endpoint does not respond: set virtualIP", Assert.Single(EndpointCheck.NameCause(report).Nodes[0].Checks).Fix);
    }

    private static DesiredState WithEndpoint(string host, string more, int controlPlanes = 3)
    {
        var desired = Sample.Desired(controlPlanes, 0);
        return desired with
        {
            Spec = desired.Spec with { Endpoint = new Uri($"https://{host}:6443") },
            Configs = desired.Configs.ToDictionary(config => config.Key, config => new Sensitive(config.Value.Reveal() + more)),
        };
    }
}
