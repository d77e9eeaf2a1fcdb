using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.MachineConfig.Tests.Comparing;

public sealed class SecretTextTests
{
    /// <summary>A node chooses the values of the config that it reports. In quadratic time, each of these takes many minutes.</summary>
    [Theory]
    [InlineData("", "n", "")]
    [InlineData("", "a1", " ://")]
    [InlineData("", "1://", "")]
    [InlineData("https://host/", "?", "=")]
    public void A_long_value_is_masked_in_linear_time(string start, string repeated, string end)
    {
        var harmless = start + string.Concat(Enumerable.Repeat(repeated, 4_000_000 / repeated.Length)) + end;

        var masked = CpuTime.AssertShort(() => SecretText.Mask($"{harmless} token=a h2://me:b@host"));

        Assert.Equal($"{harmless} token=*** h2://***@host", masked);
    }

    [Fact]
    public void Blank_lines_are_searched_for_SOPS_in_linear_time()
    {
        var config = "# ENC[AES256_GCM," + new string('\n', 1_000_000);

        Assert.Null(CpuTime.AssertShort(() => SopsFile.Finding("config", config)));
    }
}
