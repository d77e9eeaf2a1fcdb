using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Slipway.Core.Ports;

/// <summary>
/// Computes the checksum that a watch reports, over a set of named texts in any order. It stores only hashes, because a text may be secret.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WatchChecksum
{
    private readonly Dictionary<string, UInt128> _parts = [];
    private UInt128 _sum;

    /// <param name="content">The part's text; null to remove the part.</param>
    public void Set(string name, string? content)
    {
        _sum ^= _parts.Remove(name, out var old) ? old : 0;
        if (content is not null)
        {
            _sum ^= _parts[name] = BitConverter.ToUInt128(SHA256.HashData(Encoding.UTF8.GetBytes($"{name}\n{content}")));
        }
    }

    public override string ToString() => _sum.ToString("x", CultureInfo.InvariantCulture);
}
