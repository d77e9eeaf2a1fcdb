using Slipway.Extension.Oci;

namespace Slipway.Kernel.Tests.Service;

public sealed class ReproducibleBuildTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-build-").FullName;

    [Fact]
    public async Task Sources_in_another_folder_give_the_same_agent_the_same_filter_and_the_same_image()
    {
        var (here, there) = (AgentBuild.Checkout, AgentBuild.InCopy(Path.Combine(_folder, "and-far/away-from-it")));

        Assert.True(Same(here.XdpObject, there.XdpObject), "the filter's object depends on where it is compiled");
        Assert.True(Same(here.Agent, there.Agent), "the agent depends on where it is compiled");
        Assert.True(Same(await WriteImageAsync(here, "here.tar"), await WriteImageAsync(there, "there.tar")), "the images differ");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<string> WriteImageAsync(AgentBuild build, string name)
    {
        var path = Path.Combine(_folder, name);
        await LayoutWriter.WriteAsync(ShippedExtension.ImageOf(build), path, TestContext.Current.CancellationToken);
        return path;
    }

    private static bool Same(string left, string right) => File.ReadAllBytes(left).AsSpan().SequenceEqual(File.ReadAllBytes(right));
}
