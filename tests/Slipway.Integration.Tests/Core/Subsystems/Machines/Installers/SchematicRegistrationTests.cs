using System.Text;
using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Talos.Api;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Machines.Installers;

/// <summary>Nodes get installers only of schematics that their factory was told before they ask.</summary>
public sealed class SchematicRegistrationTests : IDisposable
{
    private static readonly Schematic s_wanted = new() { Extensions = ["siderolabs/nvme-cli"] };

    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    public SchematicRegistrationTests() =>
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Extensions = s_wanted.Extensions } };

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task The_factory_is_told_once_before_the_first_change()
    {
        var factory = new FakeFactory(schematic =>
            new Schematic { Extensions = s_wanted.Extensions }.ToYaml() == schematic ? s_wanted.Id : "other"
        );
        _world.Factory = factory;
        _world.OnApply = _ => Assert.Equal(1, factory.Calls);

        await UpToVerifyAsync();

        Assert.Equal(1, factory.Calls);
    }

    [Fact]
    public async Task A_factory_that_refuses_ends_the_run_before_the_first_change()
    {
        _world.Factory = new FakeFactory(_ =>
            throw new SlipwayException(FailureReason.Rejected, "400") { Found = "400: no such extension" }
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Preflight, PhaseIds.Preflight, "400: no such extension"), (error.Reason, error.Phase, error.Found));
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task Without_a_way_to_the_factory_the_run_goes_on_and_says_how_to_tell_it()
    {
        _world.Factory = new FakeFactory(_ => throw new SlipwayException(FailureReason.Unreachable, "no route"));

        await UpToVerifyAsync();

        Assert.Contains(_world.Reporter.Events.OfType<Notice>(), notice =>
            notice.Message.Contains("slipway schematic --node cp1 | curl", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_factory_is_told_for_a_real_cluster_behind_a_tunnel()
    {
        var factory = new FakeFactory(_ => s_wanted.Id);
        _world.Factory = factory;
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Endpoint = new Uri("https://127.0.0.1:6443") } };

        await UpToVerifyAsync();

        Assert.Equal(1, factory.Calls);
    }

    [Theory]
    [InlineData(201, """{"id":"abc"}""", "abc")]
    [InlineData(400, "unknown extension", "Rejected")]
    [InlineData(503, "try later", "Unreachable")]
    [InlineData(200, "<html>", "Rejected")]
    public async Task A_real_factorys_answers_are_understood(int status, string answer, string expected)
    {
        (string, string?, string) asked = default;
        await using var server = new LoopbackServer(async call =>
        {
            using var reader = new StreamReader(call.Request.InputStream);
            asked = (call.Request.HttpMethod, call.Request.Url?.AbsolutePath, await reader.ReadToEndAsync());
            call.Response.StatusCode = status;
            await call.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(answer));
        });
        using var client = new ImageFactoryClient();

        string found;
        try
        {
            found = await client.RegisterAsync(server.Address.Authority, s_wanted.ToYaml(), TestContext.Current.CancellationToken);
        }
        catch (SlipwayException error)
        {
            found = error.Reason.ToString();
        }

        Assert.Equal(expected, found);
        Assert.Equal(("POST", "/schematics", s_wanted.ToYaml()), asked);
    }

    /// <summary>These nodes boot no extension, which only the last phase notices.</summary>
    private async Task UpToVerifyAsync() => Assert.Equal(PhaseIds.Verify, (await Assert.ThrowsAsync<SlipwayException>(UpAsync)).Phase);

    private Task UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);

    private sealed class FakeFactory(Func<string, string> answer) : IImageFactory
    {
        public int Calls { get; private set; }

        public Task<string> RegisterAsync(string host, string schematic, CancellationToken cancellationToken)
        {
            Calls++;
            return Task.FromResult(answer(schematic));
        }
    }
}
