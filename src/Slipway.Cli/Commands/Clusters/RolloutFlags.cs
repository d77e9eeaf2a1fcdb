using System.CommandLine;
using Slipway.Core.Running;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Options of <c>up</c> for when nodes go down, and how many at the same time.</summary>
internal sealed class RolloutFlags
{
    private readonly Option<int?> _atOnce = new("--at-once")
    {
        Description = "how many workers may be down at the same time (default 1 validator, or 4 others); never more than half of all",
        HelpName = "N",
    };

    private readonly WindowFlag _windows = new();

    public RolloutFlags() =>
        _atOnce.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int?>() is < 1)
            {
                result.AddError("--at-once: expected a number from 1 on");
            }
        });

    public IEnumerable<Option> All => [_atOnce, _windows.Option];

    public RunOptions Into(RunOptions options, CommandContext context) =>
        _windows.Into(options, context) with
        {
            AtOnce = context.Get(_atOnce),
        };
}
