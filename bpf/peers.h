/* SPDX-License-Identifier: GPL-2.0 */
/* Who a source is: "The hash" and "Peers" of README.md. */
#ifndef SLIPWAY_PEERS_H
#define SLIPWAY_PEERS_H

#include "packet.h"

/* The multiplier is secret and odd: addresses that share a set or a bucket cannot be chosen from outside. */
static __always_inline __u64 fold(const struct slw_config *config, __u64 x)
{
	x *= config->salt[1];
	return x ^ (x >> 32);
}

static __always_inline void hash_source(struct packet *p)
{
	const struct slw_config *config = p->config;

	if (likely(!p->ipv6)) {
		p->near = fold(config, ((struct iphdr *)p->l3)->saddr ^ config->salt[0]);
		p->whole = p->near;
	} else {
		const struct address *source = SOURCE6(p->l3);

		p->near = fold(config, source->high ^ config->salt[0]);
		/* Neighbours differ in the highest bits of the word, which one round does not bring down to those of the set. */
		p->whole = fold(config, fold(config, p->near ^ source->low));
	}
}

static __always_inline void copy_address(__u8 to[16], const struct packet *p, bool destination)
{
	__u32 *words = (__u32 *)to;

	if (p->ipv6) {
		const __u32 *from = p->l3 + (destination ? 24 : 8);

		for (int i = 0; i < 4; i++)
			words[i] = from[i];
	} else {
		const struct iphdr *ip = p->l3;

		words[0] = 0;
		words[1] = 0;
		words[2] = bpf_htonl(0xffff);
		words[3] = destination ? ip->daddr : ip->saddr;
	}
}

static __always_inline __u32 overflow_meta(const struct packet *p, __u32 bank)
{
	struct slw_overflow_key key = {.bank = bank};
	__u64 *meta;

	copy_address(key.address, p, false);
	meta = bpf_map_lookup_elem(&slw_overflow, &key);
	return meta ? *meta & SLW_PEER_META_MASK : 0;
}

static __always_inline __u32 cidr_meta(const struct packet *p, __u32 bank)
{
	struct slw_cidr_key key = {.prefix = 32 + 128, .bank = bank};
	__u64 *meta;

	copy_address(key.address, p, false);
	meta = bpf_map_lookup_elem(&slw_cidrs, &key);
	return meta ? *meta & SLW_PEER_META_MASK : 0;
}

/* Whether a rule about a prefix may cover the source. */
static __always_inline bool is_hinted(const struct packet *p, __u32 bank)
{
	const __be16 *source = p->l3 + (p->ipv6 ? 8 : 12);
	__u32 bits = bpf_ntohs(p->ipv6 ? source[0] ^ source[1] : source[0]);
	__u32 word = SLW_HINT_WORD(bank, p->ipv6, bits);
	__u64 *hint = bpf_map_lookup_elem(&slw_cidr_hint, &word);

	return likely(hint) && READ(*hint) >> (bits & 63) & 1;
}

#define NOT_LISTED 0
#define SET_FULL   SLW_META_DISPLACED /* and the source is not in it; of no class */

/* Returns the source's slot, or why there is none. Nearly every search ends at its first way, which the CPU foresees. */
static __always_inline __u64 search_set(__u64 peers, __u64 whole)
{
	__u32 index = (peers >> SLW_PEERS_BASE_SHIFT) + (whole & peers >> SLW_PEERS_MASK_SHIFT & SLW_PEERS_MASK);
	const struct slw_peer_set *set = bpf_map_lookup_elem(&slw_peers, &index);

	if (unlikely(!set))
		return NOT_LISTED;
#pragma unroll
	for (int step = 0; step < SLW_PEER_WAYS; step++) {
		__u64 slot = READ(set->way[((whole >> SLW_PEER_WAY_SHIFT) + step) % SLW_PEER_WAYS]);

		if (likely((slot ^ whole) <= SLW_PEER_META_MASK))
			return slot;
		if (likely(step == 0 ? !(slot & SLW_META_DISPLACED) : !slot))
			return NOT_LISTED;
	}
	return SET_FULL;
}

/* What a peer's word says. */
struct standing {
	__u32 class;
	__u32 rest; /* the word's other bits, which only limits read */
};

static __always_inline struct standing standing_of(__u32 meta)
{
	return (struct standing){.class = meta & SLW_META_CLASS_MASK, .rest = meta & ~SLW_META_CLASS_MASK};
}

/* For a function out of line, which takes five arguments at most. */
static __always_inline __u32 meta_of(struct standing source)
{
	return source.class | source.rest;
}

static __always_inline bool is_peer(__u32 class)
{
	return class - SLW_CLASS_KNOWN <= SLW_CLASS_STAKED - SLW_CLASS_KNOWN;
}

static __always_inline bool is_trusted(__u32 class)
{
	return class == SLW_CLASS_OPERATOR || class == SLW_CLASS_NODE;
}

static __always_inline struct standing find_standing(struct packet *p)
{
	__u64 peers = READ(slw_config.peers), meta;
	__u32 bank = peers & SLW_PEERS_BANK;

	hash_source(p);
	meta = search_set(peers, p->whole);
	if (unlikely(meta == SET_FULL))
		meta = overflow_meta(p, bank);
	if (meta == NOT_LISTED && unlikely(is_hinted(p, bank)))
		meta = cidr_meta(p, bank);
	return standing_of((meta & SLW_META_CLASS_MASK) > SLW_CLASS_NODE ? 0 : meta);
}

#endif
