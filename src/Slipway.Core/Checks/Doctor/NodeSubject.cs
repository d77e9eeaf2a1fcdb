using System.ComponentModel;
using System.Runtime.CompilerServices;
using Slipway.Core.Filter;
using Slipway.Core.Installers;

namespace Slipway.Core.Doctor;

/// <summary>
/// One node as a check sees it: what is wanted of it and what was seen. Checks are functions of this and of nothing else.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeSubject
{
    /// <summary>Keyed by the config, because a 'with' copy would keep an instance field even when it replaces the observation.</summary>
    private static readonly ConditionalWeakTable<Sensitive, NodeIntent> s_liveIntents = [];

    /// <summary>Null when nodes are looked at without a spec.</summary>
    public ClusterSpec? Spec { get; init; }

    /// <summary>The node's part of the spec; without a spec only its name and address mean something.</summary>
    public required NodeSpec Node { get; init; }

    public required NodeIntent Intent { get; init; }

    public required NodeObservation Seen { get; init; }

    public NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    public required CheckStages Stage { get; init; }

    /// <summary>Number of differences from the desired config; null when no spec to compare with.</summary>
    public int? ConfigChanges { get; init; }

    /// <summary>Runs a validator, or the RPC node beside one. Without a spec the label tells that a run gave the node.</summary>
    public bool IsValidator =>
        Spec is null
            ? Intent.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
            : ValidatorNodes.Contains(Node);

    /// <summary>Slipway's filter shall run here: it guards validators.</summary>
    public bool WantsFilter =>
        Spec is null ? Intent.ExtensionServices.Contains(FilterExtension.Name) : Spec.Xdp.Mode != FilterMode.Off && IsValidator;

    /// <summary>Somebody wants the NIC's XDP hook: the filter, the validator itself, or Cilium.</summary>
    public bool WantsXdp =>
        WantsFilter || ClientUsesXdp || Spec?.Cilium.Acceleration is AccelerationProfile.Native or AccelerationProfile.BestEffort;

    /// <summary>Somebody wants it who does not run without it.</summary>
    public bool NeedsXdp => ClientUsesXdp || Spec?.Cilium.Acceleration == AccelerationProfile.Native;

    /// <summary>The node does its work, and is looked at as a whole.</summary>
    public bool Runs => (Stage & CheckStages.Running) != 0;

    /// <summary>Null when there is no spec.</summary>
    public ReleaseVersion? WantedTalos => Spec?.TalosOf(Node);

    /// <summary>The MTU that the node's network is to have; null when nobody says.</summary>
    public int? WantedMtu => Intent.Links.GetValueOrDefault(MainLink?.Name ?? "")?.Mtu ?? Node.Interface?.Mtu ?? Spec?.Network.Mtu;

    /// <summary>
    /// The link that the node's traffic uses: the one that the spec names, else the one with the node's address, else the first
    /// physical one that is up.
    /// </summary>
    public LinkObservation? MainLink =>
        Find(Node.Interface)
        ?? Seen.Links.FirstOrDefault(link => link.Addresses.Any(address => address.Split('/')[0] == Node.Address))
        ?? Seen.Links.FirstOrDefault(link => link is { IsPhysical: true, Up: true });

    /// <summary>The main link and all that lies beneath it: the parent of a VLAN, the members of a bond or bridge.</summary>
    public IReadOnlyList<LinkObservation> Hops => WithLower(MainLink);

    /// <summary>The same for the link of the cluster's own traffic, where that is known.</summary>
    internal IReadOnlyList<LinkObservation> ClusterHops =>
        WithLower(Find(Node.PrivateInterface) ?? Seen.Links.FirstOrDefault(link => link.Name == Intent.Network?.ClusterLink?.Name));

    /// <summary>The NICs at the bottom of <see cref="Hops"/>.</summary>
    public IReadOnlyList<LinkObservation> Nics => [.. Hops.Where(link => link.IsPhysical)];

    /// <summary>The NICs of all the node's networks, with those of bonds and VLANs that the spec has yet to create.</summary>
    internal IEnumerable<LinkObservation> UsedNics =>
        Hops.Union(ClusterHops).Union(Seen.Links.Where(IsInSpec)).Where(link => link.IsPhysical);

    /// <summary>The node's current machine config, parsed on first use; null if the node has none or it could not be read.</summary>
    internal NodeIntent? LiveIntent =>
        Seen.Config is { } config ? s_liveIntents.GetValue(config, live => NodeIntentReader.Read(live.Reveal())) : null;

    /// <summary>The image that the node shall run; null when there is no spec.</summary>
    internal NodeImage? Image => Spec is null ? null : NodeImage.Select(Spec, Node);

    /// <summary>The wanted config has a disk key that Talos creates only with Secure Boot.</summary>
    internal bool EncryptionNeedsSecureBoot { get; init; }

    /// <summary>False for a machine that has Talos on a disk. It keeps that system, and must be able to join its cluster again.</summary>
    internal bool GetsInstalled => !Runs && !Seen.Disks.Any(disk => disk.IsSystemDisk);

    private bool ClientUsesXdp => Node.Client is ValidatorClient.AgaveXdp or ValidatorClient.Firedancer;

    public FileContent File(string path) => Detail.Files.TryGetValue(path, out var content) ? content : FileContent.NotAsked;

    /// <summary>Null when the folder is not there.</summary>
    public IReadOnlyList<string>? Folder(string path) => Detail.Folders.GetValueOrDefault(path);

    /// <summary>The verdict on a file that gives no text: <paramref name="absent"/> if it is not there, else unknown.</summary>
    internal Verdict Unread(string path, Verdict absent) =>
        File(path).IsAbsent ? absent : Verdict.Unknown($"{path}: {File(path).Problem}", absent.Subject);

    /// <summary>Chooses between two wordings of a fix, because most of Slipway's commands require a spec.</summary>
    internal string ChooseFix(string withSpec, string withoutSpec) => Spec is null ? withoutSpec : withSpec;

    /// <summary>Returns the fix for whatever the node lacks because it did not boot the spec's image; null if it may have.</summary>
    internal string? SuggestWantedImage()
    {
        if (Image is not { } image || Seen is not { Talos: { } talos, Boot: { } boot })
        {
            return null;
        }

        var cause = $"the node booted another image than {image.Name}";
        if (talos > image.Talos)
        {
            return $"{cause}, with Talos {talos}; 'slipway status' says how to update the spec";
        }

        var lacksExtension = image.Extensions.Except(boot.Extensions.Select(extension => extension.Name)).Any();
        return talos != image.Talos || lacksExtension ? $"{cause}; run 'slipway up'" : null;
    }

    /// <summary>Returns the command that starts or restarts a service. Slipway's own command requires a spec.</summary>
    internal string SuggestServiceCommand(string service, string action) =>
        Spec is null ? $"talosctl -n {Node.Address} service {service} {action}" : $"slipway service {Node.Name} --{action} {service}";

    /// <summary>The command that shows the log of Talos' controllers.</summary>
    internal string ControllerLogCommand => $"talosctl -n {Node.Address} logs controller-runtime";

    /// <summary>Returns the command that reboots the node. Slipway's own command requires a spec.</summary>
    internal string SuggestReboot() => Spec is null ? $"talosctl -n {Node.Address} reboot" : $"slipway reboot {Node.Name}";

    /// <summary>The link that has an interface's addresses. The name of a VLAN depends on the form of the config.</summary>
    private LinkObservation? Find(InterfaceSpec? wanted) =>
        Seen.Links.FirstOrDefault(link =>
            wanted?.Vlan is { } vlan
                ? link.Name == DeclaredNetwork.VlanName(wanted.Name, vlan.Id, classic: true)
                    || link.Name == DeclaredNetwork.VlanName(wanted.Name, vlan.Id, classic: false)
                : link.Name == wanted?.Name
        );

    private bool IsInSpec(LinkObservation link) =>
        Node.Interfaces.Any(wanted => wanted.Name == link.Name || wanted.Bond?.Members.Any(link.Is) == true);

    private List<LinkObservation> WithLower(LinkObservation? top)
    {
        List<LinkObservation> hops = top is null ? [] : [top];
        for (var i = 0; i < hops.Count; i++)
        {
            hops.AddRange([.. Seen.Links.Where(hops[i].RestsOn).Except(hops)]);
        }

        return hops;
    }

    /// <summary>Judges each of <see cref="Nics"/>.</summary>
    internal IEnumerable<Verdict> PerNic(Func<NodeSubject, LinkObservation, Verdict> judge) =>
        Nics.Select(nic => judge(this, nic)).DefaultIfEmpty(Verdict.NotApplicable("the node's traffic uses no physical link"));
}
