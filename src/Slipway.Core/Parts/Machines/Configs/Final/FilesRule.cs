using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Talos takes every entry of machine.files, and writes them when it boots. One that it cannot write ends the boot, and the machine tries
/// again for ever (Talos: internal/app/machined/pkg/runtime/v1alpha1/v1alpha1_sequencer_tasks.go, WriteUserFiles).
/// </summary>
internal sealed class FilesRule : IFinalConfigRule
{
    private static readonly string[] s_operations = ["create", "append", "overwrite"];

    public void Check(ValidationContext config, RenderRequest request)
    {
        foreach (var file in config.Value("machine.files").Items)
        {
            var (operation, path) = (file["op"].Text, file["path"].Text);
            if (!s_operations.Contains(operation))
            {
                file["op"]
                    .Error(
                        operation.Length == 0
                            ? $"no operation for {path}; the machine would reboot in a loop"
                            : $"unknown operation '{operation}' for {path}; the machine would reboot in a loop",
                        string.Join(", ", s_operations)
                    );
            }
            else if (operation == "create" && !CanCreate(path))
            {
                file["path"]
                    .Error(
                        $"Talos can create files only below /var, not {path}; the machine would reboot in a loop",
                        "a path below /var",
                        "for files below /etc use the document EtcFileConfig (Talos 1.14 and later)"
                    );
            }
        }
    }

    private static bool CanCreate(string path) =>
        path.TrimStart('/').Split('/')[0] == "var"
        || path == "/etc/cri/conf.d/20-customization.part"
        || Path.GetDirectoryName(path) == "/etc/kubernetes/manifests";
}
