using System.Text.RegularExpressions;

namespace Slipway.Tests.Architecture;

/// <summary>src/README.md tells where to add something.</summary>
public sealed partial class HouseGuideTests
{
    private static readonly string s_sources = Path.Combine(SourceTree.Root, "src");

    [Fact]
    public void Every_file_and_folder_that_it_names_is_there()
    {
        var named = Named().Matches(File.ReadAllText(Path.Combine(s_sources, "README.md"))).Select(match => match.Groups[1].Value).ToList();

        Assert.Contains("Slipway.Core/Checks/Troubles/LogTroubles.cs", named);
        Assert.All(named, path => Assert.True(Path.Exists(Path.Combine(s_sources, path)), $"{path} is not there"));
    }

    [GeneratedRegex("`(Slipway\\.[A-Za-z]+/[^`]+)`")]
    private static partial Regex Named();
}
