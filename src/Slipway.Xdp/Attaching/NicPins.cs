using Slipway.Xdp.Chaining;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// The pinned objects of one interface: the XDP link, the tcx link, and the maps that chain the filter to another application's XDP
/// program.
/// </summary>
internal sealed class NicPins(string path)
{
    private const string XdpPin = "xdp";
    private const string TcxPin = "tcx";

    public string Path { get; } = path;

    public NextProgramPins Next { get; } = new(path);

    /// <summary>
    /// Opens the pinned link for a hook, or returns null. Driver and generic mode share one pin. The pin of a defunct link is deleted.
    /// </summary>
    public FilterLink? Open(AttachPlace place) => FilterLink.Open(PinOf(place));

    public void Keep(FilterLink link, AttachPlace place)
    {
        Directory.CreateDirectory(Path);
        PinFile.Make(link.Handle, PinOf(place));
    }

    /// <summary>
    /// Detaches the filter from a hook. The link is detached explicitly, because the kernel frees an unpinned link only after a delay.
    /// </summary>
    public bool Drop(AttachPlace place)
    {
        using var link = Open(place);
        if (link is null)
        {
            return false;
        }

        link.Detach();
        File.Delete(PinOf(place));
        return true;
    }

    /// <summary>
    /// Returns true if these pins belong to the interface: one of the links is attached to it, or its XDP program uses a map pinned here.
    /// </summary>
    public bool IsOf(Nic nic)
    {
        using var xdp = Open(AttachPlace.Driver);
        using var tcx = Open(AttachPlace.Tcx);
        return xdp?.IsOn(nic) == true || tcx?.IsOn(nic) == true || IsFollowed(nic);
    }

    /// <summary>Returns true if a filter pinned in this folder is attached to any interface in any network namespace.</summary>
    public bool IsAlive()
    {
        using var xdp = Open(AttachPlace.Driver);
        using var tcx = Open(AttachPlace.Tcx);
        return xdp is not null || tcx is not null || LinkChainer.IsJoined(Next);
    }

    /// <summary>
    /// Detaches the links and deletes the folder. If the filter is chained into another application's link, remove it from that link first.
    /// </summary>
    public void Clear()
    {
        if (!Directory.Exists(Path))
        {
            return;
        }

        Drop(AttachPlace.Driver);
        Drop(AttachPlace.Tcx);
        Next.DropOthers(null);
        Directory.Delete(Path);
    }

    private bool IsFollowed(Nic nic)
    {
        using var program = nic.Program == 0 ? null : Bpf.OpenProgram(nic.Program);
        using var next = program is null ? null : Next.MapOf(program);
        return next is not null;
    }

    private string PinOf(AttachPlace place) => System.IO.Path.Combine(Path, place == AttachPlace.Tcx ? TcxPin : XdpPin);
}
