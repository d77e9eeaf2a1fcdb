using Slipway.Core.Installers;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Installers;

/// <summary>Generates the shell commands that build an installer.</summary>
internal static class InstallerScript
{
    public static string CopyCommand(string file, string reference) =>
        $"skopeo copy {ShellText.Quote($"docker-archive:{file}")} docker://{reference}";

    /// <summary>
    /// Joins the scripts under 'set -e'. They run in a subshell, so that a failure does not close the terminal into which they are pasted.
    /// </summary>
    public static string Join(IEnumerable<string> scripts) => $"(\nset -e\n{string.Join('\n', scripts)})\n";

    /// <summary>Returns the path of the archive that the imager writes (Talos: pkg/imager/profile, OutputPath).</summary>
    public static string FindOutput(InstallerRequest request, ImagerRun run) =>
        Path.Combine(run.Output, $"installer-amd64{(request.Image.SecureBoot ? "-secureboot" : "")}.tar");

    public static string Write(Imager imager, InstallerRequest request, string specFolder, string target, string keys)
    {
        var file = request.FileIn(target);
        var run = imager.Prepare(request, $"{file}.work", $"{file}.work/out", keys);
        var reference = request.Delivery.Kind == DeliveryKind.Push ? $"{request.Delivery.Place}:{request.Tag}" : request.Image.Reference;
        var built = FindOutput(request, run);
        List<string> lines =
        [
            $"# {request.Tag.FileName}, for {string.Join(", ", request.Nodes)}",
            Command(["rm", "-rf", run.Draft]),
            Command(["mkdir", "-p", run.Output, .. run.Unpacked.Select(pair => pair.Folder)]),
            .. run.Unpacked.Select(pair => Command(["tar", "-xf", pair.Archive, "-C", pair.Folder])),
            $"{Command([imager.Program, .. run.Arguments])} <<'PROFILE'\n{run.Profile}PROFILE",
            Command(["mv", built, file]) + (request.Delivery.Kind == DeliveryKind.Push ? $"\n{CopyCommand(file, reference)}" : ""),
            Command(["rm", "-rf", run.Draft]),
        ];
        if (request.Delivery.Kind == DeliveryKind.NamedImage)
        {
            lines.Add($"# to overwrite the image that the spec names: {CopyCommand(file, reference)}");
        }

        if (request.IsSent && !NodeImage.AcceptsArchive(request.Image.Talos))
        {
            lines.Add($"# Talos {request.Image.Talos} accepts installers only from a registry: add --push REGISTRY/NAME");
        }
        else if (request.NameInSpec(specFolder, file, reference) is { } name)
        {
            lines.Add($"# then, in the nodes' profile: {name}");
        }

        // Replace line breaks in comments, or a path that contains one would end the comment early.
        return string.Concat(lines.Select(line => (line.StartsWith('#') ? line.ReplaceLineEndings(" ") : line) + "\n"));

        static string Command(IEnumerable<string> words) => string.Join(' ', words.Select(ShellText.Quote));
    }
}
