/* SPDX-License-Identifier: GPL-2.0 */
/* Acts on a finding: enforcement, counters, samples, marks and quarantine. See "Drops" and "Marks, samples" in README.md. */
#ifndef SLIPWAY_OUTCOME_H
#define SLIPWAY_OUTCOME_H

#include "classify.h"

/*
 * Returns true if a packet with this finding is really dropped. Reasons from SLW_REASON_LEARNT on depend on data from the agent,
 * so they are suspended while its heartbeat is stale. A banned sender is never spared.
 */
static __always_inline bool is_enforced(const struct slw_config *config, __u32 finding)
{
	if (unlikely(READ(config->mode) != SLW_MODE_ENFORCE))
		return false;
	if (unlikely(READ(config->spared) >> ENTRY_OF(finding) & 1) && CLASS_OF(finding) != SLW_CLASS_BANNED)
		return false;
	if (likely(bpf_jiffies64() - READ(config->heartbeat) <= READ(config->heartbeat_ticks)))
		return true;
	return !READ(config->heartbeat_ticks) || !is_at_least(finding, SLW_REASON_LEARNT);
}

/* Counts packets, and returns the cell's new total. Sampling uses that total, which saves a random number per drop. */
static __always_inline __u64 count(__u32 entry, __u32 finding, __u32 packets, __u32 length)
{
	struct slw_counters *counters = bpf_map_lookup_elem(&slw_counters, &entry);
	__u32 at = CELL_OF(finding);
	struct slw_cell *cell;

	if (unlikely(!counters) || unlikely(at >= sizeof(*counters) / sizeof(*cell)))
		return 0;
	cell = (struct slw_cell *)counters + at;
	cell->bytes += length;
	return cell->packets += packets;
}

/* Returns true if one of the packets that just raised a counter to nth is due for sampling. */
static __always_inline bool is_sampled(const struct slw_config *config, __u64 nth, __u32 packets)
{
	__u64 sample = READ(config->sample);

	return unlikely(((nth - 1) & (sample - 1)) < packets) && sample && !(slw_load & SLW_LOAD_WITHOUT_SAMPLES);
}

/*
 * Parses the headers again for samples, marks and quarantine. These are rare, and keeping ports and addresses in registers for
 * them would cost every packet more than its rate limit does.
 */
static __always_inline bool reparse_headers(struct packet *p)
{
	__be16 type;

	if (parse_ethernet(p, &type) != UNDECIDED)
		return false;
	p->ipv6 = type == bpf_htons(ETH_P_IPV6);
	if (p->ipv6)
		return p->l3 + sizeof(struct ipv6hdr) <= p->end;
	return type == bpf_htons(ETH_P_IP) && p->l3 + sizeof(struct iphdr) <= p->end;
}

static __always_inline void set_event_flow(struct slw_event *event, const struct packet *p)
{
	const struct iphdr *ip = p->l3;
	const __be16 *ports;

	copy_address(event->source, p, false);
	copy_address(event->destination, p, true);
	event->protocol = p->ipv6 ? ((const struct ipv6hdr *)p->l3)->nexthdr : ip->protocol;
	if ((event->protocol != IPPROTO_TCP && event->protocol != IPPROTO_UDP) ||
	    (!p->ipv6 && ip->frag_off & bpf_htons(IPV4_FRAGMENT_OFFSET_MASK)))
		return;
	ports = p->l3 + (p->ipv6 ? sizeof(struct ipv6hdr) : ip->ihl * 4);
	if ((void *)(ports + 2) > p->end)
		return;
	event->source_port = bpf_ntohs(ports[0]);
	event->destination_port = bpf_ntohs(ports[1]);
}

/* Writes a sample to slw_events. The addresses are parsed from the event's copy of the frame, which is always contiguous. */
static __always_inline void emit_sample(void *ctx, enum view view, __u32 length, int verdict, __u32 finding, __u32 ifindex)
{
	struct slw_event *event = bpf_ringbuf_reserve(&slw_events, sizeof(*event), 0);
	struct packet again = {.view = view};

	if (!event)
		return;
	__builtin_memset(event, 0, sizeof(*event));
	event->ticks = bpf_jiffies64();
	event->ifindex = ifindex;
	event->verdict = verdict;
	event->role = ROLE_OF(finding);
	event->class = CLASS_OF(finding);
	event->reason = REASON_OF(finding);
	event->length = length;
	event->captured = load_bytes(ctx, view, 0, length, event->frame, SLW_EVENT_BYTES);
	again.data = event->frame;
	again.end = event->frame + READ(event->captured);
	if (reparse_headers(&again))
		set_event_flow(event, &again);
	bpf_ringbuf_submit(event, 0);
}

static __always_inline void set_dscp(struct packet *p, __u8 dscp)
{
	struct iphdr *ip = p->l3;
	__u8 *bytes = p->l3;
	__u32 sum;
	__u8 tos;

	if (p->ipv6) {
		bytes[0] = (bytes[0] & 0xf0) | dscp >> 2;
		bytes[1] = (bytes[1] & 0x3f) | dscp << 6;
		return;
	}
	tos = (ip->tos & 3) | dscp << 2;
	/* RFC 1624: ~(~check + ~old + new), where tos is the low byte of its word. */
	sum = (__u16)~bpf_ntohs(ip->check) + (__u16) ~(__u16)ip->tos + tos;
	sum = (sum & 0xffff) + (sum >> 16);
	sum = (sum & 0xffff) + (sum >> 16);
	ip->check = bpf_htons((__u16)~sum);
	ip->tos = tos;
}

OUT_OF_LINE int set_dscp_by_copy(struct xdp_md *ctx, __u32 dscp)
{
	struct packet again;

	if (!copy_head(&again, ctx, COPY_OF_XDP, bpf_xdp_get_buff_len(ctx)) || !reparse_headers(&again))
		return 0;
	set_dscp(&again, dscp);
	return bpf_xdp_store_bytes(ctx, distance(again.data, again.l3), again.l3, sizeof(struct iphdr));
}

/* Sets DSCP or XDP metadata. Both are off by default, because Cilium reads the metadata and the network may rely on DSCP. */
OUT_OF_LINE int mark(struct xdp_md *ctx, __u32 finding, __u64 marks)
{
	__u32 dscp = marks >> (16 + 8 * group_of(CLASS_OF(finding))) & 0x3f, *metadata;
	struct packet again = LINEAR_PART(ctx);

	if (marks & SLW_MARK_DSCP) {
		if (reparse_headers(&again))
			set_dscp(&again, dscp);
		else
			set_dscp_by_copy(ctx, dscp);
	}
	if (!(marks & SLW_MARK_METADATA) || slw_load & SLW_LOAD_WITHOUT_METADATA ||
	    bpf_xdp_adjust_meta(ctx, -(int)sizeof(*metadata)))
		return 0;
	metadata = (void *)(long)ctx->data_meta;
	if ((void *)(metadata + 1) <= (void *)(long)ctx->data)
		*metadata = SLW_METADATA(ROLE_OF(finding), CLASS_OF(finding));
	return 0;
}

static __always_inline bool is_marked(__u32 finding)
{
	return is_at_least(finding, SLW_ACCEPTED) && !is_at_least(finding, SLW_FROM_NODE + 1);
}

static __always_inline bool may_quarantine(const struct slw_policy *policy, __u32 finding)
{
	if (likely(!READ(policy->quarantine_cpus)) || slw_load & SLW_LOAD_WITHOUT_QUARANTINE)
		return false;
	return is_at_least(finding, SLW_SOURCE_LIMIT) && CLASS_OF(finding) == SLW_CLASS_UNKNOWN;
}

/*
 * Redirects a packet to a quarantine CPU. The quarantine has its own rate limit, because a redirect costs more than a drop and
 * quarantined packets still reach the validator's sockets.
 */
static OUT_OF_LINE int quarantine(struct xdp_md *ctx, const struct slw_policy *policy, void *cpumap)
{
	__u64 cap = READ(policy->limits[SLW_ROLE_NONE].of[SLW_GROUP_UNKNOWN].total);
	struct packet again = LINEAR_PART(ctx);

	/* The cpumap pulls the Ethernet header off the linear part. Without one there, the kernel panics (BUG in __skb_pull). */
	if (again.data + ETH_HLEN > again.end)
		return XDP_DROP;
	if (!try_charge(&pool_of(SLW_ROLE_NONE, SLW_GROUP_UNKNOWN)->bucket, cap, SLW_PACKET_UNITS))
		return XDP_DROP;
	if (!copy_head(&again, ctx, COPY_OF_XDP, bpf_xdp_get_buff_len(ctx)) || !reparse_headers(&again))
		return XDP_DROP;
	hash_source(&again);
	return bpf_redirect_map(cpumap, READ(policy->quarantine_cpu[again.prefix_hash >> SLW_QUARANTINE_SHIFT]), XDP_DROP);
}

static __always_inline void trace(__u64 load_flags, int verdict, __u32 finding)
{
	if (unlikely(load_flags & SLW_LOAD_TRACE))
		slw_config.last = SLW_LAST(verdict, ROLE_OF(finding), CLASS_OF(finding), REASON_OF(finding));
}

#endif
