using System.IO.Compression;

namespace Slipway.Integration.Tests.Core.Operations.Restore;

/// <summary>
/// A snapshot that etcd 3.4 made, with what Kubernetes keeps in every cluster: its CA in two namespaces, and a kubelet's Lease, which was
/// last renewed on 2026-11-01 at 08:12 UTC.
/// </summary>
internal static class RealSnapshot
{
    public const string Ca = """
        -----BEGIN CERTIFICATE-----
        MIIBfjCCASWgAwIBAgIUbh+d2hpmghcg3aMBDopWjRtBy1cwCgYIKoZIzj0EAwIw
        FTETMBEGA1UECgwKa3ViZXJuZXRlczAeFw0yNjEyMjIxMjIxMDZaFw0zNjEyMTkx
        MjIxMDZaMBUxEzARBgNVBAoMCmt1YmVybmV0ZXMwWTATBgcqhkjOPQIBBggqhkjO
        PQMBBwNCAATBCl5Y9EOGMy7+Fvs0nN0V1qVknmoiEf5WWD1lvMPJCjPGWRiA8zna
        sa/6DO7F8P1uaMQgx1rk6JvdZIY3S+v3o1MwUTAdBgNVHQ4EFgQUrNqh0FT4A6JJ
        0Pbn7FF3giNShrwwHwYDVR0jBBgwFoAUrNqh0FT4A6JJ0Pbn7FF3giNShrwwDwYD
        VR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNHADBEAiAVL/r1CmzOF7FgQlonBPrL
        vz/fygTvrkkCAvSG1e9EkwIgQ01Q9+rD7QUSfH3XlCpOZvxRl3p9FMdNKf+A3MB2
        gBU=
        -----END CERTIFICATE-----
        """;

    private const string Compressed =
        "H4sIAAAAAAACA+2cW2zbVBjHc2vauhMtFRqjCK0zE5e1aeI4d4RUO5c2bZ0maZJeGBqOc+I4cezUSeMmUyUeeEC8cXlBvOwBCU3igQd4ACFAQkI8oLEH0CQeeUKC"
        + "wTOIASeJe92l60DTNr5fdWJ/x985/nzqf5zva1STqYfN2F794dhVS2dnpGf3mfbzt4HdsI8ZW3mU8lSGnvvZBAAAAAAAAAAAAADAPYf5X+b/Q8Z2/mvm2Xxk+htY"
        + "UQAAAAAAAAAAAAC497DsbG07fdO4PYzbirVnv23t2S8Z9h/2nv24UTw4PrDf7kx3bnuPcDg1JEr1htZyCqpSlMQqX6s7C6jIb8gNZ2UjjxyaqjYcAj8laI0RywnL"
        + "uPnMBXslUDcRw4SlSY0OhrvjOL42+oqd+MBMjBwcNWoa6zdmJE1nTgeEoOCj+LzDm/cKDk/Rn3cE8x7koIo08tF5H+/hvW5TwMTaBy5fuva9/TXzWeLR7pw4woam"
        + "yjLSHFVe4UWkjdqztQLfQGM4EtLwdw/EJCQX6jkq9CRx6jxZDGEPngydJ6fwy9Yk7ujF1bG2tkYv2Qi7EeiXNkcHNjoTT4yHo+lMPBYPM5lot5fg4nG2WA6HmaVl"
        + "kdHjLCPGs/nSRMFdqlXFkiDSPMdG1NpyOd1gW5Sgh8XV+Ly6Fm+XXVHsrxOxTDTD4ckZKhsNi/o8T+ektZW5jbWVtCy0GRTTXa1EOdriyvHNbous8biv3e3LVDaJ"
        + "7U6OzW5G20yaFRM5llG5cLVBrVZzrXw151pb4fTlDJNhRWG9VCkvJlNxlhXF7j6RTHEsqyfCDD4elr2rwejiDNfyT8SadZeScOWo9VxFqapStOhdXo5QcpNLzoXL"
        + "yZnltMQE2gpP1HmnL7LojwWS1AbPpcRNSqv45pqFtfgqvTTRpFWK07MZptCJbDblicbEVFZLrJdcsYyH8c3NEa5kXvHHYrQoJZZKmq7P6quRXNpVxjHqMZXZ53zQ"
        + "N4J9CeycYVKzTpbJ6oweZZ1tZn77+pKpVIQRE7NMhI0yEpNbcGpUuNpejPlxHLKqsEltgWi2ncWWmGlqlUqYaS7NUCgYrehxMeWiUsEJLeJPZZeKs/SKHK4trjU3"
        + "0zJdC8a4QmK+OMHQHOsmRDb7PNG9JaKJyPW3yZiJ3JaXdVdo1A2F1r2t6616A1WvF5v1hBWL7d2biO1VO/HhjcU2tGdWEBwI7n8kONuu4E7vCk5GfB0ZYlPUAnJ0"
        + "O5xCjRqxnbBhjf1i7mrsJHFcUFWtICl8Q1KVKdw5JalOrLu+hc6I0S/MxHtmwooHYpkNH5jvzqS2cqdSO0k80ZFavYaEjtSKIQ0pSM9IVWTI7JFuoCPPkEMDn/70"
        + "zhX7yMtv/Rbas1Z9R1+rvnHLA79WX91orQAAAADgLmLdyf93/9KfPJD/XzyQ/xP9+/P9pw7k/+wg1AMgPYH0BOoBIDgQHNQDoB4A9YAj1wPsR18r+7j1gV+ry1A7"
        + "AQAA+E+w7eT/RHfbSdkvmHrf+x837I8Mv4hhX8VtcM9xu3m/fRK/9ONt2LBXzb06w4hhnzXvn3/d8P/YsE9ZTKbhPcenLb3zz+LGy7xWPezLDPxGo3Rzn92qRCeg"
        + "zj8wGDDGpFFTquPHpXHY3O1TZVS/nRNm60g71FGQN3COpN1ucA8ZvwljWA6fAYdHT3mmXBXUshwY3X12HxZBFVXztwx0fwSd1sLNjSi3N1jwUN6im3d5XOdJqUCG"
        + "aJoKBiiPz+P2+ygf7Q963ZNkDSEtm16ok6EXyFKjUQs5nZTbP+XCP1TITQdcLvLFSVLhO493crtKM0kKsoSUxi0G+oN44JYR/zkNVdUmKhx+uQ3+KNfauRXwB5g6"
        + "/riFozknKQW0abgMwLsFAAAAAAAAAAD3M32Q/9+3+b8V8v+7mf8PwrsFAAAAAAAAAAD3M4/99f53Vy4Ov/HtJ4FLr9P8558pk7//+uObS2PXlqeLT+f//Afm6Cw4"
        + "IGAAAA==";

    public static async Task WriteAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = File.Create(path);
        await using var data = new GZipStream(new MemoryStream(Convert.FromBase64String(Compressed)), CompressionMode.Decompress);
        await data.CopyToAsync(file, cancellationToken);
    }
}
