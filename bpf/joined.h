/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Rules 10 and 11 of README.md for datagrams that GRO has joined before tc. They can only pass or be dropped together, so they
 * are dropped only if each of them would be.
 */
#ifndef SLIPWAY_JOINED_H
#define SLIPWAY_JOINED_H

#include "content.h"
#include "limits.h"

#define JOINED_MAX 64 /* UDP_GRO_CNT_MAX of Linux */

/* Applies rule 10 to one datagram, selected by number. The joined payload has n bytes and starts at offset in the frame. */
OUT_OF_LINE int check_segment(struct __sk_buff *skb, __u32 role, __u32 offset, __u32 n, __u32 number)
{
	const struct packet p = {.view = COPY_OF_SKB, .role = role};
	struct copy *copy = copy_of_cpu();
	__u32 before = number * skb->gso_size, size;

	if (before >= n)
		return UNDECIDED;
	size = min_u64(n - before, skb->gso_size);
	if (!copy || !load_bytes(skb, p.view, offset + before, size, copy->content, CONTENT_BYTES))
		return SLW_ACCEPTED;
	return check_content(&p, active_policy(&slw_config), copy->content, size);
}

/* Returns the reason of the first datagram that passes, or else that of the last. */
OUT_OF_LINE int check_joined_content(struct __sk_buff *skb, __u32 role, __u32 offset, __u32 n)
{
	int reason = SLW_REASON_DROPS;

#pragma nounroll
	for (__u32 number = 0; number < JOINED_MAX && reason >= SLW_REASON_DROPS; number++) {
		int next = check_segment(skb, role, offset, n, number);

		if (next == UNDECIDED)
			break;
		reason = next;
	}
	return reason;
}

/* Charges packets that pass although they are over a limit. Nothing more passes until that debt has drained. */
OUT_OF_LINE int overdraw(__u32 key, __u64 role, __u32 packets, __u32 meta)
{
	__u64 group = unpack_meta(meta).class, *reserve = reserve_of(meta, role);
	__u64 *bucket = group == SLW_GROUP_UNKNOWN ? bucket_of_unknown(key) : bucket_of_peer(key);
	const struct slw_limit *limit;

	barrier_var(group);
	if (!bucket || role >= SLW_ROLE_MAX || group > SLW_GROUP_STAKED)
		return WITHIN_LIMITS;
	limit = &active_policy(&slw_config)->limits[role].of[group];
	if (READ(limit->source))
		add_debt(bucket, packets);
	if (READ(limit->total))
		add_debt(&pool_of(role, group)->bucket, packets);
	if (READ(limit->total) && reserve)
		add_debt(reserve, packets);
	return WITHIN_LIMITS;
}

/*
 * Charges the datagrams one by one, and lets the first decide. If all had to fit, a burst that is smaller than a joined packet
 * would never let one through.
 */
OUT_OF_LINE int check_joined_limits(__u64 prefix_hash, __u32 role, __u32 port, __u32 datagrams, __u32 meta)
{
	int over = check_any_source(prefix_hash, role, port, 1, meta);

	if (over)
		return over;
#pragma nounroll
	for (__u32 charged = 1; charged < datagrams; charged++)
		if (charged == JOINED_MAX || check_any_source(prefix_hash, role, port, 1, meta))
			return overdraw(key_of_source(prefix_hash, role), role, datagrams - charged, meta);
	return WITHIN_LIMITS;
}

#endif
