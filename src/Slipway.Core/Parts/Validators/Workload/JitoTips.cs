using Slipway.Core.Spec;

namespace Slipway.Core.Validators;

/// <summary>The options with which Jito's build collects tips.</summary>
internal static class JitoTips
{
    public const string Commission = "--commission-bps";
    public const string Payment = "--tip-payment-program-pubkey";
    public const string Distribution = "--tip-distribution-program-pubkey";
    public const string Authority = "--merkle-root-upload-authority";

    public static IEnumerable<(string Option, string Key)> ListKeys(PublicCluster? cluster) =>
        cluster?.Jito is { } keys
            ? [(Payment, keys.PaymentProgram), (Distribution, keys.DistributionProgram), (Authority, keys.UploadAuthority)]
            : [];
}
