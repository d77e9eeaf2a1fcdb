namespace Slipway.Xdp.Loading;

/// <summary>Features that the filter can run without; the numbers are those of <c>enum slw_load_flag</c> in bpf/solana_xdp.h.</summary>
[Flags]
public enum OptionalFeatures
{
    None = 0,

    /// <summary>Marks packets with metadata for later programs (bpf_xdp_adjust_meta).</summary>
    Metadata = 2,

    /// <summary>Copies a part of the dropped packets to the agent (bpf_ringbuf_reserve).</summary>
    Samples = 4,

    /// <summary>Redirects packets of unknown senders that exceed their rate limit to another CPU (bpf_redirect_map to a cpumap).</summary>
    Quarantine = 8,

    All = Metadata | Samples | Quarantine,
}
