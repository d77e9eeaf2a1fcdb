using System.Globalization;

namespace Slipway.Core.Observing;

/// <summary>The file system on one of a node's data disks.</summary>
/// <param name="Name">The disk's name under <c>disks</c> in the spec.</param>
internal sealed record DiskSpace(string Name, long SizeBytes, long FreeBytes)
{
    internal double FreeShare => (double)FreeBytes / SizeBytes;

    /// <summary>The free space as text, such as <c>812 GB (42%)</c>.</summary>
    internal string FreeText => string.Create(CultureInfo.InvariantCulture, $"{FreeBytes / 1e9:0} GB ({Math.Floor(100 * FreeShare)}%)");
}
