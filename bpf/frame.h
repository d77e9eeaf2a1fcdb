/* SPDX-License-Identifier: GPL-2.0 */
/* Presents a frame to the rules as contiguous memory, either in place or as a copy. See "Layouts" in README.md. */
#ifndef SLIPWAY_FRAME_H
#define SLIPWAY_FRAME_H

#include "maps.h"

#define CHAIN_MAX     8			      /* IPv6 extension headers */
#define CHAIN_BYTES   (40 + CHAIN_MAX * 2048) /* their maximum size, including the base header */
#define CONTENT_BYTES 132		      /* no rule reads more of a payload */
#define HEAD_BYTES    224		      /* Ethernet, two tags, IPv4 with all options, UDP and CONTENT_BYTES */
#define PLAIN_BYTES   42		      /* Ethernet, IPv4 without options, and UDP */

/* Where the rules read the frame. Always a compile-time constant, so the rules are specialized for each view. */
enum view {
	IN_PLACE,
	COPY_OF_XDP,
	COPY_OF_SKB,
};

struct packet {
	enum view view;
	const struct slw_config *config;
	void *ctx;          /* the hook's context; set only for a copy */
	void *data;
	void *end;          /* end of the frame; a copy is filled only as far as the rules read */
	void *l3;
	void *l4;
	__u64 prefix_hash;  /* hash of the source address, or of its /64 for IPv6 */
	__u64 address_hash; /* hash of the full source address */
	__u32 rest;         /* bytes after layer 2; once IP is parsed, the layer 4 length from its headers */
	__u32 role;
	__u32 udp_port;     /* the destination; 0 for TCP and later fragments */
	__u32 cost;         /* number of packets charged to the rate limits */
	__u32 datagrams;    /* number of datagrams that GRO joined, set by rule 9; otherwise 0 */
	__u16 source_port;
	__u8 protocol;
	bool ipv6;
	bool first_fragment;
};

/* A bounds check that only the verifier needs. The rules have already compared the lengths, so it always succeeds. */
#define IS_READABLE(p, at, size) ((p)->view != IN_PLACE || likely((void *)(at) + (size) <= (p)->end))

struct copy {
	__u8 frame[CHAIN_BYTES + HEAD_BYTES];
	__u8 content[CONTENT_BYTES]; /* payload of one datagram of a joined packet */
};

/* Scratch space. It keeps no state between packets, so the loader neither pins it nor refers to it. */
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

/* Hides a value from the verifier, which would otherwise explore the remaining code once for each possible value. */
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

/*
 * Returns the bytes between two pointers. The barrier isolates the 64-bit subtraction, because the verifier rejects pointer
 * arithmetic that the compiler has rearranged.
 */
static __always_inline __u32 distance(const void *from, const void *to)
{
	__u64 bytes = to - from;

	barrier_var(bytes);
	return bytes;
}

/* Copies up to room bytes of the frame, across buffers if necessary. Returns the number copied, or 0 on failure. */
static __always_inline __u32 load_bytes(void *ctx, enum view view, __u32 offset, __u64 size, void *to, __u32 room)
{
	/* The verifier needs both bounds. Without the barriers, the compiler merges the checks into one that proves neither. */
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

/* Points the packet at this CPU's copy buffer, without filling the buffer. */
static __always_inline bool open_copy(struct packet *p, void *ctx, enum view view, __u32 length)
{
	struct copy *copy = copy_of_cpu();

	if (unlikely(!copy))
		return false;
	/* The verifier needs a bound on a pointer offset. The mask allows twice the size of GRO's largest packet. */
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

/* Returns the payload size of the datagrams that GRO joined (the last may be shorter), or 0 for a single packet. */
static __always_inline __u32 segment_size(const struct packet *p)
{
	return p->view == COPY_OF_SKB ? ((const struct __sk_buff *)p->ctx)->gso_size : 0;
}

#endif
