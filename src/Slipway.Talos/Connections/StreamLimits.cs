namespace Slipway.Talos.Connections;

/// <summary>Maximum bytes of a streamed response, so that an endless response cannot fill the memory.</summary>
internal static class StreamLimits
{
    /// <summary>Folders, resources and installer output. The largest, a list of all resources of a type, has a few MiB.</summary>
    private const long Usual = 64 * 1024 * 1024;

    /// <summary>Logs, which are read line by line. Kubelet rotates them at 10 MB, or at the size that its config sets.</summary>
    private const long File = 1024 * 1024 * 1024;

    /// <summary>Streamed in chunks, so no limit is needed.</summary>
    private static readonly HashSet<string> Passing = new(StringComparer.Ordinal)
    {
        "/machine.MachineService/EtcdSnapshot",
        "/machine.MachineService/Copy",
        "/machine.MachineService/Logs",
        "/machine.MachineService/Dmesg",
    };

    /// <summary>Returns the bytes that a message counts for. At least 2 KiB in lists, whose entries stay in memory.</summary>
    public static long Charge(string method, int bytes) =>
        method.EndsWith("/List", StringComparison.Ordinal) ? Math.Max(bytes, 2048) : bytes;

    /// <param name="method">Full gRPC name.</param>
    public static long ForMethod(string method) =>
        Passing.Contains(method) ? long.MaxValue
        : method == "/machine.MachineService/Read" ? File
        : Usual;
}
