namespace Slipway.MachineConfig.Schema;

/// <summary>
/// How Talos' merge (pkg/machinery/config/merge/merge.go) treats a value. The merge works on decoded Go structs, where an absent field
/// equals a zero value, so what a patch can express depends on the Go type.
/// </summary>
internal enum MergeForm
{
    /// <summary>A string. An empty string in a patch never overrides the existing value.</summary>
    Text,

    /// <summary>An integer. Zero in a patch never overrides the existing value.</summary>
    Integer,

    /// <summary>A number that may be written in other ways, such as a size with a unit. Zero never overrides.</summary>
    Amount,

    /// <summary>A zero duration never overrides.</summary>
    Duration,

    /// <summary>A boolean. The patch always overrides the existing value, because an omitted boolean decodes to false.</summary>
    Boolean,

    /// <summary>An enumeration. Its first name is the zero value, which never overrides the existing value.</summary>
    Enumeration,

    /// <summary>Bytes written as text; any value in the patch replaces the existing value.</summary>
    Bytes,

    /// <summary>Merged by URL component; components that the patch omits are kept.</summary>
    Url,

    /// <summary>
    /// Always overrides, even when the patch omits the field. Talos' Merge methods for sizes and CEL expressions behave this way.
    /// </summary>
    Always,

    /// <summary>Cannot be merged: Talos reports an error when both the config and the patch have a value.</summary>
    Fixed,

    /// <summary>An untyped value; the config and the patch must use the same type.</summary>
    Any,

    /// <summary>Merged key by key.</summary>
    Map,

    /// <summary>The patch's elements are appended to the existing elements, including duplicates.</summary>
    List,

    /// <summary>Elements with equal keys are merged, others appended.</summary>
    KeyedMerge,

    /// <summary>Elements with equal keys are replaced, others appended.</summary>
    KeyedSwap,

    /// <summary>Extra arguments: the value of each key in the patch replaces the existing value as a whole.</summary>
    Arguments,

    /// <summary>A base64 certificate and key. An omitted field decodes to empty bytes, which replace the existing value.</summary>
    Pem,

    /// <summary>Merged field by field.</summary>
    Struct,

    /// <summary>Not in the type table: maps merge by key, lists are appended, and other values are replaced.</summary>
    Unknown,
}
