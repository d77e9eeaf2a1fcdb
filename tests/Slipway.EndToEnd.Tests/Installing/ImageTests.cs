using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.EndToEnd.Tests.Installing;

/// <summary>What buildah made of the Dockerfile, in real runc.</summary>
[Trait("Needs", "release")]
[Trait("Needs", "image")]
public sealed class ImageTests
{
    [Fact]
    public async Task It_rehearses_with_its_own_helm_as_a_user_without_rights_on_a_read_only_root()
    {
        using var folder = new TemporaryFolder();
        await Release.RunAsync(folder, "tar -xf \"$1\"; mkdir -m 755 rootfs; runc spec", Release.Image);
        var manifest = Read(folder, "manifest.json")[0]!;
        await Release.RunAsync(folder, "for layer; do tar -xf \"$layer\" -C rootfs; done", [.. Words(manifest["Layers"])]);
        var image = Read(folder, (string)manifest["Config"]!)["config"]!;
        var user = ((string)image["User"]!).Split(':').Select(id => int.Parse(id, CultureInfo.InvariantCulture)).ToList();
        string[] args = [.. Words(image["Entrypoint"]), .. "rehearse --control-planes 1 --workers 1 -o json --progress none".Split(' ')];
        var config = Read(folder, "config.json");
        config["root"]!["readonly"] = true;
        config["mounts"]!.AsArray().Add(JsonNode.Parse("""{"destination": "/tmp", "type": "tmpfs", "source": "tmpfs"}"""));
        config["process"] = new JsonObject
        {
            ["args"] = JsonSerializer.SerializeToNode(args),
            ["env"] = image["Env"]!.DeepClone(),
            ["cwd"] = image["WorkingDir"]!.DeepClone(),
            ["user"] = new JsonObject { ["uid"] = user[0], ["gid"] = user[1] },
            ["capabilities"] = new JsonObject(),
            ["noNewPrivileges"] = true,
        };
        await File.WriteAllTextAsync(folder.At("config.json"), config.ToJsonString(), TestContext.Current.CancellationToken);

        var result = await Release.RunAsync(folder, "runc --root \"$PWD/runc\" run \"${PWD##*/}\"");

        Assert.DoesNotContain(0, user);
        Assert.True((bool)JsonNode.Parse(result)!["converged"]!, result);
    }

    private static JsonNode Read(TemporaryFolder folder, string file) => JsonNode.Parse(File.ReadAllText(folder.At(file)))!;

    private static IEnumerable<string> Words(JsonNode? list) => list!.AsArray().Select(word => (string)word!);
}
