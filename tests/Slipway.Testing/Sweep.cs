namespace Slipway.Testing;

/// <summary>A sweep repeats one test at many points, such as kill points, phases or seeds. CI has time for a third of them.</summary>
internal static class Sweep
{
    private const string Variable = "SLIPWAY_SWEEP_THIRD";

    /// <summary>Returns all points, or the third that the environment selects.</summary>
    public static List<T> Select<T>(IEnumerable<T> points) =>
        Environment.GetEnvironmentVariable(Variable) switch
        {
            null or "all" => [.. points],
            [>= '1' and <= '3' and var third] => [.. points.Where((_, index) => index % 3 == third - '1')],
            var other => throw new InvalidOperationException($"{Variable} must be 1, 2, 3 or all, not '{other}'"),
        };
}
