using System.Text.Json.Nodes;
using Slipway.Core.Doctor;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Controllers;

namespace Slipway.Rehearsal.Nodes;

/// <content>Makes a validator exit at startup if the machine's disks or NIC do not support its arguments.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>True if a validator has run on this node since the data disks were formatted or emptied.</summary>
    private bool _hasLedger;

    /// <summary>
    /// Simulates starting the containers of a pod with this spec. Returns the kubelet's reason and a message if they exit immediately.
    /// </summary>
    public (string Reason, string? Message)? StartPrograms(JsonNode pod)
    {
        var words = pod.FieldItems("containers").SelectMany(container => container.FieldItems("command"));
        if (words.Any(word => $"{word}" == DataFolders.ScriptName))
        {
            _hasLedger = false;
        }
        else if (PodJson.FindContainer(pod) is not null)
        {
            if (PodJson.ReadOptions(pod).Select(FindFailure).FirstOrDefault(found => found is not null) is { } failure)
            {
                return (PodStatus.CrashLoop, failure);
            }

            _hasLedger = true;
        }

        return null;

        string? FindFailure(AgaveOption option) =>
            (option.Name, option.Value) switch
            {
                ("--no-genesis-fetch", _) when !_hasLedger => "the ledger has no genesis",
                ("--no-snapshot-fetch", _) or ("--use-snapshot-archives-at-startup", "never") when !_hasLedger => "there is no snapshot",
                (AgaveOption.XdpZeroCopy, _) => FindZeroCopyRefusal(pod),
                _ => null,
            };
    }

    private string? FindZeroCopyRefusal(JsonNode pod)
    {
        var named = PodJson.ReadOptions(pod).FirstOrDefault(option => option.Name == "--xdp-interface")?.Value;
        return FindXdpRefusal(Info.Hardware.Links.FirstOrDefault(link => link.Name == named, Info.Hardware.Links[0]), XdpProgram.ZeroCopy);
    }
}
