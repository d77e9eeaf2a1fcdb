using System.Text.RegularExpressions;

namespace Slipway.Repository.Tests.Architecture;

/// <summary>The architecture overview and the contributing guide name files and directories below src.</summary>
public sealed partial class ContributorGuideTests
{
    private static readonly string s_sources = Path.Combine(SourceTree.Root, "src");

    [Theory]
    [InlineData("src/README.md", "Slipway.Core/Checks/NetworkDiagnosis/KnownLogErrors.cs")]
    [InlineData(".github/CONTRIBUTING.md", "Slipway.Core/Common/Timing/RequestTime.cs")]
    public void Every_path_that_a_page_names_exists(string page, string expectedPath)
    {
        var text = File.ReadAllText(Path.Combine(SourceTree.Root, page));
        var named = Named().Matches(text).Select(match => match.Groups[1].Value).ToList();

        Assert.Contains(expectedPath, named);
        Assert.All(named, path => Assert.True(Path.Exists(Path.Combine(s_sources, path)), $"{path} is not there"));
    }

    [GeneratedRegex("`(Slipway\\.[A-Za-z]+/[^`]+)`")]
    private static partial Regex Named();
}
