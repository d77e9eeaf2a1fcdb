using Google.Protobuf;
using Slipway.Talos.Wire.Machine;
using CoreEvent = Slipway.Core.Ports.NodeEvent;

namespace Slipway.Talos.Adapters;

/// <summary>Describes a node's events in words.</summary>
internal static class EventText
{
    /// <summary>Digits of the ids that Talos gives to events (github.com/rs/xid).</summary>
    private const string Digits = "0123456789abcdefghijklmnopqrstuv";

    private const int IdLength = 20;

    public static CoreEvent Describe(Api.NodeEvent happened)
    {
        var (kind, text) = Describe(happened.Payload);
        return new CoreEvent(TimeOf(happened.Id), happened.ActorId, kind, text) { InstallFailure = FindInstallFailure(happened.Payload) };
    }

    /// <summary>
    /// Extracts the cause from "sequence failed: error running phase 2 in install sequence: task 1/1: failed, CAUSE" (Talos:
    /// v1alpha1_controller.go). A successful install reports such an error too, because its last task reboots by returning
    /// "unix.Reboot(…)".
    /// </summary>
    private static string? FindInstallFailure(IMessage payload) =>
        payload is SequenceEvent { Sequence: "install", Error: { Code: Wire.Common.Code.Fatal, Message: { Length: > 0 } message } }
        && !message.Contains("unix.Reboot(", StringComparison.Ordinal)
            ? message.Split(": failed, ", 2)[^1]
            : null;

    /// <summary>Returns the timestamp at the start of an event id, or null if the id has another format.</summary>
    internal static DateTimeOffset? TimeOf(string id)
    {
        if (id.Length != IdLength || id.Any(digit => !Digits.Contains(digit, StringComparison.Ordinal)))
        {
            return null;
        }

        // The 32-bit timestamp spans six 5-bit digits and two bits of the seventh.
        var bits = id.Take(7).Aggregate(0L, (sum, digit) => (sum << 5) | (long)Digits.IndexOf(digit, StringComparison.Ordinal)) >> 3;
        return bits == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(bits);
    }

    private static (string Kind, string Text) Describe(IMessage payload) =>
        payload switch
        {
            MachineStatusEvent machine => (
                "stage",
                $"{machine.Stage.ToString().ToLowerInvariant()}{(machine.Status is { Ready: true } ? ", ready" : "")}"
                    + string.Concat((machine.Status?.UnmetConditions ?? []).Select(condition => $"; {condition.Name}: {condition.Reason}"))
            ),
            SequenceEvent sequence => (
                "sequence",
                $"{sequence.Sequence}: {sequence.Action.ToString().ToLowerInvariant()}"
                    + (sequence.Error is { Message.Length: > 0 } error ? $": {error.Message}" : "")
            ),
            PhaseEvent phase => ("phase", $"{phase.Phase}: {phase.Action.ToString().ToLowerInvariant()}"),
            TaskEvent task => ("task", $"{task.Task}: {task.Action.ToString().ToLowerInvariant()}"),
            ServiceStateEvent service => (
                "service",
                $"{service.Service}: {service.Action.ToString().ToLowerInvariant()}: {service.Message}"
            ),
            RestartEvent restart => ("restart", $"command {restart.Cmd}"),
            ConfigLoadErrorEvent load => ("config", $"cannot be loaded: {load.Error}"),
            ConfigValidationErrorEvent invalid => ("config", $"invalid: {invalid.Error}"),
            AddressEvent address => ("address", $"{address.Hostname}: {string.Join(", ", address.Addresses)}"),
            _ => (payload.Descriptor.Name, ""),
        };
}
