/* SPDX-License-Identifier: GPL-2.0 */
/* Rule 10 of README.md: what a payload must look like on a port whose role is known. */
#ifndef SLIPWAY_CONTENT_H
#define SLIPWAY_CONTENT_H

#include "packet.h"

#define PAYLOAD_MAX 1232 /* the largest datagram of the protocol */

/*
 * Returns the reason unless the condition holds. The barrier keeps the compiler from loading the reason before the test, where every
 * valid packet would pay for it.
 */
#define REQUIRE(condition, reason)            \
	do {                                  \
		if (unlikely(!(condition))) { \
			barrier();            \
			return reason;        \
		}                             \
	} while (0)

/* For the verifier, before bytes of the payload are read. */
#define REQUIRE_READABLE(p, payload, size) REQUIRE(SEEN(p, payload, size), SLW_ACCEPTED)

static __always_inline __u32 u32_at(const __u8 *at)
{
	return *(const __u32 *)at;
}

static __always_inline __u64 u64_at(const __u8 *at)
{
	return *(const __u64 *)at;
}

static __always_inline bool same_key(const __u8 *a, const __u8 *b)
{
	return u64_at(a) == u64_at(b) && u64_at(a + 8) == u64_at(b + 8) && u64_at(a + 16) == u64_at(b + 16) &&
	       u64_at(a + 24) == u64_at(b + 24);
}

static __always_inline bool is_between(__u32 value, __u32 min, __u32 max)
{
	return value - min <= max - min;
}

static __always_inline int check_gossip_values(const struct packet *p, const __u8 *payload, __u32 n)
{
	__u64 count;

	REQUIRE(n >= 44, SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, 44);
	count = u64_at(payload + 36);
	REQUIRE(count <= 17, SLW_GOSSIP_COUNT);
	REQUIRE(n >= 44 + 68 * (__u32)count, SLW_GOSSIP_SIZE);
	return SLW_ACCEPTED;
}

static __always_inline int check_gossip_prune(const struct packet *p, const __u8 *payload, __u32 n)
{
	__u64 count;

	REQUIRE(n >= 180, SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, 76);
	count = u64_at(payload + 68);
	REQUIRE(count <= 32, SLW_GOSSIP_COUNT);
	REQUIRE(n == 180 + 32 * (__u32)count, SLW_GOSSIP_SIZE);
	REQUIRE(same_key(payload + 4, payload + 36), SLW_GOSSIP_ORIGIN);
	return SLW_ACCEPTED;
}

static __always_inline int check_gossip(const struct packet *p, const __u8 *payload, __u32 n)
{
	REQUIRE(is_between(n, 4, PAYLOAD_MAX), SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, 4);
	switch (u32_at(payload)) {
	case 0: /* pull request: its size depends on a bloom filter */
		return SLW_ACCEPTED;
	case 1: /* pull response */
		REQUIRE(n >= 161, SLW_GOSSIP_SIZE);
		return check_gossip_values(p, payload, n);
	case 2: /* push */
		return check_gossip_values(p, payload, n);
	case 3:
		return check_gossip_prune(p, payload, n);
	case 4: /* ping and pong */
	case 5:
		REQUIRE(n == 132, SLW_GOSSIP_SIZE);
		return SLW_ACCEPTED;
	default:
		return SLW_GOSSIP_TAG;
	}
}

static __always_inline int check_shred(const struct packet *p, const struct slw_policy *policy, const __u8 *payload, __u32 n)
{
	__u64 version = READ(policy->shred_version);

	REQUIRE(is_between(n, 1200, PAYLOAD_MAX), SLW_SHRED_SIZE);
	REQUIRE_READABLE(p, payload, 0x4f);
	REQUIRE(is_between(payload[0x40], 0x40, 0xbf), SLW_SHRED_VARIANT);
	REQUIRE(u32_at(payload + 0x49) < 32768, SLW_SHRED_INDEX);
	REQUIRE(*(const __u16 *)(payload + 0x4d) == version || !version, SLW_SHRED_VERSION);
	return SLW_ACCEPTED;
}

static __always_inline int check_repair(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					__u32 n)
{
	if (n != 132)
		return check_shred(p, policy, payload, n);
	REQUIRE_READABLE(p, payload, 4);
	REQUIRE(u32_at(payload) == 0, SLW_REPAIR_TAG);
	return SLW_ACCEPTED;
}

static __always_inline int check_serve_repair(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					      __u32 n)
{
	const __u64 *identity = policy->identity;

	REQUIRE(n >= 4, SLW_REPAIR_SIZE);
	REQUIRE_READABLE(p, payload, 4);
	switch (u32_at(payload)) {
	case 7: /* pong */
		REQUIRE(n == 132, SLW_REPAIR_SIZE);
		return SLW_ACCEPTED;
	case 8: /* window index, highest window index */
	case 9:
		REQUIRE(n == 160, SLW_REPAIR_SIZE);
		break;
	case 10: /* orphan, ancestor hashes */
	case 11:
		REQUIRE(n == 152, SLW_REPAIR_SIZE);
		break;
	case 12: /* newer requests: only what their common header needs */
	case 13:
	case 14:
		REQUIRE(is_between(n, 144, PAYLOAD_MAX), SLW_REPAIR_SIZE);
		break;
	default:
		return SLW_REPAIR_TAG;
	}
	REQUIRE_READABLE(p, payload, 132);
	if (identity[0] | identity[1] | identity[2] | identity[3])
		REQUIRE(same_key(payload + 100, (const __u8 *)identity), SLW_REPAIR_RECIPIENT);
	return SLW_ACCEPTED;
}

static __always_inline int check_transaction(const struct packet *p, const __u8 *payload, __u32 n)
{
	__u32 signatures;

	REQUIRE(is_between(n, 1, PAYLOAD_MAX), SLW_TRANSACTION);
	REQUIRE_READABLE(p, payload, 1);
	signatures = payload[0];
	REQUIRE(signatures > 0, SLW_TRANSACTION);
	REQUIRE(n >= 36 + 64 * signatures || signatures >= 128, SLW_TRANSACTION);
	return SLW_ACCEPTED;
}

static __always_inline int check_quic(const struct packet *p, const __u8 *payload, __u32 n, bool server_only)
{
	__u32 version;

	REQUIRE(n >= 1, SLW_QUIC_HEADER);
	REQUIRE_READABLE(p, payload, 1);
	if (!(payload[0] & 0x80))
		return SLW_ESTABLISHED;
	REQUIRE(n >= 21, SLW_QUIC_HEADER);
	REQUIRE_READABLE(p, payload, 5);
	version = bpf_ntohl(u32_at(payload + 1));
	if (!version)
		return server_only ? SLW_QUIC_HEADER : SLW_ESTABLISHED;
	if (version == 1 && payload[0] & 0x30)
		return SLW_ESTABLISHED;
	if (version == 1 && server_only)
		REQUIRE(n >= 1200, SLW_QUIC_INITIAL_SIZE);
	return SLW_ACCEPTED;
}

static __always_inline int check_content(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					 __u32 n)
{
	/* At its start Agave has an entrypoint send one byte to each of its ports, and gives up when one does not arrive. */
	if (unlikely(n == 1))
		return SLW_ACCEPTED;
	switch (p->role) {
	case SLW_ROLE_GOSSIP:
		return check_gossip(p, payload, n);
	case SLW_ROLE_TVU:
		return check_shred(p, policy, payload, n);
	case SLW_ROLE_REPAIR:
		return check_repair(p, policy, payload, n);
	case SLW_ROLE_SERVE_REPAIR:
		return check_serve_repair(p, policy, payload, n);
	case SLW_ROLE_TPU:
	case SLW_ROLE_VOTE:
		return check_transaction(p, payload, n);
	case SLW_ROLE_TPU_QUIC:
	case SLW_ROLE_QUIC:
		return check_quic(p, payload, n, p->role == SLW_ROLE_TPU_QUIC);
	default:
		return SLW_ACCEPTED;
	}
}

#endif
