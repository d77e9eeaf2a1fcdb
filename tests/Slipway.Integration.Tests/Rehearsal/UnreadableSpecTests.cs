using Slipway.Rehearsal;

namespace Slipway.Integration.Tests.Rehearsal;

public sealed class UnreadableSpecTests
{
    [Fact]
    public void A_spec_that_is_a_dangling_link_names_no_installer()
    {
        var directory = Directory.CreateTempSubdirectory("slipway-link");
        try
        {
            var path = Path.Combine(directory.FullName, "cluster.yaml");
            File.CreateSymbolicLink(path, "missing.yaml");

            Assert.Null(SpecInstallers.In(path)("registry.example/installer:v1.13.2"));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
