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

/* Two CPUs may lose one charge of a source: it normally arrives on one queue, and an atomic costs more than it saves. */
static __always_inline int check_stranger(__u32 key, __u64 near, __u64 role, __u32 service, __u32 packets,
					  const struct slw_policy *policy)
{
	__u32 cost = packets * SLW_PACKET_UNITS, tick;
	__u64 seen, own, debt, *bucket;
	const struct slw_role_limits *limits;

	barrier_var(role);
	if (unlikely(role >= SLW_ROLE_MAX))
		return WITHIN;
	limits = &policy->limits[role];
	if (!is_heard_or_admitted(near, &limits->newcomers, service, role, cost))
		return SLW_CLASS_LIMIT;
	bucket = bucket_of_stranger(key);
	if (unlikely(!bucket))
		return WITHIN;
	seen = READ(*bucket);
	tick = bpf_jiffies64();
	own = READ(limits->of[SLW_GROUP_UNKNOWN].source);
	debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(own)) + cost;
	if (likely(debt > BURST_OF(own)) && likely(own))
		return SLW_SOURCE_LIMIT;
	if (!try_charge(&lane_of(service, role)->of[SLW_GROUP_UNKNOWN], READ(limits->of[SLW_GROUP_UNKNOWN].total), cost))
		return SLW_CLASS_LIMIT;
	if (own)
		*(volatile __u64 *)bucket = debt << 32 | tick;
	return WITHIN;
}

/*
 * How far a peer may fill the bucket of its group: half, and the more of the rest, the longer ago it was last charged. When
 * all together send too much, the fastest are refused first, so forged addresses of some peers cannot crowd out the others.
 */
static __always_inline __u64 room_in_total(__u64 all, __u64 ticks)
{
	__u64 half = BURST_OF(all) / 2;

	return half + least(ticks * DRAIN_OF(all) / 2, half);
}

static __always_inline __u64 *bucket_of_peer(__u32 key)
{
	__u32 index = (key & slw_config.source_mask) + slw_config.source_mask + 1;

	return bpf_map_lookup_elem(&slw_sources, &index);
}

/*
 * Another's credit makes room, and moves to the lowest bits of its owner's debt. If it were lost, two peers that share a place
 * would pay a batch for each packet.
 */
static __always_inline void add_credit(__u16 *place, __u32 key, __u32 packets)
{
	__u32 held = *place;
	__u64 *bucket, seen;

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

/*
 * Charges both buckets of a peer for a batch of packets, and leaves the CPU a credit for those yet to come. Two CPUs may
 * overwrite each other's charge: the caps of peers are generous, and a race must not drop a peer's packet.
 */
static __always_inline int charge_peer(__u32 key, __u64 own, __u64 all, struct slw_total *total, __u32 packets, __u16 *place)
{
	__u64 *bucket = bucket_of_peer(key);
	__u64 cost = packets * SLW_PACKET_UNITS, batch = SLW_BATCH * SLW_PACKET_UNITS;
	__u64 seen, seen_total, spare, debt = 0;
	__u32 tick;

	if (!bucket)
		return WITHIN;
	seen = READ(*bucket);
	spare = CREDIT_OF(seen >> 32);
	seen -= spare << 32;
	seen_total = READ(total->bucket);
	tick = bpf_jiffies64();
	if (own) {
		debt = debt_of(seen, ticks_since(seen, tick) * DRAIN_OF(own));
		if (debt + cost > BURST_OF(own))
			return SLW_SOURCE_LIMIT;
		batch = least(batch, least(BURST_OF(own) - debt, BURST_OF(own) >> (slw_config.credit_shift & 31)));
	}
	if (all)
		batch = least(batch, BURST_OF(all) / SLW_BATCH_PEERS);
	batch &= ~(__u64)(SLW_PACKET_UNITS - 1);
	if (batch < cost)
		batch = cost;
	if (all) {
		__u64 owed = debt_of(seen_total, ticks_since(seen_total, tick) * DRAIN_OF(all)) + batch;
		bool is_shared_out = own && BURST_OF(all) >= SLW_SHARED_BURST * SLW_PACKET_UNITS;

		if (owed > (is_shared_out ? room_in_total(all, ticks_since(seen, tick)) : BURST_OF(all)))
			return SLW_CLASS_LIMIT;
		*(volatile __u64 *)&total->bucket = owed << 32 | tick;
	}
	if (own)
		*(volatile __u64 *)bucket = (((debt + batch) & -SLW_BATCH) | spare) << 32 | tick;
	if (batch > cost)
		add_credit(place, key, batch / SLW_PACKET_UNITS - packets);
	return WITHIN;
}

static __always_inline __u64 weighted(__u64 limit, __u32 weight)
{
	return SLW_LIMIT(least(DRAIN_OF(limit) << weight, U32_MAX), least(BURST_OF(limit) << weight, U32_MAX));
}

static __always_inline __u16 *place_of(__u32 key)
{
	struct slw_credits *credits = bpf_map_lookup_elem(&slw_credits, &(__u32){0});

	return likely(credits) ? &credits->place[key % SLW_CREDITS] : NULL;
}

OUT_OF_LINE int renew_credit(__u32 key, __u64 role, __u32 service, __u32 meta, __u32 packets)
{
	const struct standing peer = standing_of(meta);
	const struct slw_role_limits *limits;
	__u16 *place = place_of(key);
	__u64 group = peer.class, own, all;

	barrier_var(group);
	if (!place || role >= SLW_ROLE_MAX || group > SLW_GROUP_STAKED)
		return WITHIN;
	limits = &active_policy()->limits[role];
	own = READ(limits->of[group].source);
	all = READ(limits->of[group].total);
	if (!(own | all))
		return WITHIN;
	if (group == SLW_GROUP_STAKED && !READ(limits->flat))
		own = weighted(own, peer.weight);
	return charge_peer(key, own, all, &lane_of(service, role)->of[group], packets, place);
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

	if (!is_peer(standing_of(meta)))
		return check_stranger(key, near, role, service, packets, active_policy());
	return use_credit(key, packets) ? WITHIN : renew_credit(key, role, service, meta, packets);
}

#endif
