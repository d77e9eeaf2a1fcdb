using Slipway.Cli;
using Slipway.Cli.Failures;
using Slipway.Core.Failures;
using Slipway.Core.Files;

namespace Slipway.Integration.Tests.Core.Common.Files;

/// <summary>A full disk is the operator's matter and not a defect, whoever was writing.</summary>
public sealed class FullDiskTests
{
    private const string Full = "/dev/full";

    [Fact]
    public void What_the_disk_did_not_take_is_told_once_and_not_again_at_the_end()
    {
        using var file = PrivateFiles.Append(Full);

        var error = Assert.Throws<SlipwayException>(() => PrivateFiles.Guard(file.Name, () => file.Write("line\n"u8)));

        Assert.Equal(FailureReason.LocalState, error.Reason);
        file.Dispose();
    }

    [Fact]
    public void Where_nobody_expected_it_it_is_told_as_what_it_is()
    {
        var error = Assert.Throws<IOException>(() => File.WriteAllText(Full, "text"));

        var report = FailureReport.Create(error, context: null!, TestContext.Current.CancellationToken);

        Assert.Equal((FailureReason.LocalState, ExitCodes.For(FailureReason.LocalState)), (report.Reason, report.ExitCode));
        Assert.DoesNotContain("defect", report.Hint, StringComparison.Ordinal);
    }
}
