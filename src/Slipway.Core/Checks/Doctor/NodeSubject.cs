using System.ComponentModel;
using System.Runtime.CompilerServices;
using Slipway.Core.Filter;
using Slipway.Core.Installers;

namespace Slipway.Core.Doctor;

/// <summary>The desired and the observed state of one node. This is the only input of a check.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeSubject
{
    /// <summary>
    /// The cache of parsed configs for <see cref="LiveIntent"/>. It is not an instance field, because a 'with' copy would keep the cached
    /// value even when it replaces the observation.
    /// </summary>
    private static readonly ConditionalWeakTable<Sensitive, NodeIntent> s_liveIntents = [];

    /// <summary>The spec; null if the node is checked without one.</summary>
    public ClusterSpec? Spec { get; init; }

    /// <summary>The node's entry in the spec. Without a spec, only its name and address are meaningful.</summary>
    public required NodeSpec Node { get; init; }

    public required NodeIntent Intent { get; init; }

    public required NodeObservation Seen { get; init; }

    public NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    public required CheckStages Stage { get; init; }

    internal SecretPlaces SecretPlaces { get; init; } = SecretPlaces.None;

    /// <summary>The number of differences from the desired config; null if there is no spec to compare with.</summary>
    public int? ConfigChanges { get; init; }

    /// <summary>
    /// True if the node runs a validator, or the RPC node that accompanies a validator. Without a spec, this is read from the node label
    /// that Slipway sets.
    /// </summary>
    public bool IsValidator =>
        Spec is null
            ? Intent.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
            : ValidatorNodes.Contains(Node);

    /// <summary>True if Slipway's XDP filter should run on this node. The filter protects only validator nodes.</summary>
    public bool WantsFilter =>
        Spec is null ? Intent.ExtensionServices.Contains(FilterExtension.Name) : Spec.Xdp.Mode != FilterMode.Off && IsValidator;

    /// <summary>True if the filter, the validator client or Cilium wants the NIC's XDP hook.</summary>
    public bool WantsXdp =>
        WantsFilter || ClientUsesXdp || Spec?.Cilium.Acceleration is AccelerationProfile.Native or AccelerationProfile.BestEffort;

    /// <summary>True if the validator client or Cilium cannot run without the XDP hook.</summary>
    public bool NeedsXdp => ClientUsesXdp || Spec?.Cilium.Acceleration == AccelerationProfile.Native;

    /// <summary>True if the node is in service, so that all checks of a running node apply.</summary>
    public bool Runs => (Stage & CheckStages.Running) != 0;

    /// <summary>The Talos version in the spec; null without a spec.</summary>
    public ReleaseVersion? WantedTalos => Spec?.TalosOf(Node);

    /// <summary>The desired MTU of the node's network; null if neither the config nor the spec sets it.</summary>
    public int? WantedMtu => Intent.Links.GetValueOrDefault(MainLink?.Name ?? "")?.Mtu ?? Node.Interface?.Mtu ?? Spec?.Network.Mtu;

    /// <summary>
    /// The link that the node's traffic uses: the one that the spec names, else the one with the node's address, else the first
    /// physical one that is up.
    /// </summary>
    public LinkObservation? MainLink =>
        Find(Node.Interface)
        ?? Seen.Links.FirstOrDefault(link => link.Addresses.Any(address => address.Split('/')[0] == Node.Address))
        ?? Seen.Links.FirstOrDefault(link => link is { IsPhysical: true, Up: true });

    /// <summary>The main link and its underlying links: the parent of a VLAN, and the members of a bond or bridge.</summary>
    public IReadOnlyList<LinkObservation> Hops => WithLower(MainLink);

    /// <summary>The link for cluster traffic and its underlying links, if that link is known.</summary>
    internal IReadOnlyList<LinkObservation> ClusterHops =>
        WithLower(Find(Node.PrivateInterface) ?? Seen.Links.FirstOrDefault(link => link.Name == Intent.Network?.ClusterLink?.Name));

    /// <summary>The physical NICs among <see cref="Hops"/>.</summary>
    public IReadOnlyList<LinkObservation> Nics => [.. Hops.Where(link => link.IsPhysical)];

    /// <summary>
    /// The NICs of all the node's networks, including the NICs of bonds and VLANs that are in the spec but do not exist yet.
    /// </summary>
    internal IEnumerable<LinkObservation> UsedNics =>
        Hops.Union(ClusterHops).Union(Seen.Links.Where(IsInSpec)).Where(link => link.IsPhysical);

    /// <summary>The node's current machine config, parsed on first use; null if the node has none or it could not be read.</summary>
    internal NodeIntent? LiveIntent =>
        Seen.Config is { } config ? s_liveIntents.GetValue(config, live => NodeIntentReader.Read(live.Reveal())) : null;

    /// <summary>The image that the node should run; null without a spec.</summary>
    internal NodeImage? Image => Spec is null ? null : NodeImage.Select(Spec, Node);

    /// <summary>True if the desired config has a disk encryption key that Talos creates only with Secure Boot.</summary>
    internal bool EncryptionNeedsSecureBoot { get; init; }

    /// <summary>
    /// True if the run installs Talos on the machine. False if the machine already has Talos on a disk, because it then keeps that
    /// installation.
    /// </summary>
    internal bool GetsInstalled => !Runs && !Seen.Disks.Any(disk => disk.IsSystemDisk);

    private bool ClientUsesXdp => Node.Client is ValidatorClient.AgaveXdp or ValidatorClient.Firedancer;

    public FileContent File(string path) => Detail.Files.TryGetValue(path, out var content) ? content : FileContent.NotAsked;

    /// <summary>Returns the entries of a folder; null if the folder does not exist.</summary>
    public IReadOnlyList<string>? Folder(string path) => Detail.Folders.GetValueOrDefault(path);

    /// <summary>
    /// Returns the verdict for a file that could not be read: <paramref name="absent"/> if the file does not exist, otherwise an unknown
    /// verdict.
    /// </summary>
    internal Verdict Unread(string path, Verdict absent) =>
        File(path).IsAbsent ? absent : Verdict.Unknown($"{path}: {File(path).Problem}", absent.Subject);

    /// <summary>Chooses between two wordings of a fix, because most of Slipway's commands require a spec.</summary>
    internal string ChooseFix(string withSpec, string withoutSpec) => Spec is null ? withoutSpec : withSpec;

    /// <summary>
    /// Returns the fix for a problem caused by the node not running the spec's image; null if the node may be running that image.
    /// </summary>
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

    /// <summary>
    /// Finds the link that carries the addresses of an interface in the spec. Both names of a VLAN are tried, because its name depends on
    /// the config format.
    /// </summary>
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

    /// <summary>Runs a check for each of <see cref="Nics"/>.</summary>
    internal IEnumerable<Verdict> PerNic(Func<NodeSubject, LinkObservation, Verdict> judge) =>
        Nics.Select(nic => judge(this, nic)).DefaultIfEmpty(Verdict.NotApplicable("the node's traffic uses no physical link"));
}
