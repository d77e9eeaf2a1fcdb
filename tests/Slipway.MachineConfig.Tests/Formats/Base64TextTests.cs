using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Tests.Formats;

public sealed class Base64TextTests
{
    [Theory]
    [InlineData("QQ==", "A")]
    [InlineData("Qf==", "A")]
    [InlineData("QUL=", "AB")]
    [InlineData("QUJD\nQR=\r\n=\n", "ABCA")]
    [InlineData("QUJD", "ABC")]
    [InlineData("", "")]
    public void The_unused_bits_of_the_last_character_are_ignored_as_in_Talos(string text, string decoded) =>
        Assert.Equal(decoded, Base64Text.Decode(text));

    [Theory]
    [InlineData("QR")]
    [InlineData("QR=")]
    [InlineData("Q===")]
    [InlineData("Q*==")]
    [InlineData("==")]
    public void Wrong_padding_and_other_characters_are_rejected(string text) => Assert.Null(Base64Text.ToBytes(text));
}
