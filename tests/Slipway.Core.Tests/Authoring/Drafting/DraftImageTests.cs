using Slipway.Core.Spec.Drafting;

namespace Slipway.Core.Tests.Authoring.Drafting;

public sealed class DraftImageTests
{
    [Theory]
    [InlineData("net.ifnames=0", true)]
    [InlineData("vendor.token=abcdef123456", false)]
    public void A_kernel_argument_that_may_hold_a_secret_stays_out_of_the_spec(string argument, bool isWritten) =>
        Assert.Equal(isWritten, DraftImage.CanBeWritten(argument));
}
