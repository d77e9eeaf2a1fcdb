namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>A kernel with what XDP and its tools need.</summary>
internal sealed class KernelVersionCheck : NodeCheck
{
    private const string Release = "/proc/sys/kernel/osrelease";

    /// <summary>Multi-buffer XDP (frags) came with Linux 5.18, the netdev family that tells a driver's XDP features with 6.3.</summary>
    private static readonly Version Least = new(5, 18);

    private static readonly Version Wanted = new(6, 3);

    public override string Id => "kernel.version";

    public override string Why => "XDP with jumbo frames needs 5.18; querying a driver's XDP features needs 6.3";

    public override IEnumerable<string> Files(NodeSubject subject) => [Release];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        const string expected = "6.3 or newer";
        const string fix = "upgrade Talos: every version from 1.10 has a newer kernel";
        if (subject.File(Release) is not { Text: { } release })
        {
            yield return Unread(Release, subject.File(Release), () => Fail(expected, "no kernel release", fix));
        }
        else
        {
            var number = new string([.. release.TakeWhile(letter => char.IsAsciiDigit(letter) || letter == '.')]).Trim('.');
            yield return !Version.TryParse(number, out var version) ? Warn(expected, release, "unknown release format")
            : version < Least ? Fail(expected, release, fix)
            : Result(version >= Wanted, expected, release, fix, otherwise: CheckOutcome.Warn);
        }
    }
}
