namespace Slipway.Rehearsal.Commands;

/// <summary>
/// The spec files in which simulated machines look up images: the rehearsal's spec, and the specs that recent commands used.
/// </summary>
internal sealed class KnownSpecs(IReadOnlyList<string> own)
{
    private const int MaxOthers = 8;

    private readonly Lock _gate = new();

    private readonly List<string> _others = [];

    public void Add(string path)
    {
        lock (_gate)
        {
            _others.Remove(path);
            _others.Insert(0, path);
            if (_others.Count > MaxOthers)
            {
                _others.RemoveAt(MaxOthers);
            }
        }
    }

    /// <summary>Returns the first result that is not null.</summary>
    public T? Find<T>(Func<string, T> find) => List().Select(find).FirstOrDefault(found => found is not null);

    private List<string> List()
    {
        lock (_gate)
        {
            return [.. own.Union(_others)];
        }
    }
}
