using Slipway.Core.Evidence;
using Slipway.Core.Filter;

namespace Slipway.Testing.Clusters;

/// <summary>Creates the results of a trial of the XDP filter's rate limits.</summary>
internal static class SampleTrials
{
    /// <summary>By default this trial proves both limits and priority.</summary>
    public static GuardTrial Trial(uint staked = 10_000, uint lost = 0, uint strangers = 40_000, uint dropped = 20_000, int missed = 0)
    {
        var before = new FilterStatus
        {
            Guard = new(false, 0),
            Observation = new(60) { Lost = new(7, 0, 0) },
        };
        var after = new FilterStatus
        {
            Guard = new(true, 1),
            Observation = new(80) { Lost = new(507, 0, missed) },
            Counters =
            [
                new("Staked", "Pass", "Accepted", staked - lost) { Role = "Tvu" },
                new("Staked", "Drop", "ClassLimit", lost) { Role = "Tvu" },
                new("Unknown", "Pass", "Accepted", strangers - dropped) { Role = "Gossip" },
                new("Unknown", "Drop", "SourceLimit", dropped) { Role = "Gossip" },
                new("Unknown", "Drop", "SourceLimit", 2000) { Role = "Rpc" },
                new("Unknown", "Pass", "NotGuarded", 90_000) { Role = "None" },
            ],
        };
        return new GuardTrial(before, after, Sent: 2000) { Datagrams = 40_000, Overflowed = 500 };
    }

    public static string Tables(string role, int limit) =>
        $$"""
            {
              "ports": [{"protocol": "udp", "first": 8000, "role": "Tvu"}, {"protocol": "udp", "first": 8001, "role": "{{role}}"}],
              "limits": [{"role": "{{role}}", "group": "Unknown", "sourceRate": {{limit}}, "sourceBurst": 2048}]
            }
            """;
}
