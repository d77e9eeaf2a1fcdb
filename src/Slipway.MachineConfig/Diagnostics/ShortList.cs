namespace Slipway.MachineConfig.Diagnostics;

/// <summary>Formats a list for display as its first items and a count of the rest.</summary>
public static class ShortList
{
    /// <returns>Such as <c>w1, w2 and 8 more</c>.</returns>
    public static string Names(IReadOnlyCollection<string> names, int most) =>
        string.Join(", ", names.Take(most)) + (names.Count > most ? $" and {names.Count - most} more" : "");

    /// <returns>Such as <c>w1: no disk; w2: no answer; and 8 more</c>.</returns>
    public static string Sentences(IReadOnlyCollection<string> sentences, int most) =>
        string.Join("; ", sentences.Take(most)) + (sentences.Count > most ? $"; and {sentences.Count - most} more" : "");
}
