using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Decodes documents as Talos does before it merges them: a kind or field that it does not know is an error, and so is a value that
/// the field cannot hold.
/// </summary>
internal static class PatchCheck
{
    /// <summary>The release that is asked when nobody names one: the newest of the tables.</summary>
    public static ReleaseVersion Newest { get; } = new(FieldCatalog.Talos.Newest.Major, FieldCatalog.Talos.Newest.Minor, 0);

    /// <param name="file">The name that findings carry.</param>
    public static IReadOnlyList<Diagnostic> Check(string file, IReadOnlyList<ConfigDocument> documents, ReleaseVersion talos)
    {
        var found = new List<Diagnostic>();
        var context = new ValidationContext(file, documents, talos, found);
        KnownKindsRule.Check(context);
        KnownFieldsRule.Check(context);
        return found;
    }
}
