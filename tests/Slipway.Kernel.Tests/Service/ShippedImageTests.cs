using Slipway.Extension.Building;
using Slipway.Extension.Checking;

namespace Slipway.Kernel.Tests.Service;

/// <summary>Facts about the image that ships.</summary>
[Collection(nameof(Shipped))]
public sealed class ShippedImageTests(ShippedExtension shipped)
{
    private const int LargestImage = 7_000_000;

    [Fact]
    public void The_image_is_below_7_MB_and_the_agent_needs_no_loader()
    {
        Assert.InRange(new FileInfo(shipped.Tar).Length, 1, LargestImage);
        Assert.True(ElfFile.TryRead(File.ReadAllBytes(AgentBuild.Checkout.Agent), out var agent));
        Assert.False(agent.NeedsInterpreter);
    }

    [Fact]
    public void It_passes_the_check_without_a_finding()
    {
        var report = ExtensionChecker.Check("image.tar", shipped.Tar, new(1, 14, 0), CheckLimits.Default);

        Assert.Empty(report.Findings);
        Assert.Equal(["ext-slipway-xdp"], Assert.Single(report.Images).Services);
    }
}
