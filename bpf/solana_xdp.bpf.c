// SPDX-License-Identifier: GPL-2.0
/*
 * A packet filter for the ports of a Solana validator, which runs before the network stack. README.md describes its rules, and
 * solana_xdp.h is its interface to the loader. This file has one entry point for each attach mode.
 */
#include "outcome.h"

/* TCX_NEXT and TCX_DROP of the kernel's uapi, which older headers lack. */
#define TCX_NEXT_VERDICT (-1)
#define TCX_DROP_VERDICT 2

#define UNREADABLE make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_IP)

OUT_OF_LINE __u32 classify_in_place(struct xdp_md *ctx)
{
	struct packet p = LINEAR_PART(ctx);

	return classify(&p, active_policy(&slw_config));
}

OUT_OF_LINE __u32 classify_copy(struct xdp_md *ctx, __u32 length)
{
	struct packet p;

	return open_copy(&p, ctx, COPY_OF_XDP, length) ? classify(&p, active_policy(&slw_config)) : UNREADABLE;
}

static __always_inline __u32 classify_split(struct xdp_md *ctx, const struct slw_policy *policy, __u32 length)
{
	struct packet p;
	__u32 finding;

	if (unlikely(!copy_head_of_split(&p, ctx, length)))
		return UNREADABLE;
	finding = classify_fast(&p, policy);
	return likely(finding < NEEDS_FULL_PATH) ? finding : classify_copy(ctx, length);
}

OUT_OF_LINE int sample_frame(struct xdp_md *ctx, int verdict, __u32 finding, __u32 length)
{
	emit_sample(ctx, COPY_OF_XDP, length, verdict, finding, ctx->ingress_ifindex);
	return 0;
}

static __always_inline void record_drop(struct xdp_md *ctx, const struct slw_config *config, enum slw_verdict verdict,
					__u32 finding, __u32 length)
{
	__u64 nth = count(verdict == SLW_WOULD_DROP, finding, 1, length);

	trace(slw_load, verdict, finding);
	if (unlikely(is_sampled(config, nth, 1)))
		sample_frame(ctx, verdict, finding, length);
}

/* Hands the packet to the chained XDP program, such as Cilium's. Without one, the tail call falls through to XDP_PASS. */
static __always_inline int run_next(struct xdp_md *ctx, void *next, __u64 load_flags)
{
	if (!(load_flags & SLW_LOAD_WITHOUT_NEXT))
		bpf_tail_call(ctx, next, 0);
	return XDP_PASS;
}

static __always_inline int pass(struct xdp_md *ctx, void *next, const struct slw_policy *policy, __u32 finding, __u32 length)
{
	__u64 load_flags;

	count(SLW_COUNTED_DONE, finding, 1, length);
	if (unlikely(READ(policy->marks)) && is_marked(finding))
		mark(ctx, finding, READ(policy->marks));
	load_flags = slw_load;
	trace(load_flags, SLW_PASS, finding);
	return run_next(ctx, next, load_flags);
}

static __always_inline int filter_frame(struct xdp_md *ctx, void *next, void *cpumap)
{
	struct packet p = LINEAR_PART(ctx);
	const struct slw_config *config = get_config();
	const struct slw_policy *policy;
	__u32 finding;

	if (unlikely(READ(config->mode) - SLW_MODE_OBSERVE > SLW_MODE_ENFORCE - SLW_MODE_OBSERVE))
		return run_next(ctx, next, slw_load);
	p.config = config;
	policy = active_policy(config);
	SPILL(rules, policy);
	SPILL(length, (__u32)(p.end - p.data));
	finding = classify_fast(&p, policy);
	if (likely(!is_drop(finding)))
		return pass(ctx, next, rules, finding, length);
	if (unlikely(finding >= NEEDS_FULL_PATH)) {
		__u32 full_length = finding == MAY_BE_SPLIT ? bpf_xdp_get_buff_len(ctx) : length;

		finding = full_length == length ? classify_in_place(ctx) : classify_split(ctx, rules, full_length);
		length = full_length;
		if (!is_drop(finding))
			return pass(ctx, next, rules, finding, length);
	}
	/* Loading the pointer again frees its register while the rules run. */
	config = get_config();
	if (!is_enforced(config, finding)) {
		record_drop(ctx, config, SLW_WOULD_DROP, finding, length);
		return run_next(ctx, next, slw_load);
	}
	if (may_quarantine(rules, finding) && quarantine(ctx, rules, cpumap) == XDP_REDIRECT) {
		finding += FINDING(SLW_QUARANTINE_SOURCE - SLW_SOURCE_LIMIT, 0, 0);
		record_drop(ctx, config, SLW_QUARANTINE, finding, length);
		return XDP_REDIRECT;
	}
	record_drop(ctx, config, SLW_DROP, finding, length);
	return XDP_DROP;
}

#define ENTRY(name, sections, variant)                                              \
	SEC(sections) int name(struct xdp_md *ctx)                                  \
	{                                                                           \
		return filter_frame(ctx, &slw_next_##variant, &slw_quar_##variant); \
	}

ENTRY(slw_xdp_frags, "xdp.frags", frags)
ENTRY(slw_xdp_plain, "xdp", plain)
ENTRY(slw_xdp_frags0, "xdp.frags", frags0)
ENTRY(slw_xdp_plain0, "xdp", plain0)

/*
 * Classifies a copy, because pulling headers into the linear part would reallocate the buffer. Returns the finding in the low 32
 * bits, and the number of joined datagrams, if the rules counted them, in the high 32 bits.
 */
OUT_OF_LINE __u64 classify_copy_of_skb(struct __sk_buff *skb)
{
	struct packet p;
	__u32 finding;

	if (!copy_head(&p, skb, COPY_OF_SKB, skb->len))
		return UNREADABLE;
	finding = classify(&p, active_policy(&slw_config));
	return (__u64)p.datagrams << 32 | finding;
}

OUT_OF_LINE __u32 classify_skb_in_place(struct __sk_buff *skb)
{
	struct packet p = LINEAR_PART(skb);

	return classify(&p, active_policy(&slw_config));
}

OUT_OF_LINE int sample_skb(struct __sk_buff *skb, int verdict, __u32 finding)
{
	emit_sample(skb, COPY_OF_SKB, skb->len, verdict, finding, skb->ifindex);
	return 0;
}

/* Applies the same rules at tc, when another program has the XDP slot. There is no quarantine here: only XDP has cpumaps. */
SEC("tc")
int slw_tcx(struct __sk_buff *skb)
{
	__u64 mode = READ(slw_config.mode), nth;
	const struct packet linear = LINEAR_PART(skb);
	__u32 finding, packets = 1;
	int verdict = SLW_PASS;

	if (mode != SLW_MODE_OBSERVE && mode != SLW_MODE_ENFORCE)
		return TCX_NEXT_VERDICT;
	if (!skb->gso_size && distance(linear.data, linear.end) == skb->len) {
		finding = classify_skb_in_place(skb);
	} else {
		__u64 result = classify_copy_of_skb(skb);

		finding = result;
		/* A packet that a hypervisor has joined has a gso_size, but no gso_segs. */
		packets = result >> 32 ?: skb->gso_segs ?: 1;
	}
	if (is_drop(finding))
		verdict = is_enforced(&slw_config, finding) ? SLW_DROP : SLW_WOULD_DROP;
	nth = count(verdict == SLW_WOULD_DROP, finding, packets, skb->len);
	trace(slw_load, verdict, finding);
	if (is_drop(finding) && is_sampled(&slw_config, nth, packets))
		sample_skb(skb, verdict, finding);
	return verdict == SLW_DROP ? TCX_DROP_VERDICT : TCX_NEXT_VERDICT;
}

/* Records the agent's heartbeat. The filter's clock is jiffies, which user space cannot read, so the agent runs this program. */
SEC("syscall")
int slw_beat(void *ctx)
{
	slw_config.heartbeat = bpf_jiffies64();
	return 0;
}

/* The kernel requires a license declaration. None of the helpers used here is GPL-only. */
char _license[] SEC("license") = "GPL";
