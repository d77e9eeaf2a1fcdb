/* SPDX-License-Identifier: GPL-2.0 */
/* Parses the Ethernet and IP headers (rules 2 to 4 of README.md). */
#ifndef SLIPWAY_PACKET_H
#define SLIPWAY_PACKET_H

#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <bpf/bpf_endian.h>

#include "frame.h"

#define UNDECIDED	(-1) /* no rule has decided yet */
#define VLANS_MAX	2
#define ETH_P_IP_BE	bpf_htons(ETH_P_IP)
#define ETH_P_IPV6_BE	bpf_htons(ETH_P_IPV6)
#define ETH_P_8021Q_BE	bpf_htons(0x8100)
#define ETH_P_8021AD_BE bpf_htons(0x88a8)

#define IPV4_FRAGMENT_OFFSET_MASK 0x1fff
#define IPV4_MORE_FRAGMENTS       0x2000
#define IPV6_FRAGMENT_OFFSET_MASK 0xfff8

struct address {
	__u64 high; /* the first eight bytes, in network order */
	__u64 low;
};

#define SOURCE6(l3)	 ((const struct address *)((l3) + 8))
#define DESTINATION6(l3) ((const struct address *)((l3) + 24))

static __always_inline int parse_ethernet(struct packet *p, __be16 *type)
{
	void *at = p->data + ETH_HLEN;
	__u32 offset = ETH_HLEN;

	if (at > p->end)
		return SLW_NOT_IP;
	*type = *(const __be16 *)(at - 2);
#pragma unroll
	for (int tag = 0; tag < VLANS_MAX; tag++) {
		if (likely(*type != ETH_P_8021Q_BE && *type != ETH_P_8021AD_BE))
			break;
		if (at + 4 > p->end)
			return SLW_NOT_IP;
		*type = *(const __be16 *)(at + 2);
		at += 4;
		offset += 4;
	}
	offset = hide_masked(offset, 0x1f);
	p->rest = distance(p->data, p->end) - offset;
	p->l3 = p->data + offset;
	return UNDECIDED;
}

/* GRO writes 0 where it has joined more than an IP header can announce (BIG TCP). */
static __always_inline __u32 announced_length(const struct packet *p, __be16 field, __u32 present)
{
	__u32 length = bpf_ntohs(field);

	if (p->view != COPY_OF_SKB)
		return length;
	if (!length && segment_size(p))
		length = present < 0xffff ? present : 0xffff;
	return hide_masked(length, 0xffff);
}

static __always_inline bool is_own4(const struct slw_policy *policy, __u32 address)
{
	if (unlikely(!address))
		return false;
#pragma unroll
	for (int i = 0; i < SLW_OWN_MAX; i++)
		if (likely(policy->own4[i] == address))
			return true;
	return false;
}

static __always_inline bool is_own6(const struct slw_policy *policy, const struct address *address)
{
	if (unlikely(!(address->high | address->low)))
		return false;
#pragma unroll
	for (int i = 0; i < SLW_OWN_MAX; i++)
		if (likely(policy->own6[i][0] == address->high) && likely(policy->own6[i][1] == address->low))
			return true;
	return false;
}

static __always_inline int parse_ipv4(struct packet *p, const struct slw_policy *policy)
{
	struct iphdr *ip = p->l3;
	__u32 header, total, fragment;

	if ((void *)(ip + 1) > p->end)
		return SLW_NOT_IP;
	if (!is_own4(policy, ip->daddr))
		return SLW_NOT_OURS;
	header = ip->ihl * 4;
	if (ip->version != 4 || header < sizeof(*ip))
		return SLW_IP_HEADER;
	total = announced_length(p, ip->tot_len, p->rest);
	if (total < header || total > p->rest)
		return SLW_IP_HEADER;
	p->protocol = ip->protocol;
	if (p->protocol != IPPROTO_UDP && p->protocol != IPPROTO_TCP)
		return SLW_NOT_GUARDED;
	fragment = bpf_ntohs(ip->frag_off);
	if (fragment & IPV4_FRAGMENT_OFFSET_MASK)
		return SLW_FRAGMENT_REST;
	p->first_fragment = fragment & IPV4_MORE_FRAGMENTS;
	p->rest = total - header;
	p->l4 = p->l3 + header;
	return UNDECIDED;
}

static __always_inline int parse_ipv6(struct packet *p, const struct slw_policy *policy)
{
	struct ipv6hdr *ip = p->l3;
	__u32 rest, offset = sizeof(*ip), fragmented = 0, next;
	__u64 chain;

	if ((void *)(ip + 1) > p->end)
		return SLW_NOT_IP;
	if (!is_own6(policy, DESTINATION6(p->l3)))
		return SLW_NOT_OURS;
	rest = announced_length(p, ip->payload_len, p->rest - sizeof(*ip));
	if (ip->version != 6 || rest + sizeof(*ip) > p->rest)
		return SLW_IP_HEADER;
	next = ip->nexthdr;
	for (int headers = 0;; headers++) {
		__u8 *header = p->l3 + (offset & 0x3fff); /* the mask is for the verifier; no header starts later */
		__u32 size;

		if (next == IPPROTO_UDP || next == IPPROTO_TCP)
			break;
		if (next != IPPROTO_HOPOPTS && next != IPPROTO_ROUTING && next != IPPROTO_DSTOPTS && next != IPPROTO_MH &&
		    next != IPPROTO_AH && next != IPPROTO_FRAGMENT)
			return SLW_NOT_GUARDED;
		if (headers == CHAIN_MAX || rest < 8)
			return SLW_IPV6_CHAIN;
		/* Only extension headers can move the bytes that the rules read beyond HEAD_BYTES. */
		if (p->view != IN_PLACE && !headers && !fill_copy(p, CHAIN_BYTES + HEAD_BYTES))
			return SLW_NOT_GUARDED;
		if (!IS_READABLE(p, header, 8))
			return SLW_NOT_GUARDED;
		size = next == IPPROTO_FRAGMENT ? 8 : next == IPPROTO_AH ? (header[1] + 2) * 4 : (header[1] + 1) * 8;
		if (size > rest)
			return SLW_IPV6_CHAIN;
		if (next == IPPROTO_FRAGMENT) {
			__u32 fragment = bpf_ntohs(*(__be16 *)(header + 2));

			if (fragment & IPV6_FRAGMENT_OFFSET_MASK)
				return SLW_FRAGMENT_REST;
			fragmented |= fragment;
		}
		next = hide_masked(header[0], 0xff);
		offset = hide_masked(offset + size, 0x7fff);
		rest = hide_masked(rest - size, 0xffff);
		fragmented = hide_masked(fragmented, 1);
	}
	p->protocol = hide_masked(next, 0xff);
	p->rest = hide_masked(rest, 0xffff);
	chain = hide_from_verifier(p->config, offset);
	barrier_var(chain);
	if (chain > CHAIN_BYTES) /* never true, but proves to the verifier that l4 stays inside a copy */
		return SLW_IPV6_CHAIN;
	p->l4 = p->l3 + chain;
	p->first_fragment = hide_masked(fragmented, 1);
	return UNDECIDED;
}

#endif
