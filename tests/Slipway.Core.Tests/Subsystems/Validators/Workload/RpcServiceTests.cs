using System.Text.Json.Nodes;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class RpcServiceTests
{
    private static readonly ValidatorSpec s_validator = new()
    {
        Name = "main",
        Image = "agave",
        Nodes = ["w1"],
        HasRpcService = true,
    };

    [Theory]
    [InlineData("clusterIP", "\"10.96.0.7\"", null)]
    [InlineData("publishNotReadyAddresses", "true", ActionKind.Update)]
    [InlineData("type", "\"NodePort\"", ActionKind.Update)]
    [InlineData("selector", """{"slipway.dev/pair": "main", "more": "x"}""", ActionKind.Update)]
    public void An_edit_is_undone_and_a_default_is_left(string field, string value, ActionKind? expected)
    {
        var live = RpcService.Create(s_validator, new()).Content;
        live["spec"]![field] = JsonNode.Parse(value);

        Assert.Equal(expected, RpcService.Plan(s_validator, new(), live)?.Kind);
    }

    [Fact]
    public void Without_the_key_only_our_own_Service_is_deleted()
    {
        var (without, live) = (s_validator with { HasRpcService = false }, RpcService.Create(s_validator, new()).Content);

        Assert.Null(RpcService.Plan(without, new(), null));
        Assert.Equal(ActionKind.Delete, RpcService.Plan(without, new(), live)?.Kind);
        live["metadata"]!.AsObject().Remove("labels");
        Assert.Null(RpcService.Plan(without, new(), live));
    }

    [Fact]
    public void It_has_the_port_of_Geyser_where_that_is_open()
    {
        var policies = new PolicySpec { Open = new Dictionary<string, OpeningSpec> { ["geyser"] = new() } };

        var ports = RpcService.Create(s_validator, policies).Content["spec"]!["ports"]!.AsArray();

        Assert.Equal([8899, 8900, 10000], ports.Select(port => (int)port!["port"]!));
    }
}
