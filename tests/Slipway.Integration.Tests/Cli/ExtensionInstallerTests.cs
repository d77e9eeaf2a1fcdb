using System.Text;
using Slipway.Cli;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Extension;
using Slipway.Integration.Tests.Extension.Pushing;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli;

/// <summary>Installers by <see cref="StandInImager"/>, with a registry and an image factory on loopback.</summary>
public sealed class ExtensionInstallerTests : IDisposable
{
    private const string Named = "installer: \"registry.internal/installer-xdp:v1.13.9\", ";

    private const string Spec = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24]}
        profiles:
          agave: {installer: "registry.internal/installer-xdp:v1.13.9", kernelArgs: [iommu.passthrough=1]}
        xdp: {mode: observe}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}
          - {name: sol-1, address: 10.0.0.21, role: worker, install: {disk: /dev/sda}, profile: agave}
          - {name: sol-2, address: 10.0.0.22, role: worker, install: {disk: /dev/sda}, profile: agave}

        """;

    private readonly ScratchFolder _folder = new();

    public ExtensionInstallerTests()
    {
        File.WriteAllText(_folder["cluster.yaml"], Spec);
        File.WriteAllBytes(_folder["agent"], SampleParts.Content().Agent.ToArray());
        File.WriteAllBytes(_folder["filter.o"], SampleParts.Content().XdpObject.ToArray());
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_imager_makes_one_installer_for_the_nodes_that_share_it_of_the_extension_and_their_arguments()
    {
        await BuildAsync();
        var run = await RunAsync(Imager());

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        var installer = Assert.Single(Directory.GetFiles(_folder["installers"], "*.tar"));
        Assert.Contains($"{installer}: Talos v1.13.9 for sol-1, sol-2, ", run.Out.ReplaceLineEndings(""), StringComparison.Ordinal);
        Assert.Contains("docker://registry.internal/installer-xdp:v1.13.9", run.Error.ReplaceLineEndings(""), StringComparison.Ordinal);
        var profile = await OtherProgram.RunAsync("tar", "-xOf", installer, "profile.yaml");
        Assert.Contains("    - \"iommu.passthrough=1\"\n", profile, StringComparison.Ordinal);
        Assert.Contains("    imageRef: ghcr.io/siderolabs/installer-base:v1.13.9\n", profile, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(_folder["installers"]));
    }

    [Fact]
    public async Task A_spec_that_cannot_name_the_installer_yet_gets_one_made_and_named()
    {
        await BuildAsync();
        File.WriteAllText(
            _folder["cluster.yaml"],
            Spec.Replace("installer: \"registry.internal/installer-xdp:v1.13.9\", ", "", StringComparison.Ordinal)
        );
        var run = await RunAsync(Imager());

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        var file = Path.GetFileName(Assert.Single(Directory.GetFiles(_folder["installers"], "*.tar")));
        Assert.Equal([null, $"installers/{file}", $"installers/{file}"], Enumerable.Range(0, 3).Select(node => ImageOf(node).Archive));
    }

    [Fact]
    public async Task One_that_is_sent_to_its_nodes_is_made_where_the_spec_names_it_and_is_for_one_kind_of_node()
    {
        await BuildAsync();
        File.WriteAllText(
            _folder["cluster.yaml"],
            Spec.Replace(
                "installer: \"registry.internal/installer-xdp:v1.13.9\"",
                "installerArchive: sent/agave.tar",
                StringComparison.Ordinal
            )
        );
        var run = await RunAsync(Imager());

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Contains("sends it to the nodes", run.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.Equal([Path.Combine(_folder["sent"], "agave.tar")], Directory.GetFiles(_folder["sent"], "*.tar"));
        Assert.False(Directory.Exists(_folder["installers"]));

        File.WriteAllText(
            _folder["cluster.yaml"],
            File.ReadAllText(_folder["cluster.yaml"])
                .Replace(
                    "  agave: {installerArchive: sent/agave.tar, ",
                    "  rpc: {installerArchive: sent/agave.tar}\n  agave: {installerArchive: sent/agave.tar, ",
                    StringComparison.Ordinal
                )
                .Replace(
                    "{disk: /dev/sda}, profile: agave}\n  - {name: sol-2",
                    "{disk: /dev/sda}, profile: rpc}\n  - {name: sol-2",
                    StringComparison.Ordinal
                )
        );
        var shared = await RunAsync(Imager());

        Assert.Equal(ExitCodes.BadInput, shared.ExitCode);
        Assert.Contains("agave.tar cannot be shared by sol-1 and sol-2", shared.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_installer_is_rebuilt_only_if_an_input_or_the_file_has_changed()
    {
        await BuildAsync();
        Change(Named, "installerArchive: agave.tar, ");
        var imager = Imager();
        var archive = _folder["agave.tar"];
        await RunAsync(imager);
        Assert.False(await IsRebuiltAsync());

        Change("iommu.passthrough=1", "nosmt");
        Assert.True(await IsRebuiltAsync());

        // The filter's version stays the same.
        File.AppendAllText(_folder["agent"], "changed");
        await BuildAsync();
        Assert.True(await IsRebuiltAsync());

        File.AppendAllText(archive, "damaged");
        Assert.True(await IsRebuiltAsync());

        WriteKeys();
        Change("{version: v1.13.9}", "{version: v1.13.9, secureBoot: true}");
        Assert.True(await IsRebuiltAsync());
        File.WriteAllText(_folder["_out/uki-signing-cert.pem"], "rotated");
        Assert.True(await IsRebuiltAsync());
        Assert.False(await IsRebuiltAsync());

        async Task<bool> IsRebuiltAsync()
        {
            var before = File.ReadAllBytes(archive);
            var run = await RunAsync(imager);
            Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
            return !before.SequenceEqual(File.ReadAllBytes(archive));
        }
    }

    [Fact]
    public async Task Without_an_imager_the_commands_are_printed_and_nothing_passes_for_made()
    {
        await BuildAsync();
        var run = await RunAsync(null);
        var print = await RunAsync(null, "--print");

        Assert.Equal((ExitCodes.Failure, ExitCodes.Ok), (run.ExitCode, print.ExitCode));
        Assert.Contains("no imager found", run.Error, StringComparison.Ordinal);
        Assert.Equal(run.Out, print.Out);
        Assert.Contains("docker run --rm -i --security-opt label=disable -v ", run.Out, StringComparison.Ordinal);
        Assert.Contains("ghcr.io/siderolabs/imager:v1.13.9 - <<'PROFILE'\nbaseProfileName: installer\n", run.Out, StringComparison.Ordinal);
        Assert.Contains("    - ociPath: \"/extension0\"\n", run.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["installers"]));
    }

    [Theory]
    [InlineData(
        "#!/bin/sh\ncat >/dev/null; echo 'pulling: no route to host'; exit 3\n",
        "failed with exit code 3: pulling: no route to host"
    )]
    [InlineData("#!/bin/sh\ncat >/dev/null\n", "wrote no installer")]
    [InlineData("#!/bin/sh\ncat >/dev/null; cd \"$3\"; echo '[null]' >manifest.json; tar -cf x.tar manifest.json\n", "wrote no installer")]
    [InlineData("#!/bin/sh\ncat > \"$3/x.tar\"\n", "wrote no installer")]
    public async Task An_imager_that_fails_or_leaves_nothing_is_no_success_and_harms_no_installer_that_was_there(string script, string said)
    {
        await BuildAsync();
        Directory.CreateDirectory(_folder["installers"]);
        File.WriteAllText(Path.Combine(_folder["installers"], "kept"), "");
        var run = await RunAsync(Imager(script));

        Assert.Equal(ExitCodes.Failure, run.ExitCode);
        Assert.Contains(said, run.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.Equal("kept", Path.GetFileName(Assert.Single(Directory.GetFiles(_folder["installers"]))));
        Assert.Empty(Directory.GetDirectories(_folder["installers"]));
    }

    [Fact]
    public async Task An_engine_that_does_not_run_is_not_blamed_on_the_registries()
    {
        await BuildAsync();
        var docker = Executables.Write(
            _folder["docker"],
            "#!/bin/sh\ncat >/dev/null; echo 'docker: Cannot connect to the Docker daemon'; echo \"Run 'docker run --help'\"; exit 125\n"
        );

        var run = await RunAsync(docker);

        Assert.Contains("start the engine; 'docker info' shows", run.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_extension_that_is_not_there_or_not_sound_is_bad_input()
    {
        Assert.Equal(ExitCodes.BadInput, (await RunAsync(Imager())).ExitCode);
        File.WriteAllText(_folder["slipway-xdp.tar"], "no tar");
        Assert.Equal(ExitCodes.BadInput, (await RunAsync(Imager())).ExitCode);
    }

    [Fact]
    public async Task Nodes_that_differ_each_get_their_installer_pushed_and_named_and_a_later_change_is_noticed()
    {
        await BuildAsync();
        await using var registry = new FakeRegistry();
        await using var factory = Factory();
        WriteKeys();
        Change(Named, "extensions: [siderolabs/bnx2-bnx2x], ");
        Change("{version: v1.13.9}", $"{{version: v1.13.9, factory: \"{factory.Address.Authority}\", extensions: [siderolabs/amd-ucode]}}");
        Change("name: sol-2, ", "name: sol-2, talos: {version: v1.12.6, secureBoot: true, extensions: [siderolabs/nvme-cli]}, ");

        Assert.Contains("sol-2: Talos v1.12.6 accepts installers only from a registry", await FailAsync(), StringComparison.Ordinal);
        var run = await RunAsync(Imager(), "--push", $"{registry.Authority}/team/x");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        var (plain, first, second) = (ImageOf(0), ImageOf(1), ImageOf(2));
        Assert.False(plain.IsBuiltHere);
        Assert.Equal(2, registry.Manifests.Count);
        Assert.All([first, second], image => Assert.Contains(InstallerTag.Find(image.Reference)!.ToString(), registry.Manifests.Keys));
        Assert.Equal(["amd-ucode:v1.13.9", "bnx2-bnx2x:v1.13.9"], Pulled(await ProfileAsync(first)));
        var profile = await ProfileAsync(second);
        Assert.Equal(["amd-ucode:v1.12.6", "bnx2-bnx2x:v1.12.6", "nvme-cli:v1.12.6"], Pulled(profile));
        Assert.StartsWith("baseProfileName: secureboot-installer\n", profile, StringComparison.Ordinal);
        Assert.Contains($"keyPath: \"{_folder["_out"]}/pcr-signing-key.pem\"", profile, StringComparison.Ordinal);

        Change("{version: v1.13.9,", "{version: v1.13.10,");
        var outdated = await CliRun.StartAsync(new Dictionary<string, string>(), _folder.Path, "", "validate");
        Assert.Contains("of sol-1 was built for Talos v1.13.9", outdated.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Ok, (await RunAsync(Imager())).ExitCode);
        Assert.StartsWith($"{registry.Authority}/team/x:v1.13.10-xdp", ImageOf(1).Reference, StringComparison.Ordinal);
        Assert.Equal(3, registry.Manifests.Count);

        static IEnumerable<string> Pulled(string profile) =>
            profile
                .Split('\n')
                .Where(line => line.Contains("- imageRef", StringComparison.Ordinal))
                .Select(line => line.Split('/', '@')[2]);
    }

    [Theory]
    [InlineData(true, "did you mean 'siderolabs/bnx2-bnx2x'?")]
    [InlineData(false, "--extension REGISTRY/siderolabs/bnx2-bnx2:VERSION")]
    public async Task An_extension_without_an_image_is_refused_until_the_command_line_names_one(bool factoryWorks, string hint)
    {
        await BuildAsync();
        await using var factory = Factory(factoryWorks ? 200 : 503);
        Change("{version: v1.13.9}", $"{{version: v1.13.9, factory: \"{factory.Address.Authority}\", extensions: [siderolabs/bnx2-bnx2]}}");

        var refusal = await FailAsync("--print");
        var run = await RunAsync(null, "--print", "--extension", "r.example/bnx2-bnx2:1");

        Assert.Contains("the installer would lack siderolabs/bnx2-bnx2", refusal, StringComparison.Ordinal);
        Assert.Contains(hint, refusal, StringComparison.Ordinal);
        Assert.Contains("- ociPath: \"/extension0\"\n    - imageRef: \"r.example/bnx2-bnx2:1\"\n", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Secure_Boot_needs_its_keys_and_only_then_a_container_sees_them()
    {
        await BuildAsync();
        Assert.DoesNotContain("secureboot", (await RunAsync(null, "--print")).Out, StringComparison.Ordinal);
        Change("{version: v1.13.9}", "{version: v1.13.9, secureBoot: true}");

        Assert.Contains("Secure Boot needs uki-signing-key.pem", await FailAsync(), StringComparison.Ordinal);
        var print = await RunAsync(null, "--print", "--secure-boot-keys", "keys");
        Assert.Contains($"-v {_folder["keys"]}:/secureboot:ro ", print.Out, StringComparison.Ordinal);
        Assert.Contains("certPath: \"/secureboot/uki-signing-cert.pem\"", print.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_a_factorys_installer_has_beyond_the_spec_is_not_left_out_silently()
    {
        await BuildAsync();
        Change(Named, "");
        Change("{version: v1.13.9}", $"{{version: v1.13.9, installer: 'factory.talos.dev/metal-installer/{new string('a', 64)}:v1.13.9'}}");
        Assert.Contains("does not describe all contents of", (await RunAsync(null, "--print")).Error, StringComparison.Ordinal);

        Change("metal-installer/", "metal-installer-secureboot/");
        Assert.Contains("talos.secureBoot: true", await FailAsync("--print"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_printed_commands_build_the_installer_in_any_mode_and_leave_the_spec_alone()
    {
        await BuildAsync();
        Change(Named, "");
        Change("xdp: {mode: observe}\n", "");
        var before = File.ReadAllText(_folder["cluster.yaml"]);

        var print = await RunAsync(Imager(), "--print");
        await OtherProgram.RunAsync("sh", "-ec", print.Out);

        var file = Path.GetFileName(Assert.Single(Directory.GetFiles(_folder["installers"], "*.tar")));
        Assert.EndsWith($"installerArchive: \"installers/{file}\"\n)\n", print.Out, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllText(_folder["cluster.yaml"]));
    }

    [Fact]
    public async Task The_printed_commands_fail_when_the_imager_does()
    {
        await BuildAsync();
        var print = await RunAsync(Imager("#!/bin/sh\nexit 3\n"), "--print");

        Assert.Equal("3", (await OtherProgram.RunAsync("sh", "-c", print.Out + "echo $?")).Trim());
    }

    [Fact]
    public async Task Each_run_works_in_a_folder_of_its_own_and_an_imager_is_found_by_its_name()
    {
        await BuildAsync();
        var path = Directory.CreateDirectory(_folder["bin"]).FullName;
        StandInImager.Write(path, $"#!/bin/sh\ncat >/dev/null; echo \"$3\" >> '{_folder["outputs"]}'\n");
        var environment = new Dictionary<string, string> { ["PATH"] = path };

        await CliRun.StartAsync(environment, _folder.Path, "", "extension", "installer", "--imager", "imager");
        await CliRun.StartAsync(environment, _folder.Path, "", "extension", "installer", "--imager", "imager");

        var outputs = File.ReadAllLines(_folder["outputs"]);
        Assert.Equal(2, outputs.Distinct().Count());
        Assert.All(outputs, output => Assert.StartsWith(_folder["installers"] + "/", output, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--to", "cluster.yaml", "is a file")]
    [InlineData("--to", "cluster.yaml/below", "cannot be written")]
    [InlineData("--extension", "siderolabs/nvme-cli", "file not found")]
    [InlineData("--imager", "podman", "'podman' was not found")]
    public async Task A_bad_option_is_refused_before_the_imager_runs(string option, string value, string said)
    {
        await BuildAsync();

        Assert.Contains(said, await FailAsync(option, value), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_push_uses_the_login_of_podman()
    {
        await BuildAsync();
        await using var registry = new FakeRegistry { Login = "basic" };
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(_folder["containers"]).FullName, "auth.json"),
            "{\"auths\":{\"" + registry.Authority + "\":{\"auth\":\"" + FakeRegistry.Password + "\"}}}"
        );
        var environment = new Dictionary<string, string> { ["HOME"] = _folder.Path, ["XDG_RUNTIME_DIR"] = _folder.Path };
        string[] words = ["extension", "installer", "--imager", Imager(), "--push", $"{registry.Authority}/team/x"];

        var run = await CliRun.StartAsync(environment, _folder.Path, "", words);

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
    }

    /// <summary>Has three extensions, each tagged with the Talos version that was asked for.</summary>
    private static LoopbackServer Factory(int status = 200) =>
        new(async call =>
        {
            var path = call.Request.Url!.AbsolutePath.Split('/');
            var entries = "amd-ucode bnx2-bnx2x nvme-cli"
                .Split(' ')
                .Select(name =>
                    $$"""{"name":"siderolabs/{{name}}","ref":"ghcr.io/siderolabs/{{name}}:{{path[2]}}","digest":"sha256:0a"}"""
                );
            call.Response.StatusCode = path is ["", "version", _, "extensions", "official"] ? status : 404;
            await call.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes($"[{string.Join(',', entries)}]"));
        });

    private void WriteKeys()
    {
        foreach (var name in (string[])["uki-signing-key.pem", "uki-signing-cert.pem", "pcr-signing-key.pem"])
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(_folder["_out"]).FullName, name), "");
        }
    }

    private void Change(string before, string after) =>
        File.WriteAllText(
            _folder["cluster.yaml"],
            File.ReadAllText(_folder["cluster.yaml"]).Replace(before, after, StringComparison.Ordinal)
        );

    private NodeImage ImageOf(int node)
    {
        var spec = SpecReader.Read("cluster.yaml", File.ReadAllText(_folder["cluster.yaml"])).Spec!;
        return NodeImage.Select(spec, spec.Nodes[node]);
    }

    private Task<string> ProfileAsync(NodeImage image) =>
        OtherProgram.RunAsync("tar", "-xOf", Path.Combine(_folder["installers"], InstallerTag.Find(image.Name)!.FileName), "profile.yaml");

    private async Task<string> FailAsync(params string[] more)
    {
        var run = await RunAsync(Imager(), more);
        Assert.NotEqual(ExitCodes.Ok, run.ExitCode);
        Assert.False(Directory.Exists(_folder["installers"]));
        return run.Error.ReplaceLineEndings(" ");
    }

    private string Imager() => StandInImager.Write(_folder.Path);

    private string Imager(string script) => StandInImager.Write(_folder.Path, script);

    private async Task BuildAsync() =>
        Assert.Equal(
            ExitCodes.Ok,
            (
                await CliRun.StartAsync(
                    new Dictionary<string, string>(),
                    _folder.Path,
                    "",
                    "extension",
                    "build",
                    "--agent",
                    "agent",
                    "--object",
                    "filter.o"
                )
            ).ExitCode
        );

    private Task<CliRun> RunAsync(string? imager, params string[] more) =>
        CliRun.StartAsync(
            imager is null
                ? new Dictionary<string, string>()
                : new Dictionary<string, string> { [Slipway.Cli.Installers.Imager.Variable] = imager },
            _folder.Path,
            "",
            ["extension", "installer", "-f", "cluster.yaml", .. more]
        );
}
