using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;

namespace Slipway.Core.Daemon;

/// <summary>The daemon's plan for a machine in maintenance mode, which waits for <c>slipway approve</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReinstallRequest
{
    /// <summary>The prefix of each warning in <see cref="Plan"/>. The daemon stores these lines, so the prefix must not change.</summary>
    internal const string WarningLabel = "warning: ";

    public required string Node { get; init; }

    public required string Address { get; init; }

    /// <summary>The UUID and serial number that the machine reports.</summary>
    public required string Machine { get; init; }

    /// <summary>Why the install needs an operator's approval.</summary>
    public required string Reason { get; init; }

    /// <summary>Actions, lost data and warnings, a line each.</summary>
    public required IReadOnlyList<string> Plan { get; init; }

    /// <summary>
    /// A hash of the machine's fingerprint. The fingerprint itself is not stored, so that an operator has to read it from the machine's
    /// console.
    /// </summary>
    public required string FingerprintHash { get; init; }

    /// <summary>
    /// A digest of the node, fingerprint, hardware identifiers, machine config and plan. An approval is valid only for this digest.
    /// </summary>
    public required string Digest { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>The ID with which an operator approves exactly this plan and no later one.</summary>
    internal string PlanId => Digest[..Math.Min(Digest.Length, 12)];

    /// <summary>The command that approves it, with a placeholder for the fingerprint.</summary>
    public string ToCommand() => $"{Command}";

    internal AdvisedCommand Command => AdvisedCommand.Approve(Node, PlanId.Length > 0 ? PlanId : null);

    internal static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}

/// <summary>An operator's consent to one <see cref="ReinstallRequest"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReinstallApproval(string Node, string Digest, string By, DateTimeOffset Given)
{
    /// <summary>
    /// How long an approval is valid: long enough for a running repair to finish, and short enough that the operator is still present.
    /// </summary>
    public static TimeSpan Life { get; } = TimeSpan.FromHours(1);

    /// <summary>Set before the daemon's first change, so that a run which fails or is killed needs a new approval.</summary>
    public bool IsUsed { get; init; }

    /// <summary>
    /// True if the approval has expired. An approval dated that far in the future counts as expired too, because the operator's clock may
    /// be ahead of the daemon's.
    /// </summary>
    internal bool HasExpired(DateTimeOffset now) => (now - Given).Duration() >= Life;

    internal bool Allows(ReinstallRequest request, DateTimeOffset now) =>
        Node == request.Node && Digest == request.Digest && !IsUsed && !HasExpired(now);
}
