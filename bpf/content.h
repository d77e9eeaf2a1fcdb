/* SPDX-License-Identifier: GPL-2.0 */
/* Payload validation for ports with a known role (rule 10 of README.md). Throughout, n is the payload size in bytes. */
#ifndef SLIPWAY_CONTENT_H
#define SLIPWAY_CONTENT_H

#include "packet.h"

#define PAYLOAD_MAX     1232 /* Solana's largest datagram */
#define TAG_BYTES       4    /* gossip and repair messages start with their type */
#define KEY_BYTES       32
#define SIGNATURE_BYTES 64
#define PING_BYTES      132  /* also the size of a pong */

enum gossip_tag {
	GOSSIP_PULL_REQUEST = 0,
	GOSSIP_PULL_RESPONSE = 1,
	GOSSIP_PUSH = 2,
	GOSSIP_PRUNE = 3,
	GOSSIP_PING = 4,
	GOSSIP_PONG = 5,
};

#define GOSSIP_SENDER_OFFSET    4
#define GOSSIP_COUNT_OFFSET     36
#define GOSSIP_VALUES_OFFSET    44
#define GOSSIP_MAX_VALUES       17
#define GOSSIP_VALUE_MIN_BYTES  68
#define PULL_RESPONSE_MIN_BYTES 161

#define PRUNE_SIGNER_OFFSET 36
#define PRUNE_COUNT_OFFSET  68
#define PRUNE_KEYS_OFFSET   76
#define PRUNE_MAX_KEYS      32
#define PRUNE_EMPTY_BYTES   180

#define SHRED_MIN_BYTES      1200
#define SHRED_VARIANT_OFFSET 0x40
#define SHRED_INDEX_OFFSET   0x49
#define SHRED_VERSION_OFFSET 0x4d
#define SHRED_VARIANT_MIN    0x40
#define SHRED_VARIANT_MAX    0xbf
#define SHREDS_PER_SLOT_MAX  32768

enum repair_tag {
	REPAIR_PING = 0, /* a response; the other tags are requests */
	REPAIR_PONG = 7,
	REPAIR_WINDOW_INDEX = 8,
	REPAIR_HIGHEST_WINDOW_INDEX = 9,
	REPAIR_ORPHAN = 10,
	REPAIR_ANCESTOR_HASHES = 11,
	REPAIR_PARENT_AND_FEC_SET_COUNT = 12,
	REPAIR_FEC_SET_ROOT = 13,
	REPAIR_WINDOW_INDEX_FOR_BLOCK_ID = 14,
};

#define REPAIR_RECIPIENT_OFFSET    100
#define REPAIR_HEADER_BYTES        144
#define REPAIR_SLOT_REQUEST_BYTES  152 /* the header and a slot */
#define REPAIR_SHRED_REQUEST_BYTES 160 /* the header, a slot and a shred index */

#define TRANSACTION_MIN_BYTES 36  /* not counting signatures */
#define SIGNATURE_COUNT_LIMIT 128 /* from this value on, the first byte is not a plain signature count */

/* RFC 9000, sections 14.1 and 17.2. */
#define QUIC_LONG_HEADER_BIT   0x80
#define QUIC_TYPE_MASK         0x30 /* 0 in an Initial packet of version 1 */
#define QUIC_VERSION_OFFSET    1
#define QUIC_LONG_MIN_BYTES    21
#define QUIC_INITIAL_MIN_BYTES 1200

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

/* Proves to the verifier that the first bytes of the payload can be read. */
#define REQUIRE_READABLE(p, payload, size) REQUIRE(IS_READABLE(p, payload, size), SLW_ACCEPTED)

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

	REQUIRE(n >= GOSSIP_VALUES_OFFSET, SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, GOSSIP_VALUES_OFFSET);
	count = u64_at(payload + GOSSIP_COUNT_OFFSET);
	REQUIRE(count <= GOSSIP_MAX_VALUES, SLW_GOSSIP_COUNT);
	REQUIRE(n >= GOSSIP_VALUES_OFFSET + GOSSIP_VALUE_MIN_BYTES * (__u32)count, SLW_GOSSIP_SIZE);
	return SLW_ACCEPTED;
}

static __always_inline int check_gossip_prune(const struct packet *p, const __u8 *payload, __u32 n)
{
	__u64 count;

	REQUIRE(n >= PRUNE_EMPTY_BYTES, SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, PRUNE_KEYS_OFFSET);
	count = u64_at(payload + PRUNE_COUNT_OFFSET);
	REQUIRE(count <= PRUNE_MAX_KEYS, SLW_GOSSIP_COUNT);
	REQUIRE(n == PRUNE_EMPTY_BYTES + KEY_BYTES * (__u32)count, SLW_GOSSIP_SIZE);
	REQUIRE(same_key(payload + GOSSIP_SENDER_OFFSET, payload + PRUNE_SIGNER_OFFSET), SLW_GOSSIP_ORIGIN);
	return SLW_ACCEPTED;
}

static __always_inline int check_gossip(const struct packet *p, const __u8 *payload, __u32 n)
{
	REQUIRE(is_between(n, TAG_BYTES, PAYLOAD_MAX), SLW_GOSSIP_SIZE);
	REQUIRE_READABLE(p, payload, TAG_BYTES);
	switch (u32_at(payload)) {
	case GOSSIP_PULL_REQUEST: /* its size depends on a bloom filter */
		return SLW_ACCEPTED;
	case GOSSIP_PULL_RESPONSE:
		REQUIRE(n >= PULL_RESPONSE_MIN_BYTES, SLW_GOSSIP_SIZE);
		return check_gossip_values(p, payload, n);
	case GOSSIP_PUSH:
		return check_gossip_values(p, payload, n);
	case GOSSIP_PRUNE:
		return check_gossip_prune(p, payload, n);
	case GOSSIP_PING:
	case GOSSIP_PONG:
		REQUIRE(n == PING_BYTES, SLW_GOSSIP_SIZE);
		return SLW_ACCEPTED;
	default:
		return SLW_GOSSIP_TAG;
	}
}

static __always_inline int check_shred(const struct packet *p, const struct slw_policy *policy, const __u8 *payload, __u32 n)
{
	__u64 version = READ(policy->shred_version);

	REQUIRE(is_between(n, SHRED_MIN_BYTES, PAYLOAD_MAX), SLW_SHRED_SIZE);
	REQUIRE_READABLE(p, payload, SHRED_VERSION_OFFSET + sizeof(__u16));
	REQUIRE(is_between(payload[SHRED_VARIANT_OFFSET], SHRED_VARIANT_MIN, SHRED_VARIANT_MAX), SLW_SHRED_VARIANT);
	REQUIRE(u32_at(payload + SHRED_INDEX_OFFSET) < SHREDS_PER_SLOT_MAX, SLW_SHRED_INDEX);
	REQUIRE(*(const __u16 *)(payload + SHRED_VERSION_OFFSET) == version || !version, SLW_SHRED_VERSION);
	return SLW_ACCEPTED;
}

static __always_inline int check_repair(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					__u32 n)
{
	if (n != PING_BYTES)
		return check_shred(p, policy, payload, n);
	REQUIRE_READABLE(p, payload, TAG_BYTES);
	REQUIRE(u32_at(payload) == REPAIR_PING, SLW_REPAIR_TAG);
	return SLW_ACCEPTED;
}

static __always_inline int check_serve_repair(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					      __u32 n)
{
	const __u64 *identity = policy->identity;

	REQUIRE(n >= TAG_BYTES, SLW_REPAIR_SIZE);
	REQUIRE_READABLE(p, payload, TAG_BYTES);
	switch (u32_at(payload)) {
	case REPAIR_PONG:
		REQUIRE(n == PING_BYTES, SLW_REPAIR_SIZE);
		return SLW_ACCEPTED;
	case REPAIR_WINDOW_INDEX:
	case REPAIR_HIGHEST_WINDOW_INDEX:
		REQUIRE(n == REPAIR_SHRED_REQUEST_BYTES, SLW_REPAIR_SIZE);
		break;
	case REPAIR_ORPHAN:
	case REPAIR_ANCESTOR_HASHES:
		REQUIRE(n == REPAIR_SLOT_REQUEST_BYTES, SLW_REPAIR_SIZE);
		break;
	case REPAIR_PARENT_AND_FEC_SET_COUNT ... REPAIR_WINDOW_INDEX_FOR_BLOCK_ID: /* only the common header is checked */
		REQUIRE(is_between(n, REPAIR_HEADER_BYTES, PAYLOAD_MAX), SLW_REPAIR_SIZE);
		break;
	default:
		return SLW_REPAIR_TAG;
	}
	REQUIRE_READABLE(p, payload, REPAIR_RECIPIENT_OFFSET + KEY_BYTES);
	if (identity[0] | identity[1] | identity[2] | identity[3])
		REQUIRE(same_key(payload + REPAIR_RECIPIENT_OFFSET, (const __u8 *)identity), SLW_REPAIR_RECIPIENT);
	return SLW_ACCEPTED;
}

static __always_inline int check_transaction(const struct packet *p, const __u8 *payload, __u32 n)
{
	__u32 signatures;

	REQUIRE(is_between(n, 1, PAYLOAD_MAX), SLW_TRANSACTION);
	REQUIRE_READABLE(p, payload, 1);
	signatures = payload[0];
	REQUIRE(signatures > 0, SLW_TRANSACTION);
	REQUIRE(n >= TRANSACTION_MIN_BYTES + SIGNATURE_BYTES * signatures || signatures >= SIGNATURE_COUNT_LIMIT, SLW_TRANSACTION);
	return SLW_ACCEPTED;
}

static __always_inline int check_quic(const struct packet *p, const __u8 *payload, __u32 n, bool server_only)
{
	__u32 version;

	REQUIRE(n >= 1, SLW_QUIC_HEADER);
	REQUIRE_READABLE(p, payload, 1);
	if (!(payload[0] & QUIC_LONG_HEADER_BIT))
		return SLW_ESTABLISHED;
	REQUIRE(n >= QUIC_LONG_MIN_BYTES, SLW_QUIC_HEADER);
	REQUIRE_READABLE(p, payload, QUIC_VERSION_OFFSET + sizeof(version));
	version = bpf_ntohl(u32_at(payload + QUIC_VERSION_OFFSET));
	if (!version) /* version negotiation, which only clients receive */
		return server_only ? SLW_QUIC_HEADER : SLW_ESTABLISHED;
	if (version == 1 && payload[0] & QUIC_TYPE_MASK)
		return SLW_ESTABLISHED;
	if (version == 1 && server_only)
		REQUIRE(n >= QUIC_INITIAL_MIN_BYTES, SLW_QUIC_INITIAL_SIZE);
	return SLW_ACCEPTED;
}

static __always_inline int check_content(const struct packet *p, const struct slw_policy *policy, const __u8 *payload,
					 __u32 n)
{
	/* At startup, Agave asks an entrypoint to send one byte to each of its ports, and exits if one does not arrive. */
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
