namespace Slipway.EndToEnd.Tests.Faults;

public sealed class BrokenManifestTests
{
    private const string Spec = """
        name: lab
        endpoint: https://10.0.0.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.33.5}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}
          - {name: w1, address: 10.0.0.21, role: worker, install: {disk: /dev/sda}}
        patches:
          controlPlane:
            - cluster:
                inlineManifests:
                  - {name: good, contents: '{apiVersion: v1, kind: Namespace, metadata: {name: good}}'}
                  - {name: broken, contents: 'kind: [Namespace'}
        """;

    [Fact]
    public async Task A_manifest_that_Talos_cannot_parse_fails_the_run()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.At("cluster.yaml"), Spec, TestContext.Current.CancellationToken);

        var run = await RehearsedRun.RunAsync("-f", folder.At("cluster.yaml"));

        run.AssertFailed(4, "cp1", "verify", "Talos has applied the manifests of cp1", "cp1 has not applied broken");
    }
}
