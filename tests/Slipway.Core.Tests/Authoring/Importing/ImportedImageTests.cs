using Slipway.Core.Filter;
using Slipway.Core.Importing;
using Slipway.Core.Observing;
using Slipway.MachineConfig.Documents;

namespace Slipway.Core.Tests.Authoring.Importing;

public sealed class ImportedImageTests
{
    [Fact]
    public void A_node_that_runs_an_archive_with_the_filter_keeps_its_kernel_arguments()
    {
        var boot = new BootObservation
        {
            Cmdline = "talos.platform=metal isolcpus=2-5",
            Extensions = [new(FilterExtension.Name, FilterExtension.Version)],
        };

        var keys = ImportedImage.OfRunning(installer: null, boot).Write(ownVersion: null);

        Assert.Equal(["isolcpus=2-5"], keys.FindPath("kernelArgs").Texts());
    }
}
