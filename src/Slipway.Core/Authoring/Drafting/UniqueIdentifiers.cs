namespace Slipway.Core.Spec.Drafting;

/// <summary>Finds out which hardware identifiers are unique to one machine.</summary>
/// <param name="machines">The identifiers of each machine; null entries are ignored.</param>
internal sealed class UniqueIdentifiers(IEnumerable<IEnumerable<string?>> machines)
{
    private readonly Dictionary<string, int> _counts = machines
        .SelectMany(marks => marks.OfType<string>().Distinct(StringComparer.OrdinalIgnoreCase))
        .CountBy(mark => mark, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    public bool IsUnique(string mark) => _counts.GetValueOrDefault(mark) <= 1;
}
