/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Rule 11 of README.md. A packet over a limit only reads, and one of a peer within its limits mostly writes what is its
 * CPU's alone: neither a flood on several CPUs nor a peer on several queues pulls a cache line about.
 */
#ifndef SLIPWAY_LIMITS_H
#define SLIPWAY_LIMITS_H

#include "peers.h"

#define U32_MAX 0xffffffffull
#define WITHIN	0 /* no limit is exceeded; else the reason says which */

#define DRAIN_OF(limit) ((__u64)(__u32)(limit))
#define BURST_OF(limit) ((limit) >> 32)
#define CREDIT_OF(word) ((word) & (SLW_BATCH - 1))

static __always_inline __u64 least(__u64 a, __u64 b)
{
	return a < b ? a : b;
}

static __always_inline __u64 most(__u64 a, __u64 b)
{
	return a > b ? a : b;
}

/*
 * A bucket holds what is owed, not what is left: untouched memory is a full allowance, whatever the clock says. It is always
 * read before the clock: a later stamp of another CPU would look like a long pause, and forgive all debt.
 */
static __always_inline __u64 debt_of(__u64 bucket, __u64 drained)
{
	__u64 debt = bucket >> 32;

	if (debt <= drained)
		return 0;
	barrier_var(debt); /* or this becomes a subtraction that minds its overflow, in nine instructions */
	return debt - drained;
}

static __always_inline __u64 ticks_since(__u64 bucket, __u32 tick)
{
	return tick - (__u32)bucket;
}

/* Its low bits choose a source's bucket and its credit. */
static __always_inline __u32 key_of_source(__u64 near, __u32 service)
{
	return (__u32)(near >> 16) + service;
}

static __always_inline struct slw_lane *lane_of(__u64 service, __u64 role)
{
	__u64 own = 0;

	barrier_var(service); /* or the compiler leaves out the comparison that gives a swapped number its bounds */
	if (likely(service < SLW_PORTS))
		own = READ(slw_ports.lane[service]);
	return &slw_totals.lane[own ?: role];
}

static __always_inline struct slw_total *pool_of(__u64 service, __u64 role, __u64 group)
{
	return &lane_of(service, role)->of[group];
}

/* Charges a bucket that strangers share. Exactly under contention, because a forged flood contends here alone. */
static __always_inline bool try_charge(struct slw_total *total, __u64 limit, __u32 cost)
{
	__u64 debt;

	if (!limit)
		return true;
#pragma unroll
	for (int attempt = 0; attempt < 2; attempt++) {
		__u64 seen = READ(total->bucket);
		__u32 tick = bpf_jiffies64();

		debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(limit)) + cost;
		if (debt > BURST_OF(limit))
			return false;
		if (__sync_val_compare_and_swap(&total->bucket, seen, debt << 32 | tick) == seen)
			return true;
	}
	/* The race was lost twice. While there is much room, that is no flood and no reason to drop. */
	return debt <= BURST_OF(limit) / 2;
}

/*
 * Sources that are forged at random never come twice: they meet the narrow limit of newcomers, and leave the wide total to
 * strangers that were heard before. Nor do they push those out: who comes again moves to the front half of its set.
 */
static __always_inline bool is_heard_or_admitted(__u64 near, const __u64 *limit, __u32 service, __u64 role, __u32 cost)
{
	union slw_heard *set = &slw_totals.heard[SLW_HEARD_SET(near)];
	__u32 tag = SLW_HEARD_TAG(near);

	if (likely(READ(set->tag[0]) == tag) || READ(set->tag[1]) == tag || !READ(*limit))
		return true;
	if (READ(set->tag[2]) == tag || READ(set->tag[3]) == tag) {
		*(volatile __u64 *)&set->word = READ(set->word) << 16 | tag;
		return true;
	}
	if (!try_charge(&lane_of(service, role)->newcomers, READ(*limit), cost))
		return false;
	*(volatile __u32 *)&set->half[1] = READ(set->half[1]) << 16 | tag;
	return true;
}

static __always_inline __u64 *bucket_of_stranger(__u32 key)
{
	__u32 index = key & slw_config.source_mask;

	return bpf_map_lookup_elem(&slw_sources, &index);
}

/* What strangers over their own limit may fill of a pool. However loud they are, the other half is left for the others. */
static __always_inline __u64 first_half(__u64 limit)
{
	__u64 half = BURST_OF(limit) / 2;

	barrier_var(half); /* or the shifts become a 64-bit mask, which is expensive with hardening */
	return SLW_LIMIT(DRAIN_OF(limit), half);
}

/* Two CPUs may lose one charge of a source: it normally arrives on one queue, and an atomic costs more than it saves. */
static __always_inline int check_stranger(__u32 key, __u64 near, __u64 role, __u32 service, __u32 packets,
					  const struct slw_policy *policy)
{
	__u32 cost = packets * SLW_PACKET_UNITS, tick;
	__u64 seen, own, all, debt, *bucket;
	const struct slw_role_limits *limits;

	barrier_var(role);
	if (unlikely(role >= SLW_ROLE_MAX))
		return WITHIN;
	limits = &policy->limits[role];
	barrier_var(limits); /* or its address is computed again for each field */
	if (!is_heard_or_admitted(near, &limits->newcomers, service, role, cost))
		return SLW_CLASS_LIMIT;
	bucket = bucket_of_stranger(key);
	if (unlikely(!bucket))
		return WITHIN;
	seen = READ(*bucket);
	tick = bpf_jiffies64();
	own = READ(limits->of[SLW_GROUP_UNKNOWN].source);
	debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(own)) + cost;
	all = READ(limits->of[SLW_GROUP_UNKNOWN].total);
	if (likely(debt > BURST_OF(own)) && likely(own)) {
		if (!READ(limits->soft))
			return SLW_SOURCE_LIMIT;
		return try_charge(pool_of(service, role, SLW_GROUP_UNKNOWN), first_half(all), cost) ? WITHIN : SLW_SOURCE_LIMIT;
	}
	if (!try_charge(pool_of(service, role, SLW_GROUP_UNKNOWN), all, cost))
		return SLW_CLASS_LIMIT;
	if (own)
		*(volatile __u64 *)bucket = debt << 32 | tick;
	return WITHIN;
}

static __always_inline __u64 *bucket_of_peer(__u32 key)
{
	__u32 index = (key & slw_config.source_mask) + slw_config.source_mask + 1;

	return bpf_map_lookup_elem(&slw_sources, &index);
}

static __always_inline __u16 *place_of(__u32 key)
{
	struct slw_credits *credits = bpf_map_lookup_elem(&slw_credits, &(__u32){0});

	return likely(credits) ? &credits->place[key % SLW_CREDITS] : NULL;
}

/*
 * Another's credit makes room, and moves to the lowest bits of its owner's debt. If it were lost, two peers that share a place
 * would pay a batch for each packet.
 */
static __always_inline void add_credit(__u32 key, __u32 packets)
{
	__u16 *place = place_of(key);
	__u64 *bucket, seen;
	__u32 held;

	if (unlikely(!place))
		return;
	held = *place;
	if ((held ^ SLW_CREDIT_OWNER(key)) < SLW_BATCH) {
		*place = held + packets;
		return;
	}
	*place = SLW_CREDIT_OWNER(key) | packets;
	bucket = bucket_of_peer(held / SLW_BATCH * SLW_CREDITS + key % SLW_CREDITS);
	if (!bucket || !CREDIT_OF(held))
		return;
	seen = READ(*bucket);
	*(volatile __u64 *)bucket = seen + (least(CREDIT_OF(held), SLW_BATCH - 1 - CREDIT_OF(seen >> 32)) << 32);
}

static __always_inline __u32 part_of(__u32 meta)
{
	return meta >> SLW_META_PART_SHIFT & SLW_META_PART_MASK;
}

/* By the peer's number and not by a hash: no other address, forged or not, can use it up. */
static __always_inline __u64 *reserve_of(__u32 meta, __u32 service)
{
	__u32 index = service % SLW_RESERVE_SERVICES * SLW_RESERVE_NUMBERS + (meta >> SLW_META_NUMBER_SHIFT) % SLW_RESERVE_NUMBERS;

	return part_of(meta) ? bpf_map_lookup_elem(&slw_reserves, &index) : NULL;
}

static __always_inline bool try_reserve(const struct slw_limit *limit, __u32 meta, __u32 service, __u64 cost)
{
	__u64 *reserve = reserve_of(meta, service);
	__u64 square = part_of(meta) * part_of(meta), all, floor, seen, debt;
	__u32 tick;

	if (!reserve)
		return false;
	seen = READ(*reserve);
	tick = bpf_jiffies64();
	all = READ(limit->reserves);
	floor = READ(limit->least_reserve);
	debt = debt_of(seen, ticks_since(seen, tick) * most(DRAIN_OF(all) * square >> 16, DRAIN_OF(floor))) + cost;
	if (debt > most(BURST_OF(all) * square >> 16, BURST_OF(floor)))
		return false;
	*(volatile __u64 *)reserve = debt << 32 | tick;
	return true;
}

/* Two CPUs may overwrite each other's charge: pools are generous, and a race must not drop a peer's packet. */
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
	return SLW_LIMIT(least(DRAIN_OF(limit) << weight, U32_MAX), least(BURST_OF(limit) << weight, U32_MAX));
}

/* The cap of one peer, which only an operator sets. */
static __always_inline __u64 cap_of(const struct slw_role_limits *limits, __u64 group, __u32 meta)
{
	__u64 cap = READ(limits->of[group].source);

	if (likely(!cap) || group != SLW_GROUP_STAKED || READ(limits->flat))
		return cap;
	return weighted(cap, meta >> SLW_META_WEIGHT_SHIFT & SLW_META_WEIGHT_MASK);
}

/*
 * Takes a batch of packets from the pool, and leaves the CPU a credit for those yet to come. Only when the pool is empty does a
 * packet need its peer's reserve, so that is whole when a flood begins.
 */
OUT_OF_LINE int renew_credit(__u32 key, __u64 role, __u32 service, __u32 meta, __u32 packets)
{
	__u64 group = standing_of(meta).class, cost = packets * SLW_PACKET_UNITS, batch = SLW_BATCH * SLW_PACKET_UNITS;
	__u64 cap, all, spare = 0, debt = 0, *bucket = NULL;
	const struct slw_role_limits *limits;
	__u32 tick = 0;

	barrier_var(group);
	if (role >= SLW_ROLE_MAX || group > SLW_GROUP_STAKED)
		return WITHIN;
	limits = &active_policy(&slw_config)->limits[role];
	cap = cap_of(limits, group, meta);
	all = READ(limits->of[group].total);
	if (!(cap | all))
		return WITHIN;
	if (cap && (bucket = bucket_of_peer(key))) {
		__u64 seen = READ(*bucket);

		spare = CREDIT_OF(seen >> 32);
		tick = bpf_jiffies64();
		debt = debt_of(seen - (spare << 32), ticks_since(seen, tick) * DRAIN_OF(cap));
		if (debt + cost > BURST_OF(cap))
			return SLW_SOURCE_LIMIT;
		batch = least(batch, least(BURST_OF(cap) - debt, BURST_OF(cap) >> (slw_config.credit_shift & 31)));
	}
	if (all)
		batch = least(batch, BURST_OF(all) / SLW_BATCH_PEERS);
	batch = most(batch & ~(__u64)(SLW_PACKET_UNITS - 1), cost);
	if (all && !try_pool(pool_of(service, role, group), all, batch)) {
		if (!try_reserve(&limits->of[group], meta, service, cost))
			return SLW_CLASS_LIMIT;
		batch = cost;
	}
	if (bucket)
		*(volatile __u64 *)bucket = (((debt + batch) & -SLW_BATCH) | spare) << 32 | tick;
	if (batch > cost)
		add_credit(key, batch / SLW_PACKET_UNITS - packets);
	return WITHIN;
}

/* The credit that had to leave its place to another's. One peer in twelve lives on it, so it is worth no call. */
static __always_inline bool use_second_credit(__u32 key, __u32 packets)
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
	__u16 *place = place_of(key);

	/* One comparison finds both too little credit and another owner. */
	if (unlikely(!place) || unlikely((*place ^ SLW_CREDIT_OWNER(key)) - packets >= SLW_BATCH - packets))
		return use_second_credit(key, packets);
	*place -= packets;
	return true;
}

OUT_OF_LINE int check_any_source(__u64 near, __u32 role, __u32 service, __u32 packets, __u32 meta)
{
	__u32 key = key_of_source(near, service);

	if (!is_peer(standing_of(meta).class))
		return check_stranger(key, near, role, service, packets, active_policy(&slw_config));
	return use_credit(key, packets) ? WITHIN : renew_credit(key, role, service, meta, packets);
}

#endif
