using Slipway.Extension.Services;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Extension.Services;

public sealed class ServiceDefinitionReaderTests
{
    private const string Least = "name: s\ncontainer:\n  entrypoint: ./run\nrestart: always\n";

    [Fact]
    public void Our_own_service_boots_safely()
    {
        var findings = new List<Diagnostic>();

        var service = ServiceDefinitionReader.Read(
            "s.yaml",
            File.ReadAllText(Path.Combine(SourceTree.Root, "image/rootfs/usr/local/etc/containers/slipway-xdp.yaml")),
            findings
        );

        Assert.Empty(findings);
        Assert.Equal("always", service!.Restart);
        Assert.Equal(["cri"], service.After);
        Assert.Contains(service.Mounts, mount => mount.Source == "/sys/fs/bpf" && mount.Destination == "/sys/fs/bpf");
        Assert.DoesNotContain("/proc/irq", service.ReadonlyPaths!);
        Assert.True(service.WriteableSysfs);
        Assert.False(service.WriteableRootfs);
    }

    [Theory]
    [InlineData("name: s", "name: S!", "is not a valid service name")]
    [InlineData("restart: always", "restart: sometimes", "is not a restart policy")]
    [InlineData("  entrypoint: ./run\n", "  args: []\n", "is missing")]
    [InlineData("restart: always", "restart: always\ndepends: [{service: cri, time: true}]", "more than one condition")]
    [InlineData("restart: always", "restart: always\ndepends: [{path: run/x}]", "not absolute")]
    [InlineData("restart: always", "restart: always\ndepends: [{network: [ready]}]", "is not a network state")]
    [InlineData("restart: always", "restart: always\ndepends: [{}]", "without a condition")]
    public void What_Talos_drops_is_an_error(string from, string to, string words)
    {
        var findings = new List<Diagnostic>();

        Assert.Null(ServiceDefinitionReader.Read("s.yaml", Least.Replace(from, to, StringComparison.Ordinal), findings));
        Assert.Contains(findings, finding =>
            finding.Severity == Severity.Error && finding.Message.Contains(words, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("restart: always", "restart: always\ndepends: [{configuration: true}]", "70 minutes")]
    [InlineData("restart: always", "restart: never", "70 minutes")]
    [InlineData(
        "  entrypoint: ./run",
        "  entrypoint: ./run\n  mounts: [{source: /var/lib/s, destination: /s, type: bind, options: [bind]}]",
        "before /var is mounted"
    )]
    [InlineData("  entrypoint: ./run", "  entrypoint: ./run\n  enviroment: [A=b]", "ignores it")]
    public void What_a_node_suffers_from_is_a_warning(string from, string to, string words)
    {
        var findings = new List<Diagnostic>();

        Assert.NotNull(ServiceDefinitionReader.Read("s.yaml", Least.Replace(from, to, StringComparison.Ordinal), findings));
        Assert.Contains(words, Assert.Single(findings).Message, StringComparison.Ordinal);
    }
}
