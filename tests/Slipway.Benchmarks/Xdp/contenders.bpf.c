/* SPDX-License-Identifier: GPL-2.0 */
/* What the filter is measured against, and what sends to it. Each comes with and without frags: programs of a kind go
 * together. */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/ip.h>
#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

SEC("xdp") int drop(struct xdp_md *ctx)
{
	return XDP_DROP;
}

SEC("xdp") int pass(struct xdp_md *ctx)
{
	return XDP_PASS;
}

/* What a hundred instructions cost here: the measure of all that follows. */
SEC("xdp") int hundred(struct xdp_md *ctx)
{
	asm volatile(".rept 20; r1 = 1; r2 = 2; r3 = 3; r4 = 4; r5 = 5; .endr" ::: "r1", "r2", "r3", "r4", "r5");
	return XDP_PASS;
}

static __always_inline void set_source(struct xdp_md *ctx, __be32 address)
{
	struct iphdr *ip = (void *)(long)ctx->data + ETH_HLEN;

	if ((void *)(ip + 1) <= (void *)(long)ctx->data_end) {
		ip->saddr = address;
	} else {
		__be32 bytes = address;

		bpf_xdp_store_bytes(ctx, ETH_HLEN + offsetof(struct iphdr, saddr), &bytes, sizeof(bytes));
	}
}

/* One of sixteen million sources, as a forged flood has them. */
static __always_inline void forge(struct xdp_md *ctx)
{
	set_source(ctx, bpf_htonl(0x0b000000 | (bpf_get_prandom_u32() & 0xffffff)));
}

/* The next of the three thousand stakeholders of Headline. The square gives no address twice, and no even steps. */
static __always_inline __be32 next_stakeholder(int scattered)
{
	static __u32 turn;

	turn = turn < 2999 ? turn + 1 : 0;
	return bpf_htonl(0xc6120000 | (scattered ? (2 * turn + 1) * 97 * turn & 0xffff : turn));
}

#define take_turns(ctx) set_source(ctx, next_stakeholder(0))
#define scatter(ctx)	set_source(ctx, next_stakeholder(1))

/* Packets whose source is another each time, in front of what is measured: a call that the kernel turns into a jump. */
#define IN_FRONT(name, section, change)                \
	struct {                                       \
		__uint(type, BPF_MAP_TYPE_PROG_ARRAY); \
		__uint(max_entries, 1);                \
		__type(key, __u32);                    \
		__type(value, __u32);                  \
	} next_##name SEC(".maps");                    \
	SEC(section) int name(struct xdp_md *ctx)      \
	{                                              \
		change(ctx);                           \
		bpf_tail_call(ctx, &next_##name, 0);   \
		return XDP_ABORTED;                    \
	}

IN_FRONT(forged, "xdp", forge)
IN_FRONT(forged_frags, "xdp.frags", forge)
IN_FRONT(turns, "xdp", take_turns)
IN_FRONT(turns_frags, "xdp.frags", take_turns)
IN_FRONT(scattered, "xdp", scatter)
IN_FRONT(scattered_frags, "xdp.frags", scatter)

/* What a PacketGenerator sends: a frame that is written to its TAP device goes out once for each slot of the map, and the
 * program in the slot finishes each copy. */
struct {
	__uint(type, BPF_MAP_TYPE_DEVMAP);
	__uint(max_entries, 64);
	__type(key, __u32);
	__type(value, struct bpf_devmap_val);
} copies SEC(".maps");

SEC("xdp") int multiply(struct xdp_md *ctx)
{
	return bpf_redirect_map(&copies, 0, BPF_F_BROADCAST);
}

static __always_inline int finish(struct xdp_md *ctx)
{
	struct iphdr *ip = (void *)(long)ctx->data + ETH_HLEN;
	__u32 sum = 0;

	if ((void *)(ip + 1) > (void *)(long)ctx->data_end)
		return XDP_DROP;
	/* The stack looks at the header's checksum before it asks nft or iptables. */
	ip->check = 0;
#pragma unroll
	for (int i = 0; i < 10; i++)
		sum += ((__u16 *)ip)[i];
	sum = (sum & 0xffff) + (sum >> 16);
	ip->check = ~((sum & 0xffff) + (sum >> 16));
	return XDP_PASS;
}

SEC("xdp/devmap") int send(struct xdp_md *ctx)
{
	return finish(ctx);
}

SEC("xdp/devmap") int send_forged(struct xdp_md *ctx)
{
	forge(ctx);
	return finish(ctx);
}

char _license[] SEC("license") = "GPL";
