using System.Reflection;

namespace Slipway.Integration.Tests.Pitfalls;

public sealed class PitfallIndexTests
{
    [Fact]
    public void Every_pitfall_has_a_test_named_for_it()
    {
        var tests = typeof(PitfallIndexTests)
            .Assembly.GetTypes()
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly))
            .Select(method =>
                (
                    method.Name,
                    Pitfall: method.GetCustomAttribute<PitfallAttribute>()?.Number,
                    IsTest: method.GetCustomAttributes<FactAttribute>().Any()
                )
            )
            .Where(test => test.Pitfall is not null)
            .ToList();

        Assert.Equal(Enumerable.Range(1, 34), PitfallIndex.All.Keys);
        Assert.Equal(PitfallIndex.All.Keys, tests.Select(test => test.Pitfall!.Value).Distinct().Order());
        Assert.All(tests, test => Assert.True(test.IsTest, $"{test.Name} is marked as a test of a pitfall and is none"));
        Assert.All(PitfallIndex.All.Keys, number =>
            Assert.Contains(tests, test => test.Pitfall == number && test.Name.StartsWith($"Pitfall_{number}_", StringComparison.Ordinal))
        );
    }
}
