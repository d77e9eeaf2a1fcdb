using Slipway.Core.Daemon;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the daemon's plans to reinstall wiped nodes.</summary>
internal static class ReinstallsView
{
    public static void Write(IAnsiConsole console, IReadOnlyList<ReinstallRequest> requests, bool isApproved)
    {
        if (requests.Count == 0)
        {
            console.WriteLine("No plan is waiting for approval.");
        }

        foreach (var request in requests)
        {
            console.WriteLine($"{request.Node} ({request.Address}) is in maintenance mode, and identifies itself as {request.Machine}");
            foreach (var line in request.Plan)
            {
                WritePlanLine(console, line);
            }

            if (isApproved)
            {
                console.WriteLine($"Approved: plan {request.PlanId}.");
            }
            else
            {
                console.WriteLine($"It needs an approval, because {request.Reason}:");
                console.WriteLine($"  {CommandPrinter.Line(console, request.ToCommand())}");
            }
        }
    }

    private static void WritePlanLine(IAnsiConsole console, string line)
    {
        const string Label = ReinstallRequest.WarningLabel;
        if (line.StartsWith(Label, StringComparison.Ordinal))
        {
            console.MarkupInterpolated($"  [yellow]{Label}[/]");
            console.EndLine(2 + Label.Length, line[Label.Length..]);
        }
        else
        {
            console.WriteLine($"  {line}");
        }
    }
}
