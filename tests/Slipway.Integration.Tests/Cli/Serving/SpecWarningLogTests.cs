using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class SpecWarningLogTests
{
    private readonly RecordedLog<SpecWarningLog> _log = new();

    private readonly Redactor _redactor = new();

    [Fact]
    public void A_warning_is_logged_once_although_an_edit_moves_it_and_again_if_it_returns()
    {
        var warnings = new SpecWarningLog(_redactor, _log);

        warnings.Update([CreateWarning(line: 3, "first")]);
        warnings.Update([CreateWarning(line: 4, "first"), CreateWarning(line: 5, "second")]);
        warnings.Update([]);
        warnings.Update([CreateWarning(line: 6, "first")]);

        Assert.Equal(
            ["cluster.yaml:3:1: warning: first", "cluster.yaml:5:1: warning: second", "cluster.yaml:6:1: warning: first"],
            _log.Lines
        );
    }

    [Fact]
    public void A_secret_in_a_warning_is_masked()
    {
        _redactor.Register(new Sensitive("hunter-22"));

        new SpecWarningLog(_redactor, _log).Update([CreateWarning(line: 1, "found hunter-22")]);

        Assert.EndsWith($"found {Sensitive.Mask}", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_tolerated_error_is_logged_without_its_text()
    {
        var warnings = new SpecWarningLog(_redactor, _log);
        var first = Diagnostic.AtLine("cluster.yaml", 3, 1, "found hunter-22").AsWarning();

        warnings.Update([first]);
        warnings.Update([first, Diagnostic.AtLine("cluster.yaml", 7, 1, "found hunter-23")]);

        Assert.Equal(["cluster.yaml:3:1", "cluster.yaml:7:1"], _log.Lines.Select(line => line.Split(": ")[0]));
        Assert.DoesNotContain(_log.Lines, line => line.Contains("hunter", StringComparison.Ordinal));
    }

    private static Diagnostic CreateWarning(int line, string message) =>
        Diagnostic.AtLine("cluster.yaml", line, 1, message) with
        {
            Severity = Severity.Warning,
        };
}
