using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Checks that documents decode as Talos requires before a merge. An unknown kind, an unknown field or a value that does not fit its field
/// is an error.
/// </summary>
internal static class PatchCheck
{
    /// <summary>The newest Talos release in the schema tables, used when the caller specifies no version.</summary>
    public static ReleaseVersion Newest { get; } = new(FieldCatalog.Talos.Newest.Major, FieldCatalog.Talos.Newest.Minor, 0);

    /// <param name="file">The file name to use in findings.</param>
    public static IReadOnlyList<Diagnostic> Check(string file, IReadOnlyList<ConfigDocument> documents, ReleaseVersion talos)
    {
        var found = new List<Diagnostic>();
        var context = new ValidationContext(file, documents, talos, found);
        KnownKindsRule.Check(context);
        KnownFieldsRule.Check(context);
        return found;
    }
}
