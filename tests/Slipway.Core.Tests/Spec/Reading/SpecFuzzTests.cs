using System.Text.RegularExpressions;
using CsCheck;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Specs;

namespace Slipway.Core.Tests.Spec.Reading;

public sealed class SpecFuzzTests
{
    /// <summary>Texts near a good one reach further into the reader than noise does.</summary>
    [Fact]
    public void Any_small_damage_gives_a_spec_or_errors_with_a_place() =>
        Gen.Select(Gen.Int[0, GoodSpecs.Complete.Length - 1], Gen.Int[0, 12], Gen.String[Gen.Char["ab0 :-[]{}&*!|>'\"%@#\n\t<~"], 0, 6])
            .Array[1, 3]
            .Sample(
                edits =>
                {
                    var text = GoodSpecs.Complete;
                    foreach (var (at, removed, inserted) in edits)
                    {
                        var start = Math.Min(at, text.Length);
                        text = text[..start] + inserted + text[Math.Min(start + removed, text.Length)..];
                    }

                    return GivesSpecOrErrorsWithPlace(text);
                },
                iter: 2_000
            );

    /// <summary>Rules meet their rare branches when a key is missing. Chance finds such a place once in many runs.</summary>
    [Fact]
    public void Without_any_one_key_there_is_a_spec_or_errors_with_a_place() =>
        Assert.All(Regex.Matches(GoodSpecs.Complete, @"\w+(?=: |:\n)"), key =>
            Assert.True(GivesSpecOrErrorsWithPlace(GoodSpecs.Complete.Insert(key.Index, "zz")), $"{key.Value} at {key.Index}")
        );

    [Theory]
    [InlineData("gateway: 10.0.0.1", "a gateway without static addresses")]
    [InlineData("routes: [{destination: 10.9.0.0/16}]", "a route without static addresses")]
    public void A_VLAN_without_addresses_can_have_no_way_out(string key, string message)
    {
        var text = GoodSpecs.Complete.Replace("addresses: [10.0.0.21/24], gateway: 10.0.0.1", key, StringComparison.Ordinal);

        Assert.Contains(SpecReader.Read("c", text).Findings, finding => finding.Message.Contains(message, StringComparison.Ordinal));
    }

    [Fact]
    public void Findings_come_in_the_order_of_the_file()
    {
        var findings = SpecReader.Read("c", "zz: 1\nname: A\n" + GoodSpecs.Minimal[11..] + "\nqq: 2\n").Findings;

        Assert.Equal(["zz", "A", "qq"], findings.Select(finding => finding.Message.Split('\'')[1]));
    }

    private static bool GivesSpecOrErrorsWithPlace(string text)
    {
        var result = SpecReader.Read("cluster.yaml", text);
        return result.HasErrors == result.Spec is null
            && result.Findings.All(finding => finding is { Line: > 0, Column: > 0 } or { Severity: Severity.Warning });
    }
}
