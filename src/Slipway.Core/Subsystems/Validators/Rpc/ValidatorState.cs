using System.ComponentModel;

namespace Slipway.Core.Validators;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValidatorState
{
    /// <summary>No validator is running, and none is expected.</summary>
    Absent,

    /// <summary>A validator should be running but is not.</summary>
    Stopped,

    /// <summary>A validator may be running, but it does not respond.</summary>
    Silent,

    Behind,

    CaughtUp,
}
