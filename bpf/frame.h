/* SPDX-License-Identifier: GPL-2.0 */
/* "Layouts" of README.md: the rules read a frame in one piece, either where it lies or in a copy. */
#ifndef SLIPWAY_FRAME_H
#define SLIPWAY_FRAME_H

#include "maps.h"

#define CHAIN_MAX     8			      /* IPv6 extension headers */
#define CHAIN_BYTES   (40 + CHAIN_MAX * 2048) /* the most that they take, with the base header */
#define CONTENT_BYTES 132		      /* of a payload: no rule reads further */
#define HEAD_BYTES    224		      /* Ethernet, two tags, IPv4 with all options, UDP and CONTENT_BYTES */
#define PLAIN_BYTES   42		      /* Ethernet, IPv4 without options, and UDP */

/* Always a constant, so each use of the rules is compiled for its own view. */
enum view {
	IN_PLACE,
	COPY_OF_XDP,
	COPY_OF_SKB,
};

struct packet {
	enum view view;
	const struct slw_config *config;
	void *ctx; /* the hook's own; only with a copy */
	void *data;
	void *end; /* of the frame; a copy is filled only as far as the rules read */
	void *l3;
	void *l4;
	__u64 near;  /* hash of the address (IPv6: of its /64) */
	__u64 whole; /* hash of the whole address */
	__u32 rest;  /* bytes behind layer 2 in the frame, later of layer 4 by the lengths of the headers */
	__u32 role;
	__u32 service;	 /* what its source is limited on: see SLW_SERVICE_OF_ROLE */
	__u32 cost;	 /* packets that it counts for */
	__u32 datagrams; /* that GRO has joined into it, once rule 9 has counted them; else 0 */
	__u16 source_port;
	__u8 protocol;
	bool ipv6;
	bool first_fragment;
};

/* For the verifier alone. The rules have compared the lengths by then, so the bytes are always there. */
#define SEEN(p, at, size) ((p)->view != IN_PLACE || likely((void *)(at) + (size) <= (p)->end))

struct copy {
	__u8 frame[CHAIN_BYTES + HEAD_BYTES];
	__u8 content[CONTENT_BYTES]; /* of one datagram of a joined packet */
};

/* Holds nothing from one packet to the next, so the loader neither pins it nor knows of it. */
struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct copy);
} slw_copy SEC(".maps");

static __always_inline struct copy *copy_of_cpu(void)
{
	return bpf_map_lookup_elem(&slw_copy, &(__u32){0});
}

/* Hides the value, or the verifier explores the rest once per result. */
static __always_inline __u32 hide_from_verifier(const struct slw_config *config, __u32 value)
{
	return value + (__u32)READ(config->zero);
}

/*
 * Hides a value from the verifier, except for its upper bound. The walk over tags and extension headers ends in many places,
 * and the verifier would explore the rest once for each. Adding a word that is always 0 makes them look alike to it.
 */
static __always_inline __u32 hide_masked(__u32 value, __u32 mask)
{
	return hide_from_verifier(&slw_config, value) & mask;
}

/* Subtracts in 64 bits and by itself: the verifier refuses a sum of pointers and numbers that the compiler has rearranged. */
static __always_inline __u32 distance(const void *from, const void *to)
{
	__u64 bytes = to - from;

	barrier_var(bytes);
	return bytes;
}

/* Copies as many of the bytes as there is room for, from whichever buffers hold them. Returns how many. */
static __always_inline __u32 load_bytes(void *ctx, enum view view, __u32 offset, __u64 size, void *to, __u32 room)
{
	/* The verifier wants both ends of the range; merged by the compiler into one comparison, the two checks prove neither. */
	barrier_var(size);
	if (size > room)
		size = room;
	barrier_var(size);
	if (unlikely(!size))
		return 0;
	if (view == COPY_OF_XDP ? bpf_xdp_load_bytes(ctx, offset, to, size) : bpf_skb_load_bytes(ctx, offset, to, size))
		return 0;
	return size;
}

/* The linear part of either hook's context, as a packet. */
#define LINEAR_PART(of) \
	((struct packet){.view = IN_PLACE, .config = &slw_config, .data = (void *)(long)(of)->data, \
			 .end = (void *)(long)(of)->data_end, .cost = 1})

/* Points the packet at this CPU's copy, as it is. */
static __always_inline bool open_copy(struct packet *p, void *ctx, enum view view, __u32 length)
{
	struct copy *copy = copy_of_cpu();

	if (unlikely(!copy))
		return false;
	/* The verifier wants a bound on what is added to a pointer. GRO stops at half of this one. */
	*p = (struct packet){.view = view, .config = &slw_config, .ctx = ctx, .data = copy->frame,
			     .end = copy->frame + (length & 0xfffff), .cost = 1};
	return true;
}

static __always_inline bool fill_copy(const struct packet *p, __u32 bytes)
{
	return load_bytes(p->ctx, p->view, 0, distance(p->data, p->end), p->data, bytes);
}

static __always_inline bool copy_head(struct packet *p, void *ctx, enum view view, __u32 length)
{
	return open_copy(p, ctx, view, length) && fill_copy(p, HEAD_BYTES);
}

/*
 * Like copy_head. Loading bytes from two buffers at once is much slower than from one, so headers that a driver has split off are
 * copied directly.
 */
static __always_inline bool copy_head_of_split(struct packet *p, struct xdp_md *ctx, __u32 length)
{
	const struct packet linear = LINEAR_PART(ctx);

	if (!open_copy(p, ctx, COPY_OF_XDP, length))
		return false;
	if (linear.data + PLAIN_BYTES > linear.end)
		return fill_copy(p, HEAD_BYTES);
	__builtin_memcpy((__u64 *)p->data, (const __u64 *)linear.data, PLAIN_BYTES);
	return load_bytes(ctx, COPY_OF_XDP, PLAIN_BYTES, length - PLAIN_BYTES, p->data + PLAIN_BYTES, HEAD_BYTES - PLAIN_BYTES);
}

/* The payload of each but the last of the packets that GRO has joined; 0 for a single packet. */
static __always_inline __u32 segment_size(const struct packet *p)
{
	return p->view == COPY_OF_SKB ? ((const struct __sk_buff *)p->ctx)->gso_size : 0;
}

#endif
