namespace Slipway.Core.Configs;

/// <summary>
/// Handles the settings that a node has by default: a generated hostname, DHCP and the default MTU. An imported spec sets them explicitly.
/// That alone does not justify sending a config, so they reach the node with its next change.
/// </summary>
internal static class ImplicitSettings
{
    /// <summary>
    /// The largest MTU that is treated as a link's default. A larger MTU may be left over from a previous config, and would be lost at the
    /// next boot.
    /// </summary>
    private const int MaxMtu = 1500;

    /// <summary>True for a change of the links or the hostname. Any other change makes the costly full comparison unnecessary.</summary>
    public static bool MayInclude(ConfigChange change) =>
        NetworkChanges.Touches(change) || change.Document == "HostnameConfig" || ConfigPaths.IsBelow(change.Path, "machine.network");

    /// <summary>True if the wanted config only spells out settings that are already in effect on the node.</summary>
    public static bool AreOnlyDifference(NodeObservation seen, string live, string wanted)
    {
        var described = DescribeLinks(seen, live, wanted);
        return ConfigDiff.Between(described, wanted).Count == 0 || Hostnames.IsOnlyFixed(seen, described, wanted);
    }

    /// <summary>Rewrites the links of the live config in the form of the wanted one, without changing their effective settings.</summary>
    public static string DescribeLinks(NodeObservation seen, string live, string wanted)
    {
        var editor = new LinkEditor(live, seen);
        var wantedDocuments = MachineConfigText.ReadShared(wanted);
        foreach (var link in NodeNetworkReader.Read(wantedDocuments, address: "").Links)
        {
            if (link.Mtu is not { } mtu || mtu != FindMtu(seen, editor.Original, link.Name))
            {
                continue;
            }

            var document = LinkEditor.FindLinkDocument(wantedDocuments, link.Name);
            editor.SetMtu(link.Name, mtu, useDocument: document is not null);
            if (Scalars.IsTrue(document?.Find("up")))
            {
                editor.SetUpByDefault(link.Name);
            }
        }

        return editor.Write();
    }

    /// <summary>Returns the MTU that a link has now and after a reboot; null if that is unknown.</summary>
    public static int? FindMtu(NodeObservation seen, NodeNetwork configured, string name) =>
        configured.MtuOf(name) ?? seen.Links.FirstOrDefault(link => link.Name == name && link.Mtu <= MaxMtu)?.Mtu;
}
