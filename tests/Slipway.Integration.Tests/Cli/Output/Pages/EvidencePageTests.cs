using Slipway.Cli.Output.Pages;
using Slipway.Core.Evidence;

namespace Slipway.Integration.Tests.Cli.Output.Pages;

/// <summary>The page that is handed to others shows answers of a cluster, which may be anybody's text.</summary>
public sealed class EvidencePageTests
{
    [Fact]
    public void Answers_are_text_and_nothing_else()
    {
        var page = EvidencePage.Render(Report("<script>alert(1)</script>\u001b[2J", "\"><img src=http://192.0.2.1/x>"));

        Assert.Contains("&lt;script&gt;alert(1)&lt;/script&gt;\\u001B[2J", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script", page, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("<img", page, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void It_needs_no_other_file_and_begins_with_what_failed()
    {
        var page = EvidencePage.Render(Report("eth0: pfifo_fast", "w1"));

        Assert.DoesNotContain("src=", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<link", page, StringComparison.Ordinal);
        Assert.DoesNotContain("url(", page, StringComparison.Ordinal);
        Assert.Contains("<a href=\"#a.b\">All is well</a>", page, StringComparison.Ordinal);
        Assert.True(page.IndexOf("What failed", StringComparison.Ordinal) < page.IndexOf("pfifo_fast", StringComparison.Ordinal));
    }

    private static EvidenceReport Report(string value, string node) =>
        new()
        {
            Cluster = "lab",
            Time = DateTimeOffset.UnixEpoch,
            Lines =
            [
                new EvidenceLine
                {
                    Id = "a.b",
                    Area = "Area",
                    Asked = "All is well",
                    Outcome = EvidenceOutcome.Failed,
                    Proofs =
                    [
                        new Proof
                        {
                            Outcome = EvidenceOutcome.Failed,
                            Command = "tc qdisc show",
                            Value = value,
                            Nodes = [node],
                        },
                    ],
                },
            ],
        };
}
