/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Rate limits (rule 11 of README.md). A packet over a limit writes nothing, and a peer's packet within its limits mostly writes
 * per-CPU memory. This avoids cache line contention when a flood or a peer arrives on several CPUs.
 */
#ifndef SLIPWAY_LIMITS_H
#define SLIPWAY_LIMITS_H

#include "peers.h"

#define U32_MAX 0xffffffffull
#define WITHIN_LIMITS 0 /* returned instead of a drop reason */

#define DRAIN_OF(limit) ((__u64)(__u32)(limit))
#define BURST_OF(limit) ((limit) >> 32)
#define CREDIT_OF(word) ((word) & (SLW_BATCH - 1))

static __always_inline __u64 min_u64(__u64 a, __u64 b)
{
	return a < b ? a : b;
}

static __always_inline __u64 max_u64(__u64 a, __u64 b)
{
	return a > b ? a : b;
}

/*
 * Returns a bucket's debt after draining. A bucket stores debt instead of tokens, so zeroed memory is a full allowance at any
 * time. Always read the bucket before the clock: a newer timestamp from another CPU would wrap around and clear all debt.
 */
static __always_inline __u64 debt_of(__u64 bucket, __u64 drained)
{
	__u64 debt = bucket >> 32;

	if (debt <= drained)
		return 0;
	barrier_var(debt); /* otherwise this compiles to a saturating subtraction of nine instructions */
	return debt - drained;
}

static __always_inline __u64 ticks_since(__u64 bucket, __u32 tick)
{
	return tick - (__u32)bucket;
}

/* Returns the key of a source and role. Its low bits select the source's bucket and credit slot. */
static __always_inline __u32 key_of_source(__u64 prefix_hash, __u32 role)
{
	return (__u32)(prefix_hash >> 16) + role;
}

static __always_inline struct slw_total *pool_of(__u64 role, __u64 pool)
{
	return &slw_totals.pools[role][pool];
}

/* Charges a bucket that unknown senders share. The update is atomic, because all CPUs contend here in a spoofed flood. */
static __always_inline bool try_charge(__u64 *bucket, __u64 limit, __u32 cost)
{
	__u64 debt;

	if (!limit)
		return true;
#pragma unroll
	for (int attempt = 0; attempt < 2; attempt++) {
		__u64 seen = READ(*bucket);
		__u32 tick = bpf_jiffies64();

		debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(limit)) + cost;
		if (debt > BURST_OF(limit))
			return false;
		if (__sync_val_compare_and_swap(bucket, seen, debt << 32 | tick) == seen)
			return true;
	}
	/* Another CPU won the race twice. While the bucket is at most half full, that is no reason to drop. */
	return debt <= BURST_OF(limit) / 2;
}

/* Adds debt in whole packets, because the lowest bits of a peer's debt store a credit. */
static __always_inline void add_debt(__u64 *bucket, __u32 packets)
{
	__u64 room = (U32_MAX - (READ(*bucket) >> 32)) / SLW_PACKET_UNITS;

	__sync_fetch_and_add(bucket, min_u64(packets, room) * SLW_PACKET_UNITS << 32);
}

/*
 * Charges an empty pool for packets that pass nevertheless. They displace other packets, so the pool's rate holds for all packets
 * together. The debt is bounded, because the reserves of peers may add up to more than that rate.
 */
static __always_inline void overdraw_pool(struct slw_total *pool, __u64 all, __u32 packets)
{
	if (READ(pool->bucket) >> 32 < 2 * BURST_OF(all))
		add_debt(&pool->bucket, packets);
}

/*
 * Charges a bucket, and returns true if it is at most half full. Rejected packets are charged too, so traffic above the limit keeps
 * the bucket full, and none of that traffic counts as quiet.
 */
static __always_inline bool charge_and_check_quiet(__u64 *bucket, __u64 limit, __u32 cost)
{
	__u64 seen = READ(*bucket), debt;
	__u32 tick = bpf_jiffies64();

	debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(limit)) + cost;
	if (debt > BURST_OF(limit))
		return false;
	*(volatile __u64 *)bucket = debt << 32 | tick;
	return debt <= BURST_OF(limit) / 2;
}

/*
 * Admits a packet that found its pool empty, if its port is quiet. All ports of a role share one pool, so a flood to one port would
 * otherwise displace the shreds and votes on the others. The quiet ports must also be quiet together, because a flood can be
 * spread over many ports.
 */
OUT_OF_LINE int try_quiet_port(__u64 role, __u64 pool, __u32 port, __u64 all, __u32 packets)
{
	__u64 limit = SLW_QUIET_LIMIT(all);
	__u32 cost = packets * SLW_PACKET_UNITS;

	barrier_var(role);
	barrier_var(pool);
	if (role >= SLW_ROLE_MAX || pool >= SLW_POOLS)
		return false;
	if (!charge_and_check_quiet(&slw_totals.ports[role][pool][port % SLW_PORT_BUCKETS].bucket, limit, cost))
		return false;
	return charge_and_check_quiet(&pool_of(role, pool)->quiet, limit, cost);
}

/* Charges a pool of unknown senders: that of the whole group, or that of its newcomers. */
static __always_inline bool try_unknown_pool(const struct slw_role_limits *limits, __u64 role, __u64 pool, __u32 port, __u64 all,
					     __u32 packets)
{
	if (try_charge(&pool_of(role, pool)->bucket, all, packets * SLW_PACKET_UNITS))
		return true;
	if (!READ(limits->quiet_ports) || !try_quiet_port(role, pool, port, all, packets))
		return false;
	overdraw_pool(pool_of(role, pool), all, packets);
	return true;
}

/*
 * Returns true if the sender was seen recently, or fits the low rate limit for new senders. Randomly spoofed addresses do not
 * repeat, so they stop here and leave the pool to senders seen before. They cannot evict those senders either: new senders enter
 * the back half of a set, and only a second packet moves a sender to the front half.
 */
static __always_inline bool is_seen_or_admitted(__u64 prefix_hash, const struct slw_role_limits *limits, __u64 role, __u32 port,
						__u32 packets)
{
	union slw_heard *set = &slw_totals.heard[SLW_HEARD_SET(prefix_hash)];
	__u32 tag = SLW_HEARD_TAG(prefix_hash);

	if (likely(READ(set->tag[0]) == tag) || READ(set->tag[1]) == tag || !READ(limits->newcomers))
		return true;
	if (READ(set->tag[2]) == tag || READ(set->tag[3]) == tag) {
		*(volatile __u64 *)&set->word = READ(set->word) << 16 | tag;
		return true;
	}
	if (!try_unknown_pool(limits, role, SLW_NEWCOMERS, port, READ(limits->newcomers), packets))
		return false;
	*(volatile __u32 *)&set->half[1] = READ(set->half[1]) << 16 | tag;
	return true;
}

static __always_inline __u64 *bucket_of_unknown(__u32 key)
{
	__u32 index = key & slw_config.source_mask;

	return bpf_map_lookup_elem(&slw_sources, &index);
}

/* Halves a pool's burst for unknown senders over their own rate limit, so the other half remains for everyone else. */
static __always_inline __u64 halve_burst(__u64 limit)
{
	__u64 half = BURST_OF(limit) / 2;

	barrier_var(half); /* otherwise the shifts become a 64-bit mask, which is expensive with hardening */
	return SLW_LIMIT(DRAIN_OF(limit), half);
}

/*
 * Applies the rate limits of an unknown sender. Two CPUs may lose a charge to the sender's own bucket. That is accepted, because a
 * sender normally arrives on one queue and an atomic update is expensive.
 */
static __always_inline int check_unknown_sender(__u32 key, __u64 prefix_hash, __u64 role, __u32 port, __u32 packets,
						const struct slw_policy *policy)
{
	__u32 cost = packets * SLW_PACKET_UNITS, tick;
	__u64 seen, own, all, debt, *bucket;
	const struct slw_role_limits *limits;

	barrier_var(role);
	if (unlikely(role >= SLW_ROLE_MAX))
		return WITHIN_LIMITS;
	limits = &policy->limits[role];
	barrier_var(limits); /* otherwise its address is computed again for each field */
	if (!is_seen_or_admitted(prefix_hash, limits, role, port, packets))
		return SLW_CLASS_LIMIT;
	bucket = bucket_of_unknown(key);
	if (unlikely(!bucket))
		return WITHIN_LIMITS;
	seen = READ(*bucket);
	tick = bpf_jiffies64();
	own = READ(limits->of[SLW_GROUP_UNKNOWN].source);
	debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(own)) + cost;
	all = READ(limits->of[SLW_GROUP_UNKNOWN].total);
	if (likely(debt > BURST_OF(own)) && likely(own)) {
		if (!READ(limits->soft))
			return SLW_SOURCE_LIMIT;
		if (!try_unknown_pool(limits, role, SLW_GROUP_UNKNOWN, port, halve_burst(all), packets))
			return SLW_SOURCE_LIMIT;
		return WITHIN_LIMITS;
	}
	if (!try_unknown_pool(limits, role, SLW_GROUP_UNKNOWN, port, all, packets))
		return SLW_CLASS_LIMIT;
	if (own)
		*(volatile __u64 *)bucket = debt << 32 | tick;
	return WITHIN_LIMITS;
}

static __always_inline __u64 *bucket_of_peer(__u32 key)
{
	__u32 index = (key & slw_config.source_mask) + slw_config.source_mask + 1;

	return bpf_map_lookup_elem(&slw_sources, &index);
}

static __always_inline __u16 *credit_slot(__u32 key)
{
	struct slw_credits *credits = bpf_map_lookup_elem(&slw_credits, &(__u32){0});

	return likely(credits) ? &credits->slot[key % SLW_CREDITS] : nullptr;
}

/*
 * Stores a peer's credit in this CPU's slot. Another peer's credit in that slot is moved to the lowest bits of that peer's debt.
 * If it were discarded, two peers that share a slot would pay for a whole batch with each packet.
 */
static __always_inline void add_credit(__u32 key, __u32 packets)
{
	__u16 *slot = credit_slot(key);
	__u64 *bucket, seen;
	__u32 held;

	if (unlikely(!slot))
		return;
	held = *slot;
	if ((held ^ SLW_CREDIT_OWNER(key)) < SLW_BATCH) {
		*slot = held + packets;
		return;
	}
	*slot = SLW_CREDIT_OWNER(key) | packets;
	bucket = bucket_of_peer(held / SLW_BATCH * SLW_CREDITS + key % SLW_CREDITS);
	if (!bucket || !CREDIT_OF(held))
		return;
	seen = READ(*bucket);
	*(volatile __u64 *)bucket = seen + (min_u64(CREDIT_OF(held), SLW_BATCH - 1 - CREDIT_OF(seen >> 32)) << 32);
}

static __always_inline __u32 part_of(__u32 meta)
{
	return meta >> SLW_META_PART_SHIFT & SLW_META_PART_MASK;
}

/* Returns a peer's reserve bucket, or nullptr. It is indexed by peer number instead of a hash, so no other address can drain it. */
static __always_inline __u64 *reserve_of(__u32 meta, __u32 role)
{
	__u32 index = role * SLW_RESERVE_NUMBERS + (meta >> SLW_META_NUMBER_SHIFT) % SLW_RESERVE_NUMBERS;

	return part_of(meta) ? bpf_map_lookup_elem(&slw_reserves, &index) : nullptr;
}

static __always_inline bool try_reserve(const struct slw_limit *limit, __u32 meta, __u32 role, __u64 cost)
{
	__u64 *reserve = reserve_of(meta, role);
	__u64 square = part_of(meta) * part_of(meta), all, floor, seen, debt;
	__u32 tick;

	if (!reserve)
		return false;
	seen = READ(*reserve);
	tick = bpf_jiffies64();
	all = READ(limit->reserves);
	floor = READ(limit->least_reserve);
	debt = debt_of(seen, ticks_since(seen, tick) * max_u64(DRAIN_OF(all) * square >> 16, DRAIN_OF(floor))) + cost;
	if (debt > max_u64(BURST_OF(all) * square >> 16, BURST_OF(floor)))
		return false;
	*(volatile __u64 *)reserve = debt << 32 | tick;
	return true;
}

/* Charges a pool of peers. Two CPUs may overwrite each other's charge: pools are large, and a race must not drop a packet. */
static __always_inline bool try_pool(struct slw_total *pool, __u64 all, __u64 batch)
{
	__u64 seen = READ(pool->bucket), debt;
	__u32 tick = bpf_jiffies64();

	debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(all)) + batch;
	if (debt > BURST_OF(all))
		return false;
	*(volatile __u64 *)&pool->bucket = debt << 32 | tick;
	return true;
}

static __always_inline __u64 weighted(__u64 limit, __u32 weight)
{
	return SLW_LIMIT(min_u64(DRAIN_OF(limit) << weight, U32_MAX), min_u64(BURST_OF(limit) << weight, U32_MAX));
}

/* Returns the rate limit of a single peer, which is 0 unless the operator sets one. */
static __always_inline __u64 cap_of(const struct slw_role_limits *limits, __u64 group, __u32 meta)
{
	__u64 cap = READ(limits->of[group].source);

	if (likely(!cap) || group != SLW_GROUP_STAKED || READ(limits->flat))
		return cap;
	return weighted(cap, meta >> SLW_META_WEIGHT_SHIFT & SLW_META_WEIGHT_MASK);
}

/*
 * Charges the pool for a batch of packets, and stores the unused part as this CPU's credit. The peer's reserve is used only when
 * the pool is empty, so the reserve is full when a flood begins.
 */
OUT_OF_LINE int renew_credit(__u32 key, __u64 role, __u32 port, __u32 meta, __u32 packets)
{
	__u64 group = unpack_meta(meta).class, cost = packets * SLW_PACKET_UNITS, batch = SLW_BATCH * SLW_PACKET_UNITS;
	__u64 cap, all, spare = 0, debt = 0, *bucket = nullptr;
	const struct slw_role_limits *limits;
	__u32 tick = 0;

	barrier_var(group);
	if (role >= SLW_ROLE_MAX || group > SLW_GROUP_STAKED)
		return WITHIN_LIMITS;
	limits = &active_policy(&slw_config)->limits[role];
	cap = cap_of(limits, group, meta);
	all = READ(limits->of[group].total);
	if (!(cap | all))
		return WITHIN_LIMITS;
	if (cap && (bucket = bucket_of_peer(key))) {
		__u64 seen = READ(*bucket);

		spare = CREDIT_OF(seen >> 32);
		tick = bpf_jiffies64();
		debt = debt_of(seen - (spare << 32), ticks_since(seen, tick) * DRAIN_OF(cap));
		if (debt + cost > BURST_OF(cap))
			return SLW_SOURCE_LIMIT;
		batch = min_u64(batch, min_u64(BURST_OF(cap) - debt, BURST_OF(cap) >> (slw_config.credit_shift & 31)));
	}
	if (all)
		batch = min_u64(batch, BURST_OF(all) / SLW_BATCH_PEERS);
	batch = max_u64(batch & ~(__u64)(SLW_PACKET_UNITS - 1), cost);
	if (all && !try_pool(pool_of(role, group), all, batch)) {
		bool is_quiet = READ(limits->quiet_ports) && try_quiet_port(role, group, port, all, packets);

		if (!is_quiet && !try_reserve(&limits->of[group], meta, role, cost))
			return SLW_CLASS_LIMIT;
		overdraw_pool(pool_of(role, group), all, packets);
		batch = cost;
	}
	if (bucket)
		*(volatile __u64 *)bucket = (((debt + batch) & -SLW_BATCH) | spare) << 32 | tick;
	if (batch > cost)
		add_credit(key, batch / SLW_PACKET_UNITS - packets);
	return WITHIN_LIMITS;
}

/* Spends a credit that add_credit evicted from its slot. One peer in twelve takes this path, so it is inlined. */
static __always_inline bool use_evicted_credit(__u32 key, __u32 packets)
{
	__u64 *bucket = bucket_of_peer(key), seen;

	if (unlikely(!bucket))
		return false;
	seen = READ(*bucket);
	if (CREDIT_OF(seen >> 32) < packets)
		return false;
	*(volatile __u64 *)bucket = seen - ((__u64)packets << 32);
	return true;
}

static __always_inline bool use_credit(__u32 key, __u32 packets)
{
	__u16 *slot = credit_slot(key);

	/* One comparison detects both insufficient credit and a slot that belongs to another peer. */
	if (unlikely(!slot) || unlikely((*slot ^ SLW_CREDIT_OWNER(key)) - packets >= SLW_BATCH - packets))
		return use_evicted_credit(key, packets);
	*slot -= packets;
	return true;
}

OUT_OF_LINE int check_any_source(__u64 prefix_hash, __u32 role, __u32 port, __u32 packets, __u32 meta)
{
	__u32 key = key_of_source(prefix_hash, role);

	if (!is_peer(unpack_meta(meta).class))
		return check_unknown_sender(key, prefix_hash, role, port, packets, active_policy(&slw_config));
	return use_credit(key, packets) ? WITHIN_LIMITS : renew_credit(key, role, port, meta, packets);
}

#endif
