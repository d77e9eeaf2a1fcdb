using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Converts a talhelper or topf file to a spec. The result may have decrypted values anywhere, so import through
/// <see cref="EncryptedValueTracer"/>.
/// </summary>
/// <param name="FileName">The file name to show in findings.</param>
internal sealed record ToolConversion(string FileName, string Text, IToolFolder Folder, SopsReader? Sops)
{
    /// <summary>
    /// True to move the interface settings and component images from the patches to the spec; false to leave them in the patches.
    /// </summary>
    public bool MovesOptionalSettings { get; init; } = true;

    /// <inheritdoc cref="ImportOutput.Marks"/>
    public IReadOnlyDictionary<string, string> Marks { get; init; } = new Dictionary<string, string>();

    /// <param name="substitutes">Values to use instead of encrypted variables; null leaves a variable undefined.</param>
    public (ImportedSpec Spec, TalhelperVariables? Variables) Run(Dictionary<string, string?> substitutes)
    {
        var root = Load(Text);
        var isTopf = root?.Find("clusterEndpoint") is not null;
        if (!isTopf && root?.Find("clusterName") is null)
        {
            throw new BadInputException([
                Diagnostic.ForFile(
                    FileName,
                    "this is neither a talhelper nor a topf config file",
                    "clusterName and nodes, or clusterEndpoint and nodes"
                ),
            ]);
        }

        var draft = new ToolDraft(Folder, hasVariables: !isTopf, Sops, substitutes, new() { Marks = Marks });
        var read = new TrackedYamlMap(isTopf ? root : Load(draft.Expand(Text)), "");
        var spec = isTopf ? TopfSpec.Read(read, draft) : TalhelperSpec.Read(read, draft);
        ToolNetwork.ReportPlugins(spec, isTopf ? null : read.Map("cniConfig").Text("name"), draft);
        draft.LeaveOutRest(read);
        draft.NoteLeftPlain(spec.Find("secrets").TextOrNothing());
        ToolVersions.KeepConfigFormat(spec);
        ToolNetwork.Complete(spec, draft);
        var patches = new ToolPatches(spec, draft);
        if (MovesOptionalSettings)
        {
            ToolInterface.MoveIntoSpec(spec, patches, draft.Output);
            ToolVersions.RemovePins(spec, patches, draft.Output);
        }

        ToolInstall.RemoveFromPatches(spec, patches, draft.Output);
        patches.Save();
        return (draft.Output.ToSpec(YamlOutput.Write(ImportedImage.ShareInstaller(spec))), draft.Variables);
    }

    /// <summary>Parses the text; returns null unless it is exactly one YAML mapping.</summary>
    private YamlMappingNode? Load(string text)
    {
        var findings = new List<Diagnostic>();
        var roots = MachineConfigText.Roots(FileName, text, findings);
        if (findings.Count > 0)
        {
            throw new BadInputException(findings);
        }

        return roots is [YamlMappingNode map] ? map : null;
    }
}
