using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Tests.Authoring.Editing;

public sealed class InstallerNamesTests
{
    private const string Head = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24]}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}
          - name: w1 # first
            address: 10.0.0.21
            role: worker
            install: {disk: /dev/sda}
            profile: agave

        """;

    private const string Second = "  - {name: w2, address: 10.0.0.22, role: worker, install: {disk: /dev/sda}, profile: agave}\n";
    private const string Image = "installer: \"r.example/x:v1.13.9\"";

    [Theory]
    [InlineData("", $"profiles:\n  agave:\n    {Image}\n")]
    [InlineData("profiles: {}\n", $"profiles: {{agave: {{{Image}}}}}\n")]
    [InlineData("profiles:\n  agave:\n    client: agave # ours\n", $"profiles:\n  agave:\n    {Image}\n    client: agave # ours\n")]
    [InlineData("profiles: {agave: {installer: r.example/old:1}} # ours\n", $"profiles: {{agave: {{{Image}}}}} # ours\n")]
    [InlineData("profiles: {agave: {installerArchive: a.tar}}\n", $"profiles: {{agave: {{{Image}}}}}\n")]
    [InlineData("profiles: {agave: {installer: r.example/old:1, installerArchive: a.tar}}\n", $"profiles: {{agave: {{{Image}}}}}\n")]
    [InlineData(
        "profiles:\n  agave:\n    installerArchive: a.tar\n    installer: r.example/old:1\n",
        $"profiles:\n  agave:\n    {Image}\n"
    )]
    public void The_profile_gets_the_installer_and_all_else_stays(string before, string after)
    {
        Assert.Equal(Head + after, Name(Head + before));
        Assert.Equal((Head + after).ReplaceLineEndings("\r\n"), Name((Head + before).ReplaceLineEndings("\r\n")));
    }

    [Theory]
    [InlineData(Second)]
    [InlineData(
        "  - {name: w2, address: 10.0.0.22, role: worker, install: {disk: /dev/sda}, profile: rpc}\n"
            + "profiles: {agave: &both {client: agave}, rpc: *both}\n"
    )]
    public void The_node_gets_it_where_the_profile_would_change_another_node(string more) =>
        Assert.Equal((Head + more).Replace("# first\n", $"# first\n    talos: {{{Image}}}\n", StringComparison.Ordinal), Name(Head + more));

    private static string? Name(string text) =>
        InstallerNames.With("cluster.yaml", text, new Dictionary<string, InstallerName> { ["w1"] = new("r.example/x:v1.13.9", false) });
}
