using System.Security.Cryptography;
using Slipway.Core.Refusals;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Live;

public sealed class PemIdentityTests
{
    [Fact]
    public void An_RSA_key_is_the_same_in_every_format_and_differs_from_other_and_damaged_keys()
    {
        using var key = RSA.Create(2048);
        using var other = RSA.Create(2048);
        var identity = PemIdentity.Compute(key.ExportRSAPrivateKeyPem());

        Assert.Equal(identity, PemIdentity.Compute(key.ExportPkcs8PrivateKeyPem()));
        Assert.Equal(identity, PemIdentity.Compute(key.ExportSubjectPublicKeyInfoPem()));
        Assert.NotEqual(identity, PemIdentity.Compute(other.ExportRSAPrivateKeyPem()));
        Assert.NotEqual(
            identity,
            PemIdentity.Compute(PemEncoding.WriteString("RSA PRIVATE KEY", key.ExportRSAPrivateKey().AsSpan(0, 600)))
        );
    }
}
