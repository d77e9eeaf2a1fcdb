namespace Slipway.Rehearsal.Serving;

/// <summary>Counts calls to decide which of them an injected connection cut affects.</summary>
internal sealed class CallFaultsState(FaultsState faults)
{
    private readonly Dictionary<(Fault Fault, string Node), int> _seen = [];
    private readonly Lock _gate = new();

    /// <summary>
    /// Returns true if this call's connection must be cut. A fault skips its first Skip matching calls and then affects the next Times
    /// calls.
    /// </summary>
    public bool Strikes(FaultKind kind, string method, string node)
    {
        foreach (var fault in faults.Armed)
        {
            if (fault.Strikes(kind, node) && (fault.Method is null || fault.Method == method))
            {
                lock (_gate)
                {
                    var count = _seen[(fault, node)] = _seen.GetValueOrDefault((fault, node)) + 1;
                    if (count > fault.Skip && count <= fault.Skip + fault.Times)
                    {
                        return true;
                    }
                }
            }
        }

        return false;
    }
}
