using System.Diagnostics;
using System.Globalization;
using Slipway.Agent.Filtering;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Loading;

namespace Slipway.Agent.Commands;

/// <summary>
/// Runs each filter program through the kernel's verifier without attaching it. Prints one line per program, and continues after a
/// rejection.
/// </summary>
internal static class TestCommand
{
    public static int Run(CommandContext context)
    {
        var filter = FilterObject.FromFile(context.Paths.Object);
        var refused = 0;
        foreach (var variant in Enum.GetValues<ProgramVariant>())
        {
            var start = Stopwatch.GetTimestamp();
            try
            {
                using var loaded = XdpFilter.Load(filter, new LoadRequest { Variants = [variant], HasNext = true });
                var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
                loaded.Beat();
                context.Output.WriteLine(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{EnumNames.Format(variant)}: verified, {loaded.VerifiedInstructions(variant)} instructions in {seconds:0.00} "
                            + $"s{Without(loaded)}"
                    )
                );
            }
            catch (XdpException refusal) when (refusal.Reason != XdpFailureReason.ObjectDamaged)
            {
                refused++;
                context.Output.WriteLine($"{EnumNames.Format(variant)}: refused, {refusal.Message}");
            }
        }

        return refused == 0 ? 0 : 1;
    }

    private static string Without(XdpFilter filter) =>
        UnsupportedFeatures.Keys(filter.Unsupported) is { Count: > 0 } keys ? $", without {string.Join(" and ", keys)}" : "";
}
