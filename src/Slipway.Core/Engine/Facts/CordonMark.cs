using System.ComponentModel;

namespace Slipway.Core.Draining;

/// <summary>
/// The annotation that marks a Node as cordoned by Slipway. It is set and removed in the same API patch as the cordon, so a node that
/// someone else cordoned never has it, and Slipway never uncordons that node.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CordonMark
{
    public const string Annotation = "slipway.dev/cordoned";
}
