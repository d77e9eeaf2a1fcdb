using System.ComponentModel;

namespace Slipway.Core.Validators;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValidatorState
{
    /// <summary>None runs, and none is meant to.</summary>
    Absent,

    /// <summary>One is meant to run and does not.</summary>
    Stopped,

    /// <summary>One may run, and nothing is known of it.</summary>
    Silent,

    Behind,

    CaughtUp,
}
