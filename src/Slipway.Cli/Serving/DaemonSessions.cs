using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Core.Ports;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>Loads the spec for all parts of the daemon.</summary>
/// <param name="serviceAccounts">The folder with the files of two service accounts; null to use the cluster's keys.</param>
internal sealed class DaemonSessions(CommandContext context, string? serviceAccounts = null)
{
    private const string Hint = "'slipway validate' shows the details; the daemon does not quote files, because they may contain passwords";

    public bool HasKeys => serviceAccounts is null;

    /// <summary>The operator's check program, which must succeed before the daemon takes a node down; null if there is none.</summary>
    public IRolloutCheck? Check { get; init; }

    /// <summary>
    /// Removes an error's text and keeps only its location. An error may quote any part of a file, and the log and the HTTP endpoints may
    /// have readers who are not allowed to see the files.
    /// </summary>
    public static Diagnostic WithoutText(Diagnostic finding) =>
        Diagnostic.AtLine(finding.File, finding.Line, finding.Column, "something is wrong here", hint: Hint) with
        {
            Severity = finding.Severity,
        };

    /// <param name="mayQuote">True to keep the errors' text, if only the operator at a terminal will read them.</param>
    /// <exception cref="BadInputException">A file has errors.</exception>
    public ClusterSession Load(SpecInput input, bool mayQuote = false)
    {
        try
        {
            var session = serviceAccounts is null
                ? context.Environment.Sessions(input)
                : ClusterSession.LoadWithoutKeys(input, serviceAccounts);

            // The refusals that these errors cause appear on the status page and in notifications.
            var faults = session.Desired.Faults.Select(fault => WithoutText(fault) with { Stops = fault.Stops, SentText = fault.SentText });
            return session with { Desired = session.Desired with { Faults = [.. faults] } };
        }
        catch (BadInputException error) when (!mayQuote)
        {
            throw new BadInputException([.. error.Diagnostics.Where(one => one.Severity == Severity.Error).Select(WithoutText).Distinct()]);
        }
    }
}
