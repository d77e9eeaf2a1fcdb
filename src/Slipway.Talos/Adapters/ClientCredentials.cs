using Slipway.Core.Secrets;
using Slipway.Talos.Connections;
using Slipway.Talos.Tls;

namespace Slipway.Talos.Adapters;

/// <summary>Client credentials shared by all nodes; replaced when the identity changes.</summary>
internal sealed class ClientCredentials(TimeProvider time, string caPem, Func<PemPair> identity)
{
    private readonly Lock _gate = new();
    private PemPair? _pair;
    private TalosCredentials? _credentials;

    /// <summary>PEM text of the Talos API CA.</summary>
    public string Ca => caPem;

    /// <exception cref="Core.Failures.SlipwayException">The identity cannot be read.</exception>
    public TalosCredentials Current()
    {
        lock (_gate)
        {
            var pair = identity();
            if (_credentials is null || !ReferenceEquals(pair, _pair))
            {
                _credentials = TalosCredentials.Cluster(caPem, TlsIdentity.FromPem(pair, "the Talos client"), time);
                _pair = pair;
            }

            return _credentials;
        }
    }
}
