using System.Text.Json.Nodes;
using Slipway.Core.Validators;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Simulates the program of a work pod, which runs one command on a stopped validator's disks. The command is not executed, and succeeds
/// unless it is <c>false</c>.
/// </summary>
internal static class SimulatedWork
{
    /// <returns>The command, if the pod is a work pod (runs one command on a stopped validator's disks); otherwise null.</returns>
    public static IReadOnlyList<string>? FindCommand(JsonObject pod) =>
        pod.FieldText("spec", "restartPolicy") == "Never"
        && pod.FieldItems("spec", "containers").FirstOrDefault(one => one.FieldText("name") == WorkPod.Container) is { } container
            ? [.. container.FieldItems("command").Select(word => $"{word}".Replace("$$", "$", StringComparison.Ordinal))]
            : null;

    public static CommandAnswer Answer(IReadOnlyList<string> command) =>
        command switch
        {
            ["false"] => new(1, ""),
            ["bash", "-c", _, DataFolders.ScriptName, ..] => new(0, ""),
            _ => new(0, $"a rehearsal only pretends to run: {string.Join(' ', command)}\n"),
        };

    public static string Log(JsonObject pod, string container) =>
        container switch
        {
            WorkPod.Container when FindCommand(pod) is { } command => Answer(command).Output,
            ValidatorObjects.Container => $"a rehearsal only pretends to run {ValidatorSettings.FindImage(pod)}\n",
            _ => "",
        };
}
