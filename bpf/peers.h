/* SPDX-License-Identifier: GPL-2.0 */
/* Looks up the class of a source address. See "The hash" and "Peers" in README.md. */
#ifndef SLIPWAY_PEERS_H
#define SLIPWAY_PEERS_H

#include "packet.h"

/* One round of the hash. The multiplier is secret and odd, so an attacker cannot choose addresses that collide. */
static __always_inline __u64 fold(const struct slw_config *config, __u64 x)
{
	x *= config->salt[1];
	return x ^ (x >> 32);
}

static __always_inline void hash_source(struct packet *p)
{
	const struct slw_config *config = p->config;

	if (likely(!p->ipv6)) {
		p->prefix_hash = fold(config, ((struct iphdr *)p->l3)->saddr ^ config->salt[0]);
		p->address_hash = p->prefix_hash;
	} else {
		const struct address *source = SOURCE6(p->l3);

		p->prefix_hash = fold(config, source->high ^ config->salt[0]);
		/* Adjacent addresses differ in the word's highest bits. It takes two rounds to mix those into the set index. */
		p->address_hash = fold(config, fold(config, p->prefix_hash ^ source->low));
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

/* Returns true if a CIDR rule may cover the source, so that the trie must be searched. */
static __always_inline bool is_hinted(const struct packet *p, __u32 bank)
{
	const __be16 *source = p->l3 + (p->ipv6 ? 8 : 12);
	__u32 bits = bpf_ntohs(p->ipv6 ? source[0] ^ source[1] : source[0]);
	__u32 word = SLW_HINT_WORD(bank, p->ipv6, bits);
	__u64 *hint = bpf_map_lookup_elem(&slw_cidr_hint, &word);

	return likely(hint) && READ(*hint) >> (bits & 63) & 1;
}

#define NOT_LISTED 0
#define SET_FULL   SLW_META_DISPLACED /* the source may be in slw_overflow; its class bits are 0 */

/* Returns the source's slot, NOT_LISTED or SET_FULL. Nearly every search ends at the first way, so its branch predicts well. */
static __always_inline __u64 search_set(__u64 peers, __u64 address_hash)
{
	__u32 index = (peers >> SLW_PEERS_BASE_SHIFT) + (address_hash & peers >> SLW_PEERS_MASK_SHIFT & SLW_PEERS_MASK);
	const struct slw_peer_set *set = bpf_map_lookup_elem(&slw_peers, &index);

	if (unlikely(!set))
		return NOT_LISTED;
#pragma unroll
	for (int step = 0; step < SLW_PEER_WAYS; step++) {
		__u64 slot = READ(set->way[((address_hash >> SLW_PEER_WAY_SHIFT) + step) % SLW_PEER_WAYS]);

		if (likely((slot ^ address_hash) <= SLW_PEER_META_MASK))
			return slot;
		if (likely(step == 0 ? !(slot & SLW_META_DISPLACED) : !slot))
			return NOT_LISTED;
	}
	return SET_FULL;
}

/* The metadata of a source, split into its class and the other bits. */
struct source_meta {
	__u32 class;
	__u32 rest; /* used for rate limits */
};

static __always_inline struct source_meta unpack_meta(__u32 meta)
{
	return (struct source_meta){.class = meta & SLW_META_CLASS_MASK, .rest = meta & ~SLW_META_CLASS_MASK};
}

/* Packs the metadata into one word again, because a BPF function accepts at most five arguments. */
static __always_inline __u32 pack_meta(struct source_meta source)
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

static __always_inline struct source_meta look_up_source(struct packet *p)
{
	__u64 peers = READ(slw_config.peers), meta;
	__u32 bank = peers & SLW_PEERS_BANK;

	hash_source(p);
	meta = search_set(peers, p->address_hash);
	if (unlikely(meta == SET_FULL))
		meta = overflow_meta(p, bank);
	if (meta == NOT_LISTED && unlikely(is_hinted(p, bank)))
		meta = cidr_meta(p, bank);
	return unpack_meta((meta & SLW_META_CLASS_MASK) > SLW_CLASS_NODE ? 0 : meta);
}

#endif
