using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Installers;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Testing.Clusters;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Installers;

/// <summary>What 'up' requires of this machine before it builds an installer.</summary>
public sealed class LocalInstallerBuilderTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    [Fact]
    public void A_build_needs_Docker_Podman_or_an_imager() =>
        Assert.EndsWith("neither Docker nor Podman was found", Refuse(imager: null).Message, StringComparison.Ordinal);

    [Fact]
    public void Secure_Boot_needs_the_signing_keys()
    {
        var error = Refuse(StandInImager.Write(_folder.Path), secureBoot: true);

        Assert.Contains("Secure Boot needs uki-signing-key.pem", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_filter_of_another_version_than_the_spec_pins_is_not_used()
    {
        File.WriteAllBytes(_folder["agent"], SampleParts.Content().Agent.ToArray());
        File.WriteAllBytes(_folder["filter.o"], SampleParts.Content().XdpObject.ToArray());
        string[] build = ["extension", "build", "--agent", "agent", "--object", "filter.o"];
        await CliRun.StartAsync(new Dictionary<string, string>(), _folder.Path, "", build);

        var error = Refuse(StandInImager.Write(_folder.Path), xdp: "mode: guard, version: 99.0.0");

        Assert.Contains($"holds slipway-xdp v{FilterExtension.Version}", error.Message, StringComparison.Ordinal);
        Assert.StartsWith("remove xdp.version", error.Hint, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private SlipwayException Refuse(string? imager, bool secureBoot = false, string xdp = "mode: guard")
    {
        var spec = SingleWorker.Render("profile: agave", $"xdp: {{{xdp}}}").Spec with { SecureBoot = secureBoot };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = TextWriter.Null,
            Variable = name => name == Imager.Variable ? imager : null,
            WorkingFolder = _folder.Path,
            Time = TimeProvider.System,
        };
        using var output = new CliOutput(environment, new GlobalSettings(), new Redactor());
        var context = new CommandContext(CommandTree.Build().Parse([]), new GlobalSettings(), output, environment);
        var builder = new LocalInstallerBuilder(context, _folder.Path);

        return Assert.Throws<SlipwayException>(() => builder.Check(spec, NodeImage.Select(spec, spec.Nodes[1])));
    }
}
